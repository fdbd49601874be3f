/** Tests which links the page draws as cut while the members change. */
import test from 'ava';
import { followNodes } from '../../../src/report/live/node-changes.js';
import { n1, n2, n3 } from '../../lab/events.js';
import { done } from '../../lab/runs.js';

test('regression: the page follows the cut links of a node that the cluster does not list yet, or any more', (t) => {
  const drawn: (readonly string[])[] = [];
  const { see } = followNodes(
    { nodeIds: [n1, n2] },
    () => new Promise(() => {}),
    { nowMs: () => 0 },
    (atMs) => atMs,
    ({ broken }) => broken !== undefined && drawn.push(broken),
  );
  see(done(1, null, { type: 'linkCut', from: n1, to: n3, oneWay: true }));
  see(done(2, null, { type: 'healed' }));
  t.deepEqual(drawn, [['n1>n3'], []]);
});
