/**
 * Checks that a stopped cluster leaks nothing. Resources are counted in a child process, because test files share
 * theirs.
 */
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import test from 'ava';
import { temporaryFolder } from './support.js';
import { testRequiring } from '../support/requirements.js';

const run = promisify(execFile);
const library = new URL('../../src/index.js', import.meta.url).href;

/** Runs a script with `Cluster` in scope and its temporary files in `folder`. Resolves when the script exits. */
async function runScript(script: string, folder: string): Promise<{ stdout: string; stderr: string }> {
  const code = `import { Cluster } from '${library}';\n${script}`;
  const env = { ...process.env, TMPDIR: folder };
  return await run(process.execPath, ['--input-type=module', '-e', code], { timeout: 60_000, env });
}

testRequiring('/proc').serial(
  'four more clusters leak no thread, port, timer, file or directory',
  async (t) => {
    await using folder = await temporaryFolder();
    const { stdout, stderr } = await runScript(
      `import { readdirSync } from 'node:fs';
    const use = async (store) => {
      const cluster = await Cluster.start({ nodes: 3, store });
      cluster.subscribe(() => {});
      const { id } = await cluster.waitForLeader();
      await cluster.propose('x').catch(() => {});
      await cluster.crash(id);
      await cluster.propose('y').catch(() => {});
      await cluster.restart(id);
      const [other] = cluster.nodeIds.filter((node) => node !== id);
      await cluster.hang(other);
      await cluster.setLink('n1', 'n2', { delay: { type: 'fixed', ms: 20 } });
      const never = cluster.node(other).status().catch(() => {});
      const controller = new AbortController();
      const aborted = cluster.waitForLeader({ afterTerm: 1e6, signal: controller.signal }).catch(() => {});
      controller.abort();
      await Promise.all([cluster.stop(), cluster.stop()]);
      await Promise.all([never, aborted]);
    };
    // Wait one event loop turn: the request whose callback resolved the last promise counts as active until then.
    const count = async () => (await new Promise(setImmediate), {
      threads: readdirSync('/proc/self/task').length,
      files: readdirSync('/proc/self/fd').length,
      resources: process.getActiveResourcesInfo().filter((name) => name !== 'PipeWrap'),
      exitListeners: process.listenerCount('exit'),
    });
    await use('disk');
    const first = await count();
    for (let round = 0; round < 2; round += 1) for (const store of ['disk', 'memory']) await use(store);
    console.log(JSON.stringify([first, await count()]));`,
      folder.path,
    );
    const [first, last] = JSON.parse(stdout);
    t.deepEqual(last, first);
    t.deepEqual(first.resources, []);
    t.is(stderr, '');
    t.deepEqual(await readdir(folder.path), []);
  },
);

testRequiring('/proc').serial('a failed start leaks nothing', async (t) => {
  await using folder = await temporaryFolder();
  const { stdout } = await runScript(
    `import { readdirSync } from 'node:fs';
    import { tmpdir } from 'node:os';
    const dataDir = tmpdir() + '/data';
    const owner = await Cluster.start({ nodes: 2, dataDir });
    const threads = () => readdirSync('/proc/self/task').length;
    const before = threads();
    for (let round = 0; round < 3; round += 1) {
      await Cluster.start({ nodes: 2, dataDir }).catch(({ code }) => console.log(code));
    }
    console.log(threads() - before);
    await owner.stop();`,
    folder.path,
  );
  t.is(stdout, 'storeLocked\nstoreLocked\nstoreLocked\n0\n');
  t.deepEqual(await readdir(folder.path), ['data']);
});

test.serial(
  'a script that never calls stop still exits, and its temporary directory is removed',
  async (t) => {
    await using folder = await temporaryFolder();
    const { stdout, stderr } = await runScript(
      `const cluster = await Cluster.start();
    console.log((await cluster.waitForLeader()).term > 0);`,
      folder.path,
    );
    t.is(stdout, 'true\n');
    t.is(stderr, '');
    t.deepEqual(await readdir(folder.path), []);
  },
);

test.serial('a pending call or an open subscription keeps the process alive', async (t) => {
  await using folder = await temporaryFolder();
  const { stdout } = await runScript(
    `const cluster = await Cluster.start({ nodes: 3, store: 'memory' });
    const { id, term } = await cluster.waitForLeader();
    const end = cluster.subscribe((event) => {
      if (event.type !== 'ready') return;
      console.log('new leader');
      end();
    });
    void cluster.crash(id);`,
    folder.path,
  );
  t.is(stdout, 'new leader\n');
});

test.serial(
  'a script that throws or exits while its cluster runs leaves no thread or directory behind',
  async (t) => {
    await using folder = await temporaryFolder();
    for (const end of ['process.exit(3)', 'throw new Error("mine")']) {
      const script = `const cluster = await Cluster.start();
      await cluster.waitForLeader();
      cluster.subscribe(() => {});
      for (let i = 0; i < 100; i += 1) cluster.propose(i).catch(() => {});
      ${end};`;
      const error = await t.throwsAsync(runScript(script, folder.path));
      t.is(Reflect.get(Object(error), 'code'), end === 'process.exit(3)' ? 3 : 1);
    }
    t.deepEqual(await readdir(folder.path), []);
  },
);
