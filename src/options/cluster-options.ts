/** Defines the options of a cluster, their defaults, and the checks that involve several options. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { checkAddress } from './address.js';
import { memoryStoreMb } from '../base/limits.js';
import {
  checkOption,
  resolveOptions,
  type OptionsOf,
  type OptionTable,
  type ResolvedOptions,
} from './option-table.js';
import { checkRules, checkTimes, coreOptions, coreTable, timeoutsFrom } from './core-options.js';
import { checkMembers, checkPriorities, membersFrom, memberTable } from './members.js';
import type { NodeId } from '../raft/brands.js';
import { standardRules, vanillaRules, type CoreOptions } from '../raft/options.js';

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

/** A node's process sends no heartbeat while it encodes a value for its sockets, for up to 100 ms per MB. */
function defaultTimeoutMs(placement: string, maxValueBytes: number): number {
  const neededMs = placement === 'processes' ? Math.ceil(maxValueBytes / 10_000) : 0;
  return Math.max(coreTable.electionTimeoutMs.default, neededMs);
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
