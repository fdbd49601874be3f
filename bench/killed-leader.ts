/**
 * Measures the time from SIGKILL of a leading replica until the next one works, on one machine with the default
 * options. A group with exit sockets and a group without them take turns. Each leader appends its term to a
 * shared file every millisecond, so a term that goes down in that file shows two leaders at once.
 *
 *   node dist/bench/killed-leader.js [KILLS] [MEMBERS...]
 */
import { fork, type ChildProcess } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { openSync, readFileSync, writeSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { measureWarmNodes } from '../src/supervision/measured.js';
import { sharedNowMs } from '../src/base/clock.js';
import type { ReplicaOptions } from '../src/replica/options.js';
import { checkTarget, figure, printHeader, size } from './support/harness.js';

measureWarmNodes();

/** The group without exit sockets takes one turn in this many, because its results vary little. */
const slowTurns = 10;

class Group implements AsyncDisposable {
  readonly tookMs: number[] = [];
  readonly #folder: string;
  readonly #members: Readonly<Record<string, string>>;
  readonly #exitNotice: boolean;
  readonly #children = new Map<string, ChildProcess>();
  readonly #events = new EventEmitter();
  #leader = '';

  constructor(folder: string, ports: readonly number[], exitNotice: boolean) {
    this.#folder = folder;
    this.#members = Object.fromEntries(ports.map((port, at) => [`n${at + 1}`, `127.0.0.1:${port}`]));
    this.#exitNotice = exitNotice;
  }

  /** The number of times that a leader worked after the leader of a later term had. */
  get overlaps(): number {
    const terms = readFileSync(join(this.#folder, 'work'), 'utf8').trim().split('\n').map(Number);
    return terms.filter((term, at) => term < (terms[at - 1] ?? 0)).length;
  }

  async start(): Promise<void> {
    await Promise.all([
      once(this.#events, 'leads'),
      ...Object.keys(this.#members).map((id) => this.#start(id)),
    ]);
  }

  async killLeader(): Promise<void> {
    // Let the restarted replica connect, and kill at a varying point between two heartbeats.
    await setTimeout(500 + ((this.tookMs.length * 37) % 100));
    const id = this.#leader;
    const child = this.#children.get(id) as ChildProcess;
    const ended = Promise.all([once(this.#events, 'leads'), once(child, 'exit')]);
    const killedMs = sharedNowMs();
    child.kill('SIGKILL');
    const [[beganMs]] = await ended;
    this.tookMs.push((beganMs as number) - killedMs);
    await this.#start(id);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const running = [...this.#children.values()].filter((child) => child.kill('SIGKILL'));
    await Promise.all(running.map((child) => once(child, 'exit')));
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #start(id: string): Promise<void> {
    const options: ReplicaOptions = {
      id,
      group: 'bench',
      members: this.#members,
      dataDir: join(this.#folder, id),
      rules: { exitNotice: this.#exitNotice },
    };
    const child = fork(fileURLToPath(import.meta.url), [
      'replica',
      JSON.stringify(options),
      join(this.#folder, 'work'),
    ]);
    this.#children.set(id, child);
    child.on('message', (beganMs) => {
      if (typeof beganMs !== 'number') return;
      this.#leader = id;
      this.#events.emit('leads', beganMs);
    });
    await once(child, 'message');
  }
}

if (process.argv[2] === 'replica') await serve(JSON.parse(process.argv[3] ?? ''), process.argv[4] ?? '');
else {
  const [kills = size(500, 1), ...sizes] = process.argv.slice(2).map(Number).filter(Number.isInteger);
  printHeader("From SIGKILL of the leader to the next replica's work, with the default options");
  for (const members of sizes.length > 0 ? sizes : [3]) await measure(members, kills);
}

/** Runs one replica in a child process. */
async function serve(options: ReplicaOptions, workFile: string): Promise<void> {
  const { Replica } = await import('../src/replica/replica.js');
  const work = openSync(workFile, 'a');
  process.once('disconnect', () => process.exit());
  const replica = await Replica.start(options);
  const leading = replica.lead(async ({ term, signal }) => {
    process.send?.(sharedNowMs());
    while (!signal.aborted) {
      writeSync(work, `${term}\n`);
      await setTimeout(1);
    }
  });
  await replica.waitForLeader();
  process.send?.('ready');
  await leading;
}

async function measure(members: number, kills: number): Promise<void> {
  const { summarize } = await import('../src/lab/result/statistics.js');
  const create = async (exitNotice: boolean): Promise<Group> => {
    // Stay below the ephemeral port range.
    const firstPort = 20_000 + (process.pid % 12_000) + (exitNotice ? 0 : members);
    const ports = Array.from({ length: members }, (_, at) => firstPort + at);
    return new Group(await mkdtemp(join(tmpdir(), 'electorate-bench-')), ports, exitNotice);
  };
  await using fast = await create(true);
  await using slow = await create(false);
  for (const group of [fast, slow]) await group.start();
  for (let turn = 0; turn < kills; turn += 1) {
    await fast.killLeader();
    if (turn % slowTurns === 0) await slow.killLeader();
  }
  for (const [name, { tookMs }] of Object.entries({ 'exit sockets': fast, 'timeout only': slow })) {
    const { count, p50, p90, max } = summarize(tookMs);
    console.log(
      `${members} members, ${name}, ${count} kills: p50 ${figure(p50)}, p90 ${figure(p90)}, max ${figure(max)} ms`,
    );
  }
  checkTarget('overlaps of two leaders', fast.overlaps + slow.overlaps, '≤', 0, '');
  if (members === 3) checkTarget('p50 failover with exit sockets', summarize(fast.tookMs).p50, '≤', 35, 'ms');
}
