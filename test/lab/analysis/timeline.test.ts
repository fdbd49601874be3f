import test from 'ava';
import type { KeptEvent } from '../../../src/lab/watch/recorder.js';
import { timelineOf } from '../../../src/lab/analysis/timeline.js';
import { asTerm } from '../../../src/raft/brands.js';
import { at, loss, n1, n2, n3, suspected } from '../events.js';

const round = { incarnation: 1, counter: 7 };
const asked = { phase: 'vote', term: 5, round };

/**
 * n2 campaigns at 1160. n3 grants its vote after a write, and the reply is counted at 1163. Events of n1 are
 * interleaved.
 */
const events: readonly KeptEvent[] = [
  at(990, n2, { type: 'written', durationMs: 1, hardState: false, entries: 1 }),
  at(1160, n2, { type: 'timerFired', timer: 'election', deadlineMs: 1159.9, lateMs: 0.1, lostMs: 0.2 }),
  suspected(1160, n2, 170.00004),
  at(1160, n2, { type: 'roundOpened', ...asked }),
  at(1161, n2, { type: 'written', durationMs: 0.5, hardState: true, entries: 0 }),
  at(1161.5, n1, { type: 'written', durationMs: 0.5, hardState: true, entries: 0 }),
  at(
    1162.5,
    n3,
    { type: 'voteGranted', ...asked, candidateId: n2, silentMs: 171, sharedSilentMs: 171 },
    { kind: 'voteRequest', from: n2, sentMs: 1161, arrivedMs: 1161.4, handledMs: 1162 },
  ),
  at(
    1163,
    n2,
    { type: 'answered', ...asked, from: n3, granted: true, reason: null },
    { kind: 'voteReply', from: n3, sentMs: 1162.6, arrivedMs: 1162.9 },
  ),
  at(1163, n2, { type: 'roundWon', ...asked, grants: [n2, n3] }),
  at(1163, n2, { type: 'elected', term: 5, round, votes: [n2, n3] }),
  at(1163.5, n3, { type: 'leaderKnown', term: 5, leaderId: n2 }),
  at(1164, n2, { type: 'established', term: 5 }),
  at(1164.5, n2, { type: 'ready', term: 5, index: 9 }),
];

test('a timeline counts from the loss, and joins what each side saw of a request', (t) => {
  t.deepEqual(timelineOf(loss, events), {
    heard: [
      { node: n2, atMs: -10 },
      { node: n3, atMs: -9 },
    ],
    notices: [],
    takeovers: [],
    suspicions: [{ node: n2, atMs: 160, silentMs: 170, sharedSilentMs: 170, timeoutMs: 170 }],
    rounds: [
      {
        node: n2,
        phase: 'vote',
        term: asTerm(5),
        openedMs: 160,
        timer: { name: 'election', lateMs: 0.1, lostMs: 0.2 },
        outcome: 'won',
        endedMs: 163,
        requests: [
          {
            to: n3,
            sentMs: 161,
            arrivedMs: 161.4,
            handledMs: 162,
            decidedMs: 162.5,
            answer: 'granted',
            leaseMs: null,
            answerArrivedMs: 162.9,
            answerHandledMs: 163,
          },
        ],
      },
    ],
    // Excludes the much earlier write and the write of the lost node.
    writes: [{ node: n2, atMs: 160.5, tookMs: 0.5, hardState: true, entries: 0 }],
    leaders: [
      { node: n2, term: asTerm(5), votes: [n2, n3], electedMs: 163, establishedMs: 164, readyMs: 164.5 },
    ],
    known: [{ node: n3, atMs: 163.5, leader: n2, term: asTerm(5) }],
  });
});

test('a node’s own stall does not shift the time at which it last heard the leader', (t) => {
  const stalled = events.map((event) =>
    event.type === 'suspected' || event.type === 'voteGranted'
      ? ({ ...event, silentMs: 75, sharedSilentMs: 1000 } as KeptEvent)
      : event,
  );
  t.deepEqual(
    timelineOf(loss, stalled).heard.map(({ atMs }) => atMs),
    [-840, -838],
  );
});

test('a rejection carries its reason and the lease, and a request without a reply is still listed', (t) => {
  const unanswered = events.filter(({ type }) => type !== 'answered');
  const refused = unanswered.map((event) =>
    event.type === 'voteGranted'
      ? ({ ...event, type: 'voteRefused', reason: 'leaseLive', followerLeaseLeftMs: 9.00004 } as KeptEvent)
      : event,
  );
  t.like(timelineOf(loss, refused).rounds[0]?.requests[0], {
    answer: 'leaseLive',
    leaseMs: 9,
    answerArrivedMs: null,
  });
  const unheard = unanswered.filter(({ type }) => type !== 'voteGranted');
  t.like(timelineOf(loss, unheard).rounds[0]?.requests[0], { to: n3, sentMs: null, answer: null });
});

for (const [name, atMs, decision] of [
  ['a lost refusal', 1160.5, { type: 'voteRefused', reason: 'leaseLive', followerLeaseLeftMs: 1 }],
  ['a lost grant', 1160.5, { type: 'voteGranted' }],
  ['a later grant', 1162.8, { type: 'voteGranted' }],
] as const) {
  test(`regression: a resent request shows the reply that counted, not ${name}`, (t) => {
    const other = at(
      atMs,
      n3,
      { ...decision, ...asked, candidateId: n2, silentMs: 170, sharedSilentMs: 170 },
      { kind: 'voteRequest', from: n2, sentMs: atMs - 0.2, arrivedMs: atMs - 0.1, handledMs: atMs },
    );
    const all = [...events, other].toSorted((a, b) => a.atMs - b.atMs);
    t.deepEqual(timelineOf(loss, all).rounds, timelineOf(loss, events).rounds);
  });
}
