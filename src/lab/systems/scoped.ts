/** Time limits for calls into an adapter, which may ignore its signal. */
import { setMaxListeners } from 'node:events';
import { PendingCalls, onAbort } from '../../base/pending-calls.js';
import { heldTimeout } from '../../base/time/held-timers.js';

/** The abort reason of a scope that has ended. It is shared, because a new error would cost a stack trace per poll. */
export const noLongerNeeded: Error = new Error('The caller no longer needs the result');

/**
 * Runs `work` with a signal that aborts when `outer` aborts, after `limitMs`, or when the work ends. Rejects
 * as soon as the signal aborts, because an adapter may ignore it.
 */
export async function scoped<T>(
  outer: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
  limitMs?: number,
): Promise<T> {
  outer.throwIfAborted();
  const scope = new AbortController();
  setMaxListeners(0, scope.signal);
  const forget = onAbort(outer, () => scope.abort(outer.reason));
  const expire = (): void => scope.abort(new Error(`timed out after ${limitMs} ms`));
  const cancelLimit = limitMs === undefined ? undefined : heldTimeout(limitMs, expire);
  try {
    return await new PendingCalls().race(work(scope.signal), { signal: scope.signal });
  } finally {
    cancelLimit?.();
    forget();
    scope.abort(noLongerNeeded);
  }
}

/** Like {@link scoped}, but returns null if the work fails or times out. It rejects only if `outer` aborts. */
export function inTime<T>(
  outer: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
  limitMs: number,
): Promise<T | null> {
  return scoped(outer, work, limitMs).catch(() => {
    outer.throwIfAborted();
    return null;
  });
}
