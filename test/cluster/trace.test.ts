/** The option `trace`, in virtual time. `trace.long.test.ts` has threads, processes and hosts. */
import test from 'ava';
import { maxUnreadTurns } from '../../src/base/limits.js';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { Cluster } from '../../src/cluster/cluster.js';
import { resolveCell } from '../../src/lab/run/options/cell.js';
import { resolveReplicaOptions, type ReplicaOptions } from '../../src/replica/options.js';
import { record } from '../../src/report/live/record.js';
import type { ClusterEvent } from '../../src/runtime/supervision/events.js';
import { simulated, Watch } from './support.js';
import { defectsOf, turnsIn } from './trace.js';

// Only the standard design has a vote timeout of its own.
const { voteTimeoutMs: _, ...untraced } = simulated;
const traced: ClusterOptions = { ...untraced, trace: true };
const secret = 'a value of the user';

/** Returns the events of a run with writes, a slow disk, a crash, a snapshot transfer and a hang. */
async function eventsOf(options: ClusterOptions): Promise<ClusterEvent[]> {
  const events: ClusterEvent[] = [];
  const onEvent = (event: ClusterEvent): void => void events.push(event);
  await using cluster = await Cluster.start({ ...options, snapshotAfter: 20 }, { onEvent });
  const { id } = await cluster.settle();
  await cluster.setLink('*', '*', { delay: { type: 'lognormal', medianMs: 1, sigma: 0.5 } });
  await cluster.slowDisk(id, 120);
  await Promise.all([cluster.propose(secret), cluster.propose(secret)]);
  await cluster.crash(id);
  for (let done = 0; done < 150; done += 1) await cluster.propose(secret);
  await cluster.restart(id);
  const next = await cluster.settle();
  await cluster.hang(next.id);
  await cluster.waitForLeader({ afterTerm: next.term });
  await cluster.resume(next.id);
  await cluster.settle();
  return events;
}

for (const design of ['standard', 'vanilla', 'etcd'] as const)
  test(`${design}: a seeded run is the same with and without the trace, whose turns are complete`, async (t) => {
    const plain = await eventsOf({ ...untraced, design });
    const events = await eventsOf({ ...traced, design });
    const turns = turnsIn(events);

    t.deepEqual(turnsIn(plain), []);
    t.deepEqual(
      events.filter(({ type }) => type !== 'turn'),
      plain,
    );
    t.deepEqual(defectsOf(turns), []);
    t.true(turns.every(({ omitted }) => omitted === 0));
    t.deepEqual(
      new Set(turns.map(({ input }) => input.kind)),
      new Set(['notice', 'timer', 'message', 'call']),
    );
    t.true(turns.some(({ sent }) => sent.some(({ type }) => type === 'snapshotPart')));
    t.true(turns.some(({ stored }) => stored.some(({ compactTo }) => compactTo !== undefined)));
    t.notRegex(JSON.stringify(turns), new RegExp(`${secret}|payload|"data"`, 'u'));
  });

test("a voter's turn stores its vote, lasts as long as that write, and then replies", async (t) => {
  await using cluster = await Cluster.start({ ...traced, design: 'vanilla' });
  const watch = new Watch(cluster);
  await cluster.slowDisk('n2', 5);
  await cluster.campaign('n1');
  await cluster.settle();
  const turn = watch.all('turn', { node: 'n2' }).find(({ input }) => input.type === 'voteRequest');

  t.like(turn, {
    input: { kind: 'message', from: 'n1', term: 1, lastLogIndex: 0, lastLogTerm: 0 },
    stored: [{ term: 1, votedFor: 'n1' }],
    write: 'durable',
    sent: [{ type: 'voteReply', to: 'n1', granted: true, afterWrite: true }],
    cause: { id: watch.all('voteGranted', { node: 'n2' })[0]?.cause.id },
  });
  t.deepEqual(turn?.changed, { term: 1, votedFor: 'n1' });
  t.true(turn !== undefined && turn.endedMs - turn.beganMs > 4.99);
  const roles = watch.all('turn', { node: 'n1' }).flatMap(({ changed }) => changed.role ?? []);
  t.deepEqual(roles, ['candidate', 'leader']);
});

test('the heartbeats during a pending write are turns, and the turn that writes ends before them', async (t) => {
  await using cluster = await Cluster.start(traced);
  const { id } = await cluster.settle();
  await cluster.propose('opens the session');
  await cluster.slowDisk(id, 200);
  const watch = new Watch(cluster);
  await cluster.propose(1);
  const turns = watch.all('turn', { node: id });
  const [writing, next] = turns.slice(turns.findIndex(({ input }) => input.type === 'propose'));
  const writtenMs = watch.all('written', { node: id })[0]?.atMs ?? 0;

  t.like(writing, {
    input: { count: 1 },
    stored: [{ entries: 1 }],
    write: 'pending',
    endedMs: next?.beganMs,
  });
  t.true(turns.filter(({ input, endedMs }) => input.type === 'heartbeat' && endedMs < writtenMs).length >= 3);
  t.deepEqual(defectsOf(turns), []);
});

test('under 1,000 writes a second the leader stays, and a recording keeps the last turns and every fault', async (t) => {
  const warnings: string[] = [];
  const onWarning = ({ message }: Error): void => void warnings.push(message);
  process.on('warning', onWarning);
  t.teardown(() => process.off('warning', onWarning));
  await using cluster = await Cluster.start(traced);
  const leader = await cluster.settle();
  const recording = record(cluster);
  await cluster.hang('n3');
  await cluster.resume('n3');
  const seen = { all: 0, ofLeader: 0, omitted: 0 };
  cluster.subscribe((event) => {
    if (event.type !== 'turn') return;
    seen.all += 1;
    seen.omitted += event.omitted;
    if (event.node === leader.id) seen.ofLeader += 1;
  });
  const writes: Promise<unknown>[] = [];
  for (; seen.ofLeader <= maxUnreadTurns + 2_500; await cluster.sleep(1))
    writes.push(cluster.propose(secret));
  await Promise.all(writes);
  const log = await recording.log();
  const kept = log.match(/ n\d turn \d+: /gu)?.length ?? 0;
  const dropped = Number(/([\d,]+) earlier turns were dropped/u.exec(log)?.[1]?.replaceAll(',', ''));

  t.deepEqual(await cluster.settle(), leader);
  t.is(seen.omitted, 0);
  t.true(kept >= 10_000 && kept <= 20_000, `${kept} turns`);
  t.true(Math.abs(kept + dropped - seen.all) < 100, `${kept} + ${dropped} of ${seen.all} turns`);
  t.regex(log, /n3 hangs/u);
  t.true(warnings.some((message) => message.includes('The recording has dropped its oldest events')));
});

test("a recording's log shows each turn within 80 columns", async (t) => {
  await using cluster = await Cluster.start({ ...traced, design: 'vanilla' });
  const recording = record(cluster);
  await cluster.campaign('n1');
  await cluster.propose(secret);
  const log = await recording.log();

  t.regex(
    log.replaceAll(/\s+/gu, ' '),
    /n2 turn 2: voteRequest \(term 1\) from n1; waited \S+ ms, took \S+ ms; enters term 1; votes for n1; stores its vote; sends voteReply \(term 1, granted\) to n1 /u,
  );
  t.false(log.includes(secret));
  t.true(log.split('\n').every((line) => line.length <= 80));
});

test('only `Cluster.start` takes `trace`, and only as a boolean', async (t) => {
  const refusal = { code: 'invalidOption', message: /trace/u };
  const replica = { id: 'a', group: 'g', members: { a: '127.0.0.1:7001' }, dataDir: 'a', trace: true };

  await t.throwsAsync(Cluster.start({ ...simulated, trace: 'yes' as never }), refusal);
  t.throws(() => resolveReplicaOptions(replica as unknown as ReplicaOptions), refusal);
  for (const engine of ['threads', 'simulation'] as const) {
    t.throws(() => resolveCell({ engine, cluster: { trace: true } }), refusal);
    t.throws(
      () => resolveCell({ engine, contention: 'hog:10/100@all', cluster: { trace: true } }, 'stress'),
      refusal,
    );
    t.false('trace' in resolveCell({ engine, cluster: { trace: false } }).cluster);
  }
});

test.serial('a wait for a turn is refused without `trace`', async (t) => {
  await using cluster = await Cluster.start(untraced);
  await t.throwsAsync(cluster.waitFor('turn'), { code: 'invalidOption', message: /`trace`/u });
});
