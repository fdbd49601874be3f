/** However a script or a host ends, it leaves neither a node process, even a hung one, nor a temporary folder. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { childrenOf, groupOf } from '../../lab/processes.js';
import { testRequiring } from '../../support/requirements.js';
import { eventually, temporaryFolder } from '../support.js';
import { replace } from '../../support/replace.js';

const withProcesses = testRequiring('posix').serial;
const library = new URL('../../../src/index.js', import.meta.url).href;

const hangs = `
  const { Cluster } = await import('${library}');
  const cluster = await Cluster.start({ nodes: 2, placement: 'processes' });
  await cluster.hang('n1');
  await cluster.burden('n2', { type: 'hog', forMs: 999, everyMs: 1_000, random: false });`;
const waits = `console.log('ready'); await new Promise((resolve) => process.stdin.on('end', resolve).resume());`;

/** Starts Node.js in a process group of its own, which the teardown kills. */
function start(t: ExecutionContext, args: readonly string[], folder: string): ChildProcess & { pid: number } {
  const child = spawn(process.execPath, args, { detached: true, env: { ...process.env, TMPDIR: folder } });
  const pid = child.pid ?? Number.NaN;
  child.stderr.resume();
  t.teardown(() => groupOf(pid).length > 0 && process.kill(-pid, 'SIGKILL'));
  return Object.assign(child, { pid });
}

async function leavesNothing(
  t: ExecutionContext,
  script: string,
  end: (child: ChildProcess & { pid: number }) => unknown,
): Promise<void> {
  await using folder = await temporaryFolder();
  const child = start(t, ['--input-type=module', '-e', script], folder.path);
  let isClosed = false;
  child.once('close', () => (isClosed = true));
  await once(child.stdout ?? child, 'data');
  t.is(childrenOf(child.pid, 'node-process').length, 2);
  await end(child);
  // A test runner waits for the end of the output.
  await eventually(async () => isClosed);
  t.deepEqual(await readdir(folder.path), []);
  await eventually(async () => groupOf(child.pid).length === 0);
}

for (const [name, code] of Object.entries({
  'ends without stop()': '',
  throws: 'throw new Error("mine")',
  'leaves a rejection unhandled': 'cluster.subscribe(() => {}); Promise.reject(new Error("mine"))',
  'calls process.exit()': 'process.exit()',
  'exits while stop() runs': 'cluster.stop(); setImmediate(process.exit)',
  'exits while a node starts':
    'await cluster.crash("n2"); cluster.restart("n2"); while ((await cluster.status()).nodes[1].incarnation < 2); process.exit()',
})) {
  withProcesses(`a script that ${name} leaves nothing`, (t) =>
    leavesNothing(t, `${hangs} ${waits} ${code}`, (child) => child.stdin?.end()),
  );
}

// SIGKILL also stands for an abort or a lack of memory, after which no code of the script runs either.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL'] as const) {
  for (const [target, sign] of Object.entries({ script: 1, 'process group': -1 })) {
    withProcesses(`${signal} to the ${target} leaves nothing`, (t) =>
      leavesNothing(t, hangs + waits, ({ pid }) => process.kill(sign * pid, signal)),
    );
  }
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  withProcesses(`regression: the nodes outlive a ${signal} to the group that the script handles`, (t) => {
    const script = `
      const { Cluster } = await import('${library}');
      const cluster = await Cluster.start({ nodes: 2, placement: 'processes' });
      let exits = 0;
      cluster.subscribe(({ type }) => type === 'exited' && (exits += 1));
      process.once('${signal}', async () => {
        await cluster.propose('last', { timeoutMs: 60_000 });
        process.exit(exits);
      });
      ${waits}`;
    return leavesNothing(t, script, async (child) => {
      process.kill(-child.pid, signal);
      t.deepEqual(await once(child, 'exit'), [0, null]);
    });
  });

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  withProcesses(`regression: a ${signal} to the group fails none of twenty nodes that are loading`, (t) => {
    // The supervisor counts the new incarnation as soon as its process exists, long before Node.js has loaded it.
    const script = `
      const { Cluster } = await import('${library}');
      const cluster = await Cluster.start({ nodes: 2, placement: 'processes' });
      let exits = 0;
      cluster.subscribe(({ type }) => type === 'exited' && (exits += 1));
      process.on('${signal}', () => {});
      ${waits}
      for (let crashes = 1; crashes <= 20; crashes += 1) {
        await cluster.crash('n2');
        const restarted = cluster.restart('n2');
        while ((await cluster.status()).nodes[1].incarnation <= crashes);
        process.kill(-process.pid, '${signal}');
        await restarted;
      }
      await cluster.propose('last', { timeoutMs: 60_000 });
      process.exit(exits - 20);`;
    return leavesNothing(t, script, async (child) => {
      child.stdin?.end();
      t.deepEqual(await once(child, 'exit'), [0, null]);
    });
  });

withProcesses('a worker thread that is terminated leaves nothing, while its process runs on', async (t) => {
  const inWorker = `(async () => { ${hangs} cluster.subscribe(() => {}); require('node:worker_threads').parentPort.postMessage(0); })()`;
  const script = `
    import { once } from 'node:events';
    import { Worker } from 'node:worker_threads';
    const worker = new Worker(${JSON.stringify(inWorker)}, { eval: true, execArgv: [] });
    await once(worker, 'message');
    process.stdin.once('data', () => worker.terminate());
    ${waits}`;
  await leavesNothing(t, script, async ({ pid, stdin }) => {
    stdin?.write('terminate');
    await eventually(async () => childrenOf(pid, '').length === 0);
    stdin?.end();
  });
});

withProcesses('a host that is killed while its node hangs leaves nothing', async (t) => {
  const main = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
  await using folder = await temporaryFolder();
  const host = start(t, [main, 'host', '--listen', '127.0.0.1:0'], folder.path);
  let output = '';
  for (const stream of [host.stdout, host.stderr])
    stream?.on('data', (data: Buffer) => (output += data.toString()));
  const address = (): string => /127\.0\.0\.1:\d+/u.exec(output)?.[0] ?? '';
  await eventually(async () => address() !== '');
  // Without a home folder, the secret is in the temporary folder.
  t.teardown(replace(process.env, { TMPDIR: folder.path }));
  {
    await using cluster = await Cluster.start({ nodes: 2, hosts: [address()] });
    await cluster.hang('n1');
    // The host handles its commands in order.
    await cluster.node('n2').status();
    const exited = cluster.waitFor('exited');
    host.kill('SIGKILL');
    await exited;
    await eventually(async () => groupOf(host.pid).length === 0);
  }
  await t.notThrowsAsync(eventually(async () => (await readdir(folder.path)).length === 0));
});
