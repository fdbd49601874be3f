/** When acknowledged entries take the place of heartbeats, and how long a follower then waits for a message. */
import test from 'ava';
import { leader } from '../harness.js';
import { Outcome } from '../outcome.js';
import { h } from '../setup.js';

function longestGapMs(times: number[]): number {
  return Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] as number)));
}

/** Proposes every `everyMs` for 37 intervals, and then idles for five. Returns the messages that n2 got meanwhile. */
function run({ isReplica = true, everyMs = h / 2, roundTripMs = 0, silent = '' }) {
  const node = leader({ isReplica });
  const received: { atMs: number; isHeartbeat: boolean }[] = [];
  const answer = (outcome: Outcome, lost = ''): void => {
    const requests = outcome.all('appendEntries');
    for (const { to, entries } of requests)
      if (to === 'n2') received.push({ atMs: node.nowMs, isHeartbeat: entries.length === 0 });
    if (requests.length > 0) node.advance(roundTripMs);
    for (const request of requests) if (request.to !== lost) node.peer(request.to).repliesToAppend(request);
  };
  answer(new Outcome(node.effects));
  for (let round = 0; round < 10; round += 1) answer(node.fire('heartbeat'));
  received.splice(0, received.length - 1);
  const startMs = node.nowMs;
  for (let nextMs = startMs + 0.3 * h; node.nowMs < startMs + 42 * h;) {
    if (nextMs > startMs + 37 * h || node.state.timers.heartbeat.deadlineMs <= nextMs)
      answer(node.fire('heartbeat'), silent);
    else {
      node.advance(Math.max(0, nextMs - node.nowMs));
      answer(node.propose(0), silent);
      nextMs += everyMs;
    }
  }
  const heartbeats = received.filter(({ isHeartbeat }) => isHeartbeat).map(({ atMs }) => atMs);
  return {
    heartbeatGap: Math.ceil(longestGapMs(heartbeats) / h - 1e-6),
    isNeverLate: longestGapMs(received.map(({ atMs }) => atMs)) <= h + 1e-6,
  };
}

for (const [who, setup, heartbeatGap] of [
  ['a replica with two batches in each interval', {}, 5],
  ['a replica with a batch in every other interval', { everyMs: 2 * h }, 1],
  ['a replica with a silent peer', { silent: 'n3' }, 1],
  ['a replica on long links', { roundTripMs: 5 }, 1],
  ['the leader of a cluster', { isReplica: false }, 1],
] as const)
  test(`${who} sends heartbeats up to ${heartbeatGap} intervals apart, and some message in each`, (t) => {
    t.deepEqual(run(setup), { heartbeatGap, isNeverLate: true });
  });
