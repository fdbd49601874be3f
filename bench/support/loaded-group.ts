/** The processes of one system, each in a session of its own, and the client that writes to them. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../src/base/errors.js';
import { exactCpuMsOfTree } from '../../src/base/process/process-tree.js';
import { electorateFor } from '../../src/lab/systems/electorate.js';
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

/**
 * The client writes through the members in turn, at a fixed rate. Writes overlap, because one that etcd has
 * forwarded to a dead leader hangs until its timeout.
 */
export const client = { everyMs: 50, timeoutMs: 5_000 } as const;

/**
 * Returns the replicas of a built checkout as a system.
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
      const authority = isDeployed ? await makeAuthority('bench', 1) : null;
      const run: typeof tools.run = async (id, program, args) => {
        const [port = '', options = '', command = ''] = args.slice(-3);
        const tls = authority && (await makeCredentials(authority, { group: 'bench', id, days: 1 }));
        const changed = { ...JSON.parse(options), stateMachine, tls: tls ?? undefined };
        await tools.run(id, program, [member, port, JSON.stringify(changed), command]);
      };
      return await system.start(settings, { ...tools, run });
    },
  };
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

  /** Returns the number of jobs or terms that have begun, or NaN if a member does not reply. */
  async leaderships(): Promise<number> {
    const count = await this.#call(
      this.#processes.signal,
      async (members, signal) => await members.leaderships?.(signal),
    );
    return Number(count ?? Number.NaN);
  }

  /** Returns the CPU time that a member has used so far, in ms. */
  cpuMs(id: string): number {
    const pid = this.#processes.pidOf(id);
    return (pid === null ? null : exactCpuMsOfTree(pid)) ?? Number.NaN;
  }

  async kill(id: string): Promise<void> {
    await this.#processes.send(id, 'SIGKILL');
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
