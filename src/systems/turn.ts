/**
 * One benchmark run of a system: starts a group, repeatedly injects a fault into its leader, and removes the
 * group.
 */
import { sharedNowMs } from '../base/time/clock.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { noCosts } from '../lab/analysis/analyse.js';
import type { Task } from '../lab/run/cell-log.js';
import { toMicrosecond, type Election } from '../lab/result/election.js';
import { nextHeartbeatPhase } from '../lab/faults/heartbeat-phase.js';
import { pause } from '../lab/faults/waiting.js';
import type { Cell } from '../lab/result/cell.js';
import { maxDurationMs } from '../base/limits.js';
import { plainText } from '../text/plain-text.js';
import { asNodeId } from '../raft/brands.js';
import { Loopback } from './loopback.js';
import { Processes } from './processes.js';
import type { System, SystemGroup, SystemSettings, SystemTools } from './system.js';
import { scoped, GroupObserver, type Successor } from './group-observer.js';

/**
 * The pause between faults is one election timeout plus this time, so that a returning member can also
 * reconnect to the other followers.
 */
const reconnectMs = 300;

/**
 * The timeout for loading, describing, starting and stopping a system, and the minimum timeout for an
 * election.
 */
const timeoutMs = 60_000;

/** Placeholders for the details of an election that cannot be observed from outside. */
const unobservable = {
  phases: null,
  readyMs: null,
  knownMs: null,
  firstElectedMs: null,
  rounds: Number.NaN,
  splitVotes: Number.NaN,
  termSteps: Number.NaN,
  refusals: {},
  messages: null,
  marks: [],
  blame: null,
  timeline: null,
};

export function settingsOf({ cluster: { voters, electionTimeoutMs, heartbeatMs } }: Cell): SystemSettings {
  return { ids: voters, electionTimeoutMs, heartbeatMs };
}

/**
 * @throws {ElectorateError} `systemFailed` or `trialTimedOut`. Rejects with the abort reason if the task's
 * signal aborts.
 */
export async function takeTurn(system: System, cell: Cell, task: Task): Promise<void> {
  const { fault } = cell;
  const { ids, electionTimeoutMs, heartbeatMs } = settingsOf(cell);
  using loopback = new Loopback();
  await using processes = new Processes(system.name, task.signal);
  const { signal } = processes;
  const group = await callModule(system.name, signal, () => start(system, cell, processes, loopback));
  const observer = new GroupObserver(group);
  const limitMs = Math.min(maxDurationMs, Math.max(timeoutMs, 20 * electionTimeoutMs));
  const inTime = <T>(work: (signal: AbortSignal) => Promise<T>): Promise<T | null> =>
    scoped(signal, work, limitMs).catch(() => {
      signal.throwIfAborted();
      return null;
    });
  const timeOut = (what: string): never => {
    const why = `${system.name} did not ${what} within ${limitMs / 1000} s. Last error: ${observer.lastProblem}`;
    throw new ElectorateError('trialTimedOut', plainText(why));
  };

  // The last heartbeat precedes the fault by up to one interval, and a timeout that counts ticks, like etcd's,
  // is rounded down to whole intervals and can be one more interval short.
  const intervals = Math.floor(electionTimeoutMs / heartbeatMs) - 2;
  const idleMs = system.waitsForTimeout === true ? intervals * heartbeatMs : 0;
  const injectFault = async (leader: string, others: readonly string[]) => {
    const lostMs = await processes.send(leader, fault === 'hang' ? 'SIGSTOP' : 'SIGKILL');
    if (idleMs > 0) await pause(lostMs + idleMs - sharedNowMs(), signal);
    const [next, ackedMs] = await Promise.all([
      // One poll at a time is enough, because the first acknowledged write also bounds the election latency.
      inTime((limit) => observer.successor(others, limit, 1)),
      inTime((limit) => observer.firstWrite(others, limit)),
    ]);
    return { lostMs, next, ackedMs };
  };
  const transferLeadership = async (leader: string, others: readonly string[]) => {
    const lostMs = sharedNowMs();
    const successor = others[ids.indexOf(leader) % others.length] as string;
    const next =
      (await inTime((limit) => {
        observer.transfer(leader, successor, limit).catch(() => {});
        return observer.successor(others, limit);
      })) ?? timeOut('transfer leadership');
    // Start writing only now, because the old leader could still acknowledge an earlier write.
    return { lostMs, next, ackedMs: await inTime((limit) => observer.firstWrite([next.id], limit)) };
  };

  try {
    const beganMs = sharedNowMs();
    for (let held = 1, share = (task.seed % 1000) / 1000; ; held += 1, share = nextHeartbeatPhase(share)) {
      const restMs = electionTimeoutMs + reconnectMs + share * heartbeatMs;
      const leader =
        (await inTime((limit) => observer.settle(ids, restMs, limit))) ?? timeOut('settle on one leader');
      const others = ids.filter((id) => id !== leader);
      const cpuBefore = process.cpuUsage();
      const { lostMs, next, ackedMs } = await (fault === 'transfer' ? transferLeadership : injectFault)(
        leader,
        others,
      );
      const { user, system: kernel } = process.cpuUsage(cpuBefore);
      const observerCpuMs = (user + kernel) / 1000;
      const loss = { run: task.run, atMs: toMicrosecond(lostMs - beganMs), fault, leader: asNodeId(leader) };
      const election: Election = {
        ...loss,
        ...figuresOf(lostMs, next, ackedMs),
        ...unobservable,
        observerCpuMs,
      };
      task.found({ election, costs: () => noCosts, timeline: () => null });
      if (held >= task.elections || task.isOver()) return;
      if (fault === 'hang') await processes.send(leader, 'SIGCONT');
      else if (fault !== 'transfer') await processes.restart(leader);
    }
  } finally {
    await callModule(system.name, new AbortController().signal, () => group.stop?.());
  }
}

/**
 * Calls into an adapter module with a timeout, since it may throw anything or hang.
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

function figuresOf(lostMs: number, next: Successor | null, ackedMs: number | null) {
  const outageMs = ackedMs === null ? null : toMicrosecond(ackedMs - lostMs);
  if (next === null)
    return { outcome: 'nobody', winner: null, electedMs: null, outageMs, lateMs: {} } as const;
  // An acknowledged write also proves that there is a leader, and it may arrive before the leadership poll
  // returns.
  const seenMs = Math.max(next.deniedMs ?? lostMs, Math.min(next.seenMs, ackedMs ?? Infinity));
  return {
    outcome: 'elected',
    winner: asNodeId(next.id),
    electedMs: toMicrosecond(seenMs - lostMs),
    resolutionMs: toMicrosecond(seenMs - (next.deniedMs ?? lostMs)),
    outageMs,
    lateMs: { observer: toMicrosecond(next.lateMs) },
  } as const;
}
