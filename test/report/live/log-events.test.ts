import test from 'ava';
import { logEvents } from '../../../src/report/live/log-events.js';
import { fakeCluster } from './fake-cluster.js';

/** Returns the lines printed for these events. */
function linesOf(events: readonly object[]): string[] {
  const lines: string[] = [];
  const cluster = fakeCluster({
    subscribe: (listener: (event: object) => void) => {
      events.forEach((event) => listener(event));
      return () => {};
    },
  });
  logEvents(cluster, (line) => lines.push(line));
  return lines;
}

test('an event is printed as one line with its time and node, or omitted if unimportant', (t) => {
  const lines = linesOf([
    { type: 'crashed', node: 'n1', atMs: 1000 },
    { type: 'written', node: 'n1', atMs: 1001 },
    { type: 'healed', node: null, atMs: 1002 },
    { type: 'suspected', node: 'n2', leaderId: 'n1', silentMs: 109, sharedSilentMs: 161.23, atMs: 1161.23 },
    { type: 'roundLost', node: 'n2', phase: 'vote', term: 2, reason: 'quorumImpossible', atMs: 2000 },
  ]);
  t.deepEqual(lines, [
    '    0.000  n1 crashed',
    '    0.002  all links and disks healed',
    '    0.161  n2 times out on n1 after 161 ms without a heartbeat (own stalls total 52.2 ms)',
    '    1.000  n2 loses its vote of term 2: too many voters refused',
  ]);
});

test('an isolated node prints each attempt once, until a leader is elected', (t) => {
  const attempt = { type: 'roundOpened', node: 'n1', phase: 'preVote', term: 2, atMs: 0 };
  t.is(linesOf([attempt, attempt, elected('n2', 2), attempt, attempt]).length, 3);
});

/** Builds the event in which a node reports this configuration in its log. */
function report(node: string, index: number, voters: string[], oldVoters: string[] | null): object {
  const configuration = { voters, oldVoters, learners: [] };
  return { type: 'configurationInForce', node, index, configuration, atMs: 0 };
}

test('a membership change is printed once for all nodes, however late some report it', (t) => {
  const lines = linesOf([
    report('n1', 5, ['n1', 'n3'], ['n1', 'n2']),
    report('n2', 5, ['n1', 'n3'], ['n1', 'n2']),
    report('n1', 6, ['n1', 'n3'], null),
    report('n3', 5, ['n1', 'n3'], ['n1', 'n2']),
    report('n3', 6, ['n1', 'n3'], null),
  ]);
  t.is(lines.length, 2);
  t.true(lines[0]?.includes('n2'));
  t.false(lines[1]?.includes('n2'));
});

const joint = (node: string, index: number): object => report(node, index, ['n1', 'n3'], ['n1', 'n2']);
const final = (node: string, index: number): object => report(node, index, ['n1', 'n3'], null);
const discarded = (node: string): object => report(node, 20, ['n4'], ['n1', 'n2']);
const elected = (node: string, term: number): object => ({
  type: 'elected',
  node,
  term,
  votes: [node],
  atMs: 0,
});

const arrivals: Record<string, object[]> = {
  "the leader's own reports are lost": [elected('n1', 1), joint('n2', 5), final('n2', 6)],
  'a follower reports first': [
    elected('n1', 1),
    joint('n2', 5),
    final('n2', 6),
    joint('n1', 5),
    final('n1', 6),
  ],
  'a successor appends it again': [joint('n1', 5), elected('n3', 2), joint('n2', 6), final('n3', 7)],
  'a discarded change precedes it': [
    discarded('n2'),
    elected('n1', 2),
    joint('n1', 5),
    discarded('n4'),
    final('n1', 6),
  ],
  'a replaced leader appends another': [
    elected('n1', 2),
    elected('n2', 1),
    discarded('n2'),
    joint('n1', 5),
    final('n1', 6),
  ],
  'a new node replays older ones': [
    elected('n1', 1),
    joint('n1', 5),
    report('n3', 2, ['n1'], null),
    final('n1', 6),
  ],
};

for (const [when, events] of Object.entries(arrivals))
  test(`regression: each step of a membership change is printed once if ${when}`, (t) => {
    t.deepEqual(
      linesOf(events).filter((line) => line.includes('voters') && !line.includes('n4')),
      linesOf([joint('n1', 5), final('n1', 6)]),
    );
  });

test('an event that another thread reports late never gets an earlier time than the previous line', (t) => {
  const lines = linesOf([1000, 999.9, 1002].map((atMs) => ({ type: 'crashed', node: 'n1', atMs })));
  t.deepEqual(
    lines.map((line) => Number.parseFloat(line)),
    [0, 0, 0.002],
  );
});
