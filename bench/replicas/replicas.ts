/**
 * Benchmarks for nodes that communicate over a network. The first compares election latency between processes
 * and threads. The others use three replicas with mutual TLS, and measure the client outage during a
 * leadership transfer, the heartbeat delay while a follower catches up on 40 MB, and the gap between jobs
 * after a graceful shutdown or a failure. `ONLY=ends` runs only the last of these.
 */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { measureWarmNodes } from '../../src/runtime/supervision/warm-up/measured.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { median, summarize } from '../../src/lab/result/statistics/statistics.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Replica } from '../../src/replica/replica.js';
import { checkTarget, printHeader, figure, size, printReport } from '../support/harness.js';
import { sendReport, serveCalls } from '../support/replica-child.js';
import { ReplicaGroup, type JobReport } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';

measureWarmNodes();

const timeoutMs = 150;
const heartbeatMs = 30;
const ids = ['a', 'b', 'c'];
const failure = 'The service fails on purpose';

/** An acknowledged write, with the term of the leader that acknowledged it. */
interface Written {
  readonly atMs: number;
  readonly term: number;
}

interface Calls {
  warmUp(): Promise<void>;
  /** Starts a client that writes until `stopWriting`, and resolves after its first 50 writes. */
  startWriting(): Promise<void>;
  stopWriting(): Promise<readonly Written[]>;
  fill(): Promise<void>;
  /** Returns the longest gap between the heartbeats that the replica has received, and its last log index. */
  gap(): Promise<{ readonly longestMs: number; readonly lastIndex: number }>;
  /** Ends the process after the reply. With `windUp`, the job takes a while to shut down. */
  end(how: 'stop' | 'windUp' | 'throw'): void;
}

type Group = ReplicaGroup<Calls>;

if (process.argv[2] === 'replica') await serve(JSON.parse(process.argv[3] ?? '') as ReplicaOptions);
else await measure();

/** Runs one replica in a child process. */
async function serve(options: ReplicaOptions): Promise<void> {
  const replica = await Replica.start(options);
  const client = { isWriting: false };
  let writing: Promise<readonly Written[]> = Promise.resolve([]);
  let ending = '';
  const write = async (onStarted: () => void): Promise<readonly Written[]> => {
    // Send the records to the parent in one batch. A message per write would take CPU time from the replicas.
    const written: Written[] = [];
    for (client.isWriting = true; client.isWriting;) {
      const { term } = await replica.propose({ set: 'a', to: 0 });
      written.push({ atMs: sharedNowMs(), term });
      if (written.length === 50) onStarted();
    }
    return written;
  };
  serveCalls({
    async warmUp() {
      for (let left = size(1000, 10); left > 0; left -= 1) await replica.propose({ set: 'a', to: left });
    },
    startWriting: () => new Promise((resolve) => (writing = write(resolve))),
    stopWriting() {
      client.isWriting = false;
      return writing;
    },
    async fill() {
      const value = 'x'.repeat(500_000);
      for (let written = 0; written < size(80, 8); written += 8)
        await Promise.all(
          Array.from({ length: 8 }, (_, at) => replica.propose({ set: `${written + at}`, to: value })),
        );
    },
    async gap() {
      const { node } = await replica.status();
      const gaps = (node?.strain.heartbeatGaps ?? []).map((share) => share * timeoutMs);
      return { longestMs: Math.max(0, ...gaps), lastIndex: node?.lastLogIndex ?? 0 };
    },
    end(how) {
      ending = how;
      if (how === 'throw') setImmediate(fail);
      else void replica.stop().then(() => process.exit());
    },
  } satisfies Calls);
  await replica.lead(async ({ signal }) => {
    reportJob('leads');
    await once(signal, 'abort');
    if (ending !== 'windUp') return;
    await setTimeout(size(1_500, 100));
    reportJob('ended');
  });
}

function fail(): never {
  reportJob('ended');
  throw new Error(failure);
}

function reportJob(type: JobReport['type']): void {
  sendReport<JobReport>({ type, atMs: sharedNowMs() });
}

async function measure(): Promise<void> {
  if (process.env['ONLY'] !== 'ends') {
    await measureElections();
    await withGroup({ electionTimeoutMs: timeoutMs, heartbeatMs }, measureClients);
  }
  await withGroup({ electionTimeoutMs: 500 }, measureJobGaps);
}

async function measureElections(): Promise<void> {
  printHeader('Election latency with threads vs. processes: three nodes, T = 150');
  const cluster = { nodes: 3, electionTimeoutMs: timeoutMs, seed: 1 };
  const processes = { ...cluster, placement: 'processes' } as const;
  const elections = size(100, 2);
  const result = await runExperiment('bench', [
    { name: 'threads', elections, cluster },
    { name: 'processes', elections, cluster: processes, fault: 'kill' },
    {
      name: 'processes, exit notice',
      elections,
      cluster: { ...processes, rules: { exitNotice: true } },
      fault: 'kill',
    },
  ]);
  printReport(result);
  const [threads = 0, killed = 0, noticed = 0] = result.cells.map(
    ({ summary }) => (summary.quietMs ?? summary.electedMs)?.p50 ?? Number.NaN,
  );
  checkTarget('p50 latency added by killing a process instead of a thread', killed - threads, '≤', 3, 'ms');
  checkTarget('p50 latency for a killed process with exit notice', noticed, '≤', 25, 'ms');
}

async function withGroup(
  timing: Partial<ReplicaOptions>,
  use: (group: Group) => Promise<void>,
): Promise<void> {
  const authority = await makeAuthority('bench', 365);
  const credentials = await Promise.all(
    ids.map((id) => makeCredentials(authority, { group: 'bench', id, days: 365 })),
  );
  const stateMachine = new URL('../../src/machine/map.js', import.meta.url).href;
  await using group = await ReplicaGroup.start<Calls>(ids, (options) => {
    const tls = credentials[ids.indexOf(options.id)];
    const args = [
      'replica',
      JSON.stringify({ ...options, ...timing, tls, stateMachine }),
      ...process.argv.slice(2),
    ];
    let errors = '';
    const child = new ForkedReplica<Calls, JobReport>(import.meta.url, args, {
      onErrorLine: (line) => (errors += `${line}\n`),
    });
    child.onEnd(() => errors.includes(failure) || process.stderr.write(errors));
    return child;
  });
  await group.firstJob();
  await use(group);
}

async function measureClients(group: Group): Promise<void> {
  // Collect the gaps between a client's consecutive writes, separately for those that span a leadership
  // transfer.
  const transfers: number[] = [];
  const others: number[] = [];
  for (let round = 0; round < size(20, 2); round += 1) {
    const { leader } = group;
    const client = group.process(ids.find((id) => id !== leader) ?? '');
    // Warm up the JIT compiler, since a real service has been running for a while by the time it is replaced.
    for (const id of ids) await group.process(id).call('warmUp');
    await client.call('startWriting');
    await group.process(leader).call('end', 'stop');
    await group.process(leader).ends();
    await setTimeout(timeoutMs);
    const written = await client.call('stopWriting');
    for (const [at, { atMs, term }] of written.slice(1).entries()) {
      const before = written[at] as Written;
      (term === before.term ? others : transfers).push(atMs - before.atMs);
    }
    await group.start(leader);
  }
  // Print ordinary writes for comparison: on a busy machine they can take as long as a transfer.
  for (const [name, waits] of Object.entries({
    'ordinary writes': others,
    'leadership transfers': transfers,
  })) {
    const { count, p50, p90, max } = summarize(waits);
    console.log(
      `${count} ${name}: p50 ${figure(p50)}, p90 ${figure(p90)}, max ${figure(max)} ms between replies`,
    );
  }
  checkTarget(
    'p50 gap between client replies across a leadership transfer',
    median(transfers),
    '≤',
    10,
    'ms',
  );

  const [behind = '', other = ''] = ids.filter((id) => id !== group.leader);
  const gapAt = (id: string): ReturnType<Calls['gap']> => group.process(id).call('gap');
  await group.process(behind).kill();
  await group.process(group.leader).call('fill');
  await gapAt(other);
  await group.start(behind);
  const end = await gapAt(other);
  let longestMs = end.longestMs;
  for (;;) {
    const [mine, theirs] = await Promise.all([gapAt(behind), gapAt(other)]);
    longestMs = Math.max(longestMs, mine.longestMs, theirs.longestMs);
    if (mine.lastIndex >= end.lastIndex) break;
  }
  const lateMs = Math.max(0, longestMs - heartbeatMs);
  checkTarget('max heartbeat delay while a follower catches up on 40 MB', lateMs, '≤', timeoutMs / 3, 'ms');
}

async function measureJobGaps(group: Group): Promise<void> {
  printHeader('Gap between the jobs of successive leaders: three replicas, T = 500');
  const planned = await endLeaders(group, 'windUp', size(10, 1));
  checkTarget(
    'jobs that started before the previous job had shut down',
    planned.filter((ms) => ms < 0).length,
    '≤',
    0,
    '',
  );
  checkTarget('max gap after a graceful shutdown', Math.max(...planned), '≤', 50, 'ms');
  const failed = await endLeaders(group, 'throw', size(20, 1));
  checkTarget('p50 gap after an uncaught error', median(failed), '≤', 30, 'ms');
}

/** Returns the gaps between the end of one leader's job and the start of the next leader's job, in ms. */
async function endLeaders(group: Group, how: 'windUp' | 'throw', rounds: number): Promise<number[]> {
  const gapsMs: number[] = [];
  while (gapsMs.length < rounds) {
    for (const id of ids) await group.process(id).call('warmUp');
    // A replica refuses to vote for one election timeout after it starts.
    await setTimeout(size(500, 0));
    const { leader } = group;
    const child = group.process(leader);
    let endedMs: number | undefined;
    child.onReport(({ type, atMs }) => {
      if (type === 'ended') endedMs = atMs;
    });
    const [beganMs] = await Promise.all([group.nextJob(), child.call('end', how), child.ends()]);
    // On a busy machine, the replica may already have lost leadership, and then has no job to end.
    if (endedMs !== undefined) gapsMs.push(beganMs - endedMs);
    await group.start(leader);
  }
  const { p50, p90, max } = summarize(gapsMs);
  console.log(
    `${how === 'windUp' ? 'Graceful shutdown' : 'Uncaught error'}, ${rounds} times: p50 ${figure(p50)}, p90 ${figure(p90)}, max ${figure(max)} ms`,
  );
  return gapsMs;
}
