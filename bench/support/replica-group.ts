/** The replica processes of a benchmark, with their ports and their temporary folder. */
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Loopback } from '../../src/lab/systems/loopback.js';
import type { Callable, ForkedReplica } from './replica-process.js';

/** A replica's job has begun or ended, on the clock that all processes share. */
export interface JobReport {
  readonly type: 'leads' | 'ended';
  readonly atMs: number;
}

type Member<Calls extends Callable<Calls>> = ForkedReplica<Calls, JobReport>;
type Fork<Calls extends Callable<Calls>> = (options: ReplicaOptions, folder: string) => Member<Calls>;

export class ReplicaGroup<Calls extends Callable<Calls>> implements AsyncDisposable {
  readonly folder: string;
  /** The replica whose job began last. */
  leader = '';
  readonly #members: Readonly<Record<string, string>>;
  readonly #fork: Fork<Calls>;
  readonly #processes = new Map<string, Member<Calls>>();
  readonly #events = new EventEmitter();

  private constructor(folder: string, members: Readonly<Record<string, string>>, fork: Fork<Calls>) {
    this.folder = folder;
    this.#members = members;
    this.#fork = fork;
  }

  /** Starts a process for each id with `fork`, and resolves when all are ready. */
  static async start<Calls extends Callable<Calls>>(
    ids: readonly string[],
    fork: Fork<Calls>,
  ): Promise<ReplicaGroup<Calls>> {
    using loopback = new Loopback();
    const members: Record<string, string> = {};
    for (const id of ids) members[id] = `127.0.0.1:${await loopback.freePort()}`;
    const group = new ReplicaGroup(await mkdtemp(join(tmpdir(), 'electorate-bench-')), members, fork);
    try {
      await Promise.all(ids.map((id) => group.start(id)));
      return group;
    } catch (error) {
      await group[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Starts a replica whose last process has ended, and resolves when it is ready. */
  async start(id: string): Promise<void> {
    const options = { id, group: 'bench', members: this.#members, dataDir: join(this.folder, id) };
    const member = this.#fork(options, this.folder);
    this.#processes.set(id, member);
    member.onReport(({ type, atMs }) => {
      if (type !== 'leads') return;
      this.leader = id;
      this.#events.emit('leads', atMs);
    });
    await member.ready();
  }

  /** The latest process of a replica. */
  process(id: string): Member<Calls> {
    const member = this.#processes.get(id);
    if (member === undefined) throw new Error(`There is no replica "${id}"`);
    return member;
  }

  /** Resolves with the time at which the next job begins. */
  async nextJob(signal?: AbortSignal): Promise<number> {
    return (await once(this.#events, 'leads', { signal }))[0] as number;
  }

  /** Resolves when the first job has begun. */
  async firstJob(): Promise<void> {
    if (this.leader === '') await this.nextJob();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#processes.values()].map((member) => member.kill()));
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
