/** Leadership transfer (dissertation §3.10): the old leader, the transfer target and the voters. */
import test from 'ava';
import { asNodeId, asTerm } from '../../src/raft/brands.js';
import type { AppendEntries } from '../../src/raft/messages.js';
import {
  candidate,
  exchange,
  follower,
  followerOf,
  leader,
  quietFollower,
  type TestNode,
} from './harness.js';
import type { Outcome } from './outcome.js';
import { at, h, slot, T, type Setup } from './setup.js';

const token = { leaderId: asNodeId('n1'), term: asTerm(1), counter: 7 };

/** n1 leads the others in term 1, and all of them have its log. */
function cluster(setup: Setup = {}): [TestNode, ...TestNode[]] {
  const n1 = follower(setup);
  const others = n1.otherVoters().map((id) => follower({ ...setup, id }));
  const all: [TestNode, ...TestNode[]] = [n1, ...others];
  exchange(all, n1.fire('election').sent);
  beat(all);
  return all;
}

/** Sends a heartbeat from the first node and delivers all resulting messages. */
function beat(all: readonly [TestNode, ...TestNode[]]): Outcome {
  const outcome = all[0].fire('heartbeat');
  for (const node of all.slice(1)) node.advance(all[0].nowMs - node.nowMs);
  exchange(all, outcome.sent);
  return outcome;
}

/** The peer acknowledges the latest entries sent to it. */
function acknowledge(node: TestNode, from: string): Outcome {
  const sent = node.effects
    .flatMap((effect) => (effect.type === 'send' ? [effect.message] : []))
    .findLast((message): message is AppendEntries => {
      return message.type === 'appendEntries' && message.to === from && message.entries.length > 0;
    });
  if (sent === undefined) throw new Error(`${from} was sent nothing`);
  return node.peer(from).repliesToAppend(sent);
}

// The leader.

test('§3.10 a leader of 3 with a fully replicated log transfers leadership in the same step as the request', (t) => {
  const [n1] = cluster();
  const outcome = n1.transfer('n3');
  t.like(outcome.message('timeoutNow'), { to: 'n3', term: 1 });
  t.like(outcome.sent, [{ type: 'appendEntries', to: 'n3' }, { type: 'timeoutNow' }]);
  t.like(outcome.event('steppedDown'), { from: 'leader', reason: 'handedOver' });
  t.deepEqual(outcome.replies, [{ type: 'handedOver', to: asNodeId('n3'), term: asTerm(1) }]);
  t.is(n1.state.role, 'follower');
  t.is(n1.state.currentTerm, asTerm(1));
  t.deepEqual(n1.propose('x').replies, [{ type: 'notLeader', leaderId: null }]);
});

test('§3.10 a leader that has transferred leadership holds no lease, and votes for the next candidate', (t) => {
  const [n1] = cluster();
  n1.transfer('n3');
  t.true(n1.peer('n2').asksPreVote().message('preVoteReply').granted);
  t.true(n1.peer('n2').asksVote().message('voteReply').granted);
});

test('§3.10 a leader transfers leadership only when its log is committed and fully replicated to the target', (t) => {
  for (const [first, last] of [
    ['n2', 'n3'],
    ['n3', 'n2'],
  ] as const) {
    const node = leader({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'] });
    t.false(node.transfer('n2').has('handedOver'));
    t.false(acknowledge(node, first).has('handedOver'));
    t.true(acknowledge(node, last).has('handedOver'));
  }
});

test('§3.10 proposals during a transfer are held unreplicated, and then redirected to the next leader', (t) => {
  const node = leader();
  node.transfer('n2');
  const proposed = node.propose('x', 5);
  t.deepEqual([proposed.sent, proposed.writes, proposed.replies], [[], [], []]);
  const handed = acknowledge(node, 'n2');
  t.true(handed.has('handedOver'));
  t.deepEqual(handed.replies, [
    { type: 'handedOver', to: asNodeId('n2'), term: asTerm(1) },
    { type: 'notLeader', leaderId: null },
  ]);
  t.is(node.state.log.entries.length, 1);
});

test('§3.10 if the target has not caught up within T, the leader aborts the transfer and appends the held proposals', (t) => {
  const node = leader();
  acknowledge(node, 'n3');
  node.transfer('n2', 4);
  node.propose('x', 5);
  const begunMs = node.runningMs;
  let outcome = node.fire('heartbeat');
  for (; node.runningMs < begunMs + T; outcome = node.fire('heartbeat')) {
    t.false(outcome.has('transferFailed'));
    // A quorum keeps replying to the leader.
    for (const message of outcome.all('appendEntries')) {
      if (message.to === 'n3') node.peer('n3').repliesToAppend(message);
    }
  }
  t.true(node.runningMs < begunMs + T + h);
  t.like(outcome.event('transferFailed'), { to: 'n2' });
  t.deepEqual(outcome.replies, [{ type: 'transferFailed', reason: 'notCaughtUp' }]);
  t.is(node.state.role, 'leader');
  t.is(node.state.log.entries.length, 2);
  t.like(acknowledge(node, 'n3').replies, [{ type: 'committed', index: 2 }]);
});

test('§3.10 a limited number of proposals is held during a transfer, and the rest must be retried', (t) => {
  const many = leader();
  many.transfer('n2');
  for (let count = 0; count < 1024; count += 1) t.deepEqual(many.propose('x').replies, []);
  t.deepEqual(many.propose('x').replies, [{ type: 'leaderUnconfirmed' }]);

  const long = leader();
  long.transfer('n2');
  t.deepEqual(long.propose('x'.repeat(600_000)).replies, []);
  t.deepEqual(long.propose('x'.repeat(600_000)).replies, [{ type: 'leaderUnconfirmed' }]);
});

test('§3.10 a leader deposed during a transfer tells all waiting callers that it is no longer leader', (t) => {
  const node = leader();
  node.transfer('n2', 4);
  node.propose('x', 5);
  const outcome = node.peer('n3').appends({ term: 2 });
  const notLeader = { type: 'notLeader', leaderId: asNodeId('n3') } as const;
  t.deepEqual(outcome.replies, [notLeader, notLeader]);
  t.false(outcome.has('handedOver'));

  const failing = leader();
  failing.transfer('n2', 4);
  t.deepEqual(failing.storeFails().replies, [{ type: 'notLeader', leaderId: null }]);
  t.deepEqual(failing.transfer('n2').replies, [{ type: 'storeFailed' }]);
});

test('§3.10 an impossible transfer is refused, and the leader stays', (t) => {
  t.deepEqual(followerOf('n2').transfer().replies, [{ type: 'notLeader', leaderId: asNodeId('n2') }]);
  const node = leader({ learners: ['n4'] });
  for (const to of ['n1', 'n4', 'n9']) {
    t.deepEqual(node.transfer(to).replies, [{ type: 'transferFailed', reason: 'noSuchVoter' }]);
  }
  node.transfer('n2');
  t.deepEqual(node.transfer('n3').replies, [{ type: 'transferFailed', reason: 'inProgress' }]);
  t.deepEqual(leader({ voters: ['n1'] }).transfer().replies, [
    { type: 'transferFailed', reason: 'noSuchVoter' },
  ]);
  t.is(node.state.role, 'leader');
});

test('§3.10 without an explicit target, the responsive peer with the longest log takes over', (t) => {
  const node = leader({ voters: ['n1', 'n2', 'n3', 'n4'] });
  acknowledge(node, 'n3');
  acknowledge(node, 'n4');
  t.like(node.transfer().message('timeoutNow'), { to: 'n3' });
});

// The transfer target.

test('§3.10 a transfer target campaigns immediately, despite its lease and without a pre-vote', (t) => {
  const node = followerOf('n1', { id: 'n2' });
  const outcome = node.peer('n1').handsOver();
  t.like(outcome.event('takingOver'), { leaderId: 'n1', term: 1 });
  t.deepEqual(
    outcome.sent.map((message) => [message.type, message.to, message.term]),
    [
      ['voteRequest', 'n1', asTerm(2)],
      ['voteRequest', 'n3', asTerm(2)],
    ],
  );
  t.deepEqual(outcome.message('voteRequest', 'n3').token, token);
  t.is(node.state.role, 'candidate');
});

test('§3.10 a transfer target holds proposals until elected, then writes and sends them together with its first entry', (t) => {
  const node = followerOf('n1', { id: 'n2' });
  node.peer('n1').handsOver();
  t.deepEqual(node.propose('x', 5).effects, []);
  const elected = node.peer('n3').repliesToVote();
  t.deepEqual(
    elected.writes.map(({ entries }) => entries.length),
    [2],
  );
  t.deepEqual(
    elected.all('appendEntries').map(({ to, entries }) => [to, entries.length]),
    [
      ['n1', 2],
      ['n3', 2],
    ],
  );
  t.deepEqual(elected.replies, []);
  t.like(acknowledge(node, 'n3').replies, [{ type: 'committed', index: 2 }]);
});

test('a candidate rejects its held proposals when another leader wins, and holds none if its campaign is unbounded', (t) => {
  const node = candidate();
  node.propose('x');
  t.deepEqual(node.peer('n3').appends({ term: 2 }).replies, [
    { type: 'notLeader', leaderId: asNodeId('n3') },
  ]);
  t.deepEqual(node.propose('x').replies, [{ type: 'notLeader', leaderId: asNodeId('n3') }]);

  const steady = candidate({ rules: { stepDownOnVoteTimeout: false } });
  t.deepEqual(steady.propose('x').replies, [{ type: 'notLeader', leaderId: null }]);
});

test('pitfall 20: §3.10 a late or duplicate transfer request, or one from a non-leader, changes nothing', (t) => {
  const refuses = (node: TestNode, act: () => Outcome): void => {
    const before = node.snapshot();
    t.deepEqual(
      act().events.map(({ type }) => type),
      ['messageRefused'],
    );
    t.deepEqual(node.snapshot(), before);
  };
  const node = followerOf('n1', { id: 'n2', term: 3 });
  refuses(node, () => node.peer('n3').handsOver());
  refuses(node, () => node.peer('n1', 2).handsOver());
  refuses(node, () => node.peer('n1').handsOver(2));
  refuses(node, () => node.peer('n1').handsOver(4));
  node.peer('n1').handsOver();
  t.deepEqual(node.peer('n1').handsOver(3).effects, [], 'a repeated request is no fault');
  refuses(node, () => node.peer('n1').handsOver(4));

  const alone = quietFollower({ id: 'n2', term: 3 });
  refuses(alone, () => alone.peer('n1').handsOver());
  const learner = followerOf('n1', { id: 'n4', learners: ['n4'] });
  refuses(learner, () => learner.peer('n1').handsOver());
});

test('§3.10 a transfer token is valid for one round: the next starts with a pre-vote, or requests votes without the token', (t) => {
  for (const rules of [{}, { stepDownOnVoteTimeout: false }]) {
    const node = followerOf('n1', { id: 'n2', rules });
    node.peer('n1').handsOver();
    node.fire('vote');
    const next = node.state.role === 'candidate' ? node.fire('vote') : node.fire('election');
    t.deepEqual(
      next.sent.map((message) => (message.type === 'voteRequest' ? message.token : message.type)),
      node.state.role === 'candidate' ? [null, null] : ['preVoteRequest', 'preVoteRequest'],
    );
  }
});

test('§3.10 one rejection does not end the round, because the other voters may still reply', (t) => {
  const node = followerOf('n1', { id: 'n2', voters: ['n1', 'n2', 'n3', 'n4', 'n5'] });
  node.peer('n1').handsOver();
  t.deepEqual(node.peer('n3').repliesToVote({ reason: 'leaseLive' }).timers, []);
  node.peer('n4').repliesToVote();
  t.true(node.peer('n1').repliesToVote().has('elected'));
});

// The voters.

test('§3.10 a vote request with a transfer token bypasses the old follower lease and the restart wait', (t) => {
  for (const voter of [followerOf('n1', { id: 'n3' }), follower({ id: 'n3', term: 1 })]) {
    t.is(voter.peer('n2').asksVote().message('voteReply').reason, 'leaseLive');
    const request = { term: 2, token, lastLog: at(1, 1) };
    t.true(voter.peer('n2').asksVote(request).message('voteReply').granted);
    // A duplicate of the request gets the same reply.
    t.true(voter.peer('n2').asksVote(request).message('voteReply').granted);
  }
});

test('§3.10 a stale token does not bypass a lease granted in a later term', (t) => {
  const voter = followerOf('n4', { id: 'n3', term: 2 });
  const before = voter.snapshot();
  const reply = voter.peer('n2').asksVote({ term: 3, token }).message('voteReply');
  t.is(reply.reason, 'leaseLive');
  t.deepEqual(voter.snapshot(), before);

  const next = leader({ id: 'n3', term: 1 });
  t.is(next.peer('n2').asksVote({ term: 3, token }).message('voteReply').reason, 'leaderActive');
  t.is(next.state.role, 'leader');
});

test('§3.10 a leader of an earlier term yields to a transfer token', (t) => {
  const old = leader({ id: 'n3' });
  t.true(
    old
      .peer('n2')
      .asksVote({ term: 6, token: { ...token, term: asTerm(5) }, lastLog: at(5, 2) })
      .message('voteReply').granted,
  );
});

test('§5.4.1 a token bypasses neither the up-to-date log check nor the limit of one vote per term', (t) => {
  const voter = followerOf('n1', { id: 'n3', voters: ['n1', 'n2', 'n3', 'n4'], log: [1, 1] });
  const reasonFor = (id: string, lastLog = at(1, 2)): unknown =>
    voter.peer(id).asksVote({ term: 2, token, lastLog }).message('voteReply').reason;
  t.is(reasonFor('n2', at(1, 1)), 'staleLog');
  t.is(reasonFor('n4'), null);
  t.is(reasonFor('n2'), 'votedForAnother');
});

// All together.

test('§3.10 three nodes change their leader without any time passing', (t) => {
  const all = cluster();
  const [n1, n2, n3] = all;
  exchange(all, n1.propose('x').sent);
  exchange(all, n1.transfer('n3').sent);
  t.is(n3?.state.role, 'leader');
  t.deepEqual(
    all.map(({ state }) => [state.leaderId, state.currentTerm]),
    all.map(() => [asNodeId('n3'), asTerm(2)]),
  );
  t.is(n3?.state.leadership?.ready, true);
  t.is(n2?.state.role, 'follower');
});

test('§3.10 if the transfer request is lost, the first successor campaigns after the usual timeout T', (t) => {
  const all = cluster();
  const [n1, n2] = all;
  n1.transfer('n3');
  t.true(n1.remainingMs('election') >= T);
  t.is(n2?.remainingMs('election'), T + slot / 8);
});

// Priorities.

test('the successors that are up to date are ranked by priority', (t) => {
  const options = { priorities: { n4: 2, n3: 1 } };
  const node = leader({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'], options });
  const ranks = (): unknown =>
    node.state.leadership?.peers.map((peer) => (peer.successorWaitMs ?? Number.NaN) / slot);
  for (const id of ['n2', 'n3', 'n4']) acknowledge(node, id);
  node.fire('heartbeat');
  t.deepEqual(ranks(), [2, 1, 0, 3]);

  const behind = leader({ options: { ...options, maxAppendEntries: 1 }, voters: ['n1', 'n2', 'n3', 'n4'] });
  for (const id of ['n2', 'n3', 'n4']) acknowledge(behind, id);
  for (const value of ['x', 'y']) {
    behind.propose(value);
    for (const id of ['n2', 'n3']) acknowledge(behind, id);
  }
  t.like(behind.transfer().event('transferBegun'), { to: 'n3' });
});

test('pitfall 19: priority never causes a vote to be rejected', (t) => {
  const voter = quietFollower({ options: { priorities: { n1: 2, n3: 1 } } });
  t.true(voter.peer('n2').asksVote().message('voteReply').granted);
});

test('a leader transfers leadership to a higher-priority voter that has been up to date for 10 T', (t) => {
  const all = cluster({ options: { priorities: { n1: 1, n2: 1, n3: 2 } } });
  const [n1, , n3] = all;
  const sinceMs = n1.nowMs;
  let last = beat(all);
  while (n1.state.role === 'leader') last = beat(all);
  t.like(last.event('transferBegun'), { to: 'n3', reason: 'priority' });
  t.is(n1.nowMs - sinceMs, 10 * T);
  t.is(n3?.state.role, 'leader');
  // The new leader has the highest priority.
  all.reverse();
  const [next] = all;
  for (let count = 0; count < (12 * T) / h; count += 1) beat(all);
  t.is(next.state.role, 'leader');
});

test('a leader does not transfer leadership to a higher-priority voter that is intermittently unreachable', (t) => {
  const node = leader({ options: { priorities: { n3: 1 } } });
  acknowledge(node, 'n2');
  acknowledge(node, 'n3');
  for (let beats = 1; beats < (25 * T) / h; beats += 1) {
    const { sent } = node.fire('heartbeat');
    // The voter is silent for 2 T out of every 8 T.
    const isSilent = (beats * h) % (8 * T) < 2 * T;
    for (const message of sent) {
      if (message.type === 'appendEntries' && (message.to === 'n2' || !isSilent)) {
        node.peer(message.to).repliesToAppend(message);
      }
    }
    t.is(node.state.transfer, null);
  }
});

test('regression: TimeoutNow is repeated with doubling waits, for about T or until the next term', (t) => {
  const [n1] = cluster();
  const request = n1.transfer('n3').message('timeoutNow');
  const waitsMs = [];
  while (n1.state.timers.resend.armed && waitsMs.length < 20) {
    waitsMs.push(n1.remainingMs('resend'));
    t.deepEqual(n1.fire('resend').sent, [request]);
  }
  t.deepEqual(waitsMs, [2, 4, 8, 16, 32, 64, 128]);

  const [answered] = cluster();
  answered.transfer('n3');
  answered.peer('n3').asksVote();
  t.false(answered.state.timers.resend.armed);
});
