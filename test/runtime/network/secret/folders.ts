/** Gives this process a home folder and a temporary folder of its own. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { tmpdirVariable } from '../../../../src/base/files/files.js';
import { temporaryFolder } from '../../../cluster/support.js';

interface Folders {
  readonly home: string;
  readonly temporary: string;
  /** The secret's file in the home folder. */
  readonly file: string;
}

/** The folders last until the end of the test, which must be serial. */
export async function ownFolders(t: ExecutionContext): Promise<Folders> {
  const folder = await temporaryFolder();
  t.teardown(() => folder[Symbol.asyncDispose]());
  const home = join(folder.path, 'home');
  const temporary = join(folder.path, 'temporary');
  for (const path of [home, temporary]) mkdirSync(path);
  for (const [name, path] of Object.entries({ HOME: home, USERPROFILE: home, [tmpdirVariable]: temporary })) {
    const before = process.env[name];
    process.env[name] = path;
    t.teardown(() => {
      if (before === undefined) delete process.env[name];
      else process.env[name] = before;
    });
  }
  return { home, temporary, file: join(home, '.electorate', 'secret') };
}
