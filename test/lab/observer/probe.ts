/**
 * The observer's preload for a command under test. It wraps public methods of `Cluster`, and writes one {@link Log} for
 * each cluster into the folder `OBSERVER_LOGS`. `OBSERVER_ENTRY` is the URL of the build's main entry point.
 */
import childProcess, { type ForkOptions } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import type { Cluster, ClusterEvent } from '../../../src/index.js';

/** A call of a method that injects a fault. */
export interface Injection {
  readonly method: string;
  readonly args: readonly unknown[];
  /** When the fault took effect if the method says so, and otherwise when it was called. */
  readonly atMs: number;
}

export interface Request {
  readonly sentMs: number;
  readonly doneMs: number;
}

/** A write of the client of `stress`. */
export interface ClientWrite {
  readonly sentMs: number;
  committedMs: number | null;
}

/** What happened to one cluster. All times are on the clock of `process.hrtime`, as those of events are. */
export interface Log {
  readonly events: ClusterEvent[];
  readonly injections: Injection[];
  readonly writes: Request[];
  readonly reads: Request[];
  readonly clientWrites: ClientWrite[];
  /** The first leader that the observer saw, which may have been elected before it could subscribe. */
  first: { readonly id: string; readonly term: number } | null;
}

type Method = (this: Cluster, ...args: unknown[]) => unknown;

const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;

if (isMainThread) {
  const { OBSERVER_ENTRY: entry = '', OBSERVER_LOGS: folder = '' } = process.env;
  const build = (await import(entry)) as { Cluster: typeof Cluster };
  watchClusters(build.Cluster.prototype as unknown as Record<string, Method>, folder);
  followForks();
}

function watchClusters(methods: Record<string, Method>, folder: string): void {
  const logs = new Map<Cluster, Log>();
  const wrap = (
    name: string,
    see: (cluster: Cluster, result: unknown, args: unknown[], calledMs: number) => void,
  ): void => {
    const original = methods[name] as Method;
    methods[name] = function (...args) {
      const calledMs = nowMs();
      const result = original.apply(this, args);
      // The caller handles a rejection, and a call that fails has injected or completed nothing.
      if (result instanceof Promise)
        result.then(
          (value) => see(this, value, args, calledMs),
          () => {},
        );
      else see(this, result, args, calledMs);
      return result;
    };
  };
  // Every measurement subscribes to its cluster as soon as that has started.
  wrap('subscribe', (cluster) => {
    if (logs.has(cluster)) return;
    const log: Log = { events: [], injections: [], writes: [], reads: [], clientWrites: [], first: null };
    logs.set(cluster, log);
    cluster.subscribe((event) => {
      if (event.type !== 'committed' && event.type !== 'written') log.events.push(event);
    });
    cluster.waitForLeader().then(
      (leader) => (log.first = leader),
      () => {},
    );
  });
  for (const method of [
    'crash',
    'hang',
    'isolate',
    'stallDisk',
    'shutDown',
    'removeNode',
    'transferLeadership',
  ]) {
    wrap(method, (cluster, result, args, calledMs) => {
      const { atMs = calledMs } = method === 'shutDown' ? {} : ((result ?? {}) as { atMs?: number });
      logs.get(cluster)?.injections.push({ method, args, atMs });
    });
  }
  for (const [method, kind] of [
    ['propose', 'writes'],
    ['read', 'reads'],
  ] as const)
    wrap(method, (cluster, _result, _args, sentMs) =>
      logs.get(cluster)?.[kind].push({ sentMs, doneMs: nowMs() }),
    );
  // The client of `stress` writes null. Its first write opens a session, before the measurement.
  const withSession = new Set<Cluster>();
  const propose = methods['propose'] as Method;
  methods['propose'] = function (...args) {
    const write: ClientWrite = { sentMs: nowMs(), committedMs: null };
    const reply = propose.apply(this, args) as Promise<unknown>;
    if (args[0] !== null) return reply;
    if (withSession.has(this)) logs.get(this)?.clientWrites.push(write);
    withSession.add(this);
    reply.then(
      () => (write.committedMs = nowMs()),
      (error: { code?: unknown }) => (write.committedMs = error.code === 'commandFailed' ? nowMs() : null),
    );
    return reply;
  };
  wrap('stop', (cluster) => {
    const name = `${String(process.hrtime.bigint()).padStart(24, '0')}.json`;
    writeFileSync(join(folder, name), JSON.stringify(logs.get(cluster)));
  });
}

/** A stress run has a process of its own, which inherits no preload. */
function followForks(): void {
  const { fork } = childProcess;
  const observed = (module: string, ...rest: unknown[]): unknown => {
    const args = rest.find((each) => Array.isArray(each)) ?? [];
    const options = (rest.find((each) => !Array.isArray(each)) ?? {}) as ForkOptions;
    return fork(module, args, {
      ...options,
      execArgv: [...(options.execArgv ?? []), '--import', import.meta.url],
    });
  };
  Object.assign(childProcess, { fork: observed });
  syncBuiltinESMExports();
}
