/**
 * The cluster simulator, behind a cluster's `engine: 'simulation'`. It runs the real supervisor, nodes and state
 * machines on virtual threads. The main functions here take the place of the entry points in `workers/`.
 */
import { runActor } from '../../runtime/actor/port-host.js';
import { createBurdens } from '../../runtime/actor/burdens/burdens.js';
import type { NodeInit } from '../../runtime/actor/node-ports.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import { openVoteLog } from '../../runtime/actor/vote-log.js';
import { startTimeoutMs } from '../../base/limits.js';
import { createInstance, type MachineClass } from '../../runtime/machine/load-class.js';
import type { MachineInit } from '../../runtime/machine/machine-worker.js';
import { serveMachine } from '../../runtime/machine/serve-machine.js';
import { isThenable } from '../../runtime/machine/state-machine-host.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import type { NodeId } from '../../raft/brands.js';
import { invariant } from '../../raft/invariant.js';
import { longestTimeout } from '../../raft/options.js';
import { openMemoryStore } from '../../runtime/storage/memory-store.js';
import { ownerOf, type Store } from '../../runtime/storage/store.js';
import type { Engine } from '../engine.js';
import type { SupervisorInit } from '../supervisor-api.js';
import { runSupervisor } from '../supervisor/supervisor.js';
import { Audit } from './audit/audit.js';
import { machineLoader } from './import-machine.js';
import { pace } from './pace.js';
import { Scheduler } from './scheduler.js';
import { momentMs, SpinGuard } from './spin-guard.js';
import { VirtualThread, type Mains } from './thread.js';

/** A call without `timeoutMs` rejects after this much virtual time, or this many election timeouts if that is longer. */
const callLimit = { ms: 60_000, timeouts: 200 };
/** How much real time an asynchronous method of a state machine gets before virtual time goes on, in ms. */
const maxPauseMs = 1_000;
/** A flush of the simulated disk takes two such times, in ms. The write is durable after the first. */
const halfFlushMs = [0.1, 0.4] as const;

/** Reads the status of each node's latest incarnation. */
type StatusReaders = Map<NodeId, () => NodeStatus | null>;

/** Creates the engine of one cluster. A state machine that fails to load makes each node fail to start. */
export async function createSimulation(options: ResolvedClusterOptions): Promise<Engine> {
  const { seed, stateMachine, stateMachineTimeoutMs } = options;
  const scheduler = new Scheduler(seed, Math.min(maxPauseMs, stateMachineTimeoutMs));
  const freeze: Engine['freeze'] = (work) => scheduler.freeze(work);
  const load =
    stateMachine === null ? null : machineLoader(stateMachine, startTimeoutMs(stateMachineTimeoutMs), freeze);
  const Class = await load?.().catch(() => {});
  const audit = options.audit && Class ? new Audit(Class, options, freeze) : undefined;

  const statuses: StatusReaders = new Map();
  const node = (init: NodeInit, thread: VirtualThread): Promise<void> =>
    runNode(init, thread, statuses, (store) =>
      options.store === 'disk' ? withFlushes(store, thread, scheduler) : store,
    );
  let hasWarned = false;
  const onLate = (): void => {
    if (!hasWarned)
      process.emitWarning(
        `A method of the state machine took more than ${Math.min(maxPauseMs, stateMachineTimeoutMs)} ms of real ` +
          `time, so virtual time went on without it, and seed ${seed} may not repeat this run`,
        'ElectorateWarning',
      );
    hasWarned = true;
  };
  const mains: Mains = {
    async supervisor(init: SupervisorInit, thread) {
      const closed = new Promise((resolve) => init.controlPort.once('close', resolve));
      await runSupervisor(init, thread);
      await closed;
    },
    node,
    cachedNode: node,
    async stateMachine({ port }: MachineInit, thread) {
      const Machine = (await load?.()) as MachineClass;
      const instance = createInstance(Machine);
      if (audit) audit.Machine = Machine;
      serveMachine(port, inVirtualTime(instance, thread, scheduler, onLate), audit?.see);
      await new Promise((resolve) => port.once('close', resolve));
    },
  };
  const platform = new VirtualThread(scheduler, mains);
  const spinGuard = new SpinGuard(platform);
  platform.defer = (send) => spinGuard.defer(send);
  let isPaced = false;
  const engine: Engine = {
    platform,
    audit,
    timeoutMs: Math.max(callLimit.ms, callLimit.timeouts * longestTimeout(options)),
    origin: `\nThe cluster ran in virtual time with seed ${seed}.`,
    pace(speed) {
      const cancel = pace(scheduler, platform, speed);
      isPaced = true;
      return () => {
        cancel();
        isPaced = false;
      };
    },
    during(call, request) {
      const startMs = scheduler.nowMs;
      const release = isPaced ? undefined : scheduler.hold();
      return call.finally(async () => {
        if (scheduler.nowMs - startMs < momentMs) await spinGuard.count(request);
        release?.();
      });
    },
    retryPause: () => engine.during(Promise.resolve()),
    freeze,
    statusOf: (id) => statuses.get(id)?.() ?? null,
  };
  return engine;
}

function runNode(
  init: NodeInit,
  thread: VirtualThread,
  statuses: StatusReaders,
  wrap: (store: Store) => Store,
): Promise<void> {
  const gate = new Int32Array(init.hangGate);
  // The scheduler runs no task of a hung node, so the actor never gets to block the real thread on this gate.
  thread.isHung = () => gate[0] === 1;
  const pause = (): Promise<void> => new Promise((resolve) => thread.soon(resolve));
  return runActor(init, {
    loop: thread,
    platform: thread,
    exposeStatus: (read) => statuses.set(init.id, () => (thread.state() === 'running' ? read() : null)),
    monitorGc: () => ({ overlapMs: () => 0, close: () => {} }),
    openVoteLog: () => openVoteLog(init, ''),
    openStore({ store, group, id }) {
      invariant(store.kind === 'memory', 'a simulated cluster has no data folder');
      return wrap(openMemoryStore(store.journal, ownerOf(group, id), pause));
    },
    createBurdens: (deps) => Promise.resolve(createBurdens(deps, (_, untilMs) => thread.block(untilMs))),
  });
}

/** Makes a memory store behave like a disk. A node that crashes during a flush may or may not lose that write. */
function withFlushes(store: Store, thread: VirtualThread, scheduler: Scheduler): Store {
  const halfFlush = (): Promise<void> =>
    new Promise((resolve) => thread.at(thread.nowMs() + scheduler.draw(halfFlushMs), resolve));
  let last: Promise<unknown> = Promise.resolve();
  const flush = (write: () => Promise<void>): Promise<void> => {
    const flushed = last.then(halfFlush).then(write).then(halfFlush);
    last = flushed.catch(() => {});
    return flushed;
  };
  return {
    ...store,
    write: (batch) => flush(() => store.write(batch)),
    saveSnapshot: (snapshot, parts) => flush(() => store.saveSnapshot(snapshot, parts)),
  };
}

/**
 * Stops virtual time while an asynchronous method runs, because it may wait for real timers or I/O. Its caller then
 * continues in a task of the thread, and so never after a crash.
 */
function inVirtualTime(
  instance: InstanceType<MachineClass>,
  thread: VirtualThread,
  scheduler: Scheduler,
  onLate: () => void,
): InstanceType<MachineClass> {
  const settled = (result: unknown): unknown => {
    if (!isThenable(result)) return result;
    const resume = scheduler.pause();
    return Promise.resolve(result).finally(
      () =>
        new Promise<void>((resolve) => {
          thread.next(resolve);
          if (!resume()) onLate();
        }),
    );
  };
  return {
    apply: (command) => settled(instance.apply(command)),
    snapshot: () => settled(instance.snapshot()) as ReturnType<typeof instance.snapshot>,
    restore: (snapshot) => settled(instance.restore(snapshot)),
    ...(instance.query && { query: (query) => settled(instance.query?.(query)) }),
  };
}
