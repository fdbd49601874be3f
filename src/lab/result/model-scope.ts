/**
 * The faults and conditions under which each model agrees with its library. `bench/designs.ts` checks this table
 * against the libraries, and docs/reference/designs.md repeats it. No side effects.
 */
import { medianDelayMs, type Delay } from '../../base/options/delay.js';
import { formerHashicorpHeartbeatMs, type Design } from '../../base/options/designs.js';
import type { Rules } from '../../raft/options.js';
import { declaredLoads, pauseLengthsMs } from '../contention/contentions.js';
import type { DeclaredLoad } from '../contention/declared-load.js';
import type { Cell } from '../model/cell.js';
import { faults, type FaultName } from '../model/faults.js';
import { delayBetween, pairsOf } from '../model/network.js';
import { designDefaults } from './case-design.js';
import type { CellResult } from './result.js';

/** Where one model agrees with its library. Delays are medians, in election timeouts. */
interface ModelScope {
  readonly faults: readonly FaultName[];
  readonly maxNodes: number;
  readonly maxLinkDelay: number;
  readonly maxLinkLoss: number;
  readonly maxStoreDelay: number;
  /** The kinds of contention, if no client writes. */
  readonly loads: readonly string[];
  /** The kinds of contention while clients write. */
  readonly loadsWithClients: readonly string[];
}

const heartbeatFaults = ['crash', 'kill', 'hang', 'isolate', 'cut-out'] as const;
const pauses = ['hog', 'stop', 'freeze'];

/** The scope of each design that models a library. */
export const modelScopes: Readonly<Partial<Record<Design, ModelScope>>> = {
  sofajraft: {
    faults: ['crash', 'kill', 'hang', 'isolate', 'disk-stall'],
    maxNodes: 5,
    maxLinkDelay: 0.01,
    maxLinkLoss: 0,
    maxStoreDelay: 0.01,
    loads: [],
    loadsWithClients: [],
  },
  etcd: {
    faults: [...heartbeatFaults, 'cut-in', 'disk-stall', 'transfer', 'start'],
    maxNodes: 9,
    maxLinkDelay: 0.2,
    maxLinkLoss: 0.1,
    maxStoreDelay: 0.3,
    loads: [...pauses, 'disk'],
    loadsWithClients: [...pauses, 'disk'],
  },
  hashicorp: {
    faults: [...heartbeatFaults, 'disk-stall', 'start'],
    maxNodes: 9,
    maxLinkDelay: 0.2,
    maxLinkLoss: 0.1,
    maxStoreDelay: 0.02,
    // After a pause of all nodes, the library's overdue heartbeats often beat its lease check.
    loads: ['hog', 'stop', 'disk'],
    loadsWithClients: ['disk'],
  },
};

type Measured = Pick<CellResult, 'cell' | 'hasOlderHosts'>;

/** Whether a case ran the model of a library outside its scope, so that its figures may not hold for that library. */
export function isOutsideModel(measured: Measured): boolean {
  const { cell } = measured;
  const scope = scopeOf(cell);
  if (scope === undefined) return false;
  // The first model of hashicorp/raft also lost leaders to shorter pauses.
  const wasCorrected =
    dependsOnDisks(cell) || (cell.cluster.design === 'hashicorp' && loadsOf(cell).length > 0);
  return (
    (ranOlderModel(measured) && wasCorrected) ||
    measuresOwnCode(cell) ||
    hasUncheckedTimes(measured) ||
    !isWithin(scope, cell)
  );
}

/** Whether a case ran a library's model as 1.1.0 had it, with electorate's limit on heartbeats during a write. */
export function ranOlderModel({ cell, hasOlderHosts = false }: Measured): boolean {
  return scopeOf(cell) !== undefined && (hasOlderHosts || cell.cluster.rules.pauseWhileWriting === undefined);
}

/** A write of up to this many election timeouts delays no heartbeat noticeably. */
const fastWrite = 0.02;

/** Whether a case stalls or slows a disk. */
export function dependsOnDisks(cell: Cell): boolean {
  return (
    cell.fault === 'disk-stall' ||
    loadsOf(cell).some((kind) => kind === 'disk' || kind === 'flushes') ||
    inTimeouts(cell, cell.storeDelay) > fastWrite
  );
}

/** A result file may lack any part of a case, or name the design of a later release. */
function scopeOf({ cluster }: Cell): ModelScope | undefined {
  const design = cluster?.rules && cluster.design;
  return design !== undefined && Object.hasOwn(modelScopes, design) ? modelScopes[design] : undefined;
}

/** Whether the figures come from electorate's speed, or from features that the design does not have. */
function measuresOwnCode({ cluster, engine, fault, writes }: Cell): boolean {
  const { rules } = designDefaults(cluster);
  return (
    Boolean(writes) ||
    // A handover waits for no timeout, so real time shows only the cost of messages and writes.
    (engine === 'threads' && fault !== null && faults[fault]?.leader === 'givesWay') ||
    Boolean(cluster.adaptiveTimeout) ||
    Object.values(cluster.priorities ?? {}).some((priority) => priority !== 0) ||
    (Object.keys(rules) as (keyof Rules)[]).some((rule) => cluster.rules[rule] === !rules[rule])
  );
}

/** Whether a case changes a time other than the election timeout, except to send more heartbeats. */
function hasUncheckedTimes(measured: Measured): boolean {
  const { cluster } = measured.cell;
  const defaults = designDefaults(cluster);
  const times = ['electionJitterMs', 'quorumPatience', 'quorumCheckMs', 'stallGraceMs'] as const;
  // The first model of hashicorp/raft sent a third of the heartbeats by default.
  const isSparse = cluster.design === 'hashicorp' && ranOlderModel(measured);
  const maxHeartbeatMs = Math.max(
    defaults.heartbeatMs,
    isSparse ? formerHashicorpHeartbeatMs(cluster.electionTimeoutMs) : 0,
  );
  return (
    cluster.heartbeatMs > maxHeartbeatMs ||
    times.some((name) => (cluster[name] ?? defaults[name]) !== defaults[name])
  );
}

function isWithin(scope: ModelScope, cell: Cell): boolean {
  const { fault, linkLoss = 0 } = cell;
  const { voters = [] } = cell.cluster;
  const loads = cell.clients ? scope.loadsWithClients : scope.loads;
  return (
    (fault === null || scope.faults.includes(fault)) &&
    cell.logs !== 'different' &&
    voters.length <= scope.maxNodes &&
    pairsOf(voters).every(
      ([from, to]) => inTimeouts(cell, delayBetween(cell, from, to)) <= scope.maxLinkDelay,
    ) &&
    linkLoss <= scope.maxLinkLoss &&
    inTimeouts(cell, cell.storeDelay) <= scope.maxStoreDelay &&
    declaredLoads(cell.contention ?? 'none').every(
      (load) => loads.includes(scopeKindOf(load)) && isCheckedStall(load, voters.length),
    )
  );
}

/**
 * Whether a load stalls the leader, all nodes at once, or one node after another. After a stall of its followers
 * alone, etcd/raft elects a whole timeout later than its model.
 */
function isCheckedStall({ text, selector, periodMs }: DeclaredLoad, nodes: number): boolean {
  if (periodMs === undefined) return false;
  if (selector === 'all') return pauseLengthsMs(text).every((forMs) => forMs * nodes <= periodMs);
  return selector === null || selector === 'leader' || selector === 'current-leader';
}

/** Without a selector, `stop` pauses the whole process, as `freeze` does. */
function scopeKindOf({ kind, selector }: DeclaredLoad): string {
  return kind === 'stop' && selector === null ? 'freeze' : kind;
}

function loadsOf({ contention }: Cell): string[] {
  return declaredLoads(contention ?? 'none').map(({ kind }) => kind);
}

function inTimeouts({ cluster }: Cell, delay: Delay | null): number {
  return delay ? medianDelayMs(delay) / cluster.electionTimeoutMs : 0;
}
