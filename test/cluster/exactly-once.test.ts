/** §6.3 on real threads: a command is applied exactly once, even if the leaders that received it fail. */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import type { ElectorateError } from '../../src/base/errors.js';
import type Counter from './entries/counter.js';
import { eventually, quick } from './support.js';

const counter = { stateMachine: new URL('entries/counter.js', import.meta.url) };

test.serial(
  'hundreds of increments add up while leaders crash, and each gets a distinct result',
  async (t) => {
    await using cluster = await Cluster.start<Counter>({ ...quick, ...counter, snapshotAfter: 50 });
    const results: number[] = [];
    const client = async (): Promise<void> => {
      for (let written = 0; written < 40; written += 1) {
        results.push((await cluster.propose({ add: 1 })).result);
      }
    };
    const clients = Promise.all(Array.from({ length: 10 }, client));
    for (const count of [50, 150, 250]) {
      await eventually(async () => results.length >= count);
      const leader = await cluster.waitForLeader();
      await cluster.crash(leader.id);
      await cluster.restart(leader.id);
    }
    await clients;
    t.deepEqual(
      results.toSorted((a, b) => a - b),
      Array.from({ length: 400 }, (_, at) => at + 1),
    );
    t.is(await cluster.read(null), 400);
  },
);

test.serial('the client stops waiting for a hung leader once a new leader is elected', async (t) => {
  await using cluster = await Cluster.start<Counter>({ ...quick, ...counter });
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
    await using cluster = await Cluster.start({ nodes: 1, store: 'memory', electionTimeoutMs: 20 });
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
