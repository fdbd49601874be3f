/**
 * The options of a cluster that the Raft core does not see: placement, storage, state machine and restarts.
 * `ClusterOptionSpec` in `cluster-options.ts` explains the fields of an entry.
 */
import { memoryStoreMb } from '../limits.js';
import { designNames } from './designs.js';

export const clusterTable = {
  /**
   * The election design, which sets the defaults of `rules` and of the times. `'standard'` has electorate's
   * extensions, and `'vanilla'` is Raft as described in the paper. `'lease-only'` adds only pre-vote and follower leases
   * to that. `'sofajraft'`, `'etcd'` and `'hashicorp'` model the election rules of those libraries.
   *
   * @default 'standard'
   */
  design: {
    type: 'choice',
    of: designNames as typeof designNames,
    defaultText: 'standard',
    flag: '--design <name>',
    about: 'election rules: standard, vanilla, lease-only, sofajraft, etcd or hashicorp',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: true },
    comparison: 'unlisted',
  },
  /**
   * Selects one of the designs `'standard'` and `'vanilla'`. With any other `design`, it resolves to `'vanilla'`.
   *
   * @default 'standard'
   */
  profile: {
    type: 'choice',
    of: ['standard', 'vanilla'],
    default: 'standard',
    flag: '--profile <name>',
    about: 'another name for the designs standard and vanilla',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: true },
    comparison: 'unlisted',
  },
  /**
   * Allows combinations of rules that can leave a cluster without a leader, such as `lease` without
   * `quorumCheck`. Meant for experiments. The rules of a `design` itself never need it.
   *
   * @default false
   */
  unsafeCombination: {
    type: 'switch',
    default: false,
    flag: '--unsafe-combination',
    about: 'allow combinations of rules that can leave a cluster without a leader',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: true },
    comparison: 'unlisted',
  },
  /**
   * URL or absolute path of a module whose default export is a class that implements `StateMachine`, such as
   * `new URL('./counter.js', import.meta.url)` or `require.resolve('./counter.js')`. Each node runs one instance
   * in a separate thread, or in a simulation on the caller's.
   *
   * @default null: committed values are only kept in the log
   */
  stateMachine: {
    type: 'custom',
    default: null as URL | string | null,
    defaultText: 'none, so committed values are only kept in the log',
    about: "URL of the state machine's module",
    applies: { replica: true, hosts: false, simulation: true, simulatedCase: false },
  },
  /**
   * How long one call of the state machine may run before the node counts it as stuck, in ms. The node then
   * emits `machineStuck`, transfers leadership and fails `/health` until the call returns. Set it well above
   * your slowest `snapshot` and `restore`. A node's start, which reads its log and restores its snapshot, may take
   * 1.5 times as long, and at least 30 s.
   *
   * @default 20000
   */
  stateMachineTimeoutMs: {
    type: 'number',
    min: 100,
    default: 20_000,
    about: 'how long one call of the state machine may run before it counts as stuck',
    applies: { replica: true, hosts: true, simulation: true, simulatedCase: 'unused' },
  },
  /**
   * Number of applied entries after which a node takes a snapshot and compacts its log. A node also takes one
   * after 8 MB of entries (up to 32 MB if the last snapshot was that large).
   *
   * Without this option, a node also waits until the log since the last snapshot is half as large as that
   * snapshot (at most 32 MB with a memory store), so that a large state does not multiply the cost of each write.
   *
   * @default 10000, and not before the log is half as large as the last snapshot
   */
  snapshotAfter: {
    type: 'count',
    min: 1,
    default: 10_000,
    defaultText: '10000, and not before the log is half as large as the last snapshot',
    about: 'number of entries between two snapshots',
    applies: { replica: true, hosts: true, simulation: true, simulatedCase: 'unused' },
    setupText: 'a snapshot after %s entries',
  },
  /**
   * Whether each node is a worker thread or a child process. Processes exchange messages over sockets, and a
   * crash is a real SIGKILL.
   *
   * @default 'threads'
   */
  placement: {
    type: 'choice',
    of: ['threads', 'processes'],
    default: 'threads',
    flag: '--placement <where>',
    about: 'run each node as a thread or as a process: threads or processes',
    applies: { replica: false, hosts: true, simulation: false, simulatedCase: false },
  },
  /**
   * The path of messages between nodes. With `'direct'`, each pair of nodes has its own channel, and only links
   * with an injected fault go through the supervisor. With `'supervisor'`, the supervisor relays every message,
   * which adds one hop.
   *
   * @default 'direct'
   */
  routing: {
    type: 'choice',
    of: ['direct', 'supervisor'],
    default: 'direct',
    flag: '--routing <mode>',
    about:
      'direct: nodes send messages straight to each other; supervisor: the supervisor relays all of them',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: false },
  },
  /**
   * Addresses (`host:port`) of machines that run `electorate host`. The nodes are assigned to them
   * round-robin and run there as processes.
   *
   * @default null: all nodes run on this machine
   */
  hosts: {
    type: 'list',
    default: null,
    defaultText: 'this machine',
    flag: '--hosts <addresses>',
    about: 'run the nodes on machines that run `electorate host`, e.g. a:7500,b:7500',
    applies: { replica: false, hosts: true, simulation: false, simulatedCase: false },
  },
  /**
   * Path of the TLS client certificate for connecting to `hosts`, as written by `electorate certificates`.
   * Its key and `ca.pem` must be in the same folder.
   *
   * @default null: only hosts on loopback addresses are allowed
   */
  certificate: {
    type: 'path',
    default: null,
    defaultText: 'none, which allows only loopback hosts',
    flag: '--certificate <file>',
    about: 'TLS client certificate for connecting to `hosts`',
    applies: { replica: false, hosts: true, simulation: false, simulatedCase: false },
    comparison: 'unlisted',
  },
  /**
   * Where nodes keep their votes and logs. `'disk'` flushes every write before the node acknowledges it.
   * `'memory'` survives a crash of the node's thread, but not of the process.
   *
   * @default 'disk'
   */
  store: {
    type: 'choice',
    of: ['disk', 'memory'],
    default: 'disk',
    flag: '--store <kind>',
    about:
      `disk (flushed before every acknowledgement) or memory (up to ${memoryStoreMb} MB per node)` as string,
    applies: { replica: false, hosts: false, simulation: true, simulatedCase: false },
  },
  /**
   * Folder for the disk stores. It is kept when the cluster stops, and a later cluster continues from it. In
   * an experiment, each cluster gets a new subfolder instead, with a copy of that data.
   *
   * @default null: a temporary folder that is removed when the cluster stops
   */
  dataDir: {
    type: 'path',
    default: null,
    defaultText: 'a temporary folder, removed at the end',
    flag: '--data-dir <folder>',
    about: 'folder for the disk stores; it is kept afterwards',
    applies: { replica: false, hosts: false, simulation: false, simulatedCase: false },
    comparison: 'ignored',
  },
  /**
   * Keeps the temporary data folder when the cluster stops.
   *
   * @default false
   */
  keep: {
    type: 'switch',
    default: false,
    flag: '--keep',
    about: 'keep the temporary data folder',
    applies: { replica: false, hosts: true, simulation: false, simulatedCase: false },
    comparison: 'unlisted',
  },
  /**
   * Seed for all randomness in nodes and links, such as election timeouts and message loss.
   *
   * @default a random seed, available as `cluster.options.seed`
   */
  seed: {
    type: 'count',
    min: 0,
    defaultText: 'random; shown in the output',
    flag: '--seed <number>',
    about: 'seed for all randomness in nodes and links',
    applies: 'everywhere',
    comparison: 'ignored',
  },
  /**
   * Scheduling priority (nice value) of the cluster's threads, from -20 to 19; Linux only. 0 keeps the
   * priority of the process, and negative values need privileges. It ranks threads only within one session or
   * cgroup.
   *
   * @default 0
   */
  niceness: {
    type: 'count',
    min: -20,
    max: 19,
    default: 0,
    flag: '--niceness <number>',
    about: "scheduling priority (nice value) of the cluster's threads; Linux only",
    applies: { replica: false, hosts: false, simulation: false, simulatedCase: false },
  },
  /**
   * Maximum size of a proposed value, in characters of JSON. A node's thread handles no messages while it copies a
   * value, for about 5 ms per MB. A node's process takes up to 100 ms per MB, so with `placement: 'processes'` the
   * default election timeout grows to that, with a warning.
   *
   * @default 1000000
   */
  maxValueBytes: {
    type: 'count',
    min: 1,
    max: 16_000_000,
    default: 1_000_000,
    about: 'maximum size of a value, in characters of JSON',
    applies: { replica: true, hosts: true, simulation: true, simulatedCase: 'unused' },
  },
  /** Capacity of each node's mailbox. Each of its two queues also holds at most 32 MB of values. */
  mailbox: {
    type: 'group',
    about: "capacity of each node's mailbox",
    applies: 'everywhere',
    of: {
      /**
       * Maximum number of queued votes, heartbeats and replies.
       *
       * @default 1024
       */
      control: {
        type: 'count',
        min: 1,
        max: 1_000_000,
        default: 1_024,
        about: 'maximum number of queued votes, heartbeats and replies',
        setupText: 'a mailbox for %s control messages',
      },
      /**
       * Maximum number of queued AppendEntries messages and proposals.
       *
       * @default 4096
       */
      data: {
        type: 'count',
        min: 1,
        max: 1_000_000,
        default: 4_096,
        about: 'maximum number of queued AppendEntries messages and proposals',
        setupText: 'a mailbox for %s data messages',
      },
    },
  },
  /**
   * How the supervisor restarts a node that exits unexpectedly. A failure that may pass, such as a full disk or a
   * lack of file descriptors, is retried once per second without a limit. With `false`, the node is marked as failed
   * at once.
   */
  restart: {
    type: 'group',
    canBeOff: true,
    about: 'how a node is restarted after an unexpected exit; false: never',
    applies: { replica: true, hosts: true, simulation: true, simulatedCase: false },
    of: {
      /**
       * A node that needs more restarts than this within `withinMs` is marked as failed.
       *
       * @default 5
       */
      maxRestarts: {
        type: 'count',
        min: 0,
        default: 5,
        about: 'restarts allowed within `withinMs` before a node is marked as failed',
      },
      /**
       * Length of the window in which restarts are counted, in ms.
       *
       * @default 10000
       */
      withinMs: {
        type: 'number',
        above: 0,
        default: 10_000,
        about: 'window in which restarts are counted',
      },
      /**
       * Delay before the first restart, in ms. The delay doubles with each further restart.
       *
       * @default 50
       */
      backoffMs: {
        type: 'number',
        min: 0,
        default: 50,
        about: 'delay before the first restart; doubles with each further one',
      },
      /**
       * Maximum delay before a restart, in ms.
       *
       * @default 2000, or `backoffMs` if that is larger
       */
      maxBackoffMs: {
        type: 'number',
        min: 0,
        defaultText: '2000, or `backoffMs` where that is more',
        about: 'maximum delay before a restart',
      },
    },
  },
  /**
   * Path of a file to which each node appends every vote before sending it, for auditing.
   *
   * @default null: votes are not logged
   */
  voteLog: {
    type: 'path',
    default: null,
    flag: '--vote-log <file>',
    about: 'append every vote to this file before it is sent',
    applies: { replica: true, hosts: false, simulation: false, simulatedCase: false },
    comparison: 'unlisted',
  },
} as const;
