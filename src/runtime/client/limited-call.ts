/** Runs a public call within its `timeoutMs` and `signal`, and adds a diagnosis to the error of either. */
import { inspect } from 'node:util';
import { ElectorateError, isError } from '../../base/errors.js';
import type { EventLoop } from '../../base/time/event-loop.js';
import { callerPlatform } from '../../base/platform.js';
import { onAbort } from '../../base/pending-calls.js';
import type { CallOptions } from './call-options.js';
import { setDeadline } from './deadlines.js';

/** Starts the work of a call, which must end when the signal aborts. */
export type LimitedWork<T> = (limit: Pick<CallOptions, 'signal'>) => Promise<T>;

/** Says what the call was waiting for. It must not fail, and may take a moment only after a timeout. */
type Describe = (isTimeout: boolean) => string | Promise<string>;

/** The messages of the reasons that Node.js creates. A caller's own reason is never changed. */
const defaultMessages: Readonly<Record<string, string>> = {
  TimeoutError: 'The operation was aborted due to timeout',
  AbortError: 'This operation was aborted',
};

/** Settles as `run` does, unless a limit ends it. */
export function limitedCall<T>(
  options: CallOptions | null,
  run: LimitedWork<T>,
  describe: Describe,
  loop: EventLoop = callerPlatform,
  defaultMs: number = Infinity,
): Promise<T> {
  const signal = options?.signal;
  const timeoutMs = options?.timeoutMs ?? defaultMs;
  const call = timeoutMs === Infinity ? run({ signal }) : runInTime(loop, timeoutMs, signal, run, describe);
  if (signal === undefined) return call;
  return call.catch(async (error: unknown) => {
    const reason: unknown = signal.reason;
    if (isDefault(reason)) {
      const text = describe(reason.name === 'TimeoutError');
      // Thousands of calls may share the signal. Without an `await`, only the first one describes it.
      extend(reason, typeof text === 'string' ? text : await text);
    }
    throw error;
  });
}

async function runInTime<T>(
  loop: EventLoop,
  timeoutMs: number,
  signal: AbortSignal | undefined,
  run: LimitedWork<T>,
  describe: Describe,
): Promise<T> {
  signal?.throwIfAborted();
  const limit = new AbortController();
  let late = null as Error | null;
  const cancel = setDeadline(loop, timeoutMs, () =>
    limit.abort((late = new Error(`Timed out after ${timeoutMs} ms`))),
  );
  const forget = onAbort(signal, () => limit.abort(signal?.reason));
  try {
    return await run({ signal: limit.signal });
  } catch (error) {
    const isUnknown = error instanceof ElectorateError && error.code === 'outcomeUnknown';
    if (late === null || (error !== late && !isUnknown)) throw error;
    const cause = new ElectorateError('timedOut', `${late.message}. ${await describe(true)}`);
    if (!isUnknown) throw cause;
    const why = `The proposal may or may not be committed. ${cause.message}`;
    throw new ElectorateError('outcomeUnknown', why, { details: error.details, cause });
  } finally {
    cancel();
    forget();
  }
}

function isDefault(reason: unknown): reason is Error {
  return isError(reason) && reason.message === defaultMessages[reason.name];
}

/**
 * Appends the diagnosis to a default reason, which says nothing about the call. Callers compare the error with
 * `signal.reason`, so the call still rejects with that very object.
 */
function extend(reason: Error, text: string): void {
  if (!isDefault(reason)) return;
  const message = `${reason.message}. ${text}`;
  const define = (key: PropertyKey, value: unknown, enumerable = false): void =>
    void Reflect.defineProperty(reason, key, { value, enumerable, configurable: true, writable: true });
  // AVA prints only the enumerable properties of a DOMException.
  define('message', message, true);
  // The reason's own frames show only a timer. The public call adds those of its caller.
  define('stack', `${reason.name}: ${message}`);
  // `node --test` passes a DOMException to its reporter only if it has this method.
  define(inspect.custom, () => reason.stack);
}
