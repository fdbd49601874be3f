import test from 'ava';
import { initialNodeView, ClusterTimeline } from '../../../src/report/live/browser/timeline.js';

const up = { state: 'up', role: 'follower', term: 1 } as const;

test('each event produces a cluster state, and the state at any time can be looked up', (t) => {
  const story = new ClusterTimeline();
  story.add({ atMs: 0, node: 'n1', change: { ...up, role: 'leader' } });
  story.add({ atMs: 0, node: 'n2', change: up });
  story.add({ atMs: 10, node: 'n1', change: { state: 'down' } });
  story.add({ atMs: 20, broken: ['n1>n2'] });
  story.add({ atMs: 30, node: 'n2', change: { role: 'leader', term: 2 } });
  t.deepEqual(
    [5, 10, 25, 30].map((atMs) => story.viewAt(atMs).leader),
    ['n1', null, null, 'n2'],
  );
  t.deepEqual([story.viewAt(19).broken, story.viewAt(99).broken], [[], ['n1>n2']]);
  story.add({ atMs: 40, node: 'n1', change: null });
  t.deepEqual(Object.keys(story.viewAt(40).nodes), ['n2']);
});

test('a late event is inserted in time order, and later states include it', (t) => {
  const story = new ClusterTimeline();
  story.add({ atMs: 10, node: 'n1', change: up });
  story.add({ atMs: 30, node: 'n1', change: { term: 3 } });
  story.add({ atMs: 20, node: 'n1', change: { term: 2, last: 7 } });
  t.like(story.viewAt(25).nodes['n1'], { term: 2, last: 7 });
  t.like(story.viewAt(30).nodes['n1'], { term: 3, last: 7 });
});

test('a timeline that restarts discards the old events', (t) => {
  const story = new ClusterTimeline();
  story.add({ atMs: 50, node: 'n1', change: up });
  story.add({ atMs: 10, picture: { nodes: {}, broken: ['n1>n2'], leader: null } });
  t.deepEqual([story.events.length, story.viewAt(99)], [1, { nodes: {}, broken: ['n1>n2'], leader: null }]);
});

test('a node may have any name and any number of received heartbeats', (t) => {
  const story = new ClusterTimeline();
  story.add({
    atMs: 0,
    node: 'constructor',
    change: { role: 'leader' },
    heardMs: Array.from({ length: 200_000 }, Number),
  });
  t.deepEqual(story.viewAt(0).nodes, { constructor: { ...initialNodeView, role: 'leader' } });
});
