/** Finds the time in which an election waited for nodes that were paused. No side effects. */
import type { NodeId } from '../../raft/brands.js';
import type { Timeline, TimelineRound } from '../result/election.js';

/** Returns for how long a node was paused between two times of an election. */
export function pausedMs({ stalls }: Timeline, node: NodeId, fromMs: number, untilMs: number): number {
  const periods = stalls?.find((each) => each.node === node)?.periods ?? [];
  return periods.reduce(
    (sum, period) => sum + Math.max(0, Math.min(untilMs, period.untilMs) - Math.max(fromMs, period.fromMs)),
    0,
  );
}

/** A time in which only paused nodes could have advanced the election. */
export interface Standstill {
  readonly nodes: readonly NodeId[];
  readonly ms: number;
}

/** Returns how long the rounds between two times stood still for paused nodes, and for which. */
export function standstillIn(timeline: Timeline, fromMs: number, untilMs: number): Standstill {
  const { stalls = [], rounds } = timeline;
  const bordersMs = [
    ...stalls.flatMap(({ periods = [] }) => periods.flatMap((period) => [period.fromMs, period.untilMs])),
    ...rounds.flatMap(({ openedMs, endedMs, requests }) => [
      openedMs,
      endedMs ?? untilMs,
      ...requests.flatMap(({ answerHandledMs }) => answerHandledMs ?? []),
    ]),
  ];
  const cutsMs = [
    fromMs,
    ...new Set(bordersMs.filter((ms) => ms > fromMs && ms < untilMs)),
    untilMs,
  ].toSorted((a, b) => a - b);
  const nodes = new Set<NodeId>();
  let ms = 0;
  for (const [at, beginMs] of cutsMs.slice(0, -1).entries()) {
    const endMs = cutsMs[at + 1] as number;
    const isPaused = (node: NodeId): boolean => pausedMs(timeline, node, beginMs, endMs) > 0;
    const awaited = awaitedAt(rounds, beginMs, isPaused);
    if (awaited.length === 0) continue;
    for (const node of awaited) nodes.add(node);
    ms += endMs - beginMs;
  }
  return { nodes: [...nodes].toSorted(), ms };
}

/**
 * Returns the paused nodes that hold up the latest round, or nothing if a running node has yet to answer. A round that
 * ended without their replies waits for them until the next one.
 */
function awaitedAt(
  rounds: readonly TimelineRound[],
  atMs: number,
  isPaused: (node: NodeId) => boolean,
): NodeId[] {
  const round = rounds.findLast(({ openedMs }) => openedMs <= atMs);
  if (round === undefined) return [];
  if (isPaused(round.node)) return [round.node];
  const silent = round.requests.filter(({ answerHandledMs }) => (answerHandledMs ?? Infinity) > atMs);
  return silent.every(({ to }) => isPaused(to)) ? silent.map(({ to }) => to) : [];
}
