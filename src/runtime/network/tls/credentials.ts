/** Reads and validates TLS credentials: a certificate, its private key, and the CA that all members trust. */
import type { X509Certificate as Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { PeerCertificate } from 'node:tls';
import { checkAddress, isAddress } from '../../../base/options/address.js';
import { messageOf } from '../../../base/errors.js';
import { realDateNow } from '../../../base/time/real-timers.js';
import { readSmallText } from '../../../base/files/text-file.js';
import { refuseOption } from '../../../base/options/option-table.js';
import type { CertifiedName } from '../refusal.js';

/** TLS credentials, as PEM strings. */
export interface Credentials {
  /** The CA that signed the certificates of all members. */
  readonly ca: string;
  /** The certificate of this process. */
  readonly cert: string;
  /** The private key of `cert`. */
  readonly key: string;
}

/**
 * Validates credentials at start, so that they fail here instead of being refused by every peer.
 *
 * @param optionOf Returns the name of the option that a part came from, for error messages.
 * @returns The id and group in the certificate.
 * @throws {ElectorateError} `invalidOption`
 */
export function checkCredentials(
  credentials: Credentials,
  optionOf: (part: keyof Credentials) => string,
): CertifiedName {
  // Loaded lazily, because `node:crypto` is slow to load and local clusters do not need it.
  const { createPrivateKey, X509Certificate } = process.getBuiltinModule('node:crypto');
  const read = <T>(part: keyof Credentials, make: (text: string) => T): T => {
    try {
      return make(credentials[part]);
    } catch (error) {
      const labels = credentials[part].match(/(?<=-----BEGIN )[A-Z0-9 ]+(?=-----)/gu);
      return refuseOption(
        optionOf(part),
        labels === null ? 'no PEM block' : `a block of type ${labels.join(', ')} (${messageOf(error)})`,
        `to hold ${part === 'key' ? 'an unencrypted private key' : 'a certificate'} in PEM format`,
      );
    }
  };
  read('ca', (text) => new X509Certificate(text));
  const certificate = read('cert', (text) => new X509Certificate(text));
  const key = read('key', (text) => createPrivateKey(text));
  if (!certificate.checkPrivateKey(key)) {
    const ofCert = optionOf('cert');
    const ofKey = optionOf('key');
    const rule =
      ofCert === ofKey ? 'to have its private key in the same folder' : `to be the key of \`${ofCert}\``;
    refuseOption(ofKey, 'the key of a different certificate', rule);
  }
  if (Date.parse(certificate.validTo) < realDateNow())
    refuseOption(optionOf('cert'), certificate.validTo, 'to be valid: it has expired, renew it');
  // Calling `toLegacyObject` before `node:tls` is loaded breaks TLS for the whole thread, including the service's own
  // connections.
  process.getBuiltinModule('node:tls');
  return nameIn(certificate.toLegacyObject());
}

/**
 * Restores the layout that OpenSSL requires, which is lost when PEM is indented or pasted onto one line.
 * Text without a complete block is returned unchanged.
 */
export function tidyPem(text: string): string {
  const plain = text.replaceAll(/\\[rn]/gu, '\n');
  const blocks = [...plain.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \1-----/gu)].map(
    ([, label, body = '']) => {
      const lines = body.replaceAll(/\s/gu, '').match(/.{1,64}/gu) ?? [];
      return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`].join('\n');
    },
  );
  const tidy = blocks.join('\n');
  return tidy === '' || tidy === text ? text : `${tidy}\n`;
}

export function nameIn({ subject }: PeerCertificate): CertifiedName {
  return { id: String(subject?.CN ?? ''), group: String(subject?.O ?? '') };
}

/** Whether the host of this address is among the certificate's alternative names (SAN). */
export function certifiesHost(certificate: Certificate, address: string | undefined): boolean {
  if (!isAddress(address)) return false;
  const { host } = checkAddress('address', address, null);
  if (process.getBuiltinModule('node:net').isIP(host) !== 0) return certificate.checkIP(host) !== undefined;
  const rules = { subject: 'never', partialWildcards: false } as const;
  return certificate.checkHost(host.replace(/(?<=.)\.$/u, ''), rules) !== undefined;
}

/**
 * Reads a certificate with its key and CA from the same folder. They are `NAME.pem`, `NAME-key.pem` and
 * `ca.pem` as `electorate certificates` writes them, or `NAME.crt`, `NAME.key` and `ca.crt` as cert-manager does.
 *
 * @param elsewhere The paths of the CA and the key, if they are not in that folder.
 * @throws {ElectorateError} `invalidOption`
 */
export function readCertificate(
  path: string,
  elsewhere: { readonly ca?: string | null; readonly key?: string | null } = {},
): Credentials {
  const choose = (pem: string, crt: string): string =>
    path.endsWith('.crt') && !existsSync(pem) ? crt : pem;
  const files = {
    ca: elsewhere.ca ?? choose(join(dirname(path), 'ca.pem'), join(dirname(path), 'ca.crt')),
    cert: path,
    key: elsewhere.key ?? choose(path.replace(/(?:\.pem)?$/u, '-key.pem'), path.replace(/\.crt$/u, '.key')),
  };
  const read = (file: string): string => {
    try {
      return tidyPem(readSmallText(file));
    } catch (error) {
      return refuseOption(
        'certificate',
        path,
        `to be a certificate written by \`electorate certificates\`, with its key and ca.pem in the same folder, or a tls.crt next to tls.key and ca.crt (${messageOf(error)})`,
      );
    }
  };
  const credentials = { ca: read(files.ca), cert: read(files.cert), key: read(files.key) };
  checkCredentials(credentials, () => 'certificate');
  return credentials;
}
