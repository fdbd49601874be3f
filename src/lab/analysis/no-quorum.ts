/** Infers from a timeline for how long no candidate could reach a quorum. No side effects. */
import type { NodeId } from '../../raft/brands.js';
import type { Election, Timeline, TimelineRound } from '../result/format/election.js';

/**
 * Returns the time in which no quorum was reachable, in ms. A recording knows it from its faults. Otherwise it is each
 * series of rounds whose requests reached too few voters, until the next round that reached enough. It is infinite if
 * no such round followed.
 */
export function withoutQuorumMs(election: Election & { readonly noQuorumMs?: number }): number {
  const { timeline, phases, electedMs, noQuorumMs = 0 } = election;
  if (electedMs !== null && noQuorumMs > 0) return noQuorumMs;
  if (timeline === null) return 0;
  const rounds = timeline.rounds.filter(({ openedMs }) => openedMs < (electedMs ?? Infinity));
  const quorum = quorumOf(election, timeline);
  let totalMs = 0;
  let series: TimelineRound[] = [];
  for (const round of rounds) {
    if (round.outcome !== 'won' && reachedBy(round).length < quorum) {
      series.push(round);
      continue;
    }
    const [first] = series;
    if (first !== undefined && rulesOutQuorum(series, quorum)) {
      // A long recording drops its oldest rounds, but the first one followed the failure detection.
      const fromMs = first === rounds[0] ? (phases?.detect ?? first.openedMs) : first.openedMs;
      totalMs += Math.max(0, round.openedMs - Math.max(0, fromMs));
    }
    series = [];
  }
  const isLasting = electedMs === null && series.length > rounds.length / 2;
  return isLasting && rulesOutQuorum(series, quorum) ? Infinity : totalMs;
}

/** A node wins as soon as it has a quorum of votes. Without a winner, the known voters give a lower bound. */
function quorumOf({ fault, leader }: Election, { leaders, rounds }: Timeline): number {
  const survivors = 1 + (rounds[0]?.requests.length ?? 0);
  const voters = fault === null || leader === null ? survivors : survivors + 1;
  return leaders[0]?.votes.length ?? Math.floor(voters / 2) + 1;
}

/** Returns the candidate and the voters that received its request, whatever they replied. */
function reachedBy({ node, requests, otherVoters = [] }: TimelineRound): NodeId[] {
  return [node, ...otherVoters, ...requests.filter(({ answer }) => answer !== null).map(({ to }) => to)];
}

/**
 * A single round may have lost its messages at random, or have been overtaken. A minority that campaigns in vain says
 * nothing about the other nodes, if those are enough for a quorum.
 */
function rulesOutQuorum(series: readonly TimelineRound[], quorum: number): boolean {
  const unanswered = series.filter(({ outcome }) => outcome === 'timedOut' || outcome === 'onlySilentLeft');
  if (unanswered.length < 2) return false;
  const involved = new Set(series.flatMap(reachedBy));
  return (series[0] as TimelineRound).requests.filter(({ to }) => !involved.has(to)).length < quorum;
}
