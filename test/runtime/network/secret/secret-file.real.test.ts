/** Where the user's secret is kept, and which files and folders are not trusted with it. */
import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { openHost } from '../../../../src/cluster/hosts/host.js';
import { readUserSecret } from '../../../../src/runtime/network/secret/secret-file.js';
import { Group, steady } from '../../../replica/group.js';
import { testRequiring } from '../../../support/requirements.js';
import { ownFolders } from './folders.js';

const onPosix = testRequiring('posix').serial;
const folderName = `electorate-user-${process.getuid?.() ?? 0}`;

onPosix('the secret is created in the home folder, and only its user can read it', async (t) => {
  const { file, temporary } = await ownFolders(t);
  const secret = readUserSecret();
  t.is(secret.path, file);
  t.is(statSync(file).mode & 0o777, 0o600);
  t.is(statSync(dirname(file)).mode & 0o777, 0o700);
  t.deepEqual(readUserSecret(), secret);
  t.deepEqual(readdirSync(temporary), []);
  rmSync(file);
  t.not(readUserSecret().key, secret.key);
});

test.serial('processes that start at once get one secret', async (t) => {
  const { file } = await ownFolders(t);
  const library = new URL('../../../../src/runtime/network/secret/secret-file.js', import.meta.url);
  const script = `console.log((await import(${JSON.stringify(library)})).readUserSecret().key)`;
  const start = () => promisify(execFile)(process.execPath, ['--input-type=module', '-e', script]);
  for (const { stdout } of await Promise.all([start(), start(), start(), start()]))
    t.is(stdout.trim(), readUserSecret().key);
  t.deepEqual(readdirSync(dirname(file)), ['secret']);
});

for (const [problem, spoil] of [
  ['the home folder is missing', (file: string) => rmSync(join(file, '../..'), { recursive: true })],
  ['others can write to its folder', (file: string) => chmodSync(dirname(file), 0o777)],
  ['others can read its file', (file: string) => chmodSync(file, 0o644)],
  ['its file is empty', (file: string) => writeFileSync(file, '')],
] as const) {
  onPosix(`the secret is in the temporary folder if ${problem}`, async (t) => {
    const { file, temporary } = await ownFolders(t);
    const before = readUserSecret();
    spoil(file);
    const { path, key } = readUserSecret();
    t.is(path, join(temporary, folderName, 'secret'));
    t.not(key, before.key);
  });
}

onPosix('a link in place of the temporary folder is refused, with both problems', async (t) => {
  const { home, temporary } = await ownFolders(t);
  writeFileSync(join(home, '.electorate'), '');
  mkdirSync(join(temporary, 'elsewhere'), { mode: 0o700 });
  symlinkSync('elsewhere', join(temporary, folderName));
  t.throws(readUserSecret, {
    code: 'startFailed',
    message: /\.electorate.*electorate-user-\d+ is a symbolic link.*set HOME or TMPDIR.*`tls`/u,
  });
});

onPosix('without a place for the secret, a host and a replica with peers do not start', async (t) => {
  await using group = await Group.create(steady);
  const { home, temporary } = await ownFolders(t);
  rmSync(home, { recursive: true });
  writeFileSync(join(temporary, folderName), '');
  const refusal = { code: 'startFailed', message: /private file for their user's secret/u };
  await t.throwsAsync(group.start('a'), refusal);
  await t.throwsAsync(
    openHost({ host: '127.0.0.1', port: 0 }, null, () => {}),
    refusal,
  );
  await t.notThrowsAsync(group.start('b', { members: { b: group.members['b'] ?? '' } }));
});
