/** Tests the safety checker by injecting each violation that it must detect into a simulation. */
import test, { type ExecutionContext } from 'ava';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asLogIndex, asNodeId, asTerm, type NodeId } from '../../../src/raft/brands.js';
import type { Effect } from '../../../src/raft/effects.js';
import type { Message } from '../../../src/raft/messages.js';
import { standardRules, type CoreOptions } from '../../../src/raft/options.js';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { timeAt, type SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import { SafetyChecker } from '../../../src/checks/oracles/safety.js';
import { SafetyViolation } from '../../../src/checks/oracles/violation.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { createWorld, followersOf, leaderOf } from '../../lab/core-simulator/worlds.js';

interface Bed {
  readonly world: World;
  readonly checker: SafetyChecker;
  /** The checker's observer, used to report events that did not happen. */
  readonly told: ReturnType<SafetyChecker['observer']>;
  readonly leader: SimulatedNode;
  readonly followers: ReturnType<typeof followersOf>;
}

/** A settled cluster of three in which a value is committed. */
function settle(t: ExecutionContext, core: Partial<CoreOptions> = {}): Bed {
  const checker = new SafetyChecker();
  const told = checker.observer();
  const options = {
    seed: 6,
    nodes: 3,
    core: coreOptions({ electionJitterMs: 50, successorSlotMs: 4, ...core }),
  };
  const world = createWorld({ ...options, linkDelay: fixedDelay(1) }, told);
  world.run(500);
  const leader = leaderOf(world);
  world.propose(leader.id, 'x');
  world.run(100);
  checker.checkAll();
  t.is(checker.committed.length, 2);
  return { world, checker, told, leader, followers: followersOf(world) };
}

/** Reports a fabricated step of the node to the checker, at the given delay from now. */
function tell({ world, told }: Bed, node: SimulatedNode, effects: Effect[] = [], afterMs = 0): void {
  told.stepped(node, { type: 'start', id: 1 }, timeAt(node, world.nowNs + afterMs * 1e6), effects);
}

function breaks(t: ExecutionContext, rule: string, act: () => void): void {
  const error = t.throws(act, { instanceOf: SafetyViolation });
  t.is(error?.rule, rule);
}

test('a correct simulation breaks no rule', (t) => {
  const { world, checker, leader } = settle(t);
  world.crash(leader.id);
  world.run(1000);
  world.restart(leader.id);
  world.run(1000);
  t.notThrows(() => checker.checkAll());
});

test('the checker detects two leaders in one term', (t) => {
  const bed = settle(t);
  const [other] = bed.followers;
  other.state.role = 'leader';
  breaks(t, 'election safety', () => tell(bed, other));
});

test('§6.2 the checker detects two leaders that both rely on a quorum, but not one whose leases have expired', (t) => {
  const bed = settle(t);
  const [other] = bed.followers;
  const { currentTerm, leadership } = bed.leader.state;
  other.state.role = 'leader';
  other.state.currentTerm = asTerm(currentTerm + 1);
  other.state.leadership = leadership;
  t.notThrows(() => tell(bed, bed.leader, [], 200));
  breaks(t, 'one authority', () => tell(bed, bed.leader));
});

test('the checker detects a second vote in one term, an erased vote and a persisted term that decreases', (t) => {
  for (const [rule, votedFor, back] of [
    ['one vote', asNodeId('n9'), 0],
    ['one vote', null, 0],
    ['terms', null, 1],
  ] as const) {
    const { told, leader } = settle(t);
    const currentTerm = asTerm(leader.state.currentTerm - back);
    const hardState = { currentTerm, votedFor };
    breaks(t, rule, () =>
      told.written(leader, { type: 'persist', hardState, truncateFrom: null, entries: [], base: null }, 0),
    );
  }
});

test('the checker detects a disk that loses flushed entries', (t) => {
  const { world, checker, leader, followers } = settle(t);
  const error = t.throws(
    () => {
      for (const { id, disk } of followers) {
        world.crash(id);
        disk.entries.length = 0;
        world.restart(id);
      }
      world.crash(leader.id);
      world.run(3000);
      checker.checkAll();
    },
    { instanceOf: SafetyViolation },
  );
  t.is(error?.rule, 'leader completeness');
});

test('the checker detects a commit that no quorum holds', (t) => {
  const { world, leader, followers } = settle(t);
  breaks(t, 'commit by quorum', () => {
    for (const { id } of followers) world.setLink(leader.id, id, { up: false });
    world.propose(leader.id, 'y');
    for (const peer of leader.state.leadership?.peers ?? []) peer.matchIndex = asLogIndex(3);
    // Only during a membership change does a leader count the copies without a reply.
    if (leader.state.leadership !== null) leader.state.leadership.isChanging = true;
    world.propose(leader.id, 'z');
    world.run(100);
  });
});

test('the checker detects a leader that no quorum elected', (t) => {
  const { told, leader } = settle(t);
  const event = { type: 'elected', term: leader.state.currentTerm, round: null, votes: [leader.id] } as const;
  breaks(t, 'election by quorum', () =>
    told.observed(leader, { type: 'observe', id: 1, cause: 1, event }, 0),
  );
});

test('§4.3 the checker detects a change of voters without a joint configuration', (t) => {
  const { world, told, leader } = settle(t);
  const { currentTerm: term } = leader.state;
  const index = asLogIndex(3);
  const configuration = { voters: [leader.id, asNodeId('n9')], oldVoters: null, learners: [] };
  const entry = { index, term, payload: { type: 'configuration', configuration } } as const;
  for (const { state, disk } of world.nodes) {
    state.log.entries.push(entry);
    disk.entries.push(entry);
  }
  const event = { type: 'committed', term, index } as const;
  breaks(t, 'joint consensus', () => told.observed(leader, { type: 'observe', id: 1, cause: 1, event }, 0));
});

test('the checker detects the removal of a committed entry, except at a straggler reached by a leader older than the commit', (t) => {
  for (const [termOfRemoval, isBroken] of [
    [1, true],
    [0, false],
  ] as const) {
    const bed = settle(t);
    const [follower] = bed.followers;
    const since = bed.leader.state.currentTerm - 1;
    follower.state.currentTerm = asTerm(since + termOfRemoval);
    const removal = {
      type: 'persist',
      hardState: null,
      truncateFrom: asLogIndex(2),
      entries: [],
      base: null,
    } as const;
    const remove = (): void => tell(bed, follower, [removal]);
    if (isBroken) breaks(t, 'durability', remove);
    else t.not(t.throws(remove, { instanceOf: SafetyViolation })?.rule, 'durability');
  }
});

test('with an adaptive T, the checker detects a leader that relies on a lease that was never granted', (t) => {
  const adaptiveTimeout = { minMs: 150, maxMs: 900, holdMs: 500, halfLifeMs: 100 };
  const { world, leader, followers } = settle(t, { adaptiveTimeout });
  world.run(1000);
  const [progress] = leader.state.leadership?.peers ?? [];
  if (progress === undefined) return t.fail();
  for (const { id } of followers) world.setLink(id, leader.id, { up: false });
  progress.promisedMs += 1.5;
  breaks(t, 'authority', () => world.run(100));
});

test('the checker detects an acknowledgement of unflushed entries', (t) => {
  const { world, leader, followers } = settle(t);
  const [follower] = followers;
  breaks(t, 'flush before send', () => {
    world.propose(leader.id, 'y');
    follower.disk.entries.length = 0;
    world.run(100);
  });
});

test('the checker detects a granted vote or a campaign during a lease, and allows both after it expires', (t) => {
  const envelope = { group: 'world', from: asNodeId('n1'), to: asNodeId('n2'), incarnation: 1 };
  const round = { incarnation: 1, counter: 1 };
  const requestTerm = asTerm(9);
  const reply = { ...envelope, term: requestTerm, requestTerm, round, reason: null };
  const lastLog = { term: asTerm(1), index: asLogIndex(1) };
  const messages: readonly Message[] = [
    { ...reply, type: 'preVoteReply', granted: true },
    { ...reply, type: 'voteReply', granted: true },
    { ...envelope, type: 'voteRequest', term: requestTerm, round, lastLog, token: null },
  ];
  for (const message of messages) {
    const bed = settle(t);
    const [voter] = bed.followers;
    t.notThrows(() => tell(bed, voter, [{ type: 'send', message }], 200));
    breaks(t, 'lease', () => tell(bed, voter, [{ type: 'send', message }], 100));
    // The last nanosecond is a rounding tolerance.
    const leftMs = voter.state.followerLeaseUntilMs - bed.world.nowMs;
    t.notThrows(() => tell(bed, voter, [{ type: 'send', message }], leftMs - 0.5e-6));
    breaks(t, 'lease', () => tell(bed, voter, [{ type: 'send', message }], leftMs - 2e-6));
  }
});

for (const [what, followerRate, backdateHeartbeats] of [
  ['equal clocks', 1, true],
  ['a faster clock', 1.02, true],
  ['a slower clock', 0.98, true],
  ['the rule off', 1, false],
] as const)
  test(`the checker counts the lease of a stalled follower from the true send time, with ${what}`, (t) => {
    const checker = new SafetyChecker();
    const told = checker.observer();
    const core = coreOptions({
      electionTimeoutMs: 1000,
      rules: { ...standardRules, backdateHeartbeats },
      priorities: { n1: 1 },
    });
    const clockRates = new Map([[asNodeId('n2'), followerRate]]);
    const world = createWorld({ seed: 6, nodes: 3, core, clockRates, linkDelay: fixedDelay(1) }, told);
    world.run(20_000);
    const leader = leaderOf(world);
    const voter = world.node(asNodeId('n2'));
    world.stall(voter.id, 600);
    world.run(300);
    world.propose(leader.id, 'x');
    world.stall(leader.id, 5000);
    world.run(300.5);
    const from = voter.id;
    const to = asNodeId('n3');
    const term = asTerm(9);
    const round = { incarnation: 1, counter: 1 };
    const message = {
      type: 'voteReply',
      group: 'world',
      from,
      to,
      incarnation: 1,
      term,
      requestTerm: term,
      round,
      reason: null,
      granted: true,
    } as const;
    const grantAt = (afterMs: number) => () =>
      told.stepped(voter, { type: 'start', id: 1 }, timeAt(voter, world.nowNs + afterMs * 1e6), [
        { type: 'send', message },
      ]);
    const endMs = 1000 / followerRate - (backdateHeartbeats ? 300.5 : 0.5);
    t.notThrows(grantAt(endMs + 0.1));
    breaks(t, 'lease', grantAt(endMs - 0.1));
  });

test('the checker detects a commit index or a term that decreases', (t) => {
  for (const [rule, go] of [
    ['commit', ({ state }: SimulatedNode): unknown => (state.commitIndex = asLogIndex(0))],
    ['terms', ({ state }: SimulatedNode): unknown => (state.currentTerm = asTerm(0))],
  ] as const) {
    const bed = settle(t);
    go(bed.leader);
    breaks(t, rule, () => tell(bed, bed.leader));
  }
});

test('§6.2 the checker detects a leader that stays without a quorum reply within T', (t) => {
  const { world, told, leader } = settle(t);
  const { generation } = leader.state.timers.quorumCheck;
  const checkAfter = (ms: number, checked: number): void =>
    told.stepped(
      leader,
      { type: 'timer', id: 1, timer: 'quorumCheck', generation: checked, waitingContact: null },
      timeAt(leader, world.nowNs + ms * 1e6),
      [],
    );
  t.notThrows(() => checkAfter(100, generation - 1));
  t.notThrows(() => checkAfter(200, generation - 2), 'an outdated expiry checks nothing');
  breaks(t, 'quorum check', () => checkAfter(200, generation - 1));
});

test('the checker detects a follower without a timer', (t) => {
  const { world, followers } = settle(t);
  const [follower] = followers;
  breaks(t, 'timers', () => {
    follower.state.timers.election.armed = false;
    follower.state.timers.preVote.armed = true;
    world.run(100);
  });
});

test('the checker detects in-memory state that diverges from the disk', (t) => {
  const { world, checker, followers } = settle(t);
  const [follower] = followers;
  breaks(t, 'disk', () => {
    follower.disk.hardState = { currentTerm: asTerm(0), votedFor: 'n9' as NodeId };
    world.run(0);
    checker.checkAll();
  });
});
