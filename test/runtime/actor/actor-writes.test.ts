/** One node on the test's thread: what waits for a write, and what a slow or failed store does. */
import { readFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { FlatMessage } from '../../../src/base/flat-entries.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { Effect } from '../../../src/raft/effects.js';
import { startOfLog } from '../../../src/raft/log.js';
import type { Message } from '../../../src/raft/messages.js';
import type { StoreBatch } from '../../../src/runtime/storage/store.js';
import { batch, command, vote } from '../storage/stores.js';
import { HeldStore, slow, startLocal } from './harness.js';
import { append, heartbeat, voteReply, voteRequest } from './messages.js';
import { eventOf, persist, scripted, settled } from './scripting.js';

function send(message: Message): Effect {
  return { type: 'send', message };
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
    const first = voteReply();
    const second = voteRequest();
    const third = heartbeat();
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

for (const [pauseWhileWriting, expectedMs] of [
  [false, 100],
  // A pause counts as one of etcd's ticks, which is a heartbeat interval.
  [true, 40],
] as const)
  test.serial(
    `a write of 100 ms advances the running clock by ${expectedMs} ms if pauseWhileWriting is ${pauseWhileWriting}`,
    async (t) => {
      const store = new HeldStore();
      const core = scripted(({ type }) => (type === 'message' && store.writes === 0 ? [persist] : []));
      const options = { ...slow, heartbeatMs: 40, rules: { ...slow.rules, pauseWhileWriting } };
      const node = await startLocal(t, { options }, { ...core, openStore: () => store });
      const arrivalsMs = (): number[] =>
        core.inputs.flatMap((input) => (input.type === 'message' ? input.arrived.runningMs : []));
      node.deliver(voteRequest());
      await store.begun;
      await settled(node);
      node.loop.advance(100);
      store.succeed();
      await settled(node);
      node.deliver(voteRequest());
      const [beforeMs = NaN, afterMs = NaN] = await node.until(
        () => arrivalsMs().length === 2 && arrivalsMs(),
      );
      t.true(Math.abs(afterMs - beforeMs - expectedMs) < 1, `${afterMs - beforeMs}`);
    },
  );
