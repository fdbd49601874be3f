/** A recording that starts after a fault agrees with one that saw the fault. */
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { record } from '../../../src/lab.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import type { Recording } from '../../../src/report/live/record.js';
import { readRecording } from '../../../src/report/live/recording.js';
import { temporaryFolder } from '../../cluster/support.js';

const options = { engine: 'simulation', seed: 1, nodes: 3, rules: { exitNotice: false } } as const;

/** Returns the elections, and the faults that the page shows at its end. */
async function factsOf(recording: Recording): Promise<object> {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'run.html');
  await recording.save(file);
  const timeline = new ClusterTimeline();
  for (const event of await readRecording(file)) timeline.add(event);
  const { nodes, broken } = timeline.viewAt(timeline.lastMs);
  return {
    elections: (await recording.elections()).map((each) => [
      each.fault,
      each.faultEvent,
      each.electedMs,
      each.phases,
    ]),
    states: Object.values(nodes).map(({ state }) => state),
    broken: broken.toSorted(),
  };
}

const faults: [string, RegExp, (cluster: Cluster, leader: string) => Promise<unknown>][] = [
  ['a crash', /crashed \(20\S* ms earlier\)/u, (cluster, id) => cluster.crash(id)],
  ['a hang', /hangs/u, (cluster, id) => cluster.hang(id)],
  ['an isolation', /↔.*: cut/u, (cluster, id) => cluster.isolate(id)],
  ['a partition', /↔.*: cut/u, (cluster, id) => cluster.partition([[id]])],
  ['total loss', /→.*lost/u, (cluster, id) => cluster.setLink(id, '*', { loss: 1 })],
  ['a disk stall', /stalled disk/u, (cluster, id) => cluster.stallDisk(id)],
  [
    'a delay on cut links',
    /cut[^]*delayed/u,
    (cluster, id) =>
      cluster.isolate(id).then(() => cluster.setLink('*', '*', { delay: 1 }, { mode: 'update' })),
  ],
];
for (const [name, line, inject] of faults)
  test(`regression: a recording knows ${name} from before its start`, async (t) => {
    await using cluster = await Cluster.start(options);
    const { id, term } = await cluster.settle();
    const whole = record(cluster);
    await inject(cluster, id);
    await cluster.sleep(20);
    const late = record(cluster);
    t.regex(await late.log(), line);
    await Promise.all([cluster.propose(1), cluster.waitForLeader({ afterTerm: term })]);
    t.deepEqual(await factsOf(late), await factsOf(whole));
  });

test('a recording omits the faults that ended before its start, and those of removed nodes', async (t) => {
  await using cluster = await Cluster.start(options);
  await cluster.isolate('n1');
  await cluster.heal();
  await cluster.stallDisk('n1', 5);
  await cluster.crash('n2');
  await cluster.restart('n2');
  await cluster.partition([['n3']]);
  await cluster.removeNode('n3');
  await cluster.settle();
  t.regex(await record(cluster).log(), /^.*is the leader.*\n.*seed 1.*$/u);
});
