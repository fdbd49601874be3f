/** Copies and canonical forms of a node's state, for the model checker. */
import type { RaftLog } from '../../raft/log.js';
import type { NodeId } from '../../raft/brands.js';
import { decayedGapMs } from '../../raft/extensions/gaps.js';
import type { Gaps, Leadership, MembershipChange, OpenRound, RaftState } from '../../raft/state.js';
import { timerNames } from '../../raft/inputs.js';
import { longestTimeout } from '../../raft/options.js';
import { noPeak, type Peak } from '../../raft/extensions/peak.js';
import type { Time } from '../../raft/time.js';

/** A deep copy that shares nothing mutable; entries, configurations and options are immutable and shared. */
export function cloneState(state: RaftState): RaftState {
  return {
    ...state,
    log: cloneLog(state.log),
    receipt: state.receipt === null ? null : { ...state.receipt },
    storedLease: { ...state.storedLease },
    staleCandidates: state.staleCandidates.map((each) => ({ ...each })),
    delay: { ...state.delay },
    responsive: [...state.responsive],
    roundTrips: state.roundTrips.map((peer) => ({ ...peer })),
    gaps: state.gaps === null ? null : { ...state.gaps },
    round: state.round === null ? null : cloneRound(state.round),
    leadership: state.leadership === null ? null : cloneLeadership(state.leadership),
    timers: cloneTimers(state.timers),
    random: { ...state.random },
  };
}

/**
 * Returns a copy of the state without the differences that cannot affect the node's behavior. Times become
 * relative to `time`, ages are capped at the maximum election timeout, decayed gaps are dropped, counters and
 * the random generator are reset, and sets are sorted. Valid only with zero jitter, where the generator has
 * no effect, and with synchronized clocks.
 */
export function normalizeState(state: RaftState, time: Time): RaftState {
  const limitMs = longestTimeout(state.options);
  const age = (at: Time): Time => ageOf(at, time, limitMs);
  const copy = cloneState(state);
  copy.contact = state.contact === null ? null : age(state.contact);
  // The model has no stalls, so each heartbeat counts from its arrival.
  copy.datedContact = null;
  copy.followerLeaseUntilMs = Math.max(0, state.followerLeaseUntilMs - time.nowMs);
  copy.failedRounds = 0;
  // The model's state machines never lag.
  copy.missedIndex = 0;
  copy.yieldsLeadership = true;
  // Measurements only shift timers, so the model has short links.
  copy.unfit = null;
  copy.roundTrips = [];
  copy.roundTripMs = null;
  copy.yieldedTo = state.yieldedTo.toSorted(compare);
  copy.responsive.sort(compare);
  copy.nextEventId = 1;
  Object.assign(copy.random, { a: 0, b: 0, c: 0, counter: 0 });
  for (const name of timerNames) {
    const timer = copy.timers[name];
    const nowMs = timer.clock === 'now' ? time.nowMs : time.runningMs;
    timer.deadlineMs = timer.armed ? Math.max(0, timer.deadlineMs - nowMs) : 0;
    timer.clock = 'running';
    timer.generation = 0;
    timer.delayMs = 0;
  }
  if (copy.gaps !== null) normalizeGaps(copy, copy.gaps, time);
  if (copy.round !== null) copy.round = normalizeRound(copy.round);
  if (copy.transfer !== null) {
    copy.transfer = { ...copy.transfer, deadlineMs: copy.transfer.deadlineMs - time.runningMs };
  }
  if (copy.leadership !== null) {
    const { peers, change, ...rest } = copy.leadership;
    copy.leadership = {
      ...rest,
      since: age(rest.since),
      surveyAge: 0,
      commitMs: 0,
      isByTransfer: false,
      settledSinceMs: 0,
      refusedMs: Infinity,
      pending: rest.pending.map((proposal) => ({ ...proposal, atMs: 0 })),
      // Keeping this would make every instant of 10 election timeouts a distinct state. Its only effect is a
      // step-down, which a lost quorum already covers.
      stuck: null,
      replied: rest.replied === null ? null : rest.replied.toSorted(),
      change: change === null ? null : changeSince(change, time),
      peers: peers
        .map((peer) => ({
          ...peer,
          contact: peer.contact === null ? null : age(peer.contact),
          lastReply: peer.lastReply === null ? null : age(peer.lastReply),
          heard: peakSince(state, peer.heard, time),
          inFlight: peer.inFlight.map((batch) => ({
            ...batch,
            sentMs: Math.max(-limitMs, batch.sentMs - time.nowMs),
          })),
          // Entries are resent at the earliest possible time.
          repliedInMs: 0,
          readySinceMs: peer.readySinceMs === null ? null : peer.readySinceMs - time.nowMs,
          timedOutTransfers: null,
          isResending: false,
          heartbeatsAnswered: 0,
          // This time only makes the leader drop replies, which message loss already covers.
          added: peer.added === null ? null : { ...peer.added, nowMs: Number.NEGATIVE_INFINITY },
          removedUntilMs: peer.removedUntilMs === null ? null : Math.max(0, peer.removedUntilMs - time.nowMs),
        }))
        .toSorted((a, b) => compare(a.id, b.id)),
    };
  }
  return copy;
}

/**
 * Returns a key that is equal exactly for states that behave the same when normalized at the same time.
 * Options are not included.
 */
export function canonicalKey(state: RaftState, time: Time): string {
  const { options: _options, ...rest } = normalizeState(state, time);
  return JSON.stringify(rest);
}

/** Returns `at` relative to `time`, with its age capped at `limitMs`. */
export function ageOf(at: Time, time: Time, limitMs: number): Time {
  return {
    nowMs: Math.max(-limitMs, at.nowMs - time.nowMs),
    runningMs: Math.max(-limitMs, at.runningMs - time.runningMs),
  };
}

function normalizeGaps(state: RaftState, gaps: Gaps, time: Time): void {
  const limitMs = longestTimeout(state.options);
  gaps.heard = peakSince(state, gaps.heard, time);
  gaps.quorum = peakSince(state, gaps.quorum, time);
  if (gaps.quorum === noPeak) gaps.quorumSeenBy = null;
  gaps.adoptedMs = Math.max(-limitMs, gaps.adoptedMs - time.nowMs);
  const { openGap } = gaps;
  if (openGap === null) return;
  const sinceMs = openGap.sinceMs - time.runningMs;
  // A gap this long exceeds the maximum election timeout and would be ignored anyway.
  gaps.openGap = sinceMs <= -limitMs ? null : { ...openGap, sinceMs };
}

function peakSince(state: RaftState, peak: Peak, time: Time): Peak {
  return decayedGapMs(state, peak, time) === 0 ? noPeak : { gapMs: peak.gapMs, atMs: peak.atMs - time.nowMs };
}

function changeSince(change: MembershipChange, { runningMs }: Time): MembershipChange {
  const { catchUp } = change;
  if (catchUp === null) return change;
  const { sinceMs, doneMs, behind } = catchUp;
  return {
    ...change,
    catchUp: {
      ...catchUp,
      sinceMs: sinceMs - runningMs,
      doneMs: doneMs === null ? null : doneMs - runningMs,
      behind: behind.map((each) => ({ ...each, sinceMs: each.sinceMs - runningMs })),
    },
  };
}

function normalizeRound(round: OpenRound): OpenRound {
  round.ballot.granted.sort(compare);
  round.ballot.refused.sort(compare);
  return { ...round, asked: { nowMs: 0, runningMs: 0 } };
}

function cloneLog({ base, entries, configurations }: RaftLog): RaftLog {
  return { base, entries: [...entries], configurations: [...configurations] };
}

function cloneRound(round: OpenRound): OpenRound {
  const { configuration, granted, refused } = round.ballot;
  return {
    ...round,
    ballot: { configuration, granted: [...granted], refused: [...refused] },
  };
}

function cloneLeadership(leadership: Leadership): Leadership {
  return {
    ...leadership,
    peers: leadership.peers.map((peer) => ({
      ...peer,
      receipt: peer.receipt === null ? null : { ...peer.receipt },
    })),
    replied: leadership.replied === null ? null : [...leadership.replied],
    pending: [...leadership.pending],
    reads: [...leadership.reads],
  };
}

function cloneTimers(timers: RaftState['timers']): RaftState['timers'] {
  const copy = { ...timers };
  for (const name of timerNames) copy[name] = { ...timers[name] };
  return copy;
}

function compare(a: NodeId, b: NodeId): number {
  return a < b ? -1 : Number(a > b);
}
