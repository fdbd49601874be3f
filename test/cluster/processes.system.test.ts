/** What a script with a cluster prints and when it exits, nodes as processes, and a disk that is full. */
import { execFile, spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { tmpdirVariable } from '../../src/base/files/files.js';
import { testRouting } from './routing.js';
import { testFullDisk } from './failures/small-disk.js';
import { temporaryFolder } from './support.js';

const entry = (path: string): string => JSON.stringify(new URL(`../../src/${path}`, import.meta.url).href);

test.serial(
  'a script that leaves load, faults and a wait behind exits, but an awaited wait holds it',
  async (t) => {
    const script = `import { Cluster } from ${entry('index.js')};
    import { burn } from ${entry('lab.js')};
    for (const stops of [true, false]) {
      const cluster = await Cluster.start({ nodes: 1, store: 'memory' });
      await cluster.waitFor('healed', { timeoutMs: 50 }).catch(({ code }) => console.log(code));
      cluster.waitFor('healed', { timeoutMs: Infinity });
      await cluster.hang('n1');
      if (stops) await cluster.stop();
    }
    await burn(1);
    await burn(0);
    await burn(1);
    console.log('end');`;
    const flags = ['--input-type=module', '--eval', script];
    const output = await promisify(execFile)(process.execPath, flags, { timeout: 60_000 });
    t.deepEqual({ ...output }, { stdout: 'timedOut\ntimedOut\nend\n', stderr: '' });
  },
);

test.serial('node --test prints what each node was doing when waitForLeader timed out', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'wait.test.mjs');
  await writeFile(
    file,
    `import test from 'node:test';
    import { Cluster } from ${JSON.stringify(new URL('../../src/index.js', import.meta.url).href)};
    test('waits', async (t) => {
      const cluster = await Cluster.start({ nodes: 3, store: 'memory' });
      t.after(() => cluster.stop());
      await cluster.partition([['n1'], ['n2']]);
      await cluster.waitForLeader({ afterTerm: 99, signal: AbortSignal.timeout(5) });
    });`,
  );
  const printed = await new Promise<string>((resolve) => {
    execFile(process.execPath, ['--test', '--test-reporter=spec', file], (_, stdout) => resolve(stdout));
  });
  t.regex(printed, /No leader of a term after 99 was found in time/u);
  t.regex(printed, /n2: (?:\w+ in term \d+|running).*cut off from n1 and n3/u);
});

test.serial('an unwritable temporary directory gives one clear error with a fix', async (t) => {
  const library = new URL('../../src/index.js', import.meta.url).href;
  const script = `import { Cluster } from '${library}';
    await Cluster.start().catch(({ code, message }) => console.log(code, message));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, [tmpdirVariable]: process.execPath },
  });
  t.regex(stdout, new RegExp(`^dataDirUnusable .*Set ${tmpdirVariable} to`, 'u'));
  t.true(stdout.includes(process.execPath));
});

test.serial('a script that only subscribes is told why it exits', (t) => {
  const script = `import { Cluster } from ${JSON.stringify(new URL('../../src/index.js', import.meta.url))};
    const cluster = await Cluster.start({ engine: 'simulation' });
    await cluster.waitForLeader();
    if (process.argv[1]) await new Promise((resolve) => cluster.subscribe(resolve));`;
  const run = (...values: string[]): string =>
    spawnSync(process.execPath, ['--input-type=module', '-e', script, ...values], { encoding: 'utf8' })
      .stderr;
  t.regex(run('subscribe'), /Virtual time advances only while a call is pending/u);
  t.is(run(), '');
});

test.serial(
  'a call without a time limit keeps the process alive when no node has anything left to do',
  (t) => {
    const script = `import { Cluster } from ${JSON.stringify(new URL('../../src/index.js', import.meta.url))};
    const cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
    await cluster.crash('n1');
    await cluster.sleep(100);
    const limits = { signal: AbortSignal.timeout(200), timeoutMs: Infinity };
    console.log(await cluster.waitForLeader(limits).catch((error) => error.name));`;
    const run = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
    t.like(run, { status: 0, stdout: 'TimeoutError\n', stderr: '' });
  },
);

testRouting('processes');
testFullDisk('cluster');
