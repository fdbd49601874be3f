/** Explains why a connection to another process could not be made: the cause, a colon, and the remedy. */
import { messageOf } from '../../base/errors.js';
import { RefusedError, type Refusal } from './refusal.js';
import { isUntrusted, otherName, remedyFor } from './tls/tls.js';

export const timedOut: string =
  'the connection timed out: check that the process is running, and check the network and firewall';
const reset =
  'the connection was reset: check whether the process is restarting, and any proxy or firewall in between';
const unreachable = 'the host is unreachable: check that it is running, and check the route and firewall';

/**
 * Explanations by system error code. None mentions certificates, because these errors are unrelated to TLS.
 */
const explanations: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'connection refused: start the process, or correct its address or its `listen`'],
  ['ENOTFOUND', 'the host name was not found: correct the address, or the DNS record'],
  ['EAI_AGAIN', 'the DNS lookup failed: check the name server'],
  ['ETIMEDOUT', timedOut],
  ['ABORT_ERR', timedOut],
  ['ECONNRESET', reset],
  ['EPIPE', reset],
  ['EHOSTDOWN', unreachable],
  ['EHOSTUNREACH', unreachable],
  ['ENETUNREACH', unreachable],
  ['EAFNOSUPPORT', 'this machine has no IPv6: use an IPv4 address'],
  ['EADDRNOTAVAIL', 'this machine has no address to connect from: if IPv6 is disabled, use an IPv4 address'],
]);

/** Explains the error of a WebSocket or HTTP request. The result may contain untrusted text from the peer. */
export function explainFailure(error: unknown): string {
  const message = messageOf(error);
  // Errors without a code are this package's own, such as a refusal, which names its remedy.
  if (!(Error.isError(error) && 'code' in error)) return message;
  const code = String(error.code);
  if (code === otherName) return `${message}: correct the address, or give that process its own certificate`;
  if (isUntrusted(error)) return `${message}: ${remedyFor(code)}`;
  if (lacksTls(error))
    return 'the peer does not use TLS, but this process does: give all processes certificates, or none';
  return explanations.get(code) ?? `${message.trim()}: check the address and the network`;
}

/** Returns the refusal behind the error of a WebSocket or HTTP request, or null if no server has responded. */
export function refusalIn(error: unknown): Refusal | null {
  if (error instanceof RefusedError) return error.refusal;
  if (!Error.isError(error)) return null;
  const why = explainFailure(error);
  if (isUntrusted(error))
    return { reason: 'untrusted', detail: `The peer's certificate was rejected: ${why}` };
  return lacksTls(error) ? { reason: 'untrusted', detail: why } : null;
}

/** Returns the error for a status with which a proxy says that it cannot reach the peer. That is no refusal. */
export function gatewayError(status: number | undefined): Error | null {
  if (status !== 502 && status !== 503 && status !== 504) return null;
  return new Error(`a proxy answered ${status}: start the process behind it, or correct its address`);
}

/** OpenSSL reports an HTTP response in place of a TLS record in these words, depending on its version. */
function lacksTls({ message }: Error): boolean {
  return /wrong version number|packet length too long/u.test(message);
}
