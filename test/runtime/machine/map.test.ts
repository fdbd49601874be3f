/** The built-in map: what each command and query does, and that it works in a cluster under its public name. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import ReplicatedMap from '../../../src/runtime/machine/map.js';
import { fakeRealLimits } from '../../cluster/fake-limits.js';
import { simulated } from '../../cluster/support.js';

test('set, delete and get', (t) => {
  const map = new ReplicatedMap();
  t.true(map.apply({ set: 'a', to: [1] }));
  t.true(map.apply({ set: '__proto__', to: 2 }));
  t.deepEqual(map.query({ get: 'a' }), { a: [1] });
  t.is(JSON.stringify(map.query({ get: '__proto__' })), '{"__proto__":2}');
  t.true(map.apply({ delete: 'a' }));
  t.deepEqual(map.query({ get: 'a' }), {});
});

test('with `if`, a command applies only if the current value matches, and null matches a missing key', (t) => {
  const map = new ReplicatedMap();
  t.false(map.apply({ set: 'a', to: 1, if: 0 }));
  t.true(map.apply({ set: 'a', to: { x: 1, y: 2 }, if: null }));
  t.false(map.apply({ set: 'a', to: 3, if: null }));
  t.false(map.apply({ delete: 'a', if: { x: 1 } }));
  t.deepEqual(map.query({ get: 'a' }), { a: { x: 1, y: 2 } });
  t.true(map.apply({ set: 'a', to: 3, if: { y: 2, x: 1 } }));
  t.true(map.apply({ delete: 'a', if: 3 }));
  t.deepEqual(map.query({ list: '' }), {});
});

test.serial(
  'a compare-and-set whose `if` is undefined is refused, and does not become a plain write',
  async (t) => {
    const stateMachine = import.meta.resolve('../../../src/machine/map.js');
    fakeRealLimits(t);
    await using cluster = await Cluster.start<ReplicatedMap>({ ...simulated, nodes: 1, stateMachine });
    await cluster.propose({ set: 'lock', to: 'a' });
    for (const command of [{ set: 'lock', to: 'b' }, { delete: 'lock' }])
      await t.throwsAsync(cluster.propose({ ...command, if: undefined } as never), {
        code: 'invalidOption',
        message: /^Expected `value\.if` .*null for a missing key.*got undefined$/u,
      });
    t.deepEqual(await cluster.read({ get: 'lock' }), { lock: 'a' });
  },
);

test('list returns the keys with a prefix, also on a map restored from a snapshot', (t) => {
  const map = new ReplicatedMap<number>();
  for (const [at, key] of ['b/1', 'a/1', 'a/2', 'a'].entries()) map.apply({ set: key, to: at });
  const copy = new ReplicatedMap<number>();
  copy.apply({ set: 'a/old', to: 9 });
  copy.restore(map.snapshot());
  for (const each of [map, copy]) {
    t.deepEqual(each.query({ list: 'a/' }), { 'a/1': 1, 'a/2': 2 });
    t.is(Object.keys(each.query({ list: '' })).length, 4);
  }
});

test('a malformed command is refused and changes nothing', (t) => {
  const map = new ReplicatedMap();
  map.apply({ set: 'a', to: 1 });
  const commands = [
    null,
    {},
    { set: 'a' },
    { set: 1, to: 2 },
    { set: 'a', to: 2, fi: 3 },
    { delete: 'a', to: 2 },
    { delete: 'a', set: 'a', to: 2 },
  ];
  for (const command of commands) t.throws(() => map.apply(command as never), { code: 'invalidOption' });
  for (const query of [null, {}, { get: 1 }, { get: 'a', list: 'a' }, { key: 'a' }]) {
    t.throws(() => map.query(query as never), { code: 'invalidOption' });
  }
  t.deepEqual(map.query({ list: '' }), { a: 1 });
});

test.serial('a cluster runs the map under its public module name', async (t) => {
  const stateMachine = import.meta.resolve('electorate/map');
  fakeRealLimits(t);
  await using cluster = await Cluster.start<ReplicatedMap<string>>({ ...simulated, stateMachine });
  await cluster.propose({ set: 'color', to: 'red' });
  const { result } = await cluster.propose({ set: 'color', to: 'blue', if: 'green' });
  const { color } = await cluster.read({ get: 'color' });
  t.deepEqual([result, color satisfies string | undefined], [false, 'red']);
  await t.throwsAsync(cluster.propose({ delete: 1 } as never), {
    code: 'commandFailed',
    message: /delete: KEY/u,
  });
});
