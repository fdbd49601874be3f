/**
 * Makes the reason of an aborted call informative. The default reasons of `AbortSignal` say nothing about the
 * call, and `node --test` prints them as `{}`. Callers compare the error with `signal.reason`, so the call
 * still rejects with that very object, and only its message and stack change.
 */
import { inspect } from 'node:util';
import { isError } from '../../base/errors.js';

/** The messages of the reasons that Node.js creates. A caller's own reason is never changed. */
const defaultMessages: Readonly<Record<string, string>> = {
  TimeoutError: 'The operation was aborted due to timeout',
  AbortError: 'This operation was aborted',
};

/**
 * Settles as `call` does. If the call fails after the signal has aborted with a default reason, the text of
 * `describe` is first appended to the message of that reason.
 *
 * @param describe Must not fail. It may take a moment only if `isTimeout`, because a cancellation is immediate.
 */
export function explainingAbort<T>(
  call: Promise<T>,
  signal: AbortSignal | undefined,
  describe: (isTimeout: boolean) => string | Promise<string>,
): Promise<T> {
  if (signal === undefined) return call;
  return call.catch(async (error: unknown) => {
    const reason: unknown = signal?.reason;
    if (isDefault(reason)) {
      const text = describe(reason.name === 'TimeoutError');
      // Thousands of calls may share the signal. Without an `await`, only the first one describes it.
      extend(reason, typeof text === 'string' ? text : await text);
    }
    throw error;
  });
}

/** Warns of a timeout that was passed as a number or an option. It has always been ignored, so it is not refused. */
export function warnOfTimeout(options: unknown): void {
  if (typeof options !== 'number' && !('timeout' in Object(options) || 'timeoutMs' in Object(options)))
    return;
  const text =
    '`waitForLeader` has no timeout option and may wait for ever. Pass `{ signal: AbortSignal.timeout(ms) }`.';
  process.emitWarning(text, 'ElectorateWarning');
}

function isDefault(reason: unknown): reason is Error {
  return isError(reason) && reason.message === defaultMessages[reason.name];
}

function extend(reason: Error, text: string): void {
  if (!isDefault(reason)) return;
  const message = `${reason.message}. ${text}`;
  // The reason's own stack shows only a timer. This one leads to the caller's `await`.
  const frames = (new Error('trace').stack ?? '')
    .split('\n')
    .filter((line) => line.startsWith('    at async '));
  const shown = [`${reason.name}: ${message}`, ...frames].join('\n');
  const define = (key: PropertyKey, value: unknown): void =>
    void Reflect.defineProperty(reason, key, { value, configurable: true, writable: true });
  define('message', message);
  define('stack', shown);
  // The test runner passes a DOMException to its reporter only if it has this method.
  define(inspect.custom, () => shown);
}
