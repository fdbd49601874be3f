/** The ways of taking a backup that docs/internals/storage.md describes, and the one that it warns against. */
import { join } from 'node:path';
import test from 'ava';
import { Replica } from '../../../src/index.js';
import type ReplicatedMap from '../../../src/runtime/machine/map.js';
import { electorate } from '../../cli/electorate.js';
import { temporaryFolder } from '../../cluster/support.js';
import { imageOf, restore, type Image } from '../../runtime/storage/durability/damages.js';
import { freePorts } from '../../runtime/network/support.js';

const stateMachine = new URL('../../../src/machine/map.js', import.meta.url);

/** Returns a copy that has read the files whose names match earlier than the others. */
function slowCopy(early: Image, late: Image, readFirst: RegExp): Image {
  return new Map([...late, ...[...early].filter(([name]) => readFirst.test(name))]);
}

test('a copy of a stopped replica and an instant image recover whole, and a slow copy never passes for whole', async (t) => {
  t.timeout(300_000);
  await using folder = await temporaryFolder();
  const dataDir = join(folder.path, 'a');
  const [port] = await freePorts(1);
  const options = { id: 'a', group: 'g', members: { a: `127.0.0.1:${port}` }, dataDir, stateMachine };
  const start = (snapshotAfter = 1_000): Promise<Replica<ReplicatedMap>> =>
    Replica.start<ReplicatedMap>({ ...options, snapshotAfter, stopOnSigterm: false });
  let count = 0;
  const write = async (replica: Replica<ReplicatedMap>, keys: number): Promise<Image> => {
    for (const end = count + keys; count < end; count += 1)
      await replica.propose({ set: `k${count}`, to: count });
    return imageOf(dataDir);
  };
  const recoveredKeys = async (backup: Image): Promise<number> => {
    restore(dataDir, backup);
    t.like(await electorate(['recover', '--dry-run', '--force', dataDir]), { code: 0 });
    t.like(await electorate(['recover', dataDir]), { code: 0 });
    await using replica = await start();
    return Object.keys((await replica.read({ list: 'k' })) ?? {}).length;
  };

  const first = await start();
  const early = await write(first, 10);
  const instant = await write(first, 10);
  await first.stop();
  const stopped = imageOf(dataDir);
  const compacting = async (): Promise<Image> => {
    const replica = await start(10);
    for (const end = count + 60; count < end; count += 1) await replica.propose({ set: `k${count}`, to: 0 });
    await replica.stop();
    return imageOf(dataDir);
  };
  const compacted = await compacting();
  const compactedAgain = await compacting();

  t.is(await recoveredKeys(stopped), 20);
  t.is(await recoveredKeys(instant), 20);

  const behindItsEnd = slowCopy(early, instant, /\.wal$/u);
  restore(dataDir, behindItsEnd);
  await t.throwsAsync(start(), { code: 'storeLost' });
  t.is(await recoveredKeys(behindItsEnd), 10);

  restore(dataDir, slowCopy(compacted, compactedAgain, /snapshot$/u));
  const checked = await electorate(['recover', '--dry-run', '--force', dataDir]);
  t.not(checked.code, 0);
  t.regex(checked.stderr, /the snapshot is missing or too old/u);
});
