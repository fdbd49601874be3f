/** Tests when the live page sees an outage, and how it describes one. */
import test from 'ava';
import { describeOutage } from '../../../src/report/live/browser/outage.js';
import { drawTimeBar } from '../../../src/report/live/browser/time-bar.js';
import { ClusterTimeline, type TimelineEvent } from '../../../src/report/live/browser/timeline.js';

type Fault = Omit<TimelineEvent, 'atMs'>;

const down = (node: string): Fault => ({ node, change: { state: 'down' } });

/** Returns the timeline of three voters and a learner, whose leader n1 meets these faults at 2 s. */
function timelineAfter(faults: readonly Fault[]): ClusterTimeline {
  const timeline = new ClusterTimeline(20);
  for (const node of ['n1', 'n2', 'n3', 'n4'])
    timeline.add({
      atMs: 0,
      node,
      change: { role: node === 'n1' ? 'leader' : 'follower', isVoter: node !== 'n4' },
    });
  timeline.add({ atMs: 2000, answeredMs: [1980, 2000] });
  for (const fault of faults) timeline.add({ atMs: 2000, ...fault });
  // These reports evict the faults from the timeline.
  for (let atMs = 2200; atMs <= 60_000; atMs += 200) timeline.add({ atMs, answeredMs: [] });
  return timeline;
}

const cutOff = 'No quorum since 2.0 s: the leader n1 reaches only 1 of 3 voters.';
const outages: readonly (readonly [string, readonly Fault[], string | null])[] = [
  ['a follower and a learner are down', [down('n2'), down('n4')], null],
  ['the leader is down', [down('n1')], 'No leader since 2.0 s.'],
  ['the leader hangs', [{ node: 'n1', change: { state: 'hung' } }], 'No leader since 2.0 s.'],
  [
    'two voters are down',
    [down('n1'), down('n2')],
    'No leader since 2.0 s, and no quorum: only 1 of 3 voters is up.',
  ],
  ['a leader has lost its followers', [down('n2'), down('n3')], cutOff],
  ['a leader hears no follower', [{ broken: ['n2>n1', 'n3>n1'] }], cutOff],
  [
    'the survivors are cut apart',
    [down('n1'), { broken: ['n2>n3'] }],
    'No leader since 2.0 s, and no quorum: too many links are cut.',
  ],
  ['the cut has been healed', [{ broken: ['n2>n1', 'n3>n1'] }, { broken: [] }], null],
];

for (const [situation, faults, expected] of outages)
  test(`the headline of an outage when ${situation}`, (t) => {
    const view = timelineAfter(faults).viewAt(60_000);
    t.is(view.outageSinceMs === undefined ? null : describeOutage(view, view.outageSinceMs), expected);
  });

test('the time bar draws an outage that began before its range, up to the present', (t) => {
  const bar = drawTimeBar(timelineAfter([down('n1')]), 58_000, 62_000, 1000, 60_000);
  t.regex(bar, /"nobody"><rect x="0.0" y="14" width="500.0".*"M0.0 48H500.0".*unavailable for 58.0 s/u);
});
