import { readdir, readFile, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { writeDocument } from '../../../src/report/output/files.js';
import { testRequiring } from '../../support/requirements.js';
import { folderOf } from '../../cli/support.js';

testRequiring('posix')('a symlink is kept, and its target is written', async (t) => {
  const folder = await folderOf(t);
  const file = join(folder, 'a.json');
  const link = join(folder, 'link');
  await writeFile(file, 'one', { mode: 0o600 });
  await symlink('a.json', link);
  await writeDocument(link, () => ['two']);
  t.is(await readlink(link), 'a.json');
  t.is(await readFile(file, 'utf8'), 'two');
  t.is((await stat(file)).mode & 0o777, 0o600);
  t.deepEqual((await readdir(folder)).toSorted(), ['a.json', 'link']);
});

testRequiring('posix')('a device is written in place', async (t) => {
  await writeDocument('/dev/null', () => ['anything']);
  t.false((await stat('/dev/null')).isFile());
});

test('a missing directory of a document is named', async (t) => {
  const file = join(await folderOf(t), 'none', 'a.json');
  await t.throwsAsync(
    writeDocument(file, () => ['x']),
    { code: 'resultUnwritable', message: /ENOENT/u },
  );
});
