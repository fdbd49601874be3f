/** The `quota` contention: limits the CPU time of the cluster or of single nodes per period, as in a container. */
import { counted, inMs } from '../../../base/text/format.js';
import type { ExternalLoad, LoadEffect } from '../load-generator.js';
import { failure, holdInCgroup, refusalOf, type HeldProcess, type Place } from './hold-in-cgroup.js';
import { quotaOn } from '../containers/container-loads.js';
import type { TemporaryCgroup } from './temporary-cgroup.js';
import type { Throttling } from '../../../base/cpu/readings.js';
import type { Load } from '../../load/load.js';
import { pauseSelector } from '../../load/selector.js';

interface Limit {
  /** The quota in percent of one CPU. */
  readonly percent: number;
  readonly periodMs: number;
  /** Whether the quota is set on the parent cgroup (`@pod`). */
  readonly isAbove: boolean;
}

/** Limits each selected node by itself or, without a selector, all nodes together. */
export function quota({
  size: percent,
  quotaPeriodMs: periodMs,
  isOnPod,
  selector,
  nodes,
}: Load): LoadEffect {
  const limit = { percent, periodMs, isAbove: isOnPod };
  return {
    refusal: () => refusalOf('cpu', (group) => group.limit(percent, periodMs)),
    substitute: nearestLoad(limit, pauseSelector(selector)),
    ...(nodes === null
      ? { hold: (held: HeldProcess) => holdInQuota(limit, held) }
      : quotaOn(nodes, percent, periodMs)),
  };
}

/** Returns a load that needs no privileges, and pauses for as long as the fewest busy threads that exhaust the quota. */
function nearestLoad({ percent, periodMs }: Limit, target: string): string {
  const threads = Math.floor(percent / 100) + 1;
  const pausedMs = Math.max(0.001, Number((periodMs * (1 - percent / 100 / threads)).toFixed(3)));
  // Timers have a resolution of 1 ms.
  return `stop:${pausedMs < 1 ? pausedMs : Math.floor(pausedMs)}/${periodMs}${target}`;
}

/**
 * Moves the process into a new cgroup. The quota applies only from `begin`.
 *
 * @param place Fake cgroups, for tests.
 * @throws {ElectorateError} `startFailed`, with nothing left behind.
 */
export async function holdInQuota(
  { percent, periodMs, isAbove }: Limit,
  held: HeldProcess,
  place?: Place,
): Promise<ExternalLoad> {
  const cgroup = await holdInCgroup(held, { controller: 'cpu', isAbove }, place);
  const { group } = cgroup;
  let before: Throttling | null = null;
  return {
    begin: () => {
      try {
        before = group.read();
        group.limit(percent, periodMs);
      } catch (error) {
        throw failure('startFailed', "The quota can't be set", error);
      }
    },
    end: async () => {
      const after = readOrNull(group);
      try {
        group.lift();
      } catch (error) {
        throw failure('leftBehind', "The quota can't be removed", error);
      }
      if (after === null || before === null) {
        return { exerted: false, evidence: 'the throttling statistics of the cgroup could not be read' };
      }
      const periods = after.throttledPeriods - before.throttledPeriods;
      const throttledMs = after.throttledMs - before.throttledMs;
      const evidence = `the CPU quota throttled the process in ${periods} of ${counted(after.periods - before.periods, 'period')}, for ${inMs(throttledMs)} summed over all CPUs`;
      return { exerted: periods > 0, evidence };
    },
    [Symbol.asyncDispose]: async () => await cgroup[Symbol.asyncDispose](),
  };
}

/** Returns null on failure, so that the run reports missing evidence and keeps its other measurements. */
function readOrNull(group: TemporaryCgroup): Throttling | null {
  try {
    return group.read();
  } catch {
    return null;
  }
}
