import test from 'ava';
import type { Mail } from '../../../src/runtime/actor/mail.js';
import { Mailbox } from '../../../src/runtime/actor/mailbox.js';
import { maxLaneBytes } from '../../../src/base/limits.js';
import { asNodeId, asTerm, type NodeId } from '../../../src/raft/brands.js';
import type { Message } from '../../../src/raft/messages.js';
import { standardRules } from '../../../src/raft/options.js';
import type { Time } from '../../../src/raft/time.js';
import { command } from '../storage/stores.js';
import { append, appendReply, heartbeat, timeoutNow, voteRequest } from './messages.js';

const arrivedAt = (ms: number): Mail['arrived'] => ({ nowMs: ms, runningMs: ms / 2 });

function message(content: Message, ms = 0): Mail {
  return { type: 'message', message: content, sentMs: ms, arrived: arrivedAt(ms) };
}

function propose(requestId: number, json = String(requestId)): Mail {
  return {
    type: 'propose',
    requests: [{ requestId, proposal: { type: 'command', json } }],
    arrived: arrivedAt(0),
  };
}

function read(requestId: number): Mail {
  return { type: 'read', requestIds: [requestId], arrived: arrivedAt(0) };
}

/** A membership change request. These are never batched. */
function wish(requestId: number): Mail {
  const members = { voters: [], learners: [] };
  return { type: 'changeMembers', requestId, target: members, known: members, arrived: arrivedAt(0) };
}

/** The first item taken from a mailbox in which these items are queued in order. */
function together(...mails: readonly Mail[]): Mail {
  const requests = mails.flatMap((mail) => (mail.type === 'propose' ? mail.requests : []));
  return { type: 'propose', requests, arrived: arrivedAt(0) };
}

const expiry = {
  type: 'timer',
  expiry: { timer: 'election', generation: 1, deadlineMs: 0, lateMs: 0, lostMs: 0 },
  arrived: arrivedAt(0),
} as const satisfies Mail;
const transfer: Mail = { type: 'transfer', requestId: 3, to: null, arrived: arrivedAt(0) };
const ownMail: readonly Mail[] = [
  expiry,
  transfer,
  { type: 'start', arrived: arrivedAt(0) },
  { type: 'storeFailed', error: 'disk', arrived: arrivedAt(0) },
  { type: 'peerExited', node: asNodeId('n4'), incarnation: 1, term: asTerm(1), arrived: arrivedAt(0) },
];

const [n2, n3] = ['n2', 'n3'].map(asNodeId) as [NodeId, NodeId];

/** The exit notice for this incarnation of n2. */
function exitOf(incarnation: number): Mail {
  return { type: 'peerExited', node: n2, incarnation, term: asTerm(1), arrived: arrivedAt(0) };
}

/** The queued AppendEntries contact that is passed along with an election timer's expiry. */
function waitingContact(mailbox: Mailbox, leaderId: NodeId, term: number): Time | null {
  const input = mailbox.inputOf(expiry, 1, { leaderId, currentTerm: asTerm(term) });
  return input.type === 'timer' ? (input.waitingContact?.arrived ?? null) : null;
}

function takeAll(mailbox: Mailbox): Mail[] {
  const taken: Mail[] = [];
  for (let mail = mailbox.take(); mail !== undefined; mail = mailbox.take()) taken.push(mail);
  return taken;
}

test('pitfall 12: votes, heartbeats, their replies and transfers overtake bulk traffic, and each lane keeps its order', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const data = [message(append(2)), propose(1), message(appendReply({ entryCount: 2 })), read(2)];
  const control = [
    message(heartbeat()),
    message(voteRequest()),
    expiry,
    message(appendReply()),
    message(timeoutNow()),
    transfer,
  ];
  for (const at of control.keys()) for (const mail of [data[at], control[at]]) if (mail) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [...control, ...data]);
});

for (const timer of ['quorumCheck', 'vote'] as const) {
  test(`a ${timer} expiry is handled after contacts queued in the data lane, but before proposals`, (t) => {
    const deposing: Mail = { ...expiry, expiry: { ...expiry.expiry, timer } };
    const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
    const contacts = [message(append(2)), message(appendReply({ entryCount: 2 }))];
    for (const mail of [propose(1), ...contacts, propose(2), message(heartbeat()), deposing])
      mailbox.offer(mail);
    t.deepEqual(takeAll(mailbox), [
      message(heartbeat()),
      ...contacts,
      deposing,
      together(propose(1), propose(2)),
    ]);
    t.like(mailbox.counts, { control: 0, data: 0 });
  });

  test(`a ${timer} expiry is handled after contacts that arrived later, but before later votes`, (t) => {
    const deposing: Mail = { ...expiry, expiry: { ...expiry.expiry, timer } };
    const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
    const late = message(appendReply());
    const bulk = message(append(2));
    for (const mail of [deposing, message(voteRequest()), late, bulk]) mailbox.offer(mail);
    t.deepEqual(takeAll(mailbox), [late, bulk, deposing, message(voteRequest())]);
    t.like(mailbox.counts, { control: 0, data: 0 });
  });

  test(`a flood of contacts postpones a ${timer} expiry only once`, (t) => {
    const deposing: Mail = { ...expiry, expiry: { ...expiry.expiry, timer } };
    for (const controlLane of [true, false]) {
      const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, { ...standardRules, controlLane });
      mailbox.offer(deposing);
      const taken: Mail[] = [];
      for (let turn = 0; turn < 4; turn += 1) {
        // Both kinds arrive as fast as they are handled.
        for (const mail of [message(appendReply()), message(append(2))]) mailbox.offer(mail);
        taken.push(...[mailbox.take()].filter((mail) => mail !== undefined));
      }
      t.is(taken.indexOf(deposing), 2, `control lane: ${controlLane}`);
    }
  });
}

test('the start input is handled first, whatever arrived before it', (t) => {
  for (const controlLane of [true, false]) {
    const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, { ...standardRules, controlLane });
    const start: Mail = { type: 'start', arrived: arrivedAt(0) };
    mailbox.offer(propose(1));
    mailbox.offer(start);
    t.deepEqual(takeAll(mailbox), [start, propose(1)]);
  }
});

test('an exit notice drops the exited incarnation’s messages from both lanes, and keeps all others', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const over = [message(heartbeat()), message(append(2))];
  const kept = [
    message(heartbeat({ from: asNodeId('n3') })),
    message(heartbeat({ incarnation: 2 })),
    expiry,
    message(append(1, { from: asNodeId('n3') })),
    propose(1),
  ];
  for (const mail of [...over, ...kept]) mailbox.offer(mail);
  mailbox.offer(exitOf(1));
  t.like(mailbox.counts, { control: 4, data: 2, droppedControl: 0, droppedData: 0 });
  t.deepEqual(takeAll(mailbox), [exitOf(1), ...kept]);
});

test('an exit notice overtakes queued messages, so that the dead follower lease does not reject a peer that was notified first', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const [asked, again] = [voteRequest({ from: n3 }), heartbeat({ from: n3 })].map((each) => message(each));
  if (asked === undefined || again === undefined) return t.fail();
  const notices = [exitOf(1), exitOf(2)];
  for (const mail of [expiry, asked, again, ...notices]) mailbox.offer(mail);
  return t.deepEqual(takeAll(mailbox), [expiry, ...notices, asked, again]);
});

test('messages over a lane’s limit are dropped and counted, and the oldest are kept', (t) => {
  const mailbox = new Mailbox({ control: 2, data: 1 }, { size: 4 }, standardRules);
  const accepted = [1, 2, 3].map((counter) =>
    mailbox.offer(message(voteRequest({ round: { incarnation: 1, counter } }))),
  );
  t.deepEqual(accepted, [true, true, false]);
  t.deepEqual(
    [mailbox.offer(propose(1)), mailbox.offer(propose(2)), mailbox.offer(message(append(1)))],
    [true, false, false],
  );
  t.deepEqual(mailbox.counts, { control: 2, data: 1, droppedControl: 1, droppedData: 2 });
  t.deepEqual(takeAll(mailbox).at(-1), propose(1));
  t.true(mailbox.offer(propose(3)), 'room again');
});

test('values too large to queue are dropped, while smaller values and replies still fit', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const json = 'x'.repeat(maxLaneBytes / 2);
  const longest = propose(1, json);
  const batch = message(append(0, { entries: [{ ...command(1, 1), payload: { type: 'command', json } }] }));
  t.deepEqual(
    [longest, batch, propose(2), batch, message(appendReply({ entryCount: 1 }))].map((mail) =>
      mailbox.offer(mail),
    ),
    [true, true, false, false, true],
  );
  t.like(mailbox.counts, { data: 3, droppedData: 2 });
  mailbox.take();
  t.true(mailbox.offer(longest), 'room again');
});

test('a flooding peer crowds out neither other peers nor its own other message types, and handling a message frees its slot', (t) => {
  const mailbox = new Mailbox({ control: 160, data: 320 }, { size: 4 }, standardRules);
  const answers = (from: string, count: number, answer = {}): number =>
    Array.from({ length: count }, () => message(appendReply({ from: asNodeId(from), ...answer }))).filter(
      (mail) => mailbox.offer(mail),
    ).length;
  t.is(answers('n2', 100), 10, 'of a control lane of 160: a quarter of the share of one of four');
  t.is(answers('n2', 100, { entryCount: 1 }), 20, 'the data lane is another');
  t.true(mailbox.offer(message(heartbeat())), 'a heartbeat of who floods');
  t.is(answers('n3', 100), 10, 'another sender');
  t.like(mailbox.counts, { droppedControl: 180, droppedData: 80 });
  takeAll(mailbox);
  t.is(answers('n2', 100), 10);
  mailbox.offer(exitOf(1));
  t.is(answers('n2', 100), 10, 'what a notice drops makes room as well');
});

test('a peer’s share of the mailbox is never too small for election messages', (t) => {
  const mailbox = new Mailbox({ control: 16, data: 2 }, { size: 100 }, standardRules);
  t.true(Array.from({ length: 8 }, () => mailbox.offer(message(appendReply()))).every(Boolean));
  t.false(mailbox.offer(message(appendReply())));
  t.true(mailbox.offer(message(voteRequest())));
});

test('pitfall 29: a full mailbox drops no own timer, store result or supervisor input', (t) => {
  const mailbox = new Mailbox({ control: 1, data: 1 }, { size: 4 }, standardRules);
  mailbox.offer(message(heartbeat()));
  mailbox.offer(propose(1));
  for (const mail of ownMail) t.true(mailbox.offer(mail));
  t.false(mailbox.offer(message(heartbeat())));
  const notice = ownMail.filter(({ type }) => type === 'peerExited');
  const start = ownMail.filter(({ type }) => type === 'start');
  const others = ownMail.filter(({ type }) => type !== 'peerExited' && type !== 'start');
  t.deepEqual(takeAll(mailbox), [...start, ...notice, message(heartbeat()), ...others, propose(1)]);
});

test('a node’s own inputs do not count toward the peers’ limit', (t) => {
  const mailbox = new Mailbox({ control: 1, data: 1 }, { size: 4 }, standardRules);
  for (const mail of ownMail) mailbox.offer(mail);
  t.true(mailbox.offer(message(heartbeat())));
});

test('the newest queued contact is looked up by leader and term, in both lanes', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const leader = asNodeId('n2');
  t.is(waitingContact(mailbox, leader, 2), null);
  const term = asTerm(2);
  mailbox.offer(message(append(1, { term }), 20));
  mailbox.offer(message(heartbeat({ term }), 10));
  mailbox.offer(message(heartbeat({ term: asTerm(1) }), 30));
  mailbox.offer(message(heartbeat({ term: asTerm(3) }), 30));
  mailbox.offer(message(heartbeat({ term, from: asNodeId('n3') }), 40));
  mailbox.offer(message(voteRequest({ term }), 50));
  t.deepEqual(waitingContact(mailbox, leader, term), arrivedAt(20));
  mailbox.offer(message(heartbeat({ term }), 25));
  t.deepEqual(waitingContact(mailbox, leader, term), arrivedAt(25));
  takeAll(mailbox);
  t.is(waitingContact(mailbox, leader, term), null);
});

const heartbeatDue: Mail = { ...expiry, expiry: { ...expiry.expiry, timer: 'heartbeat' } };

test('a due heartbeat overtakes all incoming messages but not the node’s own inputs; no other expiry does', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const waiting = [message(heartbeat()), expiry, message(voteRequest())];
  for (const mail of [...waiting, propose(1), heartbeatDue]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [heartbeatDue, ...waiting, propose(1)]);
  for (const mail of [expiry, message(heartbeat()), heartbeatDue]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [expiry, heartbeatDue, message(heartbeat())]);
});

test('a due heartbeat does not wait for the contacts that a quorum check handles first', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const check: Mail = { ...expiry, expiry: { ...expiry.expiry, timer: 'quorumCheck' } };
  const bulk = [1, 2, 3].map((entryCount) => message(appendReply({ entryCount })));
  for (const mail of [check, ...bulk, heartbeatDue]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [heartbeatDue, ...bulk, check]);
});

test('the port is drained before any timer expiry except the heartbeat’s', (t) => {
  for (const timer of ['election', 'preVote', 'vote', 'quorumCheck', 'heartbeat'] as const) {
    const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
    t.false(mailbox.needsDrain);
    mailbox.offer({ ...expiry, expiry: { ...expiry.expiry, timer } });
    t.is(mailbox.needsDrain, timer !== 'heartbeat', timer);
    mailbox.offer(message(appendReply()));
    t.is(mailbox.needsDrain, timer !== 'heartbeat', `${timer}, with a message behind it`);
  }
});

test('rule controlLane off: one lane in the order of arrival, each kind within its own bound', (t) => {
  const mailbox = new Mailbox({ control: 2, data: 1 }, { size: 4 }, { ...standardRules, controlLane: false });
  const mails = [propose(1), message(heartbeat()), heartbeatDue, message(voteRequest())];
  for (const mail of mails) t.true(mailbox.offer(mail));
  t.deepEqual(
    [propose(2), message(heartbeat())].map((mail) => mailbox.offer(mail)),
    [false, false],
  );
  t.deepEqual(mailbox.counts, { control: 3, data: 1, droppedControl: 1, droppedData: 1 });
  t.deepEqual(mailbox.take(), propose(1));
  t.true(mailbox.offer(propose(3)));
  t.deepEqual(takeAll(mailbox), [...mails.slice(1), propose(3)]);
  t.like(mailbox.counts, { control: 0, data: 0 });
});

test('rule controlLane off: an exit notice still overtakes proposals, and queued contacts still precede the quorum check', (t) => {
  const mailbox = new Mailbox(
    { control: 10, data: 10 },
    { size: 4 },
    { ...standardRules, controlLane: false },
  );
  const check: Mail = { ...expiry, expiry: { ...expiry.expiry, timer: 'quorumCheck' } };
  const notice = ownMail.find(({ type }) => type === 'peerExited');
  if (notice === undefined) return t.fail();
  for (const mail of [check, propose(1), message(append(2)), notice]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [message(append(2)), check, notice, propose(1)]);
  return t.like(mailbox.counts, { control: 0, data: 0 });
});

test('rule drainBeforeSuspect off: an expiry is handled in order, and messages queued after it do not count as contact', (t) => {
  const mailbox = new Mailbox(
    { control: 10, data: 10 },
    { size: 4 },
    { ...standardRules, drainBeforeSuspect: false },
  );
  const check: Mail = { ...expiry, expiry: { ...expiry.expiry, timer: 'quorumCheck' } };
  const contact = message(append(2, { term: asTerm(2) }), 20);
  for (const mail of [contact, check]) mailbox.offer(mail);
  t.is(waitingContact(mailbox, n2, 2), null);
  t.deepEqual(takeAll(mailbox), [check, contact]);
});

test('the peak queue depth is reported per lane, and the next interval starts from the current depth', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  for (const mail of [message(heartbeat()), message(heartbeat()), expiry, propose(1)]) mailbox.offer(mail);
  for (let turn = 0; turn < 3; turn += 1) mailbox.take();
  mailbox.offer(propose(2));
  t.deepEqual(mailbox.takeMaxWaiting(), { control: 3, data: 2 });
  t.deepEqual(mailbox.takeMaxWaiting(), { control: 0, data: 2 });
});

test('the mailbox age is that of the oldest item in either lane, and an empty mailbox has none', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  t.is(mailbox.ageMs(50), 0);
  mailbox.offer(message(append(1), 10));
  mailbox.offer(message(heartbeat(), 20));
  t.is(mailbox.ageMs(50), 40);
  mailbox.take();
  mailbox.take();
  mailbox.offer(message(heartbeat(), 30));
  t.is(mailbox.ageMs(50), 20);
});

test('queued proposals are taken together and in order, up to one batch', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 2_000 }, { size: 4 }, standardRules);
  const long = JSON.stringify('x'.repeat(200_000));
  const bulk = message(append(2));
  const waiting = [propose(1), propose(2), bulk, propose(3, long), propose(4), propose(5, long), propose(6)];
  for (const mail of waiting) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [
    together(propose(1), propose(2), propose(3, long), propose(4)),
    bulk,
    together(propose(5, long), propose(6)),
  ]);
  t.is(mailbox.counts.data, 0);
});

test('a long queue is taken in order while more items are added', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10_000 }, { size: 4 }, standardRules);
  let next = 0;
  for (let round = 0; round < 100; round += 1) {
    for (let put = 0; put < 3; put += 1) mailbox.offer(wish(round * 3 + put));
    for (let take = 0; take < 2; take += 1) t.deepEqual(mailbox.take(), wish(next++));
  }
  t.is(mailbox.counts.data, 100);
  t.deepEqual(
    takeAll(mailbox),
    Array.from({ length: 100 }, (_, at) => wish(200 + at)),
  );
});

for (const [name, between] of Object.entries<Mail>({
  'a read': read(9),
  'an acknowledgement': message(appendReply({ entryCount: 2 })),
  'a batch of entries': message(append(2)),
  'a membership change': wish(9),
})) {
  test(`regression: ${name} does not break up a write batch, and goes before the next one`, (t) => {
    const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
    for (const mail of [propose(1), between, propose(2), wish(8), propose(3)]) mailbox.offer(mail);
    t.deepEqual(mailbox.take(), together(propose(1), propose(2), propose(3)));
    mailbox.offer(propose(4));
    t.deepEqual(takeAll(mailbox), [between, wish(8), propose(4)]);
    t.like(mailbox.counts, { control: 0, data: 0 });
  });
}

test('reads pass acknowledgements, but no proposal', (t) => {
  const mailbox = new Mailbox({ control: 20, data: 20 }, { size: 4 }, standardRules);
  const ack = message(appendReply({ entryCount: 2 }));
  const rest = [propose(3), read(4), wish(5), wish(6)];
  for (const mail of [read(1), ack, read(2), ...rest]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [{ ...read(1), requestIds: [1, 2] }, ack, ...rest]);
});

test('consecutive queued reads are taken together', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  for (const mail of [read(1), read(2), propose(3), read(4)]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [{ ...read(1), requestIds: [1, 2] }, propose(3), read(4)]);
});

test('an exit notice names its store, and leaves the messages of another store of that name', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const [ofOld, ofNew] = ['old', 'new'].map((fromStore) => message({ ...heartbeat(), fromStore })) as [
    Mail,
    Mail,
  ];
  const notice = { ...exitOf(1), fromStore: 'old' };
  for (const mail of [ofOld, ofNew, notice]) mailbox.offer(mail);
  t.deepEqual(takeAll(mailbox), [notice, ofNew]);
  t.like(mailbox.inputOf(notice, 1, { leaderId: n2, currentTerm: asTerm(1) }), { fromStore: 'old' });
});

test('stale messages of many senders fill at most half of a lane', (t) => {
  const mailbox = new Mailbox({ control: 20, data: 20 }, { size: 4 }, standardRules);
  for (const from of ['n2', 'n3', 'n4', 'n5'].map(asNodeId)) {
    for (let sent = 0; sent < 8; sent += 1)
      mailbox.offer({ ...message(appendReply({ from })), isStale: true } as Mail);
  }
  t.like(mailbox.counts, { control: 10, droppedControl: 22 });
  t.true(mailbox.offer(message(voteRequest())));
});

test('regression: an exit notice looks at each queued message a fixed number of times', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 100_000 }, { size: 2 }, standardRules);
  let looks = 0;
  const survivor = Object.defineProperty(append(1), 'from', { get: () => ((looks += 1), n3) });
  for (const content of [survivor, append(1)])
    for (let sent = 0; sent < 500; sent += 1) mailbox.offer(message(content));
  looks = 0;
  mailbox.offer(exitOf(1));
  t.is(mailbox.counts.data, 500);
  t.true(looks <= 1000, `${looks} looks`);
});

test('regression: a lane full of proposals still admits the acknowledgements of entries', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 2 }, standardRules);
  for (let id = 1; id <= 10; id += 1) mailbox.offer(propose(id));
  t.false(mailbox.offer(propose(11)));
  t.true(mailbox.offer({ ...message(appendReply({ entryCount: 1 })), isStale: false } as Mail));
});

function stale(content: Message): Mail {
  return { type: 'message', message: content, sentMs: 0, arrived: arrivedAt(0), isStale: true };
}

/** Offers 32 stale replies for each lane. */
function flood(mailbox: Mailbox): void {
  for (let sent = 0; sent < 64; sent += 1) mailbox.offer(stale(appendReply({ entryCount: sent % 2 })));
}

for (const [name, mail] of Object.entries<Mail>({
  'a proposal': propose(1),
  'a read': read(1),
  'a membership change': wish(1),
  'a transfer': transfer,
  'a batch of entries': message(append(2)),
  'an acknowledgement': message(appendReply({ entryCount: 2 })),
  'a heartbeat': message(heartbeat()),
  'a vote request': message(voteRequest()),
  'a quorum check': { ...expiry, expiry: { ...expiry.expiry, timer: 'quorumCheck' } },
  'the heartbeat of a deposed leader': stale(heartbeat()),
})) {
  test(`regression: ${name} does not wait for stale messages that arrive faster than they are handled`, (t) => {
    const mailbox = new Mailbox({ control: 1024, data: 4096 }, { size: 4 }, standardRules);
    for (let turn = 0; turn < 16; turn += 1) {
      flood(mailbox);
      mailbox.take();
    }
    mailbox.offer(mail);
    flood(mailbox);
    t.deepEqual(mailbox.take(), mail);
  });
}

for (const [name, count, controlLane] of [
  ['the stale batches that an election leaves behind keep their place', 8, true],
  ['rule controlLane off: a stale flood keeps its place', 30, false],
] as const) {
  test(name, (t) => {
    const mailbox = new Mailbox(
      { control: 1024, data: 4096 },
      { size: 4 },
      { ...standardRules, controlLane },
    );
    const mails = [...Array.from({ length: count }, () => stale(append(1))), propose(1)];
    for (const mail of mails) mailbox.offer(mail);
    t.deepEqual(takeAll(mailbox), mails);
  });
}

test('a stale flood is counted while it waits, and is handled in the end unless its sender exits', (t) => {
  const mailbox = new Mailbox({ control: 1024, data: 4096 }, { size: 4 }, standardRules);
  flood(mailbox);
  for (let turn = 0; turn < 16; turn += 1) mailbox.take();
  t.like(mailbox.counts, { control: 24, data: 24 });
  t.is(mailbox.ageMs(50), 50);
  t.false(mailbox.isEmpty);
  t.is(takeAll(mailbox).length, 48);
  flood(mailbox);
  mailbox.offer(exitOf(1));
  t.deepEqual(takeAll(mailbox), [exitOf(1)]);
  t.true(mailbox.isEmpty);
});

test('an item that is alone in the mailbox counts towards the peak, and as a waiting contact', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  mailbox.offer(together(propose(1), propose(2)));
  mailbox.take();
  mailbox.offer(message(heartbeat(), 20));
  t.deepEqual(waitingContact(mailbox, n2, 1), arrivedAt(20));
  t.deepEqual(mailbox.takeMaxWaiting(), { control: 1, data: 2 });
});

test('only the next input carries the end of the first long stall', (t) => {
  const mailbox = new Mailbox({ control: 10, data: 10 }, { size: 4 }, standardRules);
  const followed = { leaderId: n2, currentTerm: asTerm(1) };
  for (const endMs of [40, 90]) mailbox.noteLongStall(endMs);
  t.is(mailbox.inputOf(message(heartbeat()), 1, followed).longStallEndMs, 40);
  t.is(mailbox.inputOf(expiry, 2, followed).longStallEndMs, undefined);
});
