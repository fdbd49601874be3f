/** The temporary directories of other users, which only root can create. */
import { chown, mkdir } from 'node:fs/promises';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { hostFoldersIn, owner } from './owners.js';

testRequiring('root')('a directory of another user is not listed', async (t) => {
  await using parent = await temporaryFolder();
  const living = await owner('host', parent.path);
  t.teardown(() => living.kill());
  const taken = `${living.folder}taken`;
  await mkdir(taken);
  await chown(taken, 1, 1);
  t.deepEqual(await hostFoldersIn(parent.path), [living.folder]);
});
