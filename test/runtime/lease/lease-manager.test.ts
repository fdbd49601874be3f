/**
 * How long a leader may act, and which messages are held back until its service has stopped. The tests
 * control the clock.
 */
import test from 'ava';
import { nodeEventLoop } from '../../../src/base/time/clock.js';
import type { FlatMessage } from '../../../src/base/flat-entries.js';
import { LeaseManager } from '../../../src/runtime/lease/lease-manager.js';
import { SharedLease, type EndReason } from '../../../src/runtime/lease/shared-lease.js';
import { machineClocks } from '../../../src/runtime/lease/suspension.js';
import { asLogIndex, asNodeId, asTerm, type Term } from '../../../src/raft/brands.js';
import type { Service } from '../../../src/raft/inputs.js';
import { FakeLoop } from '../actor/fake-loop.js';
import { configurationOf } from '../../raft/stores.js';

const [a, b, c] = ['a', 'b', 'c'].map(asNodeId) as [
  ReturnType<typeof asNodeId>,
  ReturnType<typeof asNodeId>,
  ReturnType<typeof asNodeId>,
];

class Scene {
  nowMs = 1_000;
  told: Service | null = null;
  isHalted = false;
  /** Without a claim, the leader lease rests on follower leases. */
  leaseMs: number | null = null;
  readonly begun: Term[] = [];
  readonly ended: [Term, EndReason][] = [];
  readonly woundUp: Term[] = [];
  readonly sent: string[] = [];
  readonly lease = new SharedLease(SharedLease.allocate());
  readonly manager: LeaseManager;
  readonly #timers = new FakeLoop();

  constructor(voters = [a, b, c]) {
    this.lease.recordHostAlive(this.nowMs);
    this.manager = new LeaseManager({
      id: a,
      storeName: 'a1',
      timeoutMs: 100,
      clocks: machineClocks,
      notify: (service) => (this.told = service),
      hostPatienceMs: 10_000,
      loop: { ...nodeEventLoop, nowMs: () => this.nowMs, after: (ms, run) => this.#timers.after(ms, run) },
      lease: this.lease,
      begin: (term) => this.begun.push(term),
      end: (term, reason) => this.ended.push([term, reason]),
      leaseMs: () => this.leaseMs,
      isHalted: () => this.isHalted,
      windUp: (term) => this.woundUp.push(term),
      send: (messages) => this.sent.push(...messages.map(({ type }) => type)),
    });
    this.manager.setConfiguration({ voters, oldVoters: null, learners: [] });
    this.manager.setWill('willing');
  }

  /** Fires the timers that are due within one election timeout. The clock stays at `nowMs`. */
  fireTimers(): void {
    this.#timers.advance(100);
  }

  /** Reports that the first entry of the term is committed. */
  ready(term: number): void {
    this.manager.observe({ type: 'ready', term: asTerm(term), index: asLogIndex(1) });
  }

  /** Reports that the claim of the term is committed. */
  claims(term: number, leaseMs = 1_000): void {
    this.leaseMs = leaseMs;
    this.manager.observe({ type: 'claimCommitted', term: asTerm(term), leaseMs });
  }

  /** Sends a message and returns whether it was let through. */
  lets(type: string, term: number, more: object = {}): boolean {
    const message = { type, term: asTerm(term), from: a, ...more } as unknown as FlatMessage;
    return this.manager.filterOutgoing([message], this.nowMs).length === 1;
  }

  /** Makes the node leader of term 3, with a reply from a quorum. */
  leads(): void {
    this.lets('appendEntries', 3);
    this.replies(b, 3, 1_000);
  }

  /** A peer acknowledges the message sent to it at `sentMs`. */
  replies(from: typeof a, term: number, sentMs: number, promiseMs?: unknown, fromStore?: string): void {
    const message = {
      fromStore,
      promiseMs,
      type: 'appendEntriesReply',
      term,
      requestTerm: term,
      sent: { nowMs: sentMs, runningMs: 0 },
    };
    this.manager.observeIncoming(from, [{ message: message as unknown as FlatMessage }]);
  }

  [Symbol.dispose](): void {
    this.manager.close();
  }
}

test('a planned transfer leaves the end of the term to the service, unless that is blocked', (t) => {
  using scene = new Scene();
  const plan = (term: number): void =>
    scene.manager.observe({ type: 'transferPlanned', term: asTerm(term), to: b, reason: 'unwilling' });
  plan(3);
  plan(2);
  t.deepEqual(scene.woundUp, [asTerm(3)]);
  t.is(scene.told?.endedTerm, 0);
  scene.nowMs += 20_000;
  scene.fireTimers();
  t.like(scene.told, { will: 'unwilling', endedTerm: 3 });
});

test('a replica that is elected while halted acts only if it still leads after two election timeouts', (t) => {
  using scene = new Scene();
  scene.isHalted = true;
  scene.leads();
  scene.nowMs = 1_199;
  scene.replies(b, 3, 1_199);
  t.deepEqual(scene.begun, []);
  scene.nowMs = 1_200;
  scene.replies(b, 3, 1_200);
  t.deepEqual(scene.begun, [3]);
});

test('a leader that halts early in its term keeps its leader lease', (t) => {
  using scene = new Scene();
  scene.leads();
  scene.isHalted = true;
  scene.nowMs = 1_050;
  scene.replies(b, 3, 1_050);
  t.is(scene.lease.untilMsOf(asTerm(3)), 1_130);
});

test('a leader acts from its first quorum reply until the latest quorum’s lease expires', (t) => {
  using scene = new Scene([a, b, c, asNodeId('d'), asNodeId('e')]);
  t.true(scene.lets('appendEntries', 3));
  scene.replies(b, 3, 1_000);
  t.deepEqual(scene.begun, []);
  scene.nowMs = 1_010;
  scene.replies(c, 3, 1_005);
  t.deepEqual(scene.begun, [3]);
  // The older of the two replies decides, less a margin of one fifth for clock drift.
  t.is(scene.lease.untilMsOf(asTerm(3)), 1_080);
  scene.replies(b, 3, 1_009);
  t.is(scene.lease.untilMsOf(asTerm(3)), 1_085);
  t.is(scene.lease.untilMsOf(asTerm(2)), 0);
  // Responses from another term or with a future timestamp do not extend the lease.
  scene.replies(b, 2, 1_010);
  scene.replies(c, 3, 9_999);
  t.is(scene.lease.untilMsOf(asTerm(3)), 1_089);
});

for (const [type, more, reason] of [
  ['timeoutNow', {}, 'handedOver'],
  ['voteReply', { granted: true }, 'deposed'],
] as const) {
  test(`${type} releases peers from their leases, so it is sent only after the service has stopped`, (t) => {
    using scene = new Scene();
    scene.leads();
    t.false(scene.lets(type, 4, more));
    t.deepEqual(scene.ended, [[asTerm(3), reason]]);
    t.true(scene.lets('voteReply', 4, { granted: false }));
    t.deepEqual(scene.sent, []);
    scene.manager.confirm(asTerm(3));
    t.deepEqual(scene.sent, [type]);
    t.true(scene.lets(type, 5, more));
  });
}

test('a resigned service holds back no message, and its node leads until it has transferred leadership', (t) => {
  using scene = new Scene();
  scene.leads();
  scene.manager.setWill('shuttingDown');
  scene.manager.confirm(asTerm(3));
  t.like(scene.told, { will: 'shuttingDown', endedTerm: 3 });
  t.true(scene.lets('appendEntries', 3));
  scene.replies(b, 3, 1_000);
  t.deepEqual(scene.begun, [3]);
  t.true(scene.lets('timeoutNow', 3));
  t.deepEqual(scene.ended, []);
});

test('a service that does not confirm stopping blocks other replicas only until their leases expire', (t) => {
  using scene = new Scene();
  scene.leads();
  t.false(scene.lets('voteReply', 4, { granted: true }));
  scene.nowMs = 1_100;
  let hasEnded = false;
  scene.manager.ended(() => (hasEnded = true));
  scene.fireTimers();
  t.true(hasEnded);
  t.deepEqual(scene.sent, ['voteReply']);
});

test('a service is notified when its leader lease ends, and acts again only in a later term', (t) => {
  using scene = new Scene();
  scene.leads();
  // The service noticed the expiry first, on its own clock.
  scene.manager.confirm(asTerm(3));
  t.like(scene.told, { will: 'willing', endedTerm: 3 });
  scene.replies(b, 3, 1_000);
  t.deepEqual(scene.begun, [3]);
  t.true(scene.lets('appendEntries', 5));
  scene.replies(b, 5, 1_000);
  t.deepEqual(scene.begun, [3, 5]);
});

/** Lets the lease of term 3 lapse: the next reply arrives after the lease has expired. */
function lapse(scene: Scene): void {
  scene.nowMs += 200;
  scene.replies(b, 3, scene.nowMs - 150);
  scene.manager.confirm(asTerm(3));
}

function renewFor(scene: Scene, ms: number): void {
  for (const endMs = scene.nowMs + ms; scene.nowMs < endMs;) {
    scene.nowMs += 20;
    scene.replies(b, 3, scene.nowMs);
  }
}

test('a lapsed lease that the service does not use causes an election only once leases are steady', (t) => {
  using scene = new Scene();
  scene.manager.setWill('unwilling');
  scene.leads();
  for (let lapses = 0; lapses < 3; lapses += 1) {
    lapse(scene);
    renewFor(scene, 400);
    t.like(scene.told, { will: 'unwilling', endedTerm: 0 });
    t.false(scene.manager.isActing);
  }
  t.deepEqual(scene.begun, [3]);
  renewFor(scene, 200);
  t.like(scene.told, { will: 'unwilling', endedTerm: 3 });
  lapse(scene);
  t.is(scene.told?.endedTerm, 3);
});

test('a lapsed lease causes an election as soon as the service wants to lead', (t) => {
  using scene = new Scene();
  scene.manager.setWill('unwilling');
  scene.leads();
  lapse(scene);
  scene.manager.setWill('willing');
  t.like(scene.told, { will: 'willing', endedTerm: 3 });
});

test('a service that hangs loses its leadership, and is unwilling until it runs again', (t) => {
  using scene = new Scene();
  scene.leads();
  scene.nowMs = 11_001;
  scene.replies(b, 3, 11_000);
  t.deepEqual(scene.ended, [[asTerm(3), 'hostSilent']]);
  t.like(scene.told, { will: 'unwilling', endedTerm: 3 });
  // Its log may be the only one that is new enough.
  t.true(scene.lets('preVoteRequest', 4));
  scene.lease.recordHostAlive(scene.nowMs);
  scene.fireTimers();
  t.is(scene.told?.will, 'willing');
});

test('a service that hangs until its lease expires is given the hang as the reason', (t) => {
  using scene = new Scene();
  scene.leads();
  scene.nowMs = 11_001;
  // The node sends nothing meanwhile, because its thread is waiting for a CPU.
  scene.fireTimers();
  t.deepEqual(scene.ended, [[asTerm(3), 'hostSilent']]);
});

test('a sole voter acts as soon as it has committed, with a lease that never expires', (t) => {
  using scene = new Scene([a]);
  scene.ready(1);
  t.deepEqual(scene.begun, [1]);
  t.is(scene.lease.untilMsOf(asTerm(1)), Number.POSITIVE_INFINITY);
});

test('with several voters, being elected is not enough to act as leader', (t) => {
  using scene = new Scene();
  scene.ready(1);
  t.deepEqual(scene.begun, []);
});

test('each voter counts with the latest expiry of any of its replies, using the lease duration that it reported', (t) => {
  using scene = new Scene();
  scene.lets('appendEntries', 3);
  for (const nothing of [0, -1, '500', Number.NaN, 1e300]) scene.replies(b, 3, 1_000, nothing);
  t.deepEqual(scene.begun, []);
  scene.replies(b, 3, 1_000, 20);
  t.like(scene.lease, { untilMs: 1_016, lengthMs: 20 });
  scene.replies(b, 3, 1_000, 1_000);
  scene.nowMs = 1_010;
  scene.replies(b, 3, 1_010, 20);
  t.like(scene.lease, { untilMs: 1_800, lengthMs: 1_000 });
});

test('a sole voter’s lease gets an expiry when other voters are added, and loses it when they are removed', (t) => {
  using scene = new Scene([a]);
  scene.ready(3);
  scene.replies(b, 3, 1_000);
  scene.manager.setConfiguration({ voters: [a, b], oldVoters: [a], learners: [] });
  t.is(scene.lease.untilMs, 1_080);
  scene.manager.setConfiguration({ voters: [a], oldVoters: null, learners: [] });
  t.is(scene.lease.untilMs, Number.POSITIVE_INFINITY);
  t.deepEqual(scene.ended, []);
  // A removed member's lease does not count for a new member with the same name.
  scene.manager.setConfiguration({ voters: [a, b], oldVoters: [a], learners: [] });
  t.deepEqual(scene.ended, [[asTerm(3), 'unconfirmed']]);
});

test('a late reply does not start the service after its node has transferred leadership, stepped down or exited', (t) => {
  for (const end of [
    (scene: Scene) => scene.lets('timeoutNow', 3),
    (scene: Scene) =>
      scene.manager.observe({ type: 'steppedDown', term: asTerm(3), from: 'leader', reason: 'higherTerm' }),
    (scene: Scene) => scene.manager.ended(),
  ]) {
    using scene = new Scene();
    scene.lets('appendEntries', 3);
    end(scene);
    scene.replies(b, 3, 1_000);
    t.deepEqual(scene.begun, []);
  }
});

test('a late notification that one term has ended does not end the next', (t) => {
  using scene = new Scene();
  scene.leads();
  scene.manager.observe({ type: 'steppedDown', term: asTerm(2), from: 'leader', reason: 'higherTerm' });
  t.deepEqual(scene.ended, []);
});

test('a service is not given a new term during its graceful shutdown', (t) => {
  using scene = new Scene();
  scene.manager.setWill('shuttingDown');
  scene.leads();
  t.deepEqual(scene.begun, []);
  scene.manager.setWill('willing');
  t.deepEqual(scene.begun, [3]);
});

test('a sole voter acts even if its ready event arrives before its configuration', (t) => {
  using scene = new Scene([a]);
  scene.manager.ended();
  scene.ready(2);
  t.deepEqual(scene.begun, []);
  scene.manager.setConfiguration({ voters: [a], oldVoters: null, learners: [] });
  t.deepEqual(scene.begun, [2]);
});

test('rule 2: a lease counts only from the store that the configuration names', (t) => {
  using scene = new Scene();
  scene.manager.setConfiguration(configurationOf(['a1', 'b1', 'c2']));
  scene.lets('appendEntries', 3);
  scene.replies(c, 3, 1_000, 100, 'c1');
  t.deepEqual(scene.begun, []);
  scene.replies(c, 3, 1_000, 100, 'c2');
  t.deepEqual(scene.begun, [3]);
});

test('rule 2: the lease of a replaced learner does not count when its successor becomes a voter', (t) => {
  using scene = new Scene();
  scene.manager.setConfiguration(configurationOf(['a1', 'b1'], ['c1']));
  scene.lets('appendEntries', 3);
  scene.replies(c, 3, 1_000, 100, 'c1');
  scene.manager.setConfiguration(configurationOf(['a1', 'b1', 'c2']));
  t.deepEqual(scene.begun, []);
});

test('rule 2: a replica does not count itself for another store of its name', (t) => {
  using scene = new Scene();
  scene.manager.setConfiguration(configurationOf(['a2']));
  scene.ready(3);
  t.deepEqual(scene.begun, []);
});

test('with a claim, a leader acts from its commit until four fifths of its length after a quorum’s newest reply', (t) => {
  using scene = new Scene([a, b, c, asNodeId('d'), asNodeId('e')]);
  scene.leaseMs = 1_000;
  scene.leads();
  scene.nowMs = 1_010;
  // The followers promise nothing.
  scene.replies(c, 3, 1_005, 0);
  t.deepEqual(scene.begun, []);
  scene.claims(3);
  t.deepEqual(scene.begun, [3]);
  t.is(scene.told?.leaseMs, 1_000);
  t.like(scene.lease, { untilMs: 1_800, lengthMs: 1_000 });
  scene.replies(b, 3, 1_009, 0);
  scene.replies(c, 3, 990, 0);
  t.is(scene.lease.untilMs, 1_805);
  scene.nowMs = 1_805;
  scene.fireTimers();
  t.deepEqual(scene.ended, [[asTerm(3), 'unconfirmed']]);
});

test('a leader that makes a claim waits for its commit, even if its followers still give leases', (t) => {
  using scene = new Scene();
  scene.leaseMs = 1_000;
  scene.leads();
  t.deepEqual(scene.begun, []);
  scene.claims(3);
  t.deepEqual(scene.begun, [3]);
});

test('a leader that makes no claim does not act while an earlier claim is in its log', (t) => {
  using scene = new Scene();
  const members = { voters: [a, b, c], oldVoters: null, learners: [] };
  const claim = { id: b, incarnation: 1, term: asTerm(2), leaseMs: 1_000 };
  scene.manager.setConfiguration({ ...members, claim });
  scene.leads();
  t.deepEqual(scene.begun, []);
  scene.manager.setConfiguration(members);
  t.deepEqual(scene.begun, [3]);
});

test('a job that began without a claim goes on, and gets the longer lease once the claim is committed', (t) => {
  using scene = new Scene();
  scene.leads();
  scene.leaseMs = 1_000;
  scene.replies(b, 3, 1_000);
  t.is(scene.lease.untilMs, 1_080);
  scene.claims(3);
  t.is(scene.lease.untilMs, 1_800);
  t.deepEqual([scene.begun, scene.ended], [[3], []]);
});

for (const [until, end] of [
  ['it confirms', (scene) => scene.manager.confirm(asTerm(3))],
  [
    'the whole length has passed',
    (scene) => {
      scene.nowMs = 2_000;
      scene.manager.setWill('willing');
    },
  ],
] satisfies [string, (scene: Scene) => void][])
  test(`a claimant votes at once, but nothing says that its service has stopped until ${until}`, (t) => {
    using scene = new Scene();
    scene.leads();
    scene.claims(3);
    t.false(scene.lets('timeoutNow', 3));
    t.true(scene.lets('voteReply', 4, { granted: true }));
    // The node restarts, while the service is blocked.
    scene.manager.ended(() => scene.sent.push('goodbye'));
    scene.manager.setConfiguration({ voters: [a, b, c], oldVoters: null, learners: [] });
    scene.nowMs = 1_999;
    scene.manager.started(asTerm(4));
    t.like(scene.told, { endedTerm: 4, stoppedTerm: 2 });
    t.deepEqual(scene.sent, []);
    end(scene);
    t.like(scene.told, { endedTerm: 4, stoppedTerm: 4 });
    t.deepEqual(scene.sent, ['timeoutNow', 'goodbye']);
  });

test('a new process says at once that the jobs of its stored term have stopped', (t) => {
  using scene = new Scene();
  scene.manager.started(asTerm(7));
  t.is(scene.told?.stoppedTerm, 7);
});
