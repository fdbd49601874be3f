/** The processes of one system, each in a session of its own, and the client that writes to them. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../src/base/errors.js';
import { exactCpuMsOfTree } from '../../src/base/process/process-tree.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { electorateFor } from '../../src/lab/systems/electorate.js';
import { etcd } from '../../src/lab/systems/etcd.js';
import { GroupObserver } from '../../src/lab/systems/group-observer.js';
import { Loopback } from '../../src/lab/systems/loopback.js';
import { Processes } from '../../src/lab/systems/processes.js';
import { scoped } from '../../src/lab/systems/scoped.js';
import type { System, SystemGroup, SystemSettings } from '../../src/lab/systems/system.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import { libraryOf } from './harness.js';

/** A committed write. `atMs` counts from the client's first request. */
export interface Write {
  readonly atMs: number;
  readonly tookMs: number;
  readonly term: number;
}

/** How many jobs a group of replicas has begun, and whether one of them runs. */
export interface Jobs {
  readonly begun: number;
  readonly isRunning: boolean;
}

/**
 * The client writes through the members in turn, at a fixed rate. Writes overlap, because one that etcd has
 * forwarded to a dead leader hangs until its timeout.
 */
export const client = { everyMs: 25, timeoutMs: 5_000 } as const;

/**
 * Returns the replicas of a built checkout as a system. They keep the default rules, which the adapter changes.
 *
 * @param isDeployed Whether they use TLS and run a job, and warm up only as a service does.
 */
export function replicasOf(build: string, name: string, isDeployed: boolean): System {
  const system = electorateFor(isDeployed ? 'stress' : 'bench');
  const member = join(build, 'dist/workers/system-member.js');
  const stateMachine = libraryOf(build, 'electorate/map');
  return {
    ...system,
    name,
    async start(settings, tools) {
      const authority = isDeployed ? await makeAuthority('bench', 365) : null;
      const run: typeof tools.run = async (id, program, args) => {
        const [port = '', options = '', command = ''] = args.slice(-3);
        const tls = authority && (await makeCredentials(authority, { group: 'bench', id, days: 365 }));
        const changed = { ...JSON.parse(options), stateMachine, rules: undefined, tls: tls ?? undefined };
        await tools.run(id, program, [member, port, JSON.stringify(changed), command]);
      };
      return await system.start(settings, { ...tools, run });
    },
  };
}

/** Whether etcd can be measured. If not, this prints the reason. */
export async function hasEtcd(settings: SystemSettings): Promise<boolean> {
  try {
    await etcd.describe(settings);
    return true;
  } catch (error) {
    console.log(`Measuring without etcd: ${messageOf(error)}.`);
    return false;
  }
}

export class LoadedGroup implements AsyncDisposable {
  readonly system: System;
  readonly #settings: SystemSettings;
  readonly #loopback = new Loopback();
  readonly #processes: Processes;
  #members: SystemGroup | null = null;

  constructor(system: System, settings: SystemSettings) {
    this.system = system;
    this.#settings = settings;
    this.#processes = new Processes(system.name, new AbortController().signal);
  }

  get ids(): readonly string[] {
    return this.#settings.ids;
  }

  /** Resolves when the helper process is up, so that its start is not measured. */
  ready(): Promise<void> {
    return this.#processes.ready();
  }

  async start(): Promise<void> {
    this.#members = await this.system.start(this.#settings, {
      folder: this.#processes.folder,
      freePort: () => this.#loopback.freePort(),
      run: (name, program, args, env = {}) =>
        this.#processes.run(name, { program: 'setsid', args: [program, ...args], env }),
      post: (...request) => this.#loopback.post(...request),
    });
  }

  async settle(limitMs: number): Promise<void> {
    const observer = new GroupObserver(this.#members as SystemGroup);
    const { ids } = this.#settings;
    await scoped(this.#processes.signal, (signal) => observer.settle(ids, 500, signal), limitMs);
  }

  /** Returns the member that says that it leads, or null if none does. */
  async leader(): Promise<string | null> {
    const { ids } = this.#settings;
    const leads = (id: string): Promise<unknown> =>
      this.#call(this.#processes.signal, (members, signal) => members.leads(id, signal));
    return ids[(await Promise.all(ids.map(leads))).indexOf(true)] ?? null;
  }

  /** Returns null unless every member replies in time. */
  async jobs(limitMs: number): Promise<Jobs | null> {
    const ask = async (members: SystemGroup, signal: AbortSignal) => {
      // A job that begins between the two polls must be counted.
      const leads = await Promise.all(this.#settings.ids.map(async (id) => await members.leads(id, signal)));
      return { begun: Number(await members.leaderships?.(signal)), isRunning: leads.includes(true) };
    };
    const members = this.#members as SystemGroup;
    return await scoped(this.#processes.signal, (signal) => ask(members, signal), limitMs).catch(() => null);
  }

  /** Returns the CPU time that a member has used so far, in ms. */
  cpuMs(id: string): number {
    const pid = this.#processes.pidOf(id);
    return (pid === null ? null : exactCpuMsOfTree(pid)) ?? Number.NaN;
  }

  /** Suspends a member, and returns the time until another has committed a write, in ms, or at most `limitMs`. */
  async failOver(leader: string, limitMs: number): Promise<number> {
    const hungMs = await this.#processes.send(leader, 'SIGSTOP');
    // On a busy machine, the helper that sends the signal replies late.
    const lateMs = sharedNowMs() - hungMs;
    const survivors = this.#settings.ids.filter((id) => id !== leader);
    const [first] = await this.write(survivors, limitMs, 1);
    return Math.min(limitMs, lateMs + (first?.atMs ?? limitMs));
  }

  /** Writes through these members for `forMs`, or until `count` writes are committed. */
  async write(through: readonly string[], forMs: number, count: number = Infinity): Promise<Write[]> {
    const writes: Write[] = [];
    const beganMs = performance.now();
    const writeOnce = async (id: string, over: AbortSignal): Promise<void> => {
      const sentMs = performance.now();
      const reply = await this.#call(over, (members, signal) => members.write(id, signal));
      const nowMs = performance.now();
      if (reply !== null) writes.push({ atMs: nowMs - beganMs, tookMs: nowMs - sentMs, term: termOf(reply) });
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

/** Reads the term from the reply to a write, of either system. */
function termOf(reply: unknown): number {
  const { term, header } = reply as { term?: number; header?: { raft_term: string } };
  return term ?? Number(header?.raft_term);
}
