/** The rules that model other implementations, alone and beside the standard rules. */
import test from 'ava';
import { designs } from '../../src/base/options/designs.js';
import { asNodeId } from '../../src/raft/brands.js';
import { heartbeatWhileWritingLimitMs } from '../../src/raft/extensions/disks.js';
import { stepWhileWriting } from '../../src/raft/step.js';
import { unfitRecord } from './extensions/unfit-record.js';
import { candidate, follower, followerOf, leader, type TestNode } from './harness.js';
import { Outcome } from './outcome.js';
import { at, h, R, T, type Setup } from './setup.js';

const hashicorp = { rules: designs.hashicorp.rules };
const leaseOnly = { rules: designs['lease-only'].rules };
const adaptiveTimeout = { minMs: T, maxMs: 20 * T, holdMs: 100 * T, halfLifeMs: 100 * T };

function isWholeTimeout(ms: number): boolean {
  return ms >= T && ms <= T + R;
}

/** A follower whose repeating timer expires `agoMs` after a heartbeat. It has no lease, which could hide an early timeout. */
function heardBeforeExpiry(agoMs: number): TestNode {
  const node = followerOf('n2', { rules: { repeatingTimer: true, lease: false } });
  node.advance(node.remainingMs('election') - agoMs);
  node.peer('n2').appends();
  return node;
}

test('rule repeatingTimer: a heartbeat of the followed leader leaves the timer alone', (t) => {
  const node = followerOf('n2', hashicorp);
  node.advance(h);
  t.deepEqual(node.peer('n2').appends().timers, []);
});

test('rule repeatingTimer: a follower campaigns at the first expiry that finds no heartbeat within T', (t) => {
  t.is(heardBeforeExpiry(T).fire('election').event('suspected').timeoutMs, T);
  const node = heardBeforeExpiry(T - 1);
  t.deepEqual(node.fire('election').events, []);
  t.is(node.fire('election').all('preVoteRequest').length, 2);
});

test('rule repeatingTimer: the stall grace does not cut a period short', (t) => {
  const node = heardBeforeExpiry(60);
  node.fire('election');
  t.true(isWholeTimeout(node.remainingMs('election')));
});

test('rule repeatingTimer: a follower that was stalled itself waits for another period', (t) => {
  const node = heardBeforeExpiry(h);
  node.advance(5 * T, 1);
  t.deepEqual(node.fire('election').events, []);
  t.true(isWholeTimeout(node.remainingMs('election')));
});

test('rule repeatingTimer: a heartbeat in the mailbox counts, and the next period starts at the expiry', (t) => {
  const node = followerOf('n2', hashicorp);
  node.advance(node.remainingMs('election') - (T - 1));
  t.false(node.fire('election', node.time).has('suspected'));
  t.true(isWholeTimeout(node.remainingMs('election')));
});

test('rule repeatingTimer: the first heartbeat of a leader ends the long wait of an unfit node', (t) => {
  const node = leader({ rules: { repeatingTimer: true } });
  node.fire('quorumCheck');
  Object.assign(node.state.unfit ?? {}, { failures: 4 });
  node.fire('election');
  t.true(node.remainingMs('election') > 10 * T);
  node.peer('n2').appends({ term: 2 });
  t.true(isWholeTimeout(node.remainingMs('election')));
});

test('rule repeatingTimer: a follower does not wait for another period after an exit notice', (t) => {
  const node = followerOf('n2', { rules: { repeatingTimer: true }, options: { stallGraceMs: 0 } });
  node.exitOf('n2', { term: 1 });
  t.true(node.fire('election').has('roundOpened'));
});

for (const phase of ['preVote', 'vote'] as const) {
  test(`rule leaseUntilTimeout: a voter refuses a ${phase} until its own timer has fired`, (t) => {
    const node = followerOf('n2', leaseOnly);
    node.advance(T);
    t.like(node.peer('n3').asks(phase).event('voteRefused'), {
      reason: 'leaseLive',
      followerLeaseLeftMs: null,
    });
    node.fire('election');
    t.true(node.peer('n3').asks(phase).has('voteGranted'));
  });

  test(`rule leaseUntilTimeout: a learner that has missed its promotion grants a ${phase} after T`, (t) => {
    const node = followerOf('n2', { ...hashicorp, voters: ['n2', 'n3'], learners: ['n1'] });
    const request = { lastLog: at(1, 3) };
    node.advance(T - 1);
    t.is(node.peer('n3').asks(phase, request).event('voteRefused').followerLeaseLeftMs, 1);
    node.advance(1);
    t.true(node.peer('n3').asks(phase, request).has('voteGranted'));
  });
}

test('rule leaseUntilTimeout: an expiry of a repeating timer that finds a heartbeat keeps the lease', (t) => {
  const node = followerOf('n2', hashicorp);
  node.advance(T - 1);
  node.peer('n2').appends();
  node.fire('election');
  node.advance(T);
  t.is(node.peer('n3').asksPreVote().message('preVoteReply').reason, 'leaseLive');
});

test('rule leaseUntilTimeout: a transfer token releases the lease', (t) => {
  const node = followerOf('n2', leaseOnly);
  const token = { leaderId: asNodeId('n2'), term: node.state.currentTerm, counter: 1 };
  t.true(node.peer('n3').asksVote({ token }).has('voteGranted'));
});

test('rule leaseUntilTimeout: the timer that a vote restarts holds no lease', (t) => {
  const node = followerOf('n2', leaseOnly);
  node.fire('election');
  node.peer('n3').asksVote();
  t.true(node.peer('n3').asksPreVote().has('voteGranted'));
});

test('rule leaseUntilTimeout does nothing without the rule lease', (t) => {
  const node = followerOf('n2', { rules: { leaseUntilTimeout: true, lease: false } });
  t.true(node.peer('n3').asksVote().has('voteGranted'));
});

test('rule preVoteRetry: a new round follows a pre-vote timeout at once, and ignores late grants', (t) => {
  const node = follower(hashicorp);
  node.fire('election');
  const late = node.peer('n2').preVoteReply();
  const outcome = node.fire('preVote');
  t.like(outcome.event('roundLost'), { reason: 'timedOut', retryInMs: 0 });
  t.is(outcome.all('preVoteRequest').length, 2);
  t.deepEqual(node.receive(late).effects, []);
  node.fire('preVote');
  t.true(isWholeTimeout(node.remainingMs('preVote')));
});

for (const [cause, refusing] of [
  ['a timeout', []],
  ['a split vote', ['n2']],
  ['a lost vote', ['n2', 'n3']],
] as const) {
  test(`rule preVoteRetry: after ${cause}, a candidate starts a pre-vote and keeps its term`, (t) => {
    const node = candidate({
      rules: { preVoteRetry: true, stepDownOnVoteTimeout: false, retryWait: refusing.length > 0 },
    });
    for (const id of refusing) node.peer(id).repliesToVote({ reason: 'votedForAnother' });
    t.is(node.fire('vote').all('preVoteRequest').length, 2);
    t.like(node.state, { role: 'follower', currentTerm: 1 });
  });
}

test('rule preVoteRetry: with stepDownOnVoteTimeout, a candidate first waits for another timeout', (t) => {
  const node = candidate(leaseOnly);
  t.deepEqual(node.fire('vote').sent, []);
  t.true(isWholeTimeout(node.remainingMs('election')));
});

test('rule preVoteRetry does nothing without the rule preVote', (t) => {
  const node = candidate({ rules: { ...hashicorp.rules, preVote: false } });
  t.is(node.fire('vote').all('voteRequest').length, 2);
});

test('rule preVoteRetry: with an adaptive timeout, rounds grow if their replies are late', (t) => {
  const node = follower({ rules: { preVoteRetry: true }, options: { adaptiveTimeout } });
  node.fire('election');
  const late = node.peer('n2').preVoteReply();
  node.fire('preVote');
  node.receive(late);
  node.fire('preVote');
  t.true(node.remainingMs('preVote') > 5 * T);
});

test('rule preVoteRetry: a pre-vote prompts no heartbeat', (t) => {
  t.deepEqual(leader(hashicorp).peer('n2').asksPreVote().all('appendEntries'), []);
});

test('rule preVoteRetry: one slow voter does not lengthen a vote', (t) => {
  const node = follower(hashicorp);
  node.fire('election');
  node.receive({ ...node.peer('n2').preVoteReply(), writeMs: 5 * T });
  t.true(isWholeTimeout(node.remainingMs('vote')));
});

function plainLeader(options: Setup['options'] = {}): TestNode {
  return leader({ rules: { plainQuorumCheck: true }, options });
}

/** Sends the next heartbeat, to which a quorum replies at once. */
function hearQuorum(node: TestNode): void {
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
}

test('rule plainQuorumCheck: without an interval, a leader steps down as soon as its patience ends', (t) => {
  const node = plainLeader({ quorumPatience: 0.5 });
  t.is(node.remainingMs('quorumCheck'), T / 2);
  hearQuorum(node);
  node.fire('quorumCheck');
  t.is(node.remainingMs('quorumCheck'), h);
  t.is(node.fire('quorumCheck').event('steppedDown').reason, 'quorumLost');
});

test('rule plainQuorumCheck: with an interval, a leader serves clients and refuses candidates until a check fails', (t) => {
  const node = plainLeader({ quorumCheckMs: T });
  hearQuorum(node);
  node.fire('quorumCheck');
  t.is(node.remainingMs('quorumCheck'), T);
  node.advance(T - 1);
  for (const phase of ['preVote', 'vote'] as const)
    t.is(node.peer('n3').asks(phase).event('voteRefused').reason, 'leaderActive');
  t.is(node.propose('x').writes.length, 1);
  t.is(node.fire('quorumCheck').event('steppedDown').reason, 'quorumLost');
});

test('regression: the plain quorum check counts a reply from its arrival', (t) => {
  const node = plainLeader({ quorumPatience: 0.5 });
  const sent = node.fire('heartbeat').message('appendEntries', 'n2');
  node.advance(h);
  node.peer('n2').repliesToAppend(sent);
  node.fire('quorumCheck');
  t.is(node.remainingMs('quorumCheck'), 2 * h);
});

test('rule plainQuorumCheck: a stall of the leader does not count on the running clock', (t) => {
  const node = plainLeader({ quorumCheckMs: T / 2 });
  node.advance(5 * T, 1);
  t.false(node.fire('quorumCheck').has('steppedDown'));
});

test('rule plainQuorumCheck: a leader that commits nothing stays while a quorum replies, and is never unfit', (t) => {
  const node = plainLeader();
  for (let beat = 0; beat < (15 * T) / h; beat += 1) {
    hearQuorum(node);
    if (node.remainingMs('quorumCheck') <= 0) node.fire('quorumCheck');
  }
  t.like(node.state, { role: 'leader', commitIndex: 0 });
  node.advance(T);
  node.fire('quorumCheck');
  t.like(node.state, { role: 'follower', unfit: null });
});

test('rule plainQuorumCheck: a rising adaptive timeout does not depose a leader with a patience below 1', (t) => {
  const node = plainLeader({ adaptiveTimeout, quorumPatience: 0.5 });
  const gap = { gapMs: 2 * T, ageMs: 0 };
  const report = { electionTimeoutMs: T, heard: gap, answered: gap };
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'), { report });
  t.true(node.state.timeoutMs > 4 * T);
  t.false(node.fire('quorumCheck').has('steppedDown'));
});

test('rule plainQuorumCheck: an adaptive timeout does not take the partition of a deposed leader for a stall', (t) => {
  const node = plainLeader({ adaptiveTimeout, quorumPatience: 3 });
  node.advance(2 * T);
  node.peer('n2').appends({ term: 2 });
  t.is(node.state.gaps?.quorum.gapMs, 0);
});

test('rule plainQuorumCheck does nothing without the rule quorumCheck', (t) => {
  const node = leader({ rules: { plainQuorumCheck: true, quorumCheck: false } });
  t.deepEqual(node.armed(), ['heartbeat']);
  node.advance(T);
  t.true(node.peer('n2').asksVote().has('voteGranted'));
});

for (const [rule, limitMs] of [
  ['pauseWhileWriting', 0],
  ['heartbeatsIgnoreDisk', Infinity],
] as const)
  test(`rule ${rule}: heartbeats and their replies go on for ${limitMs} ms of a write`, (t) => {
    const setup = { rules: { [rule]: true } };
    for (const { state, time } of [leader(setup), followerOf('n2', setup)])
      t.is(heartbeatWhileWritingLimitMs(state, time), limitMs);
  });

test('rule heartbeatsIgnoreDisk: an unfit leader reports no longer wait for its disk', (t) => {
  const reports = [false, true].map((heartbeatsIgnoreDisk) => {
    const node = leader({ rules: { heartbeatsIgnoreDisk } });
    node.advance(node.remainingMs('heartbeat'));
    node.state.unfit = unfitRecord({ failures: 2, untilMs: node.nowMs + h });
    const { generation } = node.timer('heartbeat');
    const beat = { type: 'timer', id: 0, timer: 'heartbeat', generation, waitingContact: null } as const;
    return new Outcome(stepWhileWriting(node.state, beat, node.time, 3 * T) ?? []).has('unfitWait');
  });
  t.deepEqual(reports, [true, false]);
});
