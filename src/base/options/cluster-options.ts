/** Joins the option tables of a cluster, and resolves a user's options with the checks that span several. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { isRunByNestedImportOf } from '../process/hosted-machine.js';
import { randomUint32 } from '../real-random.js';
import { checkAddress } from './address.js';
import { clusterTable } from './cluster-table.js';
import { checkOption, refuseOption, resolveOptions } from './option-table.js';
import type { OptionsOf, OptionSpec, ResolvedOptions } from './option-table.js';
import { checkRules, checkTimes, coreOptions, coreTable, timeoutsFrom } from './core-options.js';
import { engineTable } from './engine.js';
import { checkMembers, checkPriorities, membersFrom, memberTable } from './members.js';
import type { NodeId } from '../../raft/brands.js';
import type { CoreOptions, Rules } from '../../raft/options.js';
import { clusterRulesOf, designOf, isModel, type Design } from './designs.js';

/**
 * Where an option applies, besides a cluster of threads on this machine. A place with `false` refuses any value but
 * the default.
 */
interface Places {
  /** `Replica.start`, which refuses even the default. A replica is one node, stores on disk, and needs its leases. */
  readonly replica: boolean;
  /** A cluster with `hosts`, whose nodes cannot use the files or threads of this machine. */
  readonly hosts: boolean;
  /** `Cluster.start({ engine: 'simulation' })`, which runs the supervisor and the actors in virtual time. */
  readonly simulation: boolean;
  /** A simulated benchmark case, which runs only the Raft core. With `'unused'`, another case of its experiment must use the option. */
  readonly simulatedCase: boolean | 'unused';
}

/** The entry of a cluster option. All refusals, warnings and comparisons by place derive from these fields. */
type ClusterOptionSpec = OptionSpec & {
  readonly applies: 'everywhere' | Places;
  /** The rules that use the option, if nothing else does. If all are off, a cluster warns of it and an experiment refuses it. */
  readonly usedBy?: readonly (keyof Rules)[];
  /**
   * By default, a comparison of results pairs cases by the option, and lists a difference in it. `'unlisted'` omits
   * the difference, because it cannot explain a figure. `'ignored'` also takes cases that differ in it for the same.
   */
  readonly comparison?: 'unlisted' | 'ignored';
};

const table: typeof memberTable & typeof coreTable & typeof clusterTable = {
  ...memberTable,
  ...coreTable,
  ...clusterTable,
};

/** The cluster options that commands, benchmark cases and replicas share: all but `engine`, `audit` and `trace`. */
export const clusterOptionTable: Readonly<Record<string, ClusterOptionSpec>> = table;

/** The names of the cluster options that a replica refuses. */
export type RefusedByReplica = keyof (typeof engineTable & {
  [K in keyof typeof table as (typeof table)[K] extends { applies: { replica: false } } ? K : never]: K;
});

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
  extends
    CoreOptions,
    Omit<ResolvedOptions<typeof clusterTable>, 'design' | 'seed' | 'restart' | 'stateMachine'> {
  /** Present if `design` was given. Otherwise `profile` names the design. */
  readonly design?: Design;
  /** What runs the cluster. The options of a benchmark case or a replica do not have it. */
  readonly engine?: 'threads' | 'simulation';
  /** Present if the state machine is audited. */
  readonly audit?: true;
  /** Present if the nodes emit an event for each turn. */
  readonly trace?: true;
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
 * @param rulesOf Returns the default rules for the chosen design.
 * @throws {ElectorateError} `invalidOption`, with `details` `{ option, rule, value }`.
 */
export function resolveClusterOptions(
  options: ClusterOptions = {},
  rulesOf: typeof clusterRulesOf = clusterRulesOf,
): ResolvedClusterOptions {
  checkProfile(options);
  const all = resolveOptions({ ...table, ...engineTable }, options);
  const { nodes, learners: learning, engine, audit, trace, ...given } = all;
  if (engine === 'simulation') checkPlace('simulation', all);
  else if (audit)
    refuseOption('audit', audit, "to be left out unless `Cluster.start` gets `engine: 'simulation'`");
  if (audit && given.stateMachine === null)
    refuseOption('audit', audit, 'to be left out without a `stateMachine`');
  const voters = membersFrom('nodes', nodes, 0);
  const learners = membersFrom('learners', learning, voters.length);
  checkMembers('nodes', voters, learners);
  const placement = given.hosts === null ? given.placement : 'processes';
  const { electionTimeoutMs = defaultTimeoutMs(placement, given.maxValueBytes) } = options;
  const design = designOf(given);
  const profile: Profile = design === 'standard' ? 'standard' : 'vanilla';
  if (options.profile !== undefined && options.profile !== profile)
    refuseOption('profile', options.profile, `to be left out when \`design\` is '${design}'`);
  const core = coreOptions({
    ...options,
    design,
    ...timeoutsFrom({ ...options, electionTimeoutMs }, given.adaptiveTimeout),
    rules: { ...rulesOf(design), ...given.rules },
  });
  checkPriorities(given.priorities, voters);
  // The next check would blame a heartbeat interval that the user has not set.
  if (options.heartbeatMs === undefined && core.heartbeatMs >= core.electionTimeoutMs)
    refuseOption(
      'electionTimeoutMs',
      electionTimeoutMs,
      `to exceed the heartbeat interval of the design ${design} (${core.heartbeatMs})`,
    );
  checkTimes(core);
  checkRules(core, design, given.unsafeCombination);
  const { store, dataDir, keep } = given;
  if (store === 'memory' && dataDir !== null)
    refuseOption('dataDir', dataDir, "to be left out when `store` is 'memory'");
  const survives = store === 'disk' || placement === 'threads';
  checkOption(
    'store',
    store,
    survives,
    "to be 'disk' when nodes are processes, because a crash would lose the votes in memory",
  );
  checkHosts(all);
  checkOption('keep', keep, store === 'disk' || !keep, "to be false when `store` is 'memory'");
  if (keep && dataDir !== null)
    refuseOption('keep', keep, 'to be false when `dataDir` is set, because that folder is always kept');
  const stateMachine = moduleFrom(given.stateMachine);
  if (stateMachine !== null && engine !== 'simulation' && isRunByNestedImportOf(stateMachine))
    refuseOption(
      'stateMachine',
      stateMachine,
      'to be a module that does not start its own nodes, because each node imports it (move the class to a file of its own that does not import the script)',
    );
  const tracing: { trace?: true } = trace ? { trace } : {};
  return deepFreeze({
    ...given,
    ...tracing,
    ...core,
    profile,
    placement,
    priorities: { ...core.priorities },
    voters,
    learners,
    seed: given.seed ?? randomUint32(),
    stateMachine,
    restart: restartLimits(given.restart),
    ...(options.engine === undefined ? {} : { engine }),
    ...(audit ? { audit } : {}),
    ...(options.snapshotAfter === undefined ? {} : { isSnapshotAfterGiven: true as const }),
  });
}

/** Points to `design` if a design that is no profile is given as one. */
function checkProfile(options: ClusterOptions | null): void {
  const design = options?.profile;
  if (isModel(design))
    refuseOption('profile', design, `to be 'standard' or 'vanilla' (for ${design}, use \`design\`)`);
}

/** Returns the names of the cluster options whose entry has this value for this place. */
export function optionsWhere(place: keyof Places, value: boolean | 'unused'): string[] {
  return Object.entries(clusterOptionTable)
    .filter(([, { applies }]) => (applies === 'everywhere' || applies[place]) === value)
    .map(([name]) => name);
}

/** Returns those of the named options that differ from their defaults. */
export function offDefault(names: readonly string[], given: object, defaults: object): string[] {
  return names.filter((name) => {
    const value: unknown = Reflect.get(given, name);
    const unset: unknown = Reflect.get(defaults, name);
    // The first comparison takes -0 for 0.
    return value !== unset && !isDeepStrictEqual(value, unset);
  });
}

const refusals = {
  hosts: 'to be left out with `hosts`, because it applies only to this machine',
  simulation:
    "to be left out when `engine` is 'simulation', which has no threads, processes, network or files",
  simulatedCase: 'to be omitted in a simulation, which models only voters, links and write delays',
};

/**
 * @param defaults The defaults in the form of `given`, if that is not the form of the table.
 * @throws {ElectorateError} `invalidOption` for the first option that is set but does not apply in this place.
 */
export function checkPlace(place: keyof typeof refusals, given: object, defaults?: object): void {
  const [option] = offDefault(optionsWhere(place, false), given, defaults ?? resolveOptions(table, {}));
  if (option !== undefined) refuseOption(option, Reflect.get(given, option), refusals[place]);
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
  if (/^https?:/u.test(url))
    refuseOption(
      'stateMachine',
      url,
      "to be a local module. Under jsdom, Vitest rewrites `new URL(…, import.meta.url)`, so pass join(import.meta.dirname, 'counter.js')",
    );
  return url;
}

function checkHosts(given: ResolvedOptions<typeof table>): void {
  const { hosts, certificate } = given;
  if (hosts === null && certificate !== null)
    refuseOption('certificate', certificate, 'to be left out without `hosts`');
  if (hosts === null) return;
  checkOption('hosts', hosts, hosts.length > 0, 'to name at least one machine');
  const elsewhere = '`certificate` to be set, because remote hosts require TLS';
  for (const host of hosts) checkAddress('hosts', host, certificate === null ? elsewhere : null);
  checkPlace('hosts', given);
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
