/** A voter sends entries to a candidate that it keeps refusing for its stale log. */
import test from 'ava';
import { bytesIn, type Mail } from '../../../src/runtime/actor/mail.js';
import { pack, unpack } from '../../../src/runtime/actor/transport/packed.js';
import { parseMessage } from '../../../src/runtime/actor/transport/parse-message.js';
import { asTerm } from '../../../src/raft/brands.js';
import { maxBatchBytes } from '../../../src/raft/log.js';
import { isControlMessage, type PreVoteReply, type PreVoteRequest } from '../../../src/raft/messages.js';
import { candidate, followerOf, quietFollower, type TestNode } from '../harness.js';
import { at, command, commands, configurationEntry, members, R, T, type Setup } from '../setup.js';

const waitMs = 2 * T + R;
const behind = { term: 2, log: [1] };
const request = quietFollower(behind).fire('election').message('preVoteRequest', 'n2');

const voter = (setup: Setup = {}): TestNode =>
  quietFollower({ id: 'n2', term: 2, log: [1, 1, 2, 2, 2], ...setup });

/** Returns the voter's replies to a pre-vote request that arrives after `ms`. */
function ask(node: TestNode, ms: number, fields: Partial<PreVoteRequest> = {}): PreVoteReply[] {
  node.advance(ms);
  return node.receive({ ...request, ...fields }).all('preVoteReply');
}

function askTwice(node: TestNode, fields: Partial<PreVoteRequest> = {}): PreVoteReply[] {
  ask(node, 0, fields);
  return ask(node, waitMs, fields);
}

const refusal = voter({ rules: { voterSendsEntries: false } })
  .receive(request)
  .message('preVoteReply');
const missing = { base: at(1, 1), entries: commands([1, 2, 2], 2) };
const offer = { ...refusal, missing };

test('a voter sends one batch beside its refusal after a wait, and repeats it ever more rarely', (t) => {
  const node = voter();
  ask(node, 0);
  for (const waits of [1, 2, 3]) {
    t.deepEqual(ask(node, waits * waitMs - 1), [refusal]);
    t.deepEqual(ask(node, 1), [refusal, offer]);
  }
});

test('the next batch follows at once, but another candidate waits', (t) => {
  const node = voter();
  askTwice(node);
  t.deepEqual(ask(node, 0, { lastLog: at(2, 4) })[1]?.missing?.entries, [command(2, 5)]);
  t.is(node.peer('n3').asksPreVote({ lastLog: at(1, 1) }).sent.length, 1);
});

test('a leader restarts the wait', (t) => {
  const node = voter();
  ask(node, 0);
  node.peer('n3').appends({ term: 2 });
  node.fire('election');
  t.deepEqual(ask(node, waitMs), [refusal]);
});

test('a batch keeps to the byte limit', (t) => {
  const entries = [1, 2, 3].map((index) => command(1, index, 'x'.repeat(maxBatchBytes)));
  t.is(askTwice(voter({ entries }))[1]?.missing?.entries.length, 1);
});

const base = {
  position: at(1, 2),
  inForce: { position: at(0, 0), configuration: members(['n1', 'n2', 'n3']) },
};
for (const [name, setup, fields] of [
  ['without the rule', { rules: { voterSendsEntries: false } }, {}],
  ['in a staged round', {}, { isStaged: true }],
  ['to a conflicting log', {}, { lastLog: at(1, 3) }],
  ['that it has compacted', { base, entries: [], snapshot: { ...base, bytes: 1 } }, {}],
] as const) {
  test(`a voter sends no entries ${name}`, (t) => {
    t.deepEqual(askTwice(voter(setup), fields), [refusal]);
  });
}

test('a follower persists the entries once, acknowledges nothing, and campaigns with its new log', (t) => {
  const node = quietFollower(behind);
  node.fire('election');
  t.deepEqual(node.receive(offer).sent, []);
  t.deepEqual(node.receive(offer).effects, []);
  t.deepEqual([node.state.commitIndex, node.remainingMs('election')], [0, 0]);
  t.deepEqual(node.fire('election').message('preVoteRequest', 'n2').lastLog, at(2, 4));
});

test('a follower writes the sender’s term with the entries, and leaves a term that has begun to its winner', (t) => {
  const node = quietFollower(behind);
  node.fire('election');
  const { writes } = node.receive({ ...offer, term: asTerm(3) });
  t.like(writes, [{ hardState: { currentTerm: 3 }, truncateFrom: null, entries: missing.entries }]);
  t.true(node.remainingMs('election') > 0);
});

test('a configuration among the entries takes effect', (t) => {
  const configuration = members(['n1', 'n2'], ['n1', 'n2', 'n3']);
  const entries = [configurationEntry(1, 2, configuration)];
  const outcome = quietFollower(behind).receive({ ...offer, missing: { ...missing, entries } });
  t.like(outcome.event('configurationInForce'), { configuration });
});

const places = { n2: { address: 'host:1', store: 'another' } };
for (const [name, create] of Object.entries({
  'a candidate': () => candidate(behind),
  'a follower with a leader': () => followerOf('n3', behind),
  'a follower with a shorter log': () => quietFollower({ term: 2 }),
  'a follower with a longer log': () => quietFollower({ term: 2, log: [1, 1] }),
  'a follower with another last term': () => quietFollower({ term: 2, log: [2] }),
  'a follower that expects another store': () =>
    quietFollower({ term: 2, entries: [configurationEntry(1, 1, { ...members(['n1', 'n2']), places })] }),
  'a follower in a staged round': () => {
    const node = quietFollower(behind);
    node.step({ type: 'campaign', id: 2, requestId: 1 });
    return node;
  },
})) {
  test(`${name} ignores a voter’s entries`, (t) => {
    t.deepEqual(create().receive({ ...offer, fromStore: 'store' }).effects, []);
  });
}

test('the entries travel as bulk data, and the refusal does not', (t) => {
  t.deepEqual([refusal, offer].map(isControlMessage), [true, false]);
  t.is(bytesIn({ type: 'message', message: offer } as unknown as Mail), 15);
  t.deepEqual(unpack(pack({ message: offer, sentMs: 0 }), offer).message, offer);
});

test('a malformed batch is rejected', (t) => {
  const peers = new Set(['n2']);
  t.deepEqual(parseMessage(offer, peers), { message: offer });
  const lists = [null, [], [null], [command(1, 3)], [command(3, 2)], commands([2, 1], 2)];
  for (const wrong of [null, { ...missing, base: 1 }, ...lists.map((entries) => ({ ...missing, entries }))])
    t.like(parseMessage({ ...offer, missing: wrong }, peers), { reason: 'malformed' });
});
