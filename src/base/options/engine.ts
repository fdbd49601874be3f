/** The options `engine`, `audit` and `trace` of `Cluster.start`. Replicas and benchmark cases refuse them. */

export const engineTable = {
  /**
   * What runs the cluster. `'simulation'` runs the same client, supervisor and nodes on the caller's thread in virtual
   * time. It is much faster, and the same `seed`, options and calls repeat a run exactly.
   *
   * @default 'threads'
   */
  engine: {
    type: 'choice',
    of: ['threads', 'simulation'],
    default: 'threads',
    about: 'threads (real worker threads) or simulation (repeatable, in virtual time)',
  },
  /**
   * Checks the `stateMachine` of a simulated cluster, by running every command and query on further instances. If
   * `apply` is not deterministic, `snapshot` or `restore` loses something, instances share state, or `query` changes
   * it, all calls and `stop()` reject with `auditFailed`. The class is called many times more often.
   *
   * @default false
   */
  audit: { type: 'switch', default: false, about: 'check the state machine of a simulated cluster' },
  /**
   * Makes each node emit an event `turn` for each turn of its mailbox loop, with the input, the times, and what the turn
   * has changed, sent and stored. The events hold none of your values. A simulated run is the same with and without them.
   *
   * @default false
   */
  trace: { type: 'switch', default: false, about: "emit an event for each turn of a node's mailbox loop" },
} as const;
