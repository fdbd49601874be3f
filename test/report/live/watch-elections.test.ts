import test from 'ava';
import { watchElections } from '../../../src/report/live/watch-elections.js';
import { perfectLink } from '../../../src/runtime/supervision/routing/link.js';
import { fakeCluster } from './fake-cluster.js';

let id = 0;

/** An event as a cluster reports it. */
function event(atMs: number, node: string | null, type: string, more: object = {}): object {
  id += 1;
  return { type, node, atMs, id, incarnation: 1, cause: { id, sentMs: null, handledMs: atMs }, ...more };
}

/** The events with which a node becomes leader. */
function takesOver(atMs: number, node: string, term: number): object[] {
  return [
    event(atMs, node, 'roundOpened', { phase: 'vote', term, round: {} }),
    event(atMs + 2, node, 'elected', { term, votes: ['n2', 'n3'] }),
    event(atMs + 3, node, 'ready', { term }),
  ];
}

/** All events arrive in one batch, so a timer has nothing more to wait for. */
function afterBatch(_delayMs: number, run: () => void): () => void {
  const timer = setImmediate(run);
  return () => clearImmediate(timer);
}

/** Returns the latency and the explanation of each reported election. */
async function toldOf(
  events: readonly object[],
  elections: number,
  first?: { readonly id: string; readonly term: number },
): Promise<[number, string][]> {
  const told: [number, string][] = [];
  await new Promise<void>((resolve) => {
    const members = {
      nodeIds: ['n1', 'n2', 'n3'],
      firstLeader: first,
      subscribe: (listener: (event: object) => void) => {
        setImmediate(() => events.forEach((each) => listener(each)));
        return () => {};
      },
    };
    const cluster = fakeCluster(members, { after: afterBatch });
    const stop = watchElections(cluster, ({ election: { electedMs, explanation } }) => {
      told.push([electedMs, explanation]);
      if (told.length < elections) return;
      stop();
      resolve();
    });
  });
  return told;
}

test('the loss of a leader elected before watching began is still reported', async (t) => {
  const events = [event(1000, 'n2', 'crashed'), ...takesOver(1150, 'n3', 2)];
  const [first] = await toldOf(events, 1, { id: 'n2', term: 1 });
  t.is(first?.[0], 152);
});

test('when only an isolated follower suspects the leader, latency counts from the real loss', async (t) => {
  const [first] = await toldOf(
    [
      ...takesOver(0, 'n2', 1),
      event(1000, 'n1', 'isolated', { direction: 'both' }),
      event(1150, 'n1', 'suspected', { leaderId: 'n2', silentMs: 150, term: 1 }),
      event(1150, 'n1', 'roundOpened', { phase: 'preVote', term: 2, round: {} }),
      event(7000, 'n2', 'handedOver', { to: 'n3', term: 1 }),
      ...takesOver(7001, 'n3', 2),
    ],
    1,
  );
  t.is(first?.[0], 3);
  t.notRegex(first?.[1] ?? '', /n1 gave|n1's/u);
});

test('latency counts from the fault, even if a follower suspected the leader just before', async (t) => {
  const [first] = await toldOf(
    [
      ...takesOver(0, 'n2', 1),
      event(1000, 'n3', 'suspected', { leaderId: 'n2', silentMs: 150, term: 1 }),
      event(1010, 'n2', 'crashed'),
      ...takesOver(1020, 'n3', 2),
    ],
    1,
  );
  t.is(first?.[0], 12);
});

const givesUp = (atMs: number): object =>
  event(atMs, 'n3', 'suspected', { leaderId: 'n2', silentMs: 150, term: 1 });

const losses: readonly (readonly [title: string, events: readonly object[], electedMs: number])[] = [
  [
    'a crashed leader is not back when links are healed',
    [event(1000, 'n2', 'crashed'), event(1010, null, 'healed'), givesUp(1150)],
    152,
  ],
  [
    'a hung leader is not back when another node runs again',
    [event(1000, 'n2', 'hung'), event(1010, 'n1', 'resumed'), givesUp(1150)],
    152,
  ],
  [
    'a hang that is over is not the beginning of a later loss',
    [event(500, 'n2', 'hung'), event(510, 'n2', 'resumed'), event(1000, 'n2', 'crashed')],
    152,
  ],
  [
    'a slow disk that the leader has outlived is not the beginning of a later loss',
    [event(500, 'n2', 'diskStalled'), event(1000, 'n2', 'crashed')],
    152,
  ],
  [
    'a transfer that has failed is not the beginning of a later loss',
    [
      event(500, 'n2', 'handedOver', { to: 'n1', term: 1 }),
      event(650, 'n2', 'transferFailed', { term: 1 }),
      givesUp(1140),
    ],
    12,
  ],
  [
    'a node whose links are set again is cut off no more',
    [
      event(500, 'n3', 'isolated', { direction: 'both' }),
      event(510, null, 'linkSet', { from: 'n2', to: 'n3', policy: perfectLink }),
      givesUp(1140),
    ],
    12,
  ],
  [
    'a leader that steps down by itself is lost from then on',
    [event(1000, 'n2', 'steppedDown', { from: 'leader', reason: 'quorumLost', term: 1 }), givesUp(1150)],
    152,
  ],
];

for (const [title, events, electedMs] of losses) {
  test(title, async (t) => {
    const [first] = await toldOf([...takesOver(0, 'n2', 1), ...events, ...takesOver(1150, 'n3', 2)], 1);
    t.is(first?.[0], electedMs);
  });
}
