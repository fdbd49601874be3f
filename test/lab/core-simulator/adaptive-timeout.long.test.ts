/**
 * The adaptive timeout T in simulations with event loop lag: T rises before a leader is deposed, and falls
 * again when the lag ends.
 */
import test from 'ava';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { standardRules } from '../../../src/raft/options.js';
import { createRandom, drawBetween } from '../../../src/raft/random.js';
import type { SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import { SafetyChecker } from '../../../src/checks/oracles/safety.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import { createWorld, idsOf } from './worlds.js';

const floorMs = 15;
const adaptiveTimeout = { minMs: floorMs, maxMs: 2000, holdMs: 3000, halfLifeMs: 500 };
const ids = idsOf(5);

/** Five nodes with a stable leader. The safety checks run at every step. */
class Bed {
  readonly world: World;
  readonly checker: SafetyChecker = new SafetyChecker();
  readonly random = createRandom(9);
  elections = 0;
  suspicions = 0;
  /** The successive values of T. */
  readonly timeouts: number[] = [];

  constructor(adapts: boolean) {
    const told = this.checker.observer();
    const core = coreOptions({
      electionTimeoutMs: 15,
      adaptiveTimeout: adapts ? adaptiveTimeout : null,
      electionJitterMs: 15,
      heartbeatMs: 3,
      retryJitterMs: 2,
      successorSlotMs: 4,
      rules: { ...standardRules, exitNotice: false },
    });
    this.world = createWorld(
      { seed: 6, core, linkDelay: fixedDelay(0.1) },
      {
        ...told,
        observed: (node, effect, nowMs) => {
          told.observed(node, effect, nowMs);
          const { event } = effect;
          if (event.type === 'elected') this.elections += 1;
          if (event.type === 'suspected') this.suspicions += 1;
          if (event.type === 'timeoutChanged') this.timeouts.push(event.toMs);
        },
      },
    );
    this.world.run(200);
    this.forget();
  }

  get leader(): SimulatedNode {
    const leader = this.world.leader();
    if (leader === undefined) throw new Error('no leader');
    return leader;
  }

  get timeoutMs(): number {
    return this.leader.state.timeoutMs;
  }

  forget(): void {
    this.elections = 0;
    this.suspicions = 0;
    this.timeouts.length = 0;
  }

  /** Calls `act` every `periodMs`, for `forMs`. */
  every(periodMs: number, forMs: number, act: () => void): void {
    const endMs = this.world.nowMs + forMs;
    while (this.world.nowMs < endMs) {
      act();
      this.world.run(periodMs);
    }
  }

  stallLeader(ms: number): void {
    const leader = this.world.leader();
    if (leader !== undefined) this.world.stall(leader.id, ms);
  }

  /** Crashes the leader, returns the failover time, and restarts the crashed node. */
  failover(): number {
    const { world, leader } = this;
    const crashedMs = world.nowMs;
    world.crash(leader.id);
    world.run(60_000, () => world.leader() !== undefined);
    const electedMs = world.nowMs - crashedMs;
    world.run(300);
    world.restart(leader.id);
    world.run(300);
    return electedMs;
  }
}

test('gradually growing leader stalls raise T before they depose the leader; with a fixed T they cause repeated elections', (t) => {
  const counts = [true, false].map((adapts) => {
    const bed = new Bed(adapts);
    let worstMs = 2;
    bed.every(200, 60_000, () => {
      bed.stallLeader(drawBetween(bed.random, 0, worstMs));
      worstMs = Math.min(150, worstMs * 1.03);
    });
    bed.checker.checkAll();
    if (adapts) t.true(bed.timeoutMs > 300 && bed.timeoutMs <= 3 * 153, `T is ${bed.timeoutMs}`);
    return bed.elections;
  });
  t.is(counts[0], 0);
  t.true((counts[1] ?? 0) > 50, `fixed: ${counts[1]}`);
});

test('stalls that start at full length cost at most one election, because the deposed leader reports the gap', (t) => {
  for (const [stallMs, periodMs] of [
    [100, 500],
    [400, 1000],
  ] as const) {
    const bed = new Bed(true);
    bed.every(periodMs, 20_000, () => bed.stallLeader(stallMs));
    t.is(bed.elections, 1);
    const fixed = new Bed(false);
    fixed.every(periodMs, 20_000, () => fixed.stallLeader(stallMs));
    t.true(fixed.elections >= 20, `fixed: ${fixed.elections}`);
    bed.checker.checkAll();
  }
});

test('when the stalls end, T returns to its minimum within 10 s and failover is as fast as before', (t) => {
  const bed = new Bed(true);
  const quietMs = bed.failover();
  bed.every(1000, 10_000, () => bed.stallLeader(400));
  t.true(bed.timeoutMs > 1000);
  bed.world.run(10_000);
  t.is(bed.timeoutMs, floorMs);
  t.true(bed.failover() <= 1.2 * quietMs);
  bed.checker.checkAll();
});

test('after a crash the next leader inherits T, and crashes do not keep T high', (t) => {
  const bed = new Bed(true);
  bed.every(300, 5_000, () => bed.stallLeader(60));
  const raisedMs = bed.timeoutMs;
  t.true(raisedMs > 150);
  bed.forget();
  const slowMs = bed.failover();
  t.true(slowMs > 0.8 * raisedMs, `${slowMs} after a T of ${raisedMs}`);
  for (let crash = 0; crash < 8; crash += 1) {
    bed.failover();
    bed.world.run(400);
  }
  t.is(bed.timeoutMs, floorMs);
});

test('a crash every second does not keep T high: 5 s after the stalls end, failover is as fast as before', (t) => {
  const bed = new Bed(true);
  // Several samples, because the timing of the crash adds up to one heartbeat interval to a failover.
  const calm = new Bed(true);
  const quiet = [1, 2, 3, 4].map((ms) => {
    calm.world.run(1000 + ms);
    return calm.failover();
  });
  const quietMs = Math.max(bed.failover(), ...quiet);
  bed.every(1000, 10_000, () => bed.stallLeader(200));
  t.true(bed.timeoutMs > 500);
  const endMs = bed.world.nowMs + 10_000;
  const failovers: { readonly atMs: number; readonly electedMs: number }[] = [];
  for (let atMs = bed.world.nowMs; atMs < endMs; atMs += 1000) {
    bed.world.run(atMs - bed.world.nowMs);
    failovers.push({ atMs: 10_000 - (endMs - atMs), electedMs: bed.failover() });
  }
  t.true((failovers[0]?.electedMs ?? 0) > 500);
  const late = failovers.filter(({ atMs }) => atMs > 5000).map(({ electedMs }) => electedMs);
  t.true((late.toSorted((a, b) => a - b)[Math.floor(late.length / 2)] ?? 1e9) <= 1.2 * quietMs, String(late));
});

test('a pause of all nodes is not a gap: a suspended process keeps its T and its leader', (t) => {
  const bed = new Bed(true);
  bed.every(2000, 20_000, () => {
    for (const { id } of bed.world.nodes) bed.world.stall(id, 400);
  });
  t.deepEqual([bed.elections, bed.suspicions, bed.timeouts], [0, 0, []]);
});

test('neither a follower with a blocked event loop nor one with a broken link changes T', (t) => {
  const bed = new Bed(true);
  const [blocked, cut] = ids.filter((id) => id !== bed.leader.id);
  if (blocked === undefined || cut === undefined) return t.fail();
  bed.every(1000, 10_000, () => {
    bed.world.stall(blocked, 400);
    for (const id of ids) bed.world.setLink(id, cut, { up: false });
    bed.world.run(300);
    bed.world.heal();
  });
  t.deepEqual([bed.elections, bed.timeouts], [0, []]);
});

test('followers that stall together raise T through their late replies, even though the leader stepped down', (t) => {
  const bed = new Bed(true);
  bed.every(500, 20_000, () => {
    const followers = ids.filter((id) => id !== bed.world.leader()?.id);
    for (const id of followers.slice(0, 3)) bed.world.stall(id, 60);
  });
  t.true(bed.elections <= 1, `${bed.elections} elections`);
  t.true(bed.timeoutMs > 100);
  bed.checker.checkAll();
});

test('a link that slows down raises T, but only as far as its delay requires', (t) => {
  const bed = new Bed(true);
  for (let delayMs = 1; delayMs <= 20; delayMs += 0.1) {
    for (const from of ids) for (const to of ids) bed.world.setLink(from, to, { delay: fixedDelay(delayMs) });
    bed.world.run(30);
  }
  t.is(bed.elections, 0);
  t.true(bed.timeoutMs > 100 && bed.timeoutMs < 200, `T is ${bed.timeoutMs}`);
});

test('an isolated leader keeps its T, because a lost quorum is not a slow quorum', (t) => {
  const bed = new Bed(true);
  bed.every(1000, 10_000, () => {
    const { id } = bed.leader;
    for (const other of ids) {
      bed.world.setLink(id, other, { up: false });
      bed.world.setLink(other, id, { up: false });
    }
    bed.world.run(200);
    bed.world.heal();
  });
  t.true(bed.elections >= 8);
  t.deepEqual(bed.timeouts, []);
});
