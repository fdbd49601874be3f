/** One node on the test's thread, with a store, a core or a clock that the test controls. */
import { once } from 'node:events';
import { readFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { Runtime } from '../../src/actor/runtime.js';
import { nodeEventLoop } from '../../src/base/time/clock.js';
import type { EventLoop } from '../../src/base/time/event-loop.js';
import type { NodeEvent } from '../../src/actor/node-ports.js';
import { ElectorateError } from '../../src/base/errors.js';
import type { FlatMessage } from '../../src/base/flat-entries.js';
import { asLogIndex, asNodeId, asTerm } from '../../src/raft/brands.js';
import type { Effect } from '../../src/raft/effects.js';
import type { Input } from '../../src/raft/inputs.js';
import { InvariantError } from '../../src/raft/invariant.js';
import { startOfLog } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import { standardRules } from '../../src/raft/options.js';
import type { StoreBatch } from '../../src/storage/store.js';
import { batch, command, vote } from '../storage/stores.js';
import { HeldStore, slow, startLocal, type LocalNode } from './harness.js';
import { append, heartbeat, voteReply, voteRequest } from './messages.js';
import { SteppedLoop } from './stepped-loop.js';

/** A scripted core that returns `effectsOf(input)` for each input. */
function scripted(effectsOf: (input: Input) => readonly Effect[]): Pick<Runtime, 'step'> & {
  readonly inputs: Input[];
} {
  const inputs: Input[] = [];
  return {
    inputs,
    step(_state, input) {
      inputs.push(input);
      return [...effectsOf(input)];
    },
  };
}

const persist: Effect = { type: 'persist', ...batch({ hardState: vote(1, 'n2') }) };

function send(message: Message): Effect {
  return { type: 'send', message };
}

/** Waits until the node's and the test's event loops have each turned several times. */
async function settled(node: LocalNode): Promise<void> {
  for (let turn = 0; turn < 3; turn += 1) await node.control.status();
}

/** Lets time pass until the first matching event. */
function eventOf<T extends NodeEvent['type'], E extends Extract<NodeEvent, { type: T }>>(
  node: LocalNode,
  type: T,
  fits: (event: E) => boolean = () => true,
): Promise<E> {
  const isIt = (event: NodeEvent): event is E => event.type === type && fits(event as E);
  return node.loop.runUntil(node.until(() => node.events.find(isIt)));
}

test.serial('pitfall 5: a vote is sent only after it is flushed', async (t) => {
  const store = new HeldStore();
  const node = await startLocal(t, {}, { openStore: () => store });
  node.deliver(voteRequest());
  await store.begun;
  await settled(node);
  t.deepEqual(node.sent, []);

  store.succeed();
  const [reply] = await node.until(() => node.sent.length > 0 && node.sent);
  t.like(reply, { type: 'voteReply', to: 'n2', granted: true });
  t.deepEqual(store.written, [batch({ hardState: vote(1, 'n2') })]);
  t.like(await eventOf(node, 'written'), { hardState: true, entries: 0 });
});

test.serial(
  'messages before a write are sent immediately and those after it wait for the flush, each group as one batch',
  async (t) => {
    const store = new HeldStore();
    const [first, second, third] = [voteReply(), voteRequest(), heartbeat()];
    const core = scripted(({ type }) =>
      type === 'message' ? [send(first), send(second), persist, send(third)] : [],
    );
    const node = await startLocal(t, {}, { ...core, openStore: () => store });
    node.deliver(heartbeat());
    await node.until(() => node.sent.length > 0);
    await settled(node);
    t.deepEqual(node.sent, [first, second]);
    store.succeed();
    await node.until(() => node.sent.length > 2);
    t.deepEqual(node.sent, [first, second, third]);
  },
);

test.serial(
  'pitfall 11: during a write no other input is handled, but remote calls are answered',
  async (t) => {
    const store = new HeldStore();
    const node = await startLocal(t, {}, { openStore: () => store });
    node.deliver(voteRequest());
    await store.begun;
    node.deliver(heartbeat({ term: asTerm(2) }));
    await settled(node);
    const before = await node.control.status();
    t.like(before, { term: 0, votedFor: null, leaderId: null, mailbox: { control: 1 } });
    t.deepEqual((await node.control.log(1, 9)).entries, []);

    store.succeed();
    await store.begun;
    t.like(await node.control.status(), { term: 1, votedFor: 'n2', mailbox: { control: 0 } });
    store.succeed();
    await node.until(() => node.sent.find(({ type }) => type === 'appendEntriesReply'));
    t.like(await node.control.status(), { term: 2, leaderId: 'n2', learner: false, participating: true });
  },
);

test.serial(
  'a store that fails ends participation: no vote is sent, then or later, and an event says why',
  async (t) => {
    const store = new HeldStore();
    const node = await startLocal(t, {}, { openStore: () => store });
    node.deliver(voteRequest());
    await store.begun;
    node.deliver(voteRequest({ term: asTerm(2) }), heartbeat({ term: asTerm(3) }));
    store.fail('the disk is gone');
    t.like(await eventOf(node, 'storeFailed'), { error: 'the disk is gone', cause: { kind: 'storeFailed' } });
    t.deepEqual(await node.propose('x'), { type: 'storeFailed' });
    t.like(await node.control.status(), { participating: false, mailbox: { control: 0 } });
    t.deepEqual(node.sent, []);
    t.false(node.events.some(({ type }) => type === 'voteGranted' || type === 'written'));
  },
);

test.serial(
  'after a failed write nothing more is written, a proposal ends as unknown, and timers still follow the core',
  async (t) => {
    const store = new HeldStore();
    const core = scripted((input) =>
      input.type === 'propose'
        ? [
            persist,
            persist,
            {
              type: 'reply',
              requestId: input.requests[0]?.requestId ?? 0,
              outcome: { type: 'leaderUnconfirmed' },
            },
            { type: 'setTimer', timer: 'vote', generation: 4, deadlineMs: 0, clock: 'running' },
          ]
        : [],
    );
    const node = await startLocal(t, {}, { ...core, openStore: () => store });
    const proposal = node.propose('x');
    await store.begun;
    store.fail('full');
    t.deepEqual(await proposal, { type: 'outcomeUnknown' });
    t.is(store.writes, 1, 'the second is not tried');
    t.like(await eventOf(node, 'timerFired'), { timer: 'vote' });
    t.deepEqual(
      core.inputs.map(({ type }) => type),
      ['start', 'propose', 'storeFailed', 'timer'],
    );
  },
);

/** A core that requests one of these writes for each proposal. */
function writing(writes: readonly StoreBatch[]): ReturnType<typeof scripted> {
  const left = [...writes];
  return scripted((input) => {
    const write = input.type === 'propose' ? left.shift() : undefined;
    if (input.type !== 'propose' || write === undefined) return [];
    const requestId = input.requests[0]?.requestId ?? 0;
    return [
      { type: 'persist', ...write },
      { type: 'reply', requestId, outcome: { type: 'leaderUnconfirmed' } },
    ];
  });
}

test.serial('the reported log is the last flushed one, without truncated entries', async (t) => {
  const core = writing([
    batch({ entries: [command(1, 1), command(2, 1)] }),
    batch({ truncateFrom: asLogIndex(2), entries: [command(2, 2)] }),
  ]);
  const node = await startLocal(t, {}, core);
  await node.propose('x');
  t.deepEqual((await node.control.log(1, 9)).entries, [command(1, 1), command(2, 1)]);
  await node.propose('y');
  t.deepEqual((await node.control.log(1, 9)).entries, [command(1, 1), command(2, 2)]);
});

test.serial(
  'a log page starts no earlier than the log’s first entry, and is limited to one batch of bytes',
  async (t) => {
    const payload = { type: 'command', json: 'x'.repeat(200_000) } as const;
    const large = [2, 3].map((index) => ({ ...command(index, 1), payload }));
    const position = { index: asLogIndex(1), term: asTerm(1) };
    const inForce = { position: startOfLog, configuration: { voters: [], oldVoters: null, learners: [] } };
    const core = writing([
      batch({ entries: [command(1, 1), ...large] }),
      batch({ base: { position, inForce } }),
    ]);
    const node = await startLocal(t, {}, core);
    const shown = async (): Promise<number[]> =>
      (await node.control.log(1, 9)).entries.map(({ index }) => index);
    await node.propose('x');
    t.deepEqual(await shown(), [1, 2]);
    await node.propose('y');
    t.deepEqual(await shown(), [2]);
  },
);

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

const quick = {
  ...slow,
  electionTimeoutMs: 60,
  electionJitterMs: 0,
  heartbeatMs: 20,
};

for (const runningClock of [false, true]) {
  test.serial(
    `pitfall 1: after a stall, a heartbeat that has arrived wins over the expiry (running clock ${runningClock})`,
    async (t) => {
      const rules = { ...standardRules, promptStart: false, runningClock };
      const node = await startLocal(t, { options: { ...quick, rules } });
      node.deliver(heartbeat());
      await node.until(() => node.sent.length === 1);
      node.deliver(heartbeat());
      stall(node, 200);
      await node.until(() => node.sent.length === 2);
      // The node holds this kind of event back for 3 ms.
      node.loop.advance(5);
      await settled(node);
      t.false(node.events.some(({ type }) => type === 'suspected'));
      // Heartbeats that really are missed still cause a timeout.
      t.like(await eventOf(node, 'suspected'), {
        leaderId: 'n2',
        cause: { kind: 'timer', timer: 'election' },
      });
    },
  );
}

test.serial('pitfall 1: a node’s own stall does not count toward its election timeout', async (t) => {
  const node = await startLocal(t, { options: quick });
  node.deliver(heartbeat());
  await node.until(() => node.sent.length === 1);
  stall(node, 200);
  const resumedMs = node.loop.nowMs();
  const suspected = await eventOf(node, 'suspected');
  t.true(suspected.atMs - resumedMs > 20, `${suspected.atMs - resumedMs} ms after the stall`);
  t.true((await node.control.status()).lostMs > 150);
});

for (const drainBeforeSuspect of [true, false]) {
  test.serial(
    `a timer expiry is handled ${drainBeforeSuspect ? 'behind' : 'before'} the messages queued in the port (rule drainBeforeSuspect ${drainBeforeSuspect})`,
    async (t) => {
      let armed = false;
      const core = scripted(({ type }) => {
        armed = type === 'start';
        return armed
          ? [{ type: 'setTimer', timer: 'election', generation: 1, deadlineMs: 0, clock: 'running' }]
          : [];
      });
      const loop: EventLoop = {
        ...new SteppedLoop().platform,
        soon(run) {
          const isExpiry = armed;
          armed = false;
          return nodeEventLoop.soon(() => {
            if (isExpiry) node.deliver(voteRequest());
            run();
          });
        },
      };
      const options = { ...slow, rules: { ...slow.rules, drainBeforeSuspect } };
      const node = await startLocal(t, { options }, { ...core, loop });
      await node.until(() => core.inputs.length === 3);
      t.deepEqual(
        core.inputs.map(({ type }) => type),
        ['start', ...(drainBeforeSuspect ? ['message', 'timer'] : ['timer', 'message'])],
      );
    },
  );
}

test.serial('a due heartbeat waits only for the flush in progress, whatever else is queued', async (t) => {
  const store = new HeldStore();
  const core = scripted(({ type }) =>
    type === 'start'
      ? [{ type: 'setTimer', timer: 'heartbeat', generation: 1, deadlineMs: 0, clock: 'now' }, persist]
      : [],
  );
  // Large enough for all messages, even though they come from one sender.
  const mailbox = { control: 1024, data: 1024 };
  const node = await startLocal(t, { mailbox }, { ...core, openStore: () => store });
  await store.begun;
  node.deliver(...Array.from({ length: 50 }, () => voteRequest()), append(1));
  void node.propose('x');
  while ((await node.control.status()).mailbox.control < 51);
  t.is(core.inputs.length, 1);
  store.succeed();
  await node.until(() => core.inputs.length === 54);
  t.like(core.inputs[1], { type: 'timer', timer: 'heartbeat' });
});

test.serial('a stall is reported with its duration and the share caused by injected load', async (t) => {
  const node = await startLocal(t, { options: quick });
  node.tell({ type: 'burden', burden: { type: 'hog', forMs: 60, everyMs: 100, random: false } });
  const burdened = await eventOf(node, 'stalled', ({ burdenMs }) => burdenMs > 0);
  t.true(burdened.burdenMs >= 60 && burdened.burdenMs <= burdened.durationMs);
  t.like(burdened.cause, { kind: 'driver', handledMs: burdened.atMs });
  t.true((await node.control.status()).strain.blockedMs >= 60);

  node.tell({ type: 'burden', burden: null });
  await settled(node);
  const fromMs = node.loop.nowMs();
  stall(node, 200);
  const other = await eventOf(node, 'stalled', ({ atMs }) => atMs >= fromMs + 200);
  t.is(other.burdenMs, 0);
});

test.serial(
  'rule runningClock off: a stall is not subtracted from the clock, but is still reported',
  async (t) => {
    const options = { ...slow, rules: { ...slow.rules, runningClock: false }, heartbeatMs: 20 };
    const node = await startLocal(t, { options });
    stall(node, 100);
    await t.notThrowsAsync(eventOf(node, 'stalled', ({ durationMs }) => durationMs >= 100));
    t.is((await node.control.status()).lostMs, 0);
  },
);

test.serial(
  'a status reports the peak queue depth and the longest wait since the previous status, including queued items',
  async (t) => {
    const store = new HeldStore();
    const core = scripted(({ type }) => (type === 'start' ? [persist] : []));
    const node = await startLocal(t, {}, { ...core, openStore: () => store });
    await store.begun;
    node.deliver(voteRequest(), voteRequest(), append(1));
    while ((await node.control.status()).mailbox.data < 1);
    stall(node, 50);
    const waiting = await node.control.status();
    t.deepEqual(waiting.strain.maxWaiting, { control: 2, data: 1 });
    t.true(waiting.strain.maxAgeMs >= 50);
    store.succeed();
    await node.until(() => core.inputs.length === 4);
    const handled = await node.control.status();
    t.deepEqual(handled.strain.maxWaiting, { control: 2, data: 1 });
    t.true(handled.strain.maxAgeMs >= 50);
    t.deepEqual((await node.control.status()).strain, {
      maxWaiting: { control: 0, data: 0 },
      maxAgeMs: 0,
      blockedMs: 0,
      allocatedMb: 0,
      heartbeatGaps: [],
      heartbeats: { onTimeMs: 0, late: [] },
    });
  },
);

test.serial('an injected flood sends well-formed messages to every peer', async (t) => {
  const node = await startLocal(t);
  node.tell({ type: 'burden', burden: { type: 'flood', fill: 0.1 } });
  await node.loop.runUntil(node.until(() => new Set(node.sent.map(({ to }) => to)).size === 2));
  t.deepEqual([...new Set(node.sent.map(({ type, from }) => `${type} ${from}`))], ['appendEntriesReply n1']);
  t.is(node.sent.filter(({ to }) => to === 'n2').length % 20, 0);
});

test.serial(
  'pitfall 1: after a stall, a timer expiry is handled after a vote request that arrived earlier',
  async (t) => {
    const core = scripted(({ type }) =>
      type === 'start'
        ? [
            {
              type: 'setTimer',
              timer: 'election',
              generation: 1,
              deadlineMs: node.loop.nowMs() + 200,
              clock: 'now',
            },
          ]
        : [],
    );
    const node: LocalNode = await startLocal(t, {}, core);
    await node.until(() => core.inputs.length === 1);
    node.deliver(voteRequest());
    stall(node, 250);
    await node.until(() => core.inputs.length === 3);
    t.deepEqual(
      core.inputs.map(({ type }) => type),
      ['start', 'message', 'timer'],
    );
  },
);

for (const [place, drainBeforeSuspect] of [
  ['mailbox', true],
  ['port', true],
  ['mailbox', false],
  ['port', false],
] as const) {
  test.serial(
    `pitfall 1: a contact that still waits in the ${place} goes with the expiry of an election timer (rule drainBeforeSuspect ${drainBeforeSuspect})`,
    async (t) => {
      const store = new HeldStore();
      const core = scripted(({ type }) =>
        type === 'start'
          ? [{ type: 'setTimer', timer: 'election', generation: 1, deadlineMs: 0, clock: 'running' }, persist]
          : [],
      );
      const step: Runtime['step'] = (state, input, time) => {
        state.leaderId = asNodeId('n2');
        state.currentTerm = asTerm(1);
        return core.step(state, input, time);
      };
      const options = { ...slow, rules: { ...slow.rules, drainBeforeSuspect } };
      const node = await startLocal(t, { options }, { step, openStore: () => store });
      await store.begun;
      while ((await node.control.status()).mailbox.control < 1);
      // This message has entries, so it goes to the data lane, which the expiry overtakes.
      node.deliver(append(1));
      if (place === 'mailbox') while ((await node.control.status()).mailbox.data < 1);
      store.succeed();
      await node.until(() => core.inputs.length === 3);
      const [, expiry, message] = core.inputs;
      if (expiry?.type !== 'timer' || message?.type !== 'message') return t.fail();
      return t.deepEqual(expiry.waitingContact, drainBeforeSuspect ? message.arrived : null);
    },
  );
}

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

test.serial('during a log write, a follower replies to heartbeats and nothing else', async (t) => {
  const store = new HeldStore();
  const node = await startLocal(t, {}, { openStore: () => store });
  const repliesTo = (entries: number): FlatMessage[] =>
    node.sent.filter((message) => message.type === 'appendEntriesReply' && message.entryCount === entries);
  node.deliver(heartbeat());
  await store.begun;
  store.succeed();
  await node.until(() => repliesTo(0).length === 1);

  node.deliver(append(1));
  await store.begun;
  node.deliver(voteRequest({ from: asNodeId('n3'), term: asTerm(9) }), heartbeat());
  await node.until(() => repliesTo(0).length === 2);
  t.is(node.sent.length, 2);
  store.succeed();
  await node.until(() => repliesTo(1).length === 1);
  await node.until(() => node.sent.some(({ type }) => type === 'voteReply'));
});

test.serial('a stalled disk holds writes back and nothing else, until it ends', async (t) => {
  const store = new HeldStore();
  const node = await startLocal(t, {}, { openStore: () => store });
  node.tell({ type: 'stallDisk', untilMs: Number.POSITIVE_INFINITY });
  node.deliver(voteRequest());
  await eventOf(node, 'termAdopted');
  await settled(node);
  t.like(await node.control.status(), { term: 0 });
  t.is(store.writes, 0);
  node.tell({ type: 'stallDisk', untilMs: null });
  await store.begun;
  store.succeed();
  await node.until(() => node.sent.length > 0);
});

test.serial('a disk stall with a duration ends after that duration', async (t) => {
  const node = await startLocal(t);
  const untilMs = node.loop.nowMs() + 30;
  node.tell({ type: 'stallDisk', untilMs });
  node.deliver(voteRequest());
  const { atMs, durationMs, heldMs = 0 } = await eventOf(node, 'written');
  t.true(atMs >= untilMs);
  t.true(heldMs > 0 && heldMs <= durationMs, 'how much of it was ordered');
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

test.serial('the vote log has a line for each vote given, written before it is sent', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-votes-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const voteLog = join(folder, 'votes');
  const store = new HeldStore();
  const node = await startLocal(t, { voteLog, incarnation: 3 }, { openStore: () => store });
  node.deliver(voteRequest());
  await store.begun;
  t.is(readFileSync(voteLog, 'utf8'), '');
  store.succeed();
  await node.until(() => node.sent.length > 0);
  t.is(readFileSync(voteLog, 'utf8'), '{"node":"n1","incarnation":3,"term":1,"votedFor":"n2"}\n');
});

/** Blocks the node's thread. As in Node.js, the overdue timers then run before the messages that are waiting. */
function stall({ loop }: LocalNode, ms: number): void {
  loop.stall(ms);
  loop.advance(0);
}

test.serial(
  'pitfall 12: a continuous stream of single messages yields to timers after each slice',
  async (t) => {
    const most = 1000;
    let handled = 0;
    let handledBefore: number | null = null;
    const node: LocalNode = await startLocal(
      t,
      {},
      {
        step(_, { type }) {
          if (type !== 'message') return [];
          // Each message triggers the next, so the port is never empty and never holds two.
          handled += 1;
          if (handled < most) node.deliver(heartbeat());
          if (handled === 1) setImmediate(() => void (handledBefore = handled));
          return [];
        },
      },
    );
    node.deliver(heartbeat());
    await node.until(() => handled === most);
    t.true(handledBefore !== null && handledBefore <= 64, `${handledBefore} of ${most}`);
  },
);
