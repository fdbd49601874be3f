/** The behaviors and defects of the calibration service and its adapter. Without a switch, both are healthy. */
export interface Switches {
  /** What a follower does with a write. By default, it forwards the write to the leader. */
  readonly followers?: 'answer 503' | 'answer 500 to every other write';
  /** What a leader does once another member holds the lease. By default, it becomes a follower at once. */
  readonly onLostLease?: 'exits' | 'notices after 3 s' | 'never notices';
  /** What the leader of term 2 does 400 ms after a poll. One that resigns campaigns 300 ms after the next poll. */
  readonly secondLeader?: 'resigns' | 'crashes';
  /** Whether a request without a JSON `Content-Type` gets HTTP 415. */
  readonly needsContentType?: boolean;
  /** What a member does instead of serving in the foreground. */
  readonly atStart?: 'crashes' | 'daemonizes';
  /** How long a member waits before it listens. */
  readonly startDelayMs?: number;

  /** Whether the adapter runs only a client for each member, and an engine starts the member itself. */
  readonly hasEngine?: boolean;
  /** Whether `leads` reads a file that the member maintains, and so answers while the member is paused. */
  readonly cachesLeads?: boolean;
  /** Whether the adapter has `leaderships`. */
  readonly countsTerms?: boolean;
  /** When `write` blocks the command's thread for 15 ms. */
  readonly costlyWrite?: 'at once' | 'after an await';
  /** A bug of the adapter. The last two strike once a member has said that it leads. */
  readonly adapterBug?: 'throws in start' | 'uncaught error' | 'unhandled rejection';

  /** The adapter declares these three as they are. */
  readonly writes?: 'leader' | 'none';
  readonly restartOnExit?: boolean;
  readonly startTimeoutMs?: number;
}

/** What the adapter passes to a member, as JSON in its only argument. */
export interface MemberSettings {
  readonly id: string;
  readonly port: number;
  readonly leaseMs: number;
  readonly renewMs: number;
  readonly logFile: string;
  readonly switches: Switches;
}
