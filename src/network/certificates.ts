/** Makes the certificates of a group: an authority of its own, and one certificate for each member. */
import { generate } from 'selfsigned';
import type { Credentials } from './credentials.js';

export interface Authority {
  readonly cert: string;
  readonly key: string;
}

const common = { keyType: 'ec', algorithm: 'sha256' } as const;

/** Its key lets others into the group. */
export async function makeAuthority(group: string, days: number): Promise<Authority> {
  // A name of its own: a member that trusts two authorities, while one replaces the other, finds the right one by it.
  const name = `authority ${crypto.randomUUID()}`;
  // Only people read the group here, and the library spoils other signs when it copies the name into a certificate.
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

/** Names are put together in one text, where many signs mean something. As a UTF8String in hex, none does (RFC 4514, 2.4). */
function encoded(name: string): string {
  const bytes = Buffer.from(name);
  const digits: number[] = [];
  for (let rest = bytes.length; rest > 0; rest >>= 8) digits.unshift(rest & 0xff);
  const length = bytes.length < 0x80 ? [bytes.length] : [0x80 + digits.length, ...digits];
  return `#0c${Buffer.from(length).toString('hex')}${bytes.toString('hex')}`;
}

/** From an hour ago: the clock of another machine may be behind. */
function validFor(days: number): { notBeforeDate: Date; notAfterDate: Date } {
  const hourMs = 3_600_000;
  return {
    notBeforeDate: new Date(Date.now() - hourMs),
    notAfterDate: new Date(Date.now() + days * 24 * hourMs),
  };
}
