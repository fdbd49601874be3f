/** Tests that each load on a node survives that node's restarts, in both placements. */
import { readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import type { ExecutionContext } from 'ava';
import { clientOf, Cluster } from '../../../src/cluster/cluster.js';
import { Watchdog } from '../../../src/cluster/watchdog.js';
import { Commands } from '../../../src/lab/client/commands.js';
import { whyUnavailable } from '../../../src/lab/contention/availability.js';
import { followProcesses } from '../../../src/lab/contention/containers/follow-processes.js';
import { NodeContainers } from '../../../src/lab/contention/containers/node-containers.js';
import { startContention } from '../../../src/lab/contention/start-contention.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { needsProcess } from '../../../src/lab/load/load.js';
import { eventually } from '../../cluster/support.js';
import { n1 } from '../events.js';
import { testRequiring } from '../../support/requirements.js';
import { stateOf } from './process-state.js';

/** The steps of the faults `crash`, `kill` and `shutdown`, and a crash that needs a new thread. */
const exits: Readonly<Record<string, (cluster: Cluster) => Promise<unknown>>> = {
  'a crash': (cluster) => cluster.crash(n1),
  'a crash that keeps the thread': (cluster) => keepThread(cluster).then(() => cluster.crash(n1)),
  'a shutdown': (cluster) => keepThread(cluster).then(() => cluster.shutDown(n1)),
};

/** Each function says whether the current incarnation of n1 has the load. */
const probes: Readonly<Record<string, (cluster: Cluster) => Promise<boolean>>> = {
  'hog:2/20@n1': isBlocked,
  'flood:0.01x': isBlocked,
  'memory:5@n1': async (cluster) => (await cluster.node(n1).status()).strain.allocatedMb > 0,
  'disk:80@n1': writesSlowly,
  'disk:150/160@n1': writesSlowly,
  'starve:1@n1': async (cluster) => getPriority((await cluster.status()).nodes[0]?.threadId ?? 0) === 19,
  'stop:30/60@n1': async (cluster) => stateOf(await pidOf(cluster)) === 'T',
  'quota:50@n1': async (cluster) =>
    readFileSync(`/proc/${await pidOf(cluster)}/cgroup`, 'utf8').includes('electorate-'),
};

const available = new Set<string>();
for (const text of Object.keys(probes)) if ((await whyUnavailable(text)) === null) available.add(text);

for (const [text, hasLoad] of Object.entries(probes)) {
  const withLoad = testRequiring({ trait: text, isPresent: available.has(text) });
  const contention = generatorsOf(text);
  for (const placement of contention.some(needsProcess)
    ? (['processes'] as const)
    : (['threads', 'processes'] as const)) {
    withLoad.serial(`${text} survives each kind of restart on ${placement}`, async (t) => {
      await using cluster = await Cluster.start({ nodes: 1, placement });
      await using watchdog = await Watchdog.start();
      await using containers = new NodeContainers(contention, watchdog, 1);
      let updated = Promise.resolve();
      const followed = contention.some(needsProcess)
        ? await followProcesses(
            cluster,
            n1,
            (now) => void (updated = updated.then(() => containers.update(now))),
          )
        : null;
      await updated;
      const load = await startContention(contention, cluster, {
        commands: new Commands(),
        leader: n1,
        seed: 1,
      });
      try {
        await restartRepeatedly(t, cluster, hasLoad);
      } finally {
        await load.end();
        await followed?.end();
        await containers.end();
      }
    });
  }
}

async function restartRepeatedly(
  t: ExecutionContext,
  cluster: Cluster,
  hasLoad: (cluster: Cluster) => Promise<boolean>,
): Promise<void> {
  for (const [name, exit] of Object.entries(exits)) {
    await exit(cluster);
    await cluster.restart(n1);
    await t.notThrowsAsync(
      eventually(() => hasLoad(cluster)),
      `after ${name}`,
    );
  }
}

function keepThread(cluster: Cluster): Promise<void> {
  return clientOf(cluster).call((supervisor) => supervisor.keepThread(n1));
}

async function pidOf(cluster: Cluster): Promise<number> {
  return new Map(await clientOf(cluster).call((supervisor) => supervisor.processIds([n1]))).get(n1) ?? 0;
}

async function isBlocked(cluster: Cluster): Promise<boolean> {
  return (await cluster.node(n1).status()).strain.blockedMs > 0;
}

async function writesSlowly(cluster: Cluster): Promise<boolean> {
  await cluster.propose(null);
  const fromMs = performance.now();
  await cluster.propose(null);
  return performance.now() - fromMs >= 75;
}
