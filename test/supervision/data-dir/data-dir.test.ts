/** A data directory opens only for the cluster that owns it. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readdir, readFile, realpath, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import test, { type TestFn } from 'ava';
import { assert, asyncProperty, constant, oneof, string } from 'fast-check';
import {
  hasStore,
  makeTemporaryDataDir,
  markFounded,
  recordNodes,
  recordReplica,
  openDataDir,
  removeTemporary,
  storePathOf,
} from '../../../src/supervision/data-dir/data-dir.js';
import { findIdentity } from '../../../src/supervision/data-dir/identity.js';
import { ElectorateError } from '../../../src/base/errors.js';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import { alteredBytes, alteredJson } from '../../support/altered.js';
import { temporaryFolder } from '../../cluster/support.js';
import { seeded } from '../../support/seeded.js';
import { flipped } from '../../storage/folders.js';
import { testRequiring } from '../../support/requirements.js';

const source = new URL('../../../src/supervision/data-dir/data-dir.js', import.meta.url);
const withFolder = test as TestFn<{ folder: string }>;
const nodes = ['n1', 'n2'].map(asNodeId);
const members = { voters: nodes, learners: [] };

withFolder.beforeEach(async (t) => {
  t.context.folder = await mkdtemp(join(tmpdir(), 'electorate-test-'));
});

withFolder.afterEach.always(async (t) => {
  await rm(t.context.folder, { recursive: true, force: true });
});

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

withFolder('a new directory is created, claimed, and reopened with the same group', async (t) => {
  const path = join(t.context.folder, 'deep', 'down');
  const first = await openDataDir(path, members);
  t.is(first.path, path);
  t.false(first.temporary);
  const again = await openDataDir(path, { ...members, voters: nodes.toReversed() });
  t.deepEqual(again.identity, first.identity);
  t.deepEqual(await readdir(path), ['electorate.json']);
  await removeTemporary(again);
  t.deepEqual(await readdir(path), ['electorate.json']);
});

withFolder(
  'when processes claim a directory concurrently, one wins and all see the same owner',
  async (t) => {
    const { folder } = t.context;
    const program = `
    import { once } from 'node:events';
    import { openDataDir } from ${JSON.stringify(source)};
    console.log('there');
    await once(process.stdin.resume(), 'end');
    const { identity } = await openDataDir(${JSON.stringify(folder)}, { voters: ['n1'], learners: [] });
    console.log(identity.group);`;
    const children = Array.from({ length: 4 }, () =>
      spawn(process.execPath, ['--input-type=module', '--eval', program], {
        stdio: ['pipe', 'pipe', 'inherit'],
      }),
    );
    await Promise.all(children.map(({ stdout }) => once(stdout, 'readable')));
    const said = children.map(({ stdout }) => text(stdout));
    for (const { stdin } of children) stdin.end();
    t.is(new Set(await Promise.all(said)).size, 1);
    t.deepEqual(await readdir(folder), ['electorate.json']);
  },
);

withFolder(
  'an identity file with any content is either fully used, or rejected with a reason and left unchanged',
  async (t) => {
    const { folder } = t.context;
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
      asyncProperty(content, async (written) => {
        await writeFile(file, written);
        try {
          const { identity } = await openDataDir(folder, members);
          for (const id of identity.nodes) t.is(dirname(storePathOf(folder, id)), folder);
          recordReplica(folder, {});
          await recordNodes(folder, identity.nodes);
          t.deepEqual((await openDataDir(folder, members)).identity.nodes, identity.nodes);
          seen.used += 1;
        } catch (error) {
          if (!(error instanceof ElectorateError) || !error.message.includes(folder)) throw error;
          t.deepEqual(await readFile(file), written);
          seen.refused += 1;
        }
      }),
      seeded(150),
    );
    t.true(seen.used > 5 && seen.refused > 5, JSON.stringify(seen));
  },
);

withFolder('rejected and left unchanged: a directory of other nodes', async (t) => {
  const { folder } = t.context;
  await openDataDir(folder, members);
  const before = await contentsOf(folder);
  await t.throwsAsync(openDataDir(folder, { voters: [...nodes, asNodeId('n3')], learners: [] }), {
    code: 'storeForeign',
    message: /n1, n2/u,
  });
  t.deepEqual(await contentsOf(folder), before);
});

withFolder('rejected and left unchanged: a directory of the same nodes in other roles', async (t) => {
  const { folder } = t.context;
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

withFolder('rejected and left unchanged: a directory of another program', async (t) => {
  const { folder } = t.context;
  await writeFile(join(folder, 'thesis.txt'), 'all my work');
  await t.throwsAsync(openDataDir(folder, members), { code: 'storeForeign', message: /thesis\.txt/u });
  t.deepEqual(await contentsOf(folder), { 'thesis.txt': 'all my work' });
});

const ours = {
  format: 1,
  group: 'g',
  voters: ['n1', 'n2'],
  learners: [],
  founded: false,
  nodes: ['n1', 'n2'],
  removed: [],
  replica: null,
};

for (const [content, message] of [
  ['', /Cannot parse .*electorate\.json: Unexpected end/u],
  ['{', /JSON/u],
  ['null', /expected a JSON object/u],
  ['{"format":1}', /expected `group` to be a string, got undefined/u],
  [{ ...ours, format: 2 }, /expected `format` to be 1, got 2/u],
  [{ ...ours, voters: ['n1', 'n1'] }, /expected `voters` to be a list of unique node ids/u],
  [{ ...ours, nodes: ['n1', '../n2'] }, /expected `nodes` to be .*, got \["n1","\.\.\/n2"\]/u],
  [{ ...ours, replica: { lives: -1, founding: null } }, /expected `replica` to be/u],
  [{ ...ours, founded: '\u009b2J' }, /expected `founded` to be true or false, got "�2J"/u],
] as const) {
  const written = typeof content === 'string' ? content : JSON.stringify(content);
  withFolder(`rejected and left unchanged: an identity of ${JSON.stringify(written)}`, async (t) => {
    const { folder } = t.context;
    await writeFile(join(folder, 'electorate.json'), written);
    await t.throwsAsync(openDataDir(folder, members), { code: 'storeForeign', message });
    await t.throwsAsync(recordNodes(folder, ['n1']), { code: 'storeForeign', message });
    t.deepEqual(await contentsOf(folder), { 'electorate.json': written });
  });
}

withFolder(
  'recording a membership change does not block the event loop, however slow the disk is',
  async (t) => {
    const { folder } = t.context;
    await openDataDir(folder, members);
    const order: string[] = [];
    setImmediate(() => order.push('other work'));
    await recordNodes(folder, ['n1']);
    t.deepEqual([...order, ...(await readdir(folder))], ['other work', 'electorate.json']);
  },
);

withFolder('refused: a path that is a file, and one below a file', async (t) => {
  const file = join(t.context.folder, 'file');
  await writeFile(file, 'x');
  for (const path of [file, join(file, 'below')]) {
    await t.throwsAsync(openDataDir(path, members), {
      code: 'dataDirUnusable',
      message: /^Expected `dataDir` to be/u,
    });
  }
});

withFolder(
  'after the cluster is founded, a missing store counts as lost and the other stores are untouched',
  async (t) => {
    const { folder } = t.context;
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
  },
);

withFolder(
  'reopening restores the current and the removed nodes, and keeps the founding options',
  async (t) => {
    const { folder } = t.context;
    await openDataDir(folder, members);
    await recordNodes(folder, ['n1', 'n2', 'n3']);
    await recordNodes(folder, ['n2', 'n3']);
    const { identity } = await openDataDir(folder, members);
    t.deepEqual([identity.voters, identity.nodes, identity.removed], [['n1', 'n2'], ['n2', 'n3'], ['n1']]);
    await recordNodes(folder, ['n1', 'n3']);
    t.deepEqual((await openDataDir(folder, members)).identity.removed, ['n2']);
  },
);

async function modeOf(path: string): Promise<string> {
  return ((await stat(path)).mode & 0o777).toString(8);
}

testRequiring('posix')(
  'a new directory is accessible only to its owner, and its parents get default permissions',
  async (t) => {
    await using temporary = await temporaryFolder();
    const parent = join(temporary.path, 'lib');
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
      await using temporary = await temporaryFolder();
      const folder = temporary.path;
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
    await using temporary = await temporaryFolder();
    const folder = temporary.path;
    await writeFile(join(folder, 'index.html'), 'Welcome');
    await chmod(folder, 0o755);
    await t.throwsAsync(openDataDir(folder, members), { code: 'storeForeign' });
    t.is(await modeOf(folder), '755');
  },
);

testRequiring('linux', 'strace')(
  'every record in the directory is fsynced, with its directory entry, before the call resolves',
  async (t) => {
    await using temporary = await temporaryFolder();
    // The trace names files by their real paths.
    const folder = await realpath(temporary.path);
    const path = join(folder, 'data');
    const program = `
      import { writeSync } from 'node:fs';
      import * as dataDir from ${JSON.stringify(source)};
      const path = ${JSON.stringify(path)};
      await dataDir.openDataDir(path, { voters: ['n1'], learners: [] });
      writeSync(1, 'claimed');
      dataDir.markFounded(path);
      writeSync(1, 'founded');
      await dataDir.recordNodes(path, ['n1', 'n2']);
      writeSync(1, 'nodes');
      dataDir.recordReplica(path, { lives: 1 });
      writeSync(1, 'lives');`;
    const trace = join(folder, 'trace');
    const options = ['-f', '-y', '-e', 'trace=mkdir,rename,link,fsync,write', '-o', trace];
    const evaluate = [process.execPath, '--input-type=module', '--eval', program];
    await promisify(execFile)('strace', [...options, ...evaluate]);
    /** The files written, and the directories with new entries, since their last fsync. */
    const unsafe = new Set<string>();
    const told: string[] = [];
    for (const line of (await readFile(trace, 'utf8')).split('\n')) {
      if (/mkdir\(.*\/data"/u.test(line)) unsafe.add(folder);
      if (/(?:rename|link)\(.*\/electorate\.json"/u.test(line)) unsafe.add(path);
      const draft = /write\(\d+<(?<file>[^>]*electorate\.json[^>]*)>/u.exec(line)?.groups?.['file'];
      if (draft !== undefined) unsafe.add(draft);
      unsafe.delete(/fsync\(\d+<(?<flushed>[^>]*)>/u.exec(line)?.groups?.['flushed'] ?? '');
      const said = /write\(1<[^>]*>, "(?<said>\w+)"/u.exec(line)?.groups?.['said'];
      if (said !== undefined) told.push([said, ...unsafe].join(' before '));
    }
    t.deepEqual(told, ['claimed', 'founded', 'nodes', 'lives']);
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
  t.deepEqual(await readdir(kept.path), ['electorate.json']);
  t.is(process.listenerCount('exit'), exitListeners);
  await rm(kept.path, { recursive: true });
});

withFolder(
  'a flipped bit in the identity file is refused or harmless, and a rewritten file is no damage',
  async (t) => {
    const { folder } = t.context;
    const path = join(folder, 'electorate.json');
    await openDataDir(folder, members);
    recordReplica(folder, { lives: 7 });
    const [bytes, expected] = [await readFile(path), findIdentity(folder)];
    for (let at = 0; at < bytes.length; at += 1) {
      await writeFile(path, flipped(bytes, at, 1));
      try {
        t.like(findIdentity(folder), { group: expected?.group, voters: nodes, replica: { lives: 7 } });
      } catch (error) {
        t.regex(String(error), /(?:is damaged|Cannot parse).*"Damaged files"/su);
      }
    }
    // An earlier release keeps the outdated checksum, and a user may edit the list of nodes.
    await writeFile(path, JSON.stringify({ ...JSON.parse(String(bytes)), founded: true }));
    t.deepEqual<unknown, object>(findIdentity(folder), { ...expected, founded: true });
    await writeFile(
      path,
      String(bytes).replace('"nodes":["n1","n2"],"removed":[]', '"nodes":["n1"],"removed":["n2"]'),
    );
    t.like(findIdentity(folder), { nodes: ['n1'], removed: ['n2'] });
  },
);
