/** The folders of other users, which only root can create. */
import { chownSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readUserSecret } from '../../../../src/runtime/network/secret/secret-file.js';
import { testRequiring } from '../../../support/requirements.js';
import { ownFolders } from './folders.js';

const test = testRequiring('root').serial;

test("nothing is written to another user's home folder", async (t) => {
  const { home, temporary } = await ownFolders(t);
  chownSync(home, 1, 1);
  t.true(readUserSecret().path.startsWith(temporary));
  t.deepEqual(readdirSync(home), []);
});

test('a secret in a temporary folder of another user is refused', async (t) => {
  const { home, temporary } = await ownFolders(t);
  const folder = join(temporary, 'electorate-user-0');
  mkdirSync(folder, { mode: 0o700 });
  writeFileSync(join(folder, 'secret'), '0'.repeat(64), { mode: 0o600 });
  for (const path of [home, folder]) chownSync(path, 1, 1);
  t.throws(readUserSecret, { message: /electorate-user-0 belongs to another user/u });
});
