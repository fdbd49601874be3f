/**
 * Generates a history of the `members` profile, in which member names are reassigned to other stores amid
 * other faults.
 */
import { fixedDelay } from '../../../base/options/delay.js';
import { coreOptions } from '../../../base/options/core-options.js';
import { asNodeId, asTerm, type NodeId } from '../../../raft/brands.js';
import type { Configuration } from '../../../raft/configuration.js';
import { drawBetween, drawUint32, type RandomState } from '../../../raft/random.js';
import {
  drawExitSocketShare,
  drawFaults,
  drawInt,
  pick,
  roundMs,
  type Fault,
  type ScheduledFault,
  type Target,
} from '../faults.js';
import type { WorldOptions } from '../../../lab/core-simulator/world-options.js';

export interface MemberSettings {
  /**
   * With `any`, a message reaches any process with the recipient's name. `connections` applies the rules of
   * the real network.
   */
  readonly network: 'any' | 'connections';
  /** How long a removed member stays connected. */
  readonly farewellMs: number;
  /** The number of steps in the fault phase. Many short histories find more bugs than a few long ones. */
  readonly steps: number;
}

/**
 * The store that a new process starts with. `removed` means an earlier store with the same name, or an empty
 * one if there is none.
 */
export type Source = 'empty' | 'removed' | 'foreign';

/** A membership procedure of the operator, which retries each step until it succeeds. */
export interface Procedure {
  /** `replace` removes members and then adds their names again. */
  readonly type: 'replace' | 'remove' | 'add';
  /** The first member that leaves. */
  readonly node: Target;
  /** The number of members that leave or join. */
  readonly count: number;
  readonly source: Source;
  /** What happens to a removed process. With `isCutOff`, it misses its removal. */
  readonly old: 'stops' | 'runsOn' | 'isCutOff';
  /** The pause between two steps. */
  readonly gapMs: number;
  /** The delay after which a duplicate of each request reaches the leader, or null for no duplicates. */
  readonly lateMs: number | null;
  /** Faults to inject after a new store has made `afterWrites` writes. A numeric target means that store. */
  readonly interruption: {
    readonly afterWrites: number;
    readonly faults: readonly (Fault | MemberFault)[];
  } | null;
  /**
   * Whether another voter is down for the whole procedure, after which leadership is transferred to the new
   * store.
   */
  readonly hasSleeper: boolean;
}

export type MemberFault =
  | Procedure
  /**
   * Starts another process under a node's name, alongside it or in its place. The operator does not intend to
   * add it.
   */
  | { readonly type: 'impersonate'; readonly node: Target; readonly source: Source; readonly stops: boolean }
  /** Closes all connections of a process. */
  | { readonly type: 'hangUp'; readonly node: Target }
  /** The leader is asked to transfer its leadership. */
  | { readonly type: 'handOver'; readonly node: Target };

/**
 * The group's candidates campaign for terms above this one. Foreign stores have both lower and higher terms.
 */
export const firstTerm = 6;

/** The maximum number of voters, unless the group is founded with more. */
export const maxVoters = 5;

/**
 * Faults are generated for this many election timeouts. Only the smallest groups take that long to use up
 * their steps.
 */
const maxTimeouts = 50;

export function isMemberFault(fault: Fault | MemberFault): fault is MemberFault {
  return ['replace', 'remove', 'add', 'impersonate', 'hangUp', 'handOver'].includes(fault.type);
}

/** The names `a`, `b`, `c` and so on. The stores of `a` are `a1`, `a2` and so on. */
export function firstNames(count: number): NodeId[] {
  return Array.from({ length: count }, (_, at) => asNodeId(String.fromCodePoint(97 + at)));
}

/** The simulated network finds processes by name, so an address only has to be unique. */
export function placeOf(store: string): { readonly address: string; readonly store: string } {
  return { address: `${store}:1`, store };
}

export function planMembers(
  random: RandomState,
  founders: number,
): {
  readonly world: WorldOptions;
  readonly members: MemberSettings;
  readonly faults: readonly ScheduledFault<Fault | MemberFault>[];
} {
  const timeoutMs = 100 + drawInt(random, 201);
  const adaptiveTimeout = { minMs: timeoutMs, maxMs: 2 * timeoutMs, holdMs: 500, halfLifeMs: 100 };
  const seed = drawUint32(random);
  const world: WorldOptions = {
    seed,
    configuration: drawFounding(random, firstNames(founders)),
    core: coreOptions({
      electionTimeoutMs: timeoutMs,
      heartbeatMs: roundMs(timeoutMs / 3),
      adaptiveTimeout: drawInt(random, 8) === 0 ? adaptiveTimeout : null,
      maxAppendEntries: pick(random, [1, 3, 64]),
    }),
    linkDelay: { type: 'uniform', minMs: 0.1, maxMs: pick(random, [1, timeoutMs / 20]) },
    storeDelay: drawInt(random, 2) === 0 ? fixedDelay(0) : { type: 'uniform', minMs: 0, maxMs: 3 },
    // A process announces its exit unless it is killed.
    exitNoticeDelayMs: pick(random, [0.2, Number.POSITIVE_INFINITY]),
    exitSocketShare: drawExitSocketShare(seed),
    mailbox: { control: 1024, data: 1024 },
    ...(drawInt(random, 2) === 0 ? {} : { snapshotAfter: 2 + drawInt(random, 12) }),
  };
  const untilMs = maxTimeouts * timeoutMs;
  const faults = [
    ...drawFaults(random, untilMs, timeoutMs * drawBetween(random, 2, 4), () =>
      drawProcedure(random, timeoutMs),
    ),
    ...drawFaults(random, untilMs, timeoutMs * drawBetween(random, 1, 5), () => drawOther(random, timeoutMs)),
  ];
  return {
    world,
    members: {
      network: pick(random, ['any', 'connections']),
      farewellMs: roundMs(timeoutMs * drawBetween(random, 3, 6)),
      steps: pick(random, [250, 250, 350, 900]),
    },
    faults: faults.toSorted((a, b) => a.atMs - b.atMs),
  };
}

/**
 * Generates the initial configuration. A quarter of the groups have been recovered from their first member's
 * store.
 */
function drawFounding(random: RandomState, voters: readonly NodeId[]): Configuration {
  const term = asTerm(firstTerm);
  const generation = { number: 1, term, survivor: asNodeId('a'), leftOut: [] };
  return {
    voters,
    oldVoters: null,
    learners: [],
    places: Object.fromEntries(voters.map((name) => [name, placeOf(`${name}1`)])),
    firstTerm: term,
    ...(drawInt(random, 4) === 0 ? { generation } : {}),
  };
}

function drawProcedure(random: RandomState, timeoutMs: number): Procedure {
  return {
    type: pick(random, ['replace', 'replace', 'replace', 'replace', 'remove', 'add']),
    node: drawTarget(random),
    count: pick(random, [1, 1, 2]),
    source: pick(random, ['empty', 'empty', 'empty', 'empty', 'removed', 'foreign']),
    old: pick(random, ['stops', 'stops', 'runsOn', 'runsOn', 'isCutOff', 'runsOn']),
    gapMs: drawInt(random, 2) === 0 ? 0 : roundMs(drawBetween(random, 0, timeoutMs)),
    lateMs: drawInt(random, 2) === 0 ? null : roundMs(drawBetween(random, 0, 3000)),
    interruption: drawInt(random, 2) === 0 ? null : drawInterruption(random, timeoutMs),
    hasSleeper: drawInt(random, 2) === 0,
  };
}

function drawInterruption(random: RandomState, timeoutMs: number): Procedure['interruption'] {
  const forMs = roundMs(timeoutMs * drawBetween(random, 0.1, 4));
  const crash = { type: 'crash', keepWrite: drawInt(random, 2) === 0, forMs } as const;
  const faults = pick<readonly (Fault | MemberFault)[]>(random, [
    [{ type: 'freeze', node: 'leader', forMs }],
    [{ type: 'isolate', node: 'leader', direction: 'both' }],
    [{ ...crash, node: 'leader' }],
    [{ type: 'stall', node: 0, forMs }],
    [{ ...crash, node: 0, forMs: roundMs(forMs / 8) }],
    [
      { ...crash, node: 0, forMs: 1 },
      { type: 'freeze', node: 'leader', forMs },
    ],
    [
      { type: 'impersonate', node: 0, source: 'empty', stops: drawInt(random, 2) === 0 },
      { type: 'handOver', node: 'leader' },
    ],
  ]);
  return { afterWrites: 1 + drawInt(random, pick(random, [3, 12])), faults };
}

function drawOther(random: RandomState, timeoutMs: number): Fault | MemberFault {
  const node = drawTarget(random);
  const forMs = roundMs(timeoutMs * drawBetween(random, 0.01, 4));
  const kind = drawInt(random, 20);
  if (kind < 5) return { type: 'crash', node, keepWrite: drawInt(random, 2) === 0, forMs };
  if (kind < 7) return { type: 'isolate', node, direction: pick(random, ['both', 'in', 'out']) };
  if (kind < 9) return { type: 'partition', side: drawInt(random, 2 ** 16) };
  if (kind < 12)
    return { type: pick(random, ['stall', 'stallDisk', 'freeze', 'block', 'windUp']), node, forMs };
  if (kind < 14) return { type: 'handOver', node };
  if (kind < 15) return { type: 'hangUp', node };
  if (kind < 19) {
    const source = pick<Source>(random, ['empty', 'empty', 'removed', 'foreign']);
    return { type: 'impersonate', node, source, stops: drawInt(random, 3) === 0 };
  }
  const loss = drawBetween(random, 0, 0.2);
  const duplication = drawBetween(random, 0, 0.2);
  const delay = { type: 'longTailed', minMs: 1, maxMs: 4 * timeoutMs } as const;
  return { type: 'degrade', loss, duplication, reordering: 0.5, delay };
}

/**
 * Picks a fault target. A number is later taken modulo the number of eligible nodes, which changes during a
 * history.
 */
function drawTarget(random: RandomState): Target {
  return drawInt(random, 3) === 0 ? 'leader' : drawInt(random, 60);
}
