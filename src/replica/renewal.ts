/**
 * Reloads a replica's certificate and warns before it expires. Runs in the service's thread, because it calls
 * the `tls` function.
 */
import { inspect, isDeepStrictEqual } from 'node:util';
import { runningTimeout } from '../base/time/ticker.js';
import type { CertificateObservation } from '../runtime/supervision/events.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { withoutKeys } from '../base/text/secrets.js';
import { callerEventLoop } from '../base/time/clock.js';
import { heldEventLoop } from '../base/time/held-timers.js';
import { realDateNow, realTimeout } from '../base/time/real-timers.js';
import type { Credentials } from '../runtime/network/tls/credentials.js';
import { readCredentials } from './credentials.js';
import type { ReplicaOptions, ResolvedReplicaOptions, TlsOptions, TlsSource } from './options.js';

const dayMs = 86_400_000;
/**
 * Warnings start this many days before expiry. Issuers commonly renew at 30 days, so a working renewal causes
 * no warning.
 */
export const warningDays = 28;
/** The minimum and maximum interval between two calls of `tls`. */
const pauseMs = { min: 1_000, max: 60_000 };
/** The timeout for one call of `tls`. */
const timeoutMs = 10_000;

/** When a replica's certificate expires, or a CA in its chain if that is earlier. */
export interface CertificateStatus {
  /** The expiry time, in ISO 8601 format. */
  readonly endsAt: string;
  /** The days until expiry, with a fraction. Negative after expiry. */
  readonly daysLeft: number;
}

/** Credentials that have passed all checks. */
export interface Certificate {
  readonly credentials: Credentials;
  /** The expiry time on the wall clock, in ms since the Unix epoch. */
  readonly endMs: number;
}

interface Listener {
  onRenewed(certificate: Certificate): void;
  onEvent(observation: CertificateObservation): void;
}

export class CertificateRenewal {
  readonly #tls: ReplicaOptions['tls'];
  readonly #options: ResolvedReplicaOptions;
  readonly #listener: Listener;
  #certificate: Certificate;
  /** Cancels the next check. Null after `close`. */
  #cancel: (() => void) | null;
  /** The whole days left at the last check, which limits warnings to one per day. */
  #warnedDays: number | null = null;

  constructor(
    first: Certificate,
    tls: ReplicaOptions['tls'],
    options: ResolvedReplicaOptions,
    listener: Listener,
  ) {
    this.#certificate = first;
    this.#tls = tls;
    this.#options = options;
    this.#listener = listener;
    // Delay the first check so that the service can subscribe to its events.
    this.#cancel = this.#scheduleCheck(pauseMs.min);
  }

  close(): void {
    this.#cancel?.();
    this.#cancel = null;
  }

  #scheduleCheck(ms: number): () => void {
    return realTimeout(ms, () => void this.#check());
  }

  async #check(): Promise<void> {
    if (typeof this.#tls === 'function') await this.#renew(this.#tls);
    if (this.#cancel === null) return;
    const { endMs } = this.#certificate;
    const status = certificateStatus(endMs);
    const days = Math.floor(status.daysLeft);
    if (days < warningDays && days !== this.#warnedDays)
      this.#listener.onEvent({ type: 'certificateEnding', ...status });
    this.#warnedDays = days;
    this.#cancel = this.#scheduleCheck(
      Math.min(Math.max((endMs - realDateNow()) / 4, pauseMs.min), pauseMs.max),
    );
  }

  /**
   * Keeps the current certificate if the new one is invalid. That is common, because files may be read after
   * the certificate was written but before its key.
   */
  async #renew(source: TlsSource): Promise<void> {
    try {
      const credentials = readCredentials(await call(source, { keepsAlive: false }), this.#options);
      if (isDeepStrictEqual(credentials, this.#certificate.credentials)) return;
      this.#certificate = await checkCertificate(credentials);
      this.#listener.onRenewed(this.#certificate);
    } catch (error) {
      this.#listener.onEvent({ type: 'renewalFailed', reason: messageOf(error) });
    }
  }
}

/**
 * If `tls` is a function, returns the options with its first result in its place. The options need not be
 * validated yet.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export async function withFirstCertificate(given: ReplicaOptions): Promise<ReplicaOptions> {
  return typeof given?.tls === 'function'
    ? { ...given, tls: await call(given.tls, { keepsAlive: true }) }
    : given;
}

/**
 * Verifies the credentials with a test handshake, and finds their expiry time.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export async function checkCertificate(credentials: Credentials): Promise<Certificate> {
  // Imported lazily, so that replicas without TLS do not load it.
  const { verifyCertificate: rehearse } = await import('../runtime/network/tls/verify-certificate.js');
  return { credentials, endMs: await rehearse(credentials) };
}

/** Computes the time left from the current wall clock. */
export function certificateStatus(endMs: number): CertificateStatus {
  return { endsAt: new Date(endMs).toISOString(), daysLeft: (endMs - realDateNow()) / dayMs };
}

async function call(
  source: TlsSource,
  { keepsAlive }: { readonly keepsAlive: boolean },
): Promise<TlsOptions> {
  const loop = keepsAlive ? heldEventLoop : callerEventLoop;
  let cancel: (() => void) | undefined;
  const late = new Promise<never>((_, reject) => {
    cancel = runningTimeout(timeoutMs, () => reject(new Error(`timed out after ${timeoutMs} ms`)), loop);
  });
  try {
    const tls = await Promise.race([source(), late]);
    // A missing result must not turn TLS off. The error names only the type, because a string could be a
    // private key.
    if (typeof tls !== 'object' || tls === null) throw new Error(`got ${tls === null ? 'null' : typeof tls}`);
    return tls;
  } catch (error) {
    // A function that takes the content of a key for its path fails with an error that quotes the key.
    const logged = inspect(error, { depth: Infinity });
    const cause = withoutKeys(logged) === logged ? { cause: error } : {};
    const why = `Expected \`tls\` to return \`{ ca, cert, key }\`: ${withoutKeys(messageOf(error))}`;
    throw new ElectorateError('invalidOption', why, { details: { option: 'tls' }, ...cause });
  } finally {
    cancel?.();
  }
}
