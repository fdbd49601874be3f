/** Tests how the live page derives its selection and its commands from its state. */
import test from 'ava';
import { commandOfKey, controlsOf, type PageState } from '../../../src/report/live/browser/commands.js';
import { PlaybackClock } from '../../../src/report/live/browser/clock.js';
import { ClusterTimeline, initialNodeView } from '../../../src/report/live/browser/timeline.js';
import { methodsOf } from '../../../src/report/live/calls.js';

const live: PageState = {
  isLive: true,
  isStopped: false,
  cluster: {
    nodes: {
      n1: { ...initialNodeView, role: 'leader' },
      n2: initialNodeView,
      n3: { ...initialNodeView, state: 'down' },
      n4: { ...initialNodeView, state: 'hung' },
    },
    broken: [],
    leader: 'n1',
  },
  pickedId: null,
  markedIds: new Set(),
  allowedMethods: new Set(methodsOf({})),
  unusedId: 'n6',
};
const leaderless = { ...live.cluster, leader: null };

/** Each row has a situation, its state, the selected node and the shortcuts that work. */
const situations: readonly (readonly [string, Partial<PageState>, string | null, string])[] = [
  ['no node is picked', {}, 'n1', 'acdehilmpx'],
  ['a follower is picked', { pickedId: 'n2' }, 'n2', 'acdehilmpx'],
  ['a crashed node is picked', { pickedId: 'n3' }, 'n3', 'aempsx'],
  ['a hung node is picked', { pickedId: 'n4' }, 'n4', 'aemprx'],
  ['the picked node was removed', { pickedId: 'n5' }, 'n1', 'acdehilmpx'],
  ['a picked node named constructor was removed', { pickedId: 'constructor' }, 'n1', 'acdehilmpx'],
  ['there is no leader', { cluster: leaderless }, null, 'aep'],
  ['there is a mark but no leader', { cluster: leaderless, markedIds: new Set(['n2']) }, null, 'aegp'],
  ['another node is marked', { markedIds: new Set(['n2']) }, 'n1', 'acdeghiklmpx'],
  ['two other nodes are marked', { markedIds: new Set(['n2', 'n3']) }, 'n1', 'acdeghilmpx'],
  ['the marked node was removed', { markedIds: new Set(['n5']) }, 'n1', 'acdehilmpx'],
  ['it shows the past', { isLive: false, markedIds: new Set(['n2']) }, 'n1', ''],
  ['its server has stopped', { isStopped: true }, 'n1', ''],
  ['it is read-only', { allowedMethods: new Set() }, 'n1', ''],
];

for (const [situation, state, selected, keys] of situations) {
  test(`the page's selection and shortcuts when ${situation}`, (t) => {
    const controls = controlsOf({ ...live, ...state });
    t.is(controls.selected, selected);
    const working = [...'abcdefghijklmnopqrstuvwxyz'].filter((key) => commandOfKey(controls, key));
    t.is(working.join(''), keys);
  });
}

test('a partition leaves out a marked node that was removed', (t) => {
  const controls = controlsOf({ ...live, markedIds: new Set(['n2', 'n5']) });
  t.deepEqual(commandOfKey(controls, 'g')?.effect, { type: 'call', call: ['partition', [['n2']]] });
});

test('the main button crashes the leader, restarts a node, or returns to live', (t) => {
  t.like(controlsOf(live).main, { call: ['crash', 'n1'] });
  t.like(controlsOf({ ...live, cluster: leaderless }).main, { call: ['restart', 'n3'] });
  t.is(controlsOf({ ...live, cluster: { ...leaderless, nodes: {} } }).main.type, 'none');
  t.is(controlsOf({ ...live, isLive: false }).main.type, 'goLive');
});

test('a clock that goes live is in the present before its next tick', (t) => {
  const clock = new PlaybackClock(new ClusterTimeline());
  clock.sync(5000, 0, 1);
  clock.pause(100);
  clock.goLive(0);
  t.is(clock.atMs, clock.endMs(0));
});
