/** Compares the rings and the log of a recording with the events of its cluster, in every design. */
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { designNames } from '../../../src/base/options/designs.js';
import { Cluster, type ClusterEvent, type ClusterOptions } from '../../../src/index.js';
import { record } from '../../../src/lab.js';
import { animateElection } from '../../../src/report/live/animation.js';
import { sceneOf } from '../../../src/report/live/browser/scene.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { condensedLog } from '../../../src/report/live/condensed-log.js';
import { eventDescriber } from '../../../src/report/live/event-text.js';
import { readRecording } from '../../../src/report/live/recording.js';
import { temporaryFolder } from '../../cluster/support.js';

type Fault = (cluster: Cluster, leader: string, follower: string) => Promise<unknown>;

const crash: Fault = (cluster, leader) => cluster.crash(leader);

const cases: readonly (readonly [string, Fault, ClusterOptions?])[] = [
  ['a crash', crash],
  ['a crash at a long timeout', crash, { electionTimeoutMs: 1000 }],
  [
    'a hang at an adaptive timeout',
    (cluster, leader) => cluster.hang(leader),
    { electionTimeoutMs: 'adaptive' },
  ],
  ['a partition', (cluster, leader, follower) => cluster.partition([[leader, follower]])],
  [
    'an isolation on slow links',
    async (cluster, leader) => {
      await cluster.setLink('*', '*', { delay: 15 });
      await cluster.isolate(leader);
    },
  ],
  [
    'a hang during the pause of a follower',
    async (cluster, leader, follower) => {
      await cluster.hang(follower);
      await cluster.hang(leader);
      await cluster.sleep(160);
      await cluster.resume(follower);
    },
  ],
];

for (const design of designNames) {
  for (const [name, fault, options] of cases) {
    test.serial(`regression: the recording of ${name} in ${design} agrees with its events`, async (t) => {
      await using folder = await temporaryFolder();
      const file = join(folder.path, 'run.html');
      for (const seed of [1, 2, 3]) {
        await using cluster = await Cluster.start({
          engine: 'simulation',
          nodes: 5,
          design,
          seed,
          ...options,
        });
        const { id, term } = await cluster.settle();
        const recording = record(cluster);
        const events: ClusterEvent[] = [];
        cluster.subscribe((event) => void events.push(event));
        await cluster.sleep(300);
        await fault(cluster, id, id === 'n1' ? 'n2' : 'n1');
        await cluster.waitForLeader({ afterTerm: term });
        await recording.save(file);
        const timeline = new ClusterTimeline();
        for (const event of await readRecording(file)) timeline.add(event);

        checkOrder(t, events);
        checkRings(t, timeline);
        t.true((await recording.log()).includes(`design ${design},`));
        if (seed === 1) t.true(animateElection(timeline)?.includes(`design ${design},`));
      }
    });
  }
}

test.serial('a learner has no election timer, and therefore no ring', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'run.html');
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, learners: ['n4'] });
  await cluster.settle();
  const recording = record(cluster);
  await cluster.sleep(100);
  await recording.save(file);
  const timeline = new ClusterTimeline();
  for (const event of await readRecording(file)) timeline.add(event);
  const { between, nodes } = sceneOf(
    timeline,
    { atMs: 50, speed: 0, selected: null, marked: new Set() },
    640,
    400,
  );
  t.deepEqual([nodes.length, between.filter((part) => part.includes('"timer"')).length], [4, 2]);
});

/** A cause precedes its effect in time, so the merged log must list the steps as the unmerged one does. */
function checkOrder(t: ExecutionContext, events: readonly ClusterEvent[]): void {
  const describe = eventDescriber();
  const unmerged = events.toSorted((a, b) => a.atMs - b.atMs).flatMap((event) => describe(event) ?? []);
  const steps = stepsOf(condensedLog(events, []).map(({ text }) => text));
  t.deepEqual(steps, stepsOf(unmerged));
  t.true(steps.some(({ verb }) => verb === 'is elected'));
}

/** Returns the nodes of each run of lines with the same verb. */
function stepsOf(lines: readonly string[]): { verb: string; nodes: string[] }[] {
  const steps: ReturnType<typeof stepsOf> = [];
  for (const line of lines) {
    const [, subject = '', verb] =
      /^((?:n\d,? |and )+)(time|start|refuse|campaign|lose|step|is elected)/u.exec(line) ?? [];
    if (verb === undefined) continue;
    const earlier = steps.at(-1)?.verb === verb ? steps.pop()?.nodes : null;
    steps.push({
      verb,
      nodes: [...new Set([...(earlier ?? []), ...(subject.match(/n\d/gu) ?? [])])].toSorted(),
    });
  }
  return steps;
}

/** Every running follower has a whole ring until it campaigns, and by then the solid part has run out. */
function checkRings(t: ExecutionContext, timeline: ClusterTimeline): void {
  const sceneAt = (atMs: number): ReturnType<typeof sceneOf> =>
    sceneOf(timeline, { atMs, speed: 0, selected: null, marked: new Set() }, 640, 400);
  const ringOf = (kind: string, node: string, atMs: number): string | undefined => {
    const { between, nodes } = sceneAt(atMs);
    const { x, y } = nodes.find(({ id }) => id === node) ?? {};
    return between.find((part) => part.includes(`class="${kind}" cx="${x}" cy="${y}"`));
  };
  for (const atMs of new Set(timeline.events.flatMap((event) => (event.text ? event.atMs - 0.005 : [])))) {
    for (const { id, classes } of sceneAt(atMs).nodes)
      t.is(ringOf('timer', id, atMs) !== undefined, classes === 'node follower', `${id} at ${atMs}`);
  }
  for (const { atMs, text = '' } of timeline.events) {
    const [, node] = /^(n\d) times out/u.exec(text) ?? [];
    if (node !== undefined) t.notRegex(ringOf('lease', node, atMs - 0.005) ?? '', /dasharray="\d\d/u, text);
  }
}
