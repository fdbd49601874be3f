/** Joins the option tables of a cluster, and resolves a user's options with the checks that span several. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { randomUint32 } from '../base/real-random.js';
import { checkAddress } from './address.js';
import { clusterTable } from './cluster-table.js';
import {
  checkOption,
  resolveOptions,
  type OptionsOf,
  type OptionTable,
  type ResolvedOptions,
} from './option-table.js';
import { checkRules, checkTimes, coreOptions, coreTable, timeoutsFrom } from './core-options.js';
import { checkSimulated, engineTable } from './engine.js';
import { checkMembers, checkPriorities, membersFrom, memberTable } from './members.js';
import type { NodeId } from '../raft/brands.js';
import { standardRules, vanillaRules, type CoreOptions } from '../raft/options.js';

const table: typeof memberTable & typeof coreTable & typeof clusterTable = {
  ...memberTable,
  ...coreTable,
  ...clusterTable,
};

/** The cluster options that commands, benchmark cases and replicas share: all but `engine` and `audit`. */
export const clusterOptionTable: OptionTable = table;

/**
 * Options of `Cluster.start`. All are optional: `{}` starts five voters with disk stores in a temporary
 * folder.
 */
export interface ClusterOptions
  extends
    OptionsOf<typeof memberTable>,
    OptionsOf<typeof coreTable>,
    OptionsOf<typeof clusterTable>,
    OptionsOf<typeof engineTable> {}

/** A named set of protocol features: `'standard'` or `'vanilla'`. */
export type Profile = NonNullable<ClusterOptions['profile']>;

/** Limits on the automatic restarts of a node that exits unexpectedly, as in an OTP supervisor. */
export type RestartLimits = Required<NonNullable<ResolvedOptions<typeof clusterTable>['restart']>>;

/** {@link ClusterOptions} after validation, with all defaults filled in. The object is frozen. */
export interface ResolvedClusterOptions
  extends CoreOptions, Omit<ResolvedOptions<typeof clusterTable>, 'seed' | 'restart' | 'stateMachine'> {
  /** What runs the cluster. The options of a benchmark case or a replica do not have it. */
  readonly engine?: 'threads' | 'simulation';
  /** Present if the state machine is audited. */
  readonly audit?: true;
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
  const {
    nodes,
    learners: learning,
    engine,
    audit,
    ...given
  } = resolveOptions({ ...table, ...engineTable }, options);
  if (engine === 'simulation') checkSimulated(given);
  checkOption(
    'audit',
    audit,
    !audit || engine === 'simulation',
    "to be left out unless `Cluster.start` gets `engine: 'simulation'`",
  );
  checkOption(
    'audit',
    audit,
    !audit || given.stateMachine !== null,
    'to be left out without a `stateMachine`',
  );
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
    seed: given.seed ?? randomUint32(),
    stateMachine: moduleFrom(given.stateMachine),
    restart: restartLimits(given.restart),
    ...(options.engine === undefined ? {} : { engine }),
    ...(audit ? { audit } : {}),
    ...(options.snapshotAfter === undefined ? {} : { isSnapshotAfterGiven: true as const }),
  });
}

/** A node's process sends no heartbeat while it encodes a value for its sockets, for up to 100 ms per MB. */
function defaultTimeoutMs(placement: string, maxValueBytes: number): number {
  const neededMs = placement === 'processes' ? Math.ceil(maxValueBytes / 10_000) : 0;
  return Math.max(coreTable.electionTimeoutMs.default, neededMs);
}

/** Returns the text of a warning if `maxValueBytes` has raised the default election timeout, or null. */
export function raisedTimeoutWarning(
  given: ClusterOptions,
  { electionTimeoutMs, maxValueBytes }: ResolvedClusterOptions,
): string | null {
  const defaultMs = coreTable.electionTimeoutMs.default;
  if (given.electionTimeoutMs !== undefined || electionTimeoutMs === defaultMs) return null;
  return (
    `\`maxValueBytes\` of ${maxValueBytes} raises the election timeout from ${defaultMs} to ${electionTimeoutMs} ms, ` +
    "because a node's process sends no heartbeat while it encodes such a value. Set `electionTimeoutMs` to choose the timeout yourself"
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
