/**
 * Finds the CPU load at which five replicas, and five etcd members, stop committing writes. Both groups run
 * at the same time, with the same timeouts, beside a rising number of busy loops.
 *
 *     node dist/bench/replicas/starved-replicas.js [--only running|starting] [--election-timeout 150] [LOOPS...]
 *
 * Linux shares the CPU between sessions first if autogroups are on, and then between their threads. Every
 * member and every loop therefore gets a session of its own, from `setsid`. Loops in one session would count as one.
 *
 * `running` loads groups that have just started, and groups that first served writes for 30 s without load, so that V8
 * has compiled the replicas' code. A client sends each group 200 writes in 10 s, and abandons a write after 5 s. Each
 * new term up to the last commit is an attempt to elect another leader. Then the leader is killed. The last line says
 * `reached` if the replicas commit even one write before the kill and one after it. `starting` starts the groups under
 * the load.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/base/errors.js';
import { maxBurners } from '../../src/base/limits.js';
import { checkValue, refuseOption } from '../../src/base/options/option-table.js';
import { electorateFor } from '../../src/lab/systems/electorate.js';
import { etcd } from '../../src/lab/systems/etcd.js';
import { GroupObserver } from '../../src/lab/systems/group-observer.js';
import { scoped } from '../../src/lab/systems/scoped.js';
import { Loopback } from '../../src/lab/systems/loopback.js';
import { Processes } from '../../src/lab/systems/processes.js';
import type { System, SystemGroup } from '../../src/lab/systems/system.js';
import { figure, isSmoke, printHeader, size } from '../support/harness.js';

const ids = Array.from({ length: size(5, 3) }, (_, at) => `n${at + 1}`);
/** How long the client writes to a running group. */
const writingMs = size(10_000, 500);
/** A running group is measured just after its start, and after this much use, in which V8 compiles its code. */
const warmUpMs = size(30_000, 100);
/** A group has stopped making progress if its first write takes longer than this. */
const limitsMs = { failover: 20_000, start: 80_000 };
/**
 * The client writes through the members in turn, at a fixed rate. Writes overlap, because one that etcd has
 * forwarded to a dead leader hangs until its timeout.
 */
const client = { everyMs: 50, timeoutMs: 5_000 };
const never = new AbortController().signal;

/** One system's processes, and the client that writes to them. */
class Group implements AsyncDisposable {
  readonly system: System;
  readonly #loopback = new Loopback();
  readonly #processes: Processes;
  #members: SystemGroup | null = null;

  constructor(system: System) {
    this.system = system;
    this.#processes = new Processes(system.name, never);
  }

  /** Resolves when the helper process is up, so that its start is not measured. */
  ready(): Promise<void> {
    return this.#processes.ready();
  }

  async start(): Promise<void> {
    this.#members = await this.system.start(settings, {
      folder: this.#processes.folder,
      freePort: () => this.#loopback.freePort(),
      run: (name, program, args, env = {}) =>
        this.#processes.run(name, { program: 'setsid', args: [program, ...args], env }),
      post: (...request) => this.#loopback.post(...request),
    });
  }

  async settle(): Promise<void> {
    const observer = new GroupObserver(this.#members as SystemGroup);
    await scoped(this.#processes.signal, (signal) => observer.settle(ids, 500, signal), limitsMs.start);
  }

  /** Kills the leader, or the first member if none leads, and returns the survivors. */
  async killLeader(): Promise<string[]> {
    const leads = (id: string): Promise<unknown> =>
      this.#call(this.#processes.signal, (members, signal) => members.leads(id, signal));
    const at = Math.max(0, (await Promise.all(ids.map(leads))).indexOf(true));
    await this.#processes.send(ids[at] as string, 'SIGKILL');
    return ids.toSpliced(at, 1);
  }

  /** Writes through these members for `forMs`, or until `count` writes are committed. */
  async write(through: readonly string[], forMs: number, count = Infinity): Promise<Write[]> {
    const writes: Write[] = [];
    const beganMs = performance.now();
    const writeOnce = async (id: string, over: AbortSignal): Promise<void> => {
      const reply = await this.#call(over, (members, signal) => members.write(id, signal));
      if (reply !== null) writes.push({ atMs: performance.now() - beganMs, term: termOf(reply) });
    };
    const run = async (over: AbortSignal): Promise<void> => {
      for (let turn = 0; writes.length < count; turn += 1) {
        // The turn that is due at the very end can begin just before the time limit.
        if (turn * client.everyMs < forMs) void writeOnce(through[turn % through.length] as string, over);
        const dueMs = beganMs + (turn + 1) * client.everyMs;
        await sleep(Math.max(0, dueMs - performance.now()), undefined, { signal: over });
      }
    };
    await scoped(this.#processes.signal, run, forMs).catch(() => {});
    // A member that exits, for example because its start timed out, is a result and not a failure.
    const { aborted, reason } = this.#processes.signal;
    if (aborted) console.log(messageOf(reason));
    return writes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#loopback[Symbol.dispose]();
    await this.#processes[Symbol.asyncDispose]();
  }

  #call(over: AbortSignal, call: (members: SystemGroup, signal: AbortSignal) => Promise<unknown>) {
    const members = this.#members as SystemGroup;
    return scoped(over, (signal) => call(members, signal), client.timeoutMs).catch(() => null);
  }
}

interface Write {
  readonly atMs: number;
  readonly term: number;
}

/** One line of the report. */
interface Row {
  readonly system: System;
  readonly text: string;
  readonly hasProgressed: boolean;
}

const { values, positionals } = parseArgs({
  options: { only: { type: 'string' }, 'election-timeout': { type: 'string' }, smoke: { type: 'boolean' } },
  allowPositionals: true,
});
if (![undefined, 'running', 'starting'].includes(values.only))
  refuseOption('only', values.only, 'to be running or starting');
const loads = positionals.length > 0 ? positionals.map(Number) : isSmoke ? [2] : [16, 32, 64, 96, 128];
for (const loops of loads) checkValue('loops', { type: 'count', min: 0, max: maxBurners }, loops);
const electionTimeoutMs = Number(values['election-timeout'] ?? size(150, 500));
checkValue('election-timeout', { type: 'count', min: 50, max: 5000 }, electionTimeoutMs);
const settings = { ids, electionTimeoutMs, heartbeatMs: Math.round(electionTimeoutMs / 5) };

printHeader(
  `Progress beside busy loops: ${ids.length} members, T = ${settings.electionTimeoutMs}, h = ${settings.heartbeatMs}`,
);
const systems = [electorateFor('bench')];
try {
  await etcd.describe(settings);
  systems.push(etcd);
} catch (error) {
  console.log(`Measuring without etcd: ${messageOf(error)}.`);
}
const behind = new Set<number>();
const situations: [name: string, words: string, measure: typeof starting][] = [
  ['running', 'has just started', (groups, loops) => running(groups, loops, 0)],
  [
    'running',
    `has been in use for ${warmUpMs / 1000} s`,
    (groups, loops) => running(groups, loops, warmUpMs),
  ],
  ['starting', 'is starting', starting],
];
for (const [name, words, measure] of situations) {
  if ((values.only ?? name) !== name) continue;
  console.log(`\nA group that ${words}`);
  for (const loops of loads) {
    const rows = await withGroups((groups) => measure(groups, loops));
    for (const { system, text } of rows)
      console.log(`${String(loops).padStart(4)} loops  ${system.name.padEnd(10)}  ${text}`);
    if (rows[0]?.hasProgressed === false && rows[1]?.hasProgressed === true) behind.add(loops);
  }
}
if (systems.includes(etcd)) {
  const verdict = behind.size === 0 ? 'reached' : 'MISSED ';
  const where = behind.size === 0 ? '' : `: not beside ${[...behind].join(', ')} loops`;
  console.log(`\n${verdict}  progress at every load at which etcd makes progress${where}`);
}

/** Starts the groups and uses them for `usedMs` on an idle machine, writes to them under load, and then kills their leaders. */
async function running(groups: readonly Group[], loops: number, usedMs: number): Promise<Row[]> {
  for (const group of groups) await group.start();
  const before = await Promise.all(
    groups.map(async (group) => {
      await group.settle();
      if (usedMs > 0) await group.write(ids, usedMs);
      return await group.write(ids, limitsMs.start, 1);
    }),
  );
  return await besideLoops(loops, groups, async (group, at) => {
    const writes = await group.write(ids, writingMs);
    const timesMs = [0, ...writes.map(({ atMs }) => atMs), writingMs];
    const waitMs = Math.max(...timesMs.slice(1).map((atMs, next) => atMs - (timesMs[next] as number)));
    const terms = Math.max(...writes.map(({ term }) => term)) - (before[at]?.[0]?.term ?? Number.NaN);
    const [first] = await group.write(await group.killLeader(), limitsMs.failover, 1);
    const steady =
      writes.length === 0
        ? `no write in ${writingMs / 1000} s`
        : `${writes.length} of ${writingMs / client.everyMs} writes, longest wait ${figure(waitMs)} ms, ${terms} new terms`;
    const text = `${steady}; after a kill, ${describeFirst(first, limitsMs.failover)}`;
    return { system: group.system, text, hasProgressed: writes.length > 0 && first !== undefined };
  });
}

/** Starts the groups with empty folders under load. */
async function starting(groups: readonly Group[], loops: number): Promise<Row[]> {
  return await besideLoops(loops, groups, async (group) => {
    await group.start();
    const [first] = await group.write(ids, limitsMs.start, 1);
    const text = describeFirst(first, limitsMs.start);
    return { system: group.system, text, hasProgressed: first !== undefined };
  });
}

async function withGroups(measure: (groups: readonly Group[]) => Promise<Row[]>): Promise<Row[]> {
  const groups = systems.map((system) => new Group(system));
  try {
    for (const group of groups) await group.ready();
    return await measure(groups);
  } finally {
    await Promise.all(groups.map((group) => group[Symbol.asyncDispose]()));
  }
}

/** Measures all groups at once while the loops run. */
async function besideLoops(
  loops: number,
  groups: readonly Group[],
  measure: (group: Group, at: number) => Promise<Row>,
): Promise<Row[]> {
  await using processes = new Processes('the busy loops', never);
  await processes.ready();
  const names = Array.from({ length: loops }, (_, at) => `loop${at}`);
  // A loop waits for a file, because the first ones would slow the start of the others. It ends with its
  // parent, even if that is killed.
  const script = 'until [ -e go ]; do kill -0 $PPID || exit; sleep 1; done; while kill -0 $PPID; do :; done';
  for (const name of names)
    await processes.run(name, { program: 'setsid', args: ['sh', '-c', script], env: {} });
  writeFileSync(join(processes.folder, 'go'), '');
  await sleep(1_000);
  return await Promise.all(groups.map(measure));
}

function describeFirst(first: Write | undefined, limitMs: number): string {
  return first === undefined ? `no write in ${limitMs / 1000} s` : `first write in ${figure(first.atMs)} ms`;
}

/** Reads the term from the reply to a write, of either system. */
function termOf(reply: unknown): number {
  const { term, header } = reply as { term?: number; header?: { raft_term: string } };
  return term ?? Number(header?.raft_term);
}
