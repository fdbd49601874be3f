/** `electorate certificates` writes all files that were asked for, or none. */
import { mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { certificates } from '../../src/cli/certificates.js';
import { readCertificate } from '../../src/runtime/network/tls/credentials.js';
import { temporaryFolder } from '../cluster/support.js';
import { inProcess, saveListeners } from './in-process.js';
import { testRequiring } from '../support/requirements.js';
import { programWith } from './program-with.js';

/** Runs the command, and rejects with its error instead of printing it. */
async function refused(out: string, ...replicas: string[]): Promise<void> {
  const program = programWith([certificates]);
  const restore = saveListeners();
  await program.parseAsync(['certificates', '--out', out, ...replicas], { from: 'user' }).finally(restore);
}

async function make(out: string, ...replicas: string[]): Promise<void> {
  const { code, stderr } = await inProcess(['certificates', '--out', out, ...replicas]);
  if (code !== 0) throw new Error(stderr);
}

async function contentsOf(folder: string): Promise<Record<string, string>> {
  const names = await readdir(folder);
  return Object.fromEntries(
    await Promise.all(names.map(async (name) => [name, await readFile(join(folder, name), 'utf8')] as const)),
  );
}

test.serial('replicas are added to a directory, and one CA signs them all', async (t) => {
  await using folder = await temporaryFolder();
  const out = join(folder.path, 'new', 'tls');
  await make(out, 'a', 'b');
  const before = await contentsOf(out);
  await make(out, 'c');
  const after = await contentsOf(out);
  t.like(after, { ...before, '.gitignore': '/ca-key.pem\n/a-key.pem\n/b-key.pem\n/c-key.pem\n' });
  t.is(Object.keys(after).length, 9);
  const all = ['a', 'b', 'c'].map((id) => readCertificate(join(out, `${id}.pem`)));
  t.is(new Set(all.map(({ ca }) => ca)).size, 1);
});

testRequiring('posix').serial('keys are readable only by their owner', async (t) => {
  await using folder = await temporaryFolder();
  const out = folder.path;
  await make(out, 'a', 'b');
  for (const name of await readdir(out)) {
    const isKey = name.endsWith('-key.pem');
    t.is((await stat(join(out, name))).mode & 0o077 & ~process.umask(), isKey ? 0 : 0o044, name);
  }
});

test.serial(
  'the CA outlasts short certificates, and longer ones are reported to expire with it',
  async (t) => {
    await using folder = await temporaryFolder();
    await make(folder.path, '--days', '1', 'a');
    const { stdout } = await inProcess(['certificates', '--out', folder.path, '--days', '5000', 'b']);
    const [, end = ''] = /when their CA expires on (.*)/u.exec(stdout) ?? [];
    t.true(Date.parse(end) > Date.now() + 3_600 * 86_400_000, stdout);
  },
);

for (const [replicas, message] of [
  [
    ['a', 'a-key'],
    /`replicas` to have names that do not collide on the file a-key\.pem, got \[ 'a', 'a-key' \]/u,
  ],
  [['a-KEY', 'a'], /a-key\.pem/u],
  [['a', 'ca'], /ca\.pem/u],
  [['CA-key'], /ca-key\.pem/u],
] as const) {
  test.serial(`refused before anything is written: ${replicas.join(' ')}`, async (t) => {
    await using folder = await temporaryFolder();
    const out = join(folder.path, 'tls');
    await t.throwsAsync(refused(out, ...replicas), { code: 'invalidOption', message });
    t.deepEqual(await readdir(folder.path), []);
  });
}

test.serial(
  'a directory with one of the files, or with half a CA, is rejected and left unchanged',
  async (t) => {
    await using folder = await temporaryFolder();
    await make(folder.path, 'b');
    const {
      'ca.pem': ca = '',
      'ca-key.pem': caKey = '',
      'b-key.pem': otherKey = '',
    } = await contentsOf(folder.path);
    for (const [files, message] of [
      [{ 'b.pem': 'mine' }, /to be a folder without an existing b\.pem/u],
      [{ 'ca.pem': ca }, /to have both ca\.pem and ca-key\.pem, or neither/u],
      [{ 'ca-key.pem': caKey }, /to have both/u],
      [{ 'ca.pem': ca, 'ca-key.pem': otherKey }, /ca-key\.pem` to be the key of `.*ca\.pem`/u],
      [{ 'ca.pem': 'mine', 'ca-key.pem': caKey }, /ca\.pem` to hold a certificate in PEM format/u],
    ] as const) {
      await using half = await temporaryFolder();
      for (const [name, text] of Object.entries(files)) await writeFile(join(half.path, name), text);
      await t.throwsAsync(refused(half.path, 'a', 'b'), { code: 'invalidOption', message });
      t.deepEqual(await contentsOf(half.path), files);
    }
  },
);

testRequiring('posix').serial('a write that fails midway leaves no file behind', async (t) => {
  await using folder = await temporaryFolder();
  await symlink('nowhere', join(folder.path, 'b.pem'));
  await t.throwsAsync(refused(folder.path, 'a', 'b'), { code: 'resultUnwritable', message: /b\.pem/u });
  t.deepEqual(await readdir(folder.path), ['b.pem']);
});

testRequiring('posix').serial('no key is left behind if it cannot be hidden from git', async (t) => {
  await using folder = await temporaryFolder();
  await mkdir(join(folder.path, '.gitignore'));
  await t.throwsAsync(refused(folder.path, 'a'), { code: 'resultUnwritable' });
  t.deepEqual(await readdir(folder.path), ['.gitignore']);
});
