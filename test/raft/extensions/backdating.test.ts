/** The rule `backdateHeartbeats`: from when a follower counts a heartbeat that waited during its own stall. */
import test from 'ava';
import * as fc from 'fast-check';
import { seeded } from '../../support/seeded.js';
import { follower, type TestNode } from '../harness.js';
import { isNear } from '../ranges.js';
import { h, T, type Setup } from '../setup.js';

/** The leader's clock has an origin of its own. */
const originMs = 77_000;

/** Returns a follower that has just had a heartbeat, and has then stalled for `stallMs`. */
function stalled(stallMs: number, setup: Setup = {}): { node: TestNode; heardMs: number } {
  const node = follower(setup);
  node.peer('n2').appends({ term: 1, rank: 0, sentMs: originMs });
  const heardMs = node.nowMs;
  node.advance(stallMs, 1);
  return { node, heardMs };
}

/** Delivers a heartbeat that was sent `afterMs` after the first. */
function read(node: TestNode, afterMs: number, stalledSinceMs?: number, term = 1): void {
  node.receive(
    node.peer('n2').appendEntries({ term, rank: 0, sentMs: originMs + afterMs }),
    node.time,
    stalledSinceMs,
  );
}

/** Returns the time from which the lease counts, and checks that the election timer counts from it too, unless that is past. */
function dateOf({ state, nowMs }: TestNode): number {
  const { deadlineMs, delayMs } = state.timers.election;
  const dateMs = state.followerLeaseUntilMs - T;
  return isNear(deadlineMs, Math.max(dateMs + delayMs, nowMs)) ? dateMs : Number.NaN;
}

test('regression: a heartbeat that waited during a stall counts from when it would have arrived', (t) => {
  const { node, heardMs } = stalled(80);
  read(node, h, heardMs);
  t.true(isNear(dateOf(node), heardMs + 1.05 * h));
  read(node, 2 * h, heardMs);
  t.true(isNear(dateOf(node), heardMs + 2.1 * h));
  t.deepEqual(node.state.contact, node.time, 'events and the status keep the real arrival');
});

for (const [what, setup] of [
  ['without the rule', { rules: { backdateHeartbeats: false } }],
  ['on a replica', { isReplica: true }],
] as const)
  test(`a heartbeat counts from its arrival ${what}`, (t) => {
    const { node, heardMs } = stalled(80, setup);
    read(node, h, heardMs);
    t.is(dateOf(node), node.nowMs);
  });

test('a late heartbeat counts from its arrival if it did not wait in a stall, also just after one that did', (t) => {
  const { node, heardMs } = stalled(60);
  read(node, h, heardMs);
  node.advance(30);
  read(node, 2 * h);
  t.is(dateOf(node), node.nowMs);
});

for (const what of ['a link that slowed', "a leader's clock that stopped"])
  test(`after ${what}, a heartbeat still counts at the earliest from the start of the stall`, (t) => {
    const { node } = stalled(0);
    node.advance(50);
    const sinceMs = node.nowMs;
    node.advance(40, 1);
    read(node, what.includes('link') ? h : 0, sinceMs);
    t.is(dateOf(node), sinceMs);
  });

test('the first heartbeat of a term has nothing to be compared with', (t) => {
  const { node, heardMs } = stalled(80);
  read(node, 1, heardMs, 2);
  t.is(dateOf(node), node.nowMs);
});

test('a heartbeat that another has overtaken moves no date back, and spoils no later one', (t) => {
  const { node, heardMs } = stalled(90);
  read(node, 2 * h, heardMs);
  read(node, h, heardMs);
  t.true(isNear(dateOf(node), heardMs + 2.1 * h));
  read(node, 3 * h, heardMs);
  t.true(isNear(dateOf(node), heardMs + 3.15 * h));
});

test('regression: a heartbeat that arrived first, but is handled last, does not shorten the lease', (t) => {
  const { node } = stalled(0);
  node.advance(h);
  const arrived = node.time;
  node.advance(h);
  read(node, 2 * h);
  node.receive(node.peer('n2').appendEntries({ term: 1, rank: 0, sentMs: originMs + h }), arrived);
  t.is(dateOf(node), node.nowMs);
});

test('a heartbeat that is still in the mailbox is dated too, even if it arrived together with an older one', (t) => {
  const { node, heardMs } = stalled(3 * T, { options: { stallGraceMs: 0 } });
  read(node, h, heardMs);
  const waitingContact = { arrived: node.time, stalledSinceMs: heardMs, sentMs: originMs + 2.5 * T };
  const { generation } = node.state.timers.election;
  t.deepEqual(node.step({ type: 'timer', id: 99, timer: 'election', generation, waitingContact }).sent, []);
  t.true(isNear(dateOf(node), heardMs + 1.05 * 2.5 * T));
});

test('a repeating timer checks the date of the last heartbeat', (t) => {
  const { node, heardMs } = stalled(3 * T, { rules: { repeatingTimer: true }, options: { stallGraceMs: 0 } });
  read(node, h, heardMs);
  t.like(node.fire('election').sent[0], { type: 'preVoteRequest' });
});

test('no lease counts from before its heartbeat was sent, in any order and with clocks that differ by 5 %', async (t) => {
  const heartbeat = fc.record({ sentMs: fc.nat(300), delayMs: fc.nat(100), stallMs: fc.nat(200) });
  await fc.assert(
    fc.property(fc.array(heartbeat), fc.constantFrom(1 / 1.05, 1, 1.05), (heartbeats, leaderRate) => {
      const node = follower();
      const startMs = node.nowMs;
      for (const { sentMs, delayMs, stallMs } of heartbeats) {
        node.advance(Math.max(0, startMs + sentMs + delayMs - node.nowMs));
        const sinceMs = node.nowMs;
        node.advance(stallMs, 0);
        read(node, sentMs * leaderRate, sinceMs - delayMs);
        t.true(dateOf(node) >= startMs + sentMs - 1e-6 && dateOf(node) <= node.nowMs + 1e-6);
      }
    }),
    seeded(100),
  );
});
