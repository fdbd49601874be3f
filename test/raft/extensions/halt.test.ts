/** A node whose state machine has halted leads only if no other node can. */
import test from 'ava';
import { recordApplyLag } from '../../../src/raft/extensions/apply-lag.js';
import { successorsOf } from '../../../src/raft/extensions/succession.js';
import { exchange, follower, type TestNode } from '../harness.js';
import { Outcome } from '../outcome.js';
import { h, T, type Setup } from '../setup.js';

/** n1 leads n2 and n3. */
function group(setup: Setup = {}): { nodes: [TestNode, TestNode, TestNode]; run(ms: number): void } {
  const make = (id: string): TestNode => follower({ ...setup, id });
  const nodes: [TestNode, TestNode, TestNode] = [make('n1'), make('n2'), make('n3')];
  exchange(nodes, nodes[0].fire('election').sent);
  const run = (ms: number): void => {
    for (let pastMs = 0; pastMs < ms; pastMs += h) {
      for (const node of nodes) node.advance(h);
      exchange(nodes, nodes.find(({ state }) => state.role === 'leader')?.fire('heartbeat').sent ?? []);
    }
  };
  run(2 * h);
  return { nodes, run };
}

function halt(...nodes: readonly TestNode[]): void {
  for (const node of nodes) node.step({ type: 'halted', id: 0 });
}

test('a halted leader transfers leadership to a running voter, and priority does not bring it back', (t) => {
  const {
    nodes: [n1, n2, n3],
    run,
  } = group({ options: { priorities: { n1: 2, n2: 1 } } });
  halt(n1, n2);
  run(T + h);
  t.like(new Outcome(n1.effects).event('transferBegun'), { to: 'n3', reason: 'halted' });
  run(20 * T);
  t.is(n3.state.role, 'leader');
  t.false(new Outcome(n3.effects).has('transferBegun'));
});

test('a node whose state machine has resumed can lead again', (t) => {
  const {
    nodes: [n1, n2, n3],
    run,
  } = group();
  halt(n1, n2, n3);
  run(2 * T);
  n3.step({ type: 'resumed', id: 0 });
  run(20 * T);
  t.is(n3.state.role, 'leader');
  t.false(new Outcome(n3.effects).has('transferBegun'));
});

test('the leader stays if all nodes halt, even if the followers halt slightly later', (t) => {
  const {
    nodes: [n1, n2, n3],
    run,
  } = group();
  halt(n1);
  run(2 * h);
  halt(n2, n3);
  run(20 * T);
  t.false(new Outcome(n1.effects).has('transferBegun'));
});

test('a halted follower is ranked last, and a requested transfer to it is refused', (t) => {
  const {
    nodes: [n1, n2],
    run,
  } = group();
  halt(n2);
  run(h);
  t.deepEqual(
    successorsOf(n1.state, n1.time).map(({ id }) => id),
    ['n3', 'n2'],
  );
  t.deepEqual(n1.transfer('n2').replies, [{ type: 'transferFailed', reason: 'halted' }]);
});

test('a leader that falls behind under load stays, because its successor would get the same load', (t) => {
  const {
    nodes: [n1],
    run,
  } = group();
  recordApplyLag(n1.state, 0, 0);
  recordApplyLag(n1.state, 500, 2 * T);
  run(20 * T);
  t.false(new Outcome(n1.effects).has('transferBegun'));
});

test('a follower that replays its log is ranked last, even with the highest priority', (t) => {
  const {
    nodes: [n1, n2],
    run,
  } = group({ options: { priorities: { n1: 2, n2: 1 } } });
  recordApplyLag(n2.state, 500, Infinity);
  run(h);
  t.deepEqual(
    successorsOf(n1.state, n1.time).map(({ id }) => id),
    ['n3', 'n2'],
  );
});
