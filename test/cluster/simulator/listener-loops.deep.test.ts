/** A listener whose call emits the next event cannot stop virtual time, although nothing awaits that call. */
import test from 'ava';
import { Cluster, type ClusterEvent } from '../../../src/index.js';

const simulation = { engine: 'simulation', seed: 1, nodes: 3 } as const;
/** Ends a loop that has stopped the clock, so that its test fails instead of hanging. */
const maxCalls = 35_000;

const loops: [string, ClusterEvent['type'], (cluster: Cluster, follower: string) => Promise<unknown>][] = [
  ['heals', 'healed', (cluster) => cluster.heal()],
  ['isolates twice', 'isolated', (cluster, id) => Promise.all([cluster.isolate(id), cluster.isolate(id)])],
  ['isolates after an await', 'isolated', (cluster, id) => Promise.resolve().then(() => cluster.isolate(id))],
  ['campaigns', 'campaignRequested', (cluster, id) => cluster.campaign(id)],
];
for (const [name, type, call] of loops)
  test.serial(`regression: time advances while a listener ${name} on each ${type} event`, async (t) => {
    await using cluster = await Cluster.start(simulation);
    const follower = (await cluster.settle()).id === 'n1' ? 'n2' : 'n1';
    let calls = 0;
    const react = (): void => {
      calls += 1;
      if (calls < maxCalls) call(cluster, follower).catch(() => {});
    };
    cluster.subscribe((event) => event.type === type && react());
    react();
    await cluster.sleep(50);
    t.true(calls > 1 && calls < maxCalls, `${calls} calls`);
  });

test.serial('a burst of faults of any length happens at one instant', async (t) => {
  await using cluster = await Cluster.start(simulation);
  const times = new Set<number>();
  cluster.subscribe(({ type, atMs }) => type === 'isolated' && times.add(atMs));
  await Promise.all(Array.from({ length: 11_000 }, () => cluster.isolate('n2')));
  t.is(times.size, 1);
});

test.serial('a finite chain of reactions completes, and later faults take no time again', async (t) => {
  await using cluster = await Cluster.start(simulation);
  const times: number[] = [];
  cluster.subscribe(
    ({ type, atMs }) => type === 'isolated' && times.push(atMs) < 10_100 && cluster.isolate('n2'),
  );
  await cluster.isolate('n2');
  await cluster.sleep(100);
  t.is(times.length, 10_100);
  t.is(times[9_900], times[0]);
  t.is(cluster.now(), (await cluster.crash('n1')).atMs);
});
