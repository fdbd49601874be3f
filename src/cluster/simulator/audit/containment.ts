/**
 * Keeps the failures that an early timer causes from ending the process. A timeout or a watchdog fails only because it
 * runs early, so only its effect on the state counts. The failures of all other code take their usual course.
 *
 * The audit installs no `unhandledRejection` or `uncaughtException` handler, so that real failures of the nodes and of
 * the test still show. It neither catches nor explains a failure after I/O that was still running at `stop()`, or a
 * call through a saved reference to `process.kill` or `process.abort`.
 */
import { createHook } from 'node:async_hooks';
import { writeSync } from 'node:fs';
import { promiseHooks } from 'node:v8';
import { replace, replaceDuringTest } from './replace.js';

const explanation =
  'The audit of the state machine has run a timer early, which may have caused this failure. ' +
  'See "Timers in the audit" in docs/state-machines.md.';

/** The field in which each kind of async resource keeps its callback. Streams throw their errors from a tick. */
const callbackFields: Readonly<Record<string, string>> = {
  TickObject: 'callback',
  Immediate: '_onImmediate',
};

/** Whether the running code may be a consequence of an early timer. */
type IsAffected = () => boolean;

/** Contains failures until the returned function is called. */
export function containFailures(isAffected: IsAffected): () => void {
  const undo = [
    containRejections(isAffected),
    containExceptions(isAffected),
    refuse('exit', isAffected),
    refuse('abort', isAffected),
    refuse('kill', (pid, signal) => pid === process.pid && signal !== 0 && isAffected()),
    explainEscapes(isAffected),
  ];
  return () => undo.forEach((restore) => restore());
}

/** Runs `call`, and drops its exception and the exit code that it sets. */
export function ignoreFailure(call: () => unknown): void {
  const { exitCode } = process;
  try {
    call();
  } catch {
    // The instances whose timers run on time still throw every real error.
  }
  process.exitCode = exitCode;
}

/** Gives each affected promise a handler as it settles. The class's own handlers still see the rejection. */
function containRejections(isAffected: IsAffected): () => void {
  const handlers = new WeakSet<Promise<unknown>>();
  return promiseHooks.onSettled((promise) => {
    if (!isAffected() || handlers.has(promise)) return;
    // `then` would otherwise call the constructor of a subclass, which may take other arguments.
    const restore = replace([promise, 'constructor', undefined]);
    handlers.add(Promise.prototype.then.call(promise, ignore, ignore));
    restore();
  }) as () => void;
}

function ignore(): void {}

function containExceptions(isAffected: IsAffected): () => void {
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      const field = callbackFields[type];
      if (field === undefined || !isAffected()) return;
      const callback = Reflect.get(resource, field) as () => unknown;
      Reflect.set(resource, field, function (this: unknown, ...values: unknown[]) {
        ignoreFailure(() => Reflect.apply(callback, this, values));
      });
    },
  }).enable();
  return () => void hook.disable();
}

/** A refused call throws, because the code after it does not expect to run. */
function refuse(name: 'exit' | 'abort' | 'kill', isRefused: (...values: unknown[]) => boolean): () => void {
  const real = process[name];
  const guarded = (...values: unknown[]): unknown => {
    if (isRefused(...values)) throw new Error(`\`process.${name}\` was called. ${explanation}`);
    return Reflect.apply(real, process, values);
  };
  return replaceDuringTest([process, name, guarded]);
}

/** Names the audit if an I/O callback throws, or a copy of `process.exit` is called. The listeners only observe. */
function explainEscapes(isAffected: IsAffected): () => void {
  const stop = (): void => void process.off('uncaughtExceptionMonitor', explain).off('exit', explain);
  const explain = (): void => {
    if (!isAffected()) return;
    stop();
    // The process may end before it would print a warning.
    writeSync(2, `${explanation}\n`);
  };
  process.on('uncaughtExceptionMonitor', explain).on('exit', explain);
  return stop;
}
