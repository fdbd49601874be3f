/** A leader whose service is unwilling to lead transfers leadership, less and less often. */
import test from 'ava';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import { Stores } from '../stores.js';
import { h, T } from '../setup.js';

const hourMs = 3_600_000;

/** Returns how long an unwilling leader stays, after three such transfers of which the last is this old. */
function stayAfterTransfers(agoMs: number, to: NodeId | null = null): number {
  const stores = Stores.found('a1', 'b1', 'c1');
  const state = stores.state('a1');
  const sinceMs = stores.time.nowMs;
  state.preferredTransfers = { times: 3, lastMs: sinceMs - agoMs, to };
  stores.step('a1', { type: 'service', service: { will: 'unwilling', endedTerm: 0 } });
  while (state.role === 'leader' && stores.time.nowMs < sinceMs + 200 * T) {
    stores.advance(h);
    stores.fire('a1', 'heartbeat');
    stores.exchange(['a1', 'b1', 'c1']);
  }
  return stores.time.nowMs - sinceMs;
}

test('an unwilling leader waits twice as long after each transfer, and starts over after two quiet hours', (t) => {
  t.is(Math.round(stayAfterTransfers(hourMs) / T), 80);
  t.is(Math.round(stayAfterTransfers(2 * hourMs + 1) / T), 10);
});

test('regression: failed transfers by priority do not delay the transfer of an unwilling leader', (t) => {
  t.true(stayAfterTransfers(0, asNodeId('b')) < stayAfterTransfers(0) / 4);
});
