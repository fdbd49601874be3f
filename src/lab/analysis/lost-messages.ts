/** Infers lost messages from a timeline, which records only the messages that arrived. No side effects. */
import { counted, inMs, named } from '../../base/text/format.js';
import { countUpTo } from '../../base/time/count-up-to.js';
import type { Timeline, TimelineRound, WonElection } from '../result/format/election.js';
import type { Cell } from '../model/cell.js';
import type { Costs } from '../result/format/result.js';
import { medianOrZero } from '../result/statistics/statistics.js';
import { resolutionMs } from './election-delays.js';
import { victoryOf, type Clause } from './lost-campaigns.js';
import { electsAtFirstTimeout } from '../result/cases/tolerance.js';

/** The lost messages that delayed an election, by the part that they lengthened. */
export type LostMessages = Readonly<Record<'detect' | 'lostRounds' | 'voting', readonly Clause[]>>;

/** A running node sends a message within this time after deciding to, and repeats it no sooner. */
const sendMs = 1;

/**
 * Returns the missed heartbeats and repeated requests that delayed the winner.
 * @param cell The election's benchmark case. A recording has none.
 */
export function lostMessages(
  election: WonElection,
  timeline: Timeline,
  costs: Costs,
  cell: Cell | undefined,
): LostMessages {
  // A stalled node also sends late, so lateness alone proves a loss only on lossy links or without stalls.
  const isLossy = cell === undefined ? timeline.stalls === undefined : (cell.linkLoss ?? 0) > 0;
  const { campaign } = victoryOf(election.winner, timeline);
  const failed = timeline.rounds.filter(
    ({ openedMs }) => openedMs >= 0 && openedMs < (campaign?.openedMs ?? 0),
  );
  const voteWrites = Map.groupBy(
    timeline.writes.filter(({ hardState }) => hardState),
    ({ node }) => node,
  );
  const repeatedIn = (round: TimelineRound): Clause[] =>
    repeatedRequest(round, voteWrites.get(round.node) ?? [], isLossy);
  return {
    detect: isLossy
      ? [...lateTransfer(election, timeline, costs), ...repeatedTransfer(election, timeline)]
      : [],
    lostRounds: [
      ...(isLossy && cell !== undefined
        ? [
            ...(electsAtFirstTimeout(cell) ? missedHeartbeats(election, timeline, costs, cell) : []),
            ...unansweredRound(failed, campaign?.openedMs ?? 0, costs),
          ]
        : []),
      ...failed.flatMap(repeatedIn),
    ],
    voting: campaign?.rounds.flatMap(repeatedIn) ?? [],
  };
}

/** A leader sends its transfer once the successor has its whole log, which takes one round trip if nothing is lost. */
function lateTransfer(
  { leader }: WonElection,
  { takeovers: [first] }: Timeline,
  { message }: Costs,
): Clause[] {
  if (first?.sentAfterMs === undefined || message.length === 0) return [];
  const transitMs = message.reduce((a, b) => Math.max(a, b), sendMs);
  const lostMs = first.atMs - first.sentAfterMs - medianOrZero(message);
  const text = `${leader} waited ${inMs(lostMs)} for ${first.node} to acknowledge its log`;
  return lostMs > 4 * transitMs ? [{ text, lostMs }] : [];
}

function repeatedTransfer({ leader }: WonElection, { takeovers: [first] }: Timeline): Clause[] {
  const lostMs = first?.sentAfterMs ?? 0;
  if (first === undefined || lostMs < sendMs) return [];
  return [
    { text: `${leader} resent its transfer to ${first.node} after ${inMs(lostMs)} with no reply`, lostMs },
  ];
}

/** Reports the first node to time out if it lacked heartbeats that others got, who then still trusted the leader. */
function missedHeartbeats(
  { phases }: WonElection,
  { heard, suspicions: [first] }: Timeline,
  costs: Costs,
  { cluster: { heartbeatMs } }: Cell,
): Clause[] {
  const own = heard.find(({ node }) => node === first?.node);
  if (own === undefined || phases.lostRounds === 0) return [];
  const earlyMs = (heard.at(-1)?.atMs ?? own.atMs) - own.atMs;
  const missed = Math.round(earlyMs / heartbeatMs);
  // A node near the leader also hears the last heartbeat before the others, but never sooner than this.
  const soonestMs = costs.message.reduce((a, b) => Math.min(a, b), Infinity) - heartbeatMs;
  if (missed === 0 || own.atMs >= soonestMs) return [];
  const text = `${own.node} missed ${counted(missed, 'heartbeat')} and timed out ${inMs(earlyMs)} early`;
  return [{ text, lostMs: Math.min(earlyMs, phases.lostRounds) }];
}

/** Reports the failed round that waited longest for voters who could have granted it, if their replies were overdue. */
function unansweredRound(rounds: readonly TimelineRound[], untilMs: number, costs: Costs): Clause[] {
  const replyMs = 2 * medianOrZero(costs.message) + medianOrZero(costs.voterWrite);
  const votes = rounds.filter(({ phase }) => phase === 'vote');
  const spent = new Set(
    votes.flatMap(({ node, term, requests }) => [
      `${node} ${term}`,
      ...requests.filter(({ answer }) => answer === 'granted').map(({ to }) => `${to} ${term}`),
    ]),
  );
  const waits = rounds.flatMap(({ node, phase, term, openedMs, endedMs, outcome, requests }) => {
    const lostMs = Math.min(endedMs ?? untilMs, untilMs) - openedMs;
    const silent = requests
      .filter(({ answerHandledMs }) => answerHandledMs === null)
      .filter(({ to, answer }) =>
        answer === null ? phase === 'preVote' || !spent.has(`${to} ${term}`) : answer === 'granted',
      )
      .map(({ to }) => to);
    if (outcome === 'won' || silent.length === 0 || lostMs < Math.max(sendMs, 2 * replyMs)) return [];
    return { text: `${node} got no reply from ${named(silent)} for ${inMs(lostMs)}`, lostMs };
  });
  return waits.toSorted((a, b) => b.lostMs - a.lostMs).slice(0, 1);
}

/**
 * Reports the last request whose reply the round counted, if that request was a copy.
 * @param voteWrites The candidate's writes of a term and vote, in time order.
 */
function repeatedRequest(
  { node, phase, openedMs, requests }: TimelineRound,
  voteWrites: Timeline['writes'],
  isLossy: boolean,
): Clause[] {
  const sent = requests
    .flatMap(({ sentMs, ...request }) => (sentMs === null ? [] : { ...request, sentMs }))
    .toSorted((a, b) => a.sentMs - b.sentMs);
  const first = sent[0];
  const last = sent.findLast(({ answerHandledMs }) => answerHandledMs !== null);
  if (first === undefined || last === undefined || last.sentMs - openedMs < sendMs) return [];
  // A candidate may persist its vote before it sends the first requests. A write that begins with them delays none.
  const write = voteWrites[countUpTo(voteWrites, first.sentMs - resolutionMs / 2, ({ atMs }) => atMs) - 1];
  const writtenMs = write === undefined ? openedMs : Math.max(openedMs, write.atMs + write.tookMs);
  const lostMs = last.sentMs - (isLossy ? Math.min(writtenMs, first.sentMs) : first.sentMs);
  if (lostMs < sendMs) return [];
  const what = phase === 'preVote' ? 'pre-vote' : 'vote';
  return [
    { text: `${node} resent its ${what} request to ${last.to} after ${inMs(lostMs)} with no reply`, lostMs },
  ];
}
