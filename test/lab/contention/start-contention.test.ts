/** Tests how loads start and follow `@current-leader`, on stub clusters that record the loads of their nodes. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { Commands } from '../../../src/lab/client/commands.js';
import { readContention } from '../../../src/lab/contention/contentions.js';
import { allHave } from '../../../src/lab/contention/evidence.js';
import { startContention } from '../../../src/lab/contention/start-contention.js';
import { asNodeId } from '../../../src/raft/brands.js';

class StubCluster {
  readonly nodeIds = ['n1', 'n2', 'n3'];
  readonly down = new Set<string>();
  readonly listeners = new Set<(event: object) => void>();
  readonly #loads = new Set<string>();

  get loads(): string[] {
    return [...this.#loads].toSorted();
  }

  async start(contention: string): ReturnType<typeof startContention> {
    const first = { commands: new Commands(), leader: asNodeId('n1'), seed: 1 };
    return await startContention(readContention(contention), this as unknown as Cluster, first);
  }

  /** Resolves when the listeners have reacted, since all methods of the stub respond at once. */
  async emit(event: object): Promise<void> {
    for (const listener of this.listeners) listener(event);
    await setImmediate();
  }

  subscribe(listener: (event: object) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  async burden(id: string, burden: { readonly type: string } | null): Promise<void> {
    if (burden === null) for (const type of ['hog', 'memory']) this.#loads.delete(`${id} ${type}`);
    else this.#set(id, burden.type, true);
  }

  async slowDisk(id: string, { ms }: { readonly ms: number }): Promise<void> {
    this.#set(id, 'disk', ms > 0);
  }

  #set(id: string, type: string, isOn: boolean): void {
    if (this.down.has(id)) throw new ElectorateError('nodeDown', `${id} is down`);
    if (isOn) this.#loads.add(`${id} ${type}`);
    else this.#loads.delete(`${id} ${type}`);
  }
}

const elected = (node: string, term: number): object => ({ type: 'elected', node, term });

test('@current-leader moves to each new leader, while @leader stays on the first', async (t) => {
  const cluster = new StubCluster();
  const load = await cluster.start('hog:1/2@current-leader+memory:1@leader');
  t.deepEqual(cluster.loads, ['n1 hog', 'n1 memory']);
  await cluster.emit(elected('n2', 3));
  t.deepEqual(cluster.loads, ['n1 memory', 'n2 hog']);
  // The event of an earlier term arrives late.
  await cluster.emit(elected('n3', 2));
  t.deepEqual(cluster.loads, ['n1 memory', 'n2 hog']);
  await load.end();
  t.deepEqual([cluster.loads, cluster.listeners.size], [[], 0]);
});

test('a leader that crashed loses the load of @current-leader when it restarts, and keeps the others', async (t) => {
  const cluster = new StubCluster();
  const load = await cluster.start('disk:5@current-leader+hog:1/2@current-leader+memory:1@n1');
  cluster.down.add('n1');
  await cluster.emit(elected('n2', 2));
  cluster.down.clear();
  await cluster.emit({ type: 'restarted', node: 'n1' });
  t.deepEqual(cluster.loads, ['n1 memory', 'n2 disk', 'n2 hog']);
  await load.end();
  t.deepEqual(cluster.loads, []);
});

test('@current-leader skips a leader that is already down, and loads the next', async (t) => {
  const cluster = new StubCluster();
  const load = await cluster.start('memory:1@current-leader');
  cluster.down.add('n2');
  await cluster.emit(elected('n2', 2));
  await cluster.emit(elected('n3', 3));
  t.deepEqual(cluster.loads, ['n3 memory']);
  await t.notThrowsAsync(load.end());
});

test('the effect of @current-leader is summed over the leaders', (t) => {
  const blocked = ['n1', 'n2'].map((node) => ({ node, amount: 60 }));
  t.deepEqual([100, 130].map((min) => allHave(blocked, 'current-leader', min)), [true, false]); // prettier-ignore
});

test('starve refuses @current-leader with the reason', (t) => {
  t.throws(() => readContention('starve:2@current-leader'), { code: 'invalidOption', message: /priority/u });
});

test('no two loads draw the same random intervals, even after one has followed the leader', async (t) => {
  const seeds: number[] = [];
  const { text, generators } = readContention('disk:1/~5@current-leader+main:1/~5');
  const begin = async ({ seed }: { readonly seed: number }) => {
    seeds.push(seed);
    return { end: async () => {} };
  };
  const cluster = new StubCluster();
  const load = await startContention(
    { text, generators: generators.map((generator) => Object.assign(generator, { begin })) },
    cluster as unknown as Cluster,
    { commands: new Commands(), leader: asNodeId('n1'), seed: 1 },
  );
  await cluster.emit(elected('n2', 3));
  await load.end();
  t.is(new Set(seeds).size, 3);
  t.false(seeds.includes(1), "the run's own seed times the leader faults");
});

test('a start that fails halfway undoes what it had started', async (t) => {
  const calls: string[] = [];
  const record = (call: string) => (id: string, what: unknown) => {
    calls.push(`${call} ${id} ${JSON.stringify(what)}`);
    return call === 'slowDisk' && id === 'n2' ? Promise.reject(new Error('no such disk')) : Promise.resolve();
  };
  const verbs = { burden: record('burden'), slowDisk: record('slowDisk') };
  const cluster = { nodeIds: ['n1', 'n2'], ...verbs } as unknown as Cluster;
  const contention = readContention('memory:1@leader+disk:3+burners:1');
  await t.throwsAsync(
    startContention(contention, cluster, { commands: new Commands(), leader: asNodeId('n1'), seed: 1 }),
    {
      message: 'no such disk',
    },
  );
  t.deepEqual(calls, [
    'burden n1 {"type":"memory","megabytesPerSecond":1}',
    'slowDisk n1 {"type":"fixed","ms":3}',
    'slowDisk n2 {"type":"fixed","ms":3}',
    'slowDisk n1 {"type":"fixed","ms":0}',
    'slowDisk n2 {"type":"fixed","ms":0}',
    'burden n1 null',
  ]);
});
