/** Tests the validation of cluster options: what is accepted, and the errors for everything else. */
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { optionLines } from '../../../src/base/options/option-table.js';
import {
  clusterOptionTable,
  resolveClusterOptions,
  type ClusterOptions,
} from '../../../src/base/options/cluster-options.js';
import { nodeOptions, resolveNodeOptions, type NodeOptions } from '../../../src/base/options/node-options.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { standardRules, vanillaRules } from '../../../src/raft/options.js';

/** Any value that a caller without type checking may pass. */
type Anything = Readonly<Record<string, unknown>>;

function refusal(t: ExecutionContext, options: unknown): ElectorateError {
  const error = t.throws(() => resolveClusterOptions(options as ClusterOptions), {
    instanceOf: ElectorateError,
    code: 'invalidOption',
  });
  t.like(error, { name: 'ElectorateError' });
  return error as ElectorateError;
}

test('without options: five voters on disk, the standard rules, and a random seed', (t) => {
  const options = resolveClusterOptions();
  t.like(options, {
    voters: ['n1', 'n2', 'n3', 'n4', 'n5'],
    learners: [],
    electionTimeoutMs: 150,
    electionJitterMs: 150,
    heartbeatMs: 30,
    retryJitterMs: 10,
    successorSlotMs: 8,
    quorumPatience: 1,
    stallGraceMs: 75,
    voteTimeoutMs: null,
    maxAppendEntries: 1024,
    profile: 'standard',
    rules: { ...standardRules, exitNotice: false },
    unsafeCombination: false,
    store: 'disk',
    dataDir: null,
    keep: false,
    maxValueBytes: 1_000_000,
    mailbox: { control: 1024, data: 4096 },
    restart: { maxRestarts: 5, withinMs: 10_000, backoffMs: 50, maxBackoffMs: 2_000 },
    niceness: 0,
    routing: 'direct',
    voteLog: null,
  });
  t.true(Number.isSafeInteger(options.seed));
  const seeds = new Set(Array.from({ length: 20 }, () => resolveClusterOptions().seed));
  t.true(seeds.size > 15);
});

test('the rule options are exactly the rules of the Raft core', (t) => {
  const rules = optionLines(clusterOptionTable).filter(({ option }) => option.startsWith('rules.'));
  t.deepEqual(
    rules.map(({ option }) => option.slice('rules.'.length)).toSorted(),
    Object.keys(standardRules).toSorted(),
  );
});

test('an undefined option takes its default, and null is kept where it has a meaning', (t) => {
  const options = resolveClusterOptions({ nodes: undefined, heartbeatMs: undefined, voteTimeoutMs: null });
  t.is(options.voters.length, 5);
  t.is(options.heartbeatMs, 30);
  t.is(options.voteTimeoutMs, null);
});

test('learners are numbered after the voters', (t) => {
  const { voters, learners } = resolveClusterOptions({ nodes: 3, learners: 2 });
  t.is([...voters, ...learners].join(), 'n1,n2,n3,n4,n5');
  t.deepEqual(resolveClusterOptions({ nodes: ['a', 'b'], learners: ['c'] }).learners, [asNodeId('c')]);
});

test('individual rules override the profile, and individual restart limits and bounds override their defaults', (t) => {
  const options = resolveClusterOptions({
    profile: 'vanilla',
    rules: { preVote: true, exitNotice: undefined },
    restart: { maxRestarts: 1 },
    mailbox: { data: 7 },
  });
  t.deepEqual(options.rules, { ...vanillaRules, preVote: true });
  t.like(options.restart, { maxRestarts: 1, withinMs: 10_000 });
  t.deepEqual(options.mailbox, { control: 1024, data: 7 });
  t.is(resolveClusterOptions({ restart: false }).restart, null);
  t.is(resolveClusterOptions({ restart: { backoffMs: 5_000 } }).restart?.maxBackoffMs, 5_000);
});

function floor(minMs: number): unknown {
  return resolveClusterOptions({ electionTimeoutMs: 'adaptive', adaptiveTimeout: { minMs } });
}

test('an adaptive timeout starts at its minimum with five heartbeats per timeout, and a fixed one has no bounds', (t) => {
  t.like(resolveClusterOptions({ electionTimeoutMs: 'adaptive' }), {
    electionTimeoutMs: 50,
    adaptiveTimeout: { minMs: 50, maxMs: 2_000, holdMs: 3_000, halfLifeMs: 500 },
    heartbeatMs: 10,
  });
  t.like(floor(15), { electionTimeoutMs: 15, heartbeatMs: 3, adaptiveTimeout: { minMs: 15, maxMs: 2_000 } });
  t.like(floor(2), { heartbeatMs: 1 });
  t.like(floor(3_000), { heartbeatMs: 30, adaptiveTimeout: { maxMs: 3_000 } });
  t.is(resolveClusterOptions({ electionTimeoutMs: 15, heartbeatMs: 3 }).adaptiveTimeout, null);
});

test('the heartbeat interval defaults to a fifth of the election timeout', (t) => {
  const heartbeats = [1.5, 12, 150, 1_000].map(
    (electionTimeoutMs) => resolveClusterOptions({ electionTimeoutMs }).heartbeatMs,
  );
  t.deepEqual(heartbeats, [1, 2.4, 30, 200]);
  t.is(refusal(t, { electionTimeoutMs: 1 }).details['option'], 'electionTimeoutMs');
});

test('the stall grace defaults to 75 ms, or the whole election timeout if that is adaptive, and 0 disables it', (t) => {
  t.is(resolveClusterOptions().stallGraceMs, 75);
  t.like(floor(15), { stallGraceMs: 2_000 });
  t.is(resolveClusterOptions({ stallGraceMs: 0 }).stallGraceMs, 0);
  t.is(resolveClusterOptions({ electionTimeoutMs: 'adaptive', stallGraceMs: 40.5 }).stallGraceMs, 40.5);
  const refused = (options: Anything): string => refusal(t, options).message;
  t.regex(refused({ stallGraceMs: -1 }), /^Expected `stallGraceMs` to be from 0 to 2147483647, got -1$/u);
  t.regex(
    refused({ stallGraceMs: Number.POSITIVE_INFINITY }),
    /^Expected `stallGraceMs` to be a finite number, got Infinity$/u,
  );
});

test('quorumPatience defaults to 3 for an adaptive or short timeout, is at least 1, and must fit in a timer', (t) => {
  t.is(resolveClusterOptions({ electionTimeoutMs: 74 }).quorumPatience, 3);
  t.is(resolveClusterOptions({ electionTimeoutMs: 75 }).quorumPatience, 1);
  t.like(floor(15), { quorumPatience: 3 });
  t.is(resolveClusterOptions({ quorumPatience: 2.5 }).quorumPatience, 2.5);
  t.is(resolveClusterOptions({ electionTimeoutMs: 'adaptive', quorumPatience: 1 }).quorumPatience, 1);
  const refused = (options: Anything): string => refusal(t, options).message;
  t.regex(
    refused({ quorumPatience: 0.99 }),
    /^Expected `quorumPatience` to be from 1 to 14316557, .* got 0\.99$/u,
  );
  t.regex(
    refused({ quorumPatience: Number.NaN }),
    /^Expected `quorumPatience` to be a finite number, got NaN$/u,
  );
  t.regex(
    refused({ electionTimeoutMs: 2 ** 30, quorumPatience: 2 }),
    /`quorumPatience` to be from 1 to 1, /u,
  );
  t.regex(
    refused({ electionTimeoutMs: 'adaptive', quorumPatience: 2e6 }),
    /`quorumPatience` to be from 1 to 1073741, /u,
  );
});

test('adaptive timeout bounds that contradict each other or a fixed timeout are rejected with the reason', (t) => {
  const adaptive = (rest: Anything): string => refusal(t, { electionTimeoutMs: 'adaptive', ...rest }).message;
  t.is(
    refusal(t, { electionTimeoutMs: 15, heartbeatMs: 3, adaptiveTimeout: { minMs: 15 } }).message,
    "Expected `adaptiveTimeout.minMs` to be left out unless `electionTimeoutMs` is 'adaptive' (it is 15), got 15",
  );
  t.is(
    adaptive({ adaptiveTimeout: { minMs: 300, maxMs: 200 } }),
    'Expected `adaptiveTimeout.maxMs` to be at least `adaptiveTimeout.minMs` (300), got 200',
  );
  t.is(
    adaptive({ adaptiveTimeout: { minMs: 20 }, heartbeatMs: 20 }),
    'Expected `heartbeatMs` to be less than `adaptiveTimeout.minMs` (20), got 20',
  );
  t.regex(
    adaptive({ adaptiveTimeout: { minMs: 0 } }),
    /^Expected `adaptiveTimeout\.minMs` to be greater than 1/u,
  );
  t.regex(adaptive({ adaptiveTimeout: { holdMs: -1 } }), /^Expected `adaptiveTimeout\.holdMs` to be from 0/u);
  t.regex(
    adaptive({ adaptiveTimeout: { halfLifeMs: 0 } }),
    /`adaptiveTimeout\.halfLifeMs` to be greater than 0/u,
  );
  t.regex(adaptive({ adaptiveTimeout: { least: 1 } }), /^There is no option `adaptiveTimeout\.least`/u);
  t.regex(adaptive({ adaptiveTimeout: 15 }), /^Expected `adaptiveTimeout` to be an object/u);
  t.is(
    refusal(t, { electionTimeoutMs: 'adapting' }).message,
    "Expected `electionTimeoutMs` to be a number of milliseconds or 'adaptive', got 'adapting'",
  );
});

test('the result is deeply frozen, and the argument is not modified', (t) => {
  const given = {
    nodes: ['a', 'b', 'c'],
    priorities: { b: 1 },
    rules: { preVote: false },
    restart: { maxRestarts: 2 },
  };
  const options = resolveClusterOptions(given);
  for (const part of [
    options,
    options.voters,
    options.priorities,
    options.rules,
    options.restart,
    options.mailbox,
  ]) {
    t.true(Object.isFrozen(part));
  }
  t.false(Object.isFrozen(given.nodes));
  t.false(Object.isFrozen(given.rules));
  t.false(Object.isFrozen(given.priorities));
});

test('a message names the option, the rule and the value, and so do the details', (t) => {
  const error = refusal(t, { heartbeatMs: 200 });
  t.is(error.message, 'Expected `heartbeatMs` to be less than `electionTimeoutMs` (150), got 200');
  t.deepEqual(error.details, {
    option: 'heartbeatMs',
    rule: 'to be less than `electionTimeoutMs` (150)',
    value: '200',
  });
});

const durations = [
  'electionTimeoutMs',
  'electionJitterMs',
  'heartbeatMs',
  'retryJitterMs',
  'successorSlotMs',
  'voteTimeoutMs',
] as const;

for (const option of durations) {
  for (const value of [Number.NaN, Number.POSITIVE_INFINITY, -1, 2 ** 31, '150', {}, true]) {
    test(`${option}: ${String(value)} of type ${typeof value} is refused`, (t) => {
      t.is(refusal(t, { [option]: value }).details['option'], option);
    });
  }
}

const refused: readonly [why: string, option: string, options: Anything][] = [
  ['no nodes', 'nodes', { nodes: 0 }],
  ['half a node', 'nodes', { nodes: 2.5 }],
  ['nodes without a number', 'nodes', { nodes: Number.NaN }],
  ['more threads than is sane', 'nodes', { nodes: 102 }],
  ['more voters and learners together', 'nodes', { nodes: 100, learners: 2 }],
  ['an empty list', 'nodes', { nodes: [] }],
  ['two nodes of one name', 'nodes', { nodes: ['a', 'b', 'a'] }],
  ['names that one folder would hold', 'nodes', { nodes: ['a', 'A'] }],
  ['a learner that is a voter', 'nodes', { nodes: ['a', 'b'], learners: ['b'] }],
  ['a learner of a voter’s number', 'nodes', { nodes: ['n2'], learners: 1 }],
  ['a name that climbs out of the folder', 'nodes[1]', { nodes: ['a', '../b'] }],
  ['a name that is a folder', 'nodes[0]', { nodes: ['.'] }],
  ['a name without letters', 'nodes[0]', { nodes: [''] }],
  ['a name without end', 'nodes[0]', { nodes: ['x'.repeat(65)] }],
  ['a number for a name', 'learners[0]', { learners: [7] }],
  ['fewer than no learners', 'learners', { learners: -1 }],
  ['priorities in a list', 'priorities', { priorities: ['n1'] }],
  ['no priorities at all', 'priorities', { priorities: null }],
  ['a priority of nobody', 'priorities', { priorities: { n9: 1 } }],
  ['a priority of a learner', 'priorities', { learners: 1, priorities: { n6: 1 } }],
  ['a priority below that of the others', 'priorities.n1', { priorities: { n1: -1 } }],
  ['a priority in words', 'priorities.n1', { priorities: { n1: 'high' } }],
  ['no timeout', 'electionTimeoutMs', { electionTimeoutMs: 0 }],
  ['no round', 'voteTimeoutMs', { voteTimeoutMs: 0 }],
  [
    'rounds that split for ever',
    'voteTimeoutMs',
    { voteTimeoutMs: 9, rules: { retryWait: false, stepDownOnVoteTimeout: false } },
  ],
  ['retries that collide for ever', 'retryJitterMs', { retryJitterMs: 0 }],
  ['a heartbeat at the timeout', 'heartbeatMs', { heartbeatMs: 150 }],
  ['a heartbeat finer than a timer', 'heartbeatMs', { heartbeatMs: 0.5 }],
  ['an unknown profile', 'profile', { profile: 'fast' }],
  ['a profile of the prototype', 'profile', { profile: 'toString' }],
  ['an unknown option', 'hartbeatMs', { hartbeatMs: 30 }],
  ['an unknown rule', 'rules.prevote', { rules: { prevote: true } }],
  ['a rule of the prototype', 'rules.toString', { rules: { toString: true } }],
  ['a rule that is no switch', 'rules.preVote', { rules: { preVote: 1 } }],
  ['rules in a list', 'rules', { rules: [] }],
  ['lease without quorum check', 'rules.lease', { rules: { quorumCheck: false } }],
  ['quorum check without lease', 'rules.lease', { rules: { lease: false } }],
  ['a store of neither kind', 'store', { store: 'tape' }],
  ['a folder for memory', 'dataDir', { store: 'memory', dataDir: 'x' }],
  ['nothing to keep', 'keep', { store: 'memory', keep: true }],
  ['to keep a folder that stays anyway', 'keep', { dataDir: 'x', keep: true }],
  ['a folder without a name', 'dataDir', { dataDir: '' }],
  ['a folder that is a number', 'dataDir', { dataDir: 3 }],
  ['a seed with a fraction', 'seed', { seed: 0.5 }],
  ['a negative seed', 'seed', { seed: -1 }],
  ['a seed past what a double holds', 'seed', { seed: 2 ** 53 }],
  ['a mailbox for nothing', 'mailbox.control', { mailbox: { control: 0 } }],
  ['an unknown lane', 'mailbox.fast', { mailbox: { fast: 1 } }],
  ['an endless mailbox', 'mailbox.data', { mailbox: { data: Number.POSITIVE_INFINITY } }],
  ['restarts that are a word', 'restart', { restart: 'never' }],
  ['restarts that are true', 'restart', { restart: true }],
  ['fewer than no restarts', 'restart.maxRestarts', { restart: { maxRestarts: -1 } }],
  ['an empty window', 'restart.withinMs', { restart: { withinMs: 0 } }],
  ['a back-off that shrinks', 'restart.maxBackoffMs', { restart: { backoffMs: 9, maxBackoffMs: 8 } }],
  ['no entries', 'maxAppendEntries', { maxAppendEntries: 0 }],
  ['values longer than a mailbox takes', 'maxValueBytes', { maxValueBytes: 100_000_000 }],
  ['a niceness that no system knows', 'niceness', { niceness: -21 }],
  ['a niceness between two', 'niceness', { niceness: 0.5 }],
  ['an unknown routing mode', 'routing', { routing: 'relay' }],
  ['a vote log without a name', 'voteLog', { voteLog: '' }],
  ['a switch that is a word', 'keep', { keep: 'yes' }],
];

test('regression: the URL that a module has under jsdom is refused with a remedy', (t) => {
  for (const stateMachine of [new URL('http://localhost:3000/counter.ts'), 'https://localhost/counter.ts'])
    t.regex(refusal(t, { stateMachine }).message, /join\(import\.meta\.dirname, /u);
});

for (const [why, option, options] of refused) {
  test(`refused: ${why}`, (t) => {
    const error = refusal(t, options);
    t.is(error.details['option'], option);
    t.is(/^(?:Expected|There is no option) `(.*?)`/u.exec(error.message)?.[1], option);
  });
}

for (const options of [null, 5, 'five', []]) {
  test(`refused: ${JSON.stringify(options)} for options`, (t) => {
    t.is(refusal(t, options).details['option'], 'options');
  });
}

test('the lease and the quorum check may differ only with an explicit override', (t) => {
  const { rules } = resolveClusterOptions({ rules: { quorumCheck: false }, unsafeCombination: true });
  t.true(rules.lease && !rules.quorumCheck);
});

test('a fixed vote timeout needs a rule that adds randomness between rounds, or an explicit override', (t) => {
  for (const rules of [{ retryWait: true }, { stepDownOnVoteTimeout: true }]) {
    t.is(resolveClusterOptions({ profile: 'vanilla', voteTimeoutMs: 9, rules }).voteTimeoutMs, 9);
  }
  const unsafe = { profile: 'vanilla', voteTimeoutMs: 9, unsafeCombination: true } as const;
  t.is(resolveClusterOptions(unsafe).voteTimeoutMs, 9);
  t.is(resolveClusterOptions({ profile: 'vanilla', voteTimeoutMs: null }).voteTimeoutMs, null);
});

test('zero jitter is allowed, because the paper measured it', (t) => {
  t.is(resolveClusterOptions({ electionJitterMs: 0 }).electionJitterMs, 0);
});

test('a node’s options pass validation on another machine and come out unchanged', (t) => {
  const unsafe = { rules: { quorumCheck: false }, unsafeCombination: true };
  for (const options of [
    {},
    unsafe,
    { electionTimeoutMs: 'adaptive', adaptiveTimeout: { minMs: 30 } },
    { profile: 'vanilla', nodes: ['a', 'b'], priorities: { b: 2 }, electionTimeoutMs: 20 },
    {
      profile: 'vanilla',
      voteTimeoutMs: 9,
      unsafeCombination: true,
      mailbox: { control: 5 },
      snapshotAfter: 7,
    },
  ] as const) {
    const told = nodeOptions(resolveClusterOptions(options));
    t.deepEqual(resolveNodeOptions(JSON.parse(JSON.stringify(told)) as NodeOptions), told);
  }
});

test('snapshots scale with the state unless `snapshotAfter` is given, even with the default value', (t) => {
  t.like(nodeOptions(resolveClusterOptions()), { snapshotAfter: 10_000, scalesSnapshots: true });
  t.false(nodeOptions(resolveClusterOptions({ snapshotAfter: 10_000 })).scalesSnapshots);
});

test('an absolute path of a state machine becomes a URL, even with characters that a URL must escape', (t) => {
  const url = new URL('a%20b%23c/counter.js', import.meta.url);
  t.is(resolveClusterOptions({ stateMachine: fileURLToPath(url) }).stateMachine, url.href);
  t.throws(() => resolveClusterOptions({ stateMachine: 'counter.js' }), { message: /URL or absolute path/u });
});

test('regression: with processes, the default election timeout covers the largest value', (t) => {
  const large = { maxValueBytes: 8_000_000, placement: 'processes' } as const;
  t.like(resolveClusterOptions(large), { electionTimeoutMs: 800, heartbeatMs: 160 });
  t.is(resolveClusterOptions({ ...large, electionTimeoutMs: 200 }).electionTimeoutMs, 200);
  t.is(resolveClusterOptions({ ...large, placement: 'threads' }).electionTimeoutMs, 150);
  t.is(resolveClusterOptions({ placement: 'processes' }).electionTimeoutMs, 150);
});
