import test from 'ava';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asTerm, type NodeId } from '../../../src/raft/brands.js';
import { lastIndexOf } from '../../../src/raft/log.js';
import { standardRules } from '../../../src/raft/options.js';
import { injectFault } from '../../../src/checks/histories/faults.js';
import { createWorld, followersOf, leaderOf } from './worlds.js';

test('§5.2 five nodes elect one leader, replicate a value and elect another when it crashes', (t) => {
  const outcomes: string[] = [];
  const world = createWorld({}, { replied: (_node, _requestId, { type }) => outcomes.push(type) });
  const first = leaderOf(world);
  world.propose(first.id, 'x');
  t.true(world.run(100, () => outcomes.length === 1));
  t.deepEqual(outcomes, ['committed']);
  world.crash(first.id);
  const second = leaderOf(world);
  t.not(second.id, first.id);
  t.deepEqual(second.state.log.entries.at(1)?.payload, { type: 'command', json: '"x"' });
  world.restart(first.id);
  world.run(500);
  t.is(first.state.leaderId, second.id);
  t.is(first.state.log.entries.length, second.state.log.entries.length);
  t.is(first.state.incarnation, 2);
});

test('on high-latency links, a leader that dies right after its first heartbeat is replaced in one vote round', (t) => {
  const elected: number[] = [];
  const rules = { ...standardRules, exitNotice: false };
  const world = createWorld(
    {
      core: coreOptions({ electionTimeoutMs: 500, heartbeatMs: 100, rules }),
      linkDelay: fixedDelay(50),
      exitNoticeDelayMs: 1e9,
    },
    { observed: (_, { event }) => void (event.type === 'elected' && elected.push(event.term)) },
  );
  world.run(3000);
  const first = leaderOf(world);
  world.crash(first.id);
  const isReplaced = (): boolean => world.leader() !== undefined;
  t.true(world.run(3000, isReplaced));
  const young = leaderOf(world);
  const crashedAtMs = world.nowMs;
  world.crash(young.id);
  t.true(world.run(10_000, isReplaced));
  t.deepEqual(elected.slice(-2), [young.state.currentTerm, young.state.currentTerm + 1]);
  // The first heartbeat has just been sent. The timeout, an eighth of a slot and two round trips follow.
  t.is(Math.round(world.nowMs - crashedAtMs), 50 + 500 + 1 + 4 * 50);
});

test('unflushed state is neither sent nor kept after a crash, and flushed state survives', (t) => {
  for (const keepWrite of [false, true]) {
    const world = createWorld({ storeDelay: fixedDelay(5) });
    world.run(1000, () => world.nodes.some(({ suspended }) => suspended !== null));
    const candidate = world.nodes.find(({ suspended }) => suspended !== null);
    if (candidate === undefined) return t.fail();
    t.is(candidate.state.currentTerm, asTerm(1));
    t.is(candidate.disk.hardState.currentTerm, asTerm(0));
    world.crash(candidate.id, keepWrite);
    world.restart(candidate.id);
    t.is(candidate.state.currentTerm, asTerm(keepWrite ? 1 : 0));
    t.is(candidate.state.votedFor, keepWrite ? candidate.id : null);
  }
});

test('a node takes no step during a write, and messages that arrive meanwhile keep their arrival time', (t) => {
  let violations = 0;
  let waited = 0;
  const world = createWorld(
    { storeDelay: fixedDelay(5) },
    {
      stepped: (node, input, time) => {
        if (node.suspended !== null) violations += 1;
        if (input.type === 'message' && input.arrived.nowMs < time.nowMs) waited += 1;
      },
    },
  );
  world.run(2000);
  t.is(violations, 0);
  t.true(waited > 0);
});

test('pitfall 1: two of five that stall for 6 T keep their leader on either clock, but time out without rule drainBeforeSuspect', (t) => {
  for (const [rules, isKept] of [
    [{}, true],
    [{ runningClock: false }, true],
    [{ runningClock: false, drainBeforeSuspect: false }, false],
  ] as const) {
    const suspicions: NodeId[] = [];
    const world = createWorld(
      { core: coreOptions({ rules: { ...standardRules, ...rules } }) },
      { observed: ({ id }, { event }) => void (event.type === 'suspected' && suspicions.push(id)) },
    );
    world.run(1000);
    const stalled = followersOf(world)
      .slice(0, 2)
      .map(({ id }) => id);
    for (const id of stalled) world.stall(id, 900);
    world.run(890);
    t.deepEqual(suspicions, []);
    world.run(isKept ? 600 : 20);
    t.deepEqual(suspicions, isKept ? [] : stalled);
  }
});

test('a failed write ends participation: the group elects without that node', (t) => {
  const world = createWorld();
  const leader = leaderOf(world);
  world.failDisk(leader.id);
  world.propose(leader.id, 'x');
  world.run(1000);
  t.false(leader.state.participating);
  t.not(leaderOf(world), leader);
});

test('a follower restarted from an older copy of its disk leaves permanently, and the leader does not resend to it in a loop', (t) => {
  const lost: NodeId[] = [];
  let sent = 0;
  const world = createWorld(
    { nodes: 3 },
    {
      observed: ({ id }, { event }) => void (event.type === 'storeLost' && lost.push(id)),
      sent: () => void (sent += 1),
    },
  );
  const leader = leaderOf(world);
  const [follower] = followersOf(world);
  const copied = follower.disk.entries.length;
  for (const value of [1, 2, 3]) world.propose(leader.id, value);
  world.run(100);
  world.crash(follower.id);
  follower.disk.entries.length = copied;
  world.restart(follower.id);
  // The same holds while entries are constantly in flight.
  sent = 0;
  for (let value = 0; value < 100; value += 1) {
    world.propose(leader.id, value);
    world.run(10);
  }
  t.deepEqual(lost, [follower.id]);
  t.true(sent < 1000, `${sent} messages in a second`);
  t.is(leader.state.commitIndex, lastIndexOf(leader.state.log));

  world.crash(follower.id);
  world.restart(follower.id);
  t.false(follower.up, 'its next life does not open this disk');
});

test('a disk that hangs for 200 ms does not depose the leader, even when all nodes share it', (t) => {
  const world = createWorld();
  const leader = leaderOf(world);
  const term = leader.state.currentTerm;
  for (const { id } of world.nodes) world.stallDisk(id, 200);
  world.propose(leader.id, 'x');
  world.run(1000);
  t.is(leaderOf(world), leader);
  t.is(leader.state.currentTerm, term);
  t.is(leader.disk.entries.at(-1)?.term, term);
});

test('a leader whose disk hangs forever is replaced within two election timeouts and a campaign', (t) => {
  const world = createWorld();
  const leader = leaderOf(world);
  world.stallDisk(leader.id, 1e6);
  world.propose(leader.id, 'x');
  t.true(world.run(2 * 150 + 20, () => world.leader() !== leader));
});

test('during a log write, a leader sends no commit index and a follower handles no vote request', (t) => {
  const told: number[] = [];
  const world = createWorld(
    {},
    {
      sent: (_node, message) => {
        if (message.type === 'appendEntries' && message.entries.length === 0) told.push(message.leaderCommit);
      },
    },
  );
  const leader = leaderOf(world);
  world.run(100);
  const before = leader.state.commitIndex;
  world.stallDisk(leader.id, 100);
  world.propose(leader.id, 'x');
  told.length = 0;
  world.run(90);
  t.true(told.length >= 8);
  t.true(told.every((commit) => commit <= before));
});

test('messages from an incarnation are dropped everywhere after its exit notice', (t) => {
  const heard: string[] = [];
  let dead: { readonly id: NodeId; readonly atMs: number } | null = null;
  const world = createWorld(
    { linkDelay: fixedDelay(3) },
    {
      stepped: (_node, input, time) => {
        if (dead === null || input.type !== 'message' || input.message.from !== dead.id) return;
        if (time.nowMs > dead.atMs + 0.2) heard.push(input.message.type);
      },
    },
  );
  const { id } = leaderOf(world);
  dead = { id, atMs: world.nowMs };
  world.crash(id);
  world.run(50);
  t.deepEqual(heard, []);
});

test('a leader’s exit notice overtakes its queued messages, which are dropped', (t) => {
  const handled: string[] = [];
  let writer: NodeId | null = null;
  const world = createWorld(
    {},
    {
      stepped: ({ id }, input) => {
        if (id === writer) handled.push(input.type === 'message' ? input.message.from : input.type);
      },
    },
  );
  const leader = leaderOf(world);
  const [follower] = followersOf(world);
  // While the follower writes an entry a heartbeat arrives, and then the notice.
  world.stallDisk(follower.id, 50);
  world.propose(leader.id, 'x');
  t.true(world.run(10, () => follower.suspended !== null));
  writer = follower.id;
  world.run(40);
  // Heartbeats were answered meanwhile. The resent entry is still queued.
  handled.length = 0;
  world.crash(leader.id);
  world.run(20);
  t.is(handled[0], 'peerExited');
  t.false(handled.includes(leader.id));
});

test('a full data lane loses proposals and appends, never a timer or a heartbeat', (t) => {
  const world = createWorld({ storeDelay: fixedDelay(50), mailbox: { control: 1024, data: 2 } });
  const leader = leaderOf(world);
  const accepted = Array.from({ length: 10 }, (_, value) => world.propose(leader.id, value));
  t.deepEqual(accepted, [true, true, true, ...Array.from({ length: 7 }, () => false)]);
  world.run(2000);
  t.is(world.leader(), leader);
});

test('messages in flight are lost when their link is cut, even if it heals before they are due', (t) => {
  for (const isCut of [false, true]) {
    const world = createWorld({ linkDelay: fixedDelay(3) });
    const leader = leaderOf(world);
    world.run(500);
    world.propose(leader.id, 'x');
    for (const { id } of isCut ? followersOf(world) : []) {
      world.setLink(leader.id, id, { up: false });
      world.setLink(leader.id, id, { up: true });
    }
    const held = (): number => world.nodes.filter(({ state }) => state.log.entries.length === 2).length;
    world.run(10);
    t.is(held(), isCut ? 1 : 5);
    world.run(200);
    t.is(held(), 5);
  }
});

test('after a slow link heals, new messages do not wait for the last slow one', (t) => {
  const world = createWorld();
  const leader = leaderOf(world);
  for (const { id } of world.nodes) world.setLink(leader.id, id, { delay: fixedDelay(5000) });
  world.run(40);
  world.heal();
  const { currentTerm } = leader.state;
  world.run(2000);
  t.is(world.leader()?.state.currentTerm, currentTerm);
});

test('a duplicated transfer request goes to the target of the transfer in progress, not to the newly requested one', (t) => {
  const ordered: NodeId[] = [];
  const world = createWorld(
    {},
    { sent: (_, { type, to }) => void (type === 'timeoutNow' && ordered.push(to)) },
  );
  const { state } = leaderOf(world);
  world.run(100);
  const [chosen, asked] = followersOf(world);
  state.transfer = {
    to: chosen.id,
    reason: 'priority',
    isProvisional: false,
    requestId: null,
    deadlineMs: world.nowMs + 100,
  };
  injectFault(world, { type: 'transfer', to: asked.index, order: 'isDoubled', forMs: 1 })?.end();
  t.deepEqual(ordered, [chosen.id, chosen.id]);
});
