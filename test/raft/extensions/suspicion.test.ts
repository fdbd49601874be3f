/** What starts a campaign: startup, an election timeout, and a notice that the leader's thread has exited. */
import test from 'ava';
import { asTerm } from '../../../src/raft/brands.js';
import { candidate, follower, followerOf, leader, quietFollower } from '../harness.js';
import { extremesOf, isNear, isWithin } from '../ranges.js';
import { at, command, configurationEntry, members, r, R, T, type Setup } from '../setup.js';

const sole: Setup = { voters: ['n1'] };

// Start.

test('start: a node restores its stored state and becomes a follower with no leader and one timer', (t) => {
  const node = follower({ term: 4, votedFor: 'n2', log: [1, 4] });
  const { role, currentTerm, votedFor, leaderId, commitIndex } = node.state;
  t.deepEqual([role, currentTerm, votedFor, leaderId], ['follower', asTerm(4), node.peer('n2').id, null]);
  t.is(node.state.log.entries.length, 2);
  t.is(commitIndex, at(0, 0).index);
  t.deepEqual(node.armed(), ['election']);
  t.like(node.started.event('started'), { term: 4, lastLog: at(4, 2), restartWaitMs: T });
  t.deepEqual(node.started.writes, []);
});

test('start: the first timeout of a brand-new node is drawn from U(0, R), of any other from [T, T+R], by its seed', (t) => {
  for (const [setup, from] of [
    [{ rules: { rankedSuccessors: false } }, 0],
    [{ term: 1 }, T],
    [{ log: [1] }, T],
    [{ rules: { promptStart: false } }, T],
  ] as const) {
    const [least, most] = extremesOf((seed) => follower({ ...setup, seed }).remainingMs('election'));
    t.true(isWithin(from, from + 0.02 * R, least), `least ${least}`);
    t.true(isWithin(from + 0.98 * R, from + R, most), `most ${most}`);
  }
});

test('start: a sole voter is leader at once, its vote written before its entry', (t) => {
  const node = follower(sole);
  t.is(node.state.role, 'leader');
  t.deepEqual(
    node.started.writes.map(({ hardState, entries }) => [hardState?.currentTerm ?? null, entries.length]),
    [
      [asTerm(1), 0],
      [null, 1],
    ],
  );
  for (const type of ['elected', 'established', 'ready', 'committed'] as const)
    t.true(node.started.has(type));
});

test('start: a sole voter restarted with a term skips the restart wait and campaigns immediately', (t) => {
  const node = follower({ ...sole, term: 6, log: [6], learners: ['n2'] });
  t.is(node.state.role, 'leader');
  t.is(node.state.currentTerm, asTerm(7));
  t.is(node.started.event('started').restartWaitMs, 0);
});

test('start: the only voter in one half of a joint configuration is not a sole voter', (t) => {
  t.is(follower({ ...sole, oldVoters: ['n1', 'n2'] }).state.role, 'follower');
});

test('start: a learner, a removed node and one without a configuration arm no timer', (t) => {
  for (const setup of [
    { voters: ['n2'], learners: ['n1'] },
    { voters: ['n2'], learners: ['n1'], term: 3 },
    { voters: null },
    {
      base: { position: at(1, 1), inForce: { position: at(1, 1), configuration: members(['n2', 'n3']) } },
      term: 1,
    },
  ]) {
    const node = follower(setup);
    t.deepEqual(node.armed(), []);
    t.is(node.state.role, 'follower');
  }
});

test('§4.1 start: the configuration in the log overrules the one it was booted with', (t) => {
  const node = quietFollower({ entries: [configurationEntry(1, 1, members(['n1', 'n7', 'n8']))], term: 1 });
  t.deepEqual(
    node
      .fire('election')
      .all('preVoteRequest')
      .map(({ to }) => String(to)),
    ['n7', 'n8'],
  );
});

// Election timeout.

test('§5.2 a follower whose election timer expires suspects the leader and reports the time since its last contact', (t) => {
  const node = followerOf('n2');
  const { deadlineMs, clock } = node.timer('election');
  const heardMs = node.runningMs;
  const outcome = node.fire('election');
  const suspected = outcome.event('suspected');
  t.like(suspected, { leaderId: 'n2', term: 1, silentMs: node.runningMs - heardMs });
  t.true(isNear(suspected.timeoutMs, node.runningMs - heardMs));
  t.is(clock, 'now');
  t.is(node.nowMs, deadlineMs);
  t.is(node.state.leaderId, null);
  t.is(node.state.role, 'follower');
});

test('a node that knows no leader campaigns without suspecting one', (t) => {
  t.false(follower().fire('election').has('suspected'));
});

test('pitfall 1: an AppendEntries of the leader that still waits in the mailbox is contact: the timer is re-armed from its arrival', (t) => {
  const node = followerOf('n2');
  node.advance(node.remainingMs('election') - 5);
  const waiting = node.time;
  const { generation } = node.timer('election');
  const outcome = node.fire('election', waiting);
  t.false(outcome.has('suspected'));
  t.deepEqual(outcome.timers, ['+election']);
  t.true(isWithin(T - 5, T + R - 5, node.remainingMs('election')));
  t.true(node.timer('election').generation > generation);
  t.is(node.state.leaderId, node.peer('n2').id);
  node.advance(T - 6, 0);
  t.is(
    node.peer('n3').asksPreVote().message('preVoteReply').reason,
    'leaseLive',
    'the promise runs from there too',
  );
});

test('pitfall 1: the follower still times out if the queued heartbeat predates its last contact or has itself expired', (t) => {
  // With a fresh random timeout, some of these seeds would not have timed out yet.
  for (let seed = 0; seed < 20; seed += 1) {
    const node = followerOf('n2', { seed });
    const heard = node.time;
    t.true(node.fire('election', heard).has('suspected'), `seed ${seed}`);
  }
  const other = followerOf('n2');
  other.advance(1);
  const waiting = other.time;
  other.advance(T + R);
  t.false(other.expire('election', other.timer('election').generation, waiting).has('suspected'));
  t.true(other.remainingMs('election') <= 0, 'counted from then on, and due at once');
  t.true(other.fire('election', waiting).has('suspected'));
});

test('pitfall 1: a node without a leader ignores queued contact', (t) => {
  const node = quietFollower({ term: 1 });
  node.advance(T + R);
  t.true(node.fire('election', node.time).has('roundOpened'));
});

test('a heartbeat found in the mailbox at the timeout is reported as a near miss of the full timeout', (t) => {
  const node = followerOf('n2');
  const heardMs = node.runningMs;
  node.advance(node.remainingMs('election') - 5);
  const waiting = node.time;
  const nearMiss = node.fire('election', waiting).event('heartbeatNearMiss');
  t.like(nearMiss, { leaderId: 'n2', term: 1, gapMs: waiting.runningMs - heardMs });
  t.false(node.peer('n2').appends({}, waiting).has('heartbeatNearMiss'), 'and reported once');
});

test('pitfall 1: after a stall, a node must run for the grace period before it suspects the leader', (t) => {
  const node = followerOf('n2', { options: { stallGraceMs: 75 } });
  const { delayMs } = node.state.timers.election;
  node.advance(10 * T, 1);
  const woken = node.fire('election');
  t.false(woken.has('suspected'));
  t.deepEqual(woken.timers, ['+election']);
  t.is(node.timer('election').clock, 'running');
  t.true(isNear(node.remainingMs('election'), 74));
  node.advance(5 * T, 70);
  t.true(isNear(node.remainingMs('election'), 4), 'and no more counts of the next standstill');
  const suspected = node.fire('election').event('suspected');
  t.true(isNear(suspected.silentMs, 75));
  t.true(
    isNear(suspected.sharedSilentMs, 15 * T + 4),
    'on the other clock the leader has been silent all along',
  );
  t.is(suspected.timeoutMs, delayMs);
});

test('pitfall 1: a stalled node keeps its leader if a heartbeat arrives in the grace period or is queued in its mailbox', (t) => {
  const node = followerOf('n2');
  node.advance(10 * T, 1);
  node.fire('election');
  node.advance(10);
  node.peer('n2').appends();
  t.is(node.timer('election').clock, 'now');
  t.true(isWithin(T, T + R, node.remainingMs('election')));

  const other = followerOf('n2');
  other.advance(10 * T, 1);
  other.fire('election');
  other.advance(70);
  const waiting = other.time;
  other.advance(10 * T, 4);
  t.false(other.fire('election', waiting).has('suspected'));
  t.false(
    other.fire('election', waiting).has('suspected'),
    'that was the last word, and it stood still since',
  );
  t.is(other.timer('election').clock, 'running');
  t.true(other.fire('election', waiting).has('suspected'));
});

test('the grace period never exceeds the timeout, and does not delay a node that never stalled', (t) => {
  for (const stallGraceMs of [0, 75, T, 10 * T]) {
    const node = followerOf('n2', { options: { stallGraceMs } });
    t.true(node.fire('election').has('suspected'), `${stallGraceMs}`);
    const stalled = followerOf('n2', { options: { stallGraceMs } });
    const { delayMs } = stalled.state.timers.election;
    stalled.advance(10 * T, 0);
    t.is(stalled.fire('election').has('suspected'), stallGraceMs === 0);
    if (stallGraceMs > 0) t.true(isNear(stalled.remainingMs('election'), Math.min(delayMs, stallGraceMs)));
  }
});

test('a node that receives the leader’s exit notice skips the grace period', (t) => {
  const node = followerOf('n2');
  node.advance(1, 0);
  node.exitOf('n2', { term: 1 });
  t.true(node.fire('election').has('roundOpened'));
});

test('an election timer that fires before the lease expires is re-armed for the remainder, and no campaign starts', (t) => {
  // This happens if the running clock is slightly ahead, or if a backoff timer was armed before the contact.
  const node = followerOf('n2');
  const { generation } = node.timer('election');
  node.advance(1, T + R);
  const outcome = node.expire('election', generation);
  t.deepEqual(outcome.sent, []);
  t.deepEqual(outcome.timers, ['+election']);
  t.true(isNear(node.remainingMs('election'), T - 1));
  t.is(node.state.leaderId, node.peer('n2').id);
});

test('the expiry of a superseded or cleared timer is ignored', (t) => {
  const node = followerOf('n2');
  const { generation } = node.timer('election');
  node.peer('n2').appends();
  node.advance(T + R);
  for (const stale of [generation, generation - 1, generation + 7]) {
    t.deepEqual(node.expire('election', stale).effects, []);
  }
  for (const timer of ['preVote', 'vote', 'heartbeat', 'quorumCheck'] as const) {
    t.deepEqual(node.expire(timer, node.state.timers[timer].generation).effects, []);
  }
});

test('pitfall 13: each arming of the election timer draws one new real-valued timeout', (t) => {
  const node = followerOf('n2');
  const draws = new Set(
    Array.from({ length: 50 }, () => {
      node.peer('n2').appends();
      return node.remainingMs('election');
    }),
  );
  t.is(draws.size, 50);
  t.true([...draws].every((draw) => isWithin(T, T + R, draw)));
  t.true([...draws].some((draw) => !Number.isInteger(draw * 16)));
});

// Exit notice.

test('exit notice of the current leader: the lease ends, and a pre-vote starts after U(0, r), not before', (t) => {
  const [least, most] = extremesOf((seed) => {
    const node = followerOf('n2', { seed });
    const outcome = node.exitOf('n2', { term: 1 });
    if (outcome.event('exitNoticed').leaderId !== 'n2' || outcome.sent.length > 0)
      throw new Error('too early');
    return node.remainingMs('election');
  });
  t.true(isWithin(0, 0.02 * r, least));
  t.true(isWithin(0.98 * r, r, most));
  const node = followerOf('n2');
  node.exitOf('n2', { term: 1 });
  t.is(node.state.leaderId, null);
  t.is(node.peer('n3').asksPreVote().message('preVoteReply').reason, null);
  t.like(node.fire('election').event('roundOpened'), { phase: 'preVote', term: 2 });
});

test('exit notice of another node, incarnation or term, or without a leader, is ignored', (t) => {
  for (const [node, term, incarnation] of [
    ['n3', 1, 1],
    ['n2', 2, 1],
    ['n2', 0, 1],
    ['n2', 1, 2],
  ] as const) {
    t.deepEqual(followerOf('n2').exitOf(node, { term, incarnation }).effects, []);
  }
  t.deepEqual(follower({ term: 1 }).exitOf('n2', { term: 1 }).effects, []);
  t.deepEqual(candidate().exitOf('n2', { term: 1 }).effects, []);
  t.deepEqual(leader().exitOf('n1', { term: 1 }).effects, []);
  const noticed = followerOf('n2');
  noticed.exitOf('n2', { term: 1 });
  t.deepEqual(noticed.exitOf('n2', { term: 1 }).effects, [], 'a second one too');
});

test('rule exitNotice off: a notice is ignored', (t) => {
  t.deepEqual(followerOf('n2', { rules: { exitNotice: false } }).exitOf('n2', { term: 1 }).effects, []);
});

test('exit notice: the dead leader’s earlier messages are applied, but refresh neither contact, timer nor lease', (t) => {
  const node = followerOf('n2');
  node.exitOf('n2', { term: 1 });
  const { contact } = node.state;
  node.advance(0.01);
  const outcome = node.peer('n2').appends({ entries: [command(1, 1)], commit: 1 });
  t.true(outcome.message('appendEntriesReply').success);
  t.is(node.state.commitIndex, at(1, 1).index);
  t.deepEqual(outcome.timers, []);
  t.is(node.state.contact, contact);
  t.is(node.state.leaderId, null);
  t.is(node.peer('n3').asksPreVote().message('preVoteReply').reason, null);
});

test('exit notice: the same node is followed again as leader of a later term in its next incarnation', (t) => {
  const node = followerOf('n2');
  node.exitOf('n2', { term: 1 });
  const outcome = node.peer('n2', 2).appends({ term: 2 });
  t.like(outcome.event('leaderKnown'), { leaderId: 'n2', term: 2 });
  t.is(node.peer('n3').asksPreVote().message('preVoteReply').reason, 'leaseLive');
  t.true(node.exitOf('n2', { term: 2, incarnation: 2 }).has('exitNoticed'));
});

const exitToken = { leaderId: 'n2', term: 1, counter: 0 };

test('exit notice: the first successor requests votes with a token, which releases voters without a notice', (t) => {
  const node = followerOf('n2');
  node.peer('n2').appends({ rank: 0 });
  const requests = node.exitOf('n2', { term: 1 }).sent;
  t.is(requests.length, 2);
  for (const request of requests) t.like(request, { type: 'voteRequest', term: 2, token: exitToken });
});

for (const reason of ['leaseLive', 'leaderActive'] as const)
  test(`exit notice: a later successor whose pre-vote is refused with ${reason} campaigns with a token`, (t) => {
    const node = followerOf('n2');
    node.exitOf('n2', { term: 1 });
    node.fire('election');
    const outcome = node.peer('n3').repliesToPreVote({ reason });
    t.like(outcome.event('roundLost'), { phase: 'preVote', retryInMs: 0 });
    t.like(outcome.sent[0], { type: 'voteRequest', term: 2, token: exitToken });
  });

test('exit notice: a pre-vote that is lost to a stale log is retried without a new term', (t) => {
  const node = followerOf('n2');
  node.exitOf('n2', { term: 1 });
  node.fire('election');
  for (const peer of ['n2', 'n3']) node.peer(peer).repliesToPreVote({ reason: 'staleLog' });
  t.like(node.state, { currentTerm: 1 });
  t.true(isWithin(0, r, node.remainingMs('election')));
});

test('without an exit notice, a pre-vote that is lost to leases starts no vote', (t) => {
  const node = followerOf('n2');
  node.fire('election');
  t.deepEqual(node.peer('n3').repliesToPreVote({ reason: 'leaseLive' }).sent, []);
  t.like(node.state, { currentTerm: 1 });
});

test('exit notice: a learner forgets the leader and arms nothing', (t) => {
  const node = followerOf('n2', { voters: ['n2', 'n3'], learners: ['n1'] });
  const outcome = node.exitOf('n2', { term: 1 });
  t.true(outcome.has('exitNoticed'));
  t.deepEqual(outcome.timers, []);
  t.is(node.state.leaderId, null);
});
