/**
 * SIGTERM and SIGINT stop all replicas of a process. After that the process ends as it would have without them: by the signal, unless
 * the service handles that signal itself.
 */
import { constants } from 'node:os';

const signals = ['SIGTERM', 'SIGINT'] as const;

/** npm passes a signal on that the terminal or systemd has sent to the service already. So early a repeat is no second signal. */
const repeatMs = 300;

const stops = new Set<() => unknown>();

/** The time of the signal for which replicas are stopping; null: none is. */
let stoppingSinceMs: number | null = null;

/** Calls `stop` at a signal and waits for it, until the returned function is called. */
export function stopOnSignal(stop: () => unknown): () => void {
  // First in line, since a handler that was added with `once` is gone after its turn.
  if (stops.size === 0) for (const signal of signals) process.prependListener(signal, onSignal);
  stops.add(stop);
  return () => {
    stops.delete(stop);
    if (stops.size === 0) stopListening();
  };
}

async function onSignal(signal: NodeJS.Signals): Promise<void> {
  const isSecond = stoppingSinceMs !== null && performance.now() - stoppingSinceMs > repeatMs;
  // An exit still tells the other replicas: see exit.ts.
  if (isSecond && !hasHandler(signal)) process.exit(exitCodeOf(signal));

  const isHandledOnce = process.rawListeners(signal).some((raw) => 'listener' in raw);
  stoppingSinceMs ??= performance.now();
  await Promise.allSettled([...stops].map((stop) => stop()));
  stoppingSinceMs = null;
  if (isHandledOnce || hasHandler(signal)) return;

  stopListening();
  process.kill(process.pid, signal);
  // Linux drops a signal without a handler when it is for process 1, as in a container.
  process.exit(exitCodeOf(signal));
}

function stopListening(): void {
  for (const signal of signals) process.off(signal, onSignal);
}

/**
 * The package signal-exit, which many others load, is no handler: it ends the process only when nobody else listens, so each side would
 * leave the end to the other. Its versions 3 and 4 count their listeners in these two places.
 */
function hasHandler(signal: NodeJS.Signals): boolean {
  const emitters: ({ readonly count: number } | undefined)[] = [
    Reflect.get(process, '__signal_exit_emitter__'),
    Reflect.get(globalThis, Symbol.for('signal-exit emitter')),
  ];
  const ofSignalExit = emitters.reduce((sum, emitter) => sum + (emitter?.count ?? 0), 0);
  return process.listeners(signal).filter((listener) => listener !== onSignal).length > ofSignalExit;
}

/** As a shell reports a process that the signal has ended. */
function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
