/** A state machine on its own thread: the snapshots and results that leave it, and the calls pending when it halts. */
import test from 'ava';
import { Applier } from '../../../src/runtime/actor/apply/applier.js';
import { nodeEventLoop } from '../../../src/base/time/clock.js';
import { digestOf } from '../../../src/runtime/machine/digest.js';
import { asLogIndex, asTerm } from '../../../src/raft/brands.js';
import type { Entry } from '../../../src/raft/log.js';
import { follower } from '../../raft/harness.js';
import { at, command } from '../../raft/setup.js';
import { realMachine } from './real-machine.js';
import { snapshotOf } from './support.js';

const module = new URL('../../state-machines/kept-buffer.js', import.meta.url).href;

const entry: Entry = {
  index: asLogIndex(1),
  term: asTerm(1),
  payload: { type: 'command', json: 'null' },
};

test('a state machine keeps its memory when a snapshot is taken of it', async (t) => {
  const machine = realMachine(t, module);
  await machine.apply([entry, entry]);
  const first = await snapshotOf(machine);
  const second = await snapshotOf(machine);
  t.deepEqual(await machine.apply([entry]), ['3']);

  for (const parts of [first, second]) {
    await machine.restore(parts);
    t.is(await machine.query('null'), '2');
  }
});

test('only awaited results and errors leave the thread of the state machine', async (t) => {
  const machine = realMachine(t, new URL('../../state-machines/large-results.js', import.meta.url).href);
  const entries = [600_000, 2, -600_000].map((length, place) => command(1, place + 1, length));
  t.deepEqual(await machine.apply(entries, [2, 2]), [
    digestOf(1, JSON.stringify('é'.repeat(600_000))),
    '"éé"',
    digestOf(3, { error: '' }),
  ]);
});

test('a snapshot requested after the halting command is not saved, and every waiting client gets a reply', async (t) => {
  const machine = realMachine(t, new URL('../../state-machines/stock.js', import.meta.url).href);
  const entries = ['add', 'remove', 'add'].map((value, place) => command(1, place + 1, value));
  const { state, time } = follower({ term: 1, entries });
  state.commitIndex = asLogIndex(3);
  const replies: Record<number, string> = {};
  const applier = new Applier({
    machine,
    store: {
      initial: { hardState: state, base: null, entries: [], snapshot: null },
      saveSnapshot: async () => t.fail('saved'),
      readSnapshot: async () => null,
    },
    snapshotAfter: 1,
    outcomes: null,
    halted: (index) => t.is(index, asLogIndex(2)),
    loop: nodeEventLoop,
    maxDeferredBytes: 0,
    report: ({ reason }) => t.fail(reason),
    hasSuccessor: () => false,
    reply: (requestId, { type }) => void (replies[requestId] = type),
    send: () => {},
    saved: () => {},
    failed: (error) => t.fail(String(error)),
  });
  for (const index of [1, 2, 3]) applier.reply(index, { type: 'committed', ...at(1, index) });
  applier.advance(state, time);
  applier.query(4, 'null', 3);
  applier.query(5, 'null', 9);
  await machine.apply([]);
  await new Promise(setImmediate);
  t.deepEqual(replies, {
    1: 'committed',
    2: 'outcomeUnknown',
    3: 'outcomeUnknown',
    4: 'mailboxFull',
    5: 'mailboxFull',
  });
  t.is(applier.appliedIndex, asLogIndex(1));
});
