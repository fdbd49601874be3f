/** Pure functions that decide from measurements whether a contention took effect. */
import { inMs } from '../../base/text/format.js';
import type { DutyCycle } from '../../base/time/duty-cycle.js';
import type { NodeChoice } from '../load/selector.js';
import type { Evidence } from '../result/figures/loads.js';
import type { Pressure } from './pressure.js';

/**
 * The share of the requested load that must be observed. It is below 1 because a run may start or end in the
 * middle of a period.
 */
export const minShare: number = 0.5;
/**
 * The minimum ratio of run-queue wait to CPU time. Below it, the cluster's threads may only have waited for
 * each other: five nodes on two otherwise idle CPUs reach 0.95.
 */
const minWaitRatio = 1.5;
/**
 * The minimum total run-queue wait, in ms per second. The ratio alone means little for threads that hardly
 * run.
 */
const minWaitMsPerSecond = 50;

/**
 * Reports how long the cluster's threads waited for a CPU, and whether that is enough to show outside
 * contention.
 * @param busyCpus The evidence that a load kept every CPU busy. That is enough, because idle nodes hardly run, and so
 * hardly wait.
 */
export function waitEvidence({ threads, durationMs }: Pressure, busyCpus: string | null = null): Evidence {
  if (threads === null)
    return {
      exerted: false,
      evidence: 'this operating system does not report how long threads wait for a CPU',
    };
  const own = threads.filter(({ thread }) => thread !== 'main');
  const ranMs = own.reduce((sum, thread) => sum + thread.ranMs, 0);
  const waitedMs = own.reduce((sum, thread) => sum + thread.waitedMs, 0);
  const perSecondMs = durationMs === 0 ? 0 : (1000 * waitedMs) / durationMs;
  const perRun = ranMs === 0 ? 0 : waitedMs / ranMs;
  const [longest] = own.toSorted((a, b) => b.waitedMs - a.waitedMs);
  const who =
    longest === undefined ? '' : `, ${longest.thread} waited longest (${inMs(longest.waitedMs)} in total)`;
  const exerted = busyCpus !== null || (perSecondMs >= minWaitMsPerSecond && perRun >= minWaitRatio);
  const threshold = `, which is below the threshold for CPU contention (${minWaitMsPerSecond} ms per second and ${minWaitRatio} times)`;
  return {
    exerted,
    evidence: `the cluster's threads waited for a CPU for ${inMs(perSecondMs)} per second, ${perRun.toFixed(1)} times as long as they ran${who}${exerted ? '' : threshold}${busyCpus === null ? '' : `; ${busyCpus}`}`,
  };
}

export function writeEvidence({ count, p50, max }: Pressure['writesMs'], shortestMs: number): Evidence {
  return {
    exerted: max >= shortestMs,
    evidence:
      count === 0 ? 'nothing was written' : `${count} disk writes: p50 ${inMs(p50)}, max ${inMs(max)}`,
  };
}

/**
 * The minimum busy time of a duty cycle within `durationMs`. It counts only whole periods, and at least one.
 */
export function minBusyMs(
  { forMs, everyMs, random }: DutyCycle,
  durationMs: number,
  nodes: NodeChoice | null = null,
): number {
  // Random intervals may all be long, and a cluster may be without a leader for whole periods.
  return forMs * (random || nodes === 'current-leader' ? 1 : Math.max(1, Math.floor(durationMs / everyMs)));
}

/**
 * Whether every targeted node reached `min`. For `leader` and `follower` any one node is enough, because the
 * target is not known here. For `current-leader` the amounts of all nodes add up.
 */
export function allHave(
  nodes: readonly { readonly node: string; readonly amount: number }[],
  choice: NodeChoice,
  min: number,
): boolean {
  if (choice === 'current-leader') return totalOf(nodes) >= min;
  const having = nodes.filter(({ amount }) => amount > 0 && amount >= min);
  if (choice === 'all') return nodes.length > 0 && having.length === nodes.length;
  if (typeof choice === 'string') return having.length > 0;
  return choice.every((id) => having.some(({ node }) => node === id));
}

/**
 * Whether a periodic load has paused its nodes for long enough. In a random order, chance can spare a node, so the
 * pauses of all nodes add up.
 */
export function havePaused(
  pausedMs: readonly { readonly node: string; readonly amount: number }[],
  choice: NodeChoice,
  cycle: DutyCycle,
  durationMs: number,
): boolean {
  const minMs = minShare * Math.min(minBusyMs(cycle, durationMs, choice), durationMs);
  return cycle.random ? totalOf(pausedMs) >= minMs : allHave(pausedMs, choice, minMs);
}

function totalOf(nodes: readonly { readonly amount: number }[]): number {
  return nodes.reduce((sum, { amount }) => sum + amount, 0);
}

/** Scales what a load did on each node to the whole run. It cannot act on a node that an injected fault holds down. */
export function asIfAlwaysUp(
  burdened: Pressure['burdened'],
  figure: 'blockedMs' | 'allocatedMb',
  durationMs: number,
): { readonly node: string; readonly amount: number }[] {
  return burdened.map(({ node, downMs = 0, ...amounts }) => ({
    node,
    amount: downMs < durationMs ? (amounts[figure] * durationMs) / (durationMs - downMs) : amounts[figure],
  }));
}

export function eachOf(
  nodes: readonly { readonly node: string; readonly amount: number }[],
  words: (amount: number) => string,
): string {
  const affected = nodes.filter(({ amount }) => amount > 0);
  return affected.length === 0
    ? 'none'
    : affected.map(({ node, amount }) => `${node} ${words(amount)}`).join(', ');
}

/** A pause is far too long if it lasts more than twice its length plus this, which a busy machine alone hardly causes. */
const overrunMs = 100;

/** Returns the `overrun` of a load's evidence, from the real lengths of its pauses. */
export function overrunOf(pausesMs: readonly number[], forMs: number): Evidence['overrun'] {
  const overlong = pausesMs.filter((ms) => ms > 2 * forMs + overrunMs);
  if (overlong.length === 0) return undefined;
  const longestMs = overlong.reduce((a, b) => Math.max(a, b));
  return { forMs, longestMs, count: overlong.length, outOf: pausesMs.length };
}
