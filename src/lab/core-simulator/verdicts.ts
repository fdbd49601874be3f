/** Evaluates a failure scenario: whether the group recovers, how quickly, and after how many terms. */
import { coreOptions } from '../../base/options/core-options.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import { standardRules, vanillaRules, type CoreOptions, type Rules } from '../../raft/options.js';
import { createRandom, drawUint32 } from '../../raft/random.js';
import { fixedDelay } from '../../base/options/delay.js';
import { internId } from './intern.js';
import { isSettled } from './settled.js';
import { situations } from './situations.js';
import { World } from './world.js';

type Situation = (typeof situations)[number];
type Profile = keyof NonNullable<Situation['expected']>;

/** The protocol profiles that are compared under partial partitions. */
export const comparedProfiles: Readonly<Record<Profile, Rules>> = Object.freeze({
  vanilla: vanillaRules,
  'pre-vote only': {
    ...standardRules,
    lease: false,
    quorumCheck: false,
    exitNotice: false,
    voterSendsEntries: false,
  },
  // This profile can leave a group without a leader forever, which the comparison demonstrates. Option
  // validation rejects it elsewhere.
  'pre-vote + lease': { ...standardRules, quorumCheck: false, exitNotice: false, voterSendsEntries: false },
  standard: { ...standardRules, exitNotice: false },
});

export interface Verdict {
  readonly outcome: NonNullable<Situation['expected']>[Profile];
  /**
   * The time from the fault to the election of the final leader. 0 if the old leader stayed, and null if
   * there is no stable leader.
   */
  readonly stableAfterMs: number | null;
  /** The increase in the group's highest term. */
  readonly termsBurned: number;
  /** The number of leaders elected after the fault. */
  readonly elections: number;
}

interface SeedsToJudge {
  readonly seed: number;
  readonly seeds: number;
}

/**
 * Evaluates each partial partition under each profile. Yields null after every single run, so that the caller
 * can stop early.
 */
export function* judgeInParts(seeds: SeedsToJudge): Generator<JudgedPartition | null, void> {
  for (const situation of situations) {
    for (const [profile, expected] of Object.entries(situation.expected ?? {})) {
      const verdicts: Verdict[] = [];
      for (const verdict of judgeRuns(situation, comparedProfiles[profile as Profile], seeds)) {
        verdicts.push(verdict);
        yield null;
      }
      yield { scenario: situation.name, profile, expected, outcome: outcomeOf(verdicts), verdicts };
    }
  }
}

/** Yields a verdict for each of `seeds` runs. The same seed produces the same worlds for all rules. */
export function* judgeRuns(
  situation: Situation,
  rules: Rules,
  { seed, seeds }: SeedsToJudge,
): Generator<Verdict, void> {
  const random = createRandom(seed);
  for (let run = 0; run < seeds; run += 1) yield judge(situation, rules, drawUint32(random));
}

/** Returns the most frequent outcome among the verdicts. */
export function outcomeOf(verdicts: readonly Verdict[]): Verdict['outcome'] {
  const count = (outcome: Verdict['outcome']): number =>
    verdicts.filter((verdict) => verdict.outcome === outcome).length;
  return (['recover', 'livelock', 'deadlock'] as const).reduce((most, one) =>
    count(one) > count(most) ? one : most,
  );
}

/** The result of one partial partition under one profile, over all seeds. */
export interface JudgedPartition {
  readonly scenario: string;
  readonly profile: string;
  readonly expected: Verdict['outcome'];
  /** The most frequent outcome among the verdicts. */
  readonly outcome: Verdict['outcome'];
  readonly verdicts: readonly Verdict[];
}

/**
 * Applies a scenario to a converged group and runs it for 120 election timeouts. The last 40 determine the
 * outcome.
 */
function judge(situation: Situation, rules: Rules, seed: number): Verdict {
  const core = optionsFor(rules);
  const electedMs: number[] = [];
  const world = new World(
    {
      seed,
      configuration: { voters: idsOf(situation.nodes), oldVoters: null, learners: [] },
      core,
      linkDelay: fixedDelay(0.2),
      storeDelay: fixedDelay(0.1),
      exitNoticeDelayMs: 0.2,
      mailbox: { control: 1024, data: 1024 },
    },
    {
      observed: (_node, { event }) => {
        if (event.type === 'elected') electedMs.push(world.nowMs);
      },
    },
  );
  const { electionTimeoutMs: T } = core;
  settle(world);
  const leader = world.leader()?.state.id ?? asNodeId('n1');
  const others = idsOf(situation.nodes).filter((id) => id !== leader);
  situation.prepare?.(world, leader, others);

  const faultAtMs = world.nowMs;
  const termBefore = highestTerm(world, [leader]);
  situation.inject(world, leader, others);
  let termLate = 0;
  for (let halfTs = 1; halfTs <= 240; halfTs += 1) {
    world.run(T / 2);
    situation.meanwhile?.(world, leader, others, halfTs);
    if (halfTs === 160) termLate = highestTerm(world);
  }
  const lateMs = faultAtMs + 80 * T;
  const changedLate = highestTerm(world) > termLate || electedMs.some((atMs) => atMs > lateMs);
  const termsBurned = highestTerm(world) - termBefore;
  const since = electedMs.filter((atMs) => atMs >= faultAtMs).length;
  const cost = { termsBurned, elections: since };
  if (changedLate) return { outcome: 'livelock', stableAfterMs: null, ...cost };
  if (!canCommit(world)) return { outcome: 'deadlock', stableAfterMs: null, ...cost };
  return { outcome: 'recover', stableAfterMs: Math.max(0, (electedMs.at(-1) ?? 0) - faultAtMs), ...cost };
}

/**
 * Whether the newest leader can commit a value within 10 election timeouts. The proposal is repeated after
 * each one, because a leader rejects proposals just after a stall.
 */
function canCommit(world: World): boolean {
  const leader = world.leader();
  if (leader === undefined) return false;
  const before = leader.state.commitIndex;
  for (let asked = 0; asked < 10; asked += 1) {
    world.propose(leader.state.id, 'is anybody there?');
    if (world.run(world.options.core.electionTimeoutMs, () => leader.state.commitIndex > before)) return true;
  }
  return false;
}

function settle(world: World): void {
  world.run(100 * world.options.core.electionTimeoutMs, () => isSettled(world));
  // Let every node hear from the leader again, and vary the phase of the heartbeat interval at which the
  // fault hits.
  world.run(world.options.core.electionTimeoutMs + (drawUint32(world.random) % 30));
}

/**
 * Returns the highest term of any node.
 * @param among if given, consider only these nodes
 */
function highestTerm(world: World, among?: readonly NodeId[]): number {
  const counted = world.nodes.filter(({ state }) => among?.includes(state.id) ?? true);
  return Math.max(...counted.map(({ state }) => state.currentTerm));
}

function idsOf(count: number): NodeId[] {
  return Array.from({ length: count }, (_, at) => internId(`n${at + 1}`));
}

function optionsFor(rules: Rules): CoreOptions {
  return Object.freeze(
    coreOptions({
      retryJitterMs: 2,
      successorSlotMs: 4,
      rules,
    }),
  );
}
