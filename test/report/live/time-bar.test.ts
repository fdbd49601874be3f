import test from 'ava';
import { drawTimeBar } from '../../../src/report/live/browser/time-bar.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';

test('regression: the time bar shows no leaderless period before the recording began', (t) => {
  const timeline = new ClusterTimeline();
  timeline.add({ atMs: 0, node: 'n1', change: { role: 'leader', term: 1, leader: 'n1' } });
  timeline.add({ atMs: 50, node: 'n1', change: { state: 'down' } });
  const bands = drawTimeBar(timeline, -100, 100, 200).matchAll(/class="(\w+)"><rect x="(\d+)/gu);
  t.deepEqual(
    [...bands].map(([, kind, x]) => `${kind} from ${x}`),
    ['led from 100', 'nobody from 150'],
  );
});
