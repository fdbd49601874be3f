/** Draws the plan of a history from its seed: the nodes, their options and the faults. `history.ts` runs the plan. */
import { coreOptions } from '../../base/options/core-options.js';
import { designNames, designs, timesOf, isModel } from '../../base/options/designs.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { invariant } from '../../raft/invariant.js';
import {
  standardRules,
  vanillaRules,
  withoutModelRules,
  type AdaptiveTimeout,
  type CoreOptions,
  type Rules,
} from '../../raft/options.js';
import { drawBetween, drawUint32, type RandomState } from '../../raft/random.js';
import { fixedDelay, type Delay } from '../../base/options/delay.js';
import {
  drawChange,
  drawDelay,
  drawExitSocketShare,
  drawFault,
  drawFaults,
  drawInt,
  drawProcessFault,
  drawStuckMachine,
  roundMs,
  type Fault,
  type ScheduledFault,
} from './faults.js';
import { planMembers, type MemberFault, type MemberSettings } from './members/plan.js';
import { seedOf, streamOf } from '../../base/random-streams.js';
import type { WorldOptions } from '../../lab/core-simulator/world-options.js';

export interface HistorySettings {
  /**
   * What to simulate. `mixed` picks the rules per seed: mostly the standard ones, sometimes the paper's, and
   * sometimes a random combination. In `replicas`, each node has its own process with a service that acts as
   * leader. In `members`, an operator also reassigns member names to new stores. Only `designs` has the rules that
   * model other implementations.
   */
  readonly profile: 'mixed' | 'standard' | 'vanilla' | 'replicas' | 'members' | 'designs';
  /** The cluster sizes from which each seed picks one. */
  readonly nodes: readonly number[];
}

export interface HistoryPlan {
  readonly seed: number;
  /** The seed of the clients' choices. */
  readonly clientSeed: number;
  readonly world: WorldOptions;
  readonly faults: readonly ScheduledFault<Fault | MemberFault>[];
  /** Set if the nodes are replicas, each with its own process and service. Null for a `Cluster`. */
  readonly replicas: 'current' | null;
  /** The settings of the `members` profile, absent in other profiles. */
  readonly members?: MemberSettings;
}

/** The fault phase ends once it has had this many steps and faults, or has reached this virtual time. */
export const faultPhaseEnd = { steps: 5000, stepsOfReplicas: 1500, virtualMs: 60_000, faults: 5 };

export function planHistory(seed: number, settings: HistorySettings): HistoryPlan {
  const random = streamOf(seed, 'plan');
  const seeds = { seed, clientSeed: seedOf(seed, 'clients') };
  const count = settings.nodes[drawInt(random, settings.nodes.length)];
  invariant(count !== undefined && count >= 1, 'a history has nodes');
  if (settings.profile === 'members') return { ...seeds, replicas: 'current', ...planMembers(random, count) };
  const ids = Array.from({ length: count }, (_, index) => asNodeId(`n${index + 1}`));
  const electionTimeoutMs = 50 + drawInt(random, 151);
  const drawn = drawRules(seed, random, settings.profile);
  const { rules, ...times } =
    settings.profile === 'designs' ? drawDesign(seed, electionTimeoutMs, drawn) : { rules: drawn };
  const adaptiveTimeout = drawAdaptiveTimeout(seed, electionTimeoutMs);
  const core = coreOptions({
    electionTimeoutMs,
    adaptiveTimeout,
    electionJitterMs: roundMs(electionTimeoutMs * drawBetween(random, 0.5, 0.5)),
    heartbeatMs: roundMs(electionTimeoutMs / (3 + drawInt(random, 4))),
    retryJitterMs: 1 + drawInt(random, 10),
    successorSlotMs: 1 + drawInt(random, 10),
    quorumPatience: drawQuorumPatience(seed, adaptiveTimeout),
    stallGraceMs: drawStallGrace(seed, electionTimeoutMs, adaptiveTimeout),
    // With a fixed vote timeout and no retry backoff, candidates would collide forever.
    voteTimeoutMs: rules.retryWait && drawInt(random, 4) === 0 ? electionTimeoutMs : null,
    priorities: drawPriorities(seed, ids),
    maxAppendEntries: [1, 3, 64][drawInt(random, 3)] ?? 64,
    rules,
    ...times,
  });
  const clockRates = new Map(ids.map((id) => [id, 1 + drawInt(random, 41) / 1000 - 0.02]));
  const world: WorldOptions = {
    seed: drawUint32(random),
    configuration: drawConfiguration(random, ids),
    core,
    linkDelay: atMost(drawDelay(random), electionTimeoutMs / 20),
    storeDelay: drawInt(random, 2) === 0 ? fixedDelay(0) : { type: 'uniform', minMs: 0, maxMs: 3 },
    exitNoticeDelayMs: 0.2,
    mailbox: drawInt(random, 2) === 0 ? { control: 1024, data: 1024 } : { control: 16, data: 2 },
    ...(drawInt(random, 2) === 0 ? {} : { loopLag: { probability: 0.01, delay: drawDelay(random) } }),
    ...(drawInt(random, 2) === 0 ? {} : { clockRates }),
    ...drawSnapshots(seed),
    ...drawReplay(seed),
  };
  if (settings.profile === 'replicas') return { ...seeds, ...planReplicas(seed, world) };
  const faults = drawFaults(random, faultPhaseEnd.virtualMs, 150, () => drawFault(random, ids.length));
  // Change members only with pre-vote. Without it, a node that has not learned of its removal deposes every
  // leader (§4.2.3).
  const changes = rules.preVote ? drawMemberChanges(seed, ids.length) : [];
  const stuck = drawStuckMachines(seed, ids.length);
  const all = rules.voterSendsEntries ? withStaleHub(seed, faults, ids.length, electionTimeoutMs) : faults;
  return { ...seeds, world, faults: inOrder([...all, ...changes, ...stuck]), replicas: null };
}

/**
 * In a sixth of the histories, lets a node fall behind and then be the only one that reaches a quorum, so that voters
 * send it entries. Independent faults rarely keep such a network for long enough.
 */
function withStaleHub(
  seed: number,
  faults: ScheduledFault[],
  nodes: number,
  timeoutMs: number,
): ScheduledFault[] {
  const random = streamOf(seed, 'stale hub');
  if (drawInt(random, 6) > 0) return faults;
  const node = drawInt(random, nodes);
  const startMs = drawInt(random, 200);
  const starMs = startMs + 100 + drawInt(random, 300);
  const endMs = starMs + 8 * timeoutMs;
  return [
    ...faults.filter(
      ({ atMs, fault }) => atMs > endMs || !['heal', 'isolate', 'partition', 'transfer'].includes(fault.type),
    ),
    { atMs: startMs, fault: { type: 'isolate', node, direction: 'both' } },
    { atMs: starMs, fault: { type: 'star', node } },
  ];
}

/**
 * Plans a history for replicas. Faults are rarer than in other histories, to leave healthy periods in which a
 * service must act as leader.
 */
function planReplicas(seed: number, drawn: WorldOptions): Omit<HistoryPlan, 'seed' | 'clientSeed'> {
  const random = streamOf(seed, 'replicas');
  const { voters } = drawn.configuration;
  const { adaptiveTimeout, electionTimeoutMs, maxAppendEntries, priorities } = drawn.core;
  const core = coreOptions({ adaptiveTimeout, electionTimeoutMs, maxAppendEntries, priorities });
  // A process either announces its exit or is killed without notice.
  const exitNoticeDelayMs = drawInt(random, 3) === 0 ? drawn.exitNoticeDelayMs : Number.POSITIVE_INFINITY;
  const meanGapMs = electionTimeoutMs * 2 ** drawBetween(random, 0, 4);
  const shrinks = drawInt(random, 2) === 0;
  const draw = (): Fault => {
    const kind = drawInt(random, 4);
    if (kind === 0) {
      const change = drawChange(random, voters.length);
      return shrinks && drawInt(random, 3) > 0 ? { ...change, more: 0 } : change;
    }
    if (kind === 1) return drawProcessFault(random, voters.length, electionTimeoutMs);
    const fault = drawFault(random, Math.max(2, voters.length));
    if (fault.type !== 'failDisk') return fault;
    // Entries are small here, so the bandwidth is very low: at the minimum, one entry takes several election
    // timeouts.
    return { type: 'throttle', bytesPerMs: roundMs(2 ** drawBetween(random, -1, 6)) };
  };
  return {
    world: { ...drawn, core, exitNoticeDelayMs, exitSocketShare: drawExitSocketShare(seed) },
    faults: drawFaults(random, faultPhaseEnd.virtualMs, meanGapMs, draw),
    replicas: 'current',
  };
}

function inOrder(faults: readonly ScheduledFault[]): ScheduledFault[] {
  return faults.toSorted((a, b) => a.atMs - b.atMs);
}

function drawRules(seed: number, random: RandomState, profile: HistorySettings['profile']): Required<Rules> {
  const kind = drawInt(random, 10);
  if (profile === 'standard' || profile === 'replicas' || (profile !== 'vanilla' && kind < 6))
    return standardRules;
  if (profile === 'vanilla' || kind < 8) return vanillaRules;
  const flip = (): boolean => drawInt(random, 2) === 0;
  const quorumCheck = flip();
  return {
    preVote: flip(),
    // Leases without a quorum check can deadlock a group, because a leader without a quorum keeps renewing them.
    // Option validation rejects that combination.
    lease: quorumCheck && flip(),
    quorumCheck,
    stepDownOnVoteTimeout: flip(),
    retryWait: flip(),
    earlyLoss: flip(),
    exitNotice: flip(),
    runningClock: flip(),
    restartWait: flip(),
    promptStart: flip(),
    rankedSuccessors: flip(),
    fineTimers: flip(),
    drainBeforeSuspect: flip(),
    controlLane: flip(),
    askWhileWriting: flip(),
    resendVoteRequests: drawInt(streamOf(seed, 'resent vote requests'), 2) === 0,
    voterSendsEntries: drawInt(streamOf(seed, 'entries from voters'), 2) === 0,
    slowLeaderHandover: drawInt(streamOf(seed, 'slow leader handover'), 2) === 0,
    backdateHeartbeats: drawInt(streamOf(seed, 'backdated heartbeats'), 2) === 0,
    ...withoutModelRules,
  };
}

/**
 * Picks the times of a design that models another implementation. Half of the histories also get its rules, and the
 * others add random model rules to `others`, as a user may.
 */
function drawDesign(
  seed: number,
  timeoutMs: number,
  others: Rules,
): Partial<CoreOptions> & { readonly rules: Rules } {
  const random = streamOf(seed, 'design');
  const flip = (): boolean => drawInt(random, 2) === 0;
  const names = designNames.filter(isModel);
  const design = names[drawInt(random, names.length)];
  invariant(design !== undefined, 'a design models another implementation');
  const added = Object.fromEntries(Object.keys(withoutModelRules).map((rule) => [rule, flip()]));
  const rules = flip() ? designs[design].rules : { ...others, ...added };
  return { ...timesOf(design, timeoutMs, rules), rules };
}

/**
 * Enables an adaptive election timeout in a quarter of the histories, with a decay fast enough to rise and
 * fall within one.
 */
function drawAdaptiveTimeout(seed: number, minMs: number): AdaptiveTimeout | null {
  const random = streamOf(seed, 'adaptive timeout');
  if (drawInt(random, 4) > 0) return null;
  return {
    minMs,
    maxMs: minMs * (1 + drawInt(random, 8)),
    holdMs: drawInt(random, 1000),
    halfLifeMs: 10 + drawInt(random, 190),
  };
}

/**
 * Returns the default `quorumPatience`, except that a quarter of the histories with a fixed timeout use the
 * adaptive default.
 */
function drawQuorumPatience(seed: number, adaptiveTimeout: AdaptiveTimeout | null): number {
  if (adaptiveTimeout !== null) return coreOptions({ adaptiveTimeout }).quorumPatience;
  return drawInt(streamOf(seed, 'quorum patience'), 4) === 0 ? 3 : 1;
}

/** Makes nodes snapshot and compact every few entries in 50 % of the histories. */
function drawSnapshots(seed: number): Pick<WorldOptions, 'snapshotAfter' | 'snapshotLoss'> {
  const random = streamOf(seed, 'snapshots');
  if (drawInt(random, 2) === 0) return {};
  return {
    snapshotAfter: 1 + drawInt(random, 20),
    ...(drawInt(random, 4) === 0 ? { snapshotLoss: 0.25 } : {}),
  };
}

/** Adds stuck state machines to a quarter of the histories. */
function drawStuckMachines(seed: number, nodes: number): ScheduledFault[] {
  const random = streamOf(seed, 'stuck state machines');
  if (drawInt(random, 4) > 0) return [];
  return drawFaults(random, faultPhaseEnd.virtualMs, 1000, () => drawStuckMachine(random, nodes));
}

/** Makes state machines replay and apply entries slowly in a quarter of the histories. */
function drawReplay(seed: number): { readonly replayMsPerEntry?: number; readonly applyMsPerEntry?: number } {
  const random = streamOf(seed, 'replay');
  return drawInt(random, 4) > 0
    ? {}
    : { replayMsPerEntry: 1 + drawInt(random, 50), applyMsPerEntry: drawInt(random, 20) };
}

/** Adds membership changes to half of the histories. */
function drawMemberChanges(seed: number, nodes: number): ScheduledFault[] {
  const random = streamOf(seed, 'membership changes');
  if (drawInt(random, 2) === 0) return [];
  return drawFaults(random, faultPhaseEnd.virtualMs, drawBetween(random, 100, 1900), () =>
    drawChange(random, nodes),
  );
}

/** Picks a `stallGraceMs` of zero, half or all of the election timeout. */
function drawStallGrace(
  seed: number,
  electionTimeoutMs: number,
  adaptiveTimeout: AdaptiveTimeout | null,
): number {
  if (adaptiveTimeout !== null) return coreOptions({ adaptiveTimeout }).stallGraceMs;
  return (electionTimeoutMs * drawInt(streamOf(seed, 'stall grace'), 3)) / 2;
}

/** Assigns leadership priorities in a quarter of the histories. */
function drawPriorities(seed: number, ids: readonly NodeId[]): Readonly<Record<string, number>> {
  const random = streamOf(seed, 'priorities');
  if (drawInt(random, 4) > 0) return {};
  return Object.fromEntries(ids.map((id) => [id, drawInt(random, 3)]));
}

/** Picks the initial configuration: usually all voters, sometimes with one learner, and sometimes joint. */
function drawConfiguration(random: RandomState, ids: readonly NodeId[]): Configuration {
  const kind = drawInt(random, 10);
  if (kind === 0 && ids.length > 3) {
    return { voters: ids.slice(0, -1), oldVoters: null, learners: ids.slice(-1) };
  }
  if (kind === 1 && ids.length > 3) return { voters: ids.slice(0, 3), oldVoters: ids.slice(1), learners: [] };
  return { voters: ids, oldVoters: null, learners: [] };
}

/** Caps a delay distribution, so that elections can succeed under it. */
function atMost(delay: Delay, ms: number): Delay {
  switch (delay.type) {
    case 'fixed':
      return fixedDelay(Math.min(delay.ms, ms));
    case 'uniform':
      return { ...delay, maxMs: Math.min(delay.maxMs, ms) };
    case 'lognormal':
      return { ...delay, medianMs: Math.min(delay.medianMs, ms / 4) };
    case 'longTailed':
      return { ...delay, minMs: Math.min(delay.minMs, ms / 4) };
    case 'sampled':
      return { ...delay, ms: delay.ms.map((sample) => Math.min(sample, ms)) };
  }
}
