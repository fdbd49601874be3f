/** The options of `adviseTimeouts`, and the checks between them. */
import { randomInt } from 'node:crypto';
import {
  refuseOption,
  resolveOptions,
  type OptionsOf,
  type OptionTable,
  type ResolvedOptions,
} from '../../base/options/option-table.js';
import { clusterTable } from '../../base/options/cluster-table.js';
import { isModel } from '../../base/options/designs.js';
import { cpuCount } from '../../base/process/cpu-lists.js';
import type { Advice } from '../result/prediction/advice.js';
import type { AdviceTrial } from '../result/format/result.js';
import { checkOnThreads } from '../load/engine-limits.js';
import { checkLoads } from '../load/check.js';
import { loadsOf } from '../load/loads.js';
import { PauseFileReader } from '../pause-file/read.js';

const table = {
  /**
   * The number of voting nodes, at least 3.
   *
   * @default 5
   */
  nodes: { type: 'count', min: 3, default: 5, flag: '--nodes <count>', about: 'number of voting nodes' },
  /**
   * The election design.
   *
   * @default 'standard'
   */
  design: {
    type: 'choice',
    of: ['standard', 'vanilla'],
    defaultText: 'standard',
    flag: '--design <name>',
    about: 'election rules: standard, or vanilla (the Raft paper only)',
  },
  /**
   * Another name for `design`.
   *
   * @default 'standard'
   */
  profile: {
    ...clusterTable.profile,
    about: 'another name for the design',
  } as Omit<typeof clusterTable.profile, 'about'> & { readonly about: string },
  /**
   * The network round-trip time between two nodes, in ms.
   *
   * @default measured
   */
  roundTripMs: {
    type: 'number',
    above: 0,
    max: 60_000,
    defaultText: 'measured',
    flag: '--round-trip <ms>',
    about: 'network round-trip time between two nodes',
  },
  /**
   * The duration of one durable write, in ms.
   *
   * @default measured
   */
  flushMs: {
    type: 'number',
    above: 0,
    max: 60_000,
    defaultText: 'measured',
    flag: '--flush <ms>',
    about: 'duration of one durable write (fsync)',
  },
  /**
   * The longest event-loop stall that must not trigger an election, in ms. Required with `hosts`.
   *
   * @default derived from measured stalls
   */
  loopLagMs: {
    type: 'number',
    above: 0,
    max: 60_000,
    defaultText: 'derived from measured stalls',
    flag: '--loop-lag <ms>',
    about: 'longest event-loop stall that must not trigger an election',
  },
  /**
   * The CPU, memory or disk contention under which the machine is measured and the recommended timeouts are
   * validated, such as `'quota:50+burners:2'`. Cannot be combined with `loopLagMs` or `hosts`.
   *
   * @default 'none'
   */
  contention: {
    type: 'text',
    default: 'none',
    flag: '--contention <load>',
    about: 'measure and validate under this load, as for stress, e.g. quota:50+burners:2',
  },
  /**
   * The acceptable number of false elections per hour, given the measured stalls. Cannot be combined with
   * `loopLagMs`.
   *
   * @default 1
   */
  falseElectionsPerHour: {
    type: 'number',
    above: 0,
    defaultText: '1',
    flag: '--false-elections <rate>',
    about: 'acceptable false elections per hour, given the measured stalls',
  },
  /**
   * The number of consecutive lost heartbeats that must not trigger an election.
   *
   * @default 3
   */
  lostHeartbeats: {
    type: 'count',
    min: 0,
    default: 3,
    flag: '--lost-heartbeats <count>',
    about: 'consecutive lost heartbeats that must not trigger an election',
  },
  /**
   * The engine on which the recommended timeouts are validated.
   *
   * @default 'threads', or 'simulation' if `roundTripMs`, `flushMs` or `loopLagMs` is set without `hosts`
   */
  engine: {
    type: 'choice',
    of: ['threads', 'simulation'],
    defaultText: 'threads; simulation if a round trip, flush or loop lag is given',
    flag: '--engine <name>',
    about: 'engine on which the recommended timeouts are validated',
  },
  /**
   * The store whose write latency is measured.
   *
   * @default 'disk'
   */
  store: {
    type: 'choice',
    of: ['disk', 'memory'],
    default: 'disk',
    flag: '--store <kind>',
    about: 'store whose write latency is measured',
  },
  /**
   * The addresses of the hosts that run the nodes, as for `Cluster.start`. By default the nodes run on this
   * machine.
   *
   * @default null
   */
  hosts: clusterTable.hosts as typeof clusterTable.hosts,
  /**
   * The TLS client certificate for connecting to `hosts`, as for `Cluster.start`.
   *
   * @default null
   */
  certificate: clusterTable.certificate as typeof clusterTable.certificate,
  /**
   * The number of leader crashes that validate the recommended timeouts. Under `contention` they happen once
   * a second, and their number is approximate.
   *
   * @default 100, or 2000 in a simulation
   */
  elections: {
    type: 'count',
    min: 1,
    max: 1_000_000,
    defaultText: '100; 2000 in a simulation',
    flag: '--elections <count>',
    about: 'number of leader crashes that validate the recommended timeouts',
  },
  /**
   * How long an idle cluster is monitored for stalls, in ms. On local threads this is repeated with the
   * recommended timeouts.
   *
   * @default 10000
   */
  watchMs: {
    type: 'number',
    min: 500,
    max: 60_000,
    default: 10_000,
    flag: '--watch <ms>',
    about: 'how long to monitor an idle cluster for stalls, before and after applying the timeouts',
  },
  /**
   * The seed for all random choices.
   *
   * @default random
   */
  seed: clusterTable.seed as typeof clusterTable.seed,
} as const;

export const adviseOptionTable: OptionTable = table;

/** The options of `adviseTimeouts`. Latencies that are omitted are measured on this machine. */
export interface AdviseOptions extends OptionsOf<typeof table> {}

/** The validated options, with defaults filled in. */
export interface Settings extends ResolvedOptions<typeof table> {
  readonly wishes: Advice['basis']['wishes'];
  readonly given: AdviceTrial['given'];
  readonly engine: 'threads' | 'simulation';
  readonly elections: number;
  readonly seed: number;
}

/**
 * Validates the options and fills in the defaults.
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveAdviseOptions(options: AdviseOptions): Settings {
  for (const name of ['design', 'profile'] as const) refuseModel(name, options?.[name]);
  const resolved = resolveOptions(table, options);
  const { nodes, lostHeartbeats, falseElectionsPerHour, loopLagMs } = resolved;
  const profile = resolved.design ?? resolved.profile;
  if (options.profile !== undefined && options.profile !== profile)
    refuseOption('profile', options.profile, `to be left out when \`design\` is '${profile}'`);
  const given = (['roundTripMs', 'flushMs', 'loopLagMs'] as const).filter(
    (name) => resolved[name] !== undefined,
  );
  const { engine = given.length === 0 || resolved.hosts !== null ? 'threads' : 'simulation' } = resolved;
  if (engine === 'simulation' && given.length === 3 && options.store !== undefined) {
    refuseOption(
      'store',
      options.store,
      'to be omitted in a simulation with `roundTripMs`, `flushMs` and `loopLagMs`, which measures nothing',
    );
  }
  if (engine === 'simulation' && loopLagMs !== undefined && options.watchMs !== undefined) {
    refuseOption(
      'watchMs',
      options.watchMs,
      'to be omitted in a simulation with `loopLagMs`, which measures no stalls',
    );
  }
  const contention = resolveContention(resolved);
  if (resolved.hosts !== null && loopLagMs === undefined) {
    const rule = 'to be set with `hosts`, because stalls can only be measured on this machine';
    refuseOption('loopLagMs', loopLagMs, rule);
  }
  if (loopLagMs !== undefined && falseElectionsPerHour !== undefined) {
    const rule = 'to be omitted with `loopLagMs`, which already sets the stall to tolerate';
    refuseOption('falseElectionsPerHour', falseElectionsPerHour, rule);
  }
  return {
    ...resolved,
    design: profile,
    profile,
    wishes: {
      nodes,
      profile,
      lostHeartbeats,
      falseElectionsPerHour: falseElectionsPerHour ?? 1,
      toleratedStallMs: loopLagMs ?? 0,
    },
    contention,
    given,
    engine,
    elections: resolved.elections ?? (engine === 'threads' ? 100 : 2000),
    seed: resolved.seed ?? randomInt(2 ** 32),
  };
}

/** The formulas do not cover the models, so the error says where a library's settings are. */
function refuseModel(option: string, design: unknown): void {
  if (!isModel(design)) return;
  const hint =
    design === 'lease-only'
      ? 'lease-only has no library to configure; test its timeouts with `stress`'
      : `leave it out: the report lists ${String(design)} under "Settings for other Raft implementations"`;
  refuseOption(option, design, `to be 'standard' or 'vanilla' (${hint})`);
}

/**
 * Validates the contention.
 * @throws {ElectorateError} `invalidOption`, also if the contention could not influence the advice.
 */
function resolveContention({
  contention,
  hosts,
  loopLagMs,
  store,
  flushMs,
}: ResolvedOptions<typeof table>): string {
  const text = contention.trim();
  const pauseFiles = new PauseFileReader().filesOf(checkLoads(text, cpuCount()));
  const loads = loadsOf({ contention, pauseFiles });
  if (loads.length === 0) return text;
  loads.forEach(checkOnThreads);
  const refuse = (rule: string): never => refuseOption('contention', text, rule);
  if (hosts !== null) refuse('to be omitted with `hosts`, because load can only be applied on this machine');
  if (loopLagMs !== undefined)
    refuse('to be omitted with `loopLagMs`, which replaces the stalls that the load would cause');
  if (loads.every(({ nodes }) => nodes === 'follower'))
    refuse('not to target only @follower, because the timeouts follow from the stalls of the leader');
  if (flushMs !== undefined && loads.every(({ traits }) => traits.takes === 'disk'))
    refuse('not to load only the disk with `flushMs`, which replaces the measured write time');
  if (store === 'memory' && loads.every(({ kind }) => kind === 'flushes'))
    refuse("not to be only `flushes` with the store 'memory', which uses no disk");
  return text;
}
