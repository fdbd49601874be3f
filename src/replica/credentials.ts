/** Reads the TLS credentials of a replica from its `tls` option. */
import { types } from 'node:util';
import { decodeText } from '../base/files/text-file.js';
import { checkNames, refuseOption } from '../base/options/option-table.js';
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
  const given = checkNames('tls', tls, ['ca', 'cert', 'key']);
  const textOf = (name: keyof Credentials): string => {
    const value: unknown = given[name];
    if (typeof value !== 'string' && !types.isUint8Array(value))
      return refuseOption(`tls.${name}`, value, 'to be a PEM string or buffer');
    return tidyPem(typeof value === 'string' ? value : decodeText(value));
  };
  const credentials = { ca: textOf('ca'), cert: textOf('cert'), key: textOf('key') };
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
