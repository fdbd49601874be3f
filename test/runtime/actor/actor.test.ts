/** One node on the test's thread: the inputs that it takes or drops, its start and its end. */
import { once } from 'node:events';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import { InvariantError } from '../../../src/raft/invariant.js';
import type { Message } from '../../../src/raft/messages.js';
import { HeldStore, slow, startLocal } from './harness.js';
import { append, heartbeat, voteRequest } from './messages.js';
import { eventOf, persist, scripted, settled } from './scripting.js';

test.serial(
  'pitfall 29: a full mailbox drops and counts peer messages and proposals, and no timer or store result',
  async (t) => {
    const store = new HeldStore();
    const core = scripted(({ type }) =>
      type === 'start'
        ? [{ type: 'setTimer', timer: 'election', generation: 9, deadlineMs: 0, clock: 'running' }, persist]
        : [],
    );
    const node = await startLocal(
      t,
      { mailbox: { control: 2, data: 1 } },
      { ...core, openStore: () => store },
    );
    await store.begun;
    node.deliver(...Array.from({ length: 10 }, () => heartbeat()), append(1), append(1));
    t.deepEqual(await node.propose('x'), { type: 'mailboxFull' });
    // The expiry is the third item, on top of the two that the limit admits.
    while ((await node.control.status()).mailbox.control < 3);
    t.like(await node.control.status(), {
      mailbox: { control: 3, data: 1, droppedControl: 8, droppedData: 2 },
    });
    store.fail('no');
    await node.until(() => core.inputs.length === 6);
    t.deepEqual(core.inputs.map(({ type }) => type).toSorted(), [
      'message',
      'message',
      'message',
      'start',
      'storeFailed',
      'timer',
    ]);
    t.is(core.inputs[1]?.type, 'storeFailed');
    t.deepEqual(
      node.events.flatMap((event) => (event.type === 'mailboxFull' ? [[event.lane, event.dropped]] : [])),
      [
        ['control', 1],
        ['data', 1],
      ],
    );
  },
);

test.serial(
  'a message with an unknown sender, an unknown type or malformed fields is counted, reported with a rate limit and dropped',
  async (t) => {
    const core = scripted(() => []);
    const node = await startLocal(t, {}, core);
    const bad = [
      heartbeat({ from: asNodeId('n9') }),
      { ...heartbeat(), type: 'gossip' } as unknown as Message,
      heartbeat({ term: asTerm(-1) }),
    ];
    node.deliver(...bad, voteRequest());
    t.like(await eventOf(node, 'messageRejected'), { reason: 'unknownSender', cause: { kind: 'driver' } });
    await node.until(() => core.inputs.length === 2);
    t.is((await node.control.status()).mailbox.rejected, 3);
    t.is(node.events.filter(({ type }) => type === 'messageRejected').length, 1);
    t.like(core.inputs[1], { type: 'message', message: { type: 'voteRequest' } });
  },
);

test.serial('messages that arrive before a node starts are dropped', async (t) => {
  const core = scripted(() => []);
  const node = await startLocal(t, {}, core, { begin: false });
  node.deliver(voteRequest({ term: asTerm(6) }));
  node.tell({ type: 'begin' });
  node.deliver(voteRequest({ term: asTerm(7) }));
  await node.until(() => core.inputs.length === 2);
  t.like(core.inputs, [{ type: 'start' }, { message: { term: asTerm(7) } }]);
});

test.serial(
  'every event carries its cause: when the message was sent, when it arrived, when it was handled',
  async (t) => {
    const node = await startLocal(t);
    node.deliver(voteRequest());
    const { id, cause, atMs, node: from, incarnation } = await eventOf(node, 'voteGranted');
    t.like(cause, { kind: 'voteRequest', from: 'n2', timer: null, deadlineMs: null });
    const moments = [cause.sentMs, cause.arrivedMs, cause.handledMs, atMs, node.loop.nowMs()].map(Number);
    t.deepEqual(
      moments,
      moments.toSorted((a, b) => a - b),
    );
    t.true(id > 0);
    t.deepEqual([from, incarnation], [asNodeId('n1'), 1]);
    const ids = node.events.map((event) => event.id);
    t.deepEqual(
      ids,
      ids.toSorted((a, b) => a - b),
    );
    t.is(new Set(ids).size, ids.length);
  },
);

test.serial(
  'a follower replies to a proposal with the leader’s id, a sole voter commits it, and a non-JSON value is refused',
  async (t) => {
    const follower = await startLocal(t);
    t.deepEqual(await follower.propose('x'), {
      type: 'notLeader',
      leaderId: null,
    });
    follower.deliver(heartbeat());
    await follower.until(() => follower.sent.length > 0);
    t.deepEqual(await follower.propose('x'), {
      type: 'notLeader',
      leaderId: asNodeId('n2'),
    });

    t.deepEqual(await follower.control.transfer(null), { type: 'notLeader', leaderId: asNodeId('n2') });

    const alone = await startLocal(t, {
      configuration: { voters: [asNodeId('n1')], oldVoters: null, learners: [] },
    });
    await eventOf(alone, 'ready');
    t.like(await alone.propose('{"deep":[1]}'), {
      type: 'done',
      index: 2,
      term: 1,
    });
    t.like(await alone.control.log(2, 9), {
      entries: [{ index: 2, payload: { type: 'command', json: '{"deep":[1]}' } }],
      commitIndex: 2,
    });
    t.like(await alone.control.status(), {
      role: 'leader',
      confirmed: true,
      commitIndex: 2,
      lastContactMs: null,
    });
  },
);

test.serial('after a peer’s exit notice, further messages from that incarnation are dropped', async (t) => {
  const store = new HeldStore();
  const core = scripted((input) =>
    input.type === 'message' && input.message.type === 'voteRequest' ? [persist] : [],
  );
  const node = await startLocal(t, {}, { ...core, openStore: () => store });
  node.deliver(voteRequest());
  await store.begun;
  node.deliver(append(2), append(2, { from: asNodeId('n3') }));
  await settled(node);
  const before = await node.control.status();
  node.tell({ type: 'peerExited', node: asNodeId('n2'), incarnation: 1, term: asTerm(1) });
  await settled(node);
  const after = await node.control.status();
  store.succeed();
  t.like(before, { mailbox: { control: 0, data: 2 } });
  t.like(after, { mailbox: { control: 1, data: 1 } });
});

test.serial(
  'closing the port finishes the write in progress, stalled or not, and then closes the store',
  async (t) => {
    const store = new HeldStore();
    const node = await startLocal(t, {}, { openStore: () => store });
    node.tell({ type: 'stallDisk', untilMs: Number.POSITIVE_INFINITY });
    node.deliver(voteRequest());
    await eventOf(node, 'termAdopted');
    node.deliver(voteRequest());
    node.close();
    await store.begun;
    t.false(store.closed);
    store.succeed();
    await node.done;
    t.true(store.closed);
    t.is(store.written.length, 1);
  },
);

test.serial(
  'an error in the step in progress at shutdown is propagated, and the store is closed',
  async (t) => {
    const store = new HeldStore();
    const core = scripted(({ type }) => {
      if (type === 'storeFailed') throw new InvariantError('a bug behind the write');
      return type === 'message' ? [persist] : [];
    });
    const node = await startLocal(t, {}, { ...core, openStore: () => store });
    node.deliver(heartbeat());
    await store.begun;
    node.close();
    await once(node.init.raftPort, 'close');
    store.fail('disk');
    await t.throwsAsync(node.done, { instanceOf: InvariantError, message: 'a bug behind the write' });
    t.true(store.closed);
  },
);

test.serial(
  'a proposal that arrives before the node starts waits for the start, even without a control lane',
  async (t) => {
    const core = scripted(() => []);
    const options = { ...slow, rules: { ...slow.rules, controlLane: false } };
    const node = await startLocal(t, { options }, core, { begin: false });
    void node.propose('early');
    await settled(node);
    node.tell({ type: 'begin' });
    await node.until(() => core.inputs.length === 2);
    t.deepEqual(
      core.inputs.map(({ type }) => type),
      ['start', 'propose'],
    );
  },
);

test.serial('an error thrown by the core is not swallowed: the node goes down with it', async (t) => {
  const core = scripted(({ type }) => {
    if (type === 'message') throw new InvariantError('a bug');
    return [];
  });
  const node = await startLocal(t, {}, core);
  node.deliver(heartbeat());
  await t.throwsAsync(node.done, { instanceOf: InvariantError, message: 'a bug' });
});

test.serial('a refused store is reported with its error code, and the node exits', async (t) => {
  const node = await startLocal(
    t,
    {},
    { openStore: () => Promise.reject(new ElectorateError('storeLocked', 'in use')) },
  );
  await t.notThrowsAsync(node.done);
  const failure = { source: 'store', code: 'storeLocked', errno: null, reason: 'in use', stack: '' };
  t.deepEqual(node.received, [{ type: 'openFailed', failure }]);
});
