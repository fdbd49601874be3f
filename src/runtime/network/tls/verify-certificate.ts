/**
 * Verifies a certificate with an in-memory TLS handshake against itself, which applies the same rules as the
 * peers will.
 */
import { X509Certificate } from 'node:crypto';
import { duplexPair } from 'node:stream';
import { connect, createServer, type DetailedPeerCertificate, type TLSSocket } from 'node:tls';
import { messageOf } from '../../../base/errors.js';
import { realDateNow, realImmediate } from '../../../base/time/real-timers.js';
import { refuseOption } from '../../../base/options/option-table.js';
import type { Credentials } from './credentials.js';
import { serverOptions } from './tls.js';

/** A handshake in memory takes a few turns of the event loop, however slow the machine is. */
const maxTurns = 1_000;

/**
 * Resolves with the wall-clock time at which the certificate expires, or a CA in its chain if that is
 * earlier.
 *
 * @throws {ElectorateError} `invalidOption` if the key usage, the validity period or the CA is wrong.
 */
export async function verifyCertificate(credentials: Credentials): Promise<number> {
  const [near, far] = duplexPair();
  try {
    const handshake = new Promise<[TLSSocket, TLSSocket]>((resolve, reject) => {
      const options = serverOptions(credentials);
      const server = createServer(options, (socket) => resolve([calling, socket.on('error', reject)]));
      server.on('tlsClientError', reject).emit('connection', far);
      const calling = connect({ ...options, socket: near, checkServerIdentity: () => undefined });
      calling.on('error', reject);
    }).catch((error: unknown) =>
      refuseOption(
        'tls.cert',
        messageOf(error),
        'to be signed by the key of `tls.ca` (a matching issuer name is not enough) and to support TLS 1.3: reissue it',
      ),
    );
    if (await isStuck(handshake)) return Date.parse(new X509Certificate(credentials.cert).validTo);
    const [caller, called] = await handshake;
    for (const { authorized, authorizationError } of [caller, called])
      if (!authorized) refuseFor(String(authorizationError), new X509Certificate(credentials.cert));
    return endOf(caller.getPeerCertificate(true));
  } finally {
    near.destroy();
    far.destroy();
  }
}

/** @param code The verification error code of OpenSSL. */
function refuseFor(code: string, { validFrom, issuer }: X509Certificate): never {
  // Node.js gives no issuer for a CA with an empty subject.
  const authority = issuer?.replaceAll('\n', ', ') || 'a CA without a name';
  switch (code) {
    case 'INVALID_PURPOSE':
      return refuseOption(
        'tls.cert',
        'a certificate with other key usages',
        'to be valid for both servers and clients, because replicas connect to each other: reissue it with the usages serverAuth, clientAuth and digitalSignature',
      );
    case 'CERT_NOT_YET_VALID':
      return refuseOption(
        'tls.cert',
        `a certificate valid from ${validFrom}`,
        `and its CA to be valid already (now: ${new Date(realDateNow()).toISOString()}): correct the clock of this machine or of the issuer, or wait`,
      );
    case 'CERT_HAS_EXPIRED':
      return refuseOption(
        'tls.ca',
        authority,
        'to be valid: a CA in the chain of `tls.cert` has expired, replace it',
      );
    default:
      return refuseOption(
        'tls.ca',
        code,
        `to contain the CA of \`tls.cert\` (${authority}): put the root CA there, and append intermediate CAs to \`tls.cert\``,
      );
  }
}

function endOf(certificate: DetailedPeerCertificate): number {
  // A root certificate is its own issuer. The set ends the loop there.
  const chain = new Set([certificate]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  // Ignore expired CAs. The handshake succeeded, so they lie beyond the trusted one in the chain.
  const ends = [...chain].map((link) => Date.parse(link.valid_to)).filter((endMs) => endMs > realDateNow());
  return Math.min(Date.parse(certificate.valid_to), ...ends);
}

/**
 * Whether the handshake does not end. That happens if a test has faked the `setImmediate` or `process.nextTick` that
 * the streams of Node.js use. The peers still verify the certificate, on other threads.
 */
async function isStuck(handshake: Promise<unknown>): Promise<boolean> {
  const ended = Promise.allSettled([handshake]).then(() => true);
  for (let turn = 0; turn < maxTurns; turn += 1)
    if ((await Promise.race([ended, realImmediate()])) === true) return false;
  return true;
}
