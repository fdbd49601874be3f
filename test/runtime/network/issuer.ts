/** Issues certificates as third-party CAs do: for hosts, for other purposes, and with other validity periods. */
import { isIP } from 'node:net';
import { generate } from 'selfsigned';
import type { Authority } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';

interface Order {
  readonly name?: string;
  readonly host?: string;
  readonly fromMs?: number;
  readonly forMs?: number;
  readonly usages?: { readonly serverAuth?: true; readonly clientAuth?: true };
  readonly isAuthority?: true;
}

/** Issues a certificate whose organization is not a group name. Times are relative to now. */
export async function issue(ca: Authority, order: Order): Promise<Credentials> {
  const {
    name = 'machine',
    host = 'nowhere.invalid',
    fromMs = -60_000,
    forMs = 86_400_000,
    isAuthority,
  } = order;
  const made = await generate(
    [
      { name: 'organizationName', value: 'Company' },
      { name: 'commonName', value: name },
    ],
    {
      keyType: 'ec',
      algorithm: 'sha256',
      ca,
      notBeforeDate: new Date(Date.now() + fromMs),
      notAfterDate: new Date(Date.now() + forMs),
      extensions: [
        { name: 'basicConstraints', cA: isAuthority === true },
        { name: 'extKeyUsage', ...(order.usages ?? { serverAuth: true, clientAuth: true }) },
        { name: 'subjectAltName', altNames: [isIP(host) ? { type: 7, ip: host } : { type: 2, value: host }] },
      ],
    },
  );
  return { ca: ca.cert, cert: made.cert, key: made.private };
}
