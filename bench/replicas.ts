/**
 * Benchmarks for nodes that communicate over a network. The first compares election latency between processes
 * and threads. The others use three replicas with mutual TLS, and measure the client outage during a
 * leadership transfer, the heartbeat delay while a follower catches up on 40 MB, and the gap between jobs
 * after a graceful shutdown or a failure. `ONLY=ends` runs only the last of these.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { measureWarmNodes } from '../src/supervision/measured.js';
import { sharedNowMs } from '../src/base/clock.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { median, summarize } from '../src/lab/result/statistics.js';
import { makeAuthority, makeCredentials } from '../src/network/certificates.js';
import type { ReplicaOptions } from '../src/replica/options.js';
import { Replica } from '../src/replica/replica.js';
import { checkTarget, printHeader, figure, size, printReport } from './support/harness.js';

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

/** A message from a child process: a notification, or the response to a command. */
type ChildMessage =
  | { readonly type: 'ready' | 'done' }
  | { readonly type: 'leads' | 'ended'; readonly atMs: number }
  | { readonly type: 'written'; readonly written: readonly Written[] }
  | { readonly type: 'gap'; readonly longestMs: number; readonly lastIndex: number };
type Command = 'warmUp' | 'write' | 'rest' | 'fill' | 'stop' | 'windUp' | 'throw' | 'gap';

/** Three replicas, each in its own process. */
interface Service {
  readonly children: ReadonlyMap<string, ChildProcess>;
  /** Emits `leads` with the replica ID and a timestamp whenever a replica starts leading. */
  readonly leaders: EventEmitter;
  readonly leader: () => string;
  readonly start: (id: string) => Promise<void>;
  /** Sends a command to a replica and resolves with its next message of the given type. */
  readonly request: (id: string, word: Command, type: ChildMessage['type']) => Promise<ChildMessage>;
}

if (process.argv[2] === 'replica') await serve(JSON.parse(process.argv[3] ?? '') as ReplicaOptions);
else await measure();

/** Runs one replica in a child process. */
async function serve(options: ReplicaOptions): Promise<void> {
  const replica = await Replica.start(options);
  const rests = new Set<'rest'>();
  const write = async (): Promise<void> => {
    // Send the records to the parent in one batch. A message per write would take CPU time from the replicas.
    const written: Written[] = [];
    while (!rests.delete('rest')) {
      const { term } = await replica.propose({ set: 'a', to: 0 });
      written.push({ atMs: sharedNowMs(), term });
      if (written.length === 50) sendToParent({ type: 'done' });
    }
    sendToParent({ type: 'written', written });
  };
  // The longest gap between heartbeats that this replica has received.
  let longestMs = 0;
  let shuttingDown = false;
  const take = async (request: Command): Promise<void> => {
    if (request === 'warmUp') {
      for (let left = size(1000, 10); left > 0; left -= 1) await replica.propose({ set: 'a', to: left });
      sendToParent({ type: 'done' });
    }
    if (request === 'write') await write();
    if (request === 'rest') rests.add(request);
    if (request === 'fill') {
      const value = 'x'.repeat(500_000);
      for (let written = 0; written < size(80, 8); written += 8)
        await Promise.all(
          Array.from({ length: 8 }, (_, at) => replica.propose({ set: `${written + at}`, to: value })),
        );
      sendToParent({ type: 'done' });
    }
    if (request === 'gap') {
      const { node } = await replica.status();
      const gaps = (node?.strain.heartbeatGaps ?? []).map((share) => share * timeoutMs);
      longestMs = Math.max(0, ...gaps);
      sendToParent({ type: 'gap', longestMs, lastIndex: node?.lastLogIndex ?? 0 });
    }
    if (request === 'throw')
      setImmediate(() => {
        sendToParent({ type: 'ended', atMs: sharedNowMs() });
        throw new Error(failure);
      });
    if (request === 'stop' || request === 'windUp') {
      shuttingDown = request === 'windUp';
      await replica.stop();
      process.exit();
    }
  };
  process.on('message', (request: Command) => void take(request));
  process.once('disconnect', () => process.exit());
  sendToParent({ type: 'ready' });
  await replica.lead(async ({ signal }) => {
    sendToParent({ type: 'leads', atMs: sharedNowMs() });
    await once(signal, 'abort');
    if (shuttingDown) await windUp();
  });
}

function sendToParent(childMessage: ChildMessage): void {
  process.send?.(childMessage);
}

async function windUp(): Promise<void> {
  await setTimeout(size(1_500, 100));
  sendToParent({ type: 'ended', atMs: sharedNowMs() });
}

async function measure(): Promise<void> {
  if (process.env['ONLY'] !== 'ends') {
    await measureElections();
    await withService({ electionTimeoutMs: timeoutMs, heartbeatMs }, measureClients);
  }
  await withService({ electionTimeoutMs: 500 }, measureJobGaps);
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

async function withService(
  timing: Partial<ReplicaOptions>,
  use: (service: Service) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-bench-'));
  // Stay below the ephemeral port range.
  const firstPort = 20_000 + (process.pid % 12_000);
  const members = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${firstPort + at}`]));
  const authority = await makeAuthority('bench', 1);
  const children = new Map<string, ChildProcess>();
  const leaders = new EventEmitter();
  let leader = '';
  leaders.on('leads', (id: string) => (leader = id));
  const start = async (id: string): Promise<void> => {
    const tls = await makeCredentials(authority, { group: 'bench', id, days: 1 });
    const options = {
      id,
      group: 'bench',
      members,
      tls,
      dataDir: join(folder, id),
      ...timing,
      stateMachine: new URL('../src/machine/map.js', import.meta.url).href,
    };
    const child = fork(
      fileURLToPath(import.meta.url),
      ['replica', JSON.stringify(options), ...process.argv.slice(2)],
      { stdio: ['ignore', 'inherit', 'pipe', 'ipc'] },
    );
    let errors = '';
    child.stderr?.on('data', (text) => (errors += text));
    child.once('close', () => errors.includes(failure) || process.stderr.write(errors));
    children.set(id, child);
    child.on('message', (childMessage: ChildMessage) => {
      if (childMessage.type === 'leads') leaders.emit('leads', id, childMessage.atMs);
    });
    await once(child, 'message');
  };
  const request = async (id: string, word: Command, type: ChildMessage['type']): Promise<ChildMessage> => {
    const child = children.get(id);
    if (child === undefined) throw new Error(`${id} is not running`);
    return await new Promise((resolve) => {
      const hear = (childMessage: ChildMessage): void => {
        if (childMessage.type !== type) return;
        child.off('message', hear);
        resolve(childMessage);
      };
      child.on('message', hear);
      child.send(word);
    });
  };
  try {
    const elected = once(leaders, 'leads');
    await Promise.all(ids.map(start));
    await elected;
    await use({ children, leaders, leader: () => leader, start, request });
  } finally {
    // Wait for the processes to exit, because the next group of replicas reuses their ports.
    await Promise.all(
      [...children.values()].filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit')),
    );
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function measureClients({ children, leader, start, request }: Service): Promise<void> {
  // Collect the gaps between a client's consecutive writes, separately for those that span a leadership
  // transfer.
  const transfers: number[] = [];
  const others: number[] = [];
  for (let round = 0; round < size(20, 2); round += 1) {
    const leading = leader();
    const client = ids.find((id) => id !== leading) ?? '';
    // Warm up the JIT compiler, since a real service has been running for a while by the time it is replaced.
    for (const id of ids) await request(id, 'warmUp', 'done');
    await request(client, 'write', 'done');
    const stopped = once(children.get(leading) as ChildProcess, 'exit');
    children.get(leading)?.send('stop');
    await stopped;
    await setTimeout(timeoutMs);
    const { written } = (await request(client, 'rest', 'written')) as Extract<
      ChildMessage,
      { type: 'written' }
    >;
    for (const [at, { atMs, term }] of written.slice(1).entries()) {
      const before = written[at] as Written;
      (term === before.term ? others : transfers).push(atMs - before.atMs);
    }
    await start(leading);
  }
  // Print ordinary writes for comparison: on a busy machine they can take as long as a transfer.
  for (const [name, waits] of Object.entries({
    'ordinary writes': others,
    'leadership transfers': transfers,
  })) {
    const { count, p50, p90, max } = summarize(waits);
    console.log(
      `${count} ${name}: p50 ${figure(p50)}, p90 ${figure(p90)}, max ${figure(max)} ms between responses`,
    );
  }
  checkTarget(
    'p50 gap between client responses across a leadership transfer',
    median(transfers),
    '≤',
    10,
    'ms',
  );

  const [behind = '', other = ''] = ids.filter((id) => id !== leader());
  const killed = once(children.get(behind) as ChildProcess, 'exit');
  children.get(behind)?.kill('SIGKILL');
  await killed;
  await request(leader(), 'fill', 'done');
  await request(other, 'gap', 'gap');
  await start(behind);
  const end = (await request(other, 'gap', 'gap')) as Extract<ChildMessage, { type: 'gap' }>;
  let longestMs = end.longestMs;
  for (;;) {
    const [mine, theirs] = (await Promise.all([
      request(behind, 'gap', 'gap'),
      request(other, 'gap', 'gap'),
    ])) as [Extract<ChildMessage, { type: 'gap' }>, Extract<ChildMessage, { type: 'gap' }>];
    longestMs = Math.max(longestMs, mine.longestMs, theirs.longestMs);
    if (mine.lastIndex >= end.lastIndex) break;
  }
  const lateMs = Math.max(0, longestMs - heartbeatMs);
  checkTarget('max heartbeat delay while a follower catches up on 40 MB', lateMs, '≤', timeoutMs / 3, 'ms');
}

async function measureJobGaps(service: Service): Promise<void> {
  printHeader('Gap between the jobs of successive leaders: three replicas, T = 500');
  const planned = await endLeaders(service, 'windUp', size(10, 1));
  checkTarget(
    'jobs that started before the previous job had shut down',
    planned.filter((ms) => ms < 0).length,
    '≤',
    0,
    '',
  );
  checkTarget('max gap after a graceful shutdown', Math.max(...planned), '≤', 50, 'ms');
  const failed = await endLeaders(service, 'throw', size(20, 1));
  checkTarget('p50 gap after an uncaught error', median(failed), '≤', 30, 'ms');
}

/** Returns the gaps between the end of one leader's job and the start of the next leader's job, in ms. */
async function endLeaders(
  { children, leaders, leader, start, request }: Service,
  how: 'windUp' | 'throw',
  rounds: number,
): Promise<number[]> {
  const gapsMs: number[] = [];
  while (gapsMs.length < rounds) {
    for (const id of ids) await request(id, 'warmUp', 'done');
    // A replica refuses to vote for one election timeout after it starts.
    await setTimeout(size(500, 0));
    const leading = leader();
    const next = once(leaders, 'leads');
    const closed = once(children.get(leading) as ChildProcess, 'close').then(() => null);
    const ended = await Promise.race([request(leading, how, 'ended'), closed]);
    const [, beganMs] = (await next) as [string, number];
    // On a busy machine, the replica may already have lost leadership, and then has no job to end.
    if (ended?.type === 'ended') gapsMs.push(beganMs - ended.atMs);
    await closed;
    await start(leading);
  }
  const { p50, p90, max } = summarize(gapsMs);
  console.log(
    `${how === 'windUp' ? 'Graceful shutdown' : 'Uncaught error'}, ${rounds} times: p50 ${figure(p50)}, p90 ${figure(p90)}, max ${figure(max)} ms`,
  );
  return gapsMs;
}
