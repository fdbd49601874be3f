/** A state machine on its own thread. Snapshots are transferred in both directions without copying. */
import test from 'ava';
import { MachineThread } from '../../src/machine/machine-thread.js';
import { asLogIndex, asTerm } from '../../src/raft/brands.js';
import type { Entry } from '../../src/raft/log.js';
import { snapshotOf } from './support.js';

const module = new URL('../state-machines/kept-buffer.js', import.meta.url).href;

const command: Entry = {
  index: asLogIndex(1),
  term: asTerm(1),
  payload: { type: 'command', json: 'null' },
};

test('a state machine keeps its memory when a snapshot is taken of it', async (t) => {
  const machine = new MachineThread(module, 'n1');
  t.teardown(() => machine.close());
  await machine.apply([command, command]);
  const [first, second] = [await snapshotOf(machine), await snapshotOf(machine)];
  t.deepEqual(await machine.apply([command]), ['3']);

  for (const parts of [first, second]) {
    await machine.restore(parts);
    t.is(await machine.query('null'), '2');
  }
});
