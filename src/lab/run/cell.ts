/** The options of a cell (one benchmark case), and the checks for options that conflict. */
import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../base/guards.js';
import { checkNiceness } from '../../supervision/priority.js';
import { checkNodes, readContention } from '../../contention/contentions.js';
import { fixedDelay, resolveDelay, type Delay } from '../../options/delay.js';
import {
  refuseOption,
  resolveOptions,
  type OptionsOf,
  type OptionTable,
  type ResolvedOptions,
} from '../../options/option-table.js';
import {
  clusterOptionTable,
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from '../../options/cluster-options.js';
import { faults, defaultFault } from '../faults/faults.js';
import { faultNames } from '../faults/names.js';
import type { Cell } from '../result/cell.js';
import { checkDataDir } from './data-folders.js';
import { resolveNetwork, withNodesOfRegions } from './network-options.js';

const table = {
  /**
   * The label of this benchmark case in results and reports.
   *
   * @default ''
   */
  name: { type: 'text', default: '', about: 'label of this benchmark case in results and reports' },
  /**
   * Where the nodes run. `'threads'` uses real worker threads. `'simulation'` runs the same Raft core in
   * virtual time, at thousands of elections per second, and is deterministic for a given `cluster.seed`.
   *
   * @default 'threads'
   */
  engine: {
    type: 'choice',
    of: ['threads', 'simulation'],
    default: 'threads',
    flag: '--engine <name>',
    about: 'threads: real worker threads; simulation: virtual time, thousands of elections per second',
  },
  /**
   * The fault that is injected into the leader to cause each election.
   *
   * - `'crash'` terminates its thread, and `'kill'` kills its process (needs `placement: 'processes'`).
   * - `'hang'` blocks its thread, and `'disk-stall'` blocks its writes.
   * - `'isolate'` cuts all its links, `'cut-out'` the outgoing ones and `'cut-in'` the incoming ones.
   * - `'transfer'`, `'shutdown'` and `'remove'` transfer leadership, shut the leader down gracefully and
   * remove it from the cluster.
   * - `'start'` injects nothing and measures the first election of a new cluster each time.
   *
   * @default 'crash', or no fault with `contention` or `writes`
   */
  fault: {
    type: 'choice',
    of: faultNames as typeof faultNames,
    default: null,
    defaultText: 'crash; none under contention or with writes',
    flag: '--fault <kind>',
    about: 'fault to inject into the leader; start measures the first election of new clusters',
  },
  /**
   * Whether the surviving nodes have equal logs when the leader fails. With `'different'`, as in figure 16 of
   * the Raft paper, only half of them can win, and adopting a term costs no write delay. `'different'` needs
   * the fault `'crash'`.
   *
   * @default 'equal'
   */
  logs: {
    type: 'choice',
    of: ['equal', 'different'],
    default: 'equal',
    about: 'whether the surviving nodes have equal logs; with different logs only half can win',
  },
  /**
   * The number of elections to measure, from 1 to 1,000,000. Cannot be combined with `durationMs`, `writes`
   * or `contention`.
   *
   * @default 60, or 1000 in a simulation
   */
  elections: {
    type: 'count',
    min: 1,
    max: 1_000_000,
    defaultText: '60; 1000 in a simulation',
    flag: '--elections <count>',
    about: 'number of elections to measure',
  },
  /**
   * Measures write and read throughput on a replicated map instead of election latency. If `fault` is set, it
   * is injected halfway through the writes. Needs the engine `'threads'`.
   *
   * @default false
   */
  writes: {
    type: 'switch',
    default: false,
    flag: '--writes',
    about: 'measure write and read throughput instead of election latency',
  },
  /**
   * The size of each value that is written and read, in bytes. Needs `writes`.
   *
   * @default 100
   */
  valueBytes: {
    type: 'count',
    min: 1,
    max: 1_000_000,
    defaultText: '100',
    flag: '--value-bytes <count>',
    about: 'with writes: size of each value, in bytes',
  },
  /**
   * The total request rate per second, sent without waiting for replies (open loop). Needs `writes`.
   * Requests that the cluster refuses are counted and not retried. Without it, each client sends its next request
   * when the previous one completes.
   *
   * @default undefined
   */
  rate: {
    type: 'number',
    above: 0,
    max: 1_000_000,
    defaultText: 'closed loop: each client waits for its reply',
    flag: '--rate <count>',
    about: 'with writes: requests per second, sent without waiting for replies (open loop)',
  },
  /**
   * The number of clients. During elections, each writes every `clientIntervalMs`, and the result gains
   * `outageMs`. With `writes`, this is the number of concurrent clients.
   *
   * @default 0, or 64 with `writes`
   */
  clients: {
    type: 'count',
    min: 0,
    max: 10_000,
    defaultText: '0; 64 with writes',
    flag: '--clients <count>',
    about: 'number of clients that write during the elections; with writes: concurrent clients',
  },
  /**
   * The interval between two writes of one client during elections, in ms. Needs `clients`; cannot be
   * combined with `writes`.
   *
   * @default 10
   */
  clientIntervalMs: {
    type: 'number',
    min: 1,
    max: 60_000,
    defaultText: '10',
    flag: '--client-interval <ms>',
    about: 'interval between two writes of one client',
  },
  /**
   * The one-way network delay between any two nodes, such as `{ type: 'uniform', minMs: 30, maxMs: 40 }`. On
   * threads it is added to the real delay. With `regions`, it applies only within a region. Cannot be combined
   * with `contention`.
   *
   * @default none on threads, a fixed 0.1 ms in a simulation
   */
  linkDelay: {
    type: 'custom',
    default: null as Delay | number | null,
    defaultText: 'none; 0.1 in a simulation',
    flag: '--link-delay <delay>',
    about: 'one-way network delay between nodes in ms, e.g. 5 or uniform:30:40',
  },
  /**
   * The probability that a message between two nodes is lost, from 0 to below 1. Each message is dropped
   * independently, as a datagram would be. Cannot be combined with `contention`.
   *
   * @default 0
   */
  linkLoss: {
    type: 'custom',
    default: null as number | null,
    defaultText: '0',
    flag: '--link-loss <share>',
    about: 'share of the messages between nodes that is lost, e.g. 1%',
  },
  /**
   * The nodes of each region, as a count or a list of ids: `{ eu: 2, us: 2, asia: 1 }` or `{ eu: ['n1', 'n2'],
   * us: ['n3'] }`. Counts take the nodes in order. The regions also set `cluster.nodes` if you omit it. Each
   * fault hits the first voter with the highest of `cluster.priorities`. Needs `regionDelay`; cannot be combined
   * with `contention`.
   *
   * @default null
   */
  regions: {
    type: 'custom',
    default: null as Readonly<Record<string, number | readonly string[]>> | null,
    flag: '--regions <regions>',
    about: 'nodes of each region, e.g. eu=2,us=2,asia=1 or eu=n1+n2,us=n3',
  },
  /**
   * The one-way delay between regions, as a number of ms or in the form of `linkDelay`. Give one for all pairs,
   * or one for each pair: `{ 'eu-us': 40, 'eu-asia': 110, 'us-asia': 70 }`. A pair applies to both directions
   * unless its reverse is also listed. Needs `regions`.
   *
   * @default null
   */
  regionDelay: {
    type: 'custom',
    default: null as number | Delay | Readonly<Record<string, number | Delay>> | null,
    flag: '--region-delay <delay>',
    about: 'one-way delay between regions in ms, e.g. 40 or eu-us=40,eu-asia=110,us-asia=70',
  },
  /**
   * The delay of each durable write, in the same form as `linkDelay`. On threads it is added to the real
   * write time. Cannot be combined with `contention`.
   *
   * @default none on threads, a fixed 0.2 ms in a simulation
   */
  storeDelay: {
    type: 'custom',
    default: null as Delay | number | null,
    defaultText: 'none; 0.2 in a simulation',
    flag: '--store-delay <delay>',
    about: 'delay added to each disk write, in ms',
  },
  /**
   * The CPU, memory or disk contention to apply, such as `'burners:4x'`. Each run then gets its own process,
   * and false elections are attributed to a cause. `'none'` monitors the cluster in the same way without
   * applying any contention.
   *
   * @default null
   */
  contention: {
    type: 'text',
    default: null,
    about: 'CPU, memory or disk contention to apply, e.g. burners:4x',
  },
  /**
   * The number of runs, each on a new cluster. Needs `contention` or `writes`.
   *
   * @default 1, or 5 with `writes`
   */
  runs: {
    type: 'count',
    min: 1,
    max: 10_000,
    defaultText: '1; 5 with writes',
    flag: '--runs <count>',
    about: 'under contention or with writes: number of runs, each on a new cluster',
  },
  /**
   * How long to measure, in ms, from 500 to 3,600,000. For elections it replaces `elections`. With
   * `contention` it is the length of each run. With `writes` it is the length of the write phase and of the
   * read phase, at most 60,000. Needs the engine `'threads'`.
   *
   * @default no time limit, 2000 with `writes`, 10000 with `contention`
   */
  durationMs: {
    type: 'number',
    min: 500,
    // All events of a run stay in memory until it ends.
    max: 3_600_000,
    defaultText: 'no limit; 2000 with writes; 10000 under contention',
    flag: '--duration <ms>',
    about:
      'measure for this long instead of counting elections; with writes: length of the write and read phases',
  },
  /**
   * Injects leader faults for 10 s after the contention has ended, and reports their latency as
   * `summary.recoveredMs`. Needs `contention`.
   *
   * @default false
   */
  recovery: {
    type: 'switch',
    default: false,
    flag: '--recovery',
    about: 'inject leader faults for 10 s after the contention ends, to measure recovery',
  },
  /**
   * The options of the cluster under test, as for `Cluster.start`. Here `rules.exitNotice` is off unless you
   * set it, because an exit notice starts the election at once and skips failure detection.
   *
   * @default {}
   */
  cluster: { type: 'custom', default: {} as ClusterOptions, about: 'options of the cluster under test' },
} as const;

export const cellOptionTable: OptionTable = table;

/**
 * The options of one benchmark case (cell). All are optional: `{}` crashes the leader of five nodes 60 times.
 * An option that would have no effect is rejected with `invalidOption`, or causes an `ElectorateWarning` if an
 * earlier release accepted it.
 */
export interface CellOptions extends OptionsOf<typeof table> {}

/**
 * Validates the options of a cell and fills in the defaults.
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveCell(options: CellOptions): Cell {
  checkNesting(options);
  const given = resolveOptions(table, options);
  const { name, engine, logs, recovery } = given;
  const contention = given.contention === null ? null : readContention(given.contention);
  const cluster = resolveClusterOptions(withoutNotice(withNodesOfRegions(given.cluster, given.regions)));
  const writes = given.writes
    ? {
        clients: given.clients ?? 64,
        valueBytes: given.valueBytes ?? 100,
        ...(given.rate === undefined ? {} : { perSecond: given.rate }),
      }
    : null;
  const fault = given.fault ?? (contention === null && writes === null ? defaultFault : null);
  if ((fault !== null || recovery) && cluster.voters.length < 3) {
    refuseOption(
      'nodes',
      cluster.voters.length,
      'to be at least 3, so that a quorum survives the loss of the leader',
    );
  }
  if (contention !== null && fault === 'kill')
    refuseOption('fault', fault, "to be 'crash' with `contention`, which only acts on threads");
  const definition = fault === null ? null : faults[fault];
  const refusal =
    definition?.refusal?.(cluster) ||
    (contention !== null &&
      definition?.bringsNodes &&
      'to be a fault that starts no new nodes when `contention` is set');
  if (refusal) refuseOption('fault', fault, refusal);
  if (contention !== null && cluster.placement !== 'threads')
    refuseOption(
      'placement',
      cluster.placement,
      "to be 'threads' with `contention`, which only acts on threads",
    );
  if (engine === 'simulation') checkSimulated(cluster);
  else checkNiceness(cluster.niceness);
  if (writes !== null) checkWrites(writes, given.durationMs, cluster);
  const why = findInapplicableOption(given, {
    fault,
    isSimulated: engine === 'simulation',
    isContended: contention !== null,
  });
  if (why !== null) refuseOption(why.option, Reflect.get(given, why.option), `to be omitted ${why.where}`);
  if (contention !== null) checkNodes(contention, [...cluster.voters, ...cluster.learners]);
  const network = resolveNetwork(given, cluster);
  const hasNoLocalLinks = Object.values(network.regions ?? {}).every(({ length }) => length === 1);
  // Simulated clients reach the nodes with the link delay.
  if (
    network.regions !== undefined &&
    hasNoLocalLinks &&
    given.linkDelay !== null &&
    !(engine === 'simulation' && given.clients)
  )
    refuseOption(
      'linkDelay',
      given.linkDelay,
      'to be omitted if each region has one node, so that only `regionDelay` applies',
    );
  if (cluster.dataDir !== null) checkDataDir(cluster.dataDir);
  const isSimulated = engine === 'simulation';
  const hasRuns = contention !== null || writes !== null;
  const delayOf = (option: 'linkDelay' | 'storeDelay', simulatedMs: number): Delay | null => {
    const delay = given[option];
    if (delay !== null) return resolveDelay(option, delay);
    return isSimulated ? fixedDelay(simulatedMs) : null;
  };
  return {
    name,
    engine,
    fault,
    logs,
    contention: contention?.text ?? null,
    writes,
    clients:
      writes !== null || (given.clients ?? 0) === 0
        ? null
        : { count: given.clients ?? 0, intervalMs: given.clientIntervalMs ?? 10 },
    linkDelay: delayOf('linkDelay', 0.1),
    ...network,
    storeDelay: delayOf('storeDelay', 0.2),
    elections:
      hasRuns || given.durationMs !== undefined ? null : (given.elections ?? (isSimulated ? 1000 : 60)),
    runs: hasRuns ? (given.runs ?? (writes === null ? 1 : 5)) : null,
    durationMs: given.durationMs ?? (hasRuns ? (writes === null ? 10_000 : defaultWritingMs) : null),
    recovery,
    cluster,
  };
}

/** Refuses a cluster option outside `cluster` and a case option inside it, and says where it belongs. */
function checkNesting(options: unknown): void {
  if (!isRecord(options)) return;
  const { cluster = {} } = options;
  if (!isRecord(cluster)) refuseOption('cluster', cluster, 'to be an object');
  for (const [name, value] of Object.entries(options)) {
    if (Object.hasOwn(clusterOptionTable, name))
      refuseOption(name, value, `to be inside \`cluster\`, as in { cluster: { ${name}: … } }`);
  }
  for (const [name, value] of Object.entries(cluster)) {
    if (name !== 'cluster' && Object.hasOwn(table, name))
      refuseOption(name, value, `to be outside \`cluster\`, as in { ${name}: …, cluster: { … } }`);
  }
}

function withoutNotice(cluster: ClusterOptions): ClusterOptions {
  return { ...cluster, rules: { ...cluster.rules, exitNotice: cluster.rules?.exitNotice ?? false } };
}

/** The maximum duration of a throughput run, and the bytes that a command needs in addition to its value. */
const [maxWritingMs, commandOverheadBytes] = [60_000, 100];

/** The maximum number of requests in an open-loop run. The latency of each is kept in memory. */
const maxCalls = 5_000_000;

/** The default duration of a throughput run. */
const defaultWritingMs = 2000;

function checkWrites(
  { clients, valueBytes, perSecond = 0 }: NonNullable<Cell['writes']>,
  durationMs: number | undefined,
  { maxValueBytes, stateMachine }: ResolvedClusterOptions,
): void {
  if (clients === 0) refuseOption('clients', clients, 'to be at least 1 with `writes`');
  const most = maxValueBytes - commandOverheadBytes;
  if (valueBytes > most)
    refuseOption(
      'valueBytes',
      valueBytes,
      `to be at most ${most}, so that each command fits in \`maxValueBytes\``,
    );
  // The latency of every write stays in memory until the run ends.
  if (durationMs !== undefined && durationMs > maxWritingMs)
    refuseOption('durationMs', durationMs, `to be at most ${maxWritingMs} with \`writes\``);
  const maxPerSecond = (1000 * maxCalls) / (durationMs ?? defaultWritingMs);
  if (perSecond > maxPerSecond)
    refuseOption(
      'rate',
      perSecond,
      `to be at most ${maxPerSecond} for this duration (a run makes at most ${maxCalls} requests)`,
    );
  if (stateMachine !== null)
    refuseOption('stateMachine', stateMachine, 'to be omitted with `writes`, which uses the built-in map');
}

/** Returns the first option that is set but would have no effect in this cell, or null. */
function findInapplicableOption(
  given: ResolvedOptions<typeof table>,
  cell: { readonly fault: Cell['fault']; readonly isSimulated: boolean; readonly isContended: boolean },
): { readonly option: keyof typeof table; readonly where: string } | null {
  const { fault, isSimulated, isContended } = cell;
  const isStart = fault !== null && faults[fault].leader === 'none';
  const preparing = faultNames.filter((name) => faults[name].takesPreparedLogs);
  const injected = ['linkDelay', 'linkLoss', 'regions', 'storeDelay'] as const;
  const rules: readonly (readonly [
    applies: boolean,
    where: string,
    options: readonly (keyof typeof table)[],
  ])[] = [
    [given.writes, 'with `writes`', ['contention', 'elections', 'clientIntervalMs', 'recovery']],
    [given.writes && given.logs === 'different', 'with `writes`', ['logs']],
    [given.writes && isStart, 'with `writes`', ['fault']],
    [!given.writes, 'without `writes`', ['valueBytes', 'rate']],
    [!isGiven(given.clients), 'without `clients`', ['clientIntervalMs']],
    [!isContended && !given.writes, 'without `contention` or `writes`', ['runs']],
    [given.durationMs !== undefined, 'with `durationMs`', ['elections']],
    [!isContended, 'without `contention`', ['recovery']],
    [isContended, 'under contention', ['elections', ...injected]],
    [isSimulated, 'in a simulation', ['contention', 'writes', 'durationMs']],
    [isStart, "with the fault 'start'", ['clients']],
    [
      isStart && !isSimulated,
      "with the fault 'start' on threads, where the election begins before links and disks can be changed",
      injected,
    ],
    [
      !preparing.some((name) => name === fault) && given.logs === 'different',
      `with a fault other than '${preparing.join("' or '")}'`,
      ['logs'],
    ],
  ];
  for (const [applies, where, options] of rules) {
    const option = applies ? options.find((name) => isGiven(given[name])) : undefined;
    if (option !== undefined) return { option, where };
  }
  return null;
}

function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null && value !== false && value !== 0;
}

/** Cluster options that concern threads, ports and files. They have no effect in a simulation. */
const realClusterOptions = [
  'learners',
  'store',
  'placement',
  'routing',
  'hosts',
  'certificate',
  'dataDir',
  'keep',
  'niceness',
  'restart',
  'voteLog',
] as const satisfies readonly (keyof ResolvedClusterOptions)[];

function checkSimulated(cluster: ResolvedClusterOptions): void {
  const defaults = resolveClusterOptions();
  for (const option of realClusterOptions) {
    if (!isDeepStrictEqual(cluster[option], defaults[option])) {
      refuseOption(
        option,
        cluster[option],
        'to be omitted in a simulation, which models only voters, links and write delays',
      );
    }
  }
}
