/** Converts a timeline into readable lines, one per event. No side effects. */
import type { NodeId } from '../../raft/brands.js';
import type { Election, Timeline, TimelineRound } from '../result/format/election.js';
import { losses } from '../model/losses.js';
import { inMs, named, refusalClause, describeSilence } from '../../base/text/format.js';
import { isRefusedUntilTimeout } from './lost-campaigns.js';
import type { PausedNodes } from './paused-nodes.js';

/** One event of an election, as a readable line. */
export interface Step {
  /** The time in ms since the loss of the leader; negative before it. */
  readonly atMs: number;
  /** The node at which the event happened. */
  readonly node: NodeId;
  /** The description, written to follow the node's id, such as `commits its first entry`. */
  readonly text: string;
  /** Whether the event advanced the election (`good`), hindered it (`bad`) or neither. */
  readonly tone: 'plain' | 'good' | 'bad';
}

/** Returns the steps in time order. Simultaneous steps keep the order in which they are listed here. */
export function stepsOf(
  { fault, leader, unfitDelays = [] }: Election,
  timeline: Timeline,
  paused: PausedNodes,
): Step[] {
  const { heard, notices, takeovers, suspicions, rounds, leaders, known } = timeline;
  return [
    ...heard
      .filter(({ node }) => node !== leader)
      .map((contact) => step(contact, `last hears from ${leader}`)),
    ...(fault === null || leader === null
      ? []
      : [step({ node: leader, atMs: 0 }, losses[fault].verb, 'bad')]),
    ...notices.map((notice) => step(notice, `is notified that ${leader} has exited`, 'good')),
    ...takeovers.map((takeover) => step(takeover, `receives a leadership transfer from ${leader}`, 'good')),
    ...suspicions.map((suspicion) => {
      const what = leader === null ? 'times out waiting for a leader' : `times out on leader ${leader}`;
      const text = `${what} after ${describeSilence(suspicion)}; its timeout was ${inMs(suspicion.timeoutMs)}`;
      return step(suspicion, text);
    }),
    ...unfitDelays.map((delay) =>
      step(
        delay,
        `is unfit to lead (${delay.cause}), and waits ${inMs(delay.forMs)} longer for its ${delay.waitsFor}`,
        'bad',
      ),
    ),
    ...rounds.flatMap((round) => stepsOfRound(round, paused)),
    ...stepsOfWrites(timeline),
    ...leaders.flatMap(({ node, term, votes, electedMs, establishedMs, readyMs }) => [
      step({ node, atMs: electedMs }, `is elected leader of term ${term} by ${named(votes)}`, 'good'),
      ...(establishedMs === null ? [] : [step({ node, atMs: establishedMs }, 'is acknowledged by a quorum')]),
      ...(readyMs === null ? [] : [step({ node, atMs: readyMs }, 'commits its first entry', 'good')]),
    ]),
    ...known.map((each) => step(each, `follows ${each.leader} in term ${each.term}`)),
  ].toSorted((a, b) => a.atMs - b.atMs);
}

function step({ node, atMs }: Pick<Step, 'node' | 'atMs'>, text: string, tone: Step['tone'] = 'plain'): Step {
  return { atMs, node, text, tone };
}

function stepsOfRound(round: TimelineRound, paused: PausedNodes): Step[] {
  const { node, phase, term, openedMs, timer, outcome, endedMs, requests } = round;
  const what = phase === 'preVote' ? 'pre-vote' : 'vote';
  const stall =
    timer !== null && timer.lostMs >= 0.005 ? `; stalls delayed its timer by ${inMs(timer.lostMs)}` : '';
  const late = timer === null || timer.lateMs < 0.005 ? '' : `; its timer fired ${inMs(timer.lateMs)} late`;
  const end = outcome === 'won' ? `wins the ${what} for term ${term}` : `loses the ${what} for term ${term}`;
  return [
    step({ node, atMs: openedMs }, `starts a ${what} for term ${term}${late}${stall}`),
    ...requests.map((request) => {
      const text = `asks ${request.to} for its ${what}: ${describeReply(request, node, paused)}`;
      const tone = request.answer === 'granted' ? 'good' : isRefusedUntilTimeout(request) ? 'plain' : 'bad';
      return step({ node, atMs: request.sentMs ?? openedMs }, text, tone);
    }),
    ...(outcome === null || endedMs === null
      ? []
      : [step({ node, atMs: endedMs }, end, outcome === 'won' ? 'good' : 'bad')]),
  ];
}

const stageWords = {
  request: 'in transit',
  requestQueued: 'queued',
  write: 'writing',
  reply: 'in transit back',
  replyQueued: 'queued',
} as const;

function describeReply(
  request: TimelineRound['requests'][number],
  candidate: NodeId,
  paused: PausedNodes,
): string {
  const { answer, leaseMs, answerHandledMs } = request;
  if (answer === null) return 'no reply';
  const lease = leaseMs === null || leaseMs === 0 ? '' : ` (${inMs(leaseMs)} left)`;
  const leftMs = isRefusedUntilTimeout(request) ? null : (leaseMs ?? undefined);
  const decision = answer === 'granted' ? answer : `refused, ${refusalClause(answer, leftMs)}${lease}`;
  const stages = paused
    .stagesOf(request, candidate)
    .flatMap(({ name, node, tookMs, pausedMs }) => [
      ...stage(stageWords[name], tookMs),
      ...stage(`while ${node} was paused`, pausedMs),
    ]);
  const counted = answerHandledMs === null ? '; not counted' : '';
  return `${decision}${stages.length === 0 ? '' : ` (${stages.join(', ')})`}${counted}`;
}

/** Describes one stage of a request, or returns nothing if the stage was too short to measure. */
function stage(name: string, ms: number): string[] {
  return ms < 0.005 ? [] : [`${inMs(ms)} ${name}`];
}

/** Lists each write of a term or vote. A node's further log writes under one leader, as for clients, share one step. */
function stepsOfWrites({ writes, leaders }: Timeline): Step[] {
  const listed: Step[] = [];
  const further = new Map<string, Timeline['writes'][number][]>();
  for (const write of writes) {
    const key = `${write.node} ${leaders.findLastIndex(({ electedMs }) => electedMs <= write.atMs + write.tookMs)}`;
    if (write.hardState || !further.has(key)) listed.push(stepOfWrite(write));
    else further.get(key)?.push(write);
    if (write.entries > 0 && !further.has(key)) further.set(key, []);
  }
  for (const [first, ...rest] of further.values()) {
    if (first === undefined) continue;
    const longestMs = rest.reduce((ms, { tookMs }) => Math.max(ms, tookMs), first.tookMs);
    const text = `writes entries ${rest.length + 1} more times: up to ${inMs(longestMs)} each`;
    listed.push(rest.length === 0 ? stepOfWrite(first) : step(first, text));
  }
  return listed;
}

function stepOfWrite(write: Timeline['writes'][number]): Step {
  return step(write, `writes ${contentOf(write)}: ${inMs(write.tookMs)}`);
}

function contentOf({ hardState, entries }: Timeline['writes'][number]): string {
  const log = entries === 1 ? 'an entry' : `${entries} entries`;
  if (entries === 0) return 'term and vote';
  return hardState ? `term, vote and ${log}` : log;
}
