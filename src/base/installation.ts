/** Detects an application that is installed or packed in a way in which electorate cannot run. */
import { existsSync } from 'node:fs';
import { ElectorateError } from './errors.js';
import { nodeVersionProblem } from './node-version.js';
import { packageFiles } from './package-files.js';

/**
 * Checks the version of Node.js, of which npm only warns, and that the entry points of the threads are where this module
 * expects them. A bundler either leaves them behind, or copies some of them without the files that they load.
 *
 * @throws {ElectorateError} `startFailed`
 */
export function checkInstallation(): void {
  const problem = nodeVersionProblem();
  if (problem !== null) throw new ElectorateError('startFailed', problem);
  if (hasThreadFiles()) return;
  const remedy = isSingleExecutable()
    ? "install it beside the executable, and load it with `createRequire(process.execPath)('electorate')`"
    : 'deploy it in `node_modules` beside the bundle';
  throw new ElectorateError(
    'startFailed',
    'Cannot find the files that the threads of `electorate` run. If a bundler has packed `electorate`, mark it as ' +
      `external, and ${remedy}`,
  );
}

/**
 * Checks that `process.execPath` runs the script that it is given.
 *
 * @throws {ElectorateError} `startFailed`
 */
export function checkCanStartProcesses(): void {
  if (isSingleExecutable())
    throw new ElectorateError(
      'startFailed',
      'Cannot start a process from a single executable application, which would run the application again. Use ' +
        "`placement: 'threads'` and no contention from other processes, or run the program with `node`",
    );
}

function hasThreadFiles(): boolean {
  try {
    const entry = packageFiles.supervisor();
    // Bundlers follow the first URL, but not the second.
    return (
      entry.pathname.endsWith('/workers/bundled/supervisor.js') && existsSync(new URL('raft-node.js', entry))
    );
  } catch {
    // A CommonJS bundle has no `import.meta.url`.
    return false;
  }
}

function isSingleExecutable(): boolean {
  // Bun and Deno may lack the function or the module.
  return (process.getBuiltinModule?.('node:sea') as { isSea(): boolean } | undefined)?.isSea() === true;
}
