import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, readdir, stat, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { logEvents } from '../../src/live/log-events.js';
import { printEvents } from '../../src/cli/up.js';
import { Cluster, startWith } from '../../src/cluster/cluster.js';
import { explode } from '../cluster/entries/bomb.js';
import { eventually, quick, temporaryFolder } from '../cluster/support.js';
import { fakeCluster } from '../live/fake-cluster.js';
import { testRequiring } from '../support/requirements.js';
import { main } from './electorate.js';

const supervisor = new URL('../cluster/entries/supervisor.js', import.meta.url).href;

test.serial('up exits with the reason when the supervisor dies', async (t) => {
  await using cluster = await startWith(quick, { supervisor });
  const stdout = new PassThrough();
  const printed = text(stdout);
  const printing = printEvents(cluster, new AbortController().signal, stdout);
  // The election may already have finished.
  await cluster.waitForLeader();
  explode('supervisor');
  await t.throwsAsync(printing, { code: 'clusterFailed', message: /boom/u });
  stdout.end();
  t.regex(await printed, /the cluster has failed: .*boom/u);
});

test.serial('a leader elected before up subscribed is still printed', async (t) => {
  await using cluster = await Cluster.start(quick);
  const { id, term } = await cluster.waitForLeader();
  const line = await new Promise<string>((resolve) => {
    t.teardown(logEvents(cluster, resolve));
  });
  t.true(line.endsWith(`${id} is elected in term ${term}`), line);
});

for (const exitNotice of [false, true])
  test.serial(
    `after an election, up prints its latency, its cause, and whether an exit notice was sent: ${exitNotice}`,
    async (t) => {
      await using cluster = await Cluster.start({ ...quick, rules: { exitNotice } });
      const stdout = new PassThrough();
      const ended = new AbortController();
      const lines: string[] = [];
      const printing = printEvents(cluster, ended.signal, stdout);
      stdout.on('data', (chunk: Buffer) => {
        lines.push(chunk.toString());
        if (chunk.toString().includes('Election latency')) ended.abort(new Error('seen enough'));
      });
      const { id } = await cluster.waitForLeader();
      await cluster.crash(id);
      await t.throwsAsync(printing, { message: 'seen enough' });
      t.regex(
        lines.find((line) => line.includes('Election latency')) ?? '',
        new RegExp(
          exitNotice
            ? `Election latency [\\d.]+ ms: .* was elected .* The followers were notified that ${id}'s thread had exited`
            : `Election latency [\\d.]+ ms: n\\d was elected .* The followers were not notified that ${id}'s thread had`,
          'u',
        ),
      );
    },
  );

/** Prints the events that `emit` is given, as `up` does without a terminal. */
function piped(): {
  emit: (node: string, atMs: number) => void;
  stdout: PassThrough;
  end: () => Promise<string[]>;
} {
  const listeners: ((event: object) => void)[] = [];
  const subscribe = (listener: (event: object) => void): (() => void) => {
    listeners.push(listener);
    return () => {};
  };
  const [stdout, ended] = [new PassThrough(), new AbortController()];
  const printing = printEvents(fakeCluster({ subscribe }), ended.signal, stdout);
  return {
    emit: (node, atMs) => listeners.forEach((listener) => listener({ type: 'crashed', node, atMs })),
    stdout,
    end: async () => {
      ended.abort();
      await printing.catch(() => {});
      return (await text(stdout.end())).trimEnd().split('\n');
    },
  };
}

test('piped events are printed in time order, and none is lost at the end', async (t) => {
  const { emit, end } = piped();
  for (const [node, atMs] of Object.entries({ n1: 1000, n4: 1009, n2: 1002, n3: 1002 })) emit(node, atMs);
  t.deepEqual(await end(), [
    '    0.000  n1 crashed',
    '    0.002  n2 crashed',
    '    0.002  n3 crashed',
    '    0.009  n4 crashed',
  ]);
});

test('a piped event is printed without a later one, and a late report keeps the times in order', async (t) => {
  const { emit, stdout, end } = piped();
  emit('n1', 1000);
  emit('n2', 1500);
  while (stdout.readableLength < 2 * '    0.000  n1 crashed'.length) await setImmediate();
  emit('n3', 1200);
  t.is((await end()).at(-1), '    0.500  n3 crashed (at 0.200, reported late)');
});

for (const [flags, rules] of [
  ['--nodes 1 --store memory --speed 10', '{ exitNotice: false }'],
  [
    '--exit-notice on --store disk --placement threads --routing supervisor --niceness 0',
    '{ exitNotice: true }',
  ],
] as const)
  test.serial(`up --engine simulation ${flags} elects a leader, and records its script`, async (t) => {
    const args = `up --engine simulation --record - ${flags}`.split(' ');
    const child = spawn(process.execPath, [main, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
    const closed = once(child, 'close');
    let story = '';
    for await (const chunk of child.stdout) {
      story += String(chunk);
      if (/id="story">[^]*is elected/u.test(story)) child.kill('SIGINT');
    }
    await closed;
    const script = /"script":"([^"]*)"/u.exec(story)?.[1] ?? '';
    t.true(script.includes("engine: 'simulation'") && script.includes(`rules: ${rules}`), script);
    t.false(script.includes('speed'));
  });

/** Runs `up --page` as on a desktop. A script replaces the program that opens the browser. */
async function upWithScreen(makeHome: boolean): Promise<{
  readonly home: string;
  /** The file that records the arguments of that program. */
  readonly opened: string;
  readonly address: string;
  /** Ends the command as Ctrl-C does. */
  readonly end: () => Promise<void>;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}> {
  const folder = await temporaryFolder();
  const [home, opened] = [join(folder.path, 'home'), join(folder.path, 'opened')];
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

/** The script needs `sh`, and Windows has no signal that lets a child process clean up. */
const screenTest = testRequiring('posix').serial;

screenTest('the process list does not reveal the address of the page', async (t) => {
  await using up = await upWithScreen(true);
  await eventually(async () => existsSync(up.opened));
  const given = (await readFile(up.opened, 'utf8')).trim();
  t.false(given.includes(new URL(up.address).pathname), given);
  const file = fileURLToPath(given);
  // A sandboxed browser cannot read hidden files or files outside the home directory.
  t.regex(file.slice(up.home.length), /^\/[^./]+\.html$/u);
  t.is((await stat(file)).mode & 0o777, 0o600);
  t.true((await readFile(file, 'utf8')).includes(`url=${up.address}"`));
  t.is((await fetch(up.address)).status, 200);
  t.deepEqual(await readdir(up.home), []);
});

screenTest('if no browser connects, the redirect file is removed when up exits', async (t) => {
  await using up = await upWithScreen(true);
  t.is((await readdir(up.home)).length, 1);
  await up.end();
  t.deepEqual(await readdir(up.home), []);
});

screenTest(
  'with an unwritable home directory, up prints the address of the page and opens nothing',
  async (t) => {
    await using up = await upWithScreen(false);
    t.is((await fetch(up.address)).status, 200);
    await up.end();
    t.false(existsSync(up.opened));
  },
);
