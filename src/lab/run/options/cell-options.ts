/** The options of a cell (one benchmark case), each checked by itself. `cell.ts` checks their combinations. */
import { isRecord } from '../../../base/guards.js';
import type { Delay } from '../../../base/options/delay.js';
import {
  givenEntries,
  refuseOption,
  resolveOptions,
  type OptionsOf,
  type OptionTable,
  type ResolvedOptions,
} from '../../../base/options/option-table.js';
import { clusterOptionTable, type ClusterOptions } from '../../../base/options/cluster-options.js';
import { hourMs, weekMs } from '../../../base/options/units.js';
import { faultNames } from '../../model/faults.js';

/** The shortest time for which a case can measure. */
const minDurationMs = 500;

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
    about: 'threads (real time) or simulation (virtual time, much faster)',
  },
  /**
   * The fault that is injected into the leader to cause each election.
   *
   * - `'crash'` stops it without warning. It restarts from its store, on its old thread if the result has `reusedThreads`.
   * - `'kill'` kills its process (needs `placement: 'processes'`).
   * - `'hang'` blocks its thread, and `'disk-stall'` blocks its writes.
   * - `'isolate'` cuts all its links, `'cut-out'` the outgoing ones and `'cut-in'` the incoming ones.
   * - `'transfer'`, `'shutdown'` and `'remove'` transfer leadership, shut the leader down gracefully and
   * remove it from the cluster.
   * - `'start'` injects nothing and measures the first election of a new cluster each time.
   *
   * @default 'crash'; no fault with `writes`, or with `contention` and without `elections`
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
   * The number of elections to measure, from 1 to 1,000,000. Cannot be combined with `writes` or, on
   * threads, `durationMs`. With `contention`, it makes the case a benchmark under that load instead of a stress test.
   *
   * @default 60, or 1000 in a simulation; none with `contention` on threads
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
    about: 'measure the throughput of writes and reads',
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
    about: 'number of clients that write while it measures',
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
   * The commands for your state machine, such as `[{ add: 1 }, { add: -1 }]`. Every proposal of the measurement takes
   * the next one, and the list repeats. After the measurement, a follower restarts from a snapshot, which tests
   * `snapshot` and `restore`. Needs `clients` and `cluster.stateMachine`; cannot be combined with `writes`, a
   * simulation or a system.
   *
   * @default undefined, and the clients write `null`
   */
  clientCommands: {
    type: 'custom',
    default: null as readonly unknown[] | null,
    about: 'commands that the clients send to the state machine, in turn',
  },
  /**
   * The one-way network delay between any two nodes, such as `{ type: 'uniform', minMs: 30, maxMs: 40 }`. On
   * threads it is added to the real delay. With `regions`, it applies only within a region.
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
   * independently, as a datagram would be.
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
   * fault hits the first voter with the highest of `cluster.priorities`. Needs `regionDelay`.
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
   * write time. A `disk` load adds its delay to it.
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
   * applying any contention. `quota`, `burners` and `stop` with a target, as in `'quota:10@leader'`, set
   * `cluster.placement` to `'processes'`.
   *
   * With `elections` or `writes`, the case measures the election latency or the throughput under the load, as it would
   * without one, and `runs` of the result verify the load. A simulation takes only pauses.
   *
   * @default null
   */
  contention: {
    type: 'text',
    default: null,
    about: 'CPU, memory or disk contention to apply, e.g. burners:4x',
  },
  /**
   * The number of runs, each on a new cluster. Needs `contention` or `writes`; cannot be combined with `elections`.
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
   * read phase, at most 60,000, and a periodic load extends it to whole periods. In a simulation it is the length of the run that counts false elections: up to a week.
   * That run lasts 1,000 periods of the load by default, and at most an hour; or 30 periods of over a minute; or as long
   * as a file of pauses. Above an hour, `clients` may write at most a million times.
   *
   * @default no time limit, 2000 with `writes`, 10000 with `contention`
   */
  durationMs: {
    type: 'number',
    // `checkDuration` checks the maximum, which depends on other options.
    min: minDurationMs as number,
    defaultText: 'no limit; 2000 with writes; 10000 under contention',
    flag: '--duration <ms>',
    about:
      'measure for this long instead of counting elections; with writes: length of the write and read phases; in a simulation: how long to count false elections',
  },
  /**
   * Injects leader faults for 10 s after the contention has ended, and reports their latency as
   * `summary.recoveredMs`. Needs `contention`; cannot be combined with `elections`.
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
   * The options of the cluster under test, as for `Cluster.start`.
   *
   * @default {}
   */
  cluster: { type: 'custom', default: {} as ClusterOptions, about: 'options of the cluster under test' },
} as const;

/** The options of a cell, for the commands that derive their flags from them. */
export const cellOptionTable: OptionTable = table;

/**
 * The options of one benchmark case. All are optional: `{}` crashes the leader of five nodes 60 times.
 * An option that no case can use is rejected with `invalidOption`.
 */
export interface CellOptions extends OptionsOf<typeof table> {}

/** The options before the defaults that depend on other options are filled in. */
export type GivenOptions = ResolvedOptions<typeof table>;

/** Validates each option, and throws `invalidOption` for the first that is wrong. */
export function readCellOptions(options: CellOptions): GivenOptions {
  checkNesting(options);
  checkDuration(options);
  return resolveOptions(table, options);
}

/** This comes before the table's own check, whose refusal could not name the maximum that applies. */
function checkDuration(options: unknown): void {
  if (!isRecord(options) || typeof options['durationMs'] !== 'number') return;
  const { durationMs, ...others } = options;
  const { engine, writes } = resolveOptions(table, others);
  // A run in real time keeps all its events in memory, and a throughput run also the latency of every write.
  const [maxMs, words] = writes
    ? [60_000, 'a minute, with `writes`']
    : engine === 'simulation'
      ? [weekMs, 'a week, in a simulation']
      : [hourMs, 'an hour, in real time'];
  if (durationMs < minDurationMs || durationMs > maxMs)
    refuseOption('durationMs', durationMs, `to be from ${minDurationMs} to ${maxMs} (${words})`);
}

/** Refuses a cluster option outside `cluster`, a case option inside it and `system`, and says where it belongs. */
function checkNesting(options: unknown): void {
  if (!isRecord(options)) return;
  const { cluster = {} } = options;
  if (!isRecord(cluster)) refuseOption('cluster', cluster, 'to be an object');
  for (const [name, value] of givenEntries(options)) {
    if (name === 'system')
      refuseOption(name, value, 'to be omitted (use `stress({ system })` to measure an external system)');
    if (Object.hasOwn(clusterOptionTable, name))
      refuseOption(name, value, `to be inside \`cluster\`, as in { cluster: { ${name}: … } }`);
  }
  for (const [name, value] of givenEntries(cluster)) {
    if (name !== 'cluster' && Object.hasOwn(table, name))
      refuseOption(name, value, `to be outside \`cluster\`, as in { ${name}: …, cluster: { … } }`);
  }
}
