/** The cases of older copies of a node's folder that need many runs of a cluster, or nodes as processes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { Identity } from '../../../src/runtime/data-dir/identity.js';
import { backUp, onDisk, refusalOf, run, testEarlierRun, valuesOf } from './old-copy.js';
import { temporaryFolder } from '../support.js';

function editIdentity(dataDir: string, changeOf: (known: Identity) => Partial<Identity>): void {
  const path = join(dataDir, 'electorate.json');
  const known = JSON.parse(readFileSync(path, 'utf8')) as Identity;
  writeFileSync(path, JSON.stringify({ ...known, ...changeOf(known) }));
}

testEarlierRun('processes');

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
