/** §6.3: a command is applied exactly once, even if the leaders that received it fail. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { ElectorateError } from '../../../src/base/errors.js';
import { counter } from '../counting.js';
import type Counter from '../entries/counter.js';
import { fakeRealLimits } from '../fake-limits.js';
import { simulated } from '../support.js';

test.serial('the client stops waiting for a hung leader once a new leader is elected', async (t) => {
  fakeRealLimits(t);
  await using cluster = await Cluster.start<Counter>({ ...simulated, ...counter });
  await cluster.propose({ add: 1 });
  const leader = await cluster.settle();
  await cluster.isolate(leader.id);
  const written = cluster.waitFor('written', { node: leader.id });
  const proposal = cluster.propose({ add: 1 });
  await written;
  await cluster.hang(leader.id);
  const { term, result } = await proposal;
  t.true(term > leader.term);
  t.is(result, 2);
});

test.serial(
  'a sent proposal ends with an unknown outcome when its signal aborts or no leader is elected in time',
  async (t) => {
    await using cluster = await Cluster.start({
      engine: 'simulation',
      seed: 1,
      nodes: 1,
      electionTimeoutMs: 20,
    });
    await cluster.propose('opens the session');
    await cluster.stallDisk('n1');
    const reason = new Error('enough');
    const caller = new AbortController();
    const cancelled = t.throwsAsync<ElectorateError>(cluster.propose('x', { signal: caller.signal }));
    const lost = t.throwsAsync(cluster.propose('y'), { code: 'outcomeUnknown' });
    await cluster.node('n1').status();
    caller.abort(reason);
    t.like(await cancelled, { code: 'outcomeUnknown', cause: reason });
    await cluster.crash('n1');
    await lost;
  },
);
