/**
 * Membership changes in whole groups: what the leader appends, how peers reply, and which quorums decide.
 */
import test from 'ava';
import { asNodeId } from '../../src/raft/brands.js';
import type { Configuration } from '../../src/raft/configuration.js';
import type { MembershipOutcome } from '../../src/raft/effects.js';
import { recordWriteLatency } from '../../src/raft/extensions/disks.js';
import { configurationInForce } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import { candidate, follower, followerOf, leader, type TestNode } from './harness.js';
import type { Outcome } from './outcome.js';
import { configurationEntry, h, members, T } from './setup.js';

const abc = ['n1', 'n2', 'n3'];

/** Connected nodes, led by n1. New nodes start without a configuration. */
class Group {
  readonly nodes: readonly TestNode[];
  /** These nodes neither send nor receive. */
  readonly silent = new Set<string>();
  /** Messages from these nodes are held back until `release`. */
  readonly slow = new Set<string>();
  #held: Message[] = [];

  constructor(
    voters: readonly string[],
    newcomers: readonly string[] = [],
    learners: readonly string[] = [],
  ) {
    this.nodes = [
      ...[...voters, ...learners].map((id) => follower({ id, voters, learners })),
      ...newcomers.map((id) => follower({ id, voters: null })),
    ];
    if (this.leader.state.role === 'follower') this.say(this.leader.fire('election').sent);
    this.beat();
  }

  get leader(): TestNode {
    return this.node('n1');
  }

  node(id: string): TestNode {
    const found = this.nodes.find(({ state }) => state.id === id);
    if (found === undefined) throw new Error(`no node ${id}`);
    return found;
  }

  /**
   * Delivers `sent` and all resulting messages, stopping early once `until` holds. Returns the messages still
   * in flight.
   */
  say(sent: readonly Message[], until: () => boolean = () => false): Message[] {
    const onTheWay = [...sent];
    while (!until()) {
      const message = onTheWay.shift();
      if (message === undefined) break;
      if (this.silent.has(message.from) || this.silent.has(message.to)) continue;
      if (this.slow.has(message.from)) this.#held.push(message);
      else onTheWay.push(...this.node(message.to).receive(message).sent);
    }
    return onTheWay;
  }

  /** @param meanwhile an action whose resulting messages are held back until the next release */
  release(meanwhile: () => void = () => {}): void {
    const held = this.#held;
    this.#held = [];
    meanwhile();
    for (const message of held) this.say(this.node(message.to).receive(message).sent);
  }

  /** Sends the leader's next heartbeats and delivers all resulting messages. */
  beat(times = 1): void {
    for (let beat = 0; beat < times; beat += 1) {
      if (this.leader.state.role !== 'leader') return;
      const ms = this.leader.remainingMs('heartbeat');
      for (const node of this.nodes) node.advance(ms);
      this.say(this.leader.fire('heartbeat').sent);
    }
  }

  /** Runs heartbeats for `times` election timeouts. */
  wait(times: number): void {
    this.beat((times * T) / h);
  }

  change(
    voters: readonly string[],
    { learners = [], known = this.inForce() }: { learners?: readonly string[]; known?: Configuration } = {},
  ): Outcome {
    const outcome = this.leader.changeMembers(members(voters, null, learners), known);
    this.say(outcome.sent);
    return outcome;
  }

  propose(value: string): void {
    this.say(this.leader.propose(value, 9).sent);
  }

  inForce(id = 'n1'): Configuration {
    return configurationInForce(this.node(id).state.log).configuration;
  }

  /** Every configuration that has taken effect on the leader. */
  history(): Configuration[] {
    return this.leader.effects.flatMap((effect) =>
      effect.type === 'observe' && effect.event.type === 'configurationInForce'
        ? [effect.event.configuration]
        : [],
    );
  }

  /** The replies to the client that called `change`. */
  replies(): MembershipOutcome[] {
    return this.leader.effects.flatMap((effect) =>
      effect.type === 'reply' && effect.requestId === 1 ? [effect.outcome as MembershipOutcome] : [],
    );
  }

  peers(): string[] {
    return this.leader.state.leadership?.peers.map(({ id }) => id) ?? [];
  }
}

test('§4.2.1 §4.3 replacing a node goes through learner, joint and new configurations, and notifies the removed node', (t) => {
  const group = new Group(abc, ['n4']);
  group.propose('x');
  group.change(['n1', 'n2', 'n4']);
  group.beat(2);
  t.deepEqual(group.history(), [
    members(abc, null, ['n4']),
    members(['n1', 'n2', 'n4'], abc),
    members(['n1', 'n2', 'n4']),
  ]);
  t.deepEqual(group.replies(), [{ type: 'membersChanged' }]);
  for (const { state } of group.nodes) t.deepEqual(group.inForce(state.id), members(['n1', 'n2', 'n4']));
  t.deepEqual(group.node('n3').armed(), [], 'it does not campaign');
  t.deepEqual(group.node('n4').armed(), ['election']);
  // The removed node has learned that its removal is committed. The leader later forgets it.
  group.wait(3);
  t.deepEqual(group.peers(), ['n2', 'n4']);
  t.is(group.node('n4').state.commitIndex, group.leader.state.commitIndex);
});

for (const [half, silent] of [
  ['old', ['n2', 'n3']],
  ['new', ['n4', 'n5']],
] as const) {
  test(`§4.3 while the configuration is joint, nothing is committed without a quorum of the ${half} voters`, (t) => {
    const group = new Group(abc, ['n4', 'n5']);
    const { sent } = group.leader.changeMembers(members(['n1', 'n4', 'n5']), members(abc));
    const onTheWay = group.say(sent, () => group.inForce().oldVoters !== null);
    for (const id of silent) group.silent.add(id);
    const { commitIndex } = group.leader.state;
    group.say(onTheWay);
    group.beat(2);
    t.is(group.leader.state.commitIndex, commitIndex);
    group.silent.clear();
    group.beat(3);
    t.deepEqual(group.inForce(), members(['n1', 'n4', 'n5']));
  });
}

test('§4.1 c is not removed from a, b and c while b is silent: a could never commit again', (t) => {
  const group = new Group(abc);
  group.silent.add('n2');
  group.wait(1);
  group.change(['n1', 'n2']);
  t.deepEqual(group.replies(), []);
  group.wait(1);
  t.deepEqual(group.replies(), [{ type: 'newQuorumMissing' }]);
  t.deepEqual(group.history(), []);
  group.silent.clear();
  group.beat(2);
  group.change(['n1', 'n2']);
  group.beat();
  t.deepEqual(group.replies().at(-1), { type: 'membersChanged' });
});

test('§4.1 a reply from before the change request does not prove that a peer is alive', (t) => {
  const group = new Group(abc);
  group.silent.add('n2');
  for (const node of group.nodes) node.advance(1);
  group.change(['n1', 'n2']);
  group.wait(2);
  t.deepEqual(group.replies(), [{ type: 'newQuorumMissing' }]);
});

test('§4.2.1 the change fails after 10 T if a new voter never replies; an existing learner remains a learner', (t) => {
  const group = new Group(abc, ['n5'], ['n4']);
  for (const id of ['n4', 'n5']) group.silent.add(id);
  group.change([...abc, 'n4', 'n5']);
  t.deepEqual(group.inForce().learners, ['n4', 'n5'].map(asNodeId));
  group.wait(9);
  t.deepEqual(group.replies(), []);
  group.wait(1);
  t.deepEqual(group.replies(), [{ type: 'catchUpFailed', nodes: ['n4', 'n5'].map(asNodeId) }]);
  t.deepEqual(group.inForce(), members(abc, null, ['n4']));
});

test('§4.2.1 a leader waits longer than 10 T for a new voter only if the disks of its quorum are slow', (t) => {
  const learners = [0, 3 * T].map((writeMs) => {
    const group = new Group(abc, ['n4']);
    group.silent.add('n4');
    group.change([...abc, 'n4']);
    group.leader.advance(11 * T);
    for (const id of ['n2', 'n3']) recordWriteLatency(group.leader.state, asNodeId(id), writeMs);
    group.leader.fire('heartbeat');
    return group.inForce().learners;
  });
  t.deepEqual(learners, [[], [asNodeId('n4')]]);
});

test('§4.2.1 a failed change also removes learners that an earlier leader added for it', (t) => {
  const group = new Group(abc, [], ['n4']);
  group.silent.add('n4');
  group.propose('what n4 lacks');
  group.change([...abc, 'n4'], { known: members(abc) });
  group.wait(10);
  t.like(group.replies(), [{ type: 'catchUpFailed' }]);
  t.deepEqual(group.inForce(), members(abc));
});

test('§4.2.1 the change fails if a new voter lags by T in all 10 catch-up rounds, but can succeed in the tenth', (t) => {
  for (const slowRounds of [9, 10]) {
    const group = new Group(abc, ['n4']);
    group.slow.add('n4');
    group.change([...abc, 'n4']);
    // The new voter's first reply only reports an empty log.
    group.release();
    for (let round = 1; round <= slowRounds; round += 1) {
      t.deepEqual(group.replies(), [], `round ${round}`);
      group.wait(1);
      group.release(() => group.propose(`in round ${round}`));
    }
    group.slow.clear();
    group.release();
    group.beat(2);
    t.deepEqual(group.replies(), [
      slowRounds === 10 ? { type: 'catchUpFailed', nodes: [asNodeId('n4')] } : { type: 'membersChanged' },
    ]);
    t.deepEqual(group.inForce(), members(slowRounds === 10 ? abc : [...abc, 'n4']));
  }
});

test('a change is refused with a reason: not the leader, another change in progress, or the client’s voter list is stale', (t) => {
  const wish = [members(['n1', 'n2']), members(abc)] as const;
  t.deepEqual(followerOf('n2').changeMembers(...wish).replies, [
    { type: 'notLeader', leaderId: asNodeId('n2') },
  ]);
  t.deepEqual(candidate().changeMembers(...wish).replies, [{ type: 'notLeader', leaderId: null }]);
  t.deepEqual(
    leader().changeMembers(...wish).replies,
    [{ type: 'leaderUnconfirmed' }],
    'its own entry first',
  );

  const group = new Group(abc, ['n4']);
  t.deepEqual(group.change(['n1', 'n2'], { known: members(['n1', 'n2', 'n4']) }).replies, [
    { type: 'configurationChanged' },
  ]);
  group.silent.add('n4');
  group.change([...abc, 'n4']);
  t.deepEqual(group.leader.changeMembers(...wish, 2).replies, [{ type: 'changeInProgress' }]);
});

test('a change to the current members appends nothing', (t) => {
  const group = new Group(abc);
  const { length } = group.leader.state.log.entries;
  t.deepEqual(group.change(['n3', 'n2', 'n1'], { known: members(['n9']) }).replies, [
    { type: 'membersChanged' },
  ]);
  t.is(group.leader.state.log.entries.length, length);
});

test('§4.3 adding or removing learners and demoting a voter use a joint configuration only if the voters change', (t) => {
  const group = new Group(abc, ['n4']);
  group.change(abc, { learners: ['n4'] });
  group.beat();
  t.deepEqual(group.history(), [members(abc, null, ['n4'])]);
  group.change(['n1', 'n2'], { learners: ['n3'] });
  group.beat();
  t.deepEqual(group.history().slice(1), [
    members(['n1', 'n2'], abc, ['n3']),
    members(['n1', 'n2'], null, ['n3']),
  ]);
  group.wait(3);
  t.deepEqual(group.node('n3').armed(), []);
  t.deepEqual(group.peers(), ['n2', 'n3']);
});

test('§4.3 a sole voter adds a second voter and removes it again', (t) => {
  const group = new Group(['n1'], ['n2']);
  group.change(['n1', 'n2']);
  t.deepEqual(group.inForce(), members(['n1', 'n2']));
  group.change(['n1']);
  group.beat();
  t.deepEqual(group.inForce('n2'), members(['n1']));
  t.deepEqual(group.replies(), [{ type: 'membersChanged' }, { type: 'membersChanged' }]);
});

test('§4.2.2 a removed leader leads until the others commit its removal, then transfers leadership and stops', (t) => {
  const group = new Group(abc, ['n4']);
  group.silent.add('n3');
  group.change(['n2', 'n3', 'n4']);
  group.beat(2);
  t.deepEqual(group.inForce(), members(['n2', 'n3', 'n4']));
  t.is(group.leader.state.role, 'follower');
  t.deepEqual(group.leader.armed(), []);
  t.deepEqual(group.replies(), [{ type: 'membersChanged' }]);
  const { event } = group.leader.effects.findLast((effect) => effect.type === 'observe') ?? {};
  t.like(event, { type: 'steppedDown', reason: 'handedOver' });
  const order = group.leader.effects.find(
    (effect) => effect.type === 'send' && effect.message.type === 'timeoutNow',
  );
  t.truthy(order);
});

test('§4.2.2 a removed leader does not count itself toward a quorum', (t) => {
  const group = new Group(['n1', 'n2'], ['n3']);
  const { sent } = group.leader.changeMembers(members(['n2', 'n3']), group.inForce());
  const isFinal = (): boolean => !group.inForce().voters.includes(asNodeId('n1'));
  const onTheWay = group.say(sent, () => isFinal() && group.inForce().oldVoters === null);
  group.silent.add('n3');
  group.say(onTheWay);
  group.beat(2);
  t.is(group.leader.state.role, 'leader', 'n2 alone is no quorum of n2 and n3');
  group.silent.clear();
  group.beat(2);
  t.is(group.leader.state.role, 'follower');
});

test('§4.2.3 an unresponsive removed node is sent messages for 3 T, without a rank', (t) => {
  const group = new Group(abc);
  group.silent.add('n3');
  group.change(['n1', 'n2']);
  group.beat();
  t.deepEqual(group.peers(), ['n2', 'n3']);
  t.is(group.leader.state.leadership?.peers[1]?.successorWaitMs, null);
  group.wait(3);
  t.deepEqual(group.peers(), ['n2']);
});

test('§4.3 a new leader completes its predecessor’s change, and replies to the client that retries it', (t) => {
  const joint = members(['n1', 'n2', 'n4'], abc);
  const node = leader({ entries: [configurationEntry(1, 1, joint)], term: 1 });
  t.deepEqual(
    configurationInForce(node.state.log).configuration,
    joint,
    'its own entry is not committed yet',
  );
  const acknowledge = (): Outcome => {
    const batch = node.effects.findLast(
      (effect) =>
        effect.type === 'send' && effect.message.type === 'appendEntries' && effect.message.to === 'n2',
    );
    if (batch?.type !== 'send' || batch.message.type !== 'appendEntries') throw new Error('nothing was sent');
    return node.peer('n2').repliesToAppend(batch.message);
  };
  acknowledge();
  t.deepEqual(configurationInForce(node.state.log).configuration, members(['n1', 'n2', 'n4']));
  t.deepEqual(node.changeMembers(members(['n1', 'n2']), members(abc)).replies, [
    { type: 'changeInProgress' },
  ]);
  t.deepEqual(node.changeMembers(members(['n1', 'n2', 'n4']), members(abc)).replies, []);
  t.deepEqual(acknowledge().replies, [{ type: 'membersChanged' }]);
});

test('a leader that steps down during a change redirects the client to the next leader', (t) => {
  const group = new Group(abc, ['n4']);
  group.silent.add('n4');
  group.change([...abc, 'n4']);
  group.leader.peer('n2').repliesToPreVote({ term: 9 });
  t.deepEqual(group.replies(), [{ type: 'notLeader', leaderId: null }]);
});

test('an address change alone is applied once, and an aborted change updates no address', (t) => {
  const group = new Group(abc, ['n4']);
  const move = (voters: readonly string[], address: string): string | undefined => {
    const target = { ...members(voters), places: { n2: { address, store: 'of n2' } } };
    group.say(group.leader.changeMembers(target, group.inForce()).sent);
    group.wait(12);
    return group.inForce('n3').places?.['n2']?.address;
  };
  t.deepEqual([move(abc, 'x:1'), move(abc, 'y:1'), move(abc, 'y:1')], ['x:1', 'y:1', 'y:1']);
  t.is(group.history().length, 2);
  group.silent.add('n4');
  t.is(move([...abc, 'n4'], 'z:1'), 'y:1');
  t.is(group.replies().at(-1)?.type, 'catchUpFailed');
});
