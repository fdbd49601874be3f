/** Runs commands in this process: which files they write or replace, and what they say if they cannot. */
import { mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { writePage } from '../../src/report/output/files.js';
import { resolveOutputs } from '../../src/cli/output/flags.js';
import { testRequiring } from '../support/requirements.js';
import { inProcess } from './in-process.js';
import { folderOf, simulated } from './support.js';
import { replace } from '../support/replace.js';

test.serial('--csv replaces its own earlier output, and no other file', async (t) => {
  const csv = join(await folderOf(t), 'a.csv');
  for (const sizes of ['3,5', '3,5,7'])
    t.is((await inProcess([...simulated, '--nodes', sizes, '--csv', csv])).code, 0);
  t.is((await readFile(csv, 'utf8')).split('\n').length, 1 + 9 + 1);
  await writeFile(csv, 'name,salary\n');
  t.is((await inProcess([...simulated, '--csv', csv])).code, 2);
});

test.serial(
  'without a file name, the result and its report go to new files in the temporary directory',
  async (t) => {
    const { stdout, left } = await inProcess(simulated);
    t.deepEqual(left.map((name) => name.replace(/^.*\./u, '')).toSorted(), ['html', 'json']);
    for (const name of left) t.true(stdout.includes(name));
  },
);

testRequiring('posix').serial(
  'results that nobody asked for are private, and named ones follow the umask',
  async (t) => {
    const folder = await folderOf(t);
    const umask = process.umask(0o022);
    t.teardown(() => void process.umask(umask));
    await inProcess([...simulated, '--csv', join(folder, 'named.csv')], { env: { TMPDIR: folder } });
    await inProcess([
      ...simulated,
      '--json',
      join(folder, 'named.json'),
      '--report',
      join(folder, 'named.html'),
    ]);
    const names = await readdir(folder);
    t.is(names.length, 5);
    for (const name of names)
      t.is((await stat(join(folder, name))).mode & 0o777, name.startsWith('named') ? 0o644 : 0o600, name);
  },
);

test.serial('two commands that start together get different temporary files', async (t) => {
  const folder = await folderOf(t);
  const now = new Date().toISOString();
  t.teardown(replace(Date.prototype, { toISOString: () => now }));
  for (const _ of [1, 2]) await inProcess(simulated, { env: { TMPDIR: folder } });
  t.is((await readdir(folder)).length, 4);
});

testRequiring('/dev/full').serial(
  'an unwritable JSON file loses neither the tables nor the report, and one line says what is lost',
  async (t) => {
    const folder = await folderOf(t);
    const [json, report, svg] = ['full.json', 'a.html', 'charts'].map((name) => join(folder, name));
    await symlink('/dev/full', `${json}`);
    const args = ['--json', `${json}`, '--report', `${report}`, '--svg', `${svg}`];
    const { code, stdout, stderr } = await inProcess([...simulated, ...args]);
    t.is(code, 1);
    t.true(stdout.length > 500);
    t.deepEqual((await readdir(folder)).toSorted(), ['a.html', 'charts', 'full.json']);
    // On a busy machine a progress line comes first.
    t.regex(stderr, /error: Cannot write .*full\.json: ENOSPC[^\n]+\n$/u);
  },
);

test.serial('a file that is not a result of this command is replaced only with --force', async (t) => {
  const folder = await folderOf(t);
  const diary = join(folder, 'diary');
  const result = join(folder, 'a.json');
  const page = join(folder, 'a.html');
  await writeFile(diary, 'mine');
  await writeFile(result, '{"schema":"electorate/1","experiment":"stress"}');
  await writePage(page, '<!doctype html><script>{"experiment":"bench"}</script>');
  for (const json of [diary, result, page]) {
    t.throws(() => resolveOutputs({ json }, '"experiment":"bench"'), { code: 'invalidOption' }, json);
    t.is(resolveOutputs({ json, force: true }, '"experiment":"bench"').json, json);
  }
  t.is(resolveOutputs({ json: result }, '"experiment":"stress"').json, result);
  t.throws(() => resolveOutputs({ report: result }, ''), { code: 'invalidOption' });
  t.is(resolveOutputs({ report: page }, '').report, page);
  const { code, stderr } = await inProcess([...simulated, '--json', diary]);
  t.is(code, 2);
  t.true(stderr.includes('--force') && stderr.includes(diary), stderr);
  t.is(await readFile(diary, 'utf8'), 'mine');
});

test.serial('--svg NAME.svg writes all charts to one file, and replaces only its own', async (t) => {
  const folder = await folderOf(t);
  const pathOf = (name: string): string => join(folder, name);
  await mkdir(pathOf('old.svg'));
  await writeFile(pathOf('drawing.svg'), '<svg/>');
  for (const path of ['all.svg', 'all.svg', 'old.svg', 'new.svg/']) {
    const { code, stderr } = await inProcess([...simulated, '--svg', pathOf(path)]);
    t.is(code, 0, `${path}: ${stderr}`);
  }
  const charts = await readdir(pathOf('old.svg'));
  t.true(charts.length > 0);
  t.deepEqual(await readdir(pathOf('new.svg')), charts);
  const all = await readFile(pathOf('all.svg'), 'utf8');
  for (const chart of charts) {
    const [, title] =
      /<title id="title">(.*?)</u.exec(await readFile(pathOf(`old.svg/${chart}`), 'utf8')) ?? [];
    t.true(all.includes(`>${title}</text>`), chart);
  }
  t.regex((await inProcess([...simulated, '--svg', pathOf('drawing.svg')])).stderr, /use `--force`/u);
});

for (const [need, line, env] of [
  ['/proc', 'up', { TMPDIR: '/proc' }],
  ['posix', 'bench', { TMPDIR: '/none' }],
  ['posix', 'stress --contention none --duration 500ms', { TMPDIR: '/none' }],
] as const) {
  testRequiring(need).serial(
    `exits with 2 and at most one line of explanation: $electorate ${line} ${JSON.stringify(env)}`,
    async (t) => {
      const { code, stderr } = await inProcess(line.split(' '), { env });
      t.is(code, 2, stderr);
      t.regex(stderr, /^error: [^\n]+\n$/u);
    },
  );
}

testRequiring('posix').serial(
  'an unwritable temporary directory is named, without blaming an option that was not given',
  async (t) => {
    const { code, stderr } = await inProcess(simulated, { env: { TMPDIR: '/no/such' } });
    t.is(code, 2);
    t.regex(stderr, /^error: [^\n]*\/no\/such [^\n]*TMPDIR[^\n]*\n$/u);
    t.false(stderr.includes('--json'));
  },
);
