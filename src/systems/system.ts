/** `electorate/system`: the types of a module for `electorate bench --system`. See docs/systems.md. */

/** The conditions that were asked for. */
export interface SystemSettings {
  /** The names of the members: `n1`, `n2`, … */
  readonly ids: readonly string[];
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
}

/** The means to start a group. Its processes and its folder are removed whatever ends the command. */
export interface SystemTools {
  /** An empty folder, and the working directory of every process. */
  readonly folder: string;
  /** Finds a free port of 127.0.0.1. */
  freePort(): Promise<number>;
  /**
   * Starts a process, which has to stay in the foreground. Faults strike the processes that are named like a member, and a killed
   * one is started again in the same way. Of the user's environment it gets `PATH` alone.
   */
  run(
    name: string,
    program: string,
    args: readonly string[],
    env?: Readonly<Record<string, string>>,
  ): Promise<void>;
  /** Posts JSON to a port of 127.0.0.1, past any proxy, and resolves with the JSON of the answer. Rejects unless the status is 200. */
  post(port: number, path: string, body: unknown, signal: AbortSignal): Promise<unknown>;
}

/** The default export of the module. */
export interface System {
  readonly name: string;
  /**
   * Returns the version and the timeouts in the system's own words, for the report. It is called before anything starts, and
   * throws to refuse the settings.
   */
  describe(settings: SystemSettings): string | Promise<string>;
  /** Runs a process for each member, and any servers that they need. It need not wait for a leader. */
  start(settings: SystemSettings, tools: SystemTools): Promise<SystemGroup>;
  /** Its groups have the method `transfer`. */
  readonly canTransfer?: boolean;
}

/** A running group. A call may reject or hang while members are down; its signal says when nobody waits for it any more. */
export interface SystemGroup {
  /** Asks this member whether it leads. */
  leads(id: string, signal: AbortSignal): Promise<boolean>;
  /** Writes something through this member, leader or not, and resolves when that is acknowledged. */
  write(id: string, signal: AbortSignal): Promise<unknown>;
  /** Asks the leader to hand over. */
  transfer?(leader: string, to: string, signal: AbortSignal): Promise<unknown>;
  /** Closes the module's own connections. */
  stop?(): unknown;
}
