/** Generates the certificates of a group: a private CA, and one certificate per member. */
import { generate } from '../../../base/libraries/selfsigned.cjs';
import type { Credentials } from './credentials.js';

export interface Authority {
  readonly cert: string;
  readonly key: string;
}

const common = { keyType: 'ec', algorithm: 'sha256' } as const;

/** Generates a CA. Its private key can sign certificates that give access to the group. */
export async function makeAuthority(group: string, days: number): Promise<Authority> {
  // The name is unique so that a member that trusts two CAs during a rotation can look up the right one.
  const name = `authority ${crypto.randomUUID()}`;
  // The group name is only informational here. Special characters are replaced because the library corrupts
  // them when it copies the issuer name into a certificate.
  const made = await generate(nameOf(group.replaceAll(/[^\w.-]/gu, '_'), name), {
    ...common,
    ...validFor(days),
    extensions: [
      { name: 'basicConstraints', cA: true, critical: true },
      { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
    ],
  });
  return { cert: made.cert, key: made.private };
}

export async function makeCredentials(
  { cert: ca, key: caKey }: Authority,
  { group, id, days }: { readonly group: string; readonly id: string; readonly days: number },
): Promise<Credentials> {
  const made = await generate(nameOf(group, id), {
    ...common,
    ca: { cert: ca, key: caKey },
    ...validFor(days),
    extensions: [
      { name: 'basicConstraints', cA: false, critical: true },
      { name: 'keyUsage', digitalSignature: true, critical: true },
      { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
    ],
  });
  return { ca, cert: made.cert, key: made.private };
}

function nameOf(group: string, id: string): { name: string; value: string }[] {
  return [
    { name: 'organizationName', value: encoded(group) },
    { name: 'commonName', value: id },
  ];
}

/**
 * Encodes a name as a hex UTF8String (RFC 4514, 2.4), so that its characters have no special meaning in a
 * distinguished name.
 */
function encoded(name: string): string {
  const bytes = Buffer.from(name);
  const digits: number[] = [];
  for (let rest = bytes.length; rest > 0; rest >>= 8) digits.unshift(rest & 0xff);
  const length = bytes.length < 0x80 ? [bytes.length] : [0x80 + digits.length, ...digits];
  return `#0c${Buffer.from(length).toString('hex')}${bytes.toString('hex')}`;
}

/** Validity starts an hour ago, because another machine's clock may be behind. */
function validFor(days: number): { notBeforeDate: Date; notAfterDate: Date } {
  const hourMs = 3_600_000;
  return {
    notBeforeDate: new Date(Date.now() - hourMs),
    notAfterDate: new Date(Date.now() + days * 24 * hourMs),
  };
}
