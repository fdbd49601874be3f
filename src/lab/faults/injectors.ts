/** Injects the faults of `model/faults.ts` into a leader, on threads and in the simulation. */
import { heldSleep } from '../../base/time/held-timers.js';
import { realImmediate } from '../../base/time/real-timers.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { timeLimit } from '../../base/pending-calls.js';
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import { Commands } from '../client/commands.js';
import type { Direction } from '../../runtime/supervision/events.js';
import { ElectorateError } from '../../base/errors.js';
import type { NodeId } from '../../raft/brands.js';
import { configurationInForce } from '../../raft/log.js';
import type { World } from '../core-simulator/world.js';
import type { InjectedSettings } from './injected-settings.js';
import type { FaultName } from '../model/faults.js';
import { simulateShutdown, simulateTransfer } from './simulated-transfer.js';
import { electionLimitMs } from '../watch/waiting.js';

interface Injector {
  /**
   * Injects the fault into a running cluster, and resolves once it has taken effect. Null for `start`, which
   * needs a new cluster instead.
   */
  readonly inject: ((victim: FaultTarget) => Promise<InjectedFault>) | null;
  /**
   * Injects the fault in virtual time. If it needs time to pass, it advances `running`, which is the world or
   * the clients that drive it. The election counts from the time that it returns, or else from its end.
   */
  readonly simulate: ((world: World, leader: NodeId, running: Pick<World, 'run'>) => number | void) | null;
}

interface FaultTarget {
  readonly cluster: Cluster;
  readonly leader: NodeId;
  /** What was injected into the cluster before the fault. Undoing the fault restores it. */
  readonly settings: InjectedSettings;
  /** Supplies the writes of a fault that needs some. */
  readonly commands: Commands;
}

interface InjectedFault {
  /** When the fault took effect, on the shared clock. */
  readonly atMs: number;
  /** Undoes this fault and no other. Resolves when the node participates again. */
  end(): Promise<void>;
}

const crash: Injector = {
  inject: async ({ cluster, leader }) => {
    // The calls arrive in order. Waiting for the first would shift the crash against the heartbeats.
    const [, { atMs }] = await Promise.all([keepThread(cluster, leader), cluster.crash(leader)]);
    return { atMs, end: () => cluster.restart(leader) };
  },
  simulate: (world, leader) => world.crash(leader),
};

/** The implementations of each fault. */
export const injectors: Readonly<Record<FaultName, Injector>> = {
  crash,
  // When nodes are processes, `crash` already kills the process, so `kill` shares its implementation.
  kill: crash,
  transfer: {
    inject: async ({ cluster }) => {
      return { atMs: await retryUntilAccepted(() => cluster.transferLeadership()), end: async () => {} };
    },
    simulate: simulateTransfer,
  },
  shutdown: {
    inject: async ({ cluster, leader }) => {
      await keepThread(cluster, leader);
      const atMs = sharedNowMs();
      await cluster.shutDown(leader);
      return { atMs, end: () => cluster.restart(leader) };
    },
    simulate: simulateShutdown,
  },
  remove: {
    inject: async ({ cluster, leader, settings }) => {
      await keepThread(cluster, leader);
      const end = async (): Promise<void> => {
        await addAgain(cluster, leader);
        await settings.restoreNode(leader);
      };
      return { atMs: await remove(cluster, leader), end };
    },
    simulate: simulateRemoveFault,
  },
  hang: {
    inject: async ({ cluster, leader }) => {
      return { ...(await cluster.hang(leader)), end: () => cluster.resume(leader) };
    },
    simulate: (world, leader) => world.stall(leader, foreverMs),
  },
  isolate: {
    inject: isolateLeader('both'),
    simulate: (world, leader) => {
      cutOut(world, leader);
      cutIn(world, leader);
    },
  },
  'cut-out': {
    inject: isolateLeader('out'),
    simulate: cutOut,
  },
  'cut-in': {
    inject: isolateLeader('in'),
    simulate: cutIn,
  },
  'disk-stall': {
    inject: stallDisk,
    simulate: simulateDiskStall,
  },
  start: {
    inject: null,
    simulate: null,
  },
};

function keepThread(cluster: Cluster, id: NodeId): Promise<void> {
  return clientOf(cluster).call((supervisor) => supervisor.keepThread(id));
}

/** A duration longer than any election. */
const foreverMs = 1e9;

/**
 * The errors with which a leader rejects a request when other nodes do not catch up or reply in time. It
 * stays leader, so the request can be retried.
 */
const retryableCodes = new Set<string>(['transferFailed', 'newQuorumMissing', 'catchUpFailed']);

/**
 * Repeats a request until the leader accepts it.
 * @returns When the successful attempt began, on the shared clock.
 */
async function retryUntilAccepted(ask: () => Promise<unknown>): Promise<number> {
  for (;;) {
    const atMs = sharedNowMs();
    try {
      await ask();
      return atMs;
    } catch (error) {
      if (!(error instanceof ElectorateError) || !retryableCodes.has(error.code)) throw error;
    }
  }
}

/**
 * Removes the leader from the cluster.
 * @returns When it stepped down, on the shared clock. It serves clients until then.
 */
async function remove(cluster: Cluster, leader: NodeId): Promise<number> {
  let steppedDownMs: number | null = null;
  const unsubscribe = cluster.subscribe((event) => {
    if (event.type === 'steppedDown' && event.node === leader && event.from === 'leader')
      steppedDownMs ??= event.atMs;
  });
  const askedMs = await retryUntilAccepted(() => cluster.removeNode(leader));
  // The thread has exited, but its last events arrive on a different port than the reply.
  await realImmediate();
  unsubscribe();
  return steppedDownMs ?? askedMs;
}

/**
 * Adds a removed node back under its old id, which restores the original cluster.
 * @throws {ElectorateError} `trialTimedOut` if no leader completes the membership change in time.
 */
async function addAgain(cluster: Cluster, id: NodeId): Promise<void> {
  const limit = timeLimit(electionLimitMs(cluster.options));
  try {
    await retryUntilAccepted(() => cluster.addNode(id, { signal: limit }));
  } catch (error) {
    if (error !== limit.reason) throw error;
    throw new ElectorateError(
      'trialTimedOut',
      `Could not add ${id} back to the cluster: no leader lasted long enough`,
    );
  }
}

function isolateLeader(direction: Direction): (victim: FaultTarget) => Promise<InjectedFault> {
  return async ({ cluster, leader }) => {
    const fault = await cluster.isolate(leader, { direction });
    return { atMs: fault.atMs, end: () => cluster.heal(fault) };
  };
}

async function stallDisk(target: FaultTarget): Promise<InjectedFault> {
  const { cluster, leader } = target;
  const fault = await cluster.stallDisk(leader);
  const ended = new AbortController();
  const writing = writeUntilStalled(target, ended.signal);
  return {
    atMs: fault.atMs,
    end: async () => {
      ended.abort();
      await cluster.heal(fault);
      await writing;
    },
  };
}

/**
 * Proposes entries until one blocks on the stalled disk. One proposal is not enough, because it travels on a
 * different port and may arrive before the stall. The outcome of the blocked proposal does not matter.
 */
async function writeUntilStalled(
  { cluster, leader, commands }: FaultTarget,
  until: AbortSignal,
): Promise<void> {
  while (!until.aborted) {
    try {
      await commands.commit((command) => cluster.node(leader).propose(command, { signal: until }));
    } catch (error) {
      if (until.aborted) return;
      if (!(error instanceof ElectorateError)) throw error;
      // On a busy machine, even a healthy leader may have to wait for its next heartbeat reply.
      if (error.code !== 'leaderUnconfirmed') return;
      await heldSleep(cluster.options.heartbeatMs);
    }
  }
}

/** As on threads, the write is repeated until it blocks, because a leader refuses it right after a long pause. */
function simulateDiskStall(world: World, leader: NodeId): void {
  const node = world.node(leader);
  const write = (): void => {
    world.propose(leader, null);
    world.at(world.nowMs + node.state.options.heartbeatMs, () => {
      if (node.state.role === 'leader' && node.suspended === null) write();
    });
  };
  world.stallDisk(leader, foreverMs);
  write();
}

/**
 * Removes the leader in virtual time. As on threads, it serves until the new configuration takes over, and
 * then exits.
 */
function simulateRemoveFault(world: World, leader: NodeId, running: Pick<World, 'run'>): void {
  const leads = (): boolean => world.node(leader).state.role === 'leader';
  while (leads()) {
    const { log, timeoutMs } = world.node(leader).state;
    const { configuration } = configurationInForce(log);
    const voters = configuration.voters.filter((id) => id !== leader);
    // The leader may reject the change, in which case the loop retries.
    world.changeMembers(leader, { ...configuration, voters }, configuration);
    running.run(timeoutMs, () => !leads());
  }
  world.remove(leader);
}

function cutOut(world: World, leader: NodeId): void {
  for (const { id } of world.nodes) if (id !== leader) world.setLink(leader, id, { up: false });
}

function cutIn(world: World, leader: NodeId): void {
  for (const { id } of world.nodes) if (id !== leader) world.setLink(id, leader, { up: false });
}
