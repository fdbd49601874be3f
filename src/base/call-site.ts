/**
 * Adds the caller's line to the error of a public call. Most errors are created when a message or a timer arrives, so
 * their own stack shows only this package.
 */
import { sharedNowMs } from './time/clock.js';
import { ElectorateError, isError } from './errors.js';
import { retryPause } from './time/retry-pause.js';
import { framesOf } from './stack-text.js';
import { teardowns } from './teardown.js';

/** One call of a public function. */
export interface Call {
  /** The stack at the time of the call. Without it, an error gets the stack of whatever awaits the call. */
  readonly site: object | null;
  readonly signal: AbortSignal | undefined;
  /** The object whose method was called. */
  readonly owner?: object | undefined;
  /** Whether the call passes on the errors of a callback, which must stay the same objects. */
  readonly rethrows?: boolean | undefined;
}

type AnyFunction = (...values: never[]) => unknown;

/** A capture takes microseconds, as does a whole write under load, so each function gets only this many. */
const maxSitesPerSecond = 200;

/** The stack that each error had before it got the frames of a caller. */
const ownStacks = new WeakMap<Error, string>();
const tracedPromises = new WeakMap<Promise<unknown>, Promise<unknown>>();

/** Captures the stack of the caller of `callee`, which must be running. */
export function siteOf(callee: AnyFunction): object {
  const site = {};
  Error.captureStackTrace(site, callee);
  return site;
}

/** Returns a function like {@link siteOf}, which returns null while it is called too often. */
export function rateLimitedSites(callee: AnyFunction): () => object | null {
  let left = 0;
  let refillAtMs = 0;
  return () => {
    const nowMs = sharedNowMs();
    if (nowMs >= refillAtMs) [left, refillAtMs] = [maxSitesPerSecond, nowMs + 1_000];
    if (left === 0) return null;
    left -= 1;
    return siteOf(callee);
  };
}

/**
 * Makes a promise or an asynchronous iterator reject with the caller's line. Any other result is returned as it is. So
 * is a subclass of `Promise`, which would take a handler for the caller's `await`.
 */
export function traced<T>(result: T, call: Call): T {
  if (typeof result !== 'object' || result === null) return result;
  if (result instanceof Promise && result.constructor === Promise) return tracedPromise(result, call) as T;
  if (Symbol.asyncIterator in result) {
    const iterator = result as object as AsyncIterator<unknown>;
    const next = iterator.next.bind(iterator);
    iterator.next = () => traced(next(), call);
  }
  return result;
}

function tracedPromise(result: Promise<unknown>, call: Call): Promise<unknown> {
  const teardown = call.owner && teardowns.get(call.owner);
  const isBeforeStop = teardown?.hasBegun === false;
  const promise = result.catch(function rethrow(error: unknown) {
    const isOverload = error instanceof ElectorateError && error.code === 'mailboxFull';
    // Under overload most calls are refused, and a stack for each would slow down the others. So would a `throw`.
    if (call.site === null && isOverload) return result;
    const located = withCaller(error, { ...call, site: call.site ?? siteOf(rethrow) });
    const stopped = teardown?.holdBack(located);
    if (stopped && isBeforeStop) {
      // Ending pending calls is the purpose of `stop`. A later call is a mistake, and stays an unhandled rejection.
      promise.catch(() => {});
      return stopped.then(() => Promise.reject(located));
    }
    // A refusal for overload has waited already.
    const pause = isOverload ? undefined : retryPause(call.owner);
    if (pause === undefined && !stopped) throw located;
    return Promise.all([pause, stopped]).then(() => Promise.reject(located));
  });
  return promise;
}

/** Like {@link traced}, for a function such as `stop`, whose calls all return the same promise. */
export function tracedOnce(result: unknown, call: Call): unknown {
  if (!(result instanceof Promise)) return result;
  if (!tracedPromises.has(result)) tracedPromises.set(result, traced(result, call));
  return tracedPromises.get(result);
}

/** Returns the error with the frames of the call. A user's own error or abort reason is not changed. */
export function withCaller(error: unknown, { site, signal, rethrows }: Call): unknown {
  if (error === signal?.reason) return isDefaultReason(error) ? append(error, site) : error;
  if (!(error instanceof ElectorateError)) return error;
  const stack = ownStacks.get(error);
  if (stack === undefined) ownStacks.set(error, String(error.stack));
  if (stack === undefined || rethrows === true) return append(error, site);
  // Many calls can fail with one error, such as `clusterStopped`, and each needs its own stack.
  return append(Object.assign(new ElectorateError(error.code, error.message, error), error, { stack }), site);
}

/** Whether Node.js has created this abort reason. A diagnosis may follow its message. */
function isDefaultReason(reason: unknown): reason is Error {
  return isError(reason) && /^Th(?:e|is) operation was aborted/u.test(reason.message);
}

function append(error: Error, site: object | null): Error {
  const stack = String(error.stack);
  // The index in a frame of `Promise.all` differs for each of the calls that share an abort reason.
  const frames = framesOf(site)
    .split('\n')
    .filter((frame) => !stack.includes(frame) && !frame.includes('(index '));
  Reflect.set(error, 'stack', [stack, ...frames].join('\n'));
  return error;
}
