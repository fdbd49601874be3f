/** The waits between automatic transfers: what lengthens them, and what shortens them again. */
import assert from 'node:assert/strict';
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import { healthyTimeouts, longestWaitMs } from '../../../src/raft/extensions/fitness.js';
import {
  fadeCompletedTransfers,
  fadeTimedOutTransfers,
  recordTimedOutTransfer,
  steadyWaitMs,
} from '../../../src/raft/extensions/transfer-backoff.js';
import { leader, type TestNode } from '../harness.js';
import { T } from '../setup.js';

const n2 = asNodeId('n2');
const stretchMs = healthyTimeouts * T;

/** A leader whose last two transfers to n2 completed in vain. */
function afterTwoTransfers(): TestNode {
  const node = leader();
  node.state.preferredTransfers = { times: 2, lastMs: node.nowMs, to: n2 };
  return node;
}

/** Returns the wait for a transfer to n2 after this much time. */
function waitAfter(node: TestNode, ms: number, wantsToLeave: boolean): number {
  assert.ok(node.state.leadership !== null);
  node.advance(ms);
  fadeCompletedTransfers(node.state, node.state.leadership, wantsToLeave, node.time);
  return steadyWaitMs(node.state, n2);
}

test('each transfer that completed in vain doubles the wait for its target, and for no other', (t) => {
  const { state } = afterTwoTransfers();
  t.is(steadyWaitMs(state, n2), 40 * T);
  t.is(steadyWaitMs(state, asNodeId('n3')), 10 * T);
});

test('the wait for a transfer halves after a stretch without a reason to leave, and only then', (t) => {
  const node = afterTwoTransfers();
  t.is(waitAfter(node, stretchMs, true), 40 * T);
  t.is(waitAfter(node, stretchMs - 1, false), 40 * T);
  t.is(waitAfter(node, 1, false), 20 * T);
});

test('transfers that completed long ago are forgotten, even by a leader that wants to leave', (t) => {
  const node = afterTwoTransfers();
  t.is(waitAfter(node, 2 * longestWaitMs, true), 40 * T);
  t.is(waitAfter(node, 1, true), 10 * T);
});

test('a transfer that timed out is forgotten after a stretch, unless its target still lags', (t) => {
  const remembered = [false, true].map((isResending) => {
    const node = leader();
    const first = node.state.leadership?.peers[0];
    assert.ok(first !== undefined);
    const peer = { ...first, inFlight: [], isResending };
    recordTimedOutTransfer(peer, node.time);
    node.advance(stretchMs);
    assert.ok(peer.timedOutTransfers !== null);
    fadeTimedOutTransfers(node.state, peer, peer.timedOutTransfers, node.time);
    return peer.timedOutTransfers !== null;
  });
  t.deepEqual(remembered, [false, true]);
});
