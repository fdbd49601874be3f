import { mkdtemp, readdir, readFile, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { resolveOutputs, writePage, writePictures, writeDocument } from '../../src/cli/output.js';
import { electorate, shell } from './electorate.js';
import { testRequiring } from '../support/requirements.js';

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-output-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

const bench = 'bench --engine simulation --elections 3 --seed 1'.split(' ');

testRequiring('posix')(
  'a disk that fills up leaves the earlier result as it was, and no part of the new one',
  async (t) => {
    const folder = await folderOf(t);
    const json = join(folder, 'a.json');
    t.is((await electorate([...bench, '--json', json])).code, 0);
    const before = await readFile(json, 'utf8');
    // Files are limited to a few kilobytes, so the write fails midway.
    const { code, stderr } = await shell(`ulimit -f 4 && $electorate ${bench.join(' ')} --json '${json}'`);
    t.is(code, 1, stderr);
    t.regex(stderr, /error: Cannot write .*a\.json: EFBIG[^\n]*\n$/u);
    t.true((await readFile(json, 'utf8')) === before);
    t.deepEqual(await readdir(folder), ['a.json']);
  },
);

for (const command of [
  'bench --writes --rate 500 --fault crash',
  'stress --contention none --runs 1 --clients 8',
]) {
  testRequiring('posix')(`${command}: a store that cannot grow ends the command, and is named`, async (t) => {
    // The limit lets a store open, but not preallocate a second time.
    const { code, stderr } = await shell(
      `ulimit -f 300 && $electorate ${command} --nodes 3 --election-timeout 500 --duration 1min --json -`,
    );
    t.is(code, 1, stderr);
    t.regex(stderr.replaceAll(/\s+/gu, ' '), /Node n\d can't write\..*file too large/u);
  });
}

test('a number split by a comma is first shown as two cases', async (t) => {
  const { stderr } = await electorate([...bench, '--heartbeat', '0,15']);
  t.regex(stderr, /^Running 2 cases: heartbeat 0; heartbeat 15\n/u);
});

testRequiring('/dev/full')(
  'an unwritable JSON file loses neither the tables nor the report, and one line says what is lost',
  async (t) => {
    const folder = await folderOf(t);
    const [json, report, svg] = ['full.json', 'a.html', 'charts'].map((name) => join(folder, name));
    await symlink('/dev/full', `${json}`);
    const args = ['--json', `${json}`, '--report', `${report}`, '--svg', `${svg}`];
    const { code, stdout, stderr } = await electorate([...bench, ...args]);
    t.is(code, 1);
    t.true(stdout.length > 500);
    t.deepEqual((await readdir(folder)).toSorted(), ['a.html', 'charts', 'full.json']);
    // On a busy machine a progress line comes first.
    t.regex(stderr, /error: Cannot write .*full\.json: ENOSPC[^\n]+\n$/u);
  },
);

testRequiring('posix')(
  'an unwritable temporary directory is named, without blaming an option that was not given',
  async (t) => {
    const { code, stderr } = await shell(`$electorate ${bench.join(' ')}`, { TMPDIR: '/no/such' });
    t.is(code, 2);
    t.regex(stderr, /^error: [^\n]*\/no\/such [^\n]*TMPDIR[^\n]*\n$/u);
    t.false(stderr.includes('--json'));
  },
);

test('a file that is not a result of this command is replaced only with --force', async (t) => {
  const folder = await folderOf(t);
  const [diary, result, page] = [join(folder, 'diary'), join(folder, 'a.json'), join(folder, 'a.html')];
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
  const { code, stderr } = await electorate([...bench, '--json', diary]);
  t.is(code, 2);
  t.true(stderr.includes('--force') && stderr.includes(diary), stderr);
  t.is(await readFile(diary, 'utf8'), 'mine');
});

test('pictures are added to a directory only if its existing pictures are ours', async (t) => {
  const svg = join(await folderOf(t), 'charts');
  const pictures = new Map([['elected', '<svg/>']]);
  await writePictures(resolveOutputs({ svg }, '').svg ?? '', pictures);
  await writePictures(resolveOutputs({ svg }, '').svg ?? '', pictures);
  t.deepEqual(await readdir(svg), ['elected.svg']);
  await writeFile(join(svg, 'cat.svg'), '<svg/>');
  t.throws(() => resolveOutputs({ svg }, ''), { code: 'invalidOption', message: /cat\.svg/u });
});

test('a symlink is kept, and its target is written', async (t) => {
  const folder = await folderOf(t);
  const [file, link] = [join(folder, 'a.json'), join(folder, 'link')];
  await writeFile(file, 'one', { mode: 0o600 });
  await symlink('a.json', link);
  await writeDocument(link, () => ['two']);
  t.is(await readlink(link), 'a.json');
  t.is(await readFile(file, 'utf8'), 'two');
  t.is((await stat(file)).mode & 0o777, 0o600);
  t.deepEqual((await readdir(folder)).toSorted(), ['a.json', 'link']);
});

test('a device is written in place, and a missing directory is named', async (t) => {
  await writeDocument('/dev/null', () => ['anything']);
  t.false((await stat('/dev/null')).isFile());
  const file = join(await folderOf(t), 'none', 'a.json');
  await t.throwsAsync(
    writeDocument(file, () => ['x']),
    { code: 'resultUnwritable', message: /ENOENT/u },
  );
});
