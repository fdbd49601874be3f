/** A state machine that halts on an unknown command. */
import test from 'ava';
import { StateMachineHost } from '../../../src/runtime/machine/state-machine-host.js';
import ReplicatedMap from '../../../src/runtime/machine/map.js';
import { isHalt } from '../../../src/runtime/machine/state-machine.js';
import Stock from '../../state-machines/stock.js';
import { command } from '../../raft/setup.js';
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
