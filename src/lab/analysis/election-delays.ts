/**
 * Finds what delayed an election apart from refused votes: late timers, slow writes, slow messages,
 * stalls and unfit nodes. No side effects.
 */
import {
  stallMs,
  type Election,
  type Timeline,
  type TimelineRound,
  type UnfitDelay,
} from '../result/format/election.js';
import { victoryOf, type Campaign, type Clause } from './lost-campaigns.js';
import type { Costs } from '../result/format/result.js';
import { medianOrZero } from '../result/statistics/statistics.js';
import type { NodeId } from '../../raft/brands.js';
import type { PausedNodes } from './paused-nodes.js';
import { inMs, named } from '../../base/text/format.js';
import { unfitClauses } from '../../base/text/unfitness.js';

/**
 * A delay is reported only if it is at least this much longer than typical. Writes and messages must also
 * take three times as long as typical.
 */
const minReportedMs = 1;
/** The resolution of recorded times. */
export const resolutionMs = 0.001;

/** The delays until the winner was elected, by what they held up. */
export interface ElectionDelays {
  /** The winner's wait between an exit notice and its campaign. */
  readonly wait: readonly Clause[];
  /** The wait of the failed rounds for paused nodes. */
  readonly paused: readonly Clause[];
  /** Delays of the timer that started the winning campaign. */
  readonly timer: readonly Clause[];
  /** Slow writes and messages in the winning campaign. */
  readonly voting: readonly Clause[];
  /** Stalls that the winner's timer does not show, and whose effect on the election is unknown. */
  readonly stalls: readonly Clause[];
}

/** Returns the delays until the winner was elected. */
export function electionDelays(
  election: Election,
  timeline: Timeline,
  typical: Costs,
  paused: PausedNodes,
): ElectionDelays {
  const { leader, campaign } = victoryOf(election.winner, timeline);
  const voters = leader?.votes ?? [];
  const electedMs = election.electedMs ?? Number.POSITIVE_INFINITY;
  const votes = timeline.writes.filter(
    ({ node, hardState, atMs, tookMs }) =>
      hardState &&
      voters.includes(node) &&
      atMs >= (campaign?.openedMs ?? electedMs) - resolutionMs &&
      atMs + tookMs <= electedMs + resolutionMs,
  );
  const timerStallsMs = campaign?.rounds[0]?.timer?.lostMs ?? 0;
  return {
    wait: waitOf(election, timeline),
    paused: waitForPausedNodes('the candidates', paused, 0, campaign?.openedMs ?? electedMs),
    timer: timerOf(campaign, paused),
    voting: [
      ...slowWrites(votes, [...typical.candidateWrite, ...typical.voterWrite], 'vote', paused),
      ...waitForPausedNodes('the campaign', paused, campaign?.openedMs ?? electedMs, electedMs),
      ...slowMessage(campaign, voters, medianOrZero(typical.message), paused),
    ],
    stalls: describeSurvivorStalls(election, timerStallsMs).map((text) => ({ text, lostMs: null })),
  };
}

/** Returns the delays between the election and the new leader's first commit. */
export function slowFirstEntry(
  { winner, electedMs, readyMs }: Election,
  { writes }: Timeline,
  typical: Costs,
  paused: PausedNodes,
): Clause[] {
  const own = writes.filter(
    ({ node, atMs, tookMs, entries }) =>
      node === winner &&
      entries > 0 &&
      atMs >= (electedMs ?? 0) - resolutionMs &&
      atMs + tookMs <= (readyMs ?? 0) + resolutionMs,
  );
  return slowWrites(own, typical.logWrite, 'first entry', paused);
}

/** Describes the waits of unfit nodes, with their causes. They need no timeline. */
export function unfitFindings({ unfitDelays = [] }: Election): Clause[] {
  return unfitDelays.map((delay) => ({
    text: `${describeUnfitDelay(delay)}: earlier, ${unfitClauses[delay.cause]}`,
    lostMs: delay.forMs,
  }));
}

/** Describes one wait of an unfit node in a short clause. */
export function describeUnfitDelay({ node, cause, waitsFor, forMs }: UnfitDelay): string {
  const wait =
    waitsFor === 'rivals'
      ? `held back its campaign for ${inMs(forMs)}`
      : `waited ${inMs(forMs)} longer for its ${waitsFor}`;
  return `${node} was unfit to lead (${cause}) and ${wait}`;
}

/** Reports the winner's wait between an exit notice and its campaign, if no round failed in that time. */
function waitOf({ phases, winner }: Election, { notices, rounds }: Timeline): Clause[] {
  const lostMs = phases?.lostRounds ?? 0;
  if (notices.length === 0 || lostMs < minReportedMs) return [];
  if (rounds.some(({ outcome }) => outcome !== 'won' && outcome !== 'votedForAnother')) return [];
  return [{ text: `${winner} waited ${inMs(lostMs)} before campaigning`, lostMs }];
}

/** A node is named if it caused at least this share of a wait. */
const namedShare = 0.1;

/** Reports how long the rounds between two times waited for paused nodes. */
function waitForPausedNodes(who: string, paused: PausedNodes, fromMs: number, untilMs: number): Clause[] {
  const { ms, byNode } = paused.waitBetween(fromMs, untilMs);
  if (ms < minReportedMs) return [];
  const main = [...byNode].flatMap(([node, ownMs]) => (ownMs >= namedShare * ms ? node : []));
  const nodes = main.length > 0 ? main : [...byNode.keys()];
  const cause = nodes.length === 1 ? `while ${nodes[0]} was paused` : `for pauses of ${named(nodes)}`;
  return [{ text: `${who} waited ${inMs(ms)} ${cause}`, lostMs: ms }];
}

function timerOf(campaign: Campaign | undefined, paused: PausedNodes): Clause[] {
  const timer = campaign?.rounds[0]?.timer ?? null;
  if (campaign === undefined || timer === null) return [];
  const { lateMs, lostMs } = timer;
  const { node, openedMs } = campaign;
  const wasPaused = paused.pausedMs(node, openedMs - lateMs, openedMs) > lateMs / 2;
  return [
    ...(lateMs < minReportedMs
      ? []
      : [
          {
            text: `${node}'s timer fired ${inMs(lateMs)} late${wasPaused ? `, because ${node} was paused` : ''}`,
            lostMs: lateMs,
          },
        ]),
    ...(lostMs <= stallMs
      ? []
      : [
          {
            text: `stalls of ${node}'s thread delayed its timer by ${inMs(lostMs)}`,
            lostMs,
          },
        ]),
  ];
}

function slowWrites(
  writes: Timeline['writes'],
  typical: readonly number[],
  what: string,
  paused: PausedNodes,
): Clause[] {
  const typicalMs = medianOrZero(typical);
  return writes
    .map(({ node, atMs, tookMs }) => ({ node, tookMs: tookMs - paused.pausedMs(node, atMs, atMs + tookMs) }))
    .filter(({ tookMs }) => isSlow(tookMs, typicalMs))
    .map(({ node, tookMs }) => ({
      text: `${node} took ${inMs(tookMs)} to write its ${what}`,
      lostMs: tookMs - typicalMs,
    }));
}

/** Reports the slowest stage of the requests that the winner needed, if it was unusually slow. */
function slowMessage(
  campaign: Campaign | undefined,
  voters: readonly string[],
  typicalMs: number,
  paused: PausedNodes,
): Clause[] {
  const stages = (campaign?.rounds ?? []).flatMap(({ node, phase, endedMs, requests }) =>
    requests
      .filter(({ to, answerHandledMs }) =>
        phase === 'vote'
          ? voters.includes(to)
          : answerHandledMs !== null && answerHandledMs <= (endedMs ?? 0),
      )
      .flatMap((request) => stagesOf(request, node, paused)),
  );
  const [slowest] = stages.toSorted((a, b) => b.tookMs - a.tookMs);
  if (slowest === undefined || !isSlow(slowest.tookMs, typicalMs)) return [];
  return [{ text: slowest.text, lostMs: slowest.tookMs - typicalMs }];
}

/** Returns the stages of a request and its reply, each without the time for which its receiver was paused. */
function stagesOf(
  request: TimelineRound['requests'][number],
  candidate: NodeId,
  paused: PausedNodes,
): { readonly tookMs: number; readonly text: string }[] {
  const { to } = request;
  return paused.stagesOf(request, candidate).flatMap(({ name, tookMs }) => {
    // `slowWrites` reports the writes.
    if (name === 'write') return [];
    const texts = {
      request: `a request was ${inMs(tookMs)} in transit from ${candidate} to ${to}`,
      requestQueued: `a request waited ${inMs(tookMs)} in the mailbox of ${to}`,
      reply: `a reply was ${inMs(tookMs)} in transit from ${to} to ${candidate}`,
      replyQueued: `a reply waited ${inMs(tookMs)} in the mailbox of ${candidate}`,
    };
    return { tookMs, text: texts[name] };
  });
}

/** Returns a clause about the survivor that stalled longest during the election, if that was for more than `minMs`. */
export function describeSurvivorStalls({ timeline }: Election, minMs: number): string[] {
  const [worst] = timeline?.stalls ?? [];
  if (worst === undefined || worst.totalMs <= Math.max(stallMs, minMs)) return [];
  const { node, count, totalMs } = worst;
  return [
    count === 1
      ? `${node} stalled for ${inMs(totalMs)} during the election`
      : `${node} stalled ${count} times during the election, for ${inMs(totalMs)} in total`,
  ];
}

function isSlow(tookMs: number, typicalMs: number): boolean {
  return tookMs - typicalMs >= minReportedMs && tookMs >= 3 * typicalMs;
}
