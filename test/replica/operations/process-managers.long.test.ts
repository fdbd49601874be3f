/**
 * Runs the job from docs/replicas/replicas.md under the real PM2 and nodemon, as docs/replicas/deploying.md
 * describes.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { toolsFolder } from '../../apps/tools.js';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';

const test = testRequiring('posix').serial;
const root = fileURLToPath(new URL('../../../../', import.meta.url));
const pages = ['replicas', 'deploying']
  .map((page) => readFileSync(`${root}docs/replicas/${page}.md`, 'utf8'))
  .join('');

/** Returns the first capture group of a pattern in the documentation. */
function shown(pattern: string): string {
  const found = new RegExp(pattern, 'u').exec(pages)?.[1];
  if (found === undefined) throw new Error(`No page shows ${pattern}`);
  return found;
}

/** Splits a documented command into its arguments. */
function wordsOf(command: string): string[] {
  return [...command.matchAll(/'([^']*)'|\S+/gu)].map(([word, quoted]) => quoted ?? word);
}

interface Project extends AsyncDisposable {
  readonly path: string;
  /** Runs the tool until the project is disposed. */
  launch(args: readonly string[]): void;
  /** Runs the tool to its end, and returns what it printed. */
  run(args: readonly string[]): Promise<string>;
  /** The matches of a pattern in all that the launched tool has printed. */
  matches(pattern: RegExp): string[];
  /** Waits until the pattern has been printed this many times. */
  prints(pattern: RegExp, times: number): Promise<void>;
}

async function createProject(tool: 'pm2' | 'nodemon', env: NodeJS.ProcessEnv = {}): Promise<Project> {
  const bin = join(await toolsFolder(tool), 'node_modules/.bin', tool);
  const folder = await temporaryFolder();
  const path = join(folder.path, 'app');
  mkdirSync(join(path, 'node_modules'), { recursive: true });
  symlinkSync(root, join(path, 'node_modules/electorate'));
  const ports = await freePorts(3);
  for (const file of ['replica.mjs', 'invoices.mjs', 'job.mjs', 'main.mjs', 'ecosystem.config.cjs']) {
    const text = shown(`// ${file}\n([^]*?)\`\`\``);
    writeFileSync(
      join(path, file),
      text.replaceAll(/:740(\d)/gu, (_, at: string) => `:${ports[Number(at)]}`),
    );
  }
  const home = join(folder.path, 'pm2');
  mkdirSync(home);
  // Without this file and the variables, the first start of PM2 asks a server for the latest version.
  writeFileSync(join(home, 'touch'), '');
  const quiet = { PM2_DISABLE_VERSION_CHECK: 'true', PM2_DISCRETE_MODE: 'true', NO_UPDATE_NOTIFIER: '1' };
  const options = {
    cwd: path,
    env: { PATH: process.env['PATH'], HOME: home, PM2_HOME: home, ...quiet, ...env },
  };
  const node = async (args: readonly string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, args, { ...options, timeout: 120_000 })).stdout;
  await node([`${root}dist/src/cli/main.js`, ...wordsOf(shown('npx electorate (certificates .* 0 1 2)'))]);

  let output = '';
  let stop: (() => Promise<void>) | undefined;
  const matches = (pattern: RegExp): string[] =>
    [...output.matchAll(pattern)].map(([all, part]) => part ?? all);
  return {
    path,
    launch(args) {
      const child = spawn(process.execPath, [bin, ...args], { ...options, detached: true });
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (data: Buffer) => (output += data));
      const exited = once(child, 'exit');
      stop = async () => {
        // PM2 puts the processes of fork mode into groups of their own.
        if (tool === 'pm2') await node([bin, 'delete', 'all']).catch(() => {});
        if (child.exitCode === null) process.kill(-Number(child.pid), 'SIGKILL');
        await exited;
      };
    },
    run: (args) => node([bin, ...args]),
    matches,
    async prints(pattern, times) {
      for (const endMs = performance.now() + 120_000; matches(pattern).length < times; await setTimeout(20))
        if (performance.now() > endMs)
          throw new Error(`${pattern} was not printed ${times} times:\n${output}`);
    },
    async [Symbol.asyncDispose]() {
      await stop?.();
      await folder[Symbol.asyncDispose]();
    },
  };
}

const started = /(\d) has started/gu;
const token = /sending invoices, token (\d+)/gu;
const startCommand = [...wordsOf(shown('\npm2 (start ecosystem.*)')), '--no-daemon'];

for (const [mode, settings] of [
  ['cluster mode', "exec_mode: 'cluster'"],
  ['cluster mode with wait_ready', "exec_mode: 'cluster', wait_ready: true"],
  ['fork mode', "exec_mode: 'fork'"],
] as const) {
  test(`the documented job survives pm2 reload in ${mode}`, async (t) => {
    await using project = await createProject('pm2');
    const edit = (file: string, change: (text: string) => string): void =>
      writeFileSync(join(project.path, file), change(readFileSync(join(project.path, file), 'utf8')));
    edit('ecosystem.config.cjs', (text) => text.replace("exec_mode: 'cluster'", settings));
    // PM2 shows only what is printed after it has launched all instances, so the first must not start earlier.
    const wait = 'await new Promise((resolve) => setTimeout(resolve, 20))';
    edit(
      'main.mjs',
      (text) => `while (!process.getBuiltinModule('node:fs').existsSync('go')) ${wait};\n${text}`,
    );
    if (settings.includes('wait_ready')) edit('main.mjs', (text) => `process.send('ready');\n${text}`);
    project.launch(startCommand);
    await project.prints(/Continue to stream logs/gu, 1);
    writeFileSync(join(project.path, 'go'), '');
    await project.prints(started, 3);
    await project.prints(token, 1);
    const before = Math.max(...project.matches(token).map(Number));

    await project.run(wordsOf(shown('\npm2 (reload .*)')));
    await project.prints(started, 6);
    await project.prints(token, project.matches(token).length + 2);
    t.true(Number(project.matches(token).at(-1)) > before);
    t.deepEqual(project.matches(started).toSorted(), ['0', '0', '1', '1', '2', '2']);
    t.deepEqual(project.matches(/startFailed|storeLocked|SIGKILL|ElectorateWarning.*/gu), []);
  });
}

test('PM2 restarts an instance of the documented job whose start fails', async (t) => {
  await using project = await createProject('pm2', { TLS_DIR: 'missing' });
  project.launch(startCommand);
  await t.notThrowsAsync(project.prints(/exited with code \[1\]/gu, 1));
});

/** The variables of a group with one member. */
async function soleMember(): Promise<NodeJS.ProcessEnv> {
  return { REPLICA: '0', MEMBERS: `0=127.0.0.1:${(await freePorts(1))[0]}` };
}

test('without the documented flag, nodemon keeps restarting a replica', async (t) => {
  await using project = await createProject('nodemon', await soleMember());
  project.launch(['job.mjs']);
  const restarts = /restarting due to changes/gu;
  // The first start can write its folder before nodemon watches it. One edit then begins the loop.
  await Promise.race([project.prints(restarts, 1), project.prints(token, 3)]);
  appendFileSync(join(project.path, 'invoices.mjs'), '// edited\n');
  await t.notThrowsAsync(project.prints(restarts, 4));
});

const watchers = [
  ['nodemon', wordsOf(shown('\nnodemon (.*)')), 'data'],
  ['nodemon', ['job.mjs'], '.data'],
  ['pm2', [...wordsOf(shown('\npm2 (start .*--watch.*)')), '--no-daemon'], 'data'],
  ['pm2', ['start', 'job.mjs', '--watch', '--no-daemon'], '.data'],
] as const;

for (const [tool, args, dataDir] of watchers) {
  test(`${tool} ${args.join(' ')} restarts a replica in ${dataDir} only after an edit`, async (t) => {
    await using project = await createProject(tool, { ...(await soleMember()), DATA_DIR: dataDir });
    project.launch(args);
    // Three runs take longer than either watcher needs to react to the start.
    await project.prints(token, 3);
    t.is(project.matches(started).length, 1);
    appendFileSync(join(project.path, 'invoices.mjs'), '// edited\n');
    await project.prints(started, 2);
    await project.prints(token, project.matches(token).length + 3);
    t.is(project.matches(started).length, 2);
  });
}
