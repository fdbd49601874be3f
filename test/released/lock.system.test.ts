/** This version and the latest release exclude each other from a store, and each goes on with the other's data. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import type { ExecutionContext } from 'ava';
import { packageRoot } from '../apps/program.js';
import { freePorts } from '../runtime/network/support.js';
import { freshFolder } from '../runtime/storage/folders.js';
import { testRequiring } from '../support/requirements.js';
import { buildRelease, releaseFolder } from './build.js';
import { copyReleased } from './folders.js';
import { history } from './sources.js';

const test = testRequiring(history).serial;
const builds = { 'this version': packageRoot, 'the release': releaseFolder };

type Kind = 'Cluster' | 'Replica';

interface Run {
  /** The number of runs that have written to the folder, including this one, or the code of the error. */
  readonly outcome: string | undefined;
  kill(): Promise<void>;
}

buildRelease();

/** Starts a process that opens the folder with this build, counts its run there, and keeps the folder open. */
async function run(
  t: ExecutionContext,
  build: string,
  kind: Kind,
  dataDir: string,
  allowRollback = true,
): Promise<Run> {
  const url = (path: string): string => pathToFileURL(join(build, 'dist/src', path)).href;
  // Each replica has its own port, so that only the store can refuse it.
  const [port] = await freePorts(1);
  const replica = { id: 'a', group: 'billing', members: { a: `127.0.0.1:${port}` }, predecessorTimeoutMs: 0 };
  const options = {
    dataDir,
    stateMachine: url('machine/map.js'),
    ...(kind === 'Replica' ? replica : { nodes: 1 }),
    ...(kind === 'Replica' && build === packageRoot && { allowRollback }),
  };
  const script = `import { ${kind} } from ${JSON.stringify(url('index.js'))};
    // An idle cluster or replica would let its process exit.
    process.stdin.resume();
    try {
      const started = await ${kind}.start(${JSON.stringify(options)});
      const { runs = 0 } = await started.read({ get: 'runs' });
      await started.propose({ set: 'runs', to: runs + 1 });
      console.log(String(runs + 1));
    } catch (error) {
      console.log(error.code);
    }`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
  };
  t.teardown(kill);
  const { value: outcome } = await createInterface(child.stdout)[Symbol.asyncIterator]().next();
  return { outcome, kill };
}

for (const kind of ['Cluster', 'Replica'] as const)
  for (const [name, creator] of Object.entries(builds))
    test(`the folder of a ${kind} that ${name} has created has one holder at a time, until a SIGKILL`, async (t) => {
      t.timeout(300_000);
      const dataDir = join(freshFolder(t), 'data');
      const other = creator === packageRoot ? releaseFolder : packageRoot;
      for (const [at, build] of [creator, other, creator].entries()) {
        const holder = await run(t, build, kind, dataDir);
        t.is(holder.outcome, String(at + 1));
        const contender = await run(t, build === creator ? other : creator, kind, dataDir);
        t.is(contender.outcome, 'storeLocked');
        await contender.kill();
        await holder.kill();
      }
    });

test('the release opens a folder with a claim only after a start with `allowRollback`', async (t) => {
  t.timeout(300_000);
  const dataDir = join(freshFolder(t), 'data');
  for (const [build, allowRollback, outcome] of [
    [packageRoot, false, '1'],
    [releaseFolder, false, 'storeForeign'],
    [packageRoot, true, '2'],
    [releaseFolder, false, '3'],
  ] as const) {
    const holder = await run(t, build, 'Replica', dataDir, allowRollback);
    t.is(holder.outcome, outcome);
    await holder.kill();
  }
});

test('the release opens a folder of 0.1.0 that this version has migrated', async (t) => {
  t.timeout(300_000);
  const dataDir = copyReleased('replica', freshFolder(t));
  for (const [at, build] of [packageRoot, releaseFolder].entries()) {
    const holder = await run(t, build, 'Replica', dataDir);
    t.is(holder.outcome, String(at + 1));
    await holder.kill();
  }
});
