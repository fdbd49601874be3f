import test from 'ava';
import { condensedLog } from '../../../src/report/live/condensed-log.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';

function textsOf(events: readonly object[]): string[] {
  const stamped = events.map((event, atMs) => ({ node: null, ...event, atMs }) as ClusterEvent);
  return condensedLog(stamped, []).map(({ text }) => text);
}

test('a split vote is logged with its tally', (t) => {
  const vote = { phase: 'vote', term: 2 };
  const texts = textsOf([
    ...['n1', 'n2'].map((node) => ({ ...vote, type: 'roundOpened', node })),
    { ...vote, type: 'voteGranted', node: 'n3', candidateId: 'n1' },
    { ...vote, type: 'voteGranted', node: 'n4', candidateId: 'n2' },
    ...['n1', 'n2'].map((node) => ({ ...vote, type: 'roundLost', node, reason: 'timedOut' })),
  ]);
  t.deepEqual(
    [texts[0], texts.at(-1)],
    ['n1 and n2 campaign in term 2', 'n1 and n2 split the vote of term 2, 2:2'],
  );
});

test('cuts share a line, unless the links were healed in between', (t) => {
  const cut = { type: 'linkCut', from: 'n1', to: 'n2' };
  t.deepEqual(textsOf([cut, { ...cut, to: 'n3', oneWay: true }, { type: 'healed' }, cut]), [
    'links n1↔n2 and n1→n3: cut',
    'all links and disks healed',
    'link n1↔n2: cut',
  ]);
});
