/** The type of one part of a contention: a load that competes with a cluster for CPU time, memory or disk. */
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import type { IdleNeighbours } from './burners.js';
import type { NodeContainer } from './containers/node-container.js';
import type { NodeChoice } from './level.js';
import type { CommandSource } from './proposals.js';
import type { RunningLoad } from './running-load.js';
import type { Pressure, Evidence } from './pressure.js';
import type { HeldProcess } from './cgroup/hold-in-cgroup.js';

/** The resource that a load takes away. `all` means that a process is paused. */
export type Resource = 'processor' | 'disk' | 'all';

export type LoadGenerator = {
  /** Two loads of the same kind conflict, unless they target different nodes. */
  readonly kind: string;
  /** The canonical form in `--contention` syntax. */
  readonly text: string;
  /** The targeted nodes, or null for the whole process. */
  readonly nodes: NodeChoice | null;
  /** The resource that this load takes away. Waits for any other resource are attributed to the machine. */
  readonly takes: Resource;
} & (Restricted | { readonly refusal?: never }) &
  (
    | {
        /** Starts the load from the thread that owns the cluster. Resolves when it is running. */
        readonly begin: (context: LoadContext) => Promise<RunningLoad>;
        /** Starts the load without a cluster, if it runs in processes of its own. They may write to `folder`. */
        readonly beginOutside?: (folder: string) => Promise<RunningLoad>;
        /** Decides from the measurements whether the load took effect. */
        readonly evaluate: (pressure: Pressure) => Evidence;
      }
    /**
     * Prepares a load that acts on the cluster's process from outside. Called right after the spawn, before the
     * process starts its threads.
     */
    | { readonly hold: (held: HeldProcess) => Promise<ExternalLoad> }
    | ContainerLoad
  );

/** A load that some machines or users cannot run. */
export interface Restricted {
  /** Resolves with the reason why this machine or user cannot run the load, or null if it can. */
  readonly refusal: () => Promise<string | null>;
  /** The nearest load that needs less, in `--contention` syntax. It may have a substitute of its own. */
  readonly substitute: string;
}

/** A load that acts from outside on single nodes, each of which needs a process of its own. */
export interface ContainerLoad {
  readonly nodes: NodeChoice;
  /** Starts the processes that the load needs for one node, ahead of the measurement. */
  readonly prepare?: () => Promise<IdleNeighbours>;
  /** Starts the load on one node. */
  readonly beginIn: (container: NodeContainer, context: ContainerContext) => Promise<RunningLoad>;
  /** Decides whether the load took effect on its `targets`, after it has ended. */
  readonly evaluateIn: (run: {
    readonly targets: readonly NodeContainer[];
    readonly all: readonly NodeContainer[];
    readonly durationMs: number;
  }) => Evidence;
}

interface ContainerContext {
  /** A result of `prepare`, which the load must end. A later leader gets none. */
  readonly prepared: IdleNeighbours | undefined;
  /** The seed for random intervals. */
  readonly seed: number;
  /** The position of this node among the targets, from 0 to below 1. */
  readonly phase: number;
  /** Aborts when the whole contention ends. */
  readonly ended: AbortSignal;
}

export interface LoadContext {
  readonly cluster: Cluster;
  readonly commands: CommandSource;
  /** The targeted nodes, or all nodes if the load affects the whole process. */
  readonly nodes: readonly NodeId[];
  /** The seed for random intervals. */
  readonly seed: number;
}

/** A load that is applied from outside the cluster's process. Dispose of it after that process has exited. */
export interface ExternalLoad extends AsyncDisposable {
  begin(seed: number): void;
  /** Stops the load, and resolves with the evidence once the process runs normally again. */
  end(): Promise<Evidence>;
}
