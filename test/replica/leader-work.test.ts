/** Tests the `lead` callback: when it starts, what waits for it to end, and what keeps its process alive. */
import { execFile } from 'node:child_process';
import { EventEmitter, on, once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { ReplicaProcess } from '../../bench/support/replica-process.js';
import type { Replica } from '../../src/replica/replica.js';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { freePorts } from '../network/support.js';
import { Group, nextMandate } from './group.js';

/** A long timeout keeps a busy machine from causing an election. */
const patient = { electionTimeoutMs: 1_000 };
/** A timeout so long that a test hangs if it wrongly waits for it. */
const foreverMs = 10 ** 9;

test.serial(
  'a graceful stop aborts the signal, waits for the lead callback, and then transfers leadership',
  async (t) => {
    await using group = await Group.create();
    const replicas = await group.startAll({ ...patient, windUpMs: foreverMs });
    const told: string[] = [];
    const news = new EventEmitter();
    const mayEnd = new AbortController();
    const leading = replicas.map(async (replica) => {
      await replica.lead(async ({ signal }) => {
        told.push(`${replica.id} begins`);
        news.emit('begins', replica);
        await once(signal, 'abort');
        news.emit('shuttingDown');
        if (!mayEnd.signal.aborted) await once(mayEnd.signal, 'abort');
        told.push(`${replica.id} ends`);
        // Reject as any API does that is given the signal.
        throw signal.reason;
      });
    });
    const [first] = (await once(news, 'begins')) as [Replica];
    const shuttingDown = once(news, 'shuttingDown');
    const stopped = first.stop();
    await shuttingDown;
    const other = replicas.find((replica) => replica !== first);
    const { term } = (await other?.propose({ set: 'a', to: 1 })) ?? {};
    t.like(await other?.waitForLeader(), { id: first.id, term });

    const begins = once(news, 'begins');
    mayEnd.abort();
    await stopped;
    const [next] = (await begins) as [Replica];
    t.deepEqual(told, [`${first.id} begins`, `${first.id} ends`, `${next.id} begins`]);
    await Promise.all(replicas.map((replica) => replica.stop()));
    await Promise.all(leading);
  },
);

test.serial(
  'leadership is transferred to the named replica, and stays if no voter can take it',
  async (t) => {
    await using group = await Group.create();
    const replicas = await group.startAll(patient);
    await Promise.all(replicas.map((replica) => replica.propose({ set: 'key', to: 0 })));
    const { replica: first } = await nextMandate(replicas);
    const [second, third] = replicas.filter((replica) => replica !== first) as [Replica, Replica];
    await eventually(async () => {
      const { links, node } = await first.status();
      return (
        links.every(({ connected }) => connected) &&
        node?.peers.every(({ matchIndex }) => matchIndex > 0) === true
      );
    });
    // The leader may have been re-elected while the group was still connecting.
    const { mandate } = await nextMandate([first]);
    await t.throwsAsync(second.transferLeadership(first.id), { code: 'notLeader' });
    for (const id of ['x', first.id])
      await t.throwsAsync(first.transferLeadership(id), { code: 'transferFailed' });
    await t.throwsAsync(first.transferLeadership(undefined, { signal: AbortSignal.abort(new Error('No')) }));
    t.is(mandate.signal.reason, undefined);
    t.is((await first.transferLeadership(third.id)).id, third.id);
    t.true(mandate.signal.aborted);
  },
);

test.serial(
  'a transfer or stop does not wait for the lead callback that requested it, but waits for others',
  async (t) => {
    await using group = await Group.create();
    const replicas = await group.startAll({ ...patient, windUpMs: foreverMs });
    const handedOver: string[] = [];
    const begun = new EventEmitter();
    const leading = replicas.map(async (replica) => {
      await replica.lead(async ({ signal }) => {
        if (handedOver.length === 0) {
          handedOver.push(replica.id);
          // A transfer may fail while the connections of a new group are still being established.
          await eventually(async () => {
            const statuses = await Promise.all(replicas.map(async (each) => await each.status()));
            return statuses.every(({ links }) => links.every(({ connected }) => connected));
          });
          const next = await replica.transferLeadership();
          t.true(signal.aborted);
          handedOver.push(next.id);
        } else {
          // The transfer waits for a leader. If both successors stopped first, there would never be one.
          await eventually(async () => handedOver.length === 2);
          await replica.stop();
          begun.emit('stopped');
        }
      });
    });
    await once(begun, 'stopped');
    t.not(handedOver[0], handedOver[1]);
    await Promise.all(replicas.map((replica) => replica.stop()));
    await Promise.all(leading);
  },
);

test.serial('a lead callback that ignores its signal is awaited for at most windUpMs', async (t) => {
  await using group = await Group.create();
  const replicas = await group.startAll({ ...patient, windUpMs: 1 });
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

test.serial(
  'a proposal aborted by the signal does not count as a failure of the lead callback',
  async (t) => {
    await using group = await Group.create();
    const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    const leading = replica.lead(async ({ signal }) => {
      await replica.propose({ set: 'a', to: 1 });
      setImmediate(() => void replica.stop());
      for (;;) await replica.propose({ set: 'a', to: 2 }, { signal });
    });
    await t.notThrowsAsync(leading);
  },
);

test.serial(
  'a lead callback that throws at once and is restarted repeatedly does not starve the event loop',
  async (t) => {
    await using group = await Group.create();
    const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    let turns = 0;
    const fail = (): never => {
      setImmediate(() => (turns += 1));
      throw new Error('No database');
    };
    for (let run = 0; run < 3; run += 1) await t.throwsAsync(replica.lead(fail), { message: 'No database' });
    t.is(turns, 3);
  },
);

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
