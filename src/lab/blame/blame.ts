/**
 * Diagnoses why a follower missed its leader's heartbeats: which thread was delayed, by what, and for how
 * much of the gap. No side effects.
 */
import { countedStallMsFor, tickMsFor } from '../../base/time/clock.js';
import type { NodeId } from '../../raft/brands.js';
import { brokenLinkSpans } from './broken-links.js';
import { toMicrosecond, type Blame, type BlameCause } from '../result/format/election.js';
import {
  diskStallsOf,
  threadDelaysOf,
  stallsOf,
  type ThreadDelays,
  type DelayCause,
} from './thread-delays.js';
import type { EventOf, KeptEvent } from '../watch/recorder.js';
import { commonOf, lengthOf, without, type Span } from '../watch/spans.js';
import { during, lastUntil, timeoutAt, type WatchedRun } from '../watch/watched-run.js';
import { inMs, listed } from '../../base/text/format.js';
import { toleratedShare } from '../result/cases/tolerance.js';
import type { Resource } from '../load/kinds.js';

/** A possible cause, and how much of the heartbeat gap it explains. */
interface CandidateCause {
  readonly cause: BlameCause;
  readonly thread: string | null;
  readonly forMs: number;
  readonly sinceMs: number | null;
  /** A clause that follows "during 45 ms without contact,". */
  readonly words: string;
}

/** The heartbeat gap that is being diagnosed. */
interface Silence {
  readonly spans: readonly Span[];
  /** Text to put before the evidence. */
  readonly prefix: string;
}

/** Stalls and writes are reported when they end, which can be this long after the gap that they explain. */
const lookAheadMs = 60_000;
/** To be blamed, a cause must explain this fraction of the gap beyond one heartbeat interval. */
const minShare = 1 / 3;

/** A follower's election timeout for a known leader. */
export type Suspicion = Pick<EventOf<'suspected'>, 'node' | 'atMs' | 'silentMs'> & {
  readonly leaderId: NodeId;
};

/**
 * Returns the cause that explains most of the heartbeat gap before a timeout, or `unknown` if none explains a
 * third of it.
 */
export function blameFor(run: WatchedRun, { node, leaderId: leader, atMs, silentMs }: Suspicion): Blame {
  const heard = onSharedClock(run, node, { fromMs: atMs - silentMs, untilMs: atMs });
  const end = lastUntil(
    run,
    atMs,
    (event) =>
      event.node === leader &&
      (event.type === 'elected' || (event.type === 'steppedDown' && event.from === 'leader')),
  );
  if (end?.type === 'steppedDown' && end.reason === 'quorumLost')
    return blameForLostQuorum(run, leader, end.atMs);
  if (end?.type === 'steppedDown' && end.reason === 'noProgress') {
    const evidence = `${leader} stepped down because followers replied but no quorum accepted its entries`;
    const sinceMs = toMicrosecond(end.atMs - run.measured.fromMs);
    return { cause: 'unknown', thread: leader, forMs: 0, sinceMs, evidence, byHost: false };
  }

  // Events that ended before the gap cannot have caused it, and few stalls last long beyond it.
  const local = during(run, { fromMs: heard.fromMs, untilMs: heard.untilMs + lookAheadMs });
  const spans = without([heard], countsOwnStalls(run, atMs) ? [] : lostSpansOf(local, node));
  const delays = delayCauses(delaysOfPair(local, leader, node, spans), [leader]);
  const candidates = [
    ...exitOf(local, leader, heard),
    brokenLink(run, leader, node, spans, delays),
    ...delays,
  ];
  return verdict(run, candidates, { spans, prefix: '' });
}

/**
 * Diagnoses a leader that stepped down because no quorum replied. The leader needs only the fastest
 * followers that complete a quorum, so the diagnosis examines the slowest of those and ignores the rest.
 */
export function blameForLostQuorum(run: WatchedRun, leader: NodeId, atMs: number): Blame {
  const { voters, rules } = run.cluster;
  const heard = onSharedClock(run, leader, { fromMs: atMs - toleratedMs(run, atMs), untilMs: atMs });
  const local = during(run, { fromMs: heard.fromMs, untilMs: atMs + lookAheadMs });
  const spans = without([heard], rules.runningClock ? lostSpansOf(local, leader) : []);
  const byFollower = voters
    .filter((id) => id !== leader)
    .map((id) => {
      const ended = endOf(run, id, atMs);
      const whole = { forMs: lengthOf([heard]), sinceMs: heard.fromMs };
      if (ended !== null) return { covers: [{ ...ended, ...whole }], mostMs: Infinity };
      const [own, leaders] = delaysOfPair(local, id, leader, spans);
      const delays = delayCauses([own, leaders], [leader, id]);
      const links = [brokenLink(run, leader, id, spans, delays), brokenLink(run, id, leader, spans, delays)];
      // Followers are ranked by their own delays only, because the leader's delays affect all of them
      // equally.
      const maxMs = Math.max(...Object.values(own.ms), ...links.map(({ forMs }) => forMs));
      return { covers: [...links, ...delays], mostMs: maxMs };
    })
    .toSorted((a, b) => a.mostMs - b.mostMs);
  const needed = byFollower[Math.floor(voters.length / 2) - 1];
  const prefix = `${leader} stepped down because no quorum replied: `;
  return verdict(run, needed?.covers ?? [], { spans, prefix });
}

/** Returns the shortest silence that could cost the leader its role at this time. */
function toleratedMs(run: WatchedRun, atMs: number): number {
  return toleratedShare(run.cluster) * timeoutAt(run, atMs);
}

/**
 * Returns the delays of the sender and the receiver. While the sender or its disk is stalled there is nothing to
 * receive, so the receiver's delays in that time are ignored.
 */
function delaysOfPair(
  run: WatchedRun,
  silent: NodeId,
  waiting: NodeId,
  spans: readonly Span[],
): [ThreadDelays, ThreadDelays] {
  return [
    threadDelaysOf(run, silent, spans),
    threadDelaysOf(run, waiting, without(spans, [...stallsOf(run, silent), ...diskStallsOf(run, silent)])),
  ];
}

/**
 * The part of the gap in which an injected fault cut the link, delayed it or made it lossy. A link that was so before the
 * measurement is a condition of the case, and explains only what the delays of the nodes leave open.
 */
function brokenLink(
  run: WatchedRun,
  from: NodeId,
  to: NodeId,
  silence: readonly Span[],
  delays: readonly CandidateCause[],
): CandidateCause {
  const faulty = brokenLinkSpans(run, from, to);
  const broken = commonOf(faulty, silence);
  const isCondition = faulty.length === 1 && (faulty[0] as Span).fromMs < run.measured.fromMs;
  const explainedMs = isCondition ? delays.reduce((sum, cause) => sum + cause.forMs, 0) : 0;
  const forMs = Math.max(0, lengthOf(broken) - explainedMs);
  const words = `the link from ${from} to ${to} lost or delayed messages for ${inMs(forMs)}`;
  return { cause: 'link', thread: null, forMs, sinceMs: broken[0]?.fromMs ?? null, words };
}

/**
 * Converts a gap from the node's running clock, which excludes the node's own stalls, to the shared clock, on
 * which it is longer.
 */
function onSharedClock(run: WatchedRun, node: NodeId, { fromMs, untilMs }: Span): Span {
  if (!run.cluster.rules.runningClock) return { fromMs, untilMs };
  let beganMs = fromMs;
  const near = during(run, { fromMs: fromMs - lookAheadMs, untilMs });
  for (const lost of lostSpansOf(near, node).toReversed()) {
    if (lost.untilMs <= beganMs) break;
    beganMs -= lengthOf([lost]);
  }
  return { fromMs: beganMs, untilMs };
}

/** The spans that a node's running clock does not count: each stall except for its beginning. */
function lostSpansOf(run: WatchedRun, node: NodeId): Span[] {
  const { cluster } = run;
  const countedMs = cluster.rules.runningClock ? countedStallMsFor(cluster) : tickMsFor(cluster.heartbeatMs);
  return stallsOf(run, node)
    .map(({ fromMs, untilMs }) => ({ fromMs: fromMs + countedMs, untilMs }))
    .filter(({ fromMs, untilMs }) => fromMs < untilMs);
}

/**
 * Whether the waiting node's own stalls count towards the gap. They do if its timeout keeps running during a
 * stall and only a shorter grace period follows. A timeout that is no longer than the grace period pauses
 * with the node.
 */
function countsOwnStalls(run: WatchedRun, atMs: number): boolean {
  const { rules, stallGraceMs } = run.cluster;
  return !rules.runningClock || stallGraceMs < timeoutAt(run, atMs);
}

/**
 * Returns the cause if the node was down at `atMs`, which makes it the slowest possible follower. Returns
 * null if it was up as far as the events show.
 */
function endOf(
  run: WatchedRun,
  id: NodeId,
  atMs: number,
): Pick<CandidateCause, 'cause' | 'thread' | 'words'> | null {
  const ended = lastUntil(
    run,
    atMs,
    ({ node, type }) => node === id && (type === 'crashed' || type === 'exited'),
  );
  if (ended === undefined) return null;
  const { incarnation } = ended;
  if (lastUntil(run, atMs, (event) => event.node === id && event.incarnation > incarnation) !== undefined)
    return null;
  const isCrashed = (event: KeptEvent): boolean =>
    event.type === 'crashed' && event.node === id && event.incarnation === incarnation;
  const cause = lastUntil(run, atMs, isCrashed) === undefined ? 'exited' : 'fault';
  return { cause, thread: id, words: `${id} was down` };
}

/** Returns a cause that explains the whole gap if the leader's thread exited during it. */
function exitOf(run: WatchedRun, leader: NodeId, heard: Span): CandidateCause[] {
  const ended = run.events.find(
    (event) =>
      event.node === leader &&
      (event.type === 'crashed' || (event.type === 'exited' && !event.planned)) &&
      event.atMs >= heard.fromMs &&
      event.atMs <= heard.untilMs,
  );
  if (ended === undefined) return [];
  const isCrashed = ended.type === 'crashed';
  return [
    {
      cause: isCrashed ? 'fault' : 'exited',
      thread: leader,
      forMs: lengthOf([heard]),
      sinceMs: ended.atMs,
      words: `the thread of ${leader} ${isCrashed ? 'was crashed by an injected fault' : 'had exited unexpectedly'}`,
    },
  ];
}

/**
 * These causes delay all threads of the process at once, so they count once. The others are summed over the
 * threads involved.
 */
const processWideCauses: ReadonlySet<DelayCause> = new Set(['throttled', 'steal', 'suspended']);
/**
 * The causes that are attributed to the host, unless injected contention uses the named resource. Null means
 * that contention cannot produce the cause.
 */
const hostCauses: Partial<Record<BlameCause, Resource | null>> = {
  suspended: 'all',
  throttled: 'processor',
  steal: null,
  runQueue: 'processor',
  flush: 'disk',
};

/**
 * These causes count only for the sender. At the receiver a message counts from its arrival, however late it
 * is handled.
 */
const senderOnlyCauses: ReadonlySet<DelayCause> = new Set(['flush', 'mailbox']);

const allDelayCauses: readonly DelayCause[] = [
  'suspended',
  'throttled',
  'steal',
  'runQueue',
  'garbageCollection',
  'eventLoop',
  'flush',
  'mailbox',
];

function delayCauses(delays: readonly ThreadDelays[], senders: readonly string[]): CandidateCause[] {
  return allDelayCauses.flatMap((cause) => {
    const involved = delays
      .filter(({ thread, ms }) => ms[cause] > 0 && (!senderOnlyCauses.has(cause) || senders.includes(thread)))
      .toSorted((a, b) => b.ms[cause] - a.ms[cause]);
    const [worst] = involved;
    if (worst === undefined) return [];
    const isShared = processWideCauses.has(cause);
    const sinces = involved.flatMap(({ sinceMs }) => (sinceMs === null ? [] : [sinceMs]));
    return [
      {
        cause,
        thread: isShared && !worst.ownCauses.includes(cause) ? null : worst.thread,
        forMs: isShared ? worst.ms[cause] : involved.reduce((sum, { ms }) => sum + ms[cause], 0),
        sinceMs: sinces.length > 0 ? Math.min(...sinces) : null,
        words: describeDelay(cause, worst, involved),
      },
    ];
  });
}

function describeDelay(cause: DelayCause, worst: ThreadDelays, involved: readonly ThreadDelays[]): string {
  const ms = inMs(worst.ms[cause]);
  const purpose = worst.injectedMs > 0 ? `, ${inMs(worst.injectedMs)} of it injected` : '';
  const isOwn = worst.ownCauses.includes(cause);
  switch (cause) {
    case 'suspended':
      return `${isOwn ? worst.thread : 'the whole process'} was suspended for ${ms}`;
    case 'throttled':
      return `the CPU quota${isOwn ? ` of ${worst.thread}` : ''} was exhausted for ${ms}`;
    case 'steal':
      return `the hypervisor stole ${ms} of CPU time`;
    case 'runQueue': {
      if (worst.unwrittenMs > worst.ms.runQueue / 2)
        return `${worst.thread} waited ${ms} for a disk write while threads were starved of CPU`;
      if (worst.behindMs > worst.ms.runQueue / 2)
        return `${worst.thread} waited ${ms} for another thread that was starved of CPU`;
      const others = involved
        .filter((delay) => delay !== worst && delay.ms.runQueue >= worst.ms.runQueue / 10)
        .map((delay) => `${delay.thread}'s thread ${inMs(delay.ms.runQueue)}`);
      const besides = others.length === 0 ? '' : `, ${listed(others)}`;
      return `${worst.thread}'s thread waited ${ms} for a CPU${besides}`;
    }
    case 'garbageCollection':
      return `${worst.thread} spent ${ms} on allocation and garbage collection${purpose}`;
    case 'eventLoop':
      return `the event loop of ${worst.thread} was blocked for ${ms}${purpose}`;
    case 'flush':
      return `${worst.thread} waited ${ms} for a disk flush`;
    case 'mailbox':
      return `messages to ${worst.thread} waited in its mailbox for ${ms}`;
  }
}

function verdict(run: WatchedRun, candidates: readonly CandidateCause[], { spans, prefix }: Silence): Blame {
  const { heartbeatMs } = run.cluster;
  const silentMs = lengthOf(spans);
  const beganMs = spans[0]?.fromMs ?? run.measured.fromMs;
  const tooLongMs = Math.max(0, silentMs - heartbeatMs);
  const since = (atMs: number): number => toMicrosecond(atMs - run.measured.fromMs);
  // Two threads can wait at the same time, so their sum can exceed the gap. The first cause that explains the
  // whole gap wins.
  const best = candidates.reduce<CandidateCause | null>(
    (most, cover) => (Math.min(cover.forMs, silentMs) > (most?.forMs ?? 0) ? cover : most),
    null,
  );
  if (best === null || best.forMs < minShare * tooLongMs) {
    const most = best === null ? 'no thread delay was observed' : `the largest delay is that ${best.words}`;
    const evidence = `${prefix}no cause explains a third of the ${inMs(tooLongMs)} by which the heartbeat was late: ${most}`;
    return { cause: 'unknown', thread: null, forMs: 0, sinceMs: since(beganMs), evidence, byHost: false };
  }
  const taken = hostCauses[best.cause];
  const byHost =
    taken !== undefined &&
    (taken === null || !run.taken.has(taken)) &&
    best.forMs > toleratedMs(run, beganMs) - heartbeatMs;
  return {
    cause: best.cause,
    thread: best.thread,
    forMs: toMicrosecond(Math.min(best.forMs, silentMs)),
    sinceMs: since(best.sinceMs ?? beganMs),
    evidence: `${prefix}during ${inMs(silentMs)} without contact, ${best.words}`,
    byHost,
  };
}
