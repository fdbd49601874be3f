/** Tests how loads start, move and end, on simulated clusters. `counted/` counts what they deliver. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { Commands } from '../../../src/lab/client/commands.js';
import { allHave } from '../../../src/lab/contention/evidence.js';
import { startContention } from '../../../src/lab/contention/start-contention.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { checkLoads } from '../../../src/lab/load/check.js';
import { simulated } from '../../cluster/support.js';
import { n1 } from '../events.js';

async function ledByN1(): Promise<Cluster> {
  const cluster = await Cluster.start({ ...simulated, nodes: 3, seed: 1 });
  if ((await cluster.waitForLeader()).id !== n1) await cluster.transferLeadership(n1);
  return cluster;
}

function start(cluster: Cluster, text: string): ReturnType<typeof startContention> {
  return startContention(generatorsOf(text), cluster, { commands: new Commands(), leader: n1, seed: 1 });
}

/** Lists each disk fault as `+n1`, and the end of one as `-n1`. */
function diskFaultsOf(cluster: Cluster): string[] {
  const log: string[] = [];
  cluster.subscribe(({ type, node }) => {
    if (type === 'diskSlowed' || type === 'diskStalled') log.push(`+${node}`);
    else if (type === 'faultHealed') log.push(`-${node}`);
  });
  return log;
}

for (const [target, expected] of Object.entries({
  leader: '+n1 -n1',
  'current-leader': '+n1 +n2 -n1 +n3 -n2 -n3',
}))
  test(`a steady load on @${target} has no gap, and leaves nothing behind`, async (t) => {
    await using cluster = await ledByN1();
    const log = diskFaultsOf(cluster);
    const load = await start(cluster, `disk:1@${target}`);
    for (const id of ['n2', 'n3']) await cluster.transferLeadership(id);
    await load.end();
    await cluster.transferLeadership(n1);
    t.is(log.join(' '), expected);
  });

test('a leader that crashed loses the load of @current-leader while it is down', async (t) => {
  await using cluster = await ledByN1();
  const log = diskFaultsOf(cluster);
  const load = await start(cluster, 'disk:1@current-leader');
  await cluster.crash(n1);
  const { id } = await cluster.waitForLeader();
  await cluster.restart(n1);
  await load.end();
  t.deepEqual(log, ['+n1', `+${id}`, '-n1', `-${id}`]);
});

test('a start that fails halfway undoes what it had started', async (t) => {
  await using cluster = await ledByN1();
  await cluster.crash('n3');
  const log = diskFaultsOf(cluster);
  await t.throwsAsync(start(cluster, 'disk:1@n1+disk:3@n2:n3+burners:1'), { code: 'nodeDown' });
  t.deepEqual(log, ['+n1', '+n2', '-n2', '-n1']);
});

test('a node that was down when a disk stall began gets the rest of it, until the load ends', async (t) => {
  await using cluster = await ledByN1();
  await cluster.crash(n1);
  const log = diskFaultsOf(cluster);
  const load = await start(cluster, 'disk:59999/60000');
  await cluster.sleep(10);
  await cluster.restart(n1);
  await cluster.sleep(10);
  await load.end();
  t.is(log.join(' '), '+n2 +n3 +n1 -n1 -n2 -n3');
});

test('a periodic disk stall does not end the fault `disk-stall`, and returns after it', async (t) => {
  await using cluster = await ledByN1();
  const fault = await cluster.stallDisk('n2');
  const log = diskFaultsOf(cluster);
  const load = await start(cluster, 'disk:90/100@n2');
  await cluster.sleep(350);
  t.deepEqual(log, []);
  await cluster.heal(fault);
  await cluster.sleep(1);
  await cluster.stallDisk('n2');
  await load.end();
  t.deepEqual(log, ['-n2', '+n2', '+n2']);
});

test('the effect of @current-leader is summed over the leaders', (t) => {
  const blocked = ['n1', 'n2'].map((node) => ({ node, amount: 60 }));
  t.deepEqual([100, 130].map((min) => allHave(blocked, 'current-leader', min)), [true, false]); // prettier-ignore
});

test('starve refuses @current-leader with the reason', (t) => {
  t.throws(() => checkLoads('starve:2@current-leader', 2), { code: 'invalidOption', message: /priority/u });
});

test('no two loads draw the same random intervals', async (t) => {
  await using cluster = await ledByN1();
  const times: number[] = [];
  cluster.subscribe(({ type, atMs }) => void (type === 'diskStalled' && times.push(Math.round(atMs))));
  const load = await start(cluster, 'disk:1/~200@n2+disk:1/~200@n3');
  await cluster.sleep(1000);
  await load.end();
  t.true(times.length > 3);
  t.is(new Set(times).size, times.length);
});
