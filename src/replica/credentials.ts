/** Reads the TLS credentials of a replica from its `tls` option. */
import { types } from 'node:util';
import { decodeText } from '../base/files/text-file.js';
import { checkNames, refuseOption } from '../base/options/option-table.js';
import { withoutContent } from '../base/text/secrets.js';
import { describeCertificate, wildcardHint } from '../runtime/network/refusal.js';
import {
  certifiesHost,
  checkCredentials,
  tidyPem,
  type Credentials,
} from '../runtime/network/tls/credentials.js';

/** Whom a certificate must name. */
interface Holder {
  readonly id: string;
  readonly group: string;
  readonly members: Readonly<Record<string, string>>;
}

/**
 * Validates the `tls` option at start, so that a bad certificate fails here instead of being refused by every
 * peer.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function readCredentials(tls: unknown, { id, group, members }: Holder): Credentials {
  if (typeof tls !== 'object' || tls === null || Symbol.iterator in tls || types.isPromise(tls))
    return refuseOption(
      'tls',
      withoutContent(tls),
      'to be `{ ca, cert, key }`, or a function that returns it',
    );
  const given = checkNames('tls', tls, ['ca', 'cert', 'key']);
  const credentials = { ca: pemOf('ca', given), cert: pemOf('cert', given), key: pemOf('key', given) };
  const named = checkCredentials(credentials, (part) => `tls.${part}`);
  const certificate = new (process.getBuiltinModule('node:crypto').X509Certificate)(credentials.cert);
  if ((named.id !== id || named.group !== group) && !certifiesHost(certificate, members[id]))
    refuseOption(
      'tls.cert',
      `${describeCertificate(named)}, for ${certificate.subjectAltName ?? 'no host'}`,
      `to be the certificate of ${id} (CN) of ${group} (O), or of the host of ${members[id]} (SAN): give each replica its own certificate${wildcardHint(certificate.subjectAltName)}`,
    );
  return credentials;
}

function pemOf(part: keyof Credentials, given: Readonly<Record<string, unknown>>): string {
  const value = given[part];
  const text = types.isUint8Array(value) ? decodeText(value) : value;
  if (typeof text === 'string' && text.includes('-----BEGIN ')) return tidyPem(text);
  return refuseOption(
    `tls.${part}`,
    withoutContent(value),
    'to be a PEM string or buffer (the content of a file, not its path)',
  );
}
