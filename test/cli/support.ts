/** What the tests of commands share across tiers. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { main, shell } from './electorate.js';

/** The flags of a small cluster that elects quickly. */
export const brisk: readonly string[] = '--nodes 3 --election-timeout 60 --heartbeat 12'.split(' ');

/** A tiny benchmark in virtual time. */
export const simulated: readonly string[] = 'bench --engine simulation --elections 3 --seed 1'.split(' ');

/** Creates a folder that is removed after the test. */
export async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await temporaryFolder();
  t.teardown(() => folder[Symbol.asyncDispose]());
  return folder.path;
}

/** The beginnings of sparse files of 256 MiB. */
const hugeFiles = {
  'zeros.json': () => '',
  'one-line.json': () => '{"schema":"',
  'many.json': () => `{"cells":[{"elections":[\n${'{"a":[{}]},\n'.repeat(2e6)}`,
};

/** Runs a command line with a heap of 64 MiB, in a folder with those of the {@link hugeFiles} that it names. */
export async function withSmallHeap(line: string): ReturnType<typeof shell> {
  await using folder = await temporaryFolder();
  for (const [name, beginning] of Object.entries(hugeFiles)) {
    if (!line.includes(name)) continue;
    await writeFile(join(folder.path, name), beginning());
    await truncate(join(folder.path, name), 2 ** 28);
  }
  return await shell(`cd "$TMPDIR" && ${line}`, {
    TMPDIR: folder.path,
    NODE_OPTIONS: '--max-old-space-size=64',
  });
}

/** Runs `up --page` as on a desktop. A script replaces the program that opens the browser. */
export async function upWithScreen(makeHome: boolean): Promise<{
  readonly home: string;
  /** The file that records the arguments of that program. */
  readonly opened: string;
  readonly address: string;
  /** Ends the command as Ctrl-C does. */
  readonly end: () => Promise<void>;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}> {
  const folder = await temporaryFolder();
  const home = join(folder.path, 'home');
  const opened = join(folder.path, 'opened');
  if (makeHome) await mkdir(home);
  const script = `#!/bin/sh\necho "$@" > '${opened}.part' && mv '${opened}.part' '${opened}'\n`;
  for (const name of ['xdg-open', 'open']) await writeFile(join(folder.path, name), script, { mode: 0o755 });
  const isTerminal = 'data:text/javascript,process.stdout.isTTY=true';
  const child = spawn(
    process.execPath,
    ['--import', isTerminal, main, 'up', '--page', '--engine', 'simulation'],
    {
      env: {
        ...process.env,
        DISPLAY: ':0',
        HOME: home,
        PATH: `${folder.path}${delimiter}${process.env['PATH']}`,
      },
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const closed = once(child, 'close');
  let printed = '';
  // Startup is complete once a leader is elected.
  while (!printed.includes('is elected')) printed += String(await once(child.stdout, 'data'));
  child.stdout.resume();
  const end = async (): Promise<void> => {
    child.kill('SIGINT');
    await closed;
  };
  return {
    home,
    opened,
    address: /http:\S+/u.exec(printed)?.[0] ?? '',
    end,
    async [Symbol.asyncDispose]() {
      await end();
      await folder[Symbol.asyncDispose]();
    },
  };
}
