import { join } from 'node:path';
import test from 'ava';
import { Cluster, type StateMachine } from '../../../src/index.js';
import { record } from '../../../src/lab.js';
import { animateElection } from '../../../src/report/live/animation.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { startFeed } from '../../../src/report/live/feed.js';
import { readRecording } from '../../../src/report/live/recording.js';
import { quick, simulated, temporaryFolder } from '../../cluster/support.js';

const stateMachine =
  'data:text/javascript,export default class { apply() { return Math.random(); } snapshot() { return 0; } restore() {} }';

for (const engine of ['simulation', 'threads'] as const) {
  test.serial(`${engine}: a recording shows its seed and engine, and leads with a divergence`, async (t) => {
    await using folder = await temporaryFolder();
    await using cluster = await Cluster.start<StateMachine<null>>({ ...quick, engine, stateMachine });
    const recording = record(cluster);
    const origin = `design standard, engine ${engine}, seed ${quick.seed}`;
    await cluster.crash('n3');
    t.true((await recording.log()).includes(origin));
    t.notRegex(await recording.log(), /Failure/u);
    const warning = new Promise<string>((resolve) => {
      process.on('warning', ({ message }) => message.includes('diverged') && resolve(message));
    });
    await Promise.all([cluster.waitFor('outcomesDiffer'), cluster.propose(null)]);
    t.regex(await warning, /`snapshot` and `restore`/u);
    t.regex(await recording.log(), /^Failure: n\d diverged/u);
    const file = join(folder.path, 'run.html');
    await recording.save(file);
    const [first] = await readRecording(file);
    t.is(first?.origin, origin);
    t.regex(first?.failure ?? '', /diverged/u);
  });

  test.serial(`${engine}: the first election of a feed can be drawn`, async (t) => {
    await using cluster = await Cluster.start({ ...quick, engine });
    using feed = startFeed(cluster);
    feed.emit({ wholeScript: 'const cluster = await Cluster.start();' });
    const timeline = new ClusterTimeline();
    t.is(animateElection(timeline), null);
    const shown = new Promise<void>((resolve) => {
      feed.listeners.add((events) => {
        for (const event of events) timeline.add(event);
        if (events.some(({ change }) => change?.role === 'leader')) resolve();
      });
    });
    await Promise.all([cluster.settle(), shown]);
    t.regex(animateElection(timeline) ?? '', /<title id="title">Election [^]*class="node[^"]*leader/u);
  });
}

test.serial('a recording leads with the finding of an audit', async (t) => {
  const cluster = await Cluster.start<StateMachine<null>>({ ...simulated, audit: true, stateMachine });
  const recording = record(cluster);
  await t.throwsAsync(cluster.propose(null));
  t.regex(await recording.log(), /^The audit of the state machine failed/u);
  await t.throwsAsync(cluster.stop());
});
