/** Small processes that own temporary directories or list them. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { tmpdirVariable } from '../../../src/base/files/files.js';

export const library: string = new URL('../../../src/runtime/data-dir/process-folder.js', import.meta.url)
  .href;

/** Spawns a process that creates such a directory in `parent`, prints its path, and runs until killed. */
export async function owner(
  kind: 'data' | 'cell' | 'host',
  parent: string,
): Promise<{ folder: string; kill(): Promise<void> }> {
  const script = `import { makeProcessFolder } from '${library}';
    process.stdout.write(await makeProcessFolder('${kind}'));
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, [tmpdirVariable]: parent },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [folder] = await once(child.stdout, 'data');
  return {
    folder: String(folder),
    async kill() {
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
  };
}

/** Lists the directories of hosts, as a process with this temporary folder finds them. */
export async function hostFoldersIn(parent: string): Promise<unknown> {
  const script = `import { findProcessFolders } from '${library}';
    process.stdout.write(JSON.stringify(await findProcessFolders('host')));`;
  const env = { ...process.env, [tmpdirVariable]: parent };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
    env,
  });
  return JSON.parse(stdout);
}
