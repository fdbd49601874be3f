/** One row for each option of a case and of its cluster: a value other than the default, and where it is refused. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FaultName } from '../../../../src/lab/model/faults.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import { standardRules } from '../../../../src/raft/options.js';

/** The options that select what is measured, and how. Every row is tried in each of their combinations. */
export interface Context {
  readonly engine: 'threads' | 'simulation';
  readonly placement: 'threads' | 'processes';
  readonly kind: 'elections' | 'writes' | 'contention';
  readonly fault: FaultName | undefined;
}

export interface Row {
  readonly set: CellOptions;
  /** The options without which this one is refused or does nothing. */
  readonly needs?: CellOptions;
  readonly isRefused?: (context: Context) => boolean;
  /** Where the option has no effect, so that only a sweep with a case that uses it accepts it. */
  readonly isUnused?: (context: Context) => boolean;
  /**
   * How a simulation shows the option. By default, it changes the elections after `fault`, or after any fault.
   * `world` marks an option that acts only in a stall, a restart, an overload or a minority, so it must reach the simulated
   * nodes. `label` marks one that only names or permits a case.
   */
  readonly shows?: 'world' | 'label' | FaultName;
}

const isSimulated = ({ engine }: Context): boolean => engine === 'simulation';
const isStress = ({ kind, engine }: Context): boolean => kind === 'contention' && engine === 'threads';
const isNotInjected = ({ fault, engine }: Context): boolean => engine === 'threads' && fault === 'start';
const inCluster = (cluster: ClusterOptions, rest: Omit<Row, 'set'> = {}): Row => ({
  set: { cluster },
  ...rest,
});
const real = (cluster: ClusterOptions): Row => inCluster(cluster, { isRefused: isSimulated });
const ofMachine = (cluster: ClusterOptions): Row => inCluster(cluster, { isUnused: isSimulated });
const adaptive = { cluster: { electionTimeoutMs: 'adaptive' } } as const;
const unsafe = { cluster: { unsafeCombination: true } };
const hosts = ['127.0.0.1:7500'];
const world = { shows: 'world' } as const;

/** These options are the context itself. */
export const contextOptions: readonly string[] = ['engine', 'placement', 'writes', 'contention', 'fault'];

const ruleRows: Readonly<Record<string, Omit<Row, 'set'>>> = {
  lease: { needs: unsafe, shows: 'crash' },
  quorumCheck: { needs: unsafe, isRefused: ({ fault }) => fault === 'cut-in', ...world },
  promptStart: { shows: 'start' },
  runningClock: world,
  restartWait: world,
  drainBeforeSuspect: world,
  controlLane: world,
  voterSendsEntries: world,
  backdateHeartbeats: world,
  slowLeaderHandover: world,
  preVoteRetry: world,
  plainQuorumCheck: world,
  pauseWhileWriting: { shows: 'disk-stall' },
  heartbeatsIgnoreDisk: world,
};

export const rows: Readonly<Record<string, Row>> = {
  name: { set: { name: 'other' }, shows: 'label' },
  logs: {
    set: { logs: 'different' },
    isRefused: ({ kind, fault, engine }) =>
      kind === 'writes' ||
      (kind === 'contention' && engine === 'simulation') ||
      (fault ?? (kind === 'elections' && 'crash')) !== 'crash',
    isUnused: ({ kind }) => kind === 'contention',
  },
  elections: { set: { elections: 2 }, isRefused: ({ kind }) => kind === 'writes' },
  valueBytes: { set: { valueBytes: 7 }, isRefused: ({ kind }) => kind !== 'writes' },
  rate: { set: { rate: 200 }, isRefused: ({ kind }) => kind !== 'writes' },
  clients: { set: { clients: 2 }, isRefused: ({ fault }) => fault === 'start' },
  clientIntervalMs: {
    set: { clientIntervalMs: 25 },
    needs: { clients: 2 },
    isRefused: ({ kind, fault }) => kind === 'writes' || fault === 'start',
  },
  clientCommands: {
    set: { clientCommands: [{ set: 'a', to: 1 }] },
    needs: {
      clients: 2,
      cluster: { stateMachine: new URL('../../../../src/machine/map.js', import.meta.url) },
    },
    isRefused: (context) => isSimulated(context) || context.kind === 'writes' || context.fault === 'start',
  },
  linkDelay: { set: { linkDelay: fixedDelay(2) }, isRefused: isNotInjected },
  linkLoss: { set: { linkLoss: 0.3 }, isRefused: isNotInjected },
  regions: {
    set: { regions: { eu: 4, us: 1 } },
    needs: { regions: { eu: 2, us: 3 }, regionDelay: 5 },
    isRefused: isNotInjected,
  },
  regionDelay: {
    set: { regionDelay: { 'eu-us': 9 } },
    needs: { regions: { eu: 2, us: 3 }, regionDelay: 5 },
    isRefused: isNotInjected,
  },
  storeDelay: { set: { storeDelay: fixedDelay(3) }, isRefused: isNotInjected },
  runs: { set: { runs: 2 }, isRefused: (context) => context.kind !== 'writes' && !isStress(context) },
  durationMs: { set: { durationMs: 600 } },
  recovery: { set: { recovery: true }, isRefused: (context) => !isStress(context) },

  nodes: inCluster({ nodes: ['a', 'b', 'c', 'd', 'e'] }),
  learners: real({ learners: 1 }),
  electionTimeoutMs: inCluster({ electionTimeoutMs: 400 }, { shows: 'crash' }),
  'adaptiveTimeout.minMs': inCluster(
    { adaptiveTimeout: { minMs: 200 } },
    { needs: adaptive, shows: 'crash' },
  ),
  'adaptiveTimeout.maxMs': inCluster({ adaptiveTimeout: { maxMs: 60 } }, { needs: adaptive, shows: 'crash' }),
  'adaptiveTimeout.holdMs': inCluster(
    { adaptiveTimeout: { holdMs: 0 } },
    { needs: adaptive, shows: 'crash' },
  ),
  'adaptiveTimeout.halfLifeMs': inCluster(
    { adaptiveTimeout: { halfLifeMs: 5 } },
    { needs: { cluster: { ...adaptive.cluster, adaptiveTimeout: { holdMs: 0 } } }, shows: 'crash' },
  ),
  electionJitterMs: inCluster({ electionJitterMs: 90 }, { shows: 'start' }),
  heartbeatMs: inCluster({ heartbeatMs: 20 }, { shows: 'crash' }),
  retryJitterMs: inCluster({ retryJitterMs: 40 }, { shows: 'crash' }),
  successorSlotMs: inCluster({ successorSlotMs: 30 }, { shows: 'crash' }),
  quorumPatience: inCluster({ quorumPatience: 2 }, { shows: 'cut-in' }),
  quorumCheckMs: inCluster(
    { quorumCheckMs: 70 },
    { needs: { cluster: { rules: { plainQuorumCheck: true } } }, shows: 'cut-in' },
  ),
  stallGraceMs: inCluster({ stallGraceMs: 20 }, world),
  voteTimeoutMs: inCluster({ voteTimeoutMs: 120 }, { shows: 'crash' }),
  maxAppendEntries: inCluster({ maxAppendEntries: 64 }, world),
  priorities: inCluster({ priorities: { n5: 2, n4: 1 } }, { isUnused: ({ fault }) => fault === 'start' }),
  ...Object.fromEntries(
    Object.entries(standardRules).map(([rule, isOn]) => [
      `rules.${rule}`,
      inCluster({ rules: { [rule]: rule === 'exitNotice' || !isOn } }, ruleRows[rule] ?? { shows: 'crash' }),
    ]),
  ),
  design: inCluster({ design: 'etcd' }, { shows: 'crash' }),
  profile: inCluster(
    { profile: 'vanilla' },
    { isRefused: ({ fault }) => fault === 'cut-in', shows: 'crash' },
  ),
  unsafeCombination: inCluster(unsafe.cluster, { shows: 'label' }),
  stateMachine: inCluster(
    { stateMachine: new URL('../../../../src/machine/map.js', import.meta.url) },
    { isRefused: (context) => context.kind === 'writes' || isSimulated(context) },
  ),
  stateMachineTimeoutMs: ofMachine({ stateMachineTimeoutMs: 30_000 }),
  snapshotAfter: ofMachine({ snapshotAfter: 500 }),
  routing: real({ routing: 'supervisor' }),
  hosts: inCluster(
    { hosts },
    { isRefused: (context) => isSimulated(context) || context.kind === 'contention' },
  ),
  certificate: inCluster(
    { certificate: 'client.pem' },
    {
      needs: { cluster: { hosts } },
      isRefused: (context) => isSimulated(context) || context.kind === 'contention',
    },
  ),
  store: inCluster(
    { store: 'memory' },
    { isRefused: (context) => isSimulated(context) || context.placement === 'processes' },
  ),
  dataDir: real({ dataDir: join(tmpdir(), 'never-created') }),
  keep: inCluster({ keep: true }, { isRefused: isSimulated, isUnused: ({ kind }) => kind === 'contention' }),
  seed: inCluster({ seed: 2 }),
  niceness: inCluster(
    { niceness: 19 },
    { isRefused: (context) => isSimulated(context) || process.platform !== 'linux' },
  ),
  maxValueBytes: ofMachine({ maxValueBytes: 5000 }),
  'mailbox.control': inCluster({ mailbox: { control: 500 } }, world),
  'mailbox.data': inCluster({ mailbox: { data: 600 } }, world),
  'restart.maxRestarts': real({ restart: { maxRestarts: 2 } }),
  'restart.withinMs': real({ restart: { withinMs: 3000 } }),
  'restart.backoffMs': real({ restart: { backoffMs: 20 } }),
  'restart.maxBackoffMs': real({ restart: { maxBackoffMs: 900 } }),
  voteLog: real({ voteLog: 'votes.log' }),
};

export function optionsOf({ engine, placement, kind, fault }: Context): CellOptions {
  const measured = { elections: {}, writes: { writes: true }, contention: { contention: 'none' } }[kind];
  return { engine, fault, ...measured, cluster: { placement, seed: 1 } };
}

/** Merges options. Later ones win, and the groups of cluster options are merged member by member. */
export function merged(...all: readonly (CellOptions | undefined)[]): CellOptions {
  const clusters = all.map((options) => options?.cluster);
  const groups = (['adaptiveTimeout', 'rules', 'mailbox', 'restart'] as const).map((group) => [
    group,
    Object.assign({}, ...clusters.map((cluster) => cluster?.[group])),
  ]);
  return Object.assign({}, ...all, { cluster: Object.assign({}, ...clusters, Object.fromEntries(groups)) });
}
