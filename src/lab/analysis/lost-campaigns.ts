/**
 * Explains why the campaigns before the winning one failed, with one rule per kind of failure. No side
 * effects.
 */
import type { NodeId, Term } from '../../raft/brands.js';
import type { Timeline, TimelineRound } from '../result/format/election.js';
import type { PausedNodes } from './paused-nodes.js';
import { inMs, listed, named, ordinal, refusalClause } from '../../base/text/format.js';

type Request = TimelineRound['requests'][number];

/** One clause of the explanation of an election. */
export interface Clause {
  /** The clause, such as `n3's timer fired 3.2 ms late`. */
  readonly text: string;
  /** The time that this cost, in ms, or null if it is unknown. The costs of several findings can overlap. */
  readonly lostMs: number | null;
}

/** One attempt of a node to become leader. A pre-vote and the vote that follows it are one campaign. */
export interface Campaign {
  readonly node: NodeId;
  readonly term: Term;
  readonly openedMs: number;
  readonly rounds: readonly TimelineRound[];
  /** The campaign's last round, which has its outcome. */
  readonly last: TimelineRound;
}

/** Groups the rounds into campaigns, in the order in which they started. */
function campaignsOf({ rounds }: Timeline): Campaign[] {
  const wonPreVotes = new Set(rounds.filter(isWonPreVote).map(candidacyOf));
  const votes = new Map(
    rounds.filter(({ phase }) => phase === 'vote').map((round) => [candidacyOf(round), round]),
  );
  return rounds
    .filter((round) => round.phase === 'preVote' || !wonPreVotes.has(candidacyOf(round)))
    .map((first) => {
      const second = isWonPreVote(first) ? votes.get(candidacyOf(first)) : undefined;
      const { node, term, openedMs } = first;
      return second === undefined
        ? { node, term, openedMs, rounds: [first], last: first }
        : { node, term, openedMs, rounds: [first, second], last: second };
    });
}

/** A key for a candidacy. A node is a candidate at most once per term. */
function candidacyOf({ node, term }: TimelineRound): string {
  return `${node} ${term}`;
}

/** Whether the round is a successful pre-vote, which the same node follows with a vote for the same term. */
function isWonPreVote({ phase, outcome }: TimelineRound): boolean {
  return phase === 'preVote' && outcome === 'won';
}

/**
 * Returns the winner's entry in the timeline and its successful campaign. Each is undefined if it was not
 * recorded.
 */
export function victoryOf(
  winner: NodeId | null,
  timeline: Timeline,
): { readonly leader: Timeline['leaders'][number] | undefined; readonly campaign: Campaign | undefined } {
  const leader = timeline.leaders.find(({ node, readyMs }) => node === winner && readyMs !== null);
  const campaign = campaignsOf(timeline).find(
    ({ term, last }) => term === leader?.term && last.phase === 'vote' && last.outcome === 'won',
  );
  return { leader, campaign };
}

interface LostCampaign {
  readonly campaign: Campaign;
  /** The position among the campaigns of the same node, starting at 1. */
  readonly position: number;
  readonly lostMs: number;
  /** A grouping key: campaigns with the same reason are reported together. */
  readonly reason: string;
  /** The words that follow "n3's first round was", or a complete clause if `isClause` is set. */
  readonly text: string;
  readonly isClause: boolean;
}

/** Returns one finding per reason for which campaigns failed, in the order in which they started. */
export function lostCampaigns(
  winner: NodeId | null,
  electedMs: number,
  timeline: Timeline,
  paused: PausedNodes,
): Clause[] {
  const campaigns = campaignsOf(timeline);
  const winning = victoryOf(winner, timeline).campaign;
  const campaignStartMs = winning?.openedMs ?? electedMs;
  // A campaign that started after the winning one did not delay the election.
  const earlier = campaigns.filter(
    ({ openedMs, last }) => openedMs < campaignStartMs && last !== winning?.last,
  );
  const splits = splitVotes(earlier, timeline);
  const positions = new Map<NodeId, number>();
  const votesMs = new Map<Term, number>();
  const losses = earlier.map((campaign, at): LostCampaign => {
    const { node, term, openedMs, last } = campaign;
    const position = (positions.get(node) ?? 0) + 1;
    positions.set(node, position);
    // A pre-vote for a term whose vote has begun cannot win, so the wait after it belongs to that vote.
    if (last.phase === 'vote' && !votesMs.has(term)) votesMs.set(term, last.openedMs);
    const isOfVote = last.phase === 'vote' || openedMs >= (votesMs.get(term) ?? Infinity);
    const split = isOfVote ? splits.get(term) : undefined;
    const nextMs = earlier[at + 1]?.openedMs ?? campaignStartMs;
    // A wait for a paused node is a finding of its own.
    const lostMs = nextMs - openedMs - paused.waitBetween(openedMs, nextMs).ms;
    return { campaign, position, lostMs, ...(split ?? reasonOf(campaign, winner)) };
  });
  return [...Map.groupBy(losses, ({ reason }) => reason).values()].map(mergeLosses);
}

function mergeLosses(losses: readonly LostCampaign[]): Clause {
  const lostMs = losses.reduce((sum, loss) => sum + loss.lostMs, 0);
  const { campaign, text = '', isClause } = losses[0] ?? {};
  if (isClause === true || campaign === undefined) return { text, lostMs };
  const which = listed(losses.map(({ position }) => ordinal(position)));
  const rounds =
    losses.length > 6
      ? `${losses.length} rounds of ${campaign.node} were`
      : `${campaign.node}'s ${which} ${losses.length === 1 ? 'round was' : 'rounds were'}`;
  return { text: `${rounds} ${text}`, lostMs };
}

type Reason = Pick<LostCampaign, 'reason' | 'text' | 'isClause'>;

/** Returns the split votes: the terms in which two or more nodes requested votes and none was elected. */
function splitVotes(campaigns: readonly Campaign[], { leaders }: Timeline): Map<Term, Reason> {
  const elected = new Set(leaders.map(({ term }) => term));
  const undecided = campaigns.filter(({ term, last }) => last.phase === 'vote' && !elected.has(term));
  const byTerm = [...Map.groupBy(undecided, ({ term }) => term)].filter(([, rivals]) => rivals.length > 1);
  return new Map(
    byTerm.map(([term, rivals]) => {
      // Each candidate also votes for itself.
      const votes = rivals.map(
        ({ last }) => 1 + last.requests.filter(({ answer }) => answer === 'granted').length,
      );
      const names = named(rivals.map(({ node }) => node));
      const text = `${names} campaigned in term ${term} and split the vote ${votes.join(':')}`;
      return [term, { reason: `split ${term}`, text, isClause: true }];
    }),
  );
}

function reasonOf({ node, term, last }: Campaign, winner: NodeId | null): Reason {
  if (last.phase === 'vote' && last.outcome === 'won') {
    const text = `${node} was elected in term ${term} but lost leadership before its first commit`;
    return { reason: `${node} won ${term}`, text, isClause: true };
  }
  const refused = last.requests.filter(({ answer }) => answer !== null && answer !== 'granted');
  const leases = refused.filter(({ answer }) => answer === 'leaseLive');
  const newer = refused.filter(({ answer }) => answer === 'staleLog');
  if (leases.length > 0 && leases.length === refused.length) {
    const reason = `${node} ${leases.some(({ leaseMs }) => leaseMs === 0) ? 'stall' : 'lease'}`;
    return { reason, text: `refused by ${waitingVoters(leases)}`, isClause: false };
  }
  if (newer.length > 0) {
    const logs = newer.length === 1 ? 'whose log is newer' : 'whose logs are newer';
    const text = `refused by ${named(newer.map(({ to }) => to))}, ${logs}`;
    return { reason: `${node} log`, text, isClause: false };
  }
  if (last.outcome === 'timedOut' || last.outcome === 'onlySilentLeft' || last.outcome === null) {
    return { reason: `${node} silence`, text: describeTimeout(last), isClause: false };
  }
  const other = winner === node ? null : winner;
  return { reason: `${node} outvoted`, text: outvoted(last.outcome, refused, other), isClause: false };
}

/** Whether the voter reported a lease without an end. A request whose voter reported nothing has no `handledMs`. */
export function isRefusedUntilTimeout({ answer, leaseMs, handledMs }: Request): boolean {
  return answer === 'leaseLive' && leaseMs === null && handledMs !== null;
}

/** Tells the voters whose lease was running from those that refused only because they had been stalled. */
function waitingVoters(refusals: readonly Request[]): string {
  const stalled = refusals.filter(({ leaseMs }) => leaseMs === 0).map(({ to }) => to);
  const leases = refusals.filter(({ leaseMs }) => leaseMs !== null && leaseMs > 0);
  const following = refusals.filter(isRefusedUntilTimeout).map(({ to }) => to);
  const unknown = refusals
    .filter((each) => each.leaseMs === null && !isRefusedUntilTimeout(each))
    .map(({ to }) => to);
  return [
    ...(stalled.length === 0 ? [] : [`${named(stalled)}, which had been stalled`]),
    ...(leases.length === 0 ? [] : [leaseHolders(leases)]),
    ...(following.length === 0 ? [] : [`${named(following)}, which still followed the old leader`]),
    ...(unknown.length === 0 ? [] : [`${named(unknown)}: ${refusalClause('leaseLive')}`]),
  ].join(', and by ');
}

function leaseHolders(leases: readonly Request[]): string {
  const names = named(leases.map(({ to }) => to));
  const longestMs = leases.reduce((most, { leaseMs }) => Math.max(most, leaseMs ?? 0), 0);
  return leases.length === 1
    ? `${names}, whose follower lease had ${inMs(longestMs)} left`
    : `${names}, whose follower leases had up to ${inMs(longestMs)} left`;
}

function describeTimeout({ openedMs, endedMs, requests }: TimelineRound): string {
  const silent = requests.filter(({ answerHandledMs }) => answerHandledMs === null).map(({ to }) => to);
  const end = endedMs === null ? 'never decided' : `abandoned after ${inMs(endedMs - openedMs)}`;
  return `${end}${silent.length === 0 ? '' : ` without a reply from ${named(silent)}`}`;
}

function outvoted(
  outcome: TimelineRound['outcome'],
  refused: readonly Request[],
  winner: NodeId | null,
): string {
  switch (outcome) {
    case 'leaderHeard':
    case 'votedForAnother':
      return winner === null ? 'overtaken by another node' : `overtaken by ${winner}`;
    case 'higherTerm':
      return 'ended by a higher term';
    case 'storeFailed':
      return 'ended by a store failure';
    case 'notVoter':
      return 'ended by a membership change that removed it';
    default: {
      if (refused.length === 0) return 'left without a quorum';
      const names = named(refused.map(({ to }) => to));
      const [answer, ...others] = new Set(refused.map((request) => request.answer));
      const reason = others.length > 0 || answer === 'granted' ? null : (answer ?? null);
      return `refused by ${names}${reason === null ? '' : `: ${refusalClause(reason)}`}`;
    }
  }
}
