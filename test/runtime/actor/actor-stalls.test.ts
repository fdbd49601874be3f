/** One node on the test's thread: its timers and reports under stalls and load. */
import test from 'ava';
import type { Runtime } from '../../../src/runtime/actor/runtime.js';
import { nodeEventLoop } from '../../../src/base/time/clock.js';
import type { EventLoop } from '../../../src/base/time/event-loop.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import { standardRules } from '../../../src/raft/options.js';
import { HeldStore, slow, startLocal, type LocalNode } from './harness.js';
import { append, heartbeat, voteRequest } from './messages.js';
import { SteppedLoop } from './stepped-loop.js';
import { eventOf, persist, scripted, settled } from './scripting.js';

const quick = {
  ...slow,
  electionTimeoutMs: 60,
  electionJitterMs: 0,
  heartbeatMs: 20,
};

/** Blocks the node's thread. As in Node.js, the overdue timers then run before the messages that are waiting. */
function stall({ loop }: LocalNode, ms: number): void {
  loop.stall(ms);
  loop.advance(0);
}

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
      return t.deepEqual(expiry.waitingContact?.arrived, drainBeforeSuspect ? message.arrived : undefined);
    },
  );
}

test.serial('pitfall 1: a contact that arrives during the turn before an expiry overtakes it', async (t) => {
  const store = new HeldStore();
  const due = { type: 'setTimer', generation: 1, deadlineMs: 0, clock: 'running' } as const;
  const core = scripted(({ type }) =>
    type === 'start' ? [{ ...due, timer: 'vote' }, { ...due, timer: 'election' }, persist] : [],
  );
  const step: Runtime['step'] = (state, input, time) => {
    state.leaderId = asNodeId('n2');
    state.currentTerm = asTerm(1);
    if (input.type === 'timer' && input.timer === 'election') node.deliver(append(1));
    return core.step(state, input, time);
  };
  const node: LocalNode = await startLocal(t, {}, { step, openStore: () => store });
  await store.begun;
  while ((await node.control.status()).mailbox.control < 2);
  store.succeed();
  await node.until(() => core.inputs.length === 4);
  t.deepEqual(
    core.inputs.map(({ type }) => type),
    ['start', 'timer', 'message', 'timer'],
  );
});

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
