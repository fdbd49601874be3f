/** The router alone, on a clock that the test moves. */
import test from 'ava';
import { SharedCounters } from '../../../../src/runtime/actor/shared-counters.js';
import { maxDelayedMessages, maxDelayedStale } from '../../../../src/base/limits.js';
import { resolveLinkPolicy, type LinkPolicyInput } from '../../../../src/runtime/supervision/routing/link.js';
import type { MessageKind } from '../../../../src/runtime/supervision/routing/message-kind.js';
import { Router } from '../../../../src/runtime/supervision/routing/router.js';
import { asLogIndex, asNodeId, asTerm, type NodeId } from '../../../../src/raft/brands.js';
import type { Message } from '../../../../src/raft/messages.js';
import { FakeLoop } from '../../actor/fake-loop.js';

const a = asNodeId('a');
const b = asNodeId('b');
const c = asNodeId('c');

class Bench {
  readonly clock = new FakeLoop();
  readonly rejections: string[] = [];
  /** What each node received: sender and term, in order. */
  readonly received = new Map<NodeId, string[]>([a, b, c].map((id) => [id, []]));
  readonly posts: number[] = [];
  readonly router = new Router([a, b, c], 42, {
    nowMs: () => this.clock.nowMs(),
    setAlarm: (dueMs, ring) => this.clock.alarm(dueMs, ring),
    onRejected: (node, reason, detail) => this.rejections.push(`${node} ${reason} ${detail}`),
  });

  constructor() {
    for (const id of [a, b, c]) this.connect(id, 1);
  }

  connect(id: NodeId, incarnation: number): void {
    this.router.connect({
      id,
      incarnation,
      counters: new SharedCounters(SharedCounters.allocate()),
      join: () => {},
      deliver: (deliveries) => {
        this.posts.push(deliveries.length);
        const texts = deliveries.map(({ message }) => `${message.from}${message.term}`);
        this.received.get(id)?.push(...texts);
      },
    });
  }

  send(from: NodeId, messages: readonly unknown[], incarnation = 1, sentMs = this.clock.nowMs()): void {
    this.router.route(from, incarnation, messages, sentMs);
  }

  link(from: NodeId, to: NodeId, policy: LinkPolicyInput, ...added: LinkPolicyInput[]): void {
    this.router.setLink(from, to, { ...resolveLinkPolicy(policy), added: added.map(resolveLinkPolicy) });
  }

  at(id: NodeId): string[] {
    return this.received.get(id) ?? [];
  }
}

function heartbeat(from: NodeId, to: NodeId, term: number, incarnation = 1): Message {
  return {
    type: 'appendEntries',
    group: 'g',
    from,
    to,
    incarnation,
    term: asTerm(term),
    prevLog: { term: asTerm(0), index: asLogIndex(0) },
    entries: [],
    leaderCommit: asLogIndex(0),
    successorWaitMs: null,
    electionTimeoutMs: null,
    sent: { nowMs: 0, runningMs: 0 },
  };
}

test('a batch reaches each recipient in one postMessage, in order', (t) => {
  const bench = new Bench();
  bench.send(a, [heartbeat(a, b, 1), heartbeat(a, c, 2), heartbeat(a, b, 3)]);
  t.deepEqual(bench.at(b), ['a1', 'a3']);
  t.deepEqual(bench.at(c), ['a2']);
  t.deepEqual(bench.posts, [2, 1]);
  t.is(bench.router.metrics().routed, 3);
});

test('a message with a wrong sender, incarnation or recipient, or a malformed one, is counted, reported and dropped', (t) => {
  const bench = new Bench();
  bench.send(a, [
    heartbeat(b, c, 1),
    heartbeat(a, c, 2, 9),
    heartbeat(a, asNodeId('z'), 3),
    heartbeat(a, a, 4),
    null,
    'vote for me',
    { from: 'a', incarnation: 1, to: 7 },
    { from: { toString: 1 }, incarnation: 1, to: 'b' },
    { from: 'a', incarnation: { toString: 1 }, to: 'b' },
    heartbeat(a, b, 5),
  ]);
  t.deepEqual(bench.rejections, [
    'a spoofedSender Expected `from` and `incarnation` of a message to be "a" and 1, got "b" and 1',
    'a spoofedSender Expected `from` and `incarnation` of a message to be "a" and 1, got "a" and 9',
    'a unknownAddressee Expected `to` of a message to be the id of a peer, got "z"',
    'a unknownAddressee Expected `to` of a message to be the id of a peer, got "a"',
    'a malformed Expected a message to be an object, got null',
    'a malformed Expected a message to be an object, got "vote for me"',
    'a malformed Expected `to` of a message to be a string, got 7',
    'a malformed Expected `from` of a message to be the id of a peer, got {"toString": 1}',
    'a malformed Expected `incarnation` of a message to be a whole number above 0, got {"toString": 1}',
  ]);
  t.like(bench.router.metrics(), { routed: 1, dropped: { rejected: 9 } });
  t.deepEqual([bench.at(a), bench.at(b), bench.at(c)], [[], ['a5'], []]);
});

test('a disconnected incarnation neither sends nor receives, not even messages in flight', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 } });
  bench.link(b, a, { delay: { type: 'fixed', ms: 10 } });
  bench.send(a, [heartbeat(a, b, 1)]);
  bench.send(b, [heartbeat(b, a, 1)]);
  bench.router.disconnect(a, 1);
  bench.send(a, [heartbeat(a, c, 2)]);
  bench.send(b, [heartbeat(b, a, 2)]);
  bench.clock.advanceTo(1020);
  t.deepEqual([bench.at(a), bench.at(b), bench.at(c)], [[], [], []]);
  t.is(bench.router.metrics().dropped.dead, 4);
});

test('with outlivesSender, messages in flight arrive after their sender has exited, and later ones do not', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 }, outlivesSender: true });
  bench.send(a, [heartbeat(a, b, 1)]);
  bench.router.disconnect(a, 1);
  bench.send(a, [heartbeat(a, b, 2)]);
  bench.clock.advanceTo(1020);
  t.deepEqual(bench.at(b), ['a1']);
});

test('messages of an old incarnation are dropped, and disconnecting it does not affect the new one', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 } });
  bench.send(a, [heartbeat(a, b, 1)]);
  t.true(bench.router.disconnect(a, 1));
  bench.connect(a, 2);
  t.false(bench.router.disconnect(a, 1));
  bench.send(a, [heartbeat(a, b, 2)], 1);
  bench.send(a, [heartbeat(a, b, 3, 2)], 2);
  bench.clock.advanceTo(1020);
  t.deepEqual(bench.at(b), ['a3']);
});

test('a cut is one-way, drops messages in flight, and is removed by heal', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 }, loss: 0 });
  bench.send(a, [heartbeat(a, b, 1)]);
  bench.link(a, b, { cut: true });
  bench.send(a, [heartbeat(a, b, 2)]);
  bench.send(b, [heartbeat(b, a, 3)]);
  bench.clock.advanceTo(1020);
  t.deepEqual([bench.at(a), bench.at(b)], [['b3'], []]);
  t.is(bench.router.metrics().dropped.cut, 2);

  bench.link(a, b, {});
  bench.send(a, [heartbeat(a, b, 4)]);
  t.deepEqual(bench.at(b), ['a4']);
});

test('new messages do not queue behind those delayed before a heal, a cut or a restart of either end', (t) => {
  const slow: LinkPolicyInput = { delay: { type: 'fixed', ms: 60_000 } };
  for (const [event, senderLife] of [
    ['heal', 1],
    ['cut and join', 1],
    ['next life of the sender', 2],
    ['next life of the addressee', 1],
  ] as const) {
    const bench = new Bench();
    bench.link(a, b, slow);
    bench.send(a, [heartbeat(a, b, 1)]);
    if (event === 'heal') {
      bench.link(a, b, {});
    } else if (event === 'cut and join') {
      bench.link(a, b, { cut: true });
      bench.link(a, b, {});
    } else {
      const id = event === 'next life of the sender' ? a : b;
      bench.link(a, b, {});
      bench.router.disconnect(id, 1);
      bench.connect(id, 2);
    }
    bench.send(a, [heartbeat(a, b, 2, senderLife)], senderLife);
    t.deepEqual(bench.at(b), ['a2'], event);
  }
});

test('a cut drops a message in flight at once, even if the link is restored before the message is due', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 } });
  bench.link(a, c, { delay: { type: 'fixed', ms: 20 } });
  bench.send(a, [heartbeat(a, b, 1), heartbeat(a, c, 1)]);
  bench.link(a, b, { cut: true });
  t.like(bench.router.metrics(), { delayed: 1, dropped: { cut: 1 } });
  bench.link(a, b, { cut: false });
  bench.clock.advanceTo(2000);
  t.deepEqual([bench.at(b), bench.at(c)], [[], ['a1']]);
  t.is(bench.clock.waiting, 0);
});

test('messages on a slow link keep their order when the delay varies or is set again', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'uniform', minMs: 0, maxMs: 50 } });
  for (let term = 1; term <= 50; term += 1) {
    bench.send(a, [heartbeat(a, b, term)]);
    bench.clock.advance(1);
  }
  bench.link(a, b, { delay: { type: 'uniform', minMs: 0, maxMs: 50 } });
  bench.send(a, [heartbeat(a, b, 51)]);
  t.true(bench.router.metrics().delayed > 0);
  bench.clock.advanceTo(2000);
  t.deepEqual(
    bench.at(b),
    Array.from({ length: 51 }, (_, i) => `a${i + 1}`),
  );
  t.is(bench.clock.waiting, 0);
});

test('entriesLost: messages with entries are dropped and counted, and the rest pass', (t) => {
  const bench = new Bench();
  bench.link(a, b, { entriesLost: true });
  const entry = { index: asLogIndex(1), term: asTerm(2), payload: { type: 'command', json: '1' } } as const;
  const loaded = { ...heartbeat(a, b, 2), entries: [entry] };
  bench.send(a, [heartbeat(a, b, 1), loaded, { ...heartbeat(a, b, 3), entries: 'none' }]);
  bench.send(a, [{ ...loaded, to: c }]);
  t.deepEqual(bench.at(b), ['a1', 'a3']);
  t.deepEqual(bench.at(c), ['a2']);
  t.is(bench.router.metrics().dropped.lost, 1);
  bench.link(a, b, {});
  bench.send(a, [loaded]);
  t.deepEqual(bench.at(b), ['a1', 'a3', 'a2']);
});

test('reordering lets messages overtake, and loses none', (t) => {
  const bench = new Bench();
  bench.link(a, b, { reordering: { share: 0.5, withinMs: 20 } });
  for (let term = 1; term <= 50; term += 1) {
    bench.send(a, [heartbeat(a, b, term)]);
    bench.clock.advance(1);
  }
  bench.clock.advanceTo(2000);
  const sent = Array.from({ length: 50 }, (_, i) => `a${i + 1}`);
  t.notDeepEqual(bench.at(b), sent);
  t.deepEqual(bench.at(b).toSorted(), sent.toSorted());
});

test('lag and depth are measured from one reading to the next', (t) => {
  const bench = new Bench();
  bench.link(a, c, { delay: { type: 'fixed', ms: 10 } });
  bench.send(a, [heartbeat(a, b, 1), heartbeat(a, c, 1)], 1, 998);
  bench.send(a, [heartbeat(a, b, 1)], 1, 995);
  t.like(bench.router.metrics(), { arrived: 3, lagMs: 3, maxLagMs: 5, maxDepth: 2, delayed: 1, routed: 2 });
  t.like(bench.router.metrics(), { arrived: 0, lagMs: 0, maxLagMs: 0, maxDepth: 0, delayed: 1, routed: 2 });
});

test('a closed router has no alarm left and delivers nothing more', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 } });
  bench.send(a, [heartbeat(a, b, 1)]);
  t.is(bench.clock.waiting, 1);
  bench.router.close();
  t.is(bench.clock.waiting, 0);
  bench.clock.advanceTo(2000);
  t.deepEqual(bench.at(b), []);
});

test('regression: a flood of stale messages on a delayed link leaves room for heartbeats', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 } });
  const stale = heartbeat(a, b, 1);
  bench.send(a, [heartbeat(a, b, 2), ...Array.from({ length: maxDelayedMessages }, () => stale)]);
  bench.send(a, [heartbeat(a, b, 2)]);
  t.like(bench.router.metrics(), {
    delayed: maxDelayedStale + 1,
    dropped: { overflow: maxDelayedMessages - maxDelayedStale + 1 },
  });
  bench.clock.advanceTo(1010);
  t.is(bench.at(b).at(-1), 'a2');
});

test('regression: a late router delivers all overdue messages in one batch', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'fixed', ms: 10 } });
  for (let sent = 0; sent < 5; sent += 1) {
    bench.send(a, [heartbeat(a, b, 1)]);
    bench.clock.stall(1);
  }
  bench.clock.stall(1013 - bench.clock.nowMs());
  bench.clock.advanceTo(1013);
  t.deepEqual(bench.posts, [4]);
});

/** The fields by which the router tells each kind of message. */
const samples: [MessageKind, object][] = [
  ['heartbeat', {}],
  ['entries', { entries: [1, 1, '0', 0, 0, 0] }],
  ['heartbeatReply', { type: 'appendEntriesReply', entryCount: 0 }],
  ['entriesReply', { type: 'appendEntriesReply', entryCount: 1 }],
  ...(
    [
      'preVoteRequest',
      'preVoteReply',
      'voteRequest',
      'voteReply',
      'snapshotPart',
      'snapshotPartReply',
      'timeoutNow',
    ] as const
  ).map((type): [MessageKind, object] => [type, { type }]),
];

/** Sends one message of each kind, and returns how many copies of each arrive at once, and how many in all. */
function copiesUnder(policy: LinkPolicyInput): number[][] {
  const bench = new Bench();
  bench.link(a, b, policy);
  bench.send(
    a,
    samples.map(([, fields], term) => Object.assign(heartbeat(a, b, term), fields)),
  );
  const atOnce = [...bench.at(b)];
  bench.clock.advanceTo(2000);
  return samples.map((_, term) =>
    [atOnce, bench.at(b)].map((all) => all.filter((text) => text === `a${term}`).length),
  );
}

for (const [fault, copies] of [
  [{ cut: true }, [0, 0]],
  [{ loss: 1 }, [0, 0]],
  [{ delay: 20 }, [0, 1]],
  [{ duplication: 1 }, [2, 2]],
  [{ reordering: { share: 1, withinMs: 20 } }, [0, 1]],
] as const) {
  test(`${Object.keys(fault).join()} hits every kind of message, or only those in \`messages\``, (t) => {
    const kinds = samples.map(([kind]) => kind);
    const cases: [LinkPolicyInput['messages'], MessageKind[]][] = [
      [undefined, kinds],
      ['appendEntries', ['heartbeat', 'entries']],
      [
        ['appendEntriesReply', 'voteReply'],
        ['heartbeatReply', 'entriesReply', 'voteReply'],
      ],
      ...kinds.map((kind): [MessageKind, MessageKind[]] => [kind, [kind]]),
    ];
    for (const [messages, hit] of cases)
      t.deepEqual(
        copiesUnder({ ...fault, messages }),
        kinds.map((kind) => (hit.includes(kind) ? copies : [1, 1])),
        String(messages),
      );
  });
}

test('regression: entriesLost drops the parts of a snapshot too', (t) => {
  const copies = copiesUnder({ entriesLost: true });
  t.deepEqual(
    samples.filter((_, at) => copies[at]?.[1] === 0).map(([kind]) => kind),
    ['entries', 'snapshotPart'],
  );
});

test('a cut of one kind drops only that kind of the messages in flight', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: 10 });
  bench.send(a, [heartbeat(a, b, 1), { ...heartbeat(a, b, 2), type: 'voteReply' }]);
  bench.link(a, b, { messages: 'voteReply', cut: true });
  bench.clock.advanceTo(2000);
  t.deepEqual(bench.at(b), ['a1']);
});

test('regression: a long delay does not outlast the policy that replaces it', (t) => {
  for (const policy of [{}, { delay: 5 }, { entriesLost: true }]) {
    const bench = new Bench();
    bench.link(a, b, { delay: 60_000 });
    bench.send(a, [heartbeat(a, b, 1)]);
    bench.link(a, b, policy);
    bench.send(a, [heartbeat(a, b, 2)]);
    bench.clock.advanceTo(1005);
    t.deepEqual(bench.at(b), ['a2']);
  }
});

test('regression: a message that draws no delay does not overtake those that a late alarm holds', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: { type: 'sampled', ms: [0, 5] } });
  const terms = Array.from({ length: 20 }, (_, term) => term);
  for (const term of terms) {
    bench.send(a, [heartbeat(a, b, term)]);
    bench.clock.stall(10);
  }
  bench.clock.advanceTo(2000);
  t.deepEqual(
    bench.at(b),
    terms.map((term) => `a${term}`),
  );
});

test('regression: outlivesSender holds if the sender restarts or the link heals meanwhile', (t) => {
  for (const act of [(bench: Bench) => bench.connect(a, 2), (bench: Bench) => bench.link(a, b, {})]) {
    const bench = new Bench();
    bench.link(a, b, { delay: 10, outlivesSender: true });
    bench.send(a, [heartbeat(a, b, 1)]);
    bench.router.disconnect(a, 1);
    act(bench);
    bench.clock.advanceTo(2000);
    t.deepEqual(bench.at(b), ['a1']);
  }
});

const timeoutNow = (term: number): object => ({ ...heartbeat(a, b, term), type: 'timeoutNow' });

test('the delays of combined policies add up, and that of one kind holds up no other', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: 20 }, { messages: 'timeoutNow', delay: 100 });
  bench.send(a, [timeoutNow(1), heartbeat(a, b, 2)]);
  for (const [ms, received] of [
    [19, []],
    [1, ['a2']],
    [99, ['a2']],
    [1, ['a2', 'a1']],
  ] as const) {
    bench.clock.advance(ms);
    t.deepEqual(bench.at(b), [...received]);
  }
});

test('an added filter drops its kind, also in flight, and combined duplication makes one duplicate', (t) => {
  const bench = new Bench();
  bench.link(a, b, { delay: 20 });
  bench.send(a, [timeoutNow(1), heartbeat(a, b, 2)]);
  bench.link(
    a,
    b,
    { delay: 20 },
    { messages: 'timeoutNow', loss: 1 },
    { duplication: 1 },
    { duplication: 1 },
  );
  bench.send(a, [timeoutNow(3), heartbeat(a, b, 4)]);
  bench.clock.advance(20);
  t.deepEqual(bench.at(b), ['a2', 'a4', 'a4']);
});
