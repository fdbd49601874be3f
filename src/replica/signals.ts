/**
 * Stops all replicas of a process on SIGTERM or SIGINT. The signal then ends the process as usual, unless the
 * service has its own handler.
 */
import { writeSync } from 'node:fs';
import { constants } from 'node:os';
import { sharedNowMs } from '../base/time/clock.js';
import { signalExitCopies } from './exit.js';

const signals = ['SIGTERM', 'SIGINT'] as const;

/**
 * A repeat within this time counts as the same signal, because npm forwards signals that the terminal or
 * systemd also sent directly.
 */
const repeatMs = 300;

/** Returns the ids of the replicas whose job still runs. */
type Unfinished = () => readonly string[];

const stops = new Map<() => unknown, Unfinished>();

/** The replicas that the current signal stops. Each leaves `stops` once it has stopped, even if its job still runs. */
const signalled = new Set<Unfinished>();

/** When the signal arrived for which the replicas are stopping, or null if they are not stopping. */
let stoppingSinceMs: number | null = null;

/** Calls and awaits `stop` on SIGTERM or SIGINT. Returns a function that unregisters it. */
export function stopOnSignal(stop: () => unknown, unfinished: Unfinished = () => []): () => void {
  // Prepend the listener, so that it still sees the service's `once` handlers before they remove themselves.
  if (stops.size === 0) for (const signal of signals) process.prependListener(signal, onSignal);
  stops.set(stop, unfinished);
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
  for (const unfinished of stops.values()) signalled.add(unfinished);
  await Promise.allSettled([...stops.keys()].map((stop) => stop()));
  stoppingSinceMs = null;
  if (isHandledOnce || hasHandler(signal)) return signalled.clear();

  reportUnfinished(signal);
  stopListening();
  // On Windows, `kill` would end the process with code 1, as if it had failed.
  if (process.platform !== 'win32') process.kill(process.pid, signal);
  // Linux ignores a signal without a handler for PID 1, as in a container, so exit explicitly.
  process.exit(exitCodeOf(signal));
}

function reportUnfinished(cause: string): void {
  const ids = [...signalled].flatMap((unfinished) => unfinished());
  if (ids.length === 0) return;
  const line = `electorate: ${cause} ends the process with the job of replica ${ids.join(', ')} unfinished. See "Shut down" in docs/replicas/replicas.md\n`;
  try {
    // A stream might not write the line before the process ends.
    writeSync(2, line);
  } catch {
    // The signal must end the process even if stderr is closed.
  }
}

function stopListening(): void {
  for (const signal of signals) process.off(signal, onSignal);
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
