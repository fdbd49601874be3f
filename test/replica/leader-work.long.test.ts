/** What a stop or transfer waits for, and what keeps the process of a replica alive. */
import { execFile } from 'node:child_process';
import { EventEmitter, on } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { ReplicaProcess } from '../../bench/support/replica-process.js';
import type { Replica } from '../../src/replica/replica.js';
import { temporaryFolder } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { Group, settledMandate, steady } from './group.js';

const program = fileURLToPath(new URL('../child-programs/lone-replica.js', import.meta.url));

async function optionsIn(path: string): Promise<string> {
  const [port] = await freePorts(1);
  return JSON.stringify({
    id: 'a',
    group: 'g',
    members: { a: `127.0.0.1:${port}` },
    dataDir: join(path, 'a'),
  });
}

for (const work of ['lead', 'leadership']) {
  test.serial(`a process stays alive while its lead callback only waits: ${work}`, async (t) => {
    await using folder = await temporaryFolder();
    await using child = new ReplicaProcess([process.execPath, program, work, await optionsIn(folder.path)]);
    await child.prints('works');
    child.signal('SIGTERM');
    t.is(await child.ends(), 'SIGTERM');
    t.deepEqual(child.lines, ['leads', 'works']);
  });
}

test.serial(
  'a process exits by itself after a proposal or a wait for leadership, and with the error if its lead callback fails',
  async (t) => {
    const run = promisify(execFile);
    await using folder = await temporaryFolder();
    const options = await optionsIn(folder.path);
    for (const work of ['propose', 'next'])
      await t.notThrowsAsync(run(process.execPath, [program, work, options]));
    const failed = await t.throwsAsync(run(process.execPath, [program, 'fail', options]));
    t.regex(failed?.message ?? '', /the work has failed/u);
  },
);

test.serial('a lead callback that ignores its signal is awaited for at most windUpMs', async (t) => {
  await using group = await Group.create(steady);
  const replicas = await group.startAll({ windUpMs: 1 });
  await settledMandate(replicas);
  const begun = new EventEmitter();
  for (const replica of replicas)
    void replica.lead(async () => {
      begun.emit('begins', replica);
      await new Promise(() => {});
    });
  const begins = on(begun, 'begins');
  const { value: [first] = [] } = (await begins.next()) as { value?: [Replica] };
  await first?.stop();
  const { value: [next] = [] } = (await begins.next()) as { value?: [Replica] };
  t.not(next?.id, first?.id);
});
