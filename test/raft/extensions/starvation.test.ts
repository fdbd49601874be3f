/** What a starved node leaves out and waits for, beside a node with enough CPU time. */
import test from 'ava';
import { maxBatchBytes } from '../../../src/raft/log.js';
import { stepWhileWriting } from '../../../src/raft/step.js';
import { followerOf, leader, type TestNode } from '../harness.js';
import { Outcome } from '../outcome.js';
import { h, serviceOf, T, type Setup } from '../setup.js';

/** A ready leader of three, whose followers have answered everything. */
function settled(isStarved: boolean, setup: Setup = {}): TestNode {
  const node = leader({ isReplica: true, ...setup });
  node.state.isStarved = isStarved;
  answer(node, new Outcome(node.effects));
  return node;
}

function answer(node: TestNode, outcome: Outcome): Outcome[] {
  return outcome.all('appendEntries').map((request) => node.peer(request.to).repliesToAppend(request));
}

const batchesOf = (outcomes: readonly Outcome[]): number[] =>
  outcomes.flatMap(({ writes }) => writes.map(({ entries }) => entries.length));

for (const [isStarved, before, after] of [
  [true, [1], [2]],
  [false, [1, 1, 1], []],
] as const)
  test(`a ${isStarved ? 'starved' : 'healthy'} leader writes three proposals in batches of ${[...before, ...after].join(', ')}`, (t) => {
    const node = settled(isStarved);
    const proposed = [1, 2, 3].map((value) => node.propose(value, value));
    t.deepEqual(batchesOf(proposed), before);
    t.deepEqual(batchesOf(answer(node, proposed[0] as Outcome)), after);
  });

test('a starved leader delays no proposal of a caller that awaits each reply', (t) => {
  const node = settled(true);
  for (const value of [1, 2, 3]) {
    const proposed = node.propose(value);
    t.deepEqual(batchesOf([proposed]), [1]);
    answer(node, proposed);
  }
});

for (const [cause, end] of [
  ['the batch is full', (node) => node.proposeAll(Array.from({ length: 63 }, () => 0))],
  ['the batch is large', (node) => node.propose('x'.repeat(maxBatchBytes))],
  ['a transfer is requested', (node) => node.transfer()],
  [
    'the starvation ends',
    (node) => {
      node.state.isStarved = false;
      return node.propose('later');
    },
  ],
] satisfies [string, (node: TestNode) => Outcome][])
  test(`a starved leader appends a collected proposal first when ${cause}`, (t) => {
    const node = settled(true);
    node.propose('in progress');
    node.propose('collected');
    t.like(end(node).writes[0]?.entries[0]?.payload, { json: '"collected"' });
  });

test('a starved leader that is deposed refuses its collected proposals, so that they move on', (t) => {
  const node = settled(true);
  node.propose('in progress', 1);
  node.propose('collected', 2);
  const { replies } = node.peer('n2').appends({ term: node.state.currentTerm + 1 });
  t.deepEqual(
    replies.map(({ type }) => type),
    ['outcomeUnknown', 'notLeader'],
  );
});

/** Returns which of the next rounds send n2 a heartbeat, as 1 or 0. `between` runs after each round. */
function rounds(node: TestNode, count: number, between: (round: Outcome) => void): number[] {
  return Array.from({ length: count }, () => {
    const round = node.fire('heartbeat');
    between(round);
    return round.all('appendEntries').filter(({ to }) => to === 'n2').length;
  });
}

for (const [who, isStarved, isAnswered, hasBatch, expected] of [
  ['a healthy leader without replies', false, false, true, [1, 1, 1, 1]],
  ['a starved leader that is idle', true, true, false, [1, 1, 1, 1]],
  ['a starved leader with a batch in progress', true, true, true, [0, 1, 0, 1]],
  ['a starved leader without replies', true, false, false, [0, 0, 1, 0]],
] as const)
  test(`${who} sends the heartbeats ${expected.join(', ')}`, (t) => {
    const node = settled(isStarved);
    if (hasBatch) node.propose(1);
    const first = rounds(node, 3, (round) => answer(node, round));
    if (first.at(-1) === 1 && !isAnswered) node.fire('heartbeat');
    t.deepEqual(
      rounds(node, 4, (round) => isAnswered && answer(node, round)),
      expected,
    );
  });

test('a starved leader delays no heartbeat until it comes close to the timeout', (t) => {
  const node = settled(true, { options: { heartbeatMs: 0.4 * T } });
  const sentMs: number[] = [];
  rounds(node, 3, (round) => round.all('appendEntries').length > 0 && sentMs.push(node.nowMs));
  t.is(Math.round((sentMs[1] ?? Infinity) - (sentMs[0] ?? 0)), 0.7 * T);
});

for (const [state, isStarved, stalledMs, waitsLonger] of [
  ['has enough CPU time and stalls briefly', false, h, false],
  ['was starved a moment ago, but does not stall', true, 0, false],
  ['meets a sudden load', false, 2 * h, true],
  ['is starved and stalls', true, h, true],
] as const) {
  const settledAndStalled = (then: (node: TestNode) => void = () => {}): TestNode => {
    const node = settled(isStarved);
    // An earlier stall does not count.
    node.advance(T / 2, 0);
    answer(node, node.fire('heartbeat'));
    then(node);
    node.advance(stalledMs, 0);
    return node;
  };

  test(`a leader that ${state} sends heartbeats until its write has taken ${waitsLonger ? 10 : 1} T`, (t) => {
    const limitMs = (waitsLonger ? 10 : 1) * T;
    const isHandled = [limitMs - 1, limitMs].map((writingMs) => {
      const node = settledAndStalled((leading) => leading.propose(0));
      const { generation } = node.timer('heartbeat');
      const beat = { type: 'timer', id: 0, timer: 'heartbeat', generation, waitingContact: null } as const;
      return stepWhileWriting(node.state, beat, node.time, writingMs) !== null;
    });
    t.deepEqual(isHandled, [true, false]);
  });

  test(`a leader that ${state} waits ${waitsLonger ? 8 : 0} T longer for its quorum`, (t) => {
    const node = settledAndStalled();
    const sinceMs = node.runningMs;
    while (node.state.role === 'leader') node.fire('quorumCheck');
    const timeouts = Math.round((node.runningMs - sinceMs) / T);
    t.is(timeouts - node.state.options.quorumPatience, waitsLonger ? 8 : 0);
  });

  test(`a follower that ${state} suspects its leader after ${waitsLonger ? 2 : 1} T`, (t) => {
    const node = followerOf('n2', { isReplica: true });
    node.state.isStarved = isStarved;
    node.advance(T, 0);
    node.peer('n2').appends({ term: 1, rank: 0 });
    const sinceMs = node.nowMs;
    node.advance(stalledMs, 0);
    while (node.state.leaderId !== null) node.fire('election');
    t.is(Math.round((node.nowMs - sinceMs) / T), waitsLonger ? 2 : 1);
  });
}

for (const isStarved of [false, true])
  test(`a ${isStarved ? 'starved' : 'healthy'} leader renews its lease while its followers' disks stall`, (t) => {
    for (const quietRounds of [1, 2, 3])
      for (const phase of [0, 0.3, 0.6, 0.9]) {
        const node = settled(isStarved);
        const stored = node.propose('stored');
        rounds(node, quietRounds, (round) => answer(node, round));
        answer(node, stored);
        node.advance(phase * h);
        node.propose('stalled');
        const agesMs = Array.from({ length: 8 }, () => {
          const round = node.fire('heartbeat');
          const ageMs = node.nowMs - (node.state.leadership?.peers[0]?.contact?.nowMs ?? 0);
          answer(node, round);
          return ageMs;
        });
        t.true(
          Math.max(...agesMs) <= T / 2,
          `${quietRounds} rounds, phase ${phase}: ${agesMs.join(', ')} ms`,
        );
      }
  });

test('a starved leader’s stream of entries leaves every twentieth heartbeat, which carries the checksums', (t) => {
  const node = settled(true);
  answer(node, node.fire('heartbeat'));
  let batch = node.propose(0);
  const sent = rounds(node, 40, (round) => {
    answer(node, round);
    answer(node, batch);
    answer(node, node.propose(0));
    batch = node.propose(0);
  });
  t.deepEqual(
    sent.flatMap((count, at) => (count > 0 ? [at + 1] : [])),
    [20, 40],
  );
});

for (const [lease, leaseMs, expected] of [
  ['a long lease', 8 * T, [0, 0, 1]],
  ['the shortest lease', T, [0, 1, 0]],
] as const)
  test(`with ${lease}, a starved leader sends the heartbeats ${expected.join(', ')} around unacknowledged entries`, (t) => {
    const node = settled(false);
    answer(node, node.step({ type: 'service', id: 0, service: serviceOf({ leaseMs }) }));
    answer(node, node.fire('heartbeat'));
    node.state.isStarved = true;
    node.advance(0.9 * h);
    node.propose(0);
    t.deepEqual<unknown, unknown>(
      rounds(node, 3, () => {}),
      expected,
    );
  });

for (const isStarved of [false, true])
  test(`a ${isStarved ? 'starved' : 'healthy'} leader resends lost entries ${isStarved ? 'after two timeouts' : 'at the next heartbeat'}`, (t) => {
    const node = settled(isStarved);
    node.propose(1);
    const sentMs = node.nowMs;
    const resends = (): boolean =>
      answer(node, node.fire('heartbeat')).some((outcome) => outcome.all('appendEntries').length > 0);
    while (!resends() && node.nowMs - sentMs < 10 * T);
    const waitedMs = node.nowMs - sentMs;
    t.true(isStarved ? waitedMs > 2 * T && waitedMs <= 2 * T + 2 * h : waitedMs <= h, `${waitedMs} ms`);
  });

/** Runs heartbeats with a round trip of 10 ms, and returns whether any announces long links or asks for probes. */
function overLongLinks(node: TestNode, count: number): { isLong: boolean; probes: boolean } {
  const heartbeats = Array.from({ length: count }, () => {
    const requests = node.fire('heartbeat').all('appendEntries');
    node.advance(10);
    for (const request of requests) {
      const reply = node.peer(request.to).appendReply(request);
      node.receive(request.survey === undefined ? reply : { ...reply, roundTrips: [] });
    }
    return requests;
  }).flat();
  return {
    isLong: heartbeats.at(-1)?.longLinks !== undefined,
    probes: heartbeats.some(({ survey = [] }) => survey.length > 0),
  };
}

test('a starved leader takes slow replies for long links only once it has enough CPU time', (t) => {
  const node = settled(true);
  t.deepEqual(overLongLinks(node, 30), { isLong: false, probes: false });
  node.state.isStarved = false;
  t.deepEqual(overLongLinks(node, 30), { isLong: true, probes: true });
});

test('a starved leader keeps the long links that it knows, and repeats no survey', (t) => {
  const node = settled(false);
  overLongLinks(node, 30);
  node.state.isStarved = true;
  t.deepEqual(overLongLinks(node, 300), { isLong: true, probes: false });
  node.state.isStarved = false;
  t.deepEqual(overLongLinks(node, 5), { isLong: true, probes: true });
});
