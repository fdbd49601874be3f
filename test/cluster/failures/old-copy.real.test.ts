/** A cluster refuses an older copy of a node's folder, and nothing else. Real threads and stores. */
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { openDataDir } from '../../../src/runtime/data-dir/data-dir.js';
import { findIdentity } from '../../../src/runtime/data-dir/identity.js';
import { StartRecords } from '../../../src/cluster/supervisor/start-records.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { backUp, onDisk, refusalOf, run, testEarlierRun, valuesOf } from './old-copy.js';
import { eventually, temporaryFolder } from '../support.js';

testEarlierRun('threads');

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

test.serial(
  'a copy from before the migration of store format 1 is refused after the first run',
  async (t) => {
    await using folder = await temporaryFolder();
    const released = fileURLToPath(new URL('../../../../test/released/data/values', import.meta.url));
    cpSync(released, folder.path, { recursive: true });
    const options = { nodes: 1, dataDir: folder.path };
    const putOldBack = await backUp(t, join(folder.path, 'n1'));
    await run(options, 'first');
    putOldBack();
    await t.throwsAsync(Cluster.start(options), refusalOf('n1'));
  },
);
