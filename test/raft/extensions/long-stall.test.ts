/** The stall grace after a long stall, where the usual wait for a heartbeat has used up the ordinary grace. */
import test from 'ava';
import { isLongStall } from '../../../src/raft/extensions/failure-detection.js';
import { follower, type TestNode } from '../harness.js';
import { h, T } from '../setup.js';

const graceMs = 8;

/** Returns a follower that has run for this long since its last heartbeat. */
function waiting(ranMs: number): TestNode {
  const node = follower({ options: { stallGraceMs: graceMs } });
  node.peer('n2').appends({ term: 1, rank: 0 });
  node.advance(ranMs);
  return node;
}

/** Stalls the node for longer than its timeout. Any input can carry that news. */
function stall(node: TestNode): void {
  node.advance(2 * T, 0);
  node.step({ type: 'resumed', id: 0, longStallEndMs: node.runningMs });
}

/** Returns for how long the node runs from now until it suspects its leader. */
function runUntilSuspicion(node: TestNode): number {
  const fromMs = node.runningMs;
  while (node.state.leaderId !== null) node.fire('election');
  return node.runningMs - fromMs;
}

for (const [ranMs, leftMs] of [
  [1, graceMs - 1],
  [h, graceMs / 2],
  [1.25 * h + 1, graceMs / 2 - 1],
  [2 * h, 0],
] as const)
  test(`a follower that stalls for long ${ranMs} ms after a heartbeat then runs for ${leftMs} ms before it suspects`, (t) => {
    const node = waiting(ranMs);
    stall(node);
    t.is(runUntilSuspicion(node), leftMs);
  });

test('only the first long stall since a heartbeat renews the grace, and the next heartbeat allows another', (t) => {
  const node = waiting(graceMs);
  stall(node);
  node.advance(1);
  stall(node);
  t.is(runUntilSuspicion(node), graceMs / 2 - 1);
  node.peer('n2').appends({ term: 1, rank: 0 });
  node.advance(h);
  stall(node);
  t.is(runUntilSuspicion(node), graceMs / 2);
});

test('a stall is long above half the timeout, and only on a running clock', (t) => {
  const { state } = follower();
  t.deepEqual([isLongStall(state, T / 2), isLongStall(state, T / 2 + 1)], [false, true]);
  t.false(isLongStall(follower({ rules: { runningClock: false } }).state, T));
});
