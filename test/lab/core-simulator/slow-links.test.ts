/** Links of 1 Mbit/s, on which a large value takes 8 s: more than fifty election timeouts of 150 ms. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import type { SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { createWorld, followersOf, idsOf, leaderOf } from './worlds.js';

const bytesPerMs = 125;
const long = 'x'.repeat(1_000_000);
const longMs = long.length / bytesPerMs;

interface SlowGroup {
  readonly world: World;
  readonly leader: SimulatedNode;
  /** The times at which the leader has sent entries to any peer since the links became slow. */
  readonly sentMs: number[];
  /** Runs until the next reply to a client and returns its type, or undefined if none arrives. */
  reply(withinMs: number): string | undefined;
}

function createSlowGroup(nodes: number): SlowGroup {
  const sentMs: number[] = [];
  const replies: string[] = [];
  const world = createWorld(
    { nodes },
    {
      replied: (_node, _requestId, { type }) => void replies.push(type),
      sent: (_node, message, nowMs) => {
        if (message.type === 'appendEntries' && message.entries.length > 0) sentMs.push(nowMs);
      },
    },
  );
  const leader = leaderOf(world);
  world.run(100);
  sentMs.length = 0;
  for (const from of idsOf(nodes)) for (const to of idsOf(nodes)) world.setLink(from, to, { bytesPerMs });
  const reply = (withinMs: number): string | undefined => {
    world.run(withinMs, () => replies.length > 0);
    return replies.shift();
  };
  return { world, leader, sentMs, reply };
}

/** Drops the leader's connections, with all messages in flight, and reconnects them. */
function reconnect({ world, leader }: SlowGroup): void {
  for (const { id } of world.nodes) for (const up of [false, true]) world.setLink(leader.id, id, { up });
}

for (const nodes of [2, 3, 5]) {
  test(`a leader of ${nodes} sends long values over slow links once, and commits each when it has arrived`, (t) => {
    const { world, leader, sentMs, reply } = createSlowGroup(nodes);
    for (let values = 0; values < 3; values += 1) world.propose(leader.id, long);
    for (let values = 0; values < 3; values += 1) {
      t.is(reply(longMs - 20), undefined);
      t.is(reply(40), 'committed');
    }
    world.propose(leader.id, 'short');
    t.is(reply(20), 'committed');
    t.is(sentMs.length, 4 * (nodes - 1));
  });
}

test('entries whose connection is lost are sent again with the next heartbeat, however slow it was', (t) => {
  const group = createSlowGroup(3);
  const { world, leader, sentMs, reply } = group;
  world.propose(leader.id, long);
  world.run(1000);
  reconnect(group);
  world.run(leader.state.options.heartbeatMs + 2);
  t.is(sentMs.length, 4);
  t.is(reply(longMs + 20), 'committed');
});

test('entries whose acknowledgement is lost on a slow link are resent after twice their transmission time', (t) => {
  const { world, leader, sentMs } = createSlowGroup(3);
  const [follower] = followersOf(world);
  world.propose(leader.id, long);
  world.run(longMs - 10);
  world.setLink(follower.id, leader.id, { loss: 1 });
  world.run(20);
  world.setLink(follower.id, leader.id, { loss: 0 });
  world.run(longMs - 100);
  t.is(sentMs.length, 2);
  world.run(200);
  t.is(sentMs.length, 3);
});

test('a leader whose slow connections are always lost before a value has arrived steps down', (t) => {
  const group = createSlowGroup(3);
  group.world.propose(group.leader.id, long);
  for (let losses = 0; losses < 10; losses += 1) {
    group.world.run(600);
    reconnect(group);
  }
  t.is(group.reply(0), 'outcomeUnknown');
});

test('progress on a slow link to one follower does not hide that no quorum is receiving the next entry', (t) => {
  const { world, leader, reply } = createSlowGroup(5);
  for (const { id } of followersOf(world).slice(1)) world.setLink(leader.id, id, { entriesLost: true });
  for (const value of ['short', long]) world.propose(leader.id, value);
  t.is(reply(longMs), 'outcomeUnknown');
});

test('the leader waits for a new voter that is receiving a large value over a slow link', (t) => {
  const { world, leader, reply } = createSlowGroup(3);
  world.propose(leader.id, long);
  t.is(reply(2 * longMs), 'committed');
  const added = asNodeId('n4');
  world.add(added);
  world.setLink(leader.id, added, { bytesPerMs });
  world.changeMembers(leader.id, { voters: idsOf(4), learners: [] }, { voters: idsOf(3), learners: [] });
  t.is(reply(longMs + 500), 'membersChanged');
});
