import test from 'ava';
import { ElectionHistory } from '../../../src/lab/analysis/election-history.js';
import { asNodeId } from '../../../src/raft/brands.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { resolveLinkPolicy, type LinkPolicyInput } from '../../../src/runtime/supervision/routing/link.js';

function event(atMs: number, node: string | null, type: string, more: object = {}): ClusterEvent {
  return { type, node, atMs, cause: { id: atMs, sentMs: null, handledMs: atMs }, ...more } as ClusterEvent;
}

const cut = (atMs: number, to: string): ClusterEvent => event(atMs, null, 'linkCut', { from: 'n1', to });
const timeout = (atMs: number, node: string): ClusterEvent =>
  event(atMs, node, 'suspected', { leaderId: 'n1', term: 1, silentMs: 150 });
const setLinks = (atMs: number, policy: LinkPolicyInput, ...added: LinkPolicyInput[]): ClusterEvent[] =>
  ['n2', 'n3', 'n4', 'n5'].map((to) =>
    event(atMs, null, 'linkSet', {
      from: 'n1',
      to,
      policy: { ...resolveLinkPolicy(policy), added: added.map(resolveLinkPolicy) },
    }),
  );
const isolated = (atMs: number, direction = 'both'): ClusterEvent =>
  event(atMs, 'n1', 'isolated', { direction });
const report = (node: string, index: number, voters: string[]): ClusterEvent =>
  event(100, node, 'configurationInForce', { index, configuration: { voters } });
const wins = (atMs: number, term = 2): ClusterEvent[] => [
  event(atMs, 'n2', 'roundOpened', { phase: 'vote', term, round: {} }),
  event(atMs + 1, 'n2', 'elected', { term, votes: ['n2', 'n3', 'n4'] }),
  event(atMs + 2, 'n2', 'ready', { term }),
];

/** Returns the history of five nodes, of which n1 leads from the time 0. */
function historyOf(events: readonly ClusterEvent[]): ElectionHistory {
  const nodeIds = ['n1', 'n2', 'n3', 'n4', 'n5'].map(asNodeId);
  const history = new ElectionHistory(
    { nodeIds, options: { electionTimeoutMs: 150, heartbeatMs: 30, learners: [] } },
    0,
  );
  for (const each of [event(0, 'n1', 'ready', { term: 1 }), ...events]) history.see(each);
  return history;
}

const rows: readonly (readonly [
  title: string,
  events: ClusterEvent[],
  fault: string | null,
  lostAtMs: number,
])[] = [
  ['a partition', [event(1000, null, 'partitioned', { groups: [['n1', 'n5']] })], 'partition', 1000],
  [
    'the third of four cuts',
    [cut(100, 'n3'), cut(500, 'n4'), cut(1000, 'n2'), cut(1100, 'n5')],
    'links',
    1000,
  ],
  [
    'the call of restart()',
    [event(1100, 'n1', 'exited', { planned: true, restartAtMs: 1000, closedAtMs: 1090 })],
    'restart',
    1000,
  ],
  ['two delays that are long only together', setLinks(1000, { delay: 40 }, { delay: 40 }), 'links', 1000],
  [
    'an isolation that an added partition keeps',
    [isolated(1000), event(1010, null, 'partitioned', { groups: [['n5']], added: true })],
    'isolate',
    1000,
  ],
  [
    'the timeout, despite a healed disk stall',
    [
      event(100, 'n1', 'diskStalled', { untilMs: null }),
      event(200, 'n1', 'faultHealed', { fault: 'stallDisk' }),
    ],
    null,
    1150,
  ],
  ['the first of two isolations', [isolated(1000), isolated(1050)], 'isolate', 1000],
  [
    'an isolation after a healed one',
    [isolated(100), event(110, 'n1', 'nodeHealed'), isolated(1000)],
    'isolate',
    1000,
  ],
  ['an isolation that was healed too late', [isolated(1000), event(1145, null, 'healed')], 'isolate', 1000],
  [
    'a crash that overtakes a cut of the replies',
    [isolated(950, 'in'), event(1000, 'n1', 'crashed')],
    'crash',
    1000,
  ],
  ['a hang that ends in a crash', [event(1000, 'n1', 'hung'), event(1100, 'n1', 'crashed')], 'hang', 1000],
  [
    'a crash with a quick restart',
    [event(1000, 'n1', 'crashed'), event(1020, 'n1', 'restarted')],
    'crash',
    1000,
  ],
  [
    'the heavier of two losses',
    [...setLinks(100, { loss: 0.3 }), ...setLinks(1000, { loss: 0.9 })],
    'links',
    1000,
  ],
  [
    'the crash of the third follower',
    [
      ...['n3', 'n4', 'n5'].map((id, at) => event(100 + at * 100, id, 'crashed')),
      event(450, 'n1', 'steppedDown', { from: 'leader', reason: 'quorumLost', term: 1 }),
    ],
    'followers',
    300,
  ],
  ['the timeout, despite one cut link', [cut(100, 'n3'), timeout(250, 'n3')], null, 1150],
  ['the timeout, despite a small delay', setLinks(100, { delay: 5 }), null, 1150],
  ['the timeout, despite lost vote replies', setLinks(100, { loss: 1, messages: 'voteReply' }), null, 1150],
  [
    'the timeout, despite a disk stall that has ended',
    [event(100, 'n1', 'diskStalled', { untilMs: 200 })],
    null,
    1150,
  ],
];

for (const [title, events, fault, lostAtMs] of rows)
  test(`the latency of a recorded election counts from ${title}`, (t) => {
    // The winner's events arrive first.
    const [found] = historyOf([timeout(1150, 'n2'), ...wins(1151), ...events]).elections();
    t.like(found, { lostAtMs, election: { fault, electedMs: 1152 - lostAtMs } });
  });

test('an election history that drops events keeps earlier elections and standing faults', (t) => {
  const noise = Array.from({ length: 50_000 }, (_, at) =>
    event(3000 + at, 'n5', 'roundOpened', { phase: 'preVote', term: 3, round: {} }),
  );
  const history = historyOf([
    event(10, 'n5', 'isolated', { direction: 'both' }),
    isolated(1000),
    ...wins(1151),
    event(2000, 'n2', 'crashed'),
    ...noise,
    ...wins(60_000, 3),
  ]);
  t.deepEqual(
    history.elections().map(({ lostAtMs }) => lostAtMs),
    [1000, 2000],
  );
  t.true(history.isIncomplete);
});

test("an election history that drops events keeps the voters in the winner's log", (t) => {
  const noise = Array.from({ length: 50_000 }, (_, at) =>
    event(200 + at, 'n5', 'roundOpened', { phase: 'preVote', term: 2, round: {} }),
  );
  const informedWith = (voters: string[]) =>
    historyOf([
      report('n2', 5, voters),
      report('n1', 9, ['n1']),
      ...noise,
      event(59_000, 'n1', 'crashed'),
      ...wins(60_000),
      event(60_003, 'n5', 'leaderKnown', { leaderId: 'n2', term: 2 }),
    ])
      .elections()[0]
      ?.election.timeline?.known.map(({ node }) => node);
  t.deepEqual(informedWith(['n1', 'n2', 'n3', 'n4', 'n5']), ['n5']);
  t.deepEqual(informedWith(['n1', 'n2', 'n3', 'n4']), []);
});
