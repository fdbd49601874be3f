/**
 * The adaptive election timeout T: how heartbeat gaps are measured and reported, when T rises and falls, and
 * how leases follow it.
 */
import test from 'ava';
import {
  isLeaderActive,
  isLeaderConfirmed,
  followerLeaseLeftMs,
  quorumLeaseEndMs,
} from '../../../src/raft/extensions/follower-lease.js';
import type { AppendEntries, GapReport, Message } from '../../../src/raft/messages.js';
import { canonicalKey, cloneState } from '../../../src/checks/exploration/state-copies.js';
import { candidate, follower, followerOf, leader, type TestNode } from '../harness.js';
import type { Outcome } from '../outcome.js';
import { isNear } from '../ranges.js';
import { configurationEntry, h, members, slot, stateOf, T, type Setup } from '../setup.js';

const maxMs = 1000;
const holdMs = 2000;
const halfLifeMs = 200;
const adaptive: Setup = {
  voters: ['n1', 'n2', 'n3', 'n4', 'n5'],
  options: { adaptiveTimeout: { minMs: T, maxMs, holdMs, halfLifeMs }, quorumPatience: 3 },
};
const leeway = slot / 8;

/**
 * The T that tolerates a gap: the heartbeat interval plus three times the gap's excess over that interval.
 */
const bridging = (gapMs: number): number => h + 3 * (gapMs - h);

function report({ timeoutMs = T, heardMs = 0, quorumMs = 0, ageMs = 0 } = {}): GapReport {
  return {
    electionTimeoutMs: timeoutMs,
    heard: { gapMs: heardMs, ageMs: heardMs === 0 ? 0 : ageMs },
    answered: { gapMs: quorumMs, ageMs: quorumMs === 0 ? 0 : ageMs },
  };
}

function newest(node: TestNode, to: string): AppendEntries {
  const message = node.effects
    .flatMap((effect): Message[] => (effect.type === 'send' ? [effect.message] : []))
    .findLast((sent) => sent.type === 'appendEntries' && sent.to === to);
  if (message?.type !== 'appendEntries') throw new Error(`nothing was sent to ${to}`);
  return message;
}

/** Each peer replies to the latest message sent to it. */
function receiveReplies(node: TestNode, peers: readonly string[], told: GapReport = report()): Outcome[] {
  return peers.map((peer) => node.peer(peer).repliesToAppend(newest(node, peer), { report: told }));
}

/** Runs heartbeat rounds for `forMs`. By default the replies report no gaps. */
function beat(node: TestNode, forMs: number, told: (() => GapReport) | null = report): Outcome[] {
  const outcomes: Outcome[] = [];
  const endMs = node.nowMs + forMs;
  while (node.nowMs < endMs && node.state.role === 'leader') {
    outcomes.push(node.fire('heartbeat'));
    if (told !== null) outcomes.push(...receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], told()));
  }
  return outcomes;
}

const changesIn = (outcomes: readonly Outcome[]): string[] =>
  outcomes.flatMap(({ events }) =>
    events.flatMap((event) => (event.type === 'timeoutChanged' ? [`${event.fromMs}→${event.toMs}`] : [])),
  );

test('with a fixed T, the leader sends no T and ignores reported gaps, and a follower ignores a received T', (t) => {
  const node = leader();
  const sent = newest(node, 'n2');
  t.is(sent.electionTimeoutMs, null);
  node.peer('n2').repliesToAppend(sent, { report: report({ timeoutMs: 900, heardMs: 80, quorumMs: 80 }) });
  t.is(node.state.timeoutMs, T);
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), node.nowMs + T);

  const other = followerOf('n2');
  const reply = other.peer('n2').appends({ timeoutMs: 900 }).message('appendEntriesReply');
  t.is(reply.report, null);
  t.is(followerLeaseLeftMs(other.state, other.time), T);
});

test('a follower adopts the leader’s T, clamped to its own bounds, and echoes it in its reply', (t) => {
  const node = followerOf('n2', adaptive);
  for (const [reportedMs, takenMs] of [
    [300, 300],
    [T - 1, T],
    [9999, maxMs],
    [200, 200],
  ] as const) {
    const reply = node.peer('n2').appends({ timeoutMs: reportedMs }).message('appendEntriesReply');
    t.is(node.state.timeoutMs, takenMs);
    t.is(reply.report?.electionTimeoutMs, takenMs);
    node.advance(1);
  }
});

test('a follower adopts T from an AppendEntries that fails the log check, but not from a stale leader', (t) => {
  const node = followerOf('n2', { ...adaptive, term: 2 });
  node.peer('n2').appends({ term: 2, timeoutMs: 300, prev: { term: 2, index: 7 } as never });
  t.is(node.state.timeoutMs, 300);
  node.peer('n3').appends({ term: 1, timeoutMs: 500 });
  t.is(node.state.timeoutMs, 300);
});

test('a reordered older message does not revert T; a new leader’s first message sets T regardless of its send time', (t) => {
  const node = followerOf('n2', adaptive);
  node.peer('n2').appends({ timeoutMs: 300, sentMs: 500 });
  node.peer('n2').appends({ timeoutMs: T, sentMs: 499 });
  t.is(node.state.timeoutMs, 300);
  node.peer('n3').appends({ term: 2, timeoutMs: 250, sentMs: 1 });
  t.is(node.state.timeoutMs, 250);
});

test('a heartbeat that raises T extends both the lease and the election timer to the new T', (t) => {
  const node = followerOf('n2', adaptive);
  node.advance(h);
  node.peer('n2').appends({ timeoutMs: 300, rank: 0 });
  t.is(followerLeaseLeftMs(node.state, node.time), 300);
  t.true(isNear(node.remainingMs('election'), 300 + leeway));
});

test('lowering T does not shorten a granted lease: the follower campaigns only after it expires', (t) => {
  const node = followerOf('n2', adaptive);
  node.peer('n2').appends({ timeoutMs: 500, rank: 0 });
  node.advance(h);
  node.peer('n2').appends({ timeoutMs: T, rank: 0 });
  t.is(followerLeaseLeftMs(node.state, node.time), 500 - h);
  t.false(node.fire('election').has('suspected'));
  t.is(followerLeaseLeftMs(node.state, node.time), 500 - h - T - leeway);
  t.true(node.fire('election').has('suspected'));
});

test('after a leader’s exit notice, its messages no longer change T', (t) => {
  const node = followerOf('n2', adaptive);
  node.exitOf('n2', { term: 1 });
  node.peer('n2').appends({ timeoutMs: 300 });
  t.is(node.state.timeoutMs, T);
});

test('the restart wait uses the minimum T, because a raised T is not persisted', (t) => {
  const node = follower({ ...adaptive, term: 3 });
  t.is(followerLeaseLeftMs(node.state, node.time), T);
});

test('a follower reports its longest heartbeat gap on the running clock, excluding its own stalls', (t) => {
  const node = followerOf('n2', adaptive);
  const heard = (): GapReport['heard'] | undefined =>
    node.peer('n2').appends().message('appendEntriesReply').report?.heard;
  node.advance(80);
  t.deepEqual(heard(), { gapMs: 80, ageMs: 0 });
  node.advance(300, 10);
  t.deepEqual(heard(), { gapMs: 80, ageMs: 300 });
  node.advance(90);
  t.deepEqual(heard(), { gapMs: 90, ageMs: 0 });
});

test('a gap is reported for a limited time, whether or not a reply was delivered', (t) => {
  const node = followerOf('n2', adaptive);
  node.advance(80);
  node.peer('n2').appends();
  for (let ms = 0; ms < holdMs; ms += h) {
    node.advance(h);
    node.peer('n2').appends();
  }
  const report1 = node.peer('n2').appends().message('appendEntriesReply').report;
  t.deepEqual(report1?.heard, { gapMs: 80, ageMs: holdMs });
  node.advance(halfLifeMs, 1);
  // The minimum T already tolerates half of this gap.
  const report2 = node.peer('n2').appends().message('appendEntriesReply').report;
  t.deepEqual(report2?.heard, { gapMs: 0, ageMs: 0 });
});

test('a gap is not reported if the minimum T tolerates it, or if even the maximum T would not', (t) => {
  const node = followerOf('n2', adaptive);
  const gapMs = (silentMs: number): number | undefined => {
    node.advance(silentMs);
    return node.peer('n2').appends().message('appendEntriesReply').report?.heard.gapMs;
  };
  const bridged = (T - h) / 3 + h;
  t.is(gapMs(bridged), 0);
  t.is(gapMs(maxMs + 1), 0);
  t.true(isNear(gapMs(bridged + 1) ?? 0, bridged + 1));
});

test('a follower that times out and then hears the same leader in the same term reports the whole gap', (t) => {
  const node = followerOf('n2', adaptive);
  node.fire('election');
  t.is(node.state.leaderId, null);
  node.advance(150);
  const reply = node.peer('n2').appends().message('appendEntriesReply');
  t.true(Math.abs((reply.report?.heard.gapMs ?? 0) - (T + 150)) < T);
  t.true((reply.report?.heard.gapMs ?? 0) >= T + 150);
});

test('the failover time before a new leader is not reported as a gap', (t) => {
  const node = followerOf('n2', adaptive);
  node.advance(180);
  const reply = node.peer('n3').appends({ term: 2 }).message('appendEntriesReply');
  t.is(reply.report?.heard.gapMs, 0);
});

test('a heartbeat that the election timer finds in the mailbox ends a gap like any other heartbeat', (t) => {
  const node = followerOf('n2', adaptive);
  node.advance(95);
  const waiting = node.time;
  node.fire('election', waiting);
  t.is(node.peer('n2').appends({}, waiting).message('appendEntriesReply').report?.heard.gapMs, 95);
});

test('a gap reported by a quorum of five raises T and triggers a heartbeat; a gap reported by two does not', (t) => {
  const node = leader(adaptive);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  node.fire('heartbeat');
  const [first, second, third, fourth] = receiveReplies(
    node,
    ['n2', 'n3', 'n4', 'n5'],
    report({ heardMs: 80 }),
  );
  t.deepEqual(changesIn([first, second].flatMap((outcome) => outcome ?? [])), []);
  t.is(node.state.timeoutMs, bridging(80));
  t.like(third?.event('timeoutChanged'), { fromMs: T, toMs: bridging(80), gapMs: 80 });
  t.deepEqual(
    third
      ?.all('appendEntries')
      .map(({ to, entries, electionTimeoutMs }) => [to, entries.length, electionTimeoutMs]),
    ['n2', 'n3', 'n4', 'n5'].map((to) => [to, 0, bridging(80)]),
  );
  t.deepEqual(fourth?.all('appendEntries'), [], 'told once');
});

test('each node contributes its longest gap, and T covers the shortest of the three longest', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  for (const [peer, heardMs] of [
    ['n2', 300],
    ['n3', 90],
    ['n4', 70],
    ['n5', 50],
  ] as const) {
    receiveReplies(node, [peer], report({ heardMs }));
  }
  t.is(node.state.timeoutMs, bridging(70));
});

test('T stays within its bounds and rises by at least a quarter', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4'], report({ heardMs: 50 }));
  t.is(node.state.timeoutMs, T * 1.25, 'more than the 110 that 50 asks for');
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4'], report({ timeoutMs: T * 1.25, heardMs: 900 }));
  t.is(node.state.timeoutMs, maxMs);
});

test('pitfall 22: in a joint configuration a gap needs a quorum of both halves, and a learner’s gap never counts', (t) => {
  const joint = members(['n1', 'n2', 'n3'], ['n1', 'n4', 'n5'], ['n6']);
  const { options } = adaptive;
  const node = leader({ options: options ?? {}, entries: [configurationEntry(1, 1, joint)], term: 1 });
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n6'], report({ heardMs: 80 }));
  t.is(node.state.timeoutMs, T);
  receiveReplies(node, ['n4', 'n5'], report({ heardMs: 60 }));
  t.is(node.state.timeoutMs, bridging(60));
});

test('lease: while T rises, the leader lease lasts only as long as a quorum has granted', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  const sentMs = node.nowMs;
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ heardMs: 80 }));
  const toMs = node.state.timeoutMs;
  t.is(toMs, bridging(80));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), sentMs + T, 'sent, without a reply');
  receiveReplies(node, ['n2'], report({ timeoutMs: toMs, heardMs: 80 }));
  t.is(
    quorumLeaseEndMs(node.state, node.time, 'nowMs'),
    sentMs + T,
    'replies from two of five, itself included',
  );
  t.true(isLeaderActive(node.state, { nowMs: 0, runningMs: node.runningMs + T - 1 }));
  t.false(isLeaderActive(node.state, { nowMs: 0, runningMs: node.runningMs + T }));
  t.false(isLeaderConfirmed(node.state, { nowMs: node.nowMs + T, runningMs: 0 }));
  receiveReplies(node, ['n3'], report({ timeoutMs: toMs, heardMs: 80 }));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), sentMs + toMs, 'replies from a quorum');
  t.true(isLeaderActive(node.state, { nowMs: 0, runningMs: node.runningMs + toMs - 1 }));
});

test('lease: the leader uses the T that a follower echoed, even if it sent a higher one, clamped to the bounds', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  const sentMs = node.nowMs;
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ heardMs: 80 }));
  receiveReplies(node, ['n2', 'n3', 'n4'], report({ timeoutMs: 150 }));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), sentMs + 150);
  receiveReplies(node, ['n2', 'n3', 'n4'], report({ timeoutMs: 1e9 }));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), sentMs + maxMs);
});

test('lease: a reordered older reply does not extend the lease', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  const older = newest(node, 'n2');
  node.fire('heartbeat');
  const sentMs = node.nowMs;
  receiveReplies(node, ['n2', 'n3', 'n4']);
  for (const peer of ['n2', 'n3', 'n4']) {
    node.peer(peer).repliesToAppend(older, { report: report({ timeoutMs: 400 }) });
  }
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), sentMs + T);
});

test('a peer’s last contact never moves backward on either clock', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  const sent = newest(node, 'n2');
  receiveReplies(node, ['n2']);
  node.advance(5);
  node
    .peer('n2')
    .repliesToAppend({ ...sent, sent: { nowMs: node.nowMs, runningMs: 1 } }, { report: report() });
  t.deepEqual(node.state.leadership?.peers[0]?.contact, { ...sent.sent, nowMs: node.nowMs });
});

test('pitfall 10: with an adaptive T and no quorum contact, a leader loses its lease after T and steps down after 3 T', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ heardMs: 80 }));
  const sinceMs = node.runningMs;
  const toMs = node.state.timeoutMs;
  // The heartbeat with the new T and all later ones are lost.
  t.false(node.fire('quorumCheck').has('steppedDown'));
  node.advance(T);
  t.false(isLeaderActive(node.state, node.time));
  t.false(isLeaderConfirmed(node.state, node.time));
  while (node.state.role === 'leader') node.fire('quorumCheck');
  t.true(isNear(node.runningMs - sinceMs, T + 2 * toMs));
});

test('replies that arrive within 3 T keep the leader in place and raise T', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  const sent = newest(node, 'n2');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  t.true(isNear(node.remainingMs('quorumCheck'), T - h));
  while (node.runningMs < sent.sent.runningMs + 2.5 * T) node.fire('heartbeat');
  t.false(node.fire('quorumCheck').has('steppedDown'));
  receiveReplies(node, ['n2', 'n3']);
  t.is(node.state.role, 'leader');
  t.true(node.state.timeoutMs >= bridging(2.5 * T));
});

test('a leader without a quorum reply for T yields to any candidate', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  node.advance(T);
  const outcome = node.peer('n2').asksPreVote();
  t.is(outcome.event('steppedDown').reason, 'quorumLost');
  t.true(outcome.message('preVoteReply').granted);
});

test('T falls as gaps decay, by at least a quarter or to the minimum, and never below the minimum', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  let seenMs = node.nowMs;
  const told = (): GapReport =>
    report({ timeoutMs: node.state.timeoutMs, heardMs: 200, ageMs: node.nowMs - seenMs });
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], told());
  seenMs = node.nowMs;
  const raisedMs = bridging(200);
  t.is(node.state.timeoutMs, raisedMs);
  t.deepEqual(changesIn(beat(node, holdMs - h, told)), []);
  const changes = changesIn(beat(node, 4 * halfLifeMs, told)).map((change) => change.split('→').map(Number));
  t.is(node.state.timeoutMs, T);
  t.true(changes.length > 2);
  for (const [from = 0, to = 0] of changes) t.true(to === T || to <= 0.75 * from, `${from}→${to}`);
});

test('lease: when T falls, the leader lease follows the latest contact’s T, and the quorum check is due earlier', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ heardMs: 300 }));
  const raisedMs = node.state.timeoutMs;
  beat(node, halfLifeMs, () => report({ timeoutMs: raisedMs, heardMs: 300 }));
  node.fire('quorumCheck');
  node.fire('heartbeat');
  // A quorum reports that the gap has fully decayed.
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ timeoutMs: raisedMs }));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), node.nowMs + raisedMs);
  t.is(node.state.timeoutMs, T);
  t.is(node.remainingMs('quorumCheck'), 3 * T);
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ timeoutMs: T }));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), node.nowMs + T);
});

test('lowering T does not postpone a quorum check that is already due', (t) => {
  const node = leader(adaptive);
  node.fire('heartbeat');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5'], report({ heardMs: 300 }));
  beat(node, halfLifeMs, () => report({ timeoutMs: node.state.timeoutMs, heardMs: 300 }));
  const { generation } = node.timer('quorumCheck');
  // The leader stalls until every gap has decayed. Its timers may then fire in any order.
  node.advance(holdMs + 9 * halfLifeMs);
  t.is(node.fire('heartbeat').event('timeoutChanged').toMs, T);
  t.is(node.expire('quorumCheck', generation).event('steppedDown').reason, 'quorumLost');
});

test('a leader measures gaps in quorum contact, not in contact with a single peer', (t) => {
  const node = leader(adaptive);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  node.fire('heartbeat');
  receiveReplies(node, ['n2']);
  node.advance(90 - h);
  const [outcome] = receiveReplies(node, ['n3']);
  // The first heartbeat was acknowledged. The previous quorum contact was the election.
  t.like(outcome?.event('timeoutChanged'), { toMs: bridging(90), gapMs: 90, seenBy: node.state.id });
});

test('a leader’s own stall does not count as a gap in quorum contact', (t) => {
  const node = leader(adaptive);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  node.fire('heartbeat');
  node.advance(300, 5);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  t.is(node.state.timeoutMs, T);
});

test('a leader deposed during a stall reports the gap to the next leader, which weighs it like a quorum’s report', (t) => {
  const old = leader(adaptive);
  receiveReplies(old, ['n2', 'n3', 'n4', 'n5']);
  old.advance(240, 5);
  const told = old.peer('n2').appends({ term: 9 }).message('appendEntriesReply').report;
  t.deepEqual(told?.answered, { gapMs: 240, ageMs: 0 });

  const node = leader(adaptive);
  node.fire('heartbeat');
  const [outcome] = receiveReplies(node, ['n4'], told ?? report());
  t.like(outcome?.event('timeoutChanged'), { toMs: bridging(240), gapMs: 240, seenBy: 'n4' });
});

test('a deposed leader’s gap report carries its age, and decays from when the gap was observed', (t) => {
  const node = leader(adaptive);
  const told = (ageMs: number): GapReport =>
    report({ timeoutMs: node.state.timeoutMs, quorumMs: 240, ageMs });
  node.fire('heartbeat');
  receiveReplies(node, ['n4'], told(holdMs));
  t.is(node.state.timeoutMs, bridging(240));
  const sinceMs = node.nowMs;
  beat(node, 3 * halfLifeMs, () => told(holdMs + node.nowMs - sinceMs));
  t.is(node.state.timeoutMs, T);
});

test('a deposed leader reports no gap if it would have stepped down anyway', (t) => {
  const old = leader(adaptive);
  receiveReplies(old, ['n2', 'n3', 'n4', 'n5']);
  old.advance(T);
  const told = old.peer('n2').appends({ term: 9 }).message('appendEntriesReply').report;
  t.is(told?.answered.gapMs, 0);
});

test('replies that arrive after the leader stepped down for lack of them count as delayed, not lost', (t) => {
  const node = leader(adaptive);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  const sinceMs = node.runningMs;
  node.fire('heartbeat');
  const sent = newest(node, 'n2');
  while (node.state.role === 'leader') node.fire('quorumCheck');
  node.advance(50);
  const late = (peer: string): void =>
    void node.peer(peer).repliesToAppend(sent, { term: 2, report: report() });
  late('n2');
  late('n2');
  const before = node.peer('n5').appends({ term: 9 }).message('appendEntriesReply').report;
  t.is(before?.answered.gapMs, 0, 'it takes a quorum');
  late('n3');
  const after = node.peer('n5').appends({ term: 9 }).message('appendEntriesReply').report;
  t.is(after?.answered.gapMs, node.runningMs - sinceMs);
});

test('late replies that are duplicates or from another term report no gap', (t) => {
  const node = leader(adaptive);
  const first = newest(node, 'n2');
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  node.advance(h);
  while (node.state.role === 'leader') node.fire('quorumCheck');
  for (const peer of ['n2', 'n3', 'n4']) {
    node.peer(peer).repliesToAppend(first, { report: report() });
    node
      .peer(peer)
      .repliesToAppend({ ...first, term: 0 as never, sent: node.time }, { term: 1, report: report() });
  }
  t.is(node.peer('n5').appends({ term: 9 }).message('appendEntriesReply').report?.answered.gapMs, 0);
});

test('a new leader keeps its current T, sends it immediately, and lowers it if no node reports a gap', (t) => {
  const node = followerOf('n5', adaptive);
  node.peer('n5').appends({ timeoutMs: 400 });
  node.stand();
  node.peer('n2').repliesToVote();
  const outcome = node.peer('n3').repliesToVote();
  t.is(node.state.role, 'leader');
  t.true(outcome.all('appendEntries').every(({ electionTimeoutMs }) => electionTimeoutMs === 400));
  // The leader waits this long for a quorum, but votes grant no lease, so its leader lease uses the minimum T
  // (pitfall 18).
  t.is(quorumLeaseEndMs(node.state, node.time, 'runningMs'), node.time.runningMs + 400);
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), node.nowMs + T);
  t.is(node.remainingMs('quorumCheck'), 400);
  const sinceMs = node.nowMs;
  const told = (): GapReport => report({ timeoutMs: node.state.timeoutMs });
  const changes = changesIn(beat(node, halfLifeMs, told));
  t.true(changes.length > 0 && node.state.timeoutMs >= 200, changes.join());
  beat(node, halfLifeMs, told);
  t.is(node.state.timeoutMs, T);
  t.true(node.nowMs - sinceMs <= 2 * halfLifeMs + h);
});

test('a re-elected leader starts with a T that covers the gap that deposed it', (t) => {
  const node = leader(adaptive);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  node.advance(240, 5);
  node.peer('n2').appends({ term: 9 });
  node.stand();
  for (const peer of ['n2', 'n3']) node.peer(peer).repliesToVote();
  t.is(node.state.role, 'leader');
  t.is(newest(node, 'n2').electionTimeoutMs, bridging(240));
  t.is(quorumLeaseEndMs(node.state, node.time, 'nowMs'), node.nowMs + T, 'nobody has promised more yet');
});

test('a leader counts gaps that it observed as a follower: two of three are a quorum without the previous leader', (t) => {
  const node = followerOf('n2', { ...adaptive, voters: ['n1', 'n2', 'n3'] });
  node.advance(90);
  node.peer('n2').appends();
  node.stand();
  node.peer('n3').repliesToVote();
  t.is(node.state.role, 'leader');
  receiveReplies(node, ['n3'], report({ heardMs: 60 }));
  t.is(node.state.timeoutMs, bridging(60));
});

test('the current T applies to every timeout derived from T', (t) => {
  const node = followerOf('n2', adaptive);
  node.peer('n2').appends({ timeoutMs: 400 });
  node.advance(300);
  t.false(node.peer('n2').appends({ timeoutMs: 400 }).has('heartbeatNearMiss'), '75 % of T');
  node.advance(320);
  t.is(node.peer('n2').appends({ timeoutMs: 400 }).event('heartbeatNearMiss').share, 0.8);
  const waitMs = node.remainingMs('election');
  t.true(waitMs >= 400 && waitMs <= 450);
});

test('a state copy shares no gap records, and decayed gaps do not affect state equality', (t) => {
  const state = stateOf(adaptive);
  const copy = cloneState(state);
  if (copy.gaps !== null) copy.gaps.heard = { gapMs: 90, atMs: 0 };
  t.is(state.gaps?.heard.gapMs, 0);
  const at = (nowMs: number): string => canonicalKey(copy, { nowMs, runningMs: nowMs });
  const bare = (nowMs: number): string => canonicalKey(state, { nowMs, runningMs: nowMs });
  t.not(at(holdMs), bare(holdMs));
  t.is(at(holdMs + 2 * halfLifeMs), bare(holdMs + 2 * halfLifeMs));
});

test('a leader that gets replies from less than a quorum records no gap', (t) => {
  const node = leader(adaptive);
  receiveReplies(node, ['n2', 'n3', 'n4', 'n5']);
  for (let beats = 1; beats * h < T; beats += 1) {
    node.fire('heartbeat');
    receiveReplies(node, ['n2']);
  }
  t.is(node.state.timeoutMs, T);
  t.is(node.state.gaps?.quorum.gapMs, 0);
});

test('a reported gap raises T only while it is recent', (t) => {
  const timeouts = [0, holdMs + 20 * halfLifeMs].map((ageMs) => {
    const node = leader(adaptive);
    beat(node, 2 * h, () => report({ heardMs: T, ageMs }));
    return node.state.timeoutMs;
  });
  t.deepEqual(timeouts, [bridging(T), T]);
});

test('a slow vote raises the T of the new leader, but its own stall during the vote does not', (t) => {
  const isRaised = [3 * T, 0].map((runningMs) => {
    const node = candidate(adaptive);
    node.advance(3 * T, runningMs);
    for (const peer of ['n2', 'n3']) node.peer(peer).repliesToVote();
    t.is(node.state.role, 'leader');
    return node.state.timeoutMs > T;
  });
  t.deepEqual(isRaised, [true, false]);
});
