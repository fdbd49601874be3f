/** Small processes that own temporary directories. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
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
