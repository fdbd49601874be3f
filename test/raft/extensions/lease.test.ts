/** Follower leases and quorum contact: which clock each uses, and exactly when each expires. */
import test from 'ava';
import {
  dropFollowerLease,
  extendFollowerLease,
  isLeaderActive,
  isLeaderConfirmed,
  followerLeaseLeftMs,
  quorumContactMs,
} from '../../../src/raft/extensions/follower-lease.js';
import { follower, followerOf, leader } from '../harness.js';
import { stateOf, T } from '../setup.js';

test('a node starts without a lease; a granted lease has the rest of T left, and expires at exactly T', (t) => {
  const state = stateOf();
  t.is(followerLeaseLeftMs(state, { nowMs: 5, runningMs: 5 }), 0);
  extendFollowerLease(state, 1000);
  for (const [nowMs, left] of [
    [1000, T],
    [1000 + T - 0.25, 0.25],
    [1000 + T, 0],
    [1000 + 2 * T, 0],
  ] as const) {
    t.is(followerLeaseLeftMs(state, { nowMs, runningMs: 0 }), left);
  }
});

test('a remainder below the clock resolution counts as expired, so that its timer cannot fire in an endless loop', (t) => {
  const state = stateOf();
  extendFollowerLease(state, 1000);
  t.is(followerLeaseLeftMs(state, { nowMs: 1000 + T - 5e-7, runningMs: 0 }), 0);
  t.true(followerLeaseLeftMs(state, { nowMs: 1000 + T - 2e-6, runningMs: 0 }) > 0);
});

test('a lease is extended by a later contact, never shortened by an earlier one, and dropped at once', (t) => {
  const state = stateOf();
  const time = { nowMs: 1000, runningMs: 0 };
  extendFollowerLease(state, time.nowMs);
  extendFollowerLease(state, 900);
  t.is(followerLeaseLeftMs(state, time), T);
  dropFollowerLease(state);
  t.is(followerLeaseLeftMs(state, time), 0);
});

test('§4.2.1 a learner gives a lease like a voter, and so does a node without a configuration: either may be a voter already', (t) => {
  for (const setup of [{ voters: ['n2'], learners: ['n1'] }, { voters: null }]) {
    const state = stateOf(setup);
    extendFollowerLease(state, 1000);
    t.is(followerLeaseLeftMs(state, { nowMs: 1000, runningMs: 0 }), T);
  }
});

test('rule lease off: a node has no lease, even after leader contact', (t) => {
  const state = stateOf({ rules: { lease: false } });
  extendFollowerLease(state, 1000);
  t.is(followerLeaseLeftMs(state, { nowMs: 1000, runningMs: 0 }), 0);
});

test('a lease stays in effect after the follower has forgotten its leader', (t) => {
  const node = followerOf('n2');
  node.state.leaderId = null;
  t.is(followerLeaseLeftMs(node.state, node.time), T);
});

test('quorum contact: a leader counts itself as current, and no peer’s contact predates its election', (t) => {
  const node = leader({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'] });
  const since = node.time;
  node.advance(30, 20);
  t.is(quorumContactMs(node.state, node.time, 'nowMs'), since.nowMs);
  t.is(quorumContactMs(node.state, node.time, 'runningMs'), since.runningMs);
  const peers = node.state.leadership?.peers ?? [];
  for (const [place, ms] of [
    [0, 25],
    [1, 10],
    [2, -99],
  ] as const) {
    const peer = peers[place];
    if (peer !== undefined) peer.contact = { nowMs: since.nowMs + ms, runningMs: since.runningMs + ms / 2 };
  }
  t.is(quorumContactMs(node.state, node.time, 'nowMs'), since.nowMs + 10);
  t.is(quorumContactMs(node.state, node.time, 'runningMs'), since.runningMs + 5);
});

test('quorum contact: a non-leader has none, and a sole voter’s is always current', (t) => {
  const node = follower();
  t.is(quorumContactMs(node.state, node.time, 'nowMs'), Number.NEGATIVE_INFINITY);
  const sole = follower({ voters: ['n1'] });
  sole.advance(T);
  t.is(quorumContactMs(sole.state, sole.time, 'nowMs'), sole.nowMs);
});

test('a leader is active for T of running time after its quorum contact, and confirmed for T of elapsed time', (t) => {
  const node = leader();
  const moment = (nowMs: number, runningMs: number): [boolean, boolean] => {
    const time = { nowMs: node.nowMs + nowMs, runningMs: node.runningMs + runningMs };
    return [isLeaderActive(node.state, time), isLeaderConfirmed(node.state, time)];
  };
  t.deepEqual(moment(T - 0.5, T - 0.5), [true, true]);
  t.deepEqual(moment(T, T - 0.5), [true, false]);
  t.deepEqual(moment(T, T), [false, false]);
  t.deepEqual(moment(T - 0.5, T), [false, true]);
});

test('rule quorumCheck off: a leader is always confirmed', (t) => {
  const node = leader({ rules: { quorumCheck: false } });
  node.advance(9 * T);
  t.true(isLeaderConfirmed(node.state, node.time));
});
