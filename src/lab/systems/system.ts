/**
 * `electorate/system`: the types for an adapter module that lets `bench --system` and `stress --system` measure
 * another system.
 */

/** The benchmark settings that the system must be started with. */
export interface SystemSettings {
  /** The ids of the members: `n1`, `n2`, … */
  readonly ids: readonly string[];
  /** The election timeout, in ms. */
  readonly electionTimeoutMs: number;
  /** The heartbeat interval, in ms. */
  readonly heartbeatMs: number;
}

/**
 * Helpers for starting a group. Its processes are killed and its folder is removed however the command ends.
 */
export interface SystemTools {
  /** An empty temporary folder. It is the working directory of every process. */
  readonly folder: string;
  /** Finds a free TCP port on 127.0.0.1. */
  freePort(): Promise<number>;
  /**
   * Starts a process, which must stay in the foreground. Faults are injected into the process whose `name` is
   * a member id, and a killed process is restarted with the same arguments. The process gets `env`, `PATH`
   * and a `TMPDIR`, but nothing else from the user's environment.
   */
  run(
    name: string,
    program: string,
    args: readonly string[],
    env?: Readonly<Record<string, string>>,
  ): Promise<void>;
  /**
   * Posts `body` as `application/json` to a port on 127.0.0.1, bypassing any proxy, and resolves with the parsed JSON
   * response. Rejects unless the status is 200 or 201.
   */
  post(port: number, path: string, body: unknown, signal: AbortSignal): Promise<unknown>;
}

/**
 * An adapter for a system to benchmark. It is the default export of the module that is passed to `--system`.
 */
export interface System {
  /** The name of the system in reports and errors. */
  readonly name: string;
  /**
   * Returns a description for the report, with the system's version and its timeout settings. It is called
   * before anything starts. Throw an error to reject unsupported settings.
   */
  describe(settings: SystemSettings): string | Promise<string>;
  /**
   * Starts one process per member with `tools.run`, and any servers that they need. It does not have to wait
   * for a leader.
   */
  start(settings: SystemSettings, tools: SystemTools): Promise<SystemGroup>;
  /**
   * Whether the system's groups implement `transfer`, which `--fault transfer` requires.
   *
   * @default false
   */
  readonly canTransfer?: boolean;
  /**
   * Whether the members replace a killed or hung leader only after the election timeout. Polls and writes
   * then start two heartbeat intervals before that timeout, instead of at the fault, which saves CPU time.
   *
   * @default false
   */
  readonly waitsForTimeout?: boolean;
  /**
   * Set it unless every member takes writes. With `'leader'`, writes go only to the member that says it leads. With
   * `'none'`, nothing is written, and the clients' figures are null. {@link SystemWithoutWrites} then needs no `write`.
   *
   * @default every member takes writes
   */
  readonly writes?: 'leader' | 'none';
  /**
   * Whether a member that exits is restarted, as Kubernetes restarts a controller that has lost its lease. The exit
   * counts as one interruption, unless an injected fault caused it. Otherwise an exit fails the command.
   *
   * @default false
   */
  readonly restartOnExit?: boolean;
  /**
   * How long `start` may take, and how long the group may then take to serve, also after a fault, in ms.
   *
   * @default 60000, or 20 election timeouts if that is longer
   */
  readonly startTimeoutMs?: number;
}

/** An adapter for a system that takes no writes. Its election latency and interruptions are measured. */
export interface SystemWithoutWrites extends Omit<System, 'writes' | 'start'> {
  /** Says that nothing is written. */
  readonly writes: 'none';
  /** Like `start` of {@link System}, but the group needs no `write`. */
  start(settings: SystemSettings, tools: SystemTools): Promise<Omit<SystemGroup, 'write'>>;
}

/**
 * A running group of the system. Its methods may reject or hang while members are down. Their `signal` aborts
 * when the result is no longer needed.
 */
export interface SystemGroup {
  /** Resolves with whether the member `id` considers itself the leader. */
  leads(id: string, signal: AbortSignal): Promise<boolean>;
  /**
   * Writes any value through the member `id`, and resolves when the write is acknowledged. The member may be a
   * follower, unless the system sets `writes`.
   */
  write(id: string, signal: AbortSignal): Promise<unknown>;
  /** Asks `leader` to transfer leadership to the member `to`. Required if the system sets `canTransfer`. */
  transfer?(leader: string, to: string, signal: AbortSignal): Promise<unknown>;
  /**
   * Resolves with a number that grows by one with each new leadership in the group, such as Raft's term. `stress` calls
   * it before and after a run, to count interruptions exactly. Without it, they are polled with `leads`.
   */
  leaderships?(signal: AbortSignal): Promise<number>;
  /** Closes the adapter's own client connections. It is called before the processes are killed. */
  stop?(): unknown;
}
