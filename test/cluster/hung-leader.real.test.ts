/** A state machine that hangs on the leader alone. The simulator cannot block one state machine, so this needs threads. */
import test from 'ava';
import { Cluster } from '../../src/index.js';
import type Slowed from '../state-machines/slowed.js';

test('regression: with slowLeaderHandover, a write does not wait for a command that hangs only on the leader', async (t) => {
  const hourMs = 3_600_000;
  await using cluster = await Cluster.start<Slowed>({
    nodes: 3,
    store: 'memory',
    stateMachine: new URL('../state-machines/slowed.js', import.meta.url),
    stateMachineTimeoutMs: hourMs,
    rules: { slowLeaderHandover: true },
  });
  const { id } = await cluster.settle();
  await cluster.node(id).read({ queryMs: 0, applyMs: hourMs });
  await t.notThrowsAsync(cluster.propose(null, { timeoutMs: 60_000 }));
  await cluster.crash(id);
});
