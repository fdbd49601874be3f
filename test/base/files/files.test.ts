/** File calls on systems that hold files open, or lack hard links, folder flushes or a root folder. */
import fs, { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { flushFolder, makeFolder, putFile, putFileAsync, removePath } from '../../../src/base/files/files.js';
import { testRequiring } from '../../support/requirements.js';
import { freshFolder } from '../../runtime/storage/folders.js';
import { replace, skipSleeps } from '../../support/replace.js';

/** Makes the next calls of a function fail with these codes, one each. */
function refuse(t: ExecutionContext, api: object, name: string, codes: string[]): void {
  const real = Reflect.get(api, name) as (...all: unknown[]) => unknown;
  t.teardown(
    replace(api, {
      [name]: (...all: unknown[]) => {
        const code = codes.shift();
        if (code !== undefined) throw Object.assign(new Error(code), { code });
        return real(...all);
      },
    }),
  );
}

// Directories that a virtual machine shares with its host behave like this.
testRequiring('/proc')('a directory on a file system without fsync still works', (t) => {
  t.notThrows(() => flushFolder('/proc/self'));
});

test.serial(
  'a rename or deletion that a virus scanner refuses is retried, and no other error is',
  async (t) => {
    skipSleeps(t);
    const folder = freshFolder(t);
    const path = join(folder, 'file');
    refuse(t, fs, 'renameSync', ['EIO', 'EPERM', 'EACCES', 'EBUSY']);
    t.throws(() => putFile(path, ['lost']), { code: 'EIO' });
    putFile(path, ['first']);
    t.is(readFileSync(path, 'utf8'), 'first');

    refuse(t, fs.promises, 'rename', ['EPERM', 'EBUSY']);
    await putFileAsync(path, 'second', new AbortController().signal);
    t.is(readFileSync(path, 'utf8'), 'second');

    mkdirSync(join(folder, 'inner'));
    refuse(t, fs, 'rmdirSync', ['EBUSY', 'ENOTEMPTY']);
    removePath(join(folder, 'inner'));
    t.deepEqual(readdirSync(folder), ['file']);
  },
);

testRequiring('posix').serial('regression: a failed deletion has the code of the system', (t) => {
  t.throws(() => removePath(join(freshFolder(t), 'a'.repeat(300))), { code: 'ENAMETOOLONG' });
});

testRequiring('posix').serial(
  'a folder is deleted with its content, but not with the targets of its links',
  (t) => {
    const folder = freshFolder(t);
    for (const path of ['kept/inner', 'gone/inner']) makeFolder(join(folder, path));
    putFile(join(folder, 'gone/inner/file'), ['text']);
    fs.symlinkSync(join(folder, 'kept'), join(folder, 'gone/link'));
    for (const name of ['gone', 'missing']) removePath(join(folder, name));
    t.deepEqual(readdirSync(folder, { recursive: true }), ['kept', 'kept/inner']);
  },
);

test.serial('a file that stays held fails the rename in the end, and leaves no draft', (t) => {
  const folder = freshFolder(t);
  skipSleeps(t);
  refuse(t, fs, 'renameSync', Array<string>(1000).fill('EPERM'));
  t.throws(() => putFile(join(folder, 'file'), ['text']), { code: 'EPERM' });
  t.deepEqual(readdirSync(folder), []);
});

test.serial('without hard links, a new file is created and an existing one is kept', (t) => {
  const folder = freshFolder(t);
  refuse(t, fs, 'linkSync', ['EPERM', 'ENOTSUP', 'EISDIR']);
  for (const text of ['first', 'second', 'third']) putFile(join(folder, 'file'), [text], { isNew: true });
  t.is(readFileSync(join(folder, 'file'), 'utf8'), 'first');
  t.deepEqual(readdirSync(folder), ['file']);
});

test.serial('a background write succeeds where folders cannot be flushed', async (t) => {
  const path = join(freshFolder(t), 'file');
  refuse(t, fs.promises, 'open', ['EINVAL']);
  await putFileAsync(path, 'text', new AbortController().signal);
  t.is(readFileSync(path, 'utf8'), 'text');
});

test.serial('a folder on a drive that does not exist is refused instead of searched for ever', (t) => {
  let checks = 0;
  t.teardown(
    replace(fs, {
      existsSync: () => {
        checks += 1;
        if (checks > 1000) throw new Error('the search does not end');
        return false;
      },
    }),
  );
  refuse(t, fs, 'mkdirSync', ['ENOENT']);
  t.throws(() => makeFolder(join('no', 'drive')), { code: 'ENOENT' });
});
