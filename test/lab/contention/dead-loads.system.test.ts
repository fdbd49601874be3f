/** Kills a process or thread of each kind of load that has any, and checks that its evidence says so. */
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import type { Cluster } from '../../../src/cluster/cluster.js';
import { Watchdog } from '../../../src/cluster/watchdog.js';
import { Commands } from '../../../src/lab/client/commands.js';
import { NodeContainers } from '../../../src/lab/contention/containers/node-containers.js';
import { startContention } from '../../../src/lab/contention/start-contention.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { n1 } from '../events.js';
import { testRequiring } from '../../support/requirements.js';
import { idlePressure } from './idle-pressure.js';

const cluster = {
  nodeIds: [n1],
  options: { dataDir: null },
  status: async () => ({ nodes: [] }),
  subscribe: () => () => {},
} as unknown as Cluster;
const killed = ['a process was killed by SIGKILL'];

/** Returns a function that kills the first process that starts after this call. */
function killerOfNextProcess(t: ExecutionContext): () => Promise<void> {
  const children: ChildProcess[] = [];
  const onChild = (message: unknown): void =>
    void children.push((message as { process: ChildProcess }).process);
  subscribe('child_process', onChild);
  t.teardown(() => void unsubscribe('child_process', onChild));
  return async () => {
    const child = children[0] ?? t.fail('no process has started');
    child.kill('SIGKILL');
    await once(child, 'exit');
  };
}

// Each load has a second process or thread, whose regular end must not count.
for (const text of ['processes:2', 'spawns:2', 'starve:2@all', 'flushes:2'])
  testRequiring('posix').serial(`regression: ${text} reports a process that died`, async (t) => {
    const kill = killerOfNextProcess(t);
    const load = await startContention(generatorsOf(text), cluster, {
      commands: new Commands(),
      leader: n1,
      seed: 1,
    });
    await kill().finally(() => load.end());
    t.deepEqual(load.evaluate(idlePressure)[0]?.deaths, killed);
  });

testRequiring('posix').serial("regression: a node's burners report a process that died", async (t) => {
  await using watchdog = await Watchdog.start();
  await using containers = new NodeContainers(generatorsOf('burners:2@all'), watchdog, 1);
  const kill = killerOfNextProcess(t);
  await containers.update({ leader: n1, pids: new Map([[n1, null]]) });
  await kill();
  t.deepEqual((await containers.end())[0]?.deaths, killed);
});

test.serial('regression: burners:2 reports a thread that died', async (t) => {
  const started = once(process, 'worker') as Promise<[Worker]>;
  const load = await startContention(generatorsOf('burners:2'), cluster, {
    commands: new Commands(),
    leader: n1,
    seed: 1,
  });
  await (await started)[0].terminate();
  await load.end();
  t.deepEqual(load.evaluate(idlePressure)[0]?.deaths, ['a thread exited with code 1']);
});
