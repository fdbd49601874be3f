import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { animateElection } from '../../../src/report/live/animation.js';
import { planReplay, PlaybackClock } from '../../../src/report/live/browser/clock.js';
import { sceneOf } from '../../../src/report/live/browser/scene.js';
import { ClusterTimeline, type TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { followNodes } from '../../../src/report/live/node-changes.js';
import { clockOf } from '../../../src/report/live/watch-elections.js';

function timelineOf(...events: TimelineEvent[]): ClusterTimeline {
  const timeline = new ClusterTimeline();
  for (const node of ['n1', 'n2']) timeline.add({ atMs: 0, node, change: {} });
  for (const event of events) timeline.add(event);
  return timeline;
}

const request = { kind: 'request', from: 'n1', sentMs: 1000, arrivedMs: 3000 } as const;

for (const [name, kind, event] of [
  ['a slow message', 'request', { atMs: 3000, message: request }],
  ['a message that its receiver handles late', 'request', { atMs: 9000, message: request }],
  ['a slow disk write', 'disk', { atMs: 3000, wroteMs: 2000 }],
] as const) {
  test(`regression: ${name} is drawn from its start to its end`, (t) => {
    const timeline = timelineOf({ node: 'n2', ...event });
    const drawnAt = [999, 1001, 2000, 3000, 3100].filter((atMs) => {
      const scene = sceneOf(timeline, { atMs, speed: 0.1, selected: null, marked: new Set() }, 640, 400);
      return scene.between.join('').includes(`class="${kind}"`);
    });
    t.deepEqual(drawnAt, [1001, 2000, 3000]);
  });
}

for (const [detectionMs, campaignMs] of [
  [0, 0.5],
  [147, 2],
  [1, 4000],
  [500, 500],
  [60_000, 3],
] as const) {
  test(`regression: detection of ${detectionMs} ms and a campaign of ${campaignMs} ms replay in about 20 s`, (t) => {
    const lostMs = 100;
    const readyMs = 100 + detectionMs + campaignMs;
    const timeline = timelineOf(
      { atMs: lostMs + detectionMs, node: 'n1', change: { role: 'candidate' } },
      {
        atMs: readyMs,
        node: 'n1',
        change: { role: 'leader' },
        election: { lostMs, readyMs, title: '', body: '' },
      },
      { atMs: 100_000 },
    );
    const clock = new PlaybackClock(timeline);
    const plan = planReplay(timeline, lostMs, readyMs);
    clock.play(plan[0].fromMs, plan);
    const roles = [];
    while (clock.mode === 'playing' && roles.length < 1000) {
      clock.tick(0, 100);
      roles.push(timeline.viewAt(clock.atMs).nodes['n1']?.role);
    }
    t.true(roles.length >= 200 && roles.length <= 220, `${roles.length / 10} s`);
    t.true(roles.filter((role) => role === 'candidate').length >= 59);
    t.is(roles.at(-1), 'leader');
    t.regex(animateElection(timeline) ?? '', /dur="2[01](\.\d)?s"/u);
  });
}

test('regression: a ring outlasts the minimum timeout, and ends when its node campaigns', (t) => {
  const timeline = timelineOf(
    { atMs: 0, node: 'n1', change: { state: 'down' } },
    { atMs: 0, node: 'n2', change: { leader: 'n1' }, heardMs: [0] },
    { atMs: 265, node: 'n2', change: { role: 'candidate' } },
  );
  const drawn = [75, 150, 264, 265].map((atMs) => {
    const { between } = sceneOf(timeline, { atMs, speed: 0, selected: null, marked: new Set() }, 640, 400);
    return between.join('').match(/timer|(?<=dasharray=")\d+/gu);
  });
  t.deepEqual(drawn, [['timer', '50'], ['timer'], ['timer'], null]);
});

test('a timeline knows the design of each moment, also after it has evicted the event that named it', (t) => {
  const timeline = new ClusterTimeline(10);
  timeline.add({ atMs: 0, origin: 'design etcd' });
  for (let atMs = 1; atMs < 30; atMs += 1) timeline.add({ atMs, node: 'n1', change: atMs % 2 ? {} : null });
  timeline.add({ atMs: 30, origin: 'design vanilla' });
  t.deepEqual(
    [timeline.first, timeline.viewAt(29), timeline.viewAt(30)].map(({ origin }) => origin),
    ['design etcd', 'design etcd', 'design vanilla'],
  );
});

test('an election at the very start can be exported, but a leader from before the recording cannot', (t) => {
  const won = { atMs: 0, node: 'n1', change: { role: 'leader' } } as const;
  const vote = { kind: 'granted', from: 'n2', sentMs: 0, arrivedMs: 0 } as const;
  for (const start of [
    { atMs: 9, wholeScript: '' },
    { atMs: 9, script: '' },
    { atMs: 0, message: vote },
  ])
    t.regex(animateElection(timelineOf(won, start)) ?? '', /Election of n1/u);
  t.is(animateElection(timelineOf(won, { atMs: 9, message: vote })), null);
});

test('a campaign without a winner can be exported', (t) => {
  const timeline = timelineOf({ atMs: 5, node: 'n1', change: { role: 'candidate' } }, { atMs: 50 });
  t.regex(animateElection(timeline) ?? '', /without a winner[^]*node candidate/u);
});

test('after a lost round, the replay slows down for the winning one', (t) => {
  const roles = [
    [1, 'candidate'],
    [500, 'follower'],
    [510, 'candidate'],
    [512, 'leader'],
  ] as const;
  const timeline = timelineOf(...roles.map(([atMs, role]) => ({ atMs, node: 'n1', change: { role } })));
  t.like(planReplay(timeline, 0, 513)[1], { fromMs: 510, speed: 3 / 6000 });
});

test('a replay shows a vote until the winner is known', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
  const { id } = await cluster.settle();
  const timeline = new ClusterTimeline();
  const nodes = followNodes(
    cluster,
    (node) => cluster.node(node).status(),
    clockOf(cluster),
    Number,
    (event) => timeline.add(event),
  );
  cluster.subscribe(nodes.see);
  await cluster.partition([[id]]);
  await t.throwsAsync(cluster.node(id).propose('lost'));
  nodes.poll();
  const winner = await cluster.settle();
  await cluster.heal();
  await cluster.settle();
  nodes.poll();
  await cluster.node(id).status();
  const showsVote = timeline.events.map(({ atMs }) => {
    const scene = sceneOf(timeline, { atMs, speed: 0, selected: null, marked: new Set() }, 640, 400);
    return scene.nodes.some(({ markup }) => markup.includes(`voted for ${winner.id}`));
  });
  t.deepEqual([showsVote.includes(true), showsVote.at(-1)], [true, false]);
});
