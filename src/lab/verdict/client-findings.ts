/** Detects what the figures of a case's clients hide. Each function returns a clause, or null. No side effects. */
import { counted, inMs } from '../../base/text/format.js';
import { failedWritesOf } from '../result/figures/system-figures.js';
import { measuredFaults } from '../result/figures/latency.js';
import type { CellResult } from '../result/format/result.js';
import type { Run } from '../result/format/run.js';
import { longestTimeout } from '../../raft/options.js';
import type { Cell } from '../model/cell.js';
import type { Election } from '../result/format/election.js';
import { unforcedElections, falseElectionsOf } from '../result/figures/false-elections.js';
import { keptTimeouts } from '../result/figures/kept-leader.js';
import { loadsOf } from '../load/loads.js';
import { meanPeriodMs } from '../load/load.js';

/** The client's lateness matters from these times on, if it is also half of the latency. A busy machine causes less. */
const minLateMs = { p50Ms: 10, p99Ms: 100 } as const;

/** The load of the benchmark itself delays an idle thread by some tens of milliseconds. */
const minPauseMs = 100;

/** Detects a cluster that had stopped serving at the end of a run. An older result shows that only if no write succeeded. */
export function whyClusterStoppedServing(measured: CellResult): string | null {
  const { cell, runs, trouble = [] } = measured;
  const stopped = runs.find(
    (run) => run.stoppedServing === true || (run.clients?.acknowledged === 0 && run.clients.sent > 0),
  );
  const clients = stopped?.clients;
  if (cell.system !== undefined || stopped === undefined || clients?.method === undefined) return null;
  const hint = cell.clientCommands === undefined ? '' : '. If `apply` is slow, raise `clientIntervalMs`';
  const cause = trouble.some((each) => each.type === 'machineHalted')
    ? ', after a state machine had halted'
    : (blameElections(measured, [stopped]) ?? hint);
  return `a run acknowledged ${clients.acknowledged.toLocaleString('en')} of ${counted(clients.sent, 'write')}, and none in the ${clients.method.deadlineMs / 1000} s after its end${cause}`;
}

/** A write needs one flush and one reply in turn, and each may wait for the end of a pause. */
const maxWaitedPeriods = 3;

/**
 * Detects a periodic load that let no write through, even between its pauses. No pause begins after the run, so those
 * writes then succeed, and would only look slow. A fault or a false election explains such a wait by itself.
 */
export function whyNoProgress(measured: CellResult): string | null {
  const { cell, runs, throughput } = measured;
  const periodMs = Math.max(0, ...loadsOf(cell).map(meanPeriodMs));
  if (periodMs === 0 || cell.fault !== null || falseElectionsOf(measured).count > 0) return null;
  const waits = [
    ...runs.map(({ clients, durationMs }) => [clients?.longestWaitMs ?? 0, durationMs] as const),
    ...throughput.map(({ writes }) => [writes.longestGapMs, cell.durationMs ?? 0] as const),
  ];
  for (const [waitMs, durationMs] of waits)
    if (waitMs > Math.max(durationMs / 2, maxWaitedPeriods * periodMs))
      return `no write was acknowledged for ${inMs(waitMs)}, which is most of a run and several periods of the load`;
  return null;
}

/** Counts the failed writes, and gives their cause or else a remedy. */
export function whyWritesFailed(measured: CellResult): string | null {
  const count = describeFailedWrites(measured);
  if (count === null) return null;
  const load = measured.cell.contention === 'none' ? '' : 'a lighter load or ';
  return count + (blameElections(measured, measured.runs) ?? `. Try ${load}a longer \`--client-interval\``);
}

/** Counts the writes that missed their deadline. A client without `method` did not retry, and lost writes in sound runs. */
function describeFailedWrites({ runs }: Pick<CellResult, 'runs'>): string | null {
  const all = runs.flatMap(({ clients }) => clients ?? []);
  const sent = all.reduce((sum, clients) => sum + clients.sent, 0);
  const failed = failedWritesOf(runs) ?? 0;
  const method = all[0]?.method;
  if (failed <= 0 || method === undefined) return null;
  return `${failed.toLocaleString('en')} of ${counted(sent, 'write')} got no acknowledgement within ${method.deadlineMs / 1000} s`;
}

/** Describes the worst run in which more than half of the writes failed, unless an injected failover explains that. */
export function whyMostWritesFailed(measured: CellResult): string | null {
  const [worst] = measured.runs
    .filter((run) => failedShareOf(run) > 0.5)
    .filter(
      ({ run, clients }) => clients?.method && !hasLongFailover(measured, run, clients.method.deadlineMs),
    )
    .toSorted((a, b) => failedShareOf(b) - failedShareOf(a));
  if (worst === undefined) return null;
  const remedy = '. To send fewer, raise `--client-interval` (`clientIntervalMs`)';
  return `${describeFailedWrites({ runs: [worst] })}${blameElections(measured, [worst]) ?? remedy}`;
}

/** Returns the fraction of a run's writes that were never acknowledged. */
export function failedShareOf({ clients }: Run): number {
  return clients && clients.sent > 0 ? 1 - clients.acknowledged / clients.sent : 0;
}

function hasLongFailover(measured: CellResult, run: number, deadlineMs: number): boolean {
  return measuredFaults(measured).some(
    (fault) => fault.run === run && failoverMs(measured.cell, fault) >= deadlineMs,
  );
}

/** Returns a clause that names the longest election of these runs, if it outlasted the deadline of their failed writes. */
function blameElections(measured: CellResult, runs: readonly Run[]): string | null {
  const { cell } = measured;
  const deadlinesMs = new Map(
    runs
      .filter((run) => failedShareOf(run) > 0)
      .map(({ run, clients }) => [run, clients?.method?.deadlineMs]),
  );
  const [longest] = [...measuredFaults(measured), ...unforcedElections(measured).underLoad]
    .filter((each) => outlasts(cell, each, deadlinesMs.get(each.run) ?? Infinity))
    .toSorted((a, b) => failoverMs(cell, b) - failoverMs(cell, a));
  if (longest === undefined) return null;
  if (longest.keptLeader) return ", because the leader's disk hung for longer";
  const subject =
    cell.system !== undefined
      ? 'a failover'
      : longest.fault === null
        ? 'a false election and its timeout'
        : 'an election';
  const ms = failoverMs(cell, longest);
  const rest = ms < (deadlinesMs.get(longest.run) ?? 0) ? ' of that' : '';
  return `, because ${subject} took ${(ms / 1000).toFixed(1)} s${rest}`;
}

/** An election that takes most of the deadline also counts, if the first write after it was too late. */
function outlasts(cell: Cell, election: Election, deadlineMs: number): boolean {
  const ms = failoverMs(cell, election);
  return ms >= deadlineMs || (ms > deadlineMs / 2 && (election.outageMs ?? 0) >= deadlineMs);
}

/**
 * Returns how long an election kept the writes waiting. The new leader of a system may wait for the old lease before it
 * serves, so that failover ends with its first write. In a cluster, only a backlog delays the first write that long.
 */
function failoverMs({ system, cluster }: Cell, { fault, electedMs, outageMs, keptLeader }: Election): number {
  if (system !== undefined) return Math.max(electedMs ?? 0, outageMs ?? 0);
  if (keptLeader) return keptTimeouts * longestTimeout(cluster);
  // The latency of a false election counts from the end of the timeout.
  return electedMs === null ? 0 : electedMs + (fault === null ? cluster.electionTimeoutMs : 0);
}

/** Counts the attempts to write that ended in an error, and gives the commonest error. */
export function describeRetries({ runs }: CellResult): string | null {
  const all = runs.flatMap(({ clients }) => clients ?? []);
  const [error] = all
    .flatMap(({ commonestError }) => commonestError ?? [])
    .toSorted((a, b) => b.count - a.count);
  if (error === undefined) return null;
  const failed = all.reduce((sum, { failedAttempts = 0 }) => sum + failedAttempts, 0);
  const sent = all.reduce((sum, clients) => sum + clients.sent, 0);
  return `the client retried ${counted(failed, 'failed attempt')} for its ${counted(sent, 'write')}. The commonest error: ${error.message}`;
}

/** Detects a client whose write latency is mostly its own lateness. */
export function describeLateClient({ cell, runs }: CellResult): string | null {
  // The loads of a cluster are meant to hit its process, in which the client runs too.
  if (cell.system === undefined && cell.contention !== 'none') return null;
  const [worst] = runs
    .flatMap(({ clients }) =>
      (['p50Ms', 'p99Ms'] as const).map((key) => ({
        key,
        lateMs: clients?.lateness?.[key] ?? 0,
        ms: clients?.latency?.[key] ?? 0,
      })),
    )
    .filter(({ key, lateMs, ms }) => lateMs >= Math.max(minLateMs[key], ms / 2))
    .toSorted((a, b) => b.lateMs - a.lateMs);
  if (worst === undefined) return null;
  const statistic = worst.key.slice(0, 3);
  const remedy = cell.system === undefined ? '' : ", or make the adapter's `write` cheaper";
  return `it sent its writes ${inMs(worst.lateMs)} late at the ${statistic}, so the write ${statistic} of ${inMs(worst.ms)} mostly measures the client. Raise \`--client-interval\`${remedy}`;
}

/** Detects throughput runs in which the process was paused, which would otherwise look like a slow cluster. */
export function describePauses({ cell, throughput }: CellResult): string | null {
  // A load is meant to disturb the run.
  if (loadsOf(cell).length > 0) return null;
  const pausesMs = throughput
    .map(({ longestStallMs = 0 }) => longestStallMs)
    .filter((ms) => ms >= minPauseMs);
  if (pausesMs.length === 0) return null;
  return `the process was paused or the machine stalled in ${pausesMs.length} of ${counted(throughput.length, 'run')}, for up to ${inMs(Math.max(...pausesMs))}. The figures include that time`;
}
