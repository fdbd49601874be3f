/**
 * Exit hooks for a process that ends without stopping its replicas: by `process.exit()`, an uncaught error or
 * an empty event loop. The service's event loop no longer runs then, but the supervisor thread still does.
 */
import { realImmediate } from '../base/time/real-timers.js';

const exitHooks = new Set<(isLast: boolean) => void>();

/** The `exit` listeners that the hooks were moved behind in this turn of the event loop. */
const passed = new Set<unknown>();

/**
 * Calls `hook` when the process exits, after the service's own `exit` listeners where that is possible.
 * `isLast` is false if a listener was added just before the exit, or if the package signal-exit has handlers,
 * which it runs after all listeners. Returns a function that removes the hook.
 */
export function atExit(hook: (isLast: boolean) => void): () => void {
  if (exitHooks.size === 0) process.on('exit', runHooks).on('newListener', stayLast);
  exitHooks.add(hook);
  return () => {
    exitHooks.delete(hook);
    if (exitHooks.size === 0) process.off('exit', runHooks).off('newListener', stayLast);
  };
}

/**
 * Counts the copies of the package signal-exit that have handlers. Each copy has one listener for each signal.
 * Its versions 3 and 4 keep their counts in these two places.
 */
export function signalExitCopies(): number {
  const emitters: ({ readonly count: number } | undefined)[] = [
    Reflect.get(process, '__signal_exit_emitter__'),
    Reflect.get(globalThis, Symbol.for('signal-exit emitter')),
  ];
  return emitters.reduce((sum, emitter) => sum + (emitter?.count ?? 0), 0);
}

/**
 * Keeps the hooks last. An `exit` listener of the service may do a leader's final work, which must finish
 * before the peers elect a new leader.
 */
function stayLast(event: string | symbol, listener: unknown): void {
  // Pass each listener only once. A second copy of this package also moves its listener to the end, and the two
  // would take turns forever.
  if (event !== 'exit' || listener === runHooks || passed.has(listener)) return;
  passed.add(listener);
  void realImmediate().then(() => passed.delete(listener));
  // Node.js adds the new listener only after emitting `newListener`.
  void Promise.resolve().then(() => exitHooks.size > 0 && process.off('exit', runHooks).on('exit', runHooks));
}

/**
 * Runs the hooks with `process.exit` disabled. Many services call it when their signal aborts, which here
 * would end the process before the peers are notified, change the exit code, and hide an uncaught error. The
 * replacement throws instead, which ends only that abort listener.
 */
function runHooks(): void {
  const { exit, exitCode } = process;
  const isLast = process.listeners('exit').at(-1) === runHooks && signalExitCopies() === 0;
  process.exit = () => {
    throw new Error('The process is already exiting');
  };
  try {
    for (const hook of exitHooks) hook(isLast);
  } finally {
    process.exit = exit;
    process.exitCode = exitCode;
  }
}
