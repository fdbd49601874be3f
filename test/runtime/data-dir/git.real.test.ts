/** Git ignores the data folders that electorate creates, and nothing else. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { nextDataDir } from '../../../src/lab/run/options/data-folders.js';
import { adoptLastBenchmark, freshSubfolder } from '../../../src/runtime/data-dir/benchmark-folders.js';
import { makeTemporaryDataDir, openDataDir } from '../../../src/runtime/data-dir/data-dir.js';
import { testRequiring } from '../../support/requirements.js';
import { freshFolder } from '../storage/folders.js';
import { members } from './two-nodes.js';

const creations: Record<string, (project: string) => Promise<unknown>> = {
  'a new `dataDir`': (project) => openDataDir(join(project, 'data', 'a'), members),
  'a folder of `keep`': (project) => makeTemporaryDataDir(members, true, project),
  'the data of a benchmark that has moved up': async (project) => {
    await openDataDir(freshSubfolder(join(project, 'data')), members);
    adoptLastBenchmark(join(project, 'data'), members);
  },
};

for (const [what, create] of Object.entries(creations))
  testRequiring({ program: 'git' })(`git ignores ${what}, but not the file beside it`, async (t) => {
    const project = freshFolder(t);
    const git = (...words: string[]): string =>
      execFileSync('git', words, { cwd: project, encoding: 'utf8' });
    git('init', '--quiet');
    await create(project);
    writeFileSync(join(project, 'service.js'), '');
    t.is(git('ls-files', '--others', '--exclude-per-directory=.gitignore'), 'service.js\n');
  });

test('a folder that the user made gets no `.gitignore`, but the copies that a benchmark makes of it do', async (t) => {
  const folder = freshFolder(t);
  await openDataDir(folder, members);
  t.deepEqual(readdirSync(folder), ['electorate.json']);
  const copy = await nextDataDir(folder, resolveClusterOptions({ nodes: 2 }));
  t.deepEqual(readdirSync(copy).toSorted(), ['.gitignore', 'electorate.json']);
});

test("the data of a benchmark does not replace the user's `.gitignore`, and leaves no subfolder", async (t) => {
  const folder = freshFolder(t);
  writeFileSync(join(folder, '.gitignore'), 'mine');
  await openDataDir(freshSubfolder(folder), members);
  adoptLastBenchmark(folder, members);
  t.deepEqual(readdirSync(folder).toSorted(), ['.gitignore', 'electorate.json']);
  t.is(readFileSync(join(folder, '.gitignore'), 'utf8'), 'mine');
});

test('a folder that was emptied except for its `.gitignore` is new', async (t) => {
  const path = join(freshFolder(t), 'data');
  const first = await openDataDir(path, members);
  rmSync(join(path, 'electorate.json'));
  t.deepEqual(readdirSync(path), ['.gitignore']);
  t.not((await openDataDir(path, members)).identity.group, first.identity.group);
});
