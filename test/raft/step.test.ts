/**
 * The core's entry point: which inputs are rejected before reaching a handler, and what happens after a
 * failed write.
 */
import test from 'ava';
import { asNodeId, asTerm } from '../../src/raft/brands.js';
import { recordWriteLatency } from '../../src/raft/extensions/disks.js';
import { InvariantError } from '../../src/raft/invariant.js';
import { configurationInForce } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import type { Effect } from '../../src/raft/effects.js';
import { stepWhileWriting } from '../../src/raft/step.js';
import { candidate, exchange, follower, followerOf, leader, TestNode } from './harness.js';
import { Outcome } from './outcome.js';
import { at, command, commands, members, T } from './setup.js';

// Before the handlers.

test('a message of any type from another group, for another node or from the node itself is rejected and reported', (t) => {
  const node = followerOf('n2');
  const peer = node.peer('n2');
  const append = peer.appendEntries({ term: 9 });
  const every: Message[] = [
    append,
    peer.appendReply(append),
    peer.preVoteReply({ term: 9 }),
    peer.voteReply({ term: 9 }),
  ];
  for (const message of every) {
    for (const [wrong, reason] of [
      [{ group: 'other' }, 'wrongGroup'],
      [{ to: asNodeId('n3') }, 'misaddressed'],
      [{ from: asNodeId('n1') }, 'misaddressed'],
    ] as const) {
      const before = node.snapshot();
      const outcome = node.receive({ ...message, ...wrong });
      t.deepEqual(outcome.events, [{ type: 'messageRefused', from: wrong.from ?? message.from, reason }]);
      t.is(outcome.effects.length, 1);
      t.deepEqual(node.snapshot(), before);
    }
  }
});

test('a message of any type with an impossibly high term is rejected and reported', (t) => {
  const node = followerOf('n2');
  const peer = node.peer('n3');
  const term = 2 ** 48;
  for (const act of [
    () => peer.appends({ term }),
    () => peer.repliesToAppend(peer.appendEntries(), { term }),
    () => peer.asksPreVote({ term }),
    () => peer.repliesToPreVote({ term }),
    () => peer.asksVote({ term }),
    () => peer.repliesToVote({ term }),
  ]) {
    const before = node.snapshot();
    const outcome = act();
    t.deepEqual(outcome.events, [{ type: 'messageRefused', from: peer.id, reason: 'impossibleTerm' }]);
    t.is(outcome.effects.length, 1);
    t.deepEqual(node.snapshot(), before);
  }
});

test('a node that missed a billion elections follows the current leader', (t) => {
  const node = follower({ term: 3 });
  node.peer('n2').appends({ term: 1e9 });
  t.is(node.state.currentTerm, asTerm(1e9));
  t.is(node.state.leaderId, asNodeId('n2'));
});

test('an incarnation starts exactly once, before any other input', (t) => {
  t.throws(() => new TestNode().propose('x'), { instanceOf: InvariantError });
  t.throws(() => new TestNode().storeFails(), { instanceOf: InvariantError });
  t.throws(() => follower().start(), { instanceOf: InvariantError });
});

test('event ids count up from 1 within an incarnation, and each event names the input that caused it', (t) => {
  const node = new TestNode();
  const effects = [
    ...node.start().effects,
    ...node.fire('election').effects,
    ...node.peer('n2').repliesToPreVote().effects,
  ];
  const observed = effects.flatMap((effect) => (effect.type === 'observe' ? [effect] : []));
  t.deepEqual(
    observed.map(({ id, cause, event }) => [id, cause, event.type]),
    [
      [1, 1, 'started'],
      [2, 2, 'roundOpened'],
      [3, 3, 'answered'],
      [4, 3, 'roundWon'],
      [5, 3, 'roundOpened'],
    ],
  );
});

test('messages carry the group, the sender, its incarnation and the addressee', (t) => {
  const node = follower({ incarnation: 4 });
  for (const message of node.fire('election').sent)
    t.like(message, { group: 'group', from: 'n1', incarnation: 4 });
});

// Failed writes.

for (const [name, make] of [
  ['follower', () => followerOf('n2')],
  [
    'follower in a pre-vote',
    () => {
      const node = follower();
      node.fire('election');
      return node;
    },
  ],
  ['candidate', () => candidate()],
  ['leader', () => leader()],
] as const) {
  test(`§3.8 a ${name} whose write failed takes no further part: no vote, no append, no candidacy, no timer`, (t) => {
    const node = make();
    const { currentTerm } = node.state;
    const outcome = node.storeFails();
    t.like(outcome.event('storeFailed'), { error: 'no space left' });
    t.deepEqual(node.armed(), []);
    t.is(node.state.role, 'follower');
    t.is(node.state.leaderId, null);
    t.deepEqual(outcome.sent, []);
    t.deepEqual(outcome.writes, []);
    node.advance(5 * T);
    for (const act of [
      () => node.peer('n3').asksPreVote(),
      () => node.peer('n3').asksVote({ term: 9 }),
      () => node.peer('n3').appends({ term: 9, entries: [command(9, 1)] }),
      () => node.expire('election', node.state.timers.election.generation),
      () => node.exitOf('n2', { term: 1 }),
      () => node.storeFails(),
    ]) {
      t.deepEqual(act().effects, []);
    }
    t.deepEqual(node.propose('x').replies, [{ type: 'storeFailed' }]);
    t.is(node.state.currentTerm, currentTerm);
  });
}

test('a failed write ends an open round and reports it; a leader’s proposals end unknown', (t) => {
  const node = candidate();
  t.like(node.storeFails().event('roundLost'), { phase: 'vote', reason: 'storeFailed' });
  const lead = leader();
  lead.propose('x', 5);
  const outcome = lead.storeFails();
  t.like(outcome.event('steppedDown'), { from: 'leader', reason: 'storeFailed' });
  t.deepEqual(outcome.replies, [{ type: 'outcomeUnknown' }]);
});

// While entries are being written.

test('during a log write, a leader sends heartbeats without a commit index, and all other work waits', (t) => {
  const node = leader();
  const [first] = new Outcome(node.effects).all('appendEntries');
  if (first === undefined) throw new Error('a new leader announces itself');
  node.peer(first.to).repliesToAppend(first);
  node.advance(node.remainingMs('heartbeat'));
  const { generation } = node.timer('heartbeat');
  const beat = { type: 'timer', id: 99, timer: 'heartbeat', generation, waitingContact: null } as const;
  t.is(stepWhileWriting(node.state, { ...beat, generation: generation - 1 }, node.time, 1), null);
  t.is(stepWhileWriting(node.state, { ...beat, timer: 'quorumCheck' }, node.time, 1), null);
  t.is(stepWhileWriting(node.state, beat, node.time, T), null, 'a disk that hangs for longer than T');
  t.true(node.state.commitIndex > 0);
  const sent = new Outcome(stepWhileWriting(node.state, beat, node.time, T - 1) ?? []);
  t.deepEqual(
    sent.all('appendEntries').map(({ entries, leaderCommit }) => [entries.length, Number(leaderCommit)]),
    [
      [0, 0],
      [0, 0],
    ],
  );
  t.is(sent.timers.length, 1, 'the next heartbeat');
});

test('a node that has stopped participating replies to no heartbeat during a write', (t) => {
  const node = followerOf('n2', { log: [1] });
  const message = node.peer('n2').appendEntries({ prev: at(1, 1) });
  const input = { type: 'message', id: 99, message, arrived: node.time } as const;
  t.not(stepWhileWriting(node.state, input, node.time, 1), null);
  node.storeFails();
  t.is(stepWhileWriting(node.state, input, node.time, 1), null);
});

test('during a log write, a follower replies to its leader’s heartbeats, and all other work waits', (t) => {
  const node = followerOf('n2', { log: [1] });
  const take = (message: Message): Effect[] | null =>
    stepWhileWriting(node.state, { type: 'message', id: 99, message, arrived: node.time }, node.time, 1);
  const peer = node.peer('n2');
  t.is(take(node.peer('n3').appendEntries()), null, 'of another leader');
  t.is(take(peer.appendEntries({ term: 2 })), null, 'of a later term');
  t.is(take(peer.appendEntries({ prev: at(1, 1), entries: commands([1], 2) })), null, 'with entries');
  t.is(take(peer.appendEntries({ prev: at(1, 7) })), null, 'of a log that differs');
  t.is(take(peer.voteReply()), null);
  node.advance(T / 2);
  const replied = new Outcome(take(peer.appendEntries({ prev: at(1, 1), commit: 1 })) ?? []);
  t.like(replied.message('appendEntriesReply'), { success: true, term: 1 });
  t.is(Number(node.state.commitIndex), 0, 'a commit is learnt behind the write');
  t.is(node.state.followerLeaseUntilMs, node.nowMs + T, 'a reply grants a follower lease');
});

test('during a log write, a leader does not count a reply from before a node was re-added as contact', (t) => {
  const n1 = leader();
  const n2 = follower({ id: 'n2' });
  exchange([n1, n2], new Outcome(n1.effects).sent);
  const replyOfN3 = (): Message =>
    follower({ id: 'n3' })
      .receive(n1.fire('heartbeat').message('appendEntries', 'n3'))
      .message('appendEntriesReply');
  const late = replyOfN3();
  for (const learners of [[], ['n3']]) {
    n1.advance(1);
    const known = configurationInForce(n1.state.log).configuration;
    exchange([n1, n2], n1.changeMembers(members(['n1', 'n2'], null, learners), known).sent);
    exchange([n1, n2], n1.fire('heartbeat').sent);
  }
  const timely = replyOfN3();
  const contactAfter = (message: Message): unknown => {
    stepWhileWriting(n1.state, { type: 'message', id: 99, message, arrived: n1.time }, n1.time, T);
    return n1.state.leadership?.peers.find(({ id }) => id === 'n3')?.contact;
  };
  recordWriteLatency(n1.state, n2.state.id, T);
  t.is(contactAfter(late), null);
  t.deepEqual(contactAfter(timely), n1.time);
});

test('during a log write, a leader still ranks its successors', (t) => {
  const node = leader({ rules: { rankedSuccessors: true } });
  node.peer('n3').repliesToAppend(new Outcome(node.effects).message('appendEntries', 'n3'));
  const { generation } = node.timer('heartbeat');
  const beat = { type: 'timer', id: 99, timer: 'heartbeat', generation, waitingContact: null } as const;
  const sent = new Outcome(stepWhileWriting(node.state, beat, node.time, 1) ?? []);
  t.is(sent.message('appendEntries', 'n3').successorWaitMs, 0);
});

test('a cleared timer ignores even an expiry of its current generation', (t) => {
  const node = leader();
  const { generation } = node.state.timers.election;
  t.deepEqual(
    node.step({ type: 'timer', id: 0, timer: 'election', generation, waitingContact: null }).sent,
    [],
  );
});
