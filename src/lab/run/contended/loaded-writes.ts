/** One run of `bench --writes --contention`, inside its child process. */
import { sharedNowMs } from '../../../base/time/clock.js';
import { ElectorateError } from '../../../base/errors.js';
import type { NodeId } from '../../../raft/brands.js';
import { Commands } from '../../client/commands.js';
import { runThroughput } from '../threads/throughput.js';
import type { ContendedReport, ContendedTask, ParentProcess } from './contended-run.js';
import {
  startInstruments,
  startLoads,
  startRecorded,
  longestBlockMs,
  type RunningLoads,
} from './loaded-cluster.js';
import { runRecordOf } from './run-record.js';

/**
 * The loads begin after the warm-up of the writes, so that their schedule begins with the measurement. A cluster that
 * stops replying under its load is a result here, and so is an interruption.
 * @throws {ElectorateError} `trialTimedOut` if it does not reply without the load, `storeFailed`, or any error of
 * `Cluster.start`.
 */
export async function writesUnderLoad(
  task: ContendedTask,
  parent: ParentProcess,
  interrupted: AbortSignal,
): Promise<ContendedReport> {
  await using started = await startRecorded(task, parent);
  await using cleanup = new AsyncDisposableStack();
  // The built-in map refuses the placeholder of a flood, which would cost the nodes an exception each.
  const commands = new Commands([{ set: 'flood', to: null }]);
  let loads: RunningLoads | undefined;
  const beginLoads = async (leader: NodeId): Promise<void> => {
    const instruments = cleanup.use(await startInstruments(started.cluster));
    loads = await startLoads(task, parent, started, instruments, leader, commands);
  };
  const signal = AbortSignal.any([started.signal, interrupted]);
  const [outcome] = await Promise.allSettled([
    runThroughput(task.cell, started, { ...task, signal }, beginLoads),
  ]);
  const error: unknown = outcome.status === 'rejected' ? outcome.reason : null;
  started.signal.throwIfAborted();
  if (loads === undefined) throw error;
  if (error !== null && !(error instanceof ElectorateError) && !interrupted.aborted) throw error;

  const untilMs = sharedNowMs();
  const recording = await loads.end();
  const times = { untilMs, lastPauseEndMs: untilMs, judgedUntilMs: untilMs, relievedMs: sharedNowMs() };
  const measured = outcome.status === 'fulfilled' ? outcome.value : undefined;
  const throughput = measured?.throughput;
  const run = runRecordOf(recording, {
    ...times,
    injected: measured?.injected ?? [],
    handovers: throughput?.handovers ?? 0,
  });
  await started.checkNodes(interrupted, undefined, longestBlockMs(task.cell));
  return { run, throughput, found: [], unsettled: error instanceof ElectorateError ? error.message : null };
}
