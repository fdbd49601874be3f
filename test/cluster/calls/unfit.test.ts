/** An unfit node shows in its status, in the errors of calls and in recordings, for as long as it is unfit. */
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { record } from '../../../src/lab.js';
import { sceneOf } from '../../../src/report/live/browser/scene.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { readRecording } from '../../../src/report/live/recording.js';
import { simulated, temporaryFolder } from '../support.js';
import { makeLeaderUnfit } from '../unfit-node.js';

const limit = { timeoutMs: 20 };

for (const end of ['expiry', 'restart'] as const)
  test.serial(`the status and each timeout name an unfit node until its ${end}`, async (t) => {
    await using cluster = await Cluster.start(simulated);
    const id = await makeLeaderUnfit(cluster);
    await cluster.setLink('*', '*', { delay: 30 });
    const calls: (() => Promise<unknown>)[] = [
      () => cluster.waitForLeader({ afterTerm: 99, ...limit }),
      () => cluster.waitFor(() => false, limit),
      () => cluster.propose('x', limit),
      () => cluster.sleep(100, limit),
    ];
    const message = new RegExp(`${id}: .*unfit to lead for the next [\\d.]+ s, because .*slowWrite`, 'u');
    for (const call of calls) await t.throwsAsync(call, { message });
    const { unfit } = await cluster.node(id).status();
    t.is(unfit?.cause, 'slowWrite');
    t.is((await cluster.status()).nodes.find((node) => node.id === id)?.unfit?.cause, 'slowWrite');
    await cluster.sleep((unfit?.remainingMs ?? 0) / 2);
    t.truthy((await cluster.node(id).status()).unfit);

    await (end === 'restart' ? cluster.restart(id) : cluster.sleep((unfit?.remainingMs ?? 0) / 2 + 1));
    t.false('unfit' in (await cluster.node(id).status()));
    for (const call of calls) t.notRegex((await t.throwsAsync(call)).message, /unfit/u);
  });

for (const start of ['before', 'during'] as const)
  test.serial(
    `a recording that starts ${start} an unfit period shows it in the log and on the page`,
    async (t) => {
      await using folder = await temporaryFolder();
      await using cluster = await Cluster.start(simulated);
      const early = start === 'before' ? record(cluster) : null;
      const id = await makeLeaderUnfit(cluster);
      const recording = early ?? record(cluster);
      t.regex(
        (await recording.log()).replaceAll(/\s+/gu, ' '),
        new RegExp(`${id} is unfit to lead .*slowWrite`, 'u'),
      );
      const { remainingMs = 0 } = (await cluster.node(id).status()).unfit ?? {};
      const file = join(folder.path, 'run.html');
      await recording.save(file);
      const timeline = new ClusterTimeline();
      for (const event of await readRecording(file)) timeline.add(event);
      const unfitAfter = (ms: number): string[] =>
        sceneOf(
          timeline,
          { atMs: timeline.lastMs + ms, speed: 0, selected: null, marked: new Set() },
          600,
          400,
        )
          .nodes.filter(({ markup, label }) => markup.includes('unfit') && label.includes('slowWrite'))
          .map((node) => node.id);
      t.deepEqual([0, remainingMs - 100, remainingMs + 100].map(unfitAfter), [[id], [id], []]);
    },
  );
