/** Explains in words why an election began and why it took as long as it did. No side effects. */
import type { RefusalReason } from '../../raft/messages.js';
import {
  countOrNull,
  isWon,
  stallMs,
  type Election,
  type Timeline,
  type WonElection,
} from '../result/format/election.js';
import { losses } from '../model/losses.js';
import { electionDelays, slowFirstEntry, unfitFindings } from './election-delays.js';
import { isRefusedUntilTimeout, lostCampaigns, victoryOf, type Clause } from './lost-campaigns.js';
import { PausedNodes } from './paused-nodes.js';
import { lostMessages } from './lost-messages.js';
import { checkOption } from '../../base/options/option-table.js';
import { expectsIdleMachine, isDisturbed } from '../result/figures/machine-stalls.js';
import type { CellResult } from '../result/format/result.js';
import { describeRefusals, mainCause, noQuorum, splitVotesOf, stillFollowed } from './main-cause.js';
import { withoutQuorumMs } from './no-quorum.js';
import { stepsOf, type Step } from './steps.js';
import { describeSilence, inMs, wallSilenceMs } from '../../base/text/format.js';
import { followsUntilTimeout } from '../result/cases/tolerance.js';

/** A readable explanation of one election. */
interface Explanation {
  /**
   * One short sentence with the outcome and its main cause: the part of the election that exceeds its median by most,
   * or else the longest part. For a false election, it is the diagnosed cause. An unfit node's wait comes before
   * these if it took a fifth of the election or more. If no quorum was reachable for most of the election, that is the
   * main cause.
   */
  readonly sentence: string;
  /** All clauses of the explanation, including those that the sentence omits. */
  readonly findings: readonly Clause[];
  /** The events of the election in time order. Empty if the election has no timeline. */
  readonly steps: readonly Step[];
}

/**
 * Explains why an election began and where its time went. Only the slowest elections of a case have a
 * timeline; the others get a short sentence and no steps.
 *
 * @param cellResult The result of the election's benchmark case. Its `costs` define which messages and writes
 * count as slow, its `summary` which phase is unusual, and its `cell` whether heartbeats can be lost.
 * @example
 * ```js
 * import { explain, runExperiment } from 'electorate/lab';
 *
 * const { cells: [cell] } = await runExperiment('bench', [{ engine: 'simulation', elections: 10 }]);
 * const { sentence, steps } = explain(cell.elections[0], cell);
 * console.log(sentence);
 * for (const { atMs, node, text } of steps) console.log(atMs, node, text);
 * ```
 */
export function explain(
  election: Election,
  cellResult: Pick<CellResult, 'costs'> & Partial<Pick<CellResult, 'summary' | 'cell'>>,
): Explanation {
  checkOption(
    'election',
    election,
    election?.timeline !== undefined,
    'to be one of the `elections` of a case',
  );
  checkOption(
    'cellResult',
    cellResult,
    cellResult?.costs !== undefined,
    'to be one of the `cells` of a result',
  );
  const { costs, summary, cell } = cellResult;
  const { timeline } = election;
  const hasDetails = timeline !== null && isWon(election);
  const trigger = triggerOf(election, timeline);
  const paused = new PausedNodes(timeline, costs);
  const campaigns = hasDetails ? lostCampaigns(election.winner, election.electedMs, timeline, paused) : [];
  const delays = hasDetails
    ? electionDelays(election, timeline, costs, paused)
    : { wait: [], paused: [], timer: [], voting: [], stalls: [] };
  const lost = hasDetails
    ? lostMessages(election, timeline, costs, cell)
    : { detect: [], lostRounds: [], voting: [] };
  const hasStalled = cell !== undefined && isDisturbed(election, cell);
  // Without injected load, a node's stall is one of the machine, and counts by the same rule.
  const isQuiet =
    cell !== undefined && expectsIdleMachine({ cell }) && election.blame === null && !hasStalled;
  // A timeline names its own writes.
  const diskMs = timeline === null ? (election.lateMs.disk ?? 0) : 0;
  const stallSource = diskMs > stallMs ? `: a disk write was ${inMs(diskMs)} late` : '';
  const outcome = outcomeOf(election);
  const votersWaited =
    timeline?.rounds.some(({ requests }) => requests.some(isRefusedUntilTimeout)) ??
    (followsUntilTimeout(cell) && election.refusals.leaseLive !== undefined);
  // On lossy links, the findings name the lost messages instead.
  const noQuorumMs = (cell?.linkLoss ?? 0) > 0 ? 0 : withoutQuorumMs(election);
  const cause = mainCause(election, { trigger, campaigns, delays, lost, noQuorumMs, summary, votersWaited });
  // A node id keeps its letter case.
  const opening = outcome.replace(
    /^(?:no|the) (?!was |won )/u,
    (word) => `${word[0]?.toUpperCase()}${word.slice(1)}`,
  );
  const { blame, fault } = election;
  return {
    sentence: cause === undefined ? `${opening}.` : `${opening}; ${cause}.`,
    findings: [
      ...[...trigger, ...(blame === null || fault !== null ? [] : [blame.evidence])].map(clause),
      ...unfitFindings(election),
      ...(cell?.cluster?.rules?.repeatingTimer ? lateCheck(election) : []),
      ...lost.detect,
      ...(votersWaited && isWon(election) ? [clause(`${stillFollowed} until their own timers fired`)] : []),
      ...noQuorumFindings(noQuorumMs),
      ...lost.lostRounds,
      ...campaigns,
      ...delays.paused,
      ...delays.wait,
      ...delays.timer,
      ...delays.voting,
      ...lost.voting,
      ...(isQuiet ? [] : delays.stalls),
      ...(hasStalled ? [clause(`a machine stall affected this election${stallSource}`)] : []),
      ...(hasDetails
        ? [...endOf(election, timeline, outcome), ...slowFirstEntry(election, timeline, costs, paused)]
        : [outcome, ...figuresOf(election, votersWaited)].map(clause)),
    ],
    steps: timeline === null ? [] : stepsOf(election, timeline, paused),
  };
}

function outcomeOf({
  outcome,
  winner,
  leader,
  fault,
  electedMs,
  firstElectedMs,
  timeline,
  keptLeader,
}: Election): string {
  if (keptLeader === true) return `${leader} remained leader`;
  // A winner counts only once it commits, and a timeline can go on after the end of the run.
  const last = timeline?.leaders.at(-1);
  if (winner === null && firstElectedMs !== null)
    return last === undefined
      ? 'the run ended before a winner committed an entry'
      : `${last.node} won the vote, but the run ended before its first commit`;
  if (winner === null && last !== undefined) return `the run ended before ${last.node} was elected`;
  if (outcome === 'nobody') return 'no leader was elected';
  if (outcome === 'saved') return `the pre-vote failed, so ${leader} remained leader`;
  const elected = `${winner} was elected${outcome === 'returned' ? ' again' : ''}`;
  const time = inMs(electedMs ?? 0);
  if (fault === null || losses[fault].leader === 'givesWay') return `${elected} in ${time}`;
  return `${elected} ${time} after the ${losses[fault].leader === 'none' ? 'start' : 'fault'}`;
}

/** Describes the trigger, if it was recorded: a leadership transfer, an exit notice or a timeout. */
function triggerOf({ fault, leader, marks }: Election, timeline: Timeline | null): string[] {
  if (timeline === null) return [];
  const { suspicions, notices, takeovers, rounds } = timeline;
  const [takeover] = takeovers;
  if (takeover !== undefined) return [`${leader} transferred leadership to ${takeover.node}`];
  // A timeout before the fault is the trigger only if the node never heard from the leader again.
  const isEarly = marks.includes('suspectedBefore');
  const suspicion = suspicions.find(({ atMs }) => isEarly || atMs >= 0);
  const notice = notices.find(({ atMs }) => atMs >= 0);
  const failure = fault === 'transfer' || fault === 'shutdown' ? 'no node received a transfer, and ' : '';
  if (notice !== undefined && notice.atMs <= (suspicion?.atMs ?? Number.POSITIVE_INFINITY)) {
    return [`${failure}${notice.node} was notified of ${leader}'s exit after ${inMs(notice.atMs)}`];
  }
  if (suspicion !== undefined) {
    const { node, atMs } = suspicion;
    if (leader === null) return [`${node} waited ${inMs(wallSilenceMs(suspicion))} for a leader`];
    if (failure !== '') return [`${failure}${node} timed out`];
    const timeout = `${node} timed out on leader ${leader} after`;
    if (atMs < 0) return [`${timeout} ${describeSilence(suspicion)}, ${inMs(-atMs)} before the fault`];
    // The election counts from the fault, but the timeout from the last heartbeat.
    const beganEarlier = fault !== null && wallSilenceMs(suspicion) - atMs >= 1;
    const words = beganEarlier ? 'of silence that began before the fault' : undefined;
    return [`${timeout} ${describeSilence(suspicion, words)}`];
  }
  const [first] = rounds;
  return leader === null && first !== undefined
    ? [`${first.node} campaigned ${inMs(first.openedMs)} after the start`]
    : [];
}

/** Says why the first silence was longer than the timeout, although no timer was late. */
function lateCheck({ leader, timeline }: Election): Clause[] {
  const first = timeline?.suspicions.find(({ atMs }) => atMs >= 0);
  if (first === undefined || leader === null) return [];
  const afterMs = wallSilenceMs(first) + (first.backdatedMs ?? 0) - first.timeoutMs;
  return [clause(`${first.node}'s repeating timer made its next check ${inMs(afterMs)} after the timeout`)];
}

function noQuorumFindings(lostMs: number): Clause[] {
  if (lostMs === 0) return [];
  return [lostMs === Infinity ? clause(noQuorum) : { text: `${noQuorum} for ${inMs(lostMs)}`, lostMs }];
}

function endOf(election: WonElection, timeline: Timeline, result: string): Clause[] {
  const { winner, marks } = election;
  const { leader } = victoryOf(winner, timeline);
  const next = timeline.leaders.find(({ term }) => leader !== undefined && term > leader.term);
  return [
    clause(result),
    ...(marks.includes('winnerReplaced') && next !== undefined
      ? [{ text: `${next.node} replaced ${winner} before all nodes had heard from it`, lostMs: null }]
      : []),
  ];
}

/** Describes an election from its counts alone, if it has no timeline or no winner. */
function figuresOf(election: Election, votersWaited: boolean): string[] {
  const { rounds, refusals } = election;
  const reasons = Object.entries(refusals) as [RefusalReason, number][];
  return [
    ...(rounds > 1 ? [`the nodes campaigned ${rounds} times`] : []),
    ...splitVotesOf(election),
    ...(countOrNull(rounds) === null ? ['the cause is not visible from outside the processes'] : []),
    ...reasons.map(
      ([reason, times]) =>
        `${times} ${times === 1 ? 'vote was' : 'votes were'} refused: ${describeRefusals(election, reason, votersWaited)}`,
    ),
  ];
}

function clause(text: string): Clause {
  return { text, lostMs: null };
}
