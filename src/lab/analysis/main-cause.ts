/**
 * Picks the one cause that the first sentence of an explanation names. No side effects.
 *
 * That is the phase which exceeded its median in the election's case by the largest amount. If no phase took unusually
 * long, it is the longest phase.
 */
import type { RefusalReason } from '../../raft/messages.js';
import { inMs, refusalClause } from '../../base/text/format.js';
import { firstPhaseName, losses } from '../model/losses.js';
import { countOrNull, type Election, type Phases, type UnfitDelay } from '../result/format/election.js';
import type { CellSummary } from '../result/format/result.js';
import { describeUnfitDelay, type ElectionDelays } from './election-delays.js';
import type { Clause } from './lost-campaigns.js';
import type { LostMessages } from './lost-messages.js';

/** What the timeline of an election shows. The lists are empty without a timeline. */
interface Evidence {
  readonly trigger: readonly string[];
  readonly campaigns: readonly Clause[];
  readonly delays: ElectionDelays;
  readonly lost: LostMessages;
  /** For how long no quorum was reachable, in ms. */
  readonly noQuorumMs: number;
  /** The summary of the election's case. A single election of a running cluster has none. */
  readonly summary: CellSummary | undefined;
  /** Whether voters refused candidates until their own timers had fired. */
  readonly votersWaited: boolean;
}

/** Describes the usual course of an election under the rule `leaseUntilTimeout`. */
export const stillFollowed = 'the voters still followed the old leader';

/** Describes a time in which no candidate's requests reached enough voters. */
export const noQuorum = 'no quorum was reachable';

/** Unfitness is the main cause from this share of the latency. Its shortest wait, one timeout, adds to two or three. */
const unfitShare = 0.2;

/** A plain timeout varies at random, so its excess counts less than that of a part with a known cause. */
const chanceWeight = 0.25;

/** Returns a clause that names the main cause, if one is known. */
export function mainCause(election: Election, evidence: Evidence): string | undefined {
  const { fault, blame, phases, rounds, outcome } = election;
  // Nobody can win without a quorum, so the refusals and the waits of that time have cost nothing.
  const { noQuorumMs } = evidence;
  if (noQuorumMs === Infinity) return noQuorum;
  if (noQuorumMs > (election.electedMs ?? Infinity) / 2) return `${noQuorum} for ${inMs(noQuorumMs)} of that`;
  // This comes before the comparison with the median, which hides a wait that most elections of a case have.
  const unfit = mainUnfitDelay(election);
  if (unfit !== null) return unfit;
  if (fault === null && blame !== null) return blame.evidence;
  if (countOrNull(rounds) === null) return 'the cause is not visible from outside the processes';
  const hasLateWinner = election.firstElectedMs !== null || (election.timeline?.leaders.length ?? 0) > 0;
  if (phases === null && hasLateWinner) return evidence.trigger[0];
  if (outcome === 'nobody') return whyNobodyWon(election, evidence.votersWaited);
  // The time of a false election says nothing about why it began.
  const isFalse = fault === null && (election.timeline?.takeovers.length ?? 0) === 0;
  if (isFalse && evidence.trigger.length > 0) return evidence.trigger[0];
  return phases === null
    ? refusalsOf(election, evidence.votersWaited)[0]
    : mainPart(election, phases, evidence);
}

/** Counts the split votes, or returns nothing if there were none. */
export function splitVotesOf({ splitVotes }: Election): string[] {
  if ((countOrNull(splitVotes) ?? 0) === 0) return [];
  return [`the vote was split ${splitVotes === 1 ? 'once' : `${splitVotes} times`}`];
}

/** Names the unfit node that waited longest in total, or returns null if such waits explain little of the latency. */
function mainUnfitDelay({ unfitDelays = [], electedMs }: Election): string | null {
  const [longest] = unfitDelays
    .map((delay) => {
      const alike = unfitDelays.filter(
        ({ node, waitsFor }) => node === delay.node && waitsFor === delay.waitsFor,
      );
      return { ...delay, forMs: totalMsOf(alike) };
    })
    .toSorted((a, b) => b.forMs - a.forMs);
  if (longest === undefined || totalMsOf(unfitDelays) < unfitShare * (electedMs ?? 0)) return null;
  return describeUnfitDelay(longest);
}

function totalMsOf(delays: readonly UnfitDelay[]): number {
  return delays.reduce((sum, { forMs }) => sum + forMs, 0);
}

function whyNobodyWon(election: Election, votersWaited: boolean): string {
  const { rounds, fault } = election;
  if (rounds === 0 && fault !== null && losses[fault].leader === 'givesWay')
    return 'the transfer failed, because no successor caught up and received it in time';
  if (rounds === 0) return 'no node campaigned';
  const campaigns = rounds === 1 ? 'the only campaign' : `each of ${rounds} campaigns`;
  return (
    [...splitVotesOf(election), ...refusalsOf(election, votersWaited)][0] ??
    `${campaigns} got too few replies in time`
  );
}

/** Names the most frequent reason for a refused vote, unless it is too rare to explain half of the failed campaigns. */
function refusalsOf(election: Election, votersWaited: boolean): string[] {
  return (Object.entries(election.refusals) as [RefusalReason, number][])
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, 1)
    .filter(([, times]) => 2 * times >= (countOrNull(election.rounds) ?? 0) - 1)
    .map(
      ([reason, times]) =>
        `${times} ${times === 1 ? 'vote was' : 'votes were'} refused: ${describeRefusals(election, reason, votersWaited)}`,
    );
}

/** Words the refusals of an election that had this reason. Only a timeline tells a stalled voter from a running lease. */
export function describeRefusals(
  { timeline }: Election,
  reason: RefusalReason,
  votersWaited: boolean,
): string {
  if (votersWaited) return refusalClause(reason, null);
  const leasesMs =
    timeline?.rounds.flatMap(({ requests }) => requests.flatMap(({ leaseMs }) => leaseMs ?? [])) ?? [];
  const areAlike = new Set(leasesMs.map((ms) => ms > 0)).size === 1;
  return refusalClause(reason, areAlike ? leasesMs[0] : undefined);
}

/** Names the unusual part of the election, or else the longest, and what happened in it. */
function mainPart(
  election: Election,
  phases: Phases,
  { trigger, campaigns, delays, lost, noQuorumMs, summary, votersWaited }: Evidence,
): string {
  const { detect, lostRounds } = phases;
  const voting = phases.preVote + phases.vote;
  const excess = excessOf(election, phases, summary);
  const weights = excess ?? { detect, lostRounds, voting };
  const ofDetection = largestOf([...lost.detect, ...delays.timer], weights.detect);
  // Two writes or two lost messages can follow each other, so each may explain only half of the time.
  const ofVoting = largestOf([...lost.voting, ...delays.voting], weights.voting / 2);
  const ofRounds = largestOf(lost.lostRounds, lostRounds / 2);
  const isVoting = weights.voting >= weights.lostRounds;
  const isChance = excess !== null && ofDetection.length === 0 && (isVoting ? ofVoting : ofRounds).length > 0;
  // After a split vote or a refusal for another reason, the voters' timers explain only a part of the failed rounds.
  const onlyWaited =
    votersWaited && lostRounds > 0 && election.termSteps === 1 && !election.refusals.staleLog;
  if (weights.detect * (isChance ? chanceWeight : 1) >= Math.max(weights.lostRounds, weights.voting))
    return onlyWaited && ofDetection.length === 0
      ? `${detectionName(election)} took ${inMs(detect)} of that, and then ${stillFollowed}`
      : part(detectionName(election), detect, [...ofDetection, ...trigger]);
  if (isVoting) return part('voting', voting, ofVoting);
  if (noQuorumMs > lostRounds / 2) return part('failed rounds', lostRounds, [noQuorum]);
  if (election.rounds <= 1 || delays.wait.length > 0)
    return part(
      'the wait before the winning campaign',
      lostRounds,
      largestOf([...delays.paused, ...delays.timer], lostRounds),
    );
  const splits = splitVotesOf(election);
  return part('failed rounds', lostRounds, [
    ...ofRounds,
    ...(onlyWaited ? [...largestOf(delays.timer, lostRounds), stillFollowed] : []),
    ...largestOf([...delays.paused, ...campaigns, ...delays.timer], lostRounds),
    // No finding explains most of the time, but a pause that cost more than any other is still the main cause.
    ...largestOf(delays.paused, 2 * Math.max(0, ...campaigns.map(({ lostMs }) => lostMs ?? 0))),
    ...(splits.length > 0 ? splits : refusalsOf(election, votersWaited)),
  ]);
}

/**
 * Returns by how much each part exceeds the median of its case, or null if none is unusual. A millisecond counts in an
 * election that is slower than most, and otherwise a tenth of its latency.
 */
function excessOf(
  { fault, electedMs }: Election,
  phases: Phases,
  summary: Evidence['summary'],
): Record<'detect' | 'lostRounds' | 'voting', number> | null {
  // The summary covers only the elections after a fault.
  if (fault === null || electedMs === null || !summary?.phases) return null;
  const of = (name: keyof Phases): number => phases[name] - (summary.phases?.[name]?.p50 ?? 0);
  const excess = { detect: of('detect'), lostRounds: of('lostRounds'), voting: of('preVote') + of('vote') };
  const minMs = electedMs > (summary.electedMs?.p50 ?? 0) ? 1 : electedMs / 10;
  return Math.max(...Object.values(excess)) >= minMs ? excess : null;
}

/** @param details What may have happened in this part, from the best explanation. */
function part(name: string, ms: number, [detail]: readonly string[]): string {
  const share = `${name} took ${inMs(ms)} of that`;
  return detail === undefined ? share : `${share}: ${detail}`;
}

function detectionName({ fault }: Election): string {
  // A false election gets here only if it began with a transfer.
  const name = firstPhaseName(fault ?? 'transfer');
  return name === 'failure detection' ? name : `the ${name}`;
}

/** Returns the costliest finding if it explains more than half of `totalMs`, and otherwise nothing. */
function largestOf(findings: readonly Clause[], totalMs: number): string[] {
  return findings
    .filter(({ lostMs }) => (lostMs ?? 0) > totalMs / 2)
    .toSorted((a, b) => (b.lostMs ?? 0) - (a.lostMs ?? 0))
    .slice(0, 1)
    .map(({ text }) => text);
}
