/** When a leader commits its claim, which lets its job start. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import { claimWaitOf } from '../../../src/raft/extensions/claim.js';
import { baseAt, configurationInForce } from '../../../src/raft/log.js';
import { serviceOf, T } from '../setup.js';
import { configurationOf, Stores } from '../stores.js';

const all = ['a1', 'b1', 'c1'];
const others = ['b1', 'c1'];
/** The successors' own leases are shorter than that of the first leader. */
const leases = { a1: 40 * T, b1: T, c1: T };

/** Returns a group in which a1 has committed its claim. */
function claimedByA(): Stores {
  const stores = new Stores();
  for (const [store, leaseMs] of Object.entries(leases)) {
    stores.start(store, configurationOf(all));
    stores.step(store, { type: 'service', service: serviceOf({ leaseMs }) });
  }
  stores.fire('a1', 'election');
  stores.exchange(all);
  beat(stores, 'a1', all);
  return stores;
}

/** Lets a1 hang for ten timeouts, and elects b1. */
function afterHang(): Stores {
  const stores = claimedByA();
  stores.pause();
  stores.fire('b1', 'election');
  stores.exchange(others);
  return stores;
}

function beat(stores: Stores, leader: string, among: readonly string[]): void {
  stores.fire(leader, 'heartbeat');
  stores.exchange(among);
}

function transfer(stores: Stores, from: string, to: string, among: readonly string[]): void {
  stores.step(from, { type: 'transfer', requestId: 1, to: asNodeId(to) });
  stores.exchange(among);
}

/** Lets time pass, and returns the members that have committed a claim so far. */
function claimantsAfter(stores: Stores, ms: number, leader: string, among = others): string[] {
  stores.advance(ms);
  beat(stores, leader, among);
  return stores.events.filter(({ type }) => type === 'claimCommitted').map(({ store }) => store);
}

test('a leader claims in its first entry, and reports the claim only once a quorum has stored it', (t) => {
  const stores = new Stores();
  for (const store of all) stores.start(store, configurationOf(all));
  stores.step('a1', { type: 'service', service: serviceOf({ leaseMs: 700 }) });
  stores.fire('a1', 'election');
  stores.exchange(all, ({ type }) => type !== 'appendEntries');
  t.is(stores.state('a1').log.entries.length, 1);
  t.like(stores.configuration('a1').claim, { id: 'a', store: 'a1', incarnation: 1, term: 1, leaseMs: 700 });
  t.false(stores.events.some(({ type }) => type === 'claimCommitted'));
  stores.exchange(['a1', 'b1']);
  t.like(stores.events.at(-1), { type: 'claimCommitted', term: 1, leaseMs: 700 });
});

test('a successor commits writes at once, and its claim when the claimant’s length has passed since its election', (t) => {
  const stores = afterHang();
  const requests = [{ requestId: 1, proposal: { type: 'command', json: '1' } }] as const;
  stores.step('b1', { type: 'propose', requests });
  stores.exchange(others);
  t.deepEqual(stores.outcomes, ['committed']);
  t.deepEqual(claimantsAfter(stores, leases.a1 - 2, 'b1'), ['a1']);
  const wait = claimWaitOf(stores.state('b1'), stores.time);
  t.like(wait, { id: 'a', term: 1 });
  t.is(Math.ceil(wait?.remainingMs ?? 0), 2);
  t.is(claimWaitOf(stores.state('c1'), stores.time), null);
  t.deepEqual(claimantsAfter(stores, 2, 'b1'), ['a1', 'b1']);
  t.is(claimWaitOf(stores.state('b1'), stores.time), null);
});

test('a chain: a hangs, b is elected and transfers, and c waits for the rest of a’s claim', (t) => {
  const stores = afterHang();
  claimantsAfter(stores, leases.a1 / 2, 'b1');
  transfer(stores, 'b1', 'c', others);
  t.is(stores.state('c1').role, 'leader');
  t.deepEqual(claimantsAfter(stores, leases.a1 / 2 - 2, 'c1'), ['a1']);
  t.deepEqual(claimantsAfter(stores, 2, 'c1'), ['a1', 'c1']);
});

test('a chain: the exit of b, which waited for a, does not end the wait of c', (t) => {
  const stores = afterHang();
  const { currentTerm: term } = stores.state('b1');
  stores.step('c1', { type: 'peerExited', node: asNodeId('b'), incarnation: 1, term, fromStore: 'b1' });
  stores.exchange(others);
  t.is(stores.state('c1').role, 'leader');
  t.deepEqual(claimantsAfter(stores, T, 'c1'), ['a1']);
});

test('the claimant’s own transfer lets its successor claim in its first entry', (t) => {
  const stores = claimedByA();
  transfer(stores, 'a1', 'b', all);
  t.deepEqual(claimantsAfter(stores, 0, 'b1'), ['a1', 'b1']);
  t.is(stores.state('b1').log.entries.length, 2);
});

test('a voter that has seen the claimant’s token does not wait when it is elected instead', (t) => {
  const stores = claimedByA();
  stores.step('a1', { type: 'transfer', requestId: 1, to: asNodeId('b') });
  stores.exchange(all, ({ type }) => type !== 'voteReply');
  stores.pause();
  stores.fire('c1', 'election');
  stores.exchange(others);
  t.deepEqual(claimantsAfter(stores, 0, 'c1'), ['a1', 'c1']);
});

for (const [whose, node, fromStore, incarnation, endsWait] of [
  ['the claimant', 'a', 'a1', 1, true],
  ['a later incarnation of the claimant', 'a', 'a1', 2, true],
  ['an earlier incarnation of the claimant', 'a', 'a1', 0, false],
  ['another store with the claimant’s name', 'a', 'a2', 1, false],
  ['another member', 'c', 'c1', 1, false],
] as const)
  test(`an exit notice for ${whose} ${endsWait ? 'ends' : 'does not end'} a leader’s wait`, (t) => {
    const stores = afterHang();
    const term = stores.state('a1').currentTerm;
    stores.step('b1', { type: 'peerExited', node: asNodeId(node), incarnation, term, fromStore });
    t.deepEqual(claimantsAfter(stores, 0, 'b1'), endsWait ? ['a1', 'b1'] : ['a1']);
  });

test('a claimant that follows again ends the wait only when its service has stopped', (t) => {
  const stores = afterHang();
  const tell = (store: 'a1' | 'c1', stoppedTerm: number): void =>
    void stores.step(store, {
      type: 'service',
      service: serviceOf({ leaseMs: leases[store], endedTerm: 1, stoppedTerm }),
    });
  tell('a1', 0);
  tell('c1', 1);
  t.deepEqual(claimantsAfter(stores, 0, 'b1', all), ['a1']);
  tell('a1', 1);
  t.deepEqual(claimantsAfter(stores, 0, 'b1', all), ['a1', 'b1']);
});

test('regression: a follower that has seen the claimant’s exit tells a leader that has not', (t) => {
  const stores = claimedByA();
  const term = stores.state('a1').currentTerm;
  stores.pause();
  stores.fire('c1', 'election');
  stores.step('c1', { type: 'peerExited', node: asNodeId('a'), incarnation: 1, term, fromStore: 'a1' });
  stores.pause();
  stores.fire('b1', 'election');
  stores.exchange(others);
  t.deepEqual(claimantsAfter(stores, 0, 'b1'), ['a1', 'b1']);
});

test('a leader that is elected again waits for its own service', (t) => {
  const stores = claimedByA();
  const service = serviceOf({ leaseMs: leases.a1, endedTerm: 1, stoppedTerm: 0 });
  stores.step('a1', { type: 'service', service });
  stores.fire('a1', 'election');
  stores.exchange(all);
  t.like(stores.state('a1'), { role: 'leader', currentTerm: 2 });
  t.deepEqual(claimantsAfter(stores, T, 'a1', all), ['a1']);
  stores.step('a1', { type: 'service', service: { ...service, stoppedTerm: 1 } });
  t.deepEqual(claimantsAfter(stores, 0, 'a1', all), ['a1', 'a1']);
});

test('a claim outlasts the removal of its claimant', (t) => {
  const stores = afterHang();
  stores.change('b1', others);
  stores.exchange(others);
  t.deepEqual(stores.outcomes, ['membersChanged']);
  t.deepEqual(claimantsAfter(stores, leases.a1 - 2, 'b1'), ['a1']);
  t.deepEqual(claimantsAfter(stores, 2, 'b1'), ['a1', 'b1']);
});

test('a membership change that meets an uncommitted claim is to be retried', (t) => {
  const stores = afterHang();
  claimantsAfter(stores, leases.a1 - 2, 'b1');
  stores.advance(2);
  stores.fire('b1', 'heartbeat');
  stores.change('b1', others);
  stores.exchange(others);
  stores.change('b1', others);
  stores.exchange(others);
  t.deepEqual(stores.outcomes, ['leaderUnconfirmed', 'membersChanged']);
});

test('a claim outlasts the compaction of its entry', (t) => {
  const stores = claimedByA();
  const { log, commitIndex } = stores.state('b1');
  const base = baseAt(log, commitIndex);
  stores.restartFrom('b1', { ...base, bytes: 1 });
  stores.step('b1', { type: 'service', service: serviceOf({ leaseMs: leases.b1 }) });
  t.deepEqual(stores.state('b1').log.entries, []);
  stores.pause();
  stores.fire('b1', 'election');
  stores.exchange(others);
  t.deepEqual(claimantsAfter(stores, leases.a1 - 2, 'b1'), ['a1']);
  t.deepEqual(claimantsAfter(stores, 2, 'b1'), ['a1', 'b1']);
});

test('a leader that may not claim removes the earlier claim after the same wait', (t) => {
  const stores = afterHang();
  stores.step('b1', { type: 'service', service: serviceOf({ leaseMs: null }) });
  claimantsAfter(stores, leases.a1 - 2, 'b1');
  t.like(stores.configuration('c1').claim, { id: 'a' });
  t.deepEqual(claimantsAfter(stores, 2, 'b1'), ['a1']);
  t.false('claim' in configurationInForce(stores.state('c1').log).configuration);
});
