/** Calls `tools/setup/`, which is JavaScript and therefore not in `dist`. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = new URL('../../../', import.meta.url);

/** Returns whether `dist` differs from a build of the sources, if there are any. The working directory is the clone. */
export async function isStale(): Promise<boolean> {
  if (!existsSync('tsconfig.json')) return false;
  const { digestOfInputs, isBuiltFrom } = await import(new URL('tools/setup/dist.mjs', root).href);
  return !isBuiltFrom(digestOfInputs());
}

/**
 * Builds and runs the script of this process with `args`, now and after each change, until the process is interrupted.
 * AVA's own watcher would start before the build has ended, and would test the old build after a type error.
 */
export async function watchTests(args: readonly string[]): Promise<void> {
  const cwd = process.cwd();
  process.chdir(fileURLToPath(root));
  const { watch } = await import(new URL('tools/setup/update.mjs', root).href);
  await watch({ args: [process.argv[1], ...args], cwd });
}
