/**
 * Mutual TLS. Every process presents a certificate that names its node id (CN) and group (O), or its host
 * (SAN).
 */
import { X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import {
  createSecureContext,
  TLSSocket,
  type ConnectionOptions,
  type SecureContext,
  type SecureContextOptions,
} from 'node:tls';
import { nameIn, type Credentials } from './credentials.js';
import { currentOf, Keyring } from './keyring.js';
import {
  byHostRule,
  describeCertificate,
  wildcardHint,
  type CertifiedName,
  type Refusal,
} from '../refusal.js';

/**
 * Caches one context per certificate. Creating one blocks the thread for 4 ms, and reconnects to a dead peer
 * are frequent.
 */
const contexts = new WeakMap<Credentials, SecureContext>();

/** The Node.js error code for a valid certificate that was issued to a different name. */
export const otherName = 'ERR_TLS_CERT_ALTNAME_INVALID';

/**
 * TLS options for a server. It requests a client certificate but checks it itself, so that it can tell the
 * client what is wrong.
 */
export function serverOptions(
  credentials: Credentials,
): SecureContextOptions & { requestCert: true; rejectUnauthorized: false } {
  return { ...currentOf(credentials), minVersion: 'TLSv1.3', requestCert: true, rejectUnauthorized: false };
}

/**
 * TLS options for a client that connects to the member `id`. If `id` is null, any member of the group is
 * accepted.
 */
export function clientOptions(credentials: Credentials, group: string, id: string | null): ConnectionOptions {
  const current = currentOf(credentials);
  const secureContext = contexts.get(current) ?? createSecureContext({ ...current, minVersion: 'TLSv1.3' });
  contexts.set(current, secureContext);
  return {
    secureContext,
    // Check the node id instead of the host name, because a node keeps its certificate when it moves.
    checkServerIdentity: (_, certificate) => {
      const named = nameIn(certificate);
      if ((id === null || named.id === id) && named.group === group) return undefined;
      if (
        credentials instanceof Keyring &&
        credentials.knowsByHost(id ?? '', new X509Certificate(certificate.raw))
      )
        return undefined;
      const wanted = `${id ?? 'a member'}${group === '' ? '' : ` of group ${group}`}`;
      const why = `the peer presented ${describeCertificate(named)} instead of ${wanted}${hostProblem(credentials, certificate.subjectaltname)}`;
      return Object.assign(new Error(why), { code: otherName });
    },
  };
}

/** Says why the alternative names of a peer's certificate do not identify it, as the end of a sentence. */
function hostProblem(credentials: Credentials, altNames: string | undefined): string {
  if (altNames === undefined) return '';
  if (credentials instanceof Keyring && !credentials.acceptsHosts) return `. ${byHostRule}`;
  return `, and its address in \`members\` does not match ${altNames}${wildcardHint(altNames)}`;
}

/** Whether a connection has failed because one end did not accept the certificate of the other. */
export function isUntrusted(error: Error): boolean {
  return 'code' in error && /CERT|SIGNATURE|ISSUER|PURPOSE|UNKNOWN_CA/u.test(String(error.code));
}

/** Returns the names in the client's certificate, or a refusal if it is untrusted. */
export function certifiedName(socket: TLSSocket): CertifiedName | Refusal {
  if (socket.authorized) return nameIn(socket.getPeerCertificate());
  const why = String(socket.authorizationError ?? 'no certificate was sent');
  return {
    reason: 'untrusted',
    detail: `The certificate was not accepted (${why}): ${remedyFor(why)}`,
  };
}

/**
 * Whether the client's certificate, which must already be verified, matches a configured host of the member
 * `id`.
 */
export function comesFromHostOf(
  id: string,
  { socket }: IncomingMessage,
  credentials: Credentials | null,
): boolean {
  if (!(socket instanceof TLSSocket && credentials instanceof Keyring)) return false;
  return credentials.knowsByHost(id, new X509Certificate(socket.getPeerCertificate().raw));
}

/** Returns the remedy for an OpenSSL certificate verification error code. */
export function remedyFor(code: unknown): string {
  if (code === 'CERT_HAS_EXPIRED') return 'renew the certificate or its CA';
  if (code === 'CERT_NOT_YET_VALID') return 'check the clocks of both machines';
  if (code === 'INVALID_PURPOSE') return 'reissue the certificate with the usages serverAuth and clientAuth';
  return 'all members need certificates signed by the same `tls.ca`';
}
