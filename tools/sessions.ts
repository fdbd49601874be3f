/** Runs the console sessions of a page, for `write-docs.ts` and for the test that the pages are up to date. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { removePath } from '../src/base/files/files.js';
import { docs, runSessions } from './docs.js';

const main = fileURLToPath(new URL('../src/cli/main.js', import.meta.url));

/** Returns the page with what its sessions print now. They run in order, in one temporary folder. */
export function withFreshSessions(page: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-docs-'));
  try {
    copyFileSync(new URL('../examples/gc.log', docs), join(folder, 'gc.log'));
    symlinkSync(fileURLToPath(new URL('../examples', docs)), join(folder, 'examples'));
    return runSessions(page, (command) => run(command, folder));
  } finally {
    removePath(folder);
  }
}

/** Returns the piped output of a command, 80 columns wide, without lines that contain a local path. */
function run(command: string, folder: string): string {
  const electorate = 'electorate() { "$node" "$main" "$@"; }';
  const { stdout, stderr, status } = spawnSync(
    'bash',
    ['-c', `${electorate}\n${command.replace(/^npx /u, '')}`],
    {
      cwd: folder,
      env: { ...process.env, node: process.execPath, main },
      encoding: 'utf8',
    },
  );
  // `compare` and `advise` also exit with 1 after a regression or a failed prediction.
  if (status !== 0 && stdout === '') throw new Error(`${command} ended with ${status}: ${stderr}`);
  return stdout.replaceAll(/^.*: \/.*\n/gmu, '').trimEnd();
}
