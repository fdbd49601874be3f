/** A state machine that halts on an unknown command, and the calls that are pending when it does. */
import test from 'ava';
import { Applier } from '../../src/actor/applier.js';
import { nodeEventLoop } from '../../src/base/clock.js';
import { StateMachineHost } from '../../src/machine/state-machine-host.js';
import { MachineThread } from '../../src/machine/machine-thread.js';
import ReplicatedMap from '../../src/machine/map.js';
import { isHalt } from '../../src/machine/state-machine.js';
import { asLogIndex } from '../../src/raft/brands.js';
import Stock from '../state-machines/stock.js';
import { at, command, follower } from '../raft/harness.js';
import { snapshotOf } from './support.js';

const entries = ['add', 'remove', 'add'].map((value, place) => command(1, place + 1, value));

test('a halted state machine accepts no further command, query or leader snapshot', async (t) => {
  const stock = new Stock();
  const host = new StateMachineHost(stock);
  const snapshot = await snapshotOf(host);
  const halt = { unknown: 'no remove here' };
  t.deepEqual(await host.apply(entries), ['1', halt, halt]);
  t.deepEqual([...(await host.query(['null'])), await host.restore(snapshot)], [halt, halt]);
  t.is(stock.query(), 1);
});

test('an unknown query does not halt the state machine', async (t) => {
  const stock = new Stock();
  stock.query = () => stock.apply('count');
  t.like(await new StateMachineHost(stock).query(['null']), [{ error: 'no count here' }]);
});

test('no mistyped command halts electorate/map', async (t) => {
  const slips = [{ sett: 'a', to: 1 }, { set: 'a' }, { code: 'unknownCommand' }, 'set', null, []];
  const results = await new StateMachineHost(new ReplicatedMap()).apply(
    [...slips, { set: 'a', to: 1 }].map((value, place) => command(1, place + 1, value)),
  );
  t.false(results.some(isHalt));
  t.is(results.at(-1), 'true');
});

test('a snapshot requested after the halting command is not saved, and every waiting client gets a reply', async (t) => {
  const machine = new MachineThread(new URL('../state-machines/stock.js', import.meta.url).href, 'n1');
  t.teardown(() => machine.close());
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
