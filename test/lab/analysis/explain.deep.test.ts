import test from 'ava';
import type { Election, Timeline, TimelineRound } from '../../../src/lab/result/format/election.js';
import { explain } from '../../../src/lab/analysis/explain.js';
import type { Costs } from '../../../src/lab/result/format/result.js';
import { explanationBlocks } from '../../../src/report/explain.js';
import { asNodeId, asTerm, type NodeId } from '../../../src/raft/brands.js';
import type { RefusalReason } from '../../../src/raft/messages.js';
import { cellOf } from '../../report/fixture.js';
import { seedCount } from '../../support/seeded.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map(asNodeId);
const [n1, n2, n3, n4, n5] = nodes as [NodeId, NodeId, NodeId, NodeId, NodeId];

type Request = TimelineRound['requests'][number];
type Answer = Request['answer'];

/** Builds a request that takes 0.5 ms each way and gets an immediate reply. */
function request(to: NodeId, sentMs: number, answer: Answer, more: Partial<Request> = {}): Request {
  const at = (ms: number): number | null => (answer === null ? null : sentMs + ms);
  const there = { sentMs: at(0), arrivedMs: at(0.5), handledMs: at(0.5), decidedMs: at(0.5) };
  return { to, ...there, answer, leaseMs: null, answerArrivedMs: at(1), answerHandledMs: at(1), ...more };
}

/** Builds a voting round that every node grants, except for the given replies. */
function round(
  node: NodeId,
  openedMs: number,
  term: number,
  answers: Readonly<Partial<Record<string, Answer>>> = {},
  more: Partial<TimelineRound> = {},
): TimelineRound {
  const others = nodes.filter((id) => id !== n1 && id !== node);
  const requests = others.map((to) =>
    request(to, openedMs, answers[to] === undefined ? 'granted' : answers[to]),
  );
  const asked = { node, phase: 'vote', term: asTerm(term), openedMs } as const;
  return { ...asked, timer: null, outcome: 'won', endedMs: openedMs + 1, requests, ...more };
}

/** n3 suspects at 160 and wins term 5 with one round; ready at 163. */
const straight: Timeline = {
  heard: [{ node: n3, atMs: -11 }],
  notices: [],
  takeovers: [],
  suspicions: [{ node: n3, atMs: 160, silentMs: 171, timeoutMs: 171 }],
  rounds: [round(n3, 160, 5)],
  writes: [{ node: n3, atMs: 161, tookMs: 0.5, hardState: false, entries: 1 }],
  leaders: [
    { node: n3, term: asTerm(5), votes: [n3, n2, n4], electedMs: 161, establishedMs: 163, readyMs: 163 },
  ],
  known: [{ node: n2, leader: n3, term: asTerm(5), atMs: 162 }],
};

const plain: Election = {
  run: 1,
  atMs: 1000,
  fault: 'crash',
  leader: n1,
  outcome: 'elected',
  winner: n3,
  phases: { detect: 160, lostRounds: 0, preVote: 0, vote: 1, establish: 2, ready: 0 },
  electedMs: 161,
  readyMs: 163,
  knownMs: 162,
  firstElectedMs: 161,
  outageMs: null,
  rounds: 1,
  splitVotes: 0,
  termSteps: 1,
  refusals: {},
  messages: 9,
  lateMs: { timer: 0.01, router: 0.1 },
  marks: [],
  blame: null,
  timeline: straight,
};

const costs: Costs = {
  message: [0.5],
  candidateWrite: [0.5],
  voterWrite: [0.5],
  logWrite: [0.5],
  notice: [],
};

function explained(
  timeline: Partial<Timeline>,
  election: Partial<Election> = {},
): ReturnType<typeof explain> {
  return explain({ ...plain, ...election, timeline: { ...straight, ...timeline } }, { costs });
}

/** n3 wins term 6 with a campaign that it starts at 170. */
function afterLosing(...lost: readonly TimelineRound[]): [Partial<Timeline>, Partial<Election>] {
  const leader = {
    node: n3,
    term: asTerm(6),
    votes: [n3, n2, n4],
    electedMs: 171,
    establishedMs: 173,
    readyMs: 173,
  };
  const phases = { detect: 160, lostRounds: 10, preVote: 0, vote: 1, establish: 2, ready: 0 };
  return [
    { rounds: [...lost, round(n3, 170, 6)], leaders: [leader] },
    { phases, electedMs: 171, readyMs: 173 },
  ];
}

/** Joins all findings, for assertions on what the first sentence may leave out. */
function findingsOf(...given: Parameters<typeof explained>): string {
  return explained(...given)
    .findings.map(({ text }) => text)
    .join('; ');
}

test('an uncontested win is explained in one sentence', (t) => {
  const { sentence, findings } = explained({});
  t.is(
    sentence,
    'n3 was elected 161 ms after the fault; failure detection took 160 ms of that: n3 timed out on leader n1 after 171 ms of silence that began before the fault.',
  );
  t.true(findings.every(({ text }) => sentence.includes(text)));
});

test('the explanation names an exit notice and the wait after it', (t) => {
  const phases = { detect: 0.4, lostRounds: 6, preVote: 0, vote: 1, establish: 2, ready: 0 };
  const noticed = { notices: [{ node: n3, atMs: 0.4 }], suspicions: [], rounds: [round(n3, 6.4, 5)] };
  t.is(
    explained(noticed, { electedMs: 7.4, phases }).sentence,
    'n3 was elected 7.4 ms after the fault; the wait before the winning campaign took 6.0 ms of that.',
  );
  t.regex(findingsOf(noticed, { electedMs: 7.4, phases }), /^n3 was notified of n1's exit after 0\.40 ms/);
});

test('the explanation names a leadership transfer, whatever requested it', (t) => {
  const phases = { detect: 1, lostRounds: 0, preVote: 0, vote: 1, establish: 1, ready: 0 };
  const told = { takeovers: [{ node: n3, atMs: 0.5 }], suspicions: [], rounds: [round(n3, 0.5, 5)] };
  for (const fault of ['transfer', 'shutdown', null] as const) {
    const { sentence, steps } = explained(told, { fault, electedMs: 1.5, phases });
    t.regex(sentence, /^n3 was elected in 1\.5 ms; the handover took .*: n1 transferred leadership to n3\.$/);
    t.true(steps.some(({ node, text }) => node === n3 && text === 'receives a leadership transfer from n1'));
  }
});

test('the heartbeat gap is reported in wall clock time, including the stall of the waiting node', (t) => {
  const suspicion = { node: n3, atMs: 160, silentMs: 109, sharedSilentMs: 158, timeoutMs: 150 };
  const { sentence, steps } = explained({ suspicions: [suspicion] });
  const silence = 'after 158 ms without a heartbeat (own stalls total 49.0 ms)';
  t.true(sentence.endsWith(`n3 timed out on leader n1 ${silence}.`), sentence);
  t.true(steps.some(({ text }) => text === `times out on leader n1 ${silence}; its timeout was 150 ms`));
});

test('a suspicion before the fault is reported as such, unless the node heard the leader again', (t) => {
  const early = { node: n3, atMs: -2, silentMs: 165, timeoutMs: 165 };
  const { sentence } = explained({ suspicions: [early] }, { marks: ['suspectedBefore'] });
  t.regex(sentence, /: n3 timed out on leader n1 after 165 ms without a heartbeat, 2\.0 ms before the fault/);
  t.regex(
    explained({ suspicions: [early, ...straight.suspicions] }).sentence,
    /: n3 timed out on leader n1 after 171 ms/,
  );
});

test('the explanation of a cluster start names the first candidate', (t) => {
  const start = explained({ suspicions: [], heard: [] }, { leader: null, fault: 'start' });
  t.is(
    start.sentence,
    'n3 was elected 161 ms after the start; the initial wait took 160 ms of that: n3 campaigned 160 ms after the start.',
  );
});

test('under contention the thread to blame is part of the sentence', (t) => {
  const blame = { cause: 'eventLoop', thread: 'n1', forMs: 150, sinceMs: 900, byHost: false } as const;
  const { sentence } = explained(
    {},
    { fault: null, blame: { ...blame, evidence: 'the event loop of n1 was blocked' } },
  );
  t.regex(sentence, /^n3 was elected in 161 ms; the event loop of n1 was blocked\.$/);
  const delay = "n1's thread waited 140 ms for a CPU, n2's thread 90.0 ms and n3's thread 80.0 ms";
  const evidence = `n1 stepped down because no quorum replied: during 150 ms without contact, ${delay}`;
  const long = explained({}, { fault: null, blame: { ...blame, evidence } });
  t.is(long.sentence, `n3 was elected in 161 ms; ${evidence}.`);
  t.true(long.findings.some(({ text }) => text === evidence));
});

const leases = (openedMs: number, leaseMs: number): TimelineRound => ({
  ...round(n3, openedMs, 5, {}, { phase: 'preVote', outcome: 'quorumImpossible' }),
  requests: [n2, n4].map((to) =>
    request(to, openedMs, 'leaseLive', { leaseMs: leaseMs + (to === n4 ? 1 : 0) }),
  ),
});
const lost = { outcome: 'quorumImpossible', endedMs: 161 } as const;
const split = [
  round(n2, 160, 5, { n3: 'votedForAnother', n5: 'votedForAnother' }, lost),
  round(n3, 160.2, 5, { n2: 'votedForAnother', n4: 'votedForAnother' }, lost),
];

/** The expected text for each kind of lost campaign. Each costs 10 ms. */
const losses: Readonly<Record<string, readonly TimelineRound[]>> = {
  "n3's first and second rounds were refused by n2 and n4, whose follower leases had up to 9.0 ms left": [
    leases(160, 8),
    leases(164, 4),
  ],
  "n2's first round was refused by n3 and n4, whose logs are newer": [
    round(n2, 160, 5, { n3: 'staleLog', n4: 'staleLog' }, lost),
  ],
  'n2 and n3 campaigned in term 5 and split the vote 2:2': split,
  "n2's first round was abandoned after 8.0 ms without a reply from n4 and n5": [
    round(n2, 160, 5, { n4: null, n5: null }, { outcome: 'timedOut', endedMs: 168 }),
  ],
  "n2's first round was overtaken by n3": [round(n2, 160, 5, {}, { outcome: 'leaderHeard' })],
  "n3's first round was overtaken by another node": [round(n3, 160, 5, {}, { outcome: 'leaderHeard' })],
  "n2's first round was refused by n3, n4 and n5: already voted for another node": [
    round(n2, 160, 5, { n3: 'votedForAnother', n4: 'votedForAnother', n5: 'votedForAnother' }, lost),
  ],
  'n2 was elected in term 5 but lost leadership before its first commit': [round(n2, 160, 5)],
};

for (const [text, rounds] of Object.entries(losses)) {
  test(`a lost campaign: ${text}`, (t) => {
    const { sentence, findings } = explained(...afterLosing(...rounds));
    t.like(
      findings.filter((finding) => finding.lostMs !== null),
      [{ text, lostMs: 10 }],
    );
    t.regex(sentence, /^n3 was elected 171 ms after the fault; failure detection took 160 ms/);
    const [timeline, election] = afterLosing(...rounds);
    const phases = { detect: 2, lostRounds: 10, preVote: 0, vote: 1, establish: 2, ready: 0 };
    const main = explained(timeline, { ...election, phases, rounds: 2 }).sentence;
    t.regex(main, /; failed rounds took 10\.0 ms of that/);
  });
}

test('the explanation mentions a winner that was replaced before all nodes knew of it', (t) => {
  const next = {
    node: n5,
    term: asTerm(6),
    votes: [n5, n4, n2],
    electedMs: 163,
    establishedMs: 164,
    readyMs: 164,
  };
  const { findings } = explained({ leaders: [...straight.leaders, next] }, { marks: ['winnerReplaced'] });
  t.is(findings.at(-1)?.text, 'n5 replaced n3 before all nodes had heard from it');
});

const timer = { name: 'election', lateMs: 0, lostMs: 0 } as const;
const write = { node: n4, atMs: 160.5, tookMs: 8, hardState: true, entries: 0 };
const answeredLate: Partial<Request> = { answerArrivedMs: 166.5, answerHandledMs: 166.5 };
const vote = (more: Partial<Request>): TimelineRound => ({
  ...round(n3, 160, 5),
  requests: [request(n2, 160, 'granted', more)],
});

/** Delays in an election in which no vote was rejected. */
const holdUps: Readonly<Record<string, readonly [Partial<Timeline>, Partial<Election>?]>> = {
  "n3's timer fired 3.2 ms late": [{ rounds: [round(n3, 160, 5, {}, { timer: { ...timer, lateMs: 3.2 } })] }],
  "stalls of n3's thread delayed its timer by 12.0 ms": [
    { rounds: [round(n3, 160, 5, {}, { timer: { ...timer, lostMs: 12 } })] },
  ],
  'n4 stalled for 7.0 ms during the election': [{ stalls: [{ node: n4, count: 1, totalMs: 7 }] }],
  'n4 took 8.0 ms to write its vote': [{ writes: [write] }, { electedMs: 169 }],
  'n3 took 4.0 ms to write its first entry': [
    { writes: [{ node: n3, atMs: 161, tookMs: 4, hardState: false, entries: 1 }] },
    { readyMs: 166 },
  ],
  'a reply was 6.0 ms in transit from n2 to n3': [{ rounds: [vote(answeredLate)] }],
  'a request waited 3.5 ms in the mailbox of n2': [{ rounds: [vote({ handledMs: 164 })] }],
};

test('the explanation lists only the delays that held up the election', (t) => {
  const usual = new Set(explained({}).findings.map(({ text }) => text));
  for (const [text, [timeline, election]] of Object.entries(holdUps)) {
    const others = explained(timeline, election).findings.filter((finding) => !usual.has(finding.text));
    t.true(
      others.some((finding) => finding.text === text),
      `${text}: ${others.map((finding) => finding.text).join('; ')}`,
    );
  }
  // A write that is slow on another disk.
  const slowDisk = { ...costs, candidateWrite: [7], voterWrite: [7] };
  const slow = { ...plain, electedMs: 169, timeline: { ...straight, writes: [write] } };
  t.is(explain(slow, { costs: slowDisk }).findings.length, 2);
  // Slow writes that were not on the critical path.
  const writes = [
    { ...write, node: n5 },
    { ...write, atMs: 100 },
  ];
  t.deepEqual(explained({ writes }).findings.length, 2);
});

test('of many delays, the sentence names the largest, and the report lists all', (t) => {
  const late = { survivor: 7, router: 6, host: 9 };
  const phases = { detect: 4, lostRounds: 0, preVote: 0, vote: 9, establish: 2, ready: 0 };
  const timeline = {
    rounds: [round(n3, 160, 5, {}, { timer: { ...timer, lateMs: 3.2 } })],
    writes: [write],
    stalls: [{ node: n5, count: 1, totalMs: 7 }],
  };
  const election = { lateMs: late, electedMs: 169, phases };
  const { sentence, findings } = explained(timeline, election);
  t.is(
    sentence,
    'n3 was elected 169 ms after the fault; voting took 9.0 ms of that: n4 took 8.0 ms to write its vote.',
  );
  t.is(findings.length, 5);
  const [first, others] = explanationBlocks(
    { ...plain, ...election, timeline: { ...straight, ...timeline } },
    { costs },
  );
  t.like(first, { text: sentence });
  t.deepEqual(
    others?.type === 'table' && others.rows.flat(),
    findings.map(({ text }) => text),
  );
});

test('steps are in time order, with the last heartbeats, every request and its reply', (t) => {
  const { steps } = explained({});
  t.deepEqual(
    steps,
    steps.toSorted((a, b) => a.atMs - b.atMs),
  );
  const told = steps.map(({ node, text }) => `${node} ${text}`);
  t.deepEqual(told.slice(0, 2), ['n3 last hears from n1', 'n1 crashes']);
  t.true(told.some((step) => step.startsWith('n3 asks n4 for its vote: granted')));
  t.is(told.filter((step) => step.includes(' asks ')).length, 3);
  const after = (silentMs: number): string =>
    explained({ suspicions: [{ node: n3, atMs: 160, silentMs, timeoutMs: 171 }] })
      .steps.map(({ text }) => text)
      .find((text) => text.startsWith('times out on leader n1')) ?? '';
  t.false(after(171).includes('own stalls total'));
  t.true(after(75).includes('own stalls total'), 'the rest of the timeout');
});

test('without a timeline, the explanation uses the figures of the election', (t) => {
  const refusals: Partial<Record<RefusalReason, number>> = { leaseLive: 2 };
  const { sentence, findings, steps } = explain({ ...plain, timeline: null, refusals }, { costs });
  t.is(sentence, 'n3 was elected 161 ms after the fault; failure detection took 160 ms of that.');
  t.regex(findings.at(-1)?.text ?? '', /^2 votes were refused: /);
  t.deepEqual(steps, []);
  const nobody = {
    ...plain,
    outcome: 'nobody',
    winner: null,
    phases: null,
    electedMs: null,
    timeline: null,
  } as const;
  const sentenceOf = (more: Partial<Election>): string =>
    explain({ ...nobody, firstElectedMs: null, ...more }, { costs }).sentence;
  t.is(sentenceOf({ rounds: 9 }), 'No leader was elected; each of 9 campaigns got too few replies in time.');
  t.is(sentenceOf({ rounds: 9, refusals: { staleLog: 1 } }), sentenceOf({ rounds: 9 }));
  t.is(sentenceOf({ rounds: 9, splitVotes: 4 }), 'No leader was elected; the vote was split 4 times.');
});

const unwon = {
  outcome: 'nobody',
  winner: null,
  phases: null,
  electedMs: null,
  firstElectedMs: null,
} as const;

test('an election that the end of the run cut short names the winner of its timeline', (t) => {
  for (const more of [{ rounds: 0 }, { fault: null }, { fault: null, outcome: 'saved' }] as const)
    t.regex(
      explained({}, { ...unwon, ...more }).sentence,
      /^The run ended before n3 was elected; n3 timed out/,
    );
  const uncommitted = { ...unwon, firstElectedMs: 161 };
  t.regex(explained({}, uncommitted).sentence, /^n3 won the vote, but the run ended before its first commit/);
  t.is(
    explain({ ...plain, ...uncommitted, timeline: null }, { costs }).sentence,
    'The run ended before a winner committed an entry.',
  );
});

test('a failed transfer is named, with or without a later winner', (t) => {
  for (const fault of ['transfer', 'shutdown'] as const) {
    t.regex(explained({}, { fault }).sentence, /no node received a transfer, and n3 timed out/);
    t.regex(
      explain({ ...plain, ...unwon, fault, rounds: 0, timeline: null }, { costs }).sentence,
      /the transfer failed, because/,
    );
  }
});

test('the log writes of clients share one step, and votes keep theirs', (t) => {
  const entries = Array.from({ length: 120 }, (_, at) => ({
    ...write,
    atMs: 162 + at,
    hardState: false,
    entries: 1,
  }));
  const { steps } = explained({ writes: [write, ...entries, { ...write, atMs: 300 }] });
  t.deepEqual(
    steps.map(({ text }) => text).filter((text) => text.startsWith('writes')),
    [
      'writes term and vote: 8.0 ms',
      'writes an entry: 8.0 ms',
      'writes entries 119 more times: up to 8.0 ms each',
      'writes term and vote: 8.0 ms',
    ],
  );
});

test('a late request counts as resent, unless a write or a stall of the candidate held it back', (t) => {
  const rounds = [{ ...round(n3, 160, 5), requests: [request(n2, 168.5, 'granted')] }];
  t.regex(findingsOf({ rounds }), /n3 resent its vote request to n2 after 8\.5 ms with no reply/);
  t.notRegex(findingsOf({ rounds, writes: [{ ...write, node: n3 }] }), /resent/);
  t.notRegex(findingsOf({ rounds, stalls: [{ node: n3, count: 1, totalMs: 8 }] }), /resent/);
});

test('on lossy links, a failed round names the silent voters, unless they voted for a rival', (t) => {
  const { cell } = cellOf({ linkLoss: 0.1 }, []);
  const waiting = round(n2, 160, 5, { n4: null, n5: null }, { outcome: 'higherTerm', endedMs: 170 });
  const textsOf = (...rounds: TimelineRound[]): string => {
    const [timeline, election] = afterLosing(...rounds);
    return JSON.stringify(
      explain({ ...plain, ...election, timeline: { ...straight, ...timeline } }, { costs, cell }).findings,
    );
  };
  t.regex(textsOf(waiting), /n2 got no reply from n4 and n5 for 10\.0 ms/);
  t.notRegex(
    textsOf(waiting, round(n4, 160, 5, { n2: 'votedForAnother', n3: 'votedForAnother' }, lost)),
    /got no reply/,
  );
});

for (const [fault, size, cause] of [
  ['crash', 5, /missed 1 heartbeat/],
  ['hang', 3, /resent its (pre-)?vote request/],
  ['transfer', 3, /resent its transfer/],
] as const)
  test(`lost messages are named after a ${fault} among ${size} nodes, and only on lossy links`, async (t) => {
    const common = {
      engine: 'simulation',
      elections: 25,
      linkDelay: 2,
      fault,
      cluster: { seed: 5, nodes: size },
    } as const;
    const { cells } = await runExperiment('bench', [
      { ...common, linkLoss: 0.15 },
      { ...common, linkLoss: 1e-9 },
    ]);
    const [lossy = [], sound = []] = cells.map((cell) => cell.elections.map((each) => explain(each, cell)));
    t.regex(lossy.map(({ sentence }) => sentence).join(' '), cause);
    t.notRegex(JSON.stringify(sound), /missed|resent|got no reply/);
  });

test('every simulated election is explained: each delay has a cause, and timelines stay small', async (t) => {
  const { cells } = await runExperiment('bench', [
    {
      engine: 'simulation',
      elections: seedCount(150, 30),
      linkDelay: { type: 'lognormal', medianMs: 0.4, sigma: 0.6 },
      storeDelay: { type: 'lognormal', medianMs: 0.6, sigma: 0.8 },
      // The jitter is so small that candidates collide.
      cluster: { seed: 3, electionJitterMs: 8, rules: { rankedSuccessors: false } },
    },
  ]);
  const elections = cells.flatMap((cell) => cell.elections);
  const told = elections.map((election) => explain(election, cells[0] ?? { costs }));
  const reason =
    /split the vote|refused by|overtaken by|abandoned after|lost leadership before|ended by|without a quorum/;
  for (const [at, { phases }] of elections.entries()) {
    if ((phases?.lostRounds ?? 0) > 0)
      t.regex(told[at]?.findings.map(({ text }) => text).join('; ') ?? '', reason);
  }
  t.true(told.some(({ findings }) => findings.some(({ text }) => text.includes('split the vote'))));
  const single = elections.filter(({ timeline }) => timeline?.rounds.length === 2);
  t.true(single.length > 10);
  for (const { timeline } of single) t.true(JSON.stringify(timeline).length < 3500);
});

test('an election with very many rounds is explained quickly', (t) => {
  const more = { outcome: 'timedOut', requests: [] } as const;
  // Comparing every pair of 100,000 rounds would take many minutes.
  const rounds = Array.from({ length: seedCount(100_000, 500) }, (_, at) =>
    round(n2, at / 1000, 10 + at, {}, more),
  );
  t.regex(explained({ rounds: [...rounds, ...straight.rounds] }).sentence, /n3 was elected/u);
});

test('regression: a transfer that waited for lost entries, and a stalled write without a timeline, are named', async (t) => {
  const { cells } = await runExperiment('bench', [
    {
      engine: 'simulation',
      elections: 30,
      clients: 2,
      linkLoss: 0.3,
      fault: 'transfer',
      cluster: { seed: 1 },
    },
  ]);
  const cell = cells[0] ?? t.fail();
  t.regex(
    cell.elections.map((each) => explain(each, cell).sentence).join(' '),
    /waited .* to acknowledge its log/u,
  );
  const stalled = { ...(cell.elections[0] ?? t.fail()), timeline: null, lateMs: { disk: 146 } };
  t.regex(JSON.stringify(explain(stalled, cell).findings), /a disk write was 146 ms late/u);
});
