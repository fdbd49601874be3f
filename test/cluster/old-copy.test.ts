/** A cluster refuses an older copy of a node's folder, and nothing else. Real threads, processes and stores. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { openDataDir } from '../../src/supervision/data-dir/data-dir.js';
import { findIdentity, type Identity } from '../../src/supervision/data-dir/identity.js';
import { StartRecords } from '../../src/cluster/supervisor/start-records.js';
import type { ClusterOptions } from '../../src/options/cluster-options.js';
import { asNodeId } from '../../src/raft/brands.js';
import { eventually, quick, temporaryFolder, valuesAt } from './support.js';

const { store: _, ...onDisk } = quick;

const refusalOf = (id: string): { code: string; message: RegExp } => ({
  code: 'storeLost',
  message: new RegExp(`is an older copy: ${id} has run since.*Put back the folder that ${id} last ran`, 'u'),
});

/** Copies a file or folder, and returns the function that puts the copy back in its place. */
async function backUp(t: ExecutionContext, path: string): Promise<() => void> {
  const folder = await temporaryFolder();
  t.teardown(() => folder[Symbol.asyncDispose]());
  cpSync(path, join(folder.path, 'copy'), { recursive: true });
  return () => {
    rmSync(path, { recursive: true });
    cpSync(join(folder.path, 'copy'), path, { recursive: true });
  };
}

/** Runs the cluster once and commits one value. */
async function run(options: ClusterOptions, value: string): Promise<void> {
  await using cluster = await Cluster.start(options);
  await cluster.propose(value);
}

/** The values in the log of a node, once it has caught up. */
async function valuesOf(cluster: Cluster, id: string): Promise<unknown[]> {
  await cluster.propose('last');
  await cluster.settle();
  const values = new Set(await valuesAt(cluster, id));
  if (!values.delete('last')) throw new Error(`${id} lacks the last value`);
  return [...values];
}

function editIdentity(dataDir: string, changeOf: (known: Identity) => Partial<Identity>): void {
  const path = join(dataDir, 'electorate.json');
  const known = JSON.parse(readFileSync(path, 'utf8')) as Identity;
  writeFileSync(path, JSON.stringify({ ...known, ...changeOf(known) }));
}

for (const placement of ['threads', 'processes'] as const) {
  test.serial(
    `${placement}: a folder from an earlier run is refused until the last one is back`,
    async (t) => {
      await using folder = await temporaryFolder();
      const options = { ...onDisk, placement, dataDir: folder.path };
      await run(options, 'first');
      const putOldBack = await backUp(t, join(folder.path, 'n2'));
      await run(options, 'second');
      const putLastBack = await backUp(t, join(folder.path, 'n2'));
      putOldBack();
      await t.throwsAsync(Cluster.start(options), refusalOf('n2'));
      await t.throwsAsync(Cluster.start(options), refusalOf('n2'), 'a refused start does not mark the copy');
      putLastBack();
      await using cluster = await Cluster.start(options);
      t.deepEqual(await valuesOf(cluster, 'n2'), ['first', 'second']);
    },
  );
}

test.serial('a dataDir that is restored as a whole opens, with the values of the backup', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...onDisk, dataDir: folder.path };
  await run(options, 'first');
  const restore = await backUp(t, folder.path);
  await run(options, 'second');
  restore();
  await using cluster = await Cluster.start(options);
  t.deepEqual(await valuesOf(cluster, 'n2'), ['first']);
});

test.serial('when only an old copy is left, the documented replacement keeps every write', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...onDisk, dataDir: folder.path };
  await run(options, 'first');
  const putOldBack = await backUp(t, join(folder.path, 'n2'));
  {
    await using cluster = await Cluster.start(options);
    await cluster.crash('n3');
    await cluster.propose('second');
  }
  putOldBack();
  await t.throwsAsync(Cluster.start(options), refusalOf('n2'));
  editIdentity(folder.path, () => ({ nodes: ['n1', 'n3'], removed: ['n2'] }));
  {
    await using cluster = await Cluster.start(options);
    await cluster.changeMembers({ voters: ['n1', 'n3', 'n4'] });
    await t.throwsAsync(cluster.addNode('n2'), refusalOf('n2'));
  }
  await using cluster = await Cluster.start(options);
  t.deepEqual(cluster.nodeIds.toSorted(), ['n1', 'n3', 'n4']);
  t.deepEqual(await valuesOf(cluster, 'n4'), ['first', 'second']);
});

test.serial(
  'an old copy restored in a running cluster is rejected, and the node can be replaced',
  async (t) => {
    await using cluster = await Cluster.start(onDisk);
    await cluster.shutDown('n2');
    const putOldBack = await backUp(t, join(cluster.options.dataDir ?? '', 'n2'));
    await cluster.restart('n2');
    await cluster.propose('first');
    await cluster.shutDown('n2');
    putOldBack();
    await t.throwsAsync(cluster.restart('n2'), refusalOf('n2'));
    t.like((await cluster.status()).nodes[1], { lifecycle: 'failed', failure: { code: 'storeLost' } });
    await cluster.replaceNode('n2', 'n4');
    t.deepEqual(await valuesOf(cluster, 'n4'), ['first']);
  },
);

test.serial('the next run rejects copies made before concurrent restarts', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...onDisk, dataDir: folder.path };
  const putOldBack = new Map<string, () => void>();
  {
    await using cluster = await Cluster.start(options);
    for (const id of cluster.nodeIds) {
      await cluster.shutDown(id);
      putOldBack.set(id, await backUp(t, join(folder.path, id)));
    }
    await Promise.all(cluster.nodeIds.map((id) => cluster.restart(id)));
  }
  for (const [id, putBack] of putOldBack) {
    const putLastBack = await backUp(t, join(folder.path, id));
    putBack();
    await t.throwsAsync(Cluster.start(options), refusalOf(id));
    putLastBack();
  }
});

test.serial('a node that was removed for some runs can return only with its latest directory', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...onDisk, dataDir: folder.path };
  let putOldBack: () => void;
  {
    await using cluster = await Cluster.start(options);
    await cluster.removeNode('n3');
    putOldBack = await backUp(t, join(folder.path, 'n3'));
    await cluster.addNode('n3');
    await cluster.removeNode('n3');
  }
  await run(options, 'first');
  await using cluster = await Cluster.start(options);
  const putLastBack = await backUp(t, join(folder.path, 'n3'));
  putOldBack();
  await t.throwsAsync(cluster.addNode('n3'), refusalOf('n3'));
  putLastBack();
  await cluster.addNode('n3');
  t.deepEqual(await valuesOf(cluster, 'n3'), ['first']);
});

test.serial(
  'a start that ends before it is recorded causes no rejection and hides no old copy',
  async (t) => {
    await using folder = await temporaryFolder();
    const options = { ...onDisk, nodes: 1, dataDir: folder.path };
    await run(options, 'first');
    const forgetStart = await backUp(t, join(folder.path, 'electorate.json'));
    for (const value of ['second', 'third']) {
      await run(options, value);
      forgetStart();
    }
    const putOldBack = await backUp(t, join(folder.path, 'n1'));
    await run(options, 'fourth');
    putOldBack();
    await t.throwsAsync(Cluster.start(options), refusalOf('n1'));
  },
);

test.serial('the mark of an attempt that has not opened the store is never recorded', async (t) => {
  await using folder = await temporaryFolder();
  const id = asNodeId('n1');
  await openDataDir(folder.path, { voters: [id], learners: [] });
  const records = new StartRecords(folder.path, { starts: {}, isTemporary: false });
  const opened = records.issue(id);
  records.markOpened(id, opened);
  // The node dies and is started again while the other nodes still open their stores.
  t.true(records.issue(id).next > opened.next);
  records.recordFounded([id]);
  t.deepEqual(findIdentity(folder.path)?.starts, { n1: opened.next });
});

test.serial('a restarted node takes no part until its start is recorded', async (t) => {
  await using folder = await temporaryFolder();
  await using cluster = await Cluster.start({ ...onDisk, dataDir: folder.path });
  const file = join(folder.path, 'electorate.json');
  const repair = await backUp(t, file);
  rmSync(file);
  mkdirSync(file);
  await t.throwsAsync(cluster.restart('n2'), { code: 'dataDirUnusable' });
  t.not((await cluster.status()).nodes[1]?.lifecycle, 'up');
  repair();
  await eventually(async () => (await cluster.status()).nodes[1]?.lifecycle === 'up');
  await cluster.propose('first');
  t.deepEqual(await valuesOf(cluster, 'n2'), ['first']);
});

test.serial('a copy from before the upgrade from cc8e636 is refused after the first run', async (t) => {
  await using folder = await temporaryFolder();
  const released = fileURLToPath(new URL('../../../test/released/data/values', import.meta.url));
  cpSync(released, folder.path, { recursive: true });
  const options = { nodes: 1, dataDir: folder.path };
  const putOldBack = await backUp(t, join(folder.path, 'n1'));
  await run(options, 'first');
  putOldBack();
  await t.throwsAsync(Cluster.start(options), refusalOf('n1'));
});
