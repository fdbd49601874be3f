/** Calls into the adapter of a system, which may throw anything or hang. */
import { ElectorateError, messageOf } from '../base/errors.js';
import { maxDurationMs } from '../base/limits.js';
import type { Cell } from '../lab/result/cell.js';
import { plainText } from '../text/plain-text.js';
import { scoped, type GroupObserver } from './group-observer.js';
import type { Loopback } from './loopback.js';
import type { Processes } from './processes.js';
import type { System, SystemGroup, SystemSettings, SystemTools } from './system.js';

/**
 * The timeout for loading, describing, starting and stopping a system, and the minimum timeout for an
 * election.
 */
const timeoutMs = 60_000;

export function settingsOf({ cluster: { voters, electionTimeoutMs, heartbeatMs } }: Cell): SystemSettings {
  return { ids: voters, electionTimeoutMs, heartbeatMs };
}

/** How long a group may take to get a leader. */
export function leaderLimitMs({ cluster }: Cell): number {
  return Math.min(maxDurationMs, Math.max(timeoutMs, 20 * cluster.electionTimeoutMs));
}

/** Returns the error for a group that has exceeded {@link leaderLimitMs}. */
export function timedOut(
  name: string,
  cell: Cell,
  what: string,
  { lastProblem }: GroupObserver,
): ElectorateError {
  const why = `${name} did not ${what} within ${leaderLimitMs(cell) / 1000} s. Last error: ${lastProblem}`;
  return new ElectorateError('trialTimedOut', plainText(why));
}

/**
 * Starts the processes of a group, without waiting for a leader.
 * @throws Like {@link callModule}.
 */
export function startGroup(
  system: System,
  cell: Cell,
  processes: Processes,
  loopback: Loopback,
): Promise<SystemGroup> {
  return callModule(system.name, processes.signal, () => start(system, cell, processes, loopback));
}

/** Lets the adapter close its connections, even after an interruption. */
export async function stopGroup({ name }: System, group: SystemGroup): Promise<void> {
  await callModule(name, new AbortController().signal, () => group.stop?.());
}

/**
 * Calls into an adapter module with a timeout.
 *
 * @throws {ElectorateError} `systemFailed`, or the adapter's own `ElectorateError`. Rejects with the abort
 * reason if the signal aborts.
 */
export async function callModule<T>(
  name: string,
  signal: AbortSignal,
  call: () => T | Promise<T>,
): Promise<T> {
  try {
    return await scoped(signal, async () => await call(), timeoutMs);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ElectorateError) throw error;
    const why = plainText(messageOf(error).trim().replaceAll('\n', ' '));
    throw new ElectorateError('systemFailed', `${name} can't be measured: ${why}`, { cause: error });
  }
}

async function start(
  system: System,
  cell: Cell,
  processes: Processes,
  loopback: Loopback,
): Promise<SystemGroup> {
  await processes.ready();
  const tools: SystemTools = {
    folder: processes.folder,
    freePort: () => loopback.freePort(),
    run: (name, program, args, env = {}) => processes.run(name, { program, args, env }),
    post: (...request) => loopback.post(...request),
  };
  const group = await system.start(settingsOf(cell), tools);
  const methods = ['leads', 'write', ...(cell.fault === 'transfer' ? (['transfer'] as const) : [])] as const;
  const method = methods.find((name) => typeof group?.[name] !== 'function');
  const member = cell.cluster.voters.find((id) => !processes.has(id));
  if (method === undefined && member === undefined) return group;
  await group?.stop?.();
  throw new Error(
    method === undefined
      ? `start() did not run a process named ${member}`
      : `the object returned by start() has no method ${method}()`,
  );
}
