/** The faults that a benchmark can inject into a leader. Results and reports need these facts without a cluster. */
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';

/** The fault names, as used by `--fault`. */
export const faultNames = [
  'crash',
  'kill',
  'transfer',
  'shutdown',
  'remove',
  'hang',
  'isolate',
  'cut-out',
  'cut-in',
  'disk-stall',
  'start',
] as const;

/**
 * The name of a fault that is injected into the leader. The `fault` option of `CellOptions` describes each
 * one.
 */
export type FaultName = (typeof faultNames)[number];

/**
 * The fault that cost a leader its leadership. The names beyond {@link FaultName} occur only in recordings. In a
 * recording, the names have these meanings:
 *
 * - `crash`, `restart`, `hang`: that call on the leader. An unplanned exit of the leader also counts as `crash`.
 * - `isolate`, `cut-in`, `cut-out`: `isolate()` on the leader, for all, incoming or outgoing messages.
 * - `partition`: `partition()`.
 * - `links`: `cut()`, or `setLink()` with a cut, heavy loss or a long delay.
 * - `disk-stall`, `slow-disk`, `burden`: `stallDisk()`, `slowDisk()` or `burden()` on the leader.
 * - `followers`: a fault of a follower left the leader without a quorum.
 * - `transfer`, `remove`: a leadership transfer, from whose start the latency counts. With `remove`, the leader
 *   transferred leadership because it was removed from the cluster.
 * - `shutdown`: `shutDown()` of a leader that could not transfer leadership.
 * - `start`: the start of the cluster.
 */
export type LossName = FaultName | 'restart' | 'partition' | 'links' | 'slow-disk' | 'burden' | 'followers';

/** The fault that is injected if none is specified. */
export const defaultFault: FaultName = 'crash';

interface FaultDefinition {
  /** The description in the list of faults in `--help`. */
  readonly about: string;
  /** The verb phrase that follows the leader's name, as in `n1 crashes`. */
  readonly verb: string;
  /**
   * The state of the leader after the fault.
   *
   * - `ended`: its thread has exited, and its peers may get an exit notice.
   * - `silent`: its messages no longer arrive.
   * - `heard`: its heartbeats continue for a while, which the analytical model does not cover.
   * - `givesWay`: it steps down voluntarily.
   * - `none`: there was no leader.
   */
  readonly leader: 'ended' | 'silent' | 'heard' | 'givesWay' | 'none';
  /**
   * Returns the rule that the `fault` option violates if this cluster does not support the fault, or false if
   * it does.
   */
  readonly refusal?: (cluster: ResolvedClusterOptions) => string | false;
  /** Set if the fault stops the leader, and keeps its thread for the restart where the cluster allows that. */
  readonly keepsThread?: true;
  /** Set if the fault starts new nodes, which contention does not reach. */
  readonly bringsNodes?: true;
  /**
   * Set if the survivors can start from prepared logs, either to make them differ or to skip the first
   * election in a simulation.
   */
  readonly takesPreparedLogs?: true;
}

const crash: FaultDefinition = {
  about: 'stop the leader without warning; it restarts from its store',
  verb: 'crashes',
  leader: 'ended',
  keepsThread: true,
};

/** The description of each fault. `faults/injectors.ts` has the implementations. */
export const faults: Readonly<Record<FaultName, FaultDefinition>> = {
  crash: { ...crash, takesPreparedLogs: true },
  kill: {
    ...crash,
    about: "kill the leader's process (SIGKILL); needs `--placement processes`",
    verb: 'is killed',
    refusal: ({ placement }) =>
      placement === 'threads' &&
      "to be 'crash' when nodes are threads ('kill' needs `placement` to be 'processes')",
  },
  transfer: {
    about: 'ask the leader to transfer leadership to another node',
    verb: 'transfers leadership',
    leader: 'givesWay',
  },
  shutdown: {
    about: 'shut the leader down gracefully; it transfers leadership first',
    verb: 'is shut down',
    leader: 'givesWay',
    keepsThread: true,
  },
  remove: {
    about: 'remove the leader from the cluster; it is added back between elections',
    verb: 'is removed',
    leader: 'givesWay',
    keepsThread: true,
    bringsNodes: true,
  },
  hang: {
    about: "block the leader's thread",
    verb: 'hangs',
    leader: 'silent',
  },
  isolate: {
    about: 'cut all links to and from the leader',
    verb: 'is isolated',
    leader: 'silent',
  },
  'cut-out': {
    about: "drop the leader's outgoing messages",
    verb: 'loses its outgoing links',
    leader: 'silent',
  },
  'cut-in': {
    about: "drop the leader's incoming messages; its quorum check makes it step down",
    verb: 'loses its incoming links',
    leader: 'heard',
    // The leader's heartbeats still arrive, so without the quorum check it would lead forever and commit
    // nothing.
    refusal: ({ rules }) =>
      !rules.quorumCheck &&
      'to be a different fault when the rule `quorumCheck` is off, because the leader would never step down',
  },
  'disk-stall': {
    about: "stall the leader's disk; by default, its heartbeats stop one timeout after its next write",
    verb: 'stalls on its disk',
    leader: 'heard',
  },
  start: {
    about: 'inject no fault; measure the first election of a new cluster each time',
    verb: 'starts',
    leader: 'none',
    bringsNodes: true,
  },
};
