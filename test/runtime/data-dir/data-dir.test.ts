/** A data directory opens only for the cluster that owns it. */
import { chmod, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import {
  hasStore,
  makeTemporaryDataDir,
  markFounded,
  recordNodes,
  recordReplica,
  openDataDir,
  removeTemporary,
  storePathOf,
} from '../../../src/runtime/data-dir/data-dir.js';
import { findIdentity } from '../../../src/runtime/data-dir/identity.js';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import { flipped, freshFolder, byteStep } from '../storage/folders.js';
import { testRequiring } from '../../support/requirements.js';
import { members, nodes, ours } from './two-nodes.js';

async function contentsOf(folder: string): Promise<Record<string, string>> {
  const names = await readdir(folder);
  return Object.fromEntries(
    await Promise.all(names.map(async (name) => [name, await readFile(join(folder, name), 'utf8')])),
  );
}

testRequiring('/proc')(
  'a directory that the OS cannot create is rejected at once, without an endless retry',
  async (t) => {
    await t.throwsAsync(openDataDir('/proc/electorate/data', members), { code: 'dataDirUnusable' });
  },
);

test('a new directory is created, claimed, and reopened with the same group', async (t) => {
  const path = join(freshFolder(t), 'deep', 'down');
  const first = await openDataDir(path, members);
  t.is(first.path, path);
  t.false(first.temporary);
  const again = await openDataDir(path, { ...members, voters: nodes.toReversed() });
  t.deepEqual(again.identity, first.identity);
  t.deepEqual(await readdir(path), ['.gitignore', 'electorate.json']);
  await removeTemporary(again);
  t.deepEqual(await readdir(path), ['.gitignore', 'electorate.json']);
});

test('rejected and left unchanged: a directory of other nodes', async (t) => {
  const folder = freshFolder(t);
  await openDataDir(folder, members);
  const before = await contentsOf(folder);
  await t.throwsAsync(openDataDir(folder, { voters: [...nodes, asNodeId('n3')], learners: [] }), {
    code: 'storeForeign',
    message: /n1, n2/u,
  });
  t.deepEqual(await contentsOf(folder), before);
});

test('rejected and left unchanged: a directory of the same nodes in other roles', async (t) => {
  const folder = freshFolder(t);
  const [n1, n2, n3] = ['n1', 'n2', 'n3'].map(asNodeId) as [NodeId, NodeId, NodeId];
  await openDataDir(folder, { voters: [n1, n2, n3], learners: [] });
  const before = await contentsOf(folder);
  // A quorum of these two could lack what a quorum of the three has committed.
  await t.throwsAsync(openDataDir(folder, { voters: [n1, n2], learners: [n3] }), {
    code: 'storeForeign',
    message: /with voters n1, n2, learners n3, but .* voters n1, n2, n3, no learners$/u,
  });
  t.deepEqual(await contentsOf(folder), before);
});

test('rejected and left unchanged: a directory of another program', async (t) => {
  const folder = freshFolder(t);
  await writeFile(join(folder, 'thesis.txt'), 'all my work');
  await t.throwsAsync(openDataDir(folder, members), { code: 'storeForeign', message: /thesis\.txt/u });
  t.deepEqual(await contentsOf(folder), { 'thesis.txt': 'all my work' });
});

for (const [content, message] of [
  ['', /Cannot parse .*electorate\.json: Unexpected end/u],
  ['{', /JSON/u],
  ['null', /expected a JSON object/u],
  ['{"format":1}', /expected `group` to be a string, got undefined/u],
  [{ ...ours, format: 3 }, /expected `format` to be 1 or 2, got 3/u],
  [{ ...ours, voters: ['n1', 'n1'] }, /expected `voters` to be a list of unique node ids/u],
  [{ ...ours, nodes: ['n1', '../n2'] }, /expected `nodes` to be .*, got \["n1","\.\.\/n2"\]/u],
  [{ ...ours, replica: { lives: -1, founding: null } }, /expected `replica` to be/u],
  [{ ...ours, founded: '\u009b2J' }, /expected `founded` to be true or false, got "�2J"/u],
] as const) {
  const written = typeof content === 'string' ? content : JSON.stringify(content);
  test(`rejected and left unchanged: an identity of ${JSON.stringify(written)}`, async (t) => {
    const folder = freshFolder(t);
    await writeFile(join(folder, 'electorate.json'), written);
    await t.throwsAsync(openDataDir(folder, members), { code: 'storeForeign', message });
    await t.throwsAsync(recordNodes(folder, ['n1']), { code: 'storeForeign', message });
    t.deepEqual(await contentsOf(folder), { 'electorate.json': written });
  });
}

test('refused: a path that is a file, and one below a file', async (t) => {
  const file = join(freshFolder(t), 'file');
  await writeFile(file, 'x');
  for (const path of [file, join(file, 'below')]) {
    await t.throwsAsync(openDataDir(path, members), {
      code: 'dataDirUnusable',
      message: /^Expected `dataDir` to be/u,
    });
  }
});

test('after the cluster is founded, a missing store counts as lost and the other stores are untouched', async (t) => {
  const folder = freshFolder(t);
  await openDataDir(folder, members);
  for (const id of nodes) {
    await mkdir(storePathOf(folder, id));
    await writeFile(join(storePathOf(folder, id), 'CURRENT'), '');
    t.true(hasStore(storePathOf(folder, id)));
  }
  markFounded(folder);
  markFounded(folder);
  t.true((await openDataDir(folder, members)).identity.founded);

  await rm(storePathOf(folder, asNodeId('n2')), { recursive: true });
  await t.throwsAsync(openDataDir(folder, members), {
    code: 'storeLost',
    message: /store of n2 is missing/u,
  });
  t.deepEqual(await readdir(folder), ['electorate.json', 'n1']);
});

async function modeOf(path: string): Promise<string> {
  return ((await stat(path)).mode & 0o777).toString(8);
}

testRequiring('posix')(
  'a new directory is accessible only to its owner, and its parents get default permissions',
  async (t) => {
    const parent = join(freshFolder(t), 'lib');
    await openDataDir(join(parent, 'data'), members);
    t.is(await modeOf(join(parent, 'data')), '700');
    t.is(await modeOf(parent), (0o777 & ~process.umask()).toString(8));
  },
);

for (const [before, after] of [
  [0o755, '700'],
  [0o777, '700'],
  [0o750, '750'],
  [0o770, '770'],
  [0o775, '770'],
] as const) {
  testRequiring('posix')(
    `a folder with mode ${before.toString(8)} has ${after} once it was opened`,
    async (t) => {
      const folder = freshFolder(t);
      for (const state of ['empty', 'of an earlier run']) {
        await chmod(folder, before);
        await openDataDir(folder, members);
        t.is(await modeOf(folder), after, state);
      }
    },
  );
}

testRequiring('posix')(
  'rejected with its permissions unchanged: a directory of another program',
  async (t) => {
    const folder = freshFolder(t);
    await writeFile(join(folder, 'index.html'), 'Welcome');
    await chmod(folder, 0o755);
    await t.throwsAsync(openDataDir(folder, members), { code: 'storeForeign' });
    t.is(await modeOf(folder), '755');
  },
);

test('a temporary directory is removed with its cluster, unless it is set to be kept', async (t) => {
  const exitListeners = process.listenerCount('exit');
  const going = await makeTemporaryDataDir(members, false);
  const kept = await makeTemporaryDataDir(members, true);
  t.is(process.listenerCount('exit'), exitListeners + 1);
  await removeTemporary(going);
  await removeTemporary(kept);
  await t.throwsAsync(readdir(going.path), { code: 'ENOENT' });
  t.deepEqual(await readdir(kept.path), ['.gitignore', 'electorate.json']);
  t.is(process.listenerCount('exit'), exitListeners);
  await rm(kept.path, { recursive: true });
});

test('a flipped bit in the identity file is refused or harmless, and a rewritten file is no damage', async (t) => {
  const folder = freshFolder(t);
  const path = join(folder, 'electorate.json');
  const { identity } = await openDataDir(folder, members);
  recordReplica(folder, identity.group, { lives: 7 });
  const bytes = await readFile(path);
  const expected = findIdentity(folder);
  for (let at = 0; at < bytes.length; at += byteStep) {
    await writeFile(path, flipped(bytes, at, 1));
    try {
      t.like(findIdentity(folder), { group: expected?.group, voters: nodes, replica: { lives: 7 } });
    } catch (error) {
      t.regex(String(error), /(?:is damaged|Cannot parse).*"Damaged files"/su);
    }
  }
  // An older file on one line may have an outdated checksum, and a user may edit the list of nodes.
  await writeFile(path, JSON.stringify({ ...JSON.parse(String(bytes)), founded: true }));
  t.deepEqual<unknown, object>(findIdentity(folder), { ...expected, founded: true });
  await writeFile(
    path,
    String(bytes).replace('"nodes":["n1","n2"],"removed":[]', '"nodes":["n1"],"removed":["n2"]'),
  );
  t.like(findIdentity(folder), { nodes: ['n1'], removed: ['n2'] });
});

test('regression: stores without their `LOCK` still point to the missing electorate.json', async (t) => {
  const folder = freshFolder(t);
  await mkdir(join(folder, 'n1/wal'), { recursive: true });
  t.throws(() => findIdentity(folder), { code: 'storeForeign', message: /It has no electorate\.json/u });
});
