/** Which leaderships make a node unfit, for how long, and what it does meanwhile. */
import assert from 'node:assert/strict';
import test from 'ava';
import type { StepDownReason } from '../../../src/raft/events.js';
import { isUnfit, judgeLeadership, longestWaitMs } from '../../../src/raft/extensions/fitness.js';
import { extraQuorumWaitMs, takeHoldBackMs } from '../../../src/raft/extensions/unfit-waits.js';
import type { Leadership, RaftState } from '../../../src/raft/state.js';
import { followerOf, leader, type TestNode } from '../harness.js';
import { commands, T, type Setup } from '../setup.js';
import { unfitRecord } from './unfit-record.js';

/** Defaults to a leader that has committed, and loses its quorum after T. */
interface Ending {
  readonly setup?: Setup;
  readonly state?: Partial<RaftState>;
  readonly led?: Partial<Leadership>;
  readonly ledMs?: number;
  readonly stalledMs?: number;
  readonly reason?: StepDownReason;
}

function judge(
  { setup, state, led, ledMs = T, stalledMs = 0, reason = 'quorumLost' }: Ending,
  node = leader(setup),
): TestNode {
  Object.assign(node.state, state);
  assert.ok(node.state.leadership !== null);
  const stuck = { held: 0, since: node.time };
  node.advance(ledMs + stalledMs, ledMs);
  judgeLeadership(node.state, { ...node.state.leadership, ready: true, stuck, ...led }, reason, node.time);
  return node;
}

const failed = { led: { ready: false } };
const preferred = { setup: { options: { priorities: { n1: 1 } } }, led: { isByTransfer: true } };
const unfit = unfitRecord();
const expired = { ...unfit, untilMs: 0 };
const worn = { unfit: expired };
const served = { ...preferred, ledMs: 5 * T };

const endings: readonly [title: string, ending: Ending, forMs: number][] = [
  ['has committed', { state: { unfit } }, 0],
  ['has not committed', failed, 20 * T],
  ['has not committed for long', { ...failed, ledMs: 9 * T }, 20 * T],
  ['is deposed within T', { ...failed, ledMs: T - 1 }, 0],
  ['has no quorum check', { ...failed, setup: { rules: { quorumCheck: false, lease: false } } }, 0],
  ['loses its leader lease', { ...failed, reason: 'mandateEnded' }, 0],
  ['hands over', { ...preferred, reason: 'handedOver' }, 0],
  ['makes no progress', { reason: 'noProgress', ledMs: 10 * T }, 40 * T],
  ['stalls and makes no progress', { reason: 'noProgress', ledMs: 10 * T, stalledMs: 90 * T }, 400 * T],
  ['had a slow write', { state: { flushMs: T } }, 20 * T],
  ['had a slow write after 5 T', { ledMs: 5 * T, state: { flushMs: T } }, 20 * T],
  ['had a slow vote', { state: { roundTripMs: 2 * T } }, 40 * T],
  ['is preferred and lasts T', preferred, 20 * T],
  ['is preferred and lasts 5 T', { ...preferred, ledMs: 5 * T }, 2.5 * T],
  ['is preferred and lasts 50 T', { ...preferred, ledMs: 50 * T }, 0],
  ['is preferred and has served after many failures', { ...served, state: worn }, 90 * T],
  ['is preferred and has served before a slow write', { ...served, state: { ...worn, flushMs: T } }, 90 * T],
  [
    'is preferred and has served with a long timeout',
    { ...served, ledMs: 5000, state: { unfit: { ...expired, forMs: longestWaitMs }, timeoutMs: 500 } },
    25_000,
  ],
  [
    'is preferred and has served with a very long timeout',
    { ...served, ledMs: 15_000, state: { unfit: { ...expired, forMs: longestWaitMs }, timeoutMs: 3000 } },
    25_000,
  ],
  [
    'is preferred and has served before it made no progress',
    { ...served, state: worn, reason: 'noProgress' },
    200 * T,
  ],
  ['is preferred and has not served', { ...preferred, state: worn }, 200 * T],
  ['is preferred and has led without a commit', { ...served, ...failed, state: worn }, 200 * T],
  ['has served before a slow write', { ledMs: 5 * T, state: { ...worn, flushMs: T } }, 200 * T],
  ['had a slow vote long ago', { state: { roundTripMs: 2 * T }, ledMs: 50 * T }, 0],
  ['is preferred and got no transfer', { setup: preferred.setup }, 0],
  ['got a transfer and is not preferred', { led: preferred.led }, 0],
  ['fails while unfit', { ...failed, state: { unfit } }, 100 * T],
  ['fails again later', { ...failed, state: { unfit: expired } }, 200 * T],
  ['keeps failing', { ...failed, state: { unfit: { ...expired, forMs: longestWaitMs } } }, longestWaitMs],
];

for (const [title, ending, forMs] of endings) {
  test(`a leader that ${title} is unfit for ${forMs / T} T`, (t) => {
    const node = judge(ending);
    node.advance(forMs - 1);
    t.is(isUnfit(node.state, node.time), forMs > 0);
    node.advance(2);
    t.false(isUnfit(node.state, node.time));
    t.is(extraQuorumWaitMs(node.state, node.time), 0);
  });
}

test('the extra wait grows with each failure, up to 15 T', (t) => {
  const node = leader();
  for (const timeouts of [1, 3, 7, 15, 15])
    t.is(takeHoldBackMs(judge(failed, node).state, node.time), timeouts * T);
});

test('a leader that has failed lets the others campaign first, once', (t) => {
  const node = leader();
  node.advance(2 * T);
  t.like(node.fire('quorumCheck').event('becameUnfit'), { reason: 'noCommit' });
  const held = node.fire('election');
  t.deepEqual(held.sent, []);
  t.like(held.event('unfitWait'), { waitsFor: 'rivals', forMs: T });
  t.is(node.fire('election').all('preVoteRequest').length, 2);
});

test('an unfit node holds back unless another leader has committed in this term', (t) => {
  for (const [commit, hasLed, ms] of [
    [0, false, T],
    [1, false, 0],
    [1, true, T],
  ] as const) {
    const node = followerOf('n2');
    node.state.unfit = unfit;
    t.true(
      node
        .peer('n2')
        .appends({ entries: commands([1]), commit })
        .message('appendEntriesReply').isUnfit,
    );
    if (hasLed) node.state.termLeader = node.state.id;
    t.is(takeHoldBackMs(node.state, node.time), ms);
  }
});

test('an unconfirmed leader accepts proposals once a later message has a reply, while it is active', (t) => {
  const node = leader();
  const isAccepted = (): boolean => node.propose(0).writes.length > 0;
  node.advance(2 * T, 0);
  t.false(isAccepted());
  node.advance(1);
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
  node.advance(2 * T, 0);
  t.true(isAccepted());
  node.advance(2 * T);
  t.false(isAccepted());
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
  t.true(isAccepted());
  node.advance(2 * T, 0);
  t.false(isAccepted(), 'a new stall needs a new reply');
});

test('regression: a newer proposal does not make the leader refuse a retry that meets the next stall', (t) => {
  const node = leader();
  node.advance(2 * T, 0);
  t.deepEqual(node.propose(0).replies, [{ type: 'leaderUnconfirmed' }]);
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
  t.deepEqual(node.propose(1).replies, []);
  node.advance(2 * T, 0);
  t.deepEqual(node.propose(0).replies, []);
});

test('regression: a refusal long ago does not let a leader accept proposals after a new stall', (t) => {
  const node = leader();
  node.advance(2 * T, 0);
  t.deepEqual(node.propose(0).replies, [{ type: 'leaderUnconfirmed' }]);
  node.peer('n2').repliesToAppend(node.fire('heartbeat').message('appendEntries', 'n2'));
  node.advance(11 * T, 0);
  t.deepEqual(node.propose(0).replies, [{ type: 'leaderUnconfirmed' }]);
});

test("regression: a node's own stalls do not lengthen its wait for its rivals", (t) => {
  const node = leader();
  node.advance(2 * T);
  node.fire('quorumCheck');
  node.fire('election');
  t.like(node.state.timers.election, { clock: 'now', deadlineMs: node.nowMs + T });
});
