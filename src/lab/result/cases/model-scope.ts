/**
 * The faults and conditions under which each model agrees with its library. `bench/designs.ts` checks this table
 * against the libraries, and docs/reference/models.md repeats it. No side effects.
 */
import { medianDelayMs, type Delay } from '../../../base/options/delay.js';
import type { Design } from '../../../base/options/designs.js';
import { percent } from '../../../base/text/format.js';
import type { Rules } from '../../../raft/options.js';
import { pausesOf, loadsOf } from '../../load/loads.js';
import { longestPauseMs, type Load } from '../../load/load.js';
import type { Cell } from '../../model/cell.js';
import { faults, type FaultName } from '../../model/faults.js';
import { delayBetween, pairsOf } from '../../model/network.js';
import { designDefaults } from './case-design.js';
import type { CellResult } from '../format/result.js';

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
  /** A pause is outside if its length differs from the election timeout by less than this many heartbeat intervals. */
  readonly uncertainHeartbeats: number;
}

const heartbeatFaults = ['crash', 'kill', 'hang', 'isolate', 'cut-out'] as const;
const pauses = ['hog', 'stop', 'freeze'];

/** The scope of each design, or null if it models no library. */
export const modelScopes: Readonly<Record<Design, ModelScope | null>> = {
  standard: null,
  vanilla: null,
  'lease-only': null,
  sofajraft: {
    // Before it asks for votes, the library waits up to a second for a peer that answers no ping, as after `hang` or
    // `isolate`. The model has no such step.
    faults: ['crash', 'kill', 'disk-stall'],
    maxNodes: 5,
    maxLinkDelay: 0.01,
    maxLinkLoss: 0,
    maxStoreDelay: 0.01,
    loads: [],
    loadsWithClients: [],
    uncertainHeartbeats: 0,
  },
  etcd: {
    faults: [...heartbeatFaults, 'cut-in', 'disk-stall', 'transfer', 'start'],
    maxNodes: 9,
    maxLinkDelay: 0.2,
    maxLinkLoss: 0.1,
    maxStoreDelay: 0.3,
    loads: [...pauses, 'disk'],
    loadsWithClients: [...pauses, 'disk'],
    // The library's timeouts end up to one tick early, so it loses twice as many leaders to pauses of one timeout.
    uncertainHeartbeats: 2,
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
    uncertainHeartbeats: 0,
  },
};

type Measured = Pick<CellResult, 'cell' | 'hasOlderHosts'>;

/**
 * Names the first condition of a case that lies outside the scope of its library's model, such as `the fault remove`, so
 * that its figures may not hold for that library. Returns null inside the scope, and for a design that has none.
 */
export function whyOutsideModel(measured: Measured): string | null {
  const { cell } = measured;
  const scope = scopeOf(cell);
  if (scope === undefined) return null;
  // The older model of hashicorp/raft also lost leaders to shorter pauses.
  const wasCorrected =
    dependsOnDisks(cell) || (cell.cluster.design === 'hashicorp' && loadsOf(cell).length > 0);
  const conditions = [
    ranOlderModel(measured) && wasCorrected && 'this load or disk in an older release',
    ...beyondScope(scope, cell),
    ...ownFeatures(cell),
    uncheckedTime(cell),
  ];
  return conditions.find((condition) => typeof condition === 'string') ?? null;
}

/** A condition in words, if the case has it. */
type Condition = string | false | undefined;

/** Whether a stored case ran a library's model with electorate's limit on heartbeats during a write. */
function ranOlderModel({ cell, hasOlderHosts = false }: Measured): boolean {
  return scopeOf(cell) !== undefined && (hasOlderHosts || cell.cluster.rules.pauseWhileWriting === undefined);
}

/** A write of up to this many election timeouts delays no heartbeat noticeably. */
const fastWrite = 0.02;

/** Whether a case stalls or slows a disk. */
function dependsOnDisks(cell: Cell): boolean {
  return (
    cell.fault === 'disk-stall' ||
    loadsOf(cell).some(({ kind }) => kind === 'disk' || kind === 'flushes') ||
    inTimeouts(cell, cell.storeDelay) > fastWrite
  );
}

/** A result file may lack any part of a case, or name the design of a later release. */
function scopeOf({ cluster }: Cell): ModelScope | undefined {
  const design = cluster?.rules && cluster.design;
  return design !== undefined && Object.hasOwn(modelScopes, design)
    ? (modelScopes[design] ?? undefined)
    : undefined;
}

/** Lists what makes the figures come from electorate's speed, or from features that the design does not have. */
function ownFeatures({ cluster, engine, fault, writes }: Cell): Condition[] {
  const { rules } = designDefaults(cluster);
  const changed = (Object.keys(rules) as (keyof Rules)[]).find(
    (rule) => cluster.rules[rule] === !rules[rule],
  );
  return [
    Boolean(writes) && 'throughput',
    // A handover waits for no timeout, so real time shows only the cost of messages and writes.
    engine === 'threads' &&
      fault !== null &&
      faults[fault]?.leader === 'givesWay' &&
      `the fault ${fault} on threads`,
    Boolean(cluster.adaptiveTimeout) && 'an adaptive timeout',
    Object.values(cluster.priorities ?? {}).some((priority) => priority !== 0) && 'priorities',
    changed && `the rule ${changed} ${cluster.rules[changed] ? 'on' : 'off'}`,
  ];
}

/** Names a changed time other than the election timeout, except one that sends more heartbeats. */
function uncheckedTime({ cluster }: Cell): Condition {
  const defaults = designDefaults(cluster);
  const times = ['electionJitterMs', 'quorumPatience', 'quorumCheckMs', 'stallGraceMs'] as const;
  if (cluster.heartbeatMs > defaults.heartbeatMs) return 'a longer heartbeat interval';
  const changed = times.find((name) => (cluster[name] ?? defaults[name]) !== defaults[name]);
  return changed && `another ${changed}`;
}

function beyondScope(scope: ModelScope, cell: Cell): Condition[] {
  const { fault, linkLoss = 0, clients } = cell;
  const { voters = [] } = cell.cluster;
  const kinds = clients ? scope.loadsWithClients : scope.loads;
  const load = loadsOf(cell).find(
    (each) => !kinds.includes(scopeKindOf(each)) || !isCheckedStall(each, cell),
  );
  const isOnlyForClients =
    load !== undefined && scope.loads.includes(scopeKindOf(load)) && !kinds.includes(scopeKindOf(load));
  return [
    fault !== null && !scope.faults.includes(fault) && `the fault ${fault}`,
    cell.logs === 'different' && 'logs that differ',
    voters.length > scope.maxNodes && `more than ${scope.maxNodes} nodes`,
    pairsOf(voters).some(
      ([from, to]) => inTimeouts(cell, delayBetween(cell, from, to)) > scope.maxLinkDelay,
    ) && `a link delay above ${percent(scope.maxLinkDelay)} of the timeout`,
    linkLoss > scope.maxLinkLoss && `a link loss above ${percent(scope.maxLinkLoss)}`,
    inTimeouts(cell, cell.storeDelay) > scope.maxStoreDelay &&
      `a store delay above ${percent(scope.maxStoreDelay)} of the timeout`,
    load && `the load ${load.text}${isOnlyForClients ? ' with clients' : ''}`,
    hasPauseNearTimeout(scope, cell) && 'pauses about as long as the timeout',
  ];
}

/** Whether the longest pause of single nodes has a length at which the library's whole ticks decide. */
function hasPauseNearTimeout({ uncertainHeartbeats }: ModelScope, cell: Cell): boolean {
  const { cluster } = cell;
  return pausesOf(cell).some(
    (load) =>
      load.selector !== null &&
      Math.abs(longestPauseMs(load) - cluster.electionTimeoutMs) < uncertainHeartbeats * cluster.heartbeatMs,
  );
}

/**
 * Whether a load stalls the leader, all nodes at once, or one node after another. After a stall of its followers
 * alone, etcd/raft elects a whole timeout later than its model.
 */
function isCheckedStall({ selector, cycle, file }: Load, cell: Cell): boolean {
  if (cycle === null && file === undefined) return false;
  // The nodes that replay a file take no turns.
  if (selector === 'all')
    return cycle !== null && cycle.forMs * (cell.cluster.voters?.length ?? 0) <= cycle.everyMs;
  return selector === null || selector === 'leader' || selector === 'current-leader';
}

/** Without a selector, `stop` pauses the whole process, as `freeze` does. */
function scopeKindOf({ kind, selector }: Load): string {
  return kind === 'stop' && selector === null ? 'freeze' : kind;
}

function inTimeouts({ cluster }: Cell, delay: Delay | null): number {
  return delay ? medianDelayMs(delay) / cluster.electionTimeoutMs : 0;
}
