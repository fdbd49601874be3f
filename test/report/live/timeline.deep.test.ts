/** Tests timelines that exceed the default limit of events. */
import test from 'ava';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';

const up = { state: 'up', role: 'follower', term: 1 } as const;

test('after an hour of events, the timeline keeps the latest ones and their base state', (t) => {
  const story = new ClusterTimeline();
  story.add({ atMs: 0, node: 'n1', change: { ...up, term: 9 } });
  for (let atMs = 1; atMs < 90_000; atMs += 1) {
    story.add({ atMs, node: 'n2', change: { last: atMs }, heardMs: [atMs] });
  }
  t.true(story.events.length < 25_000);
  t.true(story.firstMs > 60_000);
  t.is(story.viewAt(story.firstMs).nodes['n1']?.term, 9);
  t.deepEqual(story.heartbeatTimes('n2', 89_990, 89_992), [89_991, 89_992]);
  t.deepEqual(story.heartbeatTimes('n2', 0, 100), []);
});

test('a timeline without a limit keeps every event', (t) => {
  const story = new ClusterTimeline(Number.POSITIVE_INFINITY);
  for (let atMs = 0; atMs < 90_000; atMs += 1) {
    story.add({ atMs, node: 'n1', change: { committed: atMs }, heardMs: [atMs] });
  }
  t.is(story.viewAt(5).nodes['n1']?.committed, 5);
  t.deepEqual(story.heartbeatTimes('n1', 4, 6), [5, 6]);
});

test('log appends are evicted first, except those of an election', (t) => {
  const story = new ClusterTimeline();
  story.add({ atMs: 0, node: 'n1', change: { ...up, role: 'leader' } });
  for (let atMs = 1; atMs < 90_000; atMs += 1) {
    if (atMs === 1000) story.add({ atMs, node: 'n1', text: 'n1 has crashed', change: { state: 'down' } });
    if (atMs === 1100) story.add({ atMs, node: 'n2', change: { ...up, role: 'leader', term: 2 } });
    story.add({ atMs, node: 'n3', wroteMs: 1, change: { committed: atMs } });
  }
  t.is(story.firstMs, 0);
  t.true(story.events.length < 25_000);
  t.is(story.indexAfter(1099) - story.indexAfter(999), 101);
  t.true(story.indexAfter(50_000) < 200);
  t.is(story.viewAt(80_000).leader, 'n2');
});
