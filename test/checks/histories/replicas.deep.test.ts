/**
 * Leader leases in virtual time. Every test runs under the simulation's checks: two services never act as
 * leader at once, and one always acts soon.
 */
import test from 'ava';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asNodeId, asTerm, type NodeId } from '../../../src/raft/brands.js';
import type { Outcome } from '../../../src/raft/effects.js';
import { configurationInForce } from '../../../src/raft/log.js';
import type { CoreOptions } from '../../../src/raft/options.js';
import { injectFault, type Fault } from '../../../src/checks/histories/faults.js';
import { planHistory } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import { timeAt } from '../../../src/lab/core-simulator/node.js';
import { Replicas } from '../../../src/checks/histories/replicas.js';
import { SafetyChecker } from '../../../src/checks/oracles/safety.js';
import { joinObservers } from '../../../src/lab/core-simulator/observer.js';
import { World } from '../../../src/lab/core-simulator/world.js';
import { seedCount } from '../../support/seeded.js';
import { foundPlan } from './found.js';

const T = 100;
const n1 = asNodeId('n1');
const n2 = asNodeId('n2');
const n3 = asNodeId('n3');
const adaptiveTimeout = { minMs: T, maxMs: 20 * T, holdMs: 60_000, halfLifeMs: 60_000 };

/** A group whose first member acts as leader. */
class Group {
  readonly world: World;
  readonly replies: Outcome[] = [];
  #replicas!: Replicas;

  constructor(count: number, core: Partial<CoreOptions> = {}, exitSocketShare = 0) {
    const voters = Array.from({ length: count }, (_, at) => asNodeId(`n${at + 1}`));
    this.world = new World(
      {
        seed: 1,
        configuration: { voters, oldVoters: null, learners: [] },
        core: coreOptions({ electionTimeoutMs: T, ...core }),
        linkDelay: fixedDelay(0.5),
        storeDelay: fixedDelay(1),
        exitNoticeDelayMs: Number.POSITIVE_INFINITY,
        exitSocketShare,
        mailbox: { control: 1024, data: 1024 },
      },
      joinObservers([
        new SafetyChecker().observer(),
        { replied: (_node, _id, outcome) => this.replies.push(outcome) },
      ]),
      (world) => (this.#replicas = new Replicas(world)),
    );
    this.run(T);
    // The first job has written.
    this.replies.length = 0;
  }

  /** The services that act as leader, as `id@term`. */
  get acting(): string {
    const processes = this.world.nodes.filter(({ up }) => up).map((node) => this.#replicas.processOf(node));
    return processes
      .flatMap(({ acts, serviceLease, node }) => (acts ? `${node.id}@${serviceLease.current?.term}` : []))
      .join();
  }

  /** Returns the time that has passed. */
  run(forMs: number, until?: () => boolean): number {
    const { nowMs } = this.world;
    this.#replicas.run(forMs, until);
    return this.world.nowMs - nowMs;
  }

  msUntilActs(id: NodeId): number {
    return this.run(200 * T, () => this.acting.startsWith(id));
  }

  strike(fault: Fault, thenMs = 0): void {
    injectFault(this.world, fault, this.#replicas);
    this.run(thenMs);
  }

  change(voters: readonly NodeId[]): void {
    const { configuration } = configurationInForce(this.world.node(n1).state.log);
    this.world.changeMembers(n1, { voters, learners: [] }, configuration);
  }

  /** Gives a follower an exit notice for the leader `n1`, whether or not that has exited. */
  notifyExit(id: NodeId): void {
    const node = this.world.node(id);
    const arrived = timeAt(node, this.world.nowNs);
    node.mailbox.offer({ type: 'peerExited', node: n1, incarnation: 1, term: asTerm(1), arrived });
    // A node reads its mailbox when a stall ends.
    this.world.stall(id, 0.001);
  }

  /** Sets how long the job of a replica runs after a planned transfer has aborted its signal. */
  setJobEnd(id: NodeId, ms: number): void {
    this.#replicas.processOf(this.world.node(id)).jobEndMs = ms;
  }

  writtenMs(id: NodeId): number | undefined {
    return this.world.node(id).disk.hardState.promiseMs;
  }
}

const cutFirst = { type: 'isolate', node: 0, direction: 'both' } as const;

test('a leader with a long timeout keeps voters with a short one, and stops acting before they elect another leader', (t) => {
  const group = new Group(3, { electionTimeoutMs: 20 * T });
  for (const node of [1, 2]) group.strike({ type: 'redeploy', node, timeoutMs: T }, 30 * T);
  t.is(group.acting, 'n1@1');
  t.is(group.writtenMs(n2), T);
  group.strike(cutFirst, 2 * T);
  t.is(group.acting, 'n2@2');
});

test('without exit sockets, the followers of a killed leader wait for their leases', (t) => {
  const group = new Group(3);
  group.world.crash(n1);
  t.true(group.msUntilActs(n2) > 0.8 * T);
});

test('with exit sockets, a service takes over from a killed leader before the leases expire', (t) => {
  const group = new Group(3, { electionTimeoutMs: 20 * T }, 1);
  group.world.crash(n1);
  t.true(group.run(200 * T, () => group.acting !== '') < 6 * T);
});

for (const count of [3, 5])
  for (const [rank, id] of [n2, n3].entries())
    test(`of ${count} replicas, one exit notice is enough, to the successor of rank ${rank}`, (t) => {
      const group = new Group(count);
      group.world.crash(n1);
      group.notifyExit(id);
      t.true(group.msUntilActs(id) < 0.2 * T);
    });

test('a voter that refuses a successor with a stale log campaigns next, although its own notice comes too late', (t) => {
  const group = new Group(3);
  group.world.setLink(n1, n2, { up: false });
  group.world.propose(n1, 'only n3 gets this');
  group.run(3);
  group.world.crash(n1);
  group.notifyExit(n2);
  t.true(group.msUntilActs(n3) < 0.3 * T);
});

test('two later successors with notices do not wait for a voter that is down', (t) => {
  const group = new Group(5);
  for (const id of [asNodeId('n5'), n1]) group.world.crash(id);
  for (const id of [n3, asNodeId('n4')]) group.notifyExit(id);
  t.true(group.msUntilActs(n3) < 0.3 * T);
});

test('an exit notice for a leader that is merely cut off lets two services act: a closed connection is no proof', (t) => {
  const group = new Group(3);
  group.strike(cutFirst);
  group.notifyExit(n2);
  t.throws(() => group.run(T), {
    message: /n1 and n2 both accept|n2 and n1 both accept|still acts as leader/u,
  });
});

test('a granted lease survives two restarts with a shorter timeout', (t) => {
  const group = new Group(3, { electionTimeoutMs: 20 * T });
  group.strike(cutFirst);
  for (const node of [1, 2, 1, 2]) group.strike({ type: 'redeploy', node, timeoutMs: T }, T);
  group.run(8 * T);
  t.is(group.acting, 'n1@1');
  group.run(20 * T);
  t.regex(group.acting, /^n[23]@/);
});

test('a longer lease is granted only once persisted, in doubling steps, and no heartbeat waits for the write', (t) => {
  const group = new Group(2, { adaptiveTimeout });
  group.world.stallDisk(n2, 1.9 * T);
  group.strike({ type: 'stall', node: 1, forMs: 0.6 * T }, 1.8 * T);
  t.true(group.world.node(n2).state.timeoutMs > T);
  t.is(group.writtenMs(n2), T);
  group.run(T);
  t.is(group.writtenMs(n2), 2 * T);
  t.is(group.acting, 'n1@1');
});

test('an adaptive timeout prevents false elections among replicas', (t) => {
  const group = new Group(3, { adaptiveTimeout });
  for (let stall = 0; stall < 30; stall += 1)
    group.strike({ type: 'freeze', node: 'leader', forMs: 2 * T }, 10 * T);
  t.regex(group.acting, /@[23]$/);
});

test('a former sole voter stops acting as leader when it is cut off from the voters it added', (t) => {
  const group = new Group(1);
  for (const id of [n2, n3]) group.world.add(id);
  group.change([n1, n2, n3]);
  group.run(T);
  t.is(group.acting, 'n1@1');
  group.strike(cutFirst, 2 * T);
  t.is(group.acting, 'n2@2');
});

test('a leader that becomes the sole voter keeps acting without the others, and acts immediately after a restart', (t) => {
  const group = new Group(3);
  group.change([n1]);
  group.run(T);
  group.strike(cutFirst, 20 * T);
  t.is(group.acting, 'n1@1');
  group.strike({ type: 'redeploy', node: 0, timeoutMs: T }, 5);
  t.is(group.acting, 'n1@2');
});

test('a follower that becomes the sole voter honours its granted lease across a restart', (t) => {
  const group = new Group(2);
  group.change([n2]);
  const last = () => group.world.node(n2).disk.entries.at(-1);
  group.run(T, () => last()?.index === 4);
  group.strike(cutFirst);
  group.strike({ type: 'redeploy', node: 1, timeoutMs: T }, T / 4);
  t.is(group.acting, 'n1@1');
  group.run(T);
  t.is(group.acting, 'n2@2');
});

test('a sole voter whose store records no lease waits for one timeout, once', (t) => {
  const group = new Group(1);
  const { disk } = group.world.node(n1);
  disk.hardState = { currentTerm: disk.hardState.currentTerm, votedFor: disk.hardState.votedFor };
  group.strike({ type: 'redeploy', node: 0, timeoutMs: T });
  t.is(Math.floor(group.msUntilActs(n1) / T), 1);
  group.run(T);
  t.is(group.writtenMs(n1), 0);
  t.is(group.acting, 'n1@2');
  group.strike({ type: 'redeploy', node: 0, timeoutMs: T }, T / 10);
  t.is(group.acting, 'n1@3', 'the next restart does not wait');
});

for (const count of [1, 2, 3, 5]) {
  test(`after a suspension, and after a service hangs, one of ${count} replicas acts as leader again in a later term`, (t) => {
    const group = new Group(count);
    group.strike({ type: 'sleep', node: 0, forMs: T / 4 }, T);
    t.is(group.acting, 'n1@2');
    // `hostPatienceMs` is 20 T, and counts from the next sign of life, which is due within 5 T.
    group.strike({ type: 'block', node: 0, forMs: 40 * T }, (count === 1 ? 42 : 28) * T);
    t.is(group.acting, count === 1 ? 'n1@3' : 'n2@3');
  });
}

test('a wall clock adjustment does not cause a new term', (t) => {
  const group = new Group(3);
  for (const byMs of [60, -3_600_000, 7_200_000]) group.strike({ type: 'setClock', node: 0, byMs }, T);
  t.is(group.acting, 'n1@1');
});

test('a leadership transfer to a silent voter fails immediately, and the leader keeps acting', (t) => {
  const group = new Group(3);
  group.world.crash(n2);
  group.run(T);
  group.world.transfer(n1, n2);
  t.deepEqual(group.replies, [{ type: 'transferFailed', reason: 'notAnswering' }]);
  group.run(5 * T);
  t.is(group.acting, 'n1@1');
});

test('leadership is not transferred to a voter that is removed while it catches up', (t) => {
  const group = new Group(3);
  group.world.stallDisk(n2, T / 2);
  group.world.propose(n1, { write: 1, value: 1 });
  group.change([n1, n3]);
  group.world.transfer(n1, n2);
  group.run(5 * T);
  t.deepEqual(group.replies.at(-1), { type: 'transferFailed', reason: 'notCaughtUp' });
  t.is(group.acting, 'n1@1');
});

test('regression: a removed leader commits until its job has ended, and defers another change', (t) => {
  const group = new Group(3);
  group.setJobEnd(n1, 30 * T);
  group.change([n2, n3]);
  group.run(20 * T);
  group.change([n1, n2, n3]);
  group.world.propose(n1, { write: 1, value: 1 });
  group.run(9 * T);
  t.deepEqual(
    group.replies.map(({ type }) => type),
    ['membersChanged', 'leaderUnconfirmed', 'committed'],
  );
  t.is(group.acting, '');
  group.run(1.5 * T);
  t.is(group.acting, 'n2@2');
});

test('a replica whose planned transfer times out leads again, and waits twice as long for the next', (t) => {
  const group = new Group(3, { priorities: { n3: 1 } });
  group.setJobEnd(n1, T);
  group.run(20 * T, () => group.acting === '');
  group.run(0.8 * T);
  group.world.stallDisk(n3, 2 * T);
  group.world.propose(n1, { write: 1, value: 1 });
  group.run(3 * T);
  t.is(group.acting, 'n1@2');
  t.true(group.msUntilActs(n3) > 17 * T);
});

test('during a graceful shutdown no other replica acts, whatever the priorities, and one does right afterwards', (t) => {
  const group = new Group(3, { priorities: { n3: 1 } });
  group.strike({ type: 'windUp', node: 0, forMs: 30 * T });
  t.is(Math.floor(group.msUntilActs(n3) / 10), 3 * T);
  t.is(group.acting, 'n3@2');
});

test('an unwilling leader transfers leadership after ten timeouts, then after twenty, and never to an unwilling replica', (t) => {
  const group = new Group(3, { priorities: { n2: 1 } });
  group.setJobEnd(n2, 0);
  for (const node of [0, 1]) group.strike({ type: 'fail', node, forMs: 1e6 });
  t.is(Math.round(group.msUntilActs(n3) / T), 9);
  group.run(30 * T);
  t.is(group.acting, 'n3@2');
  group.world.transfer(n3, n1);
  group.msUntilActs(n1);
  t.is(Math.round(group.msUntilActs(n3) / T), 20);
});

test('when long-running work fails, leadership moves to another replica with the next heartbeat', (t) => {
  const group = new Group(3);
  group.run(20 * T);
  group.strike({ type: 'fail', node: 0, forMs: 1e6 }, T / 3);
  t.is(group.acting, 'n2@2');
});

test('a willing successor ranks before an unwilling one with a higher priority', (t) => {
  const group = new Group(3, { priorities: { n1: 2, n2: 1 } });
  group.strike({ type: 'fail', node: 1, forMs: 1e6 }, T);
  group.strike(cutFirst, 2 * T);
  t.is(group.acting, 'n3@2');
});

test('the leader stays if no replica is willing to lead', (t) => {
  const group = new Group(3);
  for (const node of [0, 1, 2]) group.strike({ type: 'fail', node, forMs: 1e6 });
  group.run(50 * T);
  t.is(group.acting, 'n1@1');
});

test('histories of replicas break no rule', (t) => {
  for (let seed = 280; seed < 280 + seedCount(20); seed += 1)
    t.is(
      runHistory(planHistory(seed, { profile: 'replicas', nodes: [1, 2, 3, 4, 5] })).violation,
      null,
      `seed ${seed}`,
    );
});

test('nested stalls are subtracted from the running clock only once', (t) => {
  const group = new Group(3);
  group.strike({ type: 'freeze', node: 1, forMs: 10 * T }, T);
  group.strike({ type: 'stall', node: 1, forMs: T }, 10 * T);
  t.is(Math.round(group.world.node(n2).lostNs / 1e6 / T), 10);
});

test('a leadership transfer waits for entries on a slow link', (t) => {
  const group = new Group(3);
  group.strike({ type: 'throttle', bytesPerMs: 1 });
  group.world.propose(n1, { write: 1, value: 1 });
  group.run(3 * T);
  group.world.transfer(n1, n2);
  group.run(10 * T);
  t.is(group.acting, 'n2@2');
});

test('nodes that have only just become a quorum are given time to elect a leader', (t) => {
  t.is(runHistory(foundPlan('new-quorum')).violation, null);
});
