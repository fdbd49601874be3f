/** Tests the event feed of a cluster with synthetic events. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import type { NodeStatus } from '../../../src/runtime/actor/node-status.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { startFeed } from '../../../src/report/live/feed.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { isReplicationEvent, type TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { fakeCluster } from './fake-cluster.js';
import { replace } from '../../support/replace.js';

/**
 * Returns the timeline events produced by these events of `n1` followed by its status. Further batches work the same
 * way.
 */
async function storyOf(
  events: readonly object[],
  status: object,
  ...later: readonly (readonly [event: object, status: object])[]
): Promise<TimelineEvent[]> {
  const listeners: ((event: ClusterEvent) => void)[] = [];
  let current = status;
  const moments: TimelineEvent[] = [];
  let nowMs = 100;
  // The feed's timers never fire, so only the events below cause a poll.
  const restoreTimers = replace(globalThis, { setInterval: () => null, setTimeout: () => null });
  using told = startFeed(
    fakeCluster(
      {
        nodeIds: [asNodeId('n1')],
        subscribe: (listener: (event: ClusterEvent) => void) => {
          listeners.push(listener);
          return () => {};
        },
        node: () => ({
          status: async () =>
            ({
              peers: [],
              configuration: { voters: [], oldVoters: null },
              strain: { heartbeatGaps: [] },
              lastContactMs: null,
              ...current,
            }) as unknown as NodeStatus,
        }),
      },
      { nowMs: () => (nowMs += 1) },
    ),
  );
  restoreTimers();
  told.listeners.add((news) => void moments.push(...news));
  const happen = (event: object): void => {
    const seen = { node: 'n1', incarnation: 1, id: 1, atMs: 100, at: new Date(), ...event };
    for (const listen of listeners) listen(seen as unknown as ClusterEvent);
  };
  for (const event of events) happen(event);
  await setImmediate();
  for (const [event, next] of later) {
    current = next;
    // Any supervisor event makes the feed poll every node.
    happen({ ...event, cause: null });
    await setImmediate();
  }
  told.flush();
  return moments;
}

/** Builds the cause of an event: a response from another node. */
function replyOf(from: string, id: number): object {
  return { id, kind: 'preVoteReply', from, sentMs: 1, arrivedMs: 2, handledMs: 2 };
}

test('a vote that is persisted after the next one is not shown as a rejection', async (t) => {
  const vote = { type: 'answered', phase: 'preVote', term: 2 };
  const events = [
    { ...vote, granted: true, cause: replyOf('n2', 1) },
    { ...vote, granted: false, cause: replyOf('n3', 2) },
    { type: 'written', hardState: true, entries: 0, durationMs: 1, cause: replyOf('n2', 1) },
  ];
  const messages = (await storyOf(events, {})).flatMap(({ message }) => message ?? []);
  t.deepEqual(
    messages.map(({ from, kind }) => [from, kind]),
    [
      ['n2', 'granted'],
      ['n3', 'refused'],
    ],
  );
});

test('neither a status from before an election nor a late start event unseats the leader', async (t) => {
  const elected = { type: 'elected', term: 2, votes: [], cause: replyOf('n2', 1) };
  const started = { type: 'nodeStarted', threadId: 1, term: 0, cause: null };
  const moments = await storyOf([elected, started], {
    role: 'candidate',
    term: 2,
    leaderId: null,
    lastLogIndex: 7,
  });
  t.is(moments.findLast(({ change }) => change?.role !== undefined)?.change?.role, 'leader');
  t.is(moments.findLast(({ change }) => change?.last !== undefined)?.change?.last, 7);
});

test('only the changes in a status are emitted, and never as an event that recordings omit', async (t) => {
  const status = { role: 'leader', term: 2, leaderId: 'n1', lastLogIndex: 7, commitIndex: 6 };
  const slowed = { type: 'diskStalled', untilMs: null };
  const givenUp = { type: 'suspected', leaderId: 'n1', sharedSilentMs: 0 };
  const newer = { ...status, commitIndex: 7 };
  const moments = await storyOf([], status, [slowed, status], [slowed, newer], [givenUp, newer]);
  const [, , ...changes] = moments.filter(({ change }) => change !== undefined);
  t.deepEqual(changes[0]?.change, { committed: 7 });
  t.false(isReplicationEvent(changes[0] as TimelineEvent));
  // The state that an event set in between may no longer hold.
  t.deepEqual(changes[1]?.change, { leader: null });
  t.like(changes[2]?.change, { role: 'leader', leader: 'n1', committed: 7 });
});

test('an exit notice ends the wait for the leader', async (t) => {
  const moments = await storyOf([{ type: 'exitNoticed', leaderId: 'n2', cause: null }], {});
  const [, noticed] = moments.filter(({ change }) => change !== undefined);
  t.deepEqual(noticed?.change, { leader: null });
});

test('nothing is emitted before the nodes exist, although earlier events may arrive later', async (t) => {
  const standing = { type: 'roundOpened', phase: 'vote', term: 2, cause: replyOf('n2', 1), atMs: 90 };
  const [first, ...others] = await storyOf([standing], {});
  t.like(first?.change, { state: 'up', role: 'follower' });
  t.true(others.every(({ atMs }) => atMs >= (first?.atMs ?? Infinity)));
  t.is(others.find(({ change }) => change?.role !== undefined)?.change?.role, 'candidate');
});
