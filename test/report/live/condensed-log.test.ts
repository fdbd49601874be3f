import test from 'ava';
import { condensedLog } from '../../../src/report/live/condensed-log.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';

function textsOf(events: readonly object[]): string[] {
  const stamped = events.map((event, atMs) => ({ node: null, ...event, atMs }) as ClusterEvent);
  return condensedLog(stamped, []).map(({ text }) => text);
}

test('a split vote is logged with its tally, before the losses that it causes', (t) => {
  const vote = { phase: 'vote', term: 2 };
  const texts = textsOf([
    ...['n1', 'n2'].map((node) => ({ ...vote, type: 'roundOpened', node })),
    { ...vote, type: 'voteGranted', node: 'n3', candidateId: 'n1' },
    { ...vote, type: 'voteGranted', node: 'n4', candidateId: 'n2' },
    ...['n1', 'n2'].map((node) => ({ ...vote, type: 'roundLost', node, reason: 'timedOut' })),
  ]);
  t.deepEqual(texts.slice(0, 2), ['n1 and n2 campaign in term 2', 'n1 and n2 split the vote of term 2, 2:2']);
});

test('regression: a node is not merged into a line above its own earlier step', (t) => {
  const preVote = { type: 'roundOpened', phase: 'preVote', term: 2 };
  const refusal = { type: 'voteRefused', phase: 'preVote', term: 2, candidateId: 'n1', reason: 'staleLog' };
  const texts = textsOf([
    { ...preVote, node: 'n1' },
    { ...preVote, node: 'n2' },
    ...['n3', 'n4'].flatMap((node) => [
      { ...refusal, node },
      { ...refusal, node, candidateId: 'n2' },
    ]),
    { ...preVote, node: 'n3' },
  ]);
  t.deepEqual(texts, [
    'n1 and n2 start a pre-vote for term 2',
    'n3 and n4 refuse n1: stale log',
    'n3 and n4 refuse n2: stale log',
    'n3 starts a pre-vote for term 2',
  ]);
});

test('cuts share a line, unless the links were healed in between', (t) => {
  const cut = { type: 'linkCut', from: 'n1', to: 'n2' };
  t.deepEqual(textsOf([cut, { ...cut, to: 'n3', oneWay: true }, { type: 'healed' }, cut]), [
    'links n1↔n2 and n1→n3: cut',
    'all links and disks healed',
    'link n1↔n2: cut',
  ]);
});
