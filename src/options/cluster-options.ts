/** Defines the options of a cluster, their defaults, and the checks that involve several options. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { checkAddress } from './address.js';
import { maxDurationMs, memoryStoreMb, minHeartbeatMs } from '../base/limits.js';
import {
  checkNames,
  checkOption,
  resolveOptions,
  type OptionsOf,
  type OptionTable,
  type ResolvedOptions,
} from './option-table.js';
import { checkMembers, checkPriorities, membersFrom, memberTable } from './members.js';
import type { NodeId } from '../raft/brands.js';
import {
  longestTimeout,
  standardRules,
  vanillaRules,
  type AdaptiveTimeout,
  type CoreOptions,
} from '../raft/options.js';

/**
 * The options of the Raft core (`src/raft`). Their defaults are defined only here and in {@link coreOptions}.
 */
const coreTable = {
  /**
   * How long a follower waits without a heartbeat before it suspects the leader, in ms. It is also the length
   * of a follower lease, and must exceed `heartbeatMs`. With `'adaptive'`, the timeout follows the observed
   * heartbeat gaps within the bounds of `adaptiveTimeout`.
   *
   * @default 150
   */
  electionTimeoutMs: {
    type: 'number',
    above: 1,
    or: 'adaptive',
    default: 150,
    flag: '--election-timeout <ms>',
    about: 'time without a heartbeat after which a follower suspects the leader, or "adaptive"',
  },
  /** Bounds and decay of the election timeout. Allowed only with `electionTimeoutMs: 'adaptive'`. */
  adaptiveTimeout: {
    type: 'group',
    about: 'bounds and decay of an adaptive election timeout',
    of: {
      /**
       * Lower bound of the adaptive election timeout, in ms.
       *
       * @default 50
       */
      minMs: {
        type: 'number',
        above: 1,
        default: 50,
        flag: '--adaptive-min <ms>',
        about: 'lower bound of an adaptive election timeout',
      },
      /**
       * Upper bound of the adaptive election timeout, in ms. A heartbeat gap of at least this length counts
       * as a failure and does not raise the timeout.
       *
       * @default 2000, or `minMs` if that is larger
       */
      maxMs: {
        type: 'number',
        above: 0,
        defaultText: '2000, or the lower bound if that is larger',
        flag: '--adaptive-max <ms>',
        about: 'upper bound of an adaptive election timeout',
      },
      /**
       * How long the longest observed heartbeat gap keeps its full weight before it starts to decay, in ms.
       *
       * @default 3000
       */
      holdMs: {
        type: 'number',
        min: 0,
        default: 3_000,
        about: 'how long the longest heartbeat gap keeps its full weight',
      },
      /**
       * Half-life with which the longest observed heartbeat gap decays after `holdMs`, in ms.
       *
       * @default 500
       */
      halfLifeMs: {
        type: 'number',
        above: 0,
        default: 500,
        about: 'half-life with which the longest heartbeat gap decays',
      },
    },
  },
  /**
   * Maximum random time added to the election timeout, in ms. It applies to nodes that the leader has not
   * ranked as successors.
   *
   * @default 150
   */
  electionJitterMs: {
    type: 'number',
    min: 0,
    default: 150,
    flag: '--election-jitter <ms>',
    about: 'maximum random time added to the election timeout of an unranked node',
  },
  /**
   * Interval between the leader's heartbeats, in ms. Must be less than the election timeout.
   *
   * @default a fifth of the election timeout; at most 30 if the timeout is adaptive
   */
  heartbeatMs: {
    type: 'number',
    min: 1,
    defaultText: 'a fifth of the election timeout; at most 30 if adaptive',
    flag: '--heartbeat <ms>',
    about: 'heartbeat interval; must be less than the election timeout',
  },
  /**
   * Maximum random backoff after the first failed election round, in ms. The bound doubles with each further
   * failure, up to the election timeout.
   *
   * @default 10
   */
  retryJitterMs: {
    type: 'number',
    above: 0,
    default: 10,
    flag: '--retry-jitter <ms>',
    about: 'maximum random backoff after a failed election round',
  },
  /**
   * Delay between the campaigns of consecutive ranked successors, in ms. Used with the rule
   * `rankedSuccessors`.
   *
   * @default 8
   */
  successorSlotMs: {
    type: 'number',
    above: 0,
    default: 8,
    flag: '--successor-slot <ms>',
    about: 'delay between the campaigns of consecutive ranked successors',
  },
  /**
   * Number of election timeouts that a leader waits without responses from a quorum before it steps down. At
   * least 1. After one timeout its lease has expired and it yields to any candidate, so a higher value delays
   * failover only if no other node can campaign. It prevents false elections when a busy CPU or disk delays
   * responses beyond a short timeout.
   *
   * @default 1; 3 if the election timeout is adaptive or below 75 ms
   */
  quorumPatience: {
    type: 'number',
    default: 1,
    defaultText: '1; 3 if the timeout is adaptive or below 75 ms',
    flag: '--quorum-patience <times>',
    about: 'number of election timeouts that a leader waits for a quorum before it steps down',
  },
  /**
   * Minimum time, in ms, that a node's thread must actually have run without a heartbeat before the node
   * suspects the leader. It protects the leader after a stall, such as CPU throttling or a suspended process.
   * It is capped at the election timeout, and 0 turns it off. A higher value tolerates longer starvation; a
   * lower one detects a dead leader sooner.
   *
   * @default 75; `adaptiveTimeout.maxMs` if the timeout is adaptive
   */
  stallGraceMs: {
    type: 'number',
    min: 0,
    default: 75,
    defaultText: '75; the upper bound if the timeout is adaptive',
    flag: '--stall-grace <ms>',
    about: 'time that a node must have run, not stalled, before it suspects the leader',
  },
  /**
   * Maximum duration of one round of votes, in ms. A fixed value requires the rule `retryWait` or
   * `stepDownOnVoteTimeout`, because split votes repeat without a random delay between rounds.
   *
   * @default null: drawn at random like an election timeout
   */
  voteTimeoutMs: {
    type: 'number',
    above: 0,
    default: null,
    defaultText: 'random, like an election timeout',
    flag: '--vote-timeout <ms>',
    about: 'maximum duration of one round of votes',
  },
  /**
   * Maximum number of log entries in one AppendEntries message.
   *
   * @default 1024
   */
  maxAppendEntries: {
    type: 'count',
    min: 1,
    max: 10_000,
    default: 1024,
    about: 'maximum number of entries in one AppendEntries message',
  },
  /**
   * Leadership priority by voter id, such as `{ n1: 2, n2: 1 }`. The leader transfers leadership to a voter
   * with a higher priority once that voter has been up to date for ten election timeouts.
   *
   * @default 0 for every voter
   */
  priorities: {
    type: 'custom',
    default: {} as Readonly<Record<string, number>>,
    defaultText: '0 for each',
    flag: '--priorities <priorities>',
    about: 'leadership priority by voter id, e.g. n1=2,n2=1; the highest leads',
  },
  /** Turns single protocol features on or off. Each defaults to its value in `profile`. */
  rules: {
    type: 'group',
    defaultText: "the profile's",
    about: 'protocol features that differ from the profile',
    of: {
      /**
       * A node polls the voters before it increments its term, so a partitioned node cannot disrupt a healthy
       * leader.
       */
      preVote: { type: 'switch', about: 'poll the voters before incrementing the term' },
      /**
       * A voter that has heard from the leader within the election timeout refuses to vote for another node.
       */
      lease: { type: 'switch', about: 'voters that recently heard from the leader refuse to replace it' },
      /** A leader steps down when it gets no responses from a quorum (CheckQuorum). */
      quorumCheck: { type: 'switch', about: 'a leader steps down when no quorum responds' },
      /** A candidate that loses a round becomes a follower again. If off, it campaigns again at once. */
      stepDownOnVoteTimeout: {
        type: 'switch',
        about: 'a candidate that loses a round becomes a follower',
      },
      /**
       * A node retries a failed election round after a short random backoff. If off, it waits a full election
       * timeout.
       */
      retryWait: {
        type: 'switch',
        about: 'retry a failed round after a short backoff',
      },
      /**
       * A candidate ends a round as soon as it cannot win it. If off, the round lasts until its timer fires.
       */
      earlyLoss: {
        type: 'switch',
        about: 'end a round as soon as it cannot be won',
      },
      /**
       * A candidate requests votes while it persists its own vote. If off, it requests them after the write.
       */
      askWhileWriting: {
        type: 'switch',
        about: 'a candidate requests votes while it persists its own vote',
      },
      /**
       * The supervisor notifies the other nodes when a node's thread or a replica's process exits, so they
       * need not wait for the election timeout.
       */
      exitNotice: {
        type: 'switch',
        flag: '--exit-notice <on|off>',
        about: "notify the other nodes when a node's thread exits",
      },
      /**
       * Time in which a node's own thread was stalled does not count as missed heartbeats. See
       * `stallGraceMs`.
       */
      runningClock: { type: 'switch', about: "a node's own stalls do not count as missed heartbeats" },
      /** A restarted node refuses to vote until any lease that it granted before the restart has expired. */
      restartWait: { type: 'switch', about: 'honor a granted lease across a restart' },
      /** A new cluster holds its first election without waiting for the election timeout. */
      promptStart: { type: 'switch', about: 'a new cluster elects without waiting for the election timeout' },
      /**
       * The leader ranks its followers, and they campaign in that order when it fails. If off, random
       * timeouts decide.
       */
      rankedSuccessors: {
        type: 'switch',
        flag: '--ranked-successors <on|off>',
        about: 'followers campaign in an order set by the leader, instead of at random',
      },
      /**
       * Election timers fire with sub-millisecond precision. If off, they have the 1 ms resolution of
       * `setTimeout`.
       */
      fineTimers: {
        type: 'switch',
        about: 'election timers have sub-millisecond precision',
      },
      /**
       * A node handles the messages that have already arrived before it acts on an expired election timer.
       */
      drainBeforeSuspect: {
        type: 'switch',
        about: 'handle queued messages before an expired election timer',
      },
      /** Votes and heartbeats overtake log entries and proposals in a node's mailbox. */
      controlLane: {
        type: 'switch',
        about: 'votes and heartbeats overtake entries and proposals in the mailbox',
      },
    },
  },
} as const;

export const clusterTable = {
  /**
   * The set of protocol features. `'standard'` enables all of `rules`. `'vanilla'` is Raft as described in
   * the paper.
   *
   * @default 'standard'
   */
  profile: {
    type: 'choice',
    of: ['standard', 'vanilla'],
    default: 'standard',
    flag: '--profile <name>',
    about: 'protocol features: standard (pre-vote, leases and more) or vanilla (the Raft paper only)',
  },
  /**
   * Allows combinations of rules that can leave a cluster without a leader, such as `lease` without
   * `quorumCheck`. Meant for experiments.
   *
   * @default false
   */
  unsafeCombination: {
    type: 'switch',
    default: false,
    about: 'allow combinations of rules that can leave a cluster without a leader',
  },
  /**
   * URL or absolute path of a module whose default export is a class that implements `StateMachine`, such as
   * `new URL('./counter.js', import.meta.url)` or `require.resolve('./counter.js')`. Each node runs one instance
   * in a separate thread.
   *
   * @default null: committed values are only kept in the log
   */
  stateMachine: {
    type: 'custom',
    default: null as URL | string | null,
    defaultText: 'none, so committed values are only kept in the log',
    about: "URL of the state machine's module",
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
  },
  /**
   * Number of applied entries after which a node takes a snapshot and compacts its log. A node also takes one
   * after 8 MB of entries (up to 32 MB if the last snapshot was that large). A follower that is behind the
   * compacted log receives the snapshot.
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
  },
  /**
   * Folder for the disk stores. It is kept when the cluster stops, and a later cluster continues from it. In
   * an experiment, each cluster gets a new subfolder instead.
   *
   * @default null: a temporary folder that is removed when the cluster stops
   */
  dataDir: {
    type: 'path',
    default: null,
    defaultText: 'a temporary folder, removed at the end',
    flag: '--data-dir <folder>',
    about: 'folder for the disk stores; it is kept afterwards',
  },
  /**
   * Keeps the temporary data folder when the cluster stops.
   *
   * @default false
   */
  keep: { type: 'switch', default: false, flag: '--keep', about: 'keep the temporary data folder' },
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
  },
  /**
   * Maximum size of a proposed value, in characters of JSON. A node's thread handles no messages while it copies a
   * value, for about 5 ms per MB. A node's process takes up to 100 ms per MB, so with `placement: 'processes'` the
   * default election timeout grows to that.
   *
   * @default 1000000
   */
  maxValueBytes: {
    type: 'count',
    min: 1,
    max: 16_000_000,
    default: 1_000_000,
    about: 'maximum size of a value, in characters of JSON',
  },
  /** Capacity of each node's mailbox. Each of its two queues also holds at most 32 MB of values. */
  mailbox: {
    type: 'group',
    about: "capacity of each node's mailbox",
    of: {
      /**
       * Maximum number of queued votes, heartbeats and responses.
       *
       * @default 1024
       */
      control: {
        type: 'count',
        min: 1,
        max: 1_000_000,
        default: 1_024,
        about: 'maximum number of queued votes, heartbeats and responses',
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
  },
} as const;

const table: typeof memberTable & typeof coreTable & typeof clusterTable = {
  ...memberTable,
  ...coreTable,
  ...clusterTable,
};

/** All cluster options in one table, for the command line and the reference. */
export const clusterOptionTable: OptionTable = table;

/**
 * Options of `Cluster.start`. All are optional: `{}` starts five voters with disk stores in a temporary
 * folder.
 */
export interface ClusterOptions
  extends OptionsOf<typeof memberTable>, OptionsOf<typeof coreTable>, OptionsOf<typeof clusterTable> {}

/** A named set of protocol features: `'standard'` or `'vanilla'`. */
export type Profile = NonNullable<ClusterOptions['profile']>;

/** Limits on the automatic restarts of a node that exits unexpectedly, as in an OTP supervisor. */
export type RestartLimits = Required<NonNullable<ResolvedOptions<typeof clusterTable>['restart']>>;

/** {@link ClusterOptions} after validation, with all defaults filled in. The object is frozen. */
export interface ResolvedClusterOptions
  extends CoreOptions, Omit<ResolvedOptions<typeof clusterTable>, 'seed' | 'restart' | 'stateMachine'> {
  /** Ids of the voters with which the cluster was started. */
  readonly voters: readonly NodeId[];
  /** Ids of the learners with which the cluster was started. */
  readonly learners: readonly NodeId[];
  /** The seed in use. Pass it as the option `seed` to repeat the random draws. */
  readonly seed: number;
  /** URL of the state machine's module, or null if there is none. */
  readonly stateMachine: string | null;
  /** The restart limits. Null means that an unexpected exit marks the node as failed at once. */
  readonly restart: RestartLimits | null;
  /** Present if `snapshotAfter` was given. Otherwise snapshots become rarer as the state grows. */
  readonly isSnapshotAfterGiven?: true;
}

/**
 * Fills in the defaults of the Raft core's options, without validating them. Other options are dropped, so
 * the caller may pass the options of a whole cluster.
 */
export function coreOptions(
  given: { readonly [K in keyof CoreOptions]?: CoreOptions[K] | undefined } = {},
): CoreOptions {
  const { electionTimeoutMs = coreTable.electionTimeoutMs.default, adaptiveTimeout = null } = given;
  const defaults: CoreOptions = {
    ...resolveOptions(coreTable, {}),
    electionTimeoutMs,
    heartbeatMs: heartbeatFor(electionTimeoutMs),
    quorumPatience: electionTimeoutMs < coreTable.stallGraceMs.default ? 3 : 1,
    rules: standardRules,
    ...(adaptiveTimeout === null ? {} : adaptiveDefaults(adaptiveTimeout)),
    adaptiveTimeout,
  };
  const named = new Map<string, unknown>(Object.entries(given));
  const filled = Object.entries(defaults).map(([name, value]) => [name, named.get(name) ?? value]);
  return Object.fromEntries(filled) as CoreOptions;
}

/**
 * Validates the options, fills in the defaults and freezes the result. Has no side effects.
 *
 * @throws {ElectorateError} `invalidOption`, with `details` `{ option, rule, value }`.
 */
export function resolveClusterOptions(options: ClusterOptions = {}): ResolvedClusterOptions {
  const { nodes, learners: learning, ...given } = resolveOptions(table, options);
  const voters = membersFrom('nodes', nodes, 0);
  const learners = membersFrom('learners', learning, voters.length);
  checkMembers('nodes', voters, learners);
  const placement = given.hosts === null ? given.placement : 'processes';
  const { electionTimeoutMs = defaultTimeoutMs(placement, given.maxValueBytes) } = options;
  const core = coreOptions({
    ...options,
    ...timeoutsFrom({ ...options, electionTimeoutMs }, given.adaptiveTimeout),
    rules: { ...(given.profile === 'standard' ? standardRules : vanillaRules), ...given.rules },
  });
  checkPriorities(given.priorities, voters);
  checkTimes(core);
  checkRules(core, given.unsafeCombination);
  const { store, dataDir, keep } = given;
  checkOption(
    'dataDir',
    dataDir,
    store === 'disk' || dataDir === null,
    "to be left out when `store` is 'memory'",
  );
  const survives = store === 'disk' || placement === 'threads';
  checkOption(
    'store',
    store,
    survives,
    "to be 'disk' when nodes are processes, because a crash would lose the votes in memory",
  );
  checkHosts(given);
  checkOption('keep', keep, store === 'disk' || !keep, "to be false when `store` is 'memory'");
  checkOption(
    'keep',
    keep,
    dataDir === null || !keep,
    'to be false when `dataDir` is set, because that folder is always kept',
  );
  return deepFreeze({
    ...given,
    ...core,
    placement,
    priorities: { ...core.priorities },
    voters,
    learners,
    seed: given.seed ?? crypto.getRandomValues(new Uint32Array(1))[0] ?? 0,
    stateMachine: moduleFrom(given.stateMachine),
    restart: restartLimits(given.restart),
    ...(options.snapshotAfter === undefined ? {} : { isSnapshotAfterGiven: true as const }),
  });
}

/** The cluster options that the supervisor passes to each node. */
export interface NodeOptions extends Pick<
  ResolvedClusterOptions,
  'stateMachine' | 'stateMachineTimeoutMs' | 'snapshotAfter' | 'mailbox' | 'voteLog'
> {
  readonly options: CoreOptions;
  readonly scalesSnapshots?: boolean;
}

export function nodeOptions(cluster: ResolvedClusterOptions): NodeOptions {
  const { stateMachine, stateMachineTimeoutMs, snapshotAfter, mailbox, voteLog } = cluster;
  return {
    options: coreOptions(cluster),
    stateMachine,
    stateMachineTimeoutMs,
    snapshotAfter,
    scalesSnapshots: cluster.isSnapshotAfterGiven !== true,
    mailbox,
    voteLog,
  };
}

/**
 * Validates the node options that a host receives from a remote cluster, by the rules for a cluster with
 * `hosts`.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveNodeOptions({
  options,
  stateMachine,
  stateMachineTimeoutMs,
  snapshotAfter,
  scalesSnapshots,
  mailbox,
  voteLog,
}: NodeOptions): NodeOptions {
  const isAdaptive = options.adaptiveTimeout !== null;
  const voters = Object.keys(options.priorities);
  const cluster = {
    ...checkNames('options', options, Object.keys(coreTable)),
    stateMachine,
    stateMachineTimeoutMs,
    snapshotAfter: scalesSnapshots === true ? undefined : snapshotAfter,
    mailbox,
    voteLog,
    electionTimeoutMs: isAdaptive ? 'adaptive' : options.electionTimeoutMs,
    nodes: voters.length === 0 ? 1 : voters,
    hosts: ['127.0.0.1:7500'],
    // The remote cluster has already checked this combination against its own `unsafeCombination`.
    unsafeCombination: true,
  };
  return nodeOptions(resolveClusterOptions(cluster as ClusterOptions));
}

/** Five heartbeats per election timeout let a few be late or lost before followers suspect the leader. */
function heartbeatFor(electionTimeoutMs: number): number {
  return Math.max(minHeartbeatMs, electionTimeoutMs / 5);
}

/**
 * Defaults for an adaptive timeout. It is meant to survive sudden slowdowns, so leaders wait longer for a
 * quorum and stalled nodes get a longer grace period.
 */
function adaptiveDefaults({ minMs, maxMs }: AdaptiveTimeout): Partial<CoreOptions> {
  return {
    electionTimeoutMs: minMs,
    heartbeatMs: Math.min(heartbeatFor(minMs), heartbeatFor(coreTable.electionTimeoutMs.default)),
    quorumPatience: 3,
    stallGraceMs: maxMs,
  };
}

/** A node's process sends no heartbeat while it encodes a value for its sockets, for up to 100 ms per MB. */
function defaultTimeoutMs(placement: string, maxValueBytes: number): number {
  const neededMs = placement === 'processes' ? Math.ceil(maxValueBytes / 10_000) : 0;
  return Math.max(coreTable.electionTimeoutMs.default, neededMs);
}

function timeoutsFrom(
  { electionTimeoutMs = coreTable.electionTimeoutMs.default, adaptiveTimeout }: ClusterOptions,
  { minMs, maxMs = Math.max(minMs, 2_000), ...memory }: ResolvedOptions<typeof coreTable>['adaptiveTimeout'],
): Pick<CoreOptions, 'electionTimeoutMs' | 'adaptiveTimeout'> {
  if (electionTimeoutMs !== 'adaptive') {
    const rule = `to be left out unless \`electionTimeoutMs\` is 'adaptive' (it is ${electionTimeoutMs})`;
    for (const [name, value] of Object.entries(adaptiveTimeout ?? {}))
      checkOption(`adaptiveTimeout.${name}`, value, value === undefined, rule);
    return { electionTimeoutMs, adaptiveTimeout: null };
  }
  const rule = `to be at least \`adaptiveTimeout.minMs\` (${minMs})`;
  checkOption('adaptiveTimeout.maxMs', maxMs, maxMs >= minMs, rule);
  return { electionTimeoutMs: minMs, adaptiveTimeout: { minMs, maxMs, ...memory } };
}

function checkTimes(core: CoreOptions): void {
  const { electionTimeoutMs, adaptiveTimeout, heartbeatMs, quorumPatience } = core;
  const timeout = adaptiveTimeout === null ? 'electionTimeoutMs' : 'adaptiveTimeout.minMs';
  checkOption(
    'heartbeatMs',
    heartbeatMs,
    heartbeatMs < electionTimeoutMs,
    `to be less than \`${timeout}\` (${electionTimeoutMs})`,
  );
  const maxMultiple = Math.floor(maxDurationMs / longestTimeout(core));
  checkOption(
    'quorumPatience',
    quorumPatience,
    quorumPatience >= 1 && quorumPatience <= maxMultiple,
    `to be from 1 to ${maxMultiple}, so that the wait is at most ${maxDurationMs} ms`,
  );
}

function checkRules({ rules, voteTimeoutMs }: CoreOptions, unsafeCombination: boolean): void {
  checkOption(
    'rules.lease',
    rules.lease,
    unsafeCombination || rules.lease === rules.quorumCheck,
    `to equal \`rules.quorumCheck\` (${rules.quorumCheck}) unless \`unsafeCombination\` is set`,
  );
  checkOption(
    'voteTimeoutMs',
    voteTimeoutMs,
    voteTimeoutMs === null || rules.retryWait || rules.stepDownOnVoteTimeout || unsafeCombination,
    // Without a random delay, two candidates that split the vote would retry in lockstep forever.
    'to be left out without the rules `retryWait` and `stepDownOnVoteTimeout` unless `unsafeCombination` is set',
  );
}

function moduleFrom(module: unknown): string | null {
  if (module === null) return null;
  // Test for a path first, because a Windows path such as `C:\counter.js` also parses as a URL.
  if (typeof module === 'string' && isAbsolute(module)) return pathToFileURL(module).href;
  // A test environment may replace the global `URL`, so `instanceof` would miss one of the two classes.
  const isUrl = Object.prototype.toString.call(module) === '[object URL]';
  const url = isUrl || typeof module === 'string' ? String(module) : '';
  checkOption(
    'stateMachine',
    module,
    URL.canParse(url),
    "to be the URL or absolute path of a module, e.g. new URL('./counter.js', import.meta.url) or require.resolve('./counter.js')",
  );
  return url;
}

/** Options that refer to files or threads of this machine, and so cannot be combined with `hosts`. */
const localOnlyOptions = ['dataDir', 'stateMachine', 'voteLog', 'niceness'] as const;

function checkHosts({ hosts, certificate, ...given }: ResolvedOptions<typeof clusterTable>): void {
  checkOption(
    'certificate',
    certificate,
    hosts !== null || certificate === null,
    'to be left out without `hosts`',
  );
  if (hosts === null) return;
  checkOption('hosts', hosts, hosts.length > 0, 'to name at least one machine');
  const elsewhere = '`certificate` to be set, because remote hosts require TLS';
  for (const host of hosts) checkAddress('hosts', host, certificate === null ? elsewhere : null);
  for (const option of localOnlyOptions)
    checkOption(
      option,
      given[option],
      !given[option],
      'to be left out with `hosts`, because it applies only to this machine',
    );
}

function restartLimits(given: ResolvedOptions<typeof clusterTable>['restart']): RestartLimits | null {
  if (given === null) return null;
  const { backoffMs, maxBackoffMs = Math.max(2_000, backoffMs) } = given;
  const rule = `to be at least \`restart.backoffMs\` (${backoffMs})`;
  checkOption('restart.maxBackoffMs', maxBackoffMs, maxBackoffMs >= backoffMs, rule);
  return { ...given, maxBackoffMs };
}

function deepFreeze<T extends object>(value: T): T {
  for (const part of Object.values(value)) {
    if (typeof part === 'object' && part !== null && !Object.isFrozen(part)) deepFreeze(part);
  }
  return Object.freeze(value);
}
