/** Recording the nodes of a data directory, which takes a thread. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import test from 'ava';
import { assert, property, constant, oneof, string } from 'fast-check';
import {
  recordNodes,
  recordReplica,
  openDataDir,
  storePathOf,
} from '../../../src/runtime/data-dir/data-dir.js';
import { ElectorateError } from '../../../src/base/errors.js';
import { alteredBytes, alteredJson } from '../../support/altered.js';
import { seedCount, seeded } from '../../support/seeded.js';
import { freshFolder } from '../storage/folders.js';
import { members, ours } from './two-nodes.js';

test('an identity file with any content is either fully used, or rejected with a reason and left unchanged', async (t) => {
  const folder = freshFolder(t);
  const file = join(folder, 'electorate.json');
  const founding = { voters: ['n1', 'n2'], oldVoters: null, learners: [] };
  const real = { ...ours, nodes: ['n1'], removed: ['n2'], replica: { lives: 2, founding } };
  const content = oneof(
    constant(Buffer.from(JSON.stringify(real))),
    string().map((said) => Buffer.from(said)),
    alteredBytes(Buffer.from(JSON.stringify(real))),
    alteredJson(real).map((said) => Buffer.from(JSON.stringify(said))),
  );
  const seen = { used: 0, refused: 0 };
  await assert(
    property(content, async (written) => {
      await writeFile(file, written);
      try {
        const { identity } = await openDataDir(folder, members);
        for (const id of identity.nodes) t.is(dirname(storePathOf(folder, id)), folder);
        recordReplica(folder, identity.group, {});
        await recordNodes(folder, identity.nodes);
        t.deepEqual((await openDataDir(folder, members)).identity.nodes, identity.nodes);
        seen.used += 1;
      } catch (error) {
        if (!(error instanceof ElectorateError) || !error.message.includes(folder)) throw error;
        t.deepEqual(await readFile(file), written);
        seen.refused += 1;
      }
    }),
    seeded(150, 25),
  );
  t.true(Math.min(seen.used, seen.refused) > seedCount(5, 0), JSON.stringify(seen));
});

test('recording a membership change does not block the event loop, however slow the disk is', async (t) => {
  const folder = freshFolder(t);
  await openDataDir(folder, members);
  const order: string[] = [];
  setImmediate(() => order.push('other work'));
  await recordNodes(folder, ['n1']);
  t.deepEqual([...order, ...(await readdir(folder))], ['other work', 'electorate.json']);
});

test('reopening restores the current and the removed nodes, and keeps the founding options', async (t) => {
  const folder = freshFolder(t);
  await openDataDir(folder, members);
  await recordNodes(folder, ['n1', 'n2', 'n3']);
  await recordNodes(folder, ['n2', 'n3']);
  const { identity } = await openDataDir(folder, members);
  t.deepEqual([identity.voters, identity.nodes, identity.removed], [['n1', 'n2'], ['n2', 'n3'], ['n1']]);
  await recordNodes(folder, ['n1', 'n3']);
  t.deepEqual((await openDataDir(folder, members)).identity.removed, ['n2']);
});
