/**
 * Stops all replicas of a process on SIGTERM or SIGINT. The signal then ends the process as usual, unless the
 * service has its own handler.
 */
import { constants } from 'node:os';
import { sharedNowMs } from '../base/time/clock.js';
import { signalExitCopies } from './exit.js';
import { reportUnfinished, watchAfterSignal, watchJobs, type SignalledReplica } from './signal-reports.js';

const signals = ['SIGTERM', 'SIGINT'] as const;

/**
 * A repeat within this time counts as the same signal, because npm forwards signals that the terminal or
 * systemd also sent directly.
 */
const repeatMs = 300;

type Stop = (signal: NodeJS.Signals) => unknown;

/** What a signal stops. The replica is null while it is starting. */
const stops = new Map<Stop, SignalledReplica | null>();

/** The listeners that {@link stayFirst} has seen. */
const passed = new WeakSet<object>();

/** When the signal arrived for which the replicas are stopping, or null if they are not stopping. */
let stoppingSinceMs: number | null = null;

/** Calls and awaits `stop` on SIGTERM or SIGINT. Returns a function that unregisters it. */
export function stopOnSignal(stop: Stop, replica: SignalledReplica | null = null): () => void {
  if (stops.size === 0) {
    for (const signal of signals) process.prependListener(signal, onSignal);
    process.on('newListener', stayFirst);
  }
  stops.set(stop, replica);
  return () => {
    stops.delete(stop);
    if (stops.size === 0) stopListening();
  };
}

async function onSignal(signal: NodeJS.Signals): Promise<void> {
  const isSecond = stoppingSinceMs !== null && sharedNowMs() - stoppingSinceMs > repeatMs;
  // A second signal exits at once. The hook in exit.ts still notifies the peers.
  if (isSecond && !hasHandler(signal)) {
    reportUnfinished(`a second ${signal}`);
    process.exit(exitCodeOf(signal));
  }

  const isHandledOnce = process.rawListeners(signal).some((raw) => 'listener' in raw);
  stoppingSinceMs ??= sharedNowMs();
  const replicas = [...stops.values()].filter((replica) => replica !== null);
  watchJobs(signal, replicas);
  await Promise.allSettled([...stops.keys()].map((stop) => stop(signal)));
  stoppingSinceMs = null;
  if (isHandledOnce || hasHandler(signal)) return watchAfterSignal(signal, replicas);

  reportUnfinished(signal);
  stopListening();
  // On Windows, `kill` would end the process with code 1, as if it had failed.
  if (process.platform !== 'win32') process.kill(process.pid, signal);
  // Linux ignores a signal without a handler for PID 1, as in a container, so exit explicitly.
  process.exit(exitCodeOf(signal));
}

/**
 * Keeps {@link onSignal} ahead of the other listeners. It must see one that exits at once, and a `once` handler before
 * that removes itself.
 */
function stayFirst(event: string | symbol, listener: object): void {
  // A second copy of this package also moves its listener, and the two would take turns forever.
  if (!signals.some((signal) => signal === event) || listener === onSignal || passed.has(listener)) return;
  passed.add(listener);
  // Node.js adds the new listener only after emitting `newListener`.
  void Promise.resolve().then(moveFirst);
}

function moveFirst(): void {
  const overtaken = signals.filter((signal) => process.listeners(signal).indexOf(onSignal) > 0);
  for (const signal of overtaken) process.off(signal, onSignal).prependListener(signal, onSignal);
}

function stopListening(): void {
  for (const signal of signals) process.off(signal, onSignal);
  process.off('newListener', stayFirst);
}

/**
 * Whether the service has its own handler. Listeners of the widely used package signal-exit do not count: it
 * exits only if it is the sole listener, so each side would wait for the other.
 */
function hasHandler(signal: NodeJS.Signals): boolean {
  return process.listeners(signal).filter((listener) => listener !== onSignal).length > signalExitCopies();
}

/** The exit code that a shell reports for a process killed by this signal. */
function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
