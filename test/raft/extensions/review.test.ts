/** When the leader's review starts a transfer, to whom, and why. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import type { Service } from '../../../src/raft/inputs.js';
import type { AppendEntriesReply } from '../../../src/raft/messages.js';
import type { RaftState } from '../../../src/raft/state.js';
import { stepWhileWriting } from '../../../src/raft/step.js';
import { followerOf, leader, type TestNode } from '../harness.js';
import { Outcome } from '../outcome.js';
import { serviceOf, commands, T, type Setup } from '../setup.js';
import { unfitRecord } from './unfit-record.js';

/** What a peer adds to its replies. With `storesNothing` it replies only to heartbeats, and with `isMute` never. */
type Report = Partial<AppendEntriesReply> & { readonly storesNothing?: boolean; readonly isMute?: boolean };

interface Situation {
  readonly setup?: Setup;
  readonly state?: Partial<RaftState>;
  readonly n2?: Report;
  readonly n3?: Report;
  readonly delayMs?: number;
  readonly isIdle?: boolean;
  readonly isHalted?: boolean;
  readonly isWriting?: boolean;
  /** The leader stalls for this long after every tenth round of heartbeats. */
  readonly stallMs?: number;
}

function start(situation: Situation): TestNode {
  const node = leader(situation.setup);
  Object.assign(node.state, situation.state);
  node.state.delay.at = node.time;
  if (situation.isHalted) node.step({ type: 'halted', id: 0 });
  answer(node, new Outcome(node.effects), situation);
  return node;
}

function answer(node: TestNode, outcome: Outcome, { n2 = {}, n3 = {} }: Situation): void {
  for (const request of outcome.all('appendEntries')) {
    const { storesNothing, isMute, ...report } = request.to === 'n2' ? n2 : n3;
    if (isMute || (storesNothing && request.entries.length > 0)) continue;
    node.receive({ ...node.peer(request.to).appendReply(request), delayMs: 0, ...report });
  }
}

function beatWhileWriting(node: TestNode): Outcome {
  node.advance(node.state.timers.heartbeat.deadlineMs - node.nowMs);
  const { generation } = node.timer('heartbeat');
  const input = { type: 'timer', id: 0, timer: 'heartbeat', generation, waitingContact: null } as const;
  // The harness follows only `step`, so the write happens on a copy.
  const effects = stepWhileWriting(structuredClone(node.state), input, node.time, 1);
  node.fire('heartbeat');
  return new Outcome(effects ?? []);
}

/** Describes the first transfer that begins within `timeouts`. */
function run(situation: Situation, node = start(situation), timeouts = 22): string {
  const startMs = node.nowMs;
  for (let round = 1; node.nowMs < startMs + timeouts * T; round += 1) {
    node.state.delay.workMs = situation.delayMs ?? 0;
    if (!situation.isIdle) node.state.delay.applyMs = node.state.delay.workMs;
    const outcome = situation.isWriting ? beatWhileWriting(node) : node.fire('heartbeat');
    const type = node.state.isReplica ? 'transferPlanned' : 'transferBegun';
    if (outcome.has(type)) {
      const { reason, to } = outcome.event(type);
      return `${reason} to ${to} after ${Math.round((node.nowMs - startMs) / T)} T`;
    }
    answer(node, outcome, situation);
    if (round % 10 === 0) node.advance(situation.stallMs ?? 0, 0);
  }
  return 'none';
}

/** Reports that the service has ended its leader lease, and by default that its job has ended too. */
function endJob(node: TestNode, will: Service['will'] = 'willing'): Outcome {
  return node.step({
    type: 'service',
    id: 0,
    service: serviceOf({ will, endedTerm: node.state.currentTerm }),
  });
}

const both = (report: Report): Situation => ({ n2: report, n3: report });
const backoff = (to: string, lastMs = 0): Situation => ({
  state: { preferredTransfers: { times: 1, lastMs, to: asNodeId(to) } },
});
const halted = { isHalted: true };
const behind = { state: { unapplied: 500, yieldsLeadership: true } };
const priority = { setup: { options: { priorities: { n3: 1 } } } };
const slow = { setup: { isReplica: true, rules: { slowLeaderHandover: true } }, delayMs: 50 };
const slowCluster = { ...slow, setup: { rules: slow.setup.rules } };
const unwilling = {
  setup: { isReplica: true },
  state: { service: serviceOf({ will: 'unwilling', endedTerm: 0 }) },
} as const;
const hungMachine = { setup: slow.setup, state: { unapplied: 1, yieldsLeadership: false }, isIdle: true };
const slowPriority = { setup: { ...slow.setup, ...priority.setup } };

const situations: readonly [title: string, situation: Situation, transfer: string][] = [
  ['a healthy replica', { setup: { isReplica: true } }, 'none'],
  ['an unwilling leader that keeps stalling', { ...unwilling, stallMs: 2 * T }, 'unwilling to n2 after 12 T'],
  [
    'a replica of lower priority that keeps stalling',
    { ...slowPriority, stallMs: 2 * T },
    'priority to n3 after 12 T',
  ],
  [
    'a stalling leader whose willing peer is silent',
    { ...unwilling, stallMs: 2 * T, n2: { isMute: true }, n3: { isWilling: false } },
    'none',
  ],
  ['a halted leader', halted, 'halted to n2 after 1 T'],
  ['a halted leader that is writing', { ...halted, isWriting: true }, 'halted to n2 after 1 T'],
  ['a halted leader with halted peers', { ...halted, ...both(halted) }, 'none'],
  [
    'a halted leader with unfit peers that lag',
    { ...halted, ...both({ isUnfit: true, unapplied: 9 }) },
    'halted to n2 after 1 T',
  ],
  ['a halted leader with one unfit peer', { ...halted, n2: { isUnfit: true } }, 'halted to n3 after 1 T'],
  [
    'a halted leader that shuts down',
    { ...halted, state: { service: serviceOf({ will: 'shuttingDown', endedTerm: 0 }) } },
    'none',
  ],
  [
    'a halted leader whose peers have not reported',
    { state: { haltedMs: 0 }, ...both({ isMute: true }) },
    'none',
  ],
  ['a leader with a backlog', behind, 'behind to n2 after 1 T'],
  ['a leader with a backlog that is writing', { ...behind, isWriting: true }, 'behind to n2 after 1 T'],
  ['a leader with a backlog like its peers', { ...behind, ...both({ unapplied: 9 }) }, 'none'],
  ['a leader that fell behind later', { state: { unapplied: 500, yieldsLeadership: false } }, 'none'],
  ['an unwilling leader', { ...unwilling, n2: { isWilling: false } }, 'unwilling to n3 after 10 T'],
  ['an unwilling leader with unwilling peers', { ...unwilling, ...both({ isWilling: false }) }, 'none'],
  [
    'an unwilling leader with an unwilling preferred peer',
    { ...unwilling, ...priority, ...both({ isWilling: false }) },
    'priority to n3 after 10 T',
  ],
  [
    'an unwilling leader whose willing peer lacks more than one batch of entries',
    {
      ...unwilling,
      setup: { isReplica: true, term: 1, log: [1, 1, 1, 1], options: { maxAppendEntries: 1 } },
      n2: { storesNothing: true },
      n3: { isWilling: false },
    },
    'none',
  ],
  ['an unwilling leader whose peers lag', { ...unwilling, ...both({ unapplied: 9 }) }, 'none'],
  [
    'an unwilling leader that lags like its peers',
    { ...unwilling, state: { ...unwilling.state, unapplied: 9 }, ...both({ unapplied: 9 }) },
    'unwilling to n2 after 10 T',
  ],
  ['a preferred peer', priority, 'priority to n3 after 10 T'],
  ['an unfit preferred peer', { ...priority, n3: { isUnfit: true } }, 'none'],
  ['an unwilling preferred peer', { ...priority, n3: { isWilling: false } }, 'none'],
  ['a preferred peer with a slow disk', { ...priority, n3: { writeMs: T } }, 'none'],
  ['a preferred peer that has failed', { ...priority, ...backoff('n3') }, 'priority to n3 after 20 T'],
  [
    'a preferred peer that failed hours ago',
    { ...priority, ...backoff('n3', -1e7) },
    'priority to n3 after 10 T',
  ],
  [
    'a preferred peer after another has failed',
    { ...priority, ...backoff('n2') },
    'priority to n3 after 10 T',
  ],
  ['a slow leader', slow, 'slow to n2 after 10 T'],
  [
    'a slow leader without the rule',
    { setup: { options: { priorities: { n3: 1 } } }, n3: { isUnfit: true }, delayMs: 50 },
    'none',
  ],
  [
    'a slow leader with one faster peer',
    { ...slow, n2: { delayMs: 1, isUnfit: true } },
    'slow to n3 after 10 T',
  ],
  ['regression: a leader whose state machine hangs alone', hungMachine, 'slow to n2 after 10 T'],
  [
    'a hung leader with peers that were slow',
    { ...hungMachine, ...both({ isUnfit: true, wasSlow: true }) },
    'slow to n2 after 10 T',
  ],
  ['a hung leader with hung peers', { ...hungMachine, ...both({ unapplied: 1 }) }, 'none'],
  ['a leader whose backlog moves', { ...hungMachine, isIdle: false }, 'none'],
  ['a slow preferred peer', { ...slowPriority, n3: { delayMs: 50 } }, 'none'],
  [
    'a preferred peer that reports no delay',
    { ...slowPriority, n3: { delayMs: Infinity } },
    'priority to n3 after 10 T',
  ],
  [
    'a halted leader with one slow peer',
    { ...halted, setup: slow.setup, n2: { delayMs: 50 } },
    'halted to n3 after 1 T',
  ],
  [
    'a halted leader with a slow preferred peer',
    { ...halted, ...slowPriority, n3: { delayMs: 50 } },
    'halted to n2 after 1 T',
  ],
  ['an idle leader whose last writes were slow', { ...slow, isIdle: true }, 'none'],
  ['a slow leader with slow peers', { ...slow, ...both({ delayMs: 20 }) }, 'none'],
  ['a slow, willing leader with unwilling peers', { ...slow, ...both({ isWilling: false }) }, 'none'],
];

for (const [title, situation, transfer] of situations)
  test(`${title}: the transfer is ${transfer}`, (t) => void t.is(run(situation), transfer));

for (const [reason, situation, timeouts] of [
  ['priority', priority, 10],
  ['slow', slow, 5],
] as const) {
  test(`an interruption sets back the wait for the reason ${reason}`, (t) => {
    const node = start(situation);
    run(situation, node, 6);
    run(both(halted), node, 1);
    t.regex(run(situation, node), new RegExp(`after ${timeouts} T`, 'u'));
  });
}

for (const [reason, base] of Object.entries({ priority, behind, slow: slowCluster })) {
  test(`regression: a transfer for the reason ${reason} that times out backs off until its target keeps up`, (t) => {
    const healed = { ...base, n2: { isHalted: true } };
    const situation = { ...healed, n3: { storesNothing: true } };
    const node = start(situation);
    run(situation, node);
    for (const timeouts of [21, 41, 81])
      t.is(run(situation, node, 90), `${reason} to n3 after ${timeouts} T`);
    run(situation, node, 2);
    answer(node, new Outcome(node.effects.slice(-100)), healed);
    t.is(run(healed, node, 90), `${reason} to n3 after 50 T`);
  });
}

const asReplica = (situation: Situation): Situation => ({
  ...situation,
  setup: { ...situation.setup, isReplica: true },
});

for (const [reason, base] of Object.entries({ priority, unwilling, behind, slow, halted })) {
  const situation = asReplica(base);

  test(`regression: a replica's transfer for the reason ${reason} waits for its job, and outlasts that reason`, (t) => {
    const node = start(situation);
    run(situation, node);
    t.is(run(situation, node, 12), 'none', 'it is planned once');
    endJob(node, 'shuttingDown');
    Object.assign(node.state, { unapplied: 0, haltedMs: null });
    run({}, node, 12);
    t.like(node.state, { role: 'leader', transfer: null });
    const outcome = endJob(node);
    t.like(outcome.event('transferBegun'), { reason });
    t.true(outcome.has('handedOver'));
  });
}

for (const [change, n3] of Object.entries({ silent: { isMute: true }, unwilling: { isWilling: false } }))
  test(`a replica whose target becomes ${change} during the wait campaigns again, and backs off`, (t) => {
    const node = start(asReplica(priority));
    run(priority, node);
    run({ n3 }, node, 2);
    t.like(endJob(node).event('steppedDown'), { reason: 'mandateEnded' });
    t.like(node.state.keptBackoffs.at(-1), { id: 'n3', record: { times: 1 } });
  });

test('a halted replica whose target goes silent during the wait takes another', (t) => {
  const node = start(asReplica(halted));
  run(halted, node);
  run({ n2: { isMute: true } }, node, 2);
  t.like(endJob(node).event('handedOver'), { to: 'n3' });
});

test('the review does not replace a transfer in progress', (t) => {
  const situation = { ...halted, ...both({ storesNothing: true }) };
  const node = start(situation);
  run(situation, node);
  t.false(node.fire('heartbeat').has('transferBegun'));
});

test('a leader that hands over for its speed is unfit for 200 T', (t) => {
  const node = start(slow);
  run(slow, node);
  endJob(node);
  t.like(node.state.unfit, { forMs: 200 * T, cause: 'slowLeader' });
});

test('regression: a load that follows the leader does not settle at one round of transfers an hour', (t) => {
  const node = start({
    ...slow,
    state: { unfit: unfitRecord({ cause: 'slowLeader', forMs: 3_600_000, untilMs: 0 }) },
  });
  run(slow, node);
  endJob(node);
  t.like(node.state.unfit, { forMs: 7_200_000 });
});

test('an idle leader that keeps stalling hands over', (t) => {
  const node = start(slowCluster);
  for (let beat = 0; beat < 100 && node.state.role === 'leader'; beat += 1) {
    node.advance(T / 2, 0);
    answer(node, node.fire('heartbeat'), slow);
  }
  t.like(node.state.unfit, { forMs: 200 * T, cause: 'slowLeader' });
});

test('the backoff ends when the target commits', (t) => {
  const node = followerOf('n2');
  Object.assign(node.state, backoff('n2').state);
  node.peer('n2').appends();
  t.not(node.state.preferredTransfers, null);
  node.peer('n2').appends({ entries: commands([1]), commit: 1 });
  t.is(node.state.preferredTransfers, null);
});

test('regression: a transfer to any voter takes an unfit one before one that lacks the log', (t) => {
  const situation = {
    setup: { term: 1, log: [1, 1, 1, 1] },
    n2: { storesNothing: true },
    n3: { isUnfit: true },
  };
  const node = start(situation);
  run(situation, node, 1);
  t.like(node.transfer().replies[0], { type: 'handedOver', to: 'n3' });
});

test('regression: a slow leader that is elected again does not start its wait over', (t) => {
  const first = start(slow);
  run(slow, first, 6);
  const again = start(slow);
  again.state.delay.slowMs = first.state.delay.slowMs;
  t.regex(run(slow, again), /^slow to n2 after [45] T/u);
});

test('a slow leader passes over a first successor that is no faster', (t) => {
  const setup = { ...slow.setup, voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };
  t.is(run({ ...slow, setup, n2: { delayMs: 40 } }), 'slow to n3 after 10 T');
  // Here n2 keeps its rank, because it is only a little slower than the other peers.
  t.is(run({ ...slow, setup, n2: { delayMs: 20 }, n3: { delayMs: 10 } }), 'slow to n3 after 10 T');
});

for (const [timeouts, wasSlow, transfer] of [
  [95, true, 'none'],
  [101, true, 'slow to n2 after 10 T'],
  [101, false, 'none'],
] as const)
  test(`a leader that was fast for ${timeouts} T beside peers that ${wasSlow ? 'were slow' : 'failed'}: the transfer is ${transfer}`, (t) => {
    const situation = { ...slow, ...both({ isUnfit: true, wasSlow }) };
    const node = start(situation);
    run({ ...situation, delayMs: 0 }, node, timeouts);
    t.is(run(situation, node), transfer);
  });

test('the backoff of completed transfers fades only while the leader has no reason to leave', (t) => {
  const preferredTransfers = { times: 9, lastMs: 0, to: asNodeId('n3') };
  const n2 = { isWilling: false };
  const cases: [Situation, number][] = [
    [{}, 8],
    [priority, 9],
    [{ ...slow, n2 }, 9],
    [{ ...unwilling, ...both(n2) }, 9],
  ];
  for (const [situation, times] of cases) {
    const node = start({ ...situation, state: { ...situation.state, preferredTransfers } });
    run(situation, node, 51);
    t.like(node.state.preferredTransfers, { times });
  }
});

test('regression: a long query is no hang, because its client would repeat it on each successor', (t) => {
  const node = start(hungMachine);
  node.state.delay.isQuerying = true;
  t.is(run(hungMachine, node), 'none');
});

test('regression: a voter that was slow goes before one that is slow, but behind one that never was', (t) => {
  const situation = { ...halted, setup: slow.setup, n2: { isUnfit: true, wasSlow: true } };
  t.is(run({ ...situation, n3: { delayMs: 50 } }), 'halted to n2 after 1 T');
  t.is(run(situation), 'halted to n3 after 1 T');
});
