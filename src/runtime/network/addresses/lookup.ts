/**
 * A caching DNS lookup. Node.js runs only two lookups at a time, and each takes seconds if the name server is
 * down. So each host has at most one lookup in flight, lookups of slow hosts run one after another, and a
 * connection never waits if a previous address is known. The system's resolver also waits for the thread pool,
 * which the application may keep busy, so a direct lookup stands in while it has not returned.
 */
import { lookup as dnsLookup, type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { lookUpDirectly } from './direct-lookup.js';

/** How long a result is used without a new lookup, in ms. */
const freshMs = 250;
/** A lookup counts as slow if it fails after at least this many ms. */
const slowMs = 500;
/** How long the system's resolver may take before a direct lookup starts, in ms. */
const directAfterMs = 50;

interface LookupResult {
  readonly error: NodeJS.ErrnoException | null;
  /** The resolved addresses. After an error, those of the previous result. */
  readonly found: LookupAddress[];
  readonly atMs: number;
  readonly wasSlow: boolean;
}

/** A lookup by the system's resolver that has not finished. */
interface PendingLookup {
  readonly result: Promise<LookupResult>;
  /** Aborts when the result is known. */
  readonly finished: AbortSignal;
  /** The direct lookup in progress. It resolves with null if it finds nothing. */
  direct: Promise<LookupResult | null> | null;
}

const cache = new Map<string, LookupResult>();
const pending = new Map<string, PendingLookup>();
let lastSlow: Promise<unknown> = Promise.resolve();

/**
 * The `lookup` option for `net.connect`. It returns the last known address at once, and refreshes it in the
 * background.
 */
export const lookup: LookupFunction = (host, options, callback) => {
  const respond = ({ error, found }: LookupResult): void => {
    const [first] = found;
    if (options.all === true) callback(found.length === 0 ? error : null, found);
    else callback(first === undefined ? error : null, first?.address ?? '', first?.family ?? 4);
  };
  const known = cache.get(host);
  if (known !== undefined && performance.now() - known.atMs < freshMs)
    return process.nextTick(respond, known);
  const next = pending.get(host) ?? queueLookup(host);
  next.direct ??= standIn(host, next);
  if (known !== undefined && known.found.length > 0) process.nextTick(respond, known);
  // Only the system's resolver can tell that a name does not exist.
  else void Promise.race([next.result, next.direct.then((found) => found ?? next.result)]).then(respond);
};

function queueLookup(host: string): PendingLookup {
  const waits = cache.get(host)?.wasSlow === true;
  const result = waits ? lastSlow.then(() => lookUpNow(host)) : lookUpNow(host);
  if (waits) lastSlow = result;
  const finished = new AbortController();
  void result.then(() => finished.abort());
  const started = { result, finished: finished.signal, direct: null };
  pending.set(host, started);
  return started;
}

/** Looks the host up directly if the system's resolver is late. That resolver's result replaces this one. */
async function standIn(host: string, system: PendingLookup): Promise<LookupResult | null> {
  const { finished: signal } = system;
  const found = await setTimeout(directAfterMs, host, { signal })
    .then(() => lookUpDirectly(host, signal))
    .catch(() => []);
  system.direct = null;
  if (found.length === 0 || signal.aborted) return null;
  const result = { error: null, found, atMs: performance.now(), wasSlow: cache.get(host)?.wasSlow ?? false };
  cache.set(host, result);
  return result;
}

function lookUpNow(host: string): Promise<LookupResult> {
  const fromMs = performance.now();
  return new Promise((resolve) => {
    dnsLookup(host, { all: true }, (error, addresses) => {
      const atMs = performance.now();
      const found = error === null ? addresses : (cache.get(host)?.found ?? []);
      const result = { error, found, atMs, wasSlow: error !== null && atMs - fromMs >= slowMs };
      cache.set(host, result);
      pending.delete(host);
      resolve(result);
    });
  });
}
