/** The warnings of a cluster about mistaken arguments. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { collectWarnings } from '../../cluster/warnings.js';

test.serial('a warning suggests the likely form, once for each mistake', async (t) => {
  const cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
  await cluster.stop();
  const warnings = collectWarnings(t);
  const stop = new AbortController();
  for (const [method, values, expected] of [
    ['waitForLeader', [{ after: 1 }], 'did you mean `afterTerm`'],
    ['waitForLeader', [{ timeout: 1 }], 'did you mean `timeoutMs`'],
    ['waitForLeader', [500], '`{ afterTerm }` or `{ timeoutMs }`'],
    ['waitForLeader', [{ timeoutMs: '5s' }], "number of milliseconds, at least 0, got '5s'"],
    ['propose', [1, { timeoutMs: -1 }], 'number of milliseconds, at least 0, got -1'],
    ['propose', [1, stop.signal], 'did you mean `{ signal }`?'],
    ['propose', [1, { signal: stop }], 'to be an AbortSignal'],
    ['read', [1, { consistency: 'local' }], 'cluster.node(id).read'],
    ['changeMembers', [{ voters: ['n1'], learner: ['n2'] }], 'did you mean `learners`'],
    ['changeMembers', [{ voters: ['n1'], timeoutMs: 5 }], 'to be passed in argument 2'],
    ['addNode', ['n2', { learner: 'yes' }], 'true or false'],
    ['status', [{ tls: { key: 'secret' } }], 'got an object with { key }.'],
    ['waitForLeader', [{ afterTerm: { term: 1 } }], 'to be a term'],
    ['cut', ['n1', 'n2', true], 'did you mean `{ oneWay }`'],
    ['stallDisk', ['n1', { ms: 5 }], 'did you mean `forMs`'],
    ['hang', ['n1', { forMs: 5 }], 'cluster.resume(id)'],
  ] as const) {
    await Promise.allSettled([1, 2].map(() => Reflect.apply(cluster[method], cluster, values)));
    await setImmediate();
    t.is(warnings.length, 1, expected);
    t.true(warnings.pop()?.includes(expected), expected);
  }
});

test.serial('regression: null in the place of options causes a warning, and no TypeError', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3 });
  const warnings = collectWarnings(t);
  const calls = [
    ['waitForLeader'],
    ['propose', 1],
    ['addNode', 'n4'],
    ['slowDisk', 'n1', 1],
    ['cut', 'n1', 'n2'],
    ['isolate', 'n1'],
  ] as const;
  for (const [method, ...values] of calls) await Reflect.apply(cluster[method], cluster, [...values, null]);
  await setImmediate();
  t.is(warnings.length, calls.length);
  await t.throwsAsync(cluster.changeMembers(null as never), { code: 'invalidOption' });
});

test.serial('a wrong value of `paced` causes a warning', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
  await cluster.settle();
  const warnings = collectWarnings(t);
  await cluster.node('n1').propose(1, { paced: 'yes' as never });
  await setImmediate();
  t.regex(warnings.join(), /Expected `paced` to be true or false, got 'yes'/u);
});

for (const value of ['n2', ['n2'], { node: 'n2' }])
  test.serial(`regression: stop(${JSON.stringify(value)}) warns that it stops every node`, async (t) => {
    const cluster = await Cluster.start({ engine: 'simulation', nodes: 3 });
    const warnings = collectWarnings(t);
    await Reflect.apply(cluster.stop, cluster, [value]);
    await setImmediate();
    t.regex(warnings.join(), /stops every node.*cluster\.crash\(id\).*cluster\.shutDown\(id\)/u);
    await t.throwsAsync(cluster.propose(1), { message: /stopped/u });
  });
