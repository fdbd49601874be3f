/** A state machine's thread: detection of stuck calls, and a new instance for each `restore`. */
import { EventEmitter, once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { JsonValue } from '../../../src/index.js';
import type { MachineThread } from '../../../src/runtime/machine/machine-thread.js';
import { isHalt } from '../../../src/runtime/machine/state-machine.js';
import type { Command } from '../../state-machines/scripted.js';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../network/support.js';
import { command } from '../../raft/setup.js';
import { realMachine } from './real-machine.js';
import { snapshotOf } from './support.js';

async function start(t: ExecutionContext, module = 'scripted.js'): Promise<MachineThread> {
  t.timeout(60_000);
  const machine = realMachine(t, new URL(`../../state-machines/${module}`, import.meta.url).href);
  await machine.apply([]);
  return machine;
}

function apply(
  machine: MachineThread,
  ...values: readonly (Command | string)[]
): Promise<readonly unknown[]> {
  return machine.apply(values.map((value, at) => command(1, at + 1, value as JsonValue)));
}

for (const by of ['loop', 'promise'] as const)
  for (const method of ['apply', 'query', 'snapshot', 'restore'] as const)
    test.serial(`\`${method}\` that is stuck in a ${by} is reported, and so is its return`, async (t) => {
      await using folder = await temporaryFolder();
      const wait = { until: join(folder.path, 'go'), by };
      const machine = await start(t);
      await apply(machine, { add: 'a', snapshots: { [method]: wait } });
      const parts = method === 'restore' ? await snapshotOf(machine) : [];
      // `restore` gets an unused thread, because loading a new one could outlast the short timeout.
      const watched = method === 'restore' ? await start(t) : machine;
      const events = new EventEmitter();
      watched.watch(500, {
        stuck: (name) => events.emit('stuck', name),
        resumed: () => events.emit('resumed'),
      });
      const call = {
        apply: () => apply(watched, { wait }),
        query: () => watched.query(JSON.stringify(wait)),
        snapshot: () => watched.snapshot(),
        restore: () => watched.restore(parts),
      }[method]();
      const behind = watched.query('null');
      t.deepEqual(await once(events, 'stuck'), [method]);
      t.true(isHalt(await behind), 'a waiting query is released, to be retried elsewhere');
      if (method === 'query') t.like(await call, { isStuck: true });
      await Promise.all([once(events, 'resumed'), writeFile(wait.until, ''), call]);
      t.is(await watched.query('null'), '["a"]');
    });

test.serial('one batch of quick commands that outlasts the timeout is not stuck', async (t) => {
  const machine = await start(t);
  machine.watch(2_000, { stuck: () => t.fail('stuck'), resumed: () => t.fail('resumed') });
  t.is((await apply(machine, ...Array.from({ length: 60 }, () => ({ busyMs: 50 })))).length, 60);
});

test.serial(
  '`restore` gets a new instance, whose constructor can take the port of the old one',
  async (t) => {
    const [port] = await freePorts(1);
    const machine = await start(t, `scripted.js?port=${port}`);
    await apply(machine, { add: 'kept' });
    const snapshots = [await snapshotOf(machine), await snapshotOf(machine)];
    const calls = snapshots.flatMap((parts) => [
      apply(machine, { add: 'dropped' }),
      machine.restore(parts),
      machine.query('null'),
    ]);
    t.deepEqual(await Promise.all(calls), [['2'], undefined, '["kept"]', ['2'], undefined, '["kept"]']);
  },
);

test.serial('a halted state machine stays halted when a snapshot arrives', async (t) => {
  const machine = await start(t, 'stock.js?old');
  const parts = await snapshotOf(machine);
  const halt = { unknown: 'no remove here' };
  t.deepEqual(await Promise.all([apply(machine, 'remove'), machine.restore(parts)]), [[halt], halt]);
});

test.serial('closing a state machine while its thread is replaced rejects the restore', async (t) => {
  const machine = await start(t);
  const restoring = t.throwsAsync(machine.restore(await snapshotOf(machine)));
  await machine.close();
  await restoring;
});
