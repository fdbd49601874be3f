/**
 * The soonest that a protocol with pre-vote can elect while nodes pause, if it waits one timeout after the last heartbeat
 * was sent. The best survivor campaigns, nobody competes, and each message waits only until its receiver runs.
 */
import { seedOf, streamOf } from '../../src/base/random-streams.js';
import type { DutyCycle } from '../../src/base/time/duty-cycle.js';
import { startsOf } from '../../src/cluster/pause-schedule.js';
import { drawBetween } from '../../src/raft/random.js';

interface Setting {
  readonly nodes: number;
  readonly timeoutMs: number;
  readonly heartbeatMs: number;
  /** The pauses of each node. They must be too short to cost a leader. */
  readonly cycle: DutyCycle;
}

/** The two messages and the write of a round, as in the simulation. */
const roundMs = 0.3;
/** A fault comes after this many periods, when the schedule no longer depends on its start. */
const settlingPeriods = 5;

/** Returns the shortest possible election latency of one random fault, in ms. */
export function soonestElectionMs({ nodes, timeoutMs, heartbeatMs, cycle }: Setting, trial: number): number {
  const random = streamOf(trial, 'fault');
  const faultMs = (settlingPeriods + drawBetween(random, 0, 1)) * cycle.everyMs;
  const ids = Array.from({ length: nodes }, (_, id) => id);
  const schedules = ids.map((id) => scheduleOf(cycle, seedOf(trial, 'pauses'), id, nodes));
  const runsAt = (id: number, atMs: number): number => schedules[id]?.(atMs) ?? atMs;

  const leader = Math.floor(drawBetween(random, 0, nodes));
  let sentMs = 0;
  for (
    let atMs = drawBetween(random, 0, heartbeatMs);
    atMs < faultMs;
    atMs = runsAt(leader, atMs + heartbeatMs)
  )
    sentMs = atMs;

  const survivors = ids.filter((id) => id !== leader);
  const afterRound = (candidate: number, openedMs: number): number => {
    const repliesMs = survivors.filter((id) => id !== candidate).map((id) => runsAt(id, openedMs));
    const quorumMs = repliesMs.toSorted((a, b) => a - b)[Math.floor(nodes / 2) - 1] ?? Infinity;
    return runsAt(candidate, quorumMs + roundMs);
  };
  const timedOutMs = Math.max(faultMs, sentMs + timeoutMs);
  return Math.min(...survivors.map((id) => afterRound(id, afterRound(id, runsAt(id, timedOutMs))))) - faultMs;
}

/** Returns a function that gives the first moment, from a given one on, at which the node runs. */
function scheduleOf(cycle: DutyCycle, seed: number, turn: number, turns: number): (atMs: number) => number {
  const starts = startsOf(cycle, seed, turn, turns);
  const startsMs = [starts.next().value];
  return (fromMs) => {
    let atMs = fromMs;
    for (let pause = 0; (startsMs[pause] ??= starts.next().value) <= atMs; pause += 1)
      atMs = Math.max(atMs, (startsMs[pause] as number) + cycle.forMs);
    return atMs;
  };
}
