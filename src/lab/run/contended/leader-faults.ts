/** Injects the same fault into the current leader once a second on average, and undoes it each time. */
import { sharedNowMs } from '../../../base/time/clock.js';
import type { Cluster } from '../../../cluster/cluster.js';
import type { Leader } from '../../../runtime/supervision/leader-view.js';
import { invariant } from '../../../raft/invariant.js';
import { createRandom, drawBetween } from '../../../raft/random.js';
import { Commands } from '../../client/commands.js';
import { FaultMoments } from '../../faults/fault-moments.js';
import { forgetFailures } from '../../faults/forget-failures.js';
import type { FaultName } from '../../model/faults.js';
import type { InjectedLeaderFault } from '../../analysis/find-elections.js';
import { InjectedSettings } from '../../faults/injected-settings.js';
import { isLeading, targetOf } from '../../faults/settle.js';
import { electionLimitMs, pause, pausePrecisely, pauseUnless, within } from '../../watch/waiting.js';
import { injectors } from '../../faults/injectors.js';
import { drawPhaseWaitMs } from '../../model/timer-phases.js';
import { keepsLeader } from '../../faults/kept-leader.js';

export const faultEveryMs = 1_000;
/** The minimum duration of each fault. */
const minFaultMs = 500;
/** The time that the last target gets to rejoin, if the moments of two faults are close. */
const minRestMs = 150;
/** The shortest wait for the next leader. It is below that of a benchmark, because it extends a run. */
const minElectionLimitMs = 10_000;

interface FaultSchedule {
  readonly forMs: number;
  readonly seed: number;
  readonly commands: Commands;
  readonly signal: AbortSignal;
  /** Ends the faults early. The current one is completed, or its election would count as failed. */
  readonly interrupted: AbortSignal;
  /** The load that is running, if any. */
  readonly contention?: string | null;
  /** Called if a fault is left out, because the leader changed during the wait for its moment. */
  readonly dropped?: () => void;
  /** Delays the fault of a leader whose state machine is stuck, because a restart would erase that defect. */
  readonly awaitProgress?: ((id: Leader['id'], signal: AbortSignal) => Promise<void>) | undefined;
}

/**
 * Injects faults for `forMs`, each at a random phase of the heartbeat interval, and skips a round if there is
 * no leader. Resolves when all faults are undone and there is a leader, or the wait for one has timed out.
 * A leader that outlasts its fault ends the faults.
 * @throws The signal's reason.
 */
export async function injectLeaderFaults(
  cluster: Cluster,
  fault: FaultName,
  { forMs, seed, commands, signal, interrupted, contention = null, dropped, awaitProgress }: FaultSchedule,
): Promise<InjectedLeaderFault[]> {
  const { inject } = injectors[fault];
  invariant(inject !== null, 'the fault can be injected into a running cluster');
  const random = createRandom(seed);
  const moments = new FaultMoments({ contention }, seed, faultEveryMs);
  using settings = new InjectedSettings(cluster);
  const injected: InjectedLeaderFault[] = [];
  const limitMs = electionLimitMs(cluster.options, minElectionLimitMs);
  const leaderAfter = (afterTerm: number): Promise<Leader | null> =>
    within(limitMs, signal, (limit) => cluster.waitForLeader({ afterTerm, signal: limit }));
  const endMs = sharedNowMs() + forMs;
  const pauseUntil = (atMs: number): Promise<void> =>
    pauseUnless(interrupted, Math.min(atMs, endMs) - sharedNowMs(), signal);
  const isWorking = async (leader: Leader): Promise<boolean> => {
    if (awaitProgress === undefined) return true;
    const hasProgress = await within(
      Math.max(1, Math.min(limitMs, endMs - sharedNowMs())),
      AbortSignal.any([signal, interrupted]),
      async (limit) => {
        await awaitProgress(leader.id, limit);
        return !limit.aborted;
      },
    );
    signal.throwIfAborted();
    return hasProgress === true && isLeading(cluster, leader);
  };
  while (sharedNowMs() < endMs && !interrupted.aborted) {
    const beganMs = sharedNowMs();
    const phaseWaitMs = drawPhaseWaitMs(cluster.options, random);
    if (phaseWaitMs > 0) {
      // A short run still gets its first fault.
      await pauseUntil(beganMs + Math.min(phaseWaitMs, injected.length === 0 ? forMs / 2 : Infinity));
      if (beganMs + phaseWaitMs >= endMs && injected.length > 0) break;
      if (interrupted.aborted) break;
    }
    const leader = await leaderAfter(0);
    if (leader === null) continue;
    if (!(await isWorking(leader))) continue;
    // Only the last target and the next one forget, because records that the contention causes belong to the
    // measurement. A starved node does so late, and must not delay the schedule.
    const targets = [...injected.slice(-1).map((last) => last.leader), leader.id];
    await within(cluster.options.heartbeatMs, signal, (limit) => forgetFailures(cluster, targets, limit));
    const restedMs = injected.length === 0 ? beganMs : beganMs + minRestMs;
    const momentMs = moments.choose(Math.max(sharedNowMs(), restedMs), endMs);
    if (momentMs !== null) {
      await pauseUntil(momentMs);
      if (momentMs >= endMs || interrupted.aborted) break;
    }
    await pausePrecisely(drawBetween(random, 0, cluster.options.heartbeatMs), signal);
    const target = momentMs === null ? leader : targetOf(cluster, leader, moments.followsLeader);
    const isSample = target !== null && (target === leader || (await isWorking(target)));
    moments.record(isSample);
    if (!isSample) {
      dropped?.();
      continue;
    }
    const { atMs, end } = await inject({ cluster, leader: target.id, settings, commands });
    const earliestEndMs = sharedNowMs() + minFaultMs;
    const isKept = await keepsLeader(cluster, fault, target, signal);
    injected.push({ fault, leader: target.id, atMs, ...(isKept && { keptUntilMs: sharedNowMs() }) });
    if (isKept) {
      await end();
      break;
    }
    await pause(earliestEndMs - sharedNowMs(), signal);
    // Wait for a successor before undoing the fault. Otherwise the old leader would continue, and there
    // would be no election.
    await leaderAfter(target.term);
    await end();
    if (momentMs === null) await pauseUntil(beganMs + faultEveryMs);
  }
  // End the run with a leader, if the cluster can elect one.
  await leaderAfter(0);
  return injected;
}
