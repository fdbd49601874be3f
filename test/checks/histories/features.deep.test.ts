/** Every pair of features occurs together in some history, unless the pair is impossible. */
import test from 'ava';
import {
  planHistory,
  type HistoryPlan,
  type HistorySettings,
} from '../../../src/checks/histories/history-plan.js';
import { withoutModelRules } from '../../../src/raft/options.js';

type Features = Readonly<Record<string, (plan: HistoryPlan) => boolean>>;

const hasFault = (type: string) => (plan: HistoryPlan) =>
  plan.faults.some(({ fault }) => fault.type === type);

const common: Features = {
  'adaptive timeout': ({ world }) => world.core.adaptiveTimeout !== null,
  snapshots: ({ world }) => world.snapshotAfter !== undefined,
  'slow disks': ({ world }) => world.storeDelay.type !== 'fixed',
  'batches of one entry': ({ world }) => world.core.maxAppendEntries === 1,
};

const ofNodes: Features = {
  ...common,
  priorities: ({ world }) => Object.keys(world.core.priorities).length > 0,
  'discarded snapshots': ({ world }) => world.snapshotLoss !== undefined,
  'slow replay': ({ world }) => world.replayMsPerEntry !== undefined,
  'small mailbox': ({ world }) => world.mailbox.data < 1024,
  'event loop lag': ({ world }) => world.loopLag !== undefined,
  'clock drift': ({ world }) => world.clockRates !== undefined,
  'initial learner': ({ world }) => world.configuration.learners.length > 0,
  'initial joint configuration': ({ world }) => world.configuration.oldVoters !== null,
};

const ofProcesses: Features = {
  'exit sockets': ({ world }) => world.exitSocketShare !== 0,
  goodbyes: ({ world }) => world.exitNoticeDelayMs !== Infinity,
};

const ruleNames = Object.keys(planHistory(0, { profile: 'standard', nodes: [3] }).world.core.rules);

const ofClusters = (rules: readonly string[]): Features => ({
  ...ofNodes,
  ...Object.fromEntries(
    rules.map((rule) => [rule, ({ world }: HistoryPlan) => Reflect.get(world.core.rules, rule) === true]),
  ),
  'membership changes': hasFault('changeMembers'),
  'stuck state machines': hasFault('stickMachine'),
  'patient quorum check': ({ world }) => world.core.quorumPatience > 1,
  'stall grace': ({ world }) => world.core.stallGraceMs > 0,
  'fixed vote timeout': ({ world }) => world.core.voteTimeoutMs !== null,
});

const featuresByProfile: Partial<Record<HistorySettings['profile'], Features>> = {
  mixed: ofClusters(ruleNames.filter((rule) => !(rule in withoutModelRules))),
  designs: ofClusters(ruleNames),
  replicas: { ...ofNodes, ...ofProcesses },
  members: {
    ...common,
    ...ofProcesses,
    'real connections': ({ members }) => members?.network === 'connections',
    'recovered group': ({ world }) => world.configuration.generation !== undefined,
  },
};

/** The combinations that cannot occur, each with its reason. */
const impossible: Readonly<Record<string, string>> = {
  'initial learner with initial joint configuration': 'a history starts with one of the two',
  'discarded snapshots without snapshots': 'there is nothing to discard',
  'adaptive timeout without patient quorum check': 'an adaptive timeout keeps its default patience',
  'adaptive timeout without stall grace': 'an adaptive timeout keeps its default grace',
  'lease without quorumCheck': 'the options refuse it, because it can deadlock (pitfall 10)',
  'membership changes without preVote': 'a removed node would depose every leader (§4.2.3)',
  'fixed vote timeout without retryWait': 'candidates would collide forever',
};

/** A design brings its own patience, and `lease-only` has no quorum check. */
const onlyInDesigns = new Set(['adaptive timeout without patient quorum check', 'lease without quorumCheck']);

for (const [profile, features] of Object.entries(featuresByProfile)) {
  test(`${profile}: each feature occurs with and without each other feature`, (t) => {
    const names = Object.keys(features);
    const missing = new Set(
      names.flatMap((a, at) => [
        ...names.slice(at + 1).map((b) => `${a} with ${b}`),
        ...names.filter((b) => b !== a).map((b) => `${a} without ${b}`),
      ]),
    );
    const excused = Object.keys(impossible).filter(
      (pair) => missing.has(pair) && !(profile === 'designs' && onlyInDesigns.has(pair)),
    );
    for (let seed = 0; seed < 4000 && (seed < 300 || missing.size > excused.length); seed += 1) {
      const plan = planHistory(seed, { profile: profile as HistorySettings['profile'], nodes: [5] });
      const present = names.filter((name) => features[name]?.(plan));
      for (const a of present)
        for (const b of names) missing.delete(`${a} ${present.includes(b) ? 'with' : 'without'} ${b}`);
    }
    t.deepEqual([...missing].toSorted(), excused.toSorted());
  });
}
