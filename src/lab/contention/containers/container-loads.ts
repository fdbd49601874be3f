/** The forms of `quota`, `burners` and `stop` that target nodes, and the evidence of each. */
import { counted, inMs, listed } from '../../../base/text/format.js';
import { prepareBurners } from '../burners.js';
import { allHave, eachOf, minBusyMs, minShare, overrunOf } from '../evidence.js';
import type { DutyCycle, NodeChoice } from '../level.js';
import type { ContainerLoad } from '../load-generator.js';
import { repeat } from '../running-load.js';

/** A separate CPU quota for each of the nodes. It has an effect if it throttles any of them. */
export function quotaOn(nodes: NodeChoice, percent: number, periodMs: number): ContainerLoad {
  return {
    nodes,
    beginIn: async (container) => container.limit(percent, periodMs),
    evaluateIn: ({ targets, all }) => {
      const counters = all.flatMap(({ id, throttling }) =>
        throttling === null ? [] : { id, ...throttling },
      );
      if (counters.length < all.length)
        return { exerted: false, evidence: 'the throttling statistics of a cgroup could not be read' };
      const throttled = counters
        .filter(({ id, throttledPeriods }) => throttledPeriods > 0 && targets.some((each) => each.id === id))
        .map(
          ({ id, throttledPeriods, periods, throttledMs }) =>
            `${id} in ${throttledPeriods} of ${counted(periods, 'period')} (${inMs(throttledMs)} summed over all CPUs)`,
        );
      if (throttled.length === 0)
        return {
          exerted: false,
          evidence: `the CPU quota never throttled ${listed(targets.map(({ id }) => id))}`,
        };
      const spared = counters.filter(({ throttledPeriods }) => throttledPeriods === 0).map(({ id }) => id);
      const others = spared.length === 0 ? '' : `, and never ${listed(spared)}`;
      return { exerted: true, evidence: `the CPU quota throttled ${throttled.join(', ')}${others}` };
    },
  };
}

/** `count` CPU burners for each of the nodes, which share its quota and its pauses. */
export function burnersOn(nodes: NodeChoice, count: number): ContainerLoad {
  return {
    nodes,
    prepare: () => prepareBurners(count),
    beginIn: async (container, { prepared }) => container.burn(prepared ?? (await prepareBurners(count))),
    evaluateIn: ({ targets }) => {
      const burned = targets.map(({ id, burnedMs }) => ({ node: id, amount: burnedMs }));
      const isLimited = targets.every(({ wasLimited }) => wasLimited);
      const note = isLimited ? '' : ' (without a quota on their node, burners compete with all nodes)';
      return {
        exerted: allHave(burned, nodes, Number.MIN_VALUE),
        evidence: `CPU time of the burners: ${eachOf(burned, inMs)}${note}`,
        deaths: targets.flatMap(({ burnerDeaths }) => burnerDeaths),
      };
    },
  };
}

/** Suspends the nodes in turn. If they paused together, none would miss another's heartbeats. */
export function stopOn(nodes: NodeChoice, cycle: DutyCycle): ContainerLoad {
  const { forMs, everyMs } = cycle;
  return {
    nodes,
    beginIn: async (container, { seed, phase, ended }) => {
      const firstRestMs = (everyMs - forMs + (1 - phase) * everyMs) % everyMs;
      // Only the end of the run cuts a pause short. A move to the next leader does not.
      return repeat(cycle, seed, () => container.suspend(forMs, ended), firstRestMs);
    },
    evaluateIn: ({ targets, durationMs }) => {
      const lengths = targets.map(({ pauses }) =>
        pauses.flatMap(({ cause, fromMs, untilMs }) => (cause === 'suspended' ? untilMs - fromMs : [])),
      );
      const suspended = targets.map(({ id }, at) => ({
        node: id,
        amount: (lengths[at] ?? []).reduce((sum, ms) => sum + ms, 0),
      }));
      // At each new leader the cycle starts over.
      const expectedMs = nodes === 'current-leader' ? forMs : minBusyMs(cycle, durationMs);
      return {
        exerted: allHave(suspended, nodes, minShare * Math.min(expectedMs, durationMs)),
        evidence: `time suspended: ${eachOf(suspended, inMs)}`,
        overrun: overrunOf(lengths.flat(), forMs),
      };
    },
  };
}
