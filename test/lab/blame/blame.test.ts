import test from 'ava';
import { perfectLink } from '../../../src/runtime/supervision/routing/link.js';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { blameFor, blameForLostQuorum, type Suspicion } from '../../../src/lab/blame/blame.js';
import { brokenLinkSpans } from '../../../src/lab/blame/broken-links.js';
import type { Blame } from '../../../src/lab/result/format/election.js';
import type { KeptEvent } from '../../../src/lab/watch/recorder.js';
import type { WatchedRun } from '../../../src/lab/watch/watched-run.js';
import type { Resource } from '../../../src/lab/load/kinds.js';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import { at, n1, n2, n3 } from '../events.js';
import { done, suspects, runOf, slices, stalled, steppedDown } from '../runs.js';

/** n3 heard nothing of n1 from 1340 to 1500. */
const suspicion = suspects(1500, n3) as Suspicion;

interface Case {
  readonly events?: readonly KeptEvent[];
  readonly more?: Parameters<typeof runOf>[1];
  /** The cause, the thread, the duration, and the start time within the run. */
  readonly blame: readonly [Blame['cause'], string | null, number, number];
}

/** The cases, keyed by the expected explanation of 160 ms without a heartbeat. */
const cases: Readonly<Record<string, Case>> = {
  "n1's thread waited 128 ms for a CPU": {
    events: [stalled(1480, n1, 120)],
    more: { slices: slices(1340, 1500, { waitedMs: { n1: 16, n2: 20 } }) },
    blame: ['runQueue', 'n1', 128, 340],
  },
  "n3's thread waited 64.0 ms for a CPU, n1's thread 40.0 ms": {
    more: { slices: slices(1340, 1500, { waitedMs: { n1: 5, n3: 8, supervisor: 9 } }) },
    blame: ['runQueue', 'n3', 104, 340],
  },
  // The exhausted quota is why the threads waited.
  'the CPU quota was exhausted for 120 ms': {
    events: [stalled(1480, n1, 120)],
    more: { slices: slices(1340, 1500, { waitedMs: { n1: 15, supervisor: 15, n3: 15 }, throttledMs: 15 }) },
    blame: ['throttled', null, 120, 340],
  },
  'the CPU quota of n1 was exhausted for 120 ms': {
    events: [stalled(1480, n1, 120)],
    more: { pauses: [{ node: n1, cause: 'throttled', fromMs: 1360, untilMs: 1480 }] },
    blame: ['throttled', 'n1', 120, 360],
  },
  // n1 has not reported its stall yet, and n2 has no part in the gap.
  'n1 was suspended for 150 ms': {
    more: {
      pauses: [
        { node: n1, cause: 'suspended', fromMs: 1350, untilMs: 1750 },
        { node: n2, cause: 'throttled', fromMs: 1300, untilMs: 1500 },
      ],
    },
    blame: ['suspended', 'n1', 150, 350],
  },
  'the hypervisor stole 160 ms of CPU time': {
    events: [stalled(1480, n1, 120)],
    more: { slices: slices(1340, 1500, { stealMs: 40 }) },
    blame: ['steal', null, 160, 340],
  },
  'the whole process was suspended for 100 ms': {
    events: [stalled(1460, n1, 100)],
    more: { suspensions: [{ fromMs: 1350, untilMs: 1470 }] },
    blame: ['suspended', null, 100, 360],
  },
  'the event loop of n1 was blocked for 99.5 ms, 99.0 ms of it injected': {
    events: [stalled(1480, n1, 100, { burdenMs: 99 })],
    more: { slices: slices(1340, 1500, { waitedMs: { n1: 0.1 } }) },
    blame: ['eventLoop', 'n1', 99.5, 340],
  },
  // Other busy threads are irrelevant: the event loop would have been blocked as long without them.
  'the event loop of n1 was blocked for 120 ms, 120 ms of it injected': {
    events: [stalled(1480, n1, 120, { burdenMs: 120 })],
    more: { slices: slices(1340, 1500, { ranMs: { n1: 4 }, waitedMs: { n1: 16 } }) },
    blame: ['eventLoop', 'n1', 120, 340],
  },
  'n1 spent 100 ms on allocation and garbage collection, 95.0 ms of it injected': {
    events: [stalled(1480, n1, 100, { gcMs: 40, burdenMs: 95 })],
    blame: ['garbageCollection', 'n1', 100, 380],
  },
  // The GC helper threads use the CPUs that the node waits for.
  'n1 spent 90.0 ms on allocation and garbage collection': {
    events: [stalled(1480, n1, 120, { gcMs: 90 })],
    more: { slices: slices(1340, 1500, { ranMs: { n1: 4 }, waitedMs: { n1: 16 } }) },
    blame: ['garbageCollection', 'n1', 90, 340],
  },
  // The GC helper threads got no CPU, so the node slept and hardly ran.
  'n1 waited 119 ms for another thread that was starved of CPU': {
    events: [stalled(1480, n1, 120, { gcMs: 119 })],
    more: { slices: slices(1340, 1500, { ranMs: { n1: 0.1 }, waitedMs: { n1: 0, others: 20 } }) },
    blame: ['runQueue', 'n1', 119.4, 360],
  },
  // The node needs a lock held by a thread that gets no CPU.
  'n1 waited 114 ms for another thread that was starved of CPU': {
    events: [stalled(1480, n1, 120)],
    more: { slices: slices(1340, 1500, { ranMs: { n1: 1 }, waitedMs: { n1: 0, n2: 20 } }) },
    blame: ['runQueue', 'n1', 114, 360],
  },
  // The threads that write to disk need a CPU too.
  'n1 waited 118 ms for a disk write while threads were starved of CPU': {
    events: [at(1490, n1, { type: 'written', durationMs: 130, hardState: false, entries: 1 })],
    more: { slices: slices(1340, 1500, { waitedMs: { n1: 0, others: 18 } }) },
    blame: ['runQueue', 'n1', 118, 360],
  },
  // An injected disk stall spans the gap, while every thread also waits for a CPU.
  'n1 waited 160 ms for a disk flush': {
    events: [
      stalled(1440, n1, 90),
      at(1600, n1, { type: 'written', durationMs: 400, heldMs: 395, hardState: false, entries: 1 }),
    ],
    more: { slices: slices(1200, 1600, { waitedMs: { n1: 15, n3: 20, others: 20 } }) },
    blame: ['flush', 'n1', 160, 340],
  },
  // A real write takes far longer than any thread waited for a CPU.
  'n1 waited 150 ms for a disk flush': {
    events: [at(1950, n1, { type: 'written', durationMs: 600, hardState: false, entries: 1 })],
    more: { slices: slices(1340, 1960, { waitedMs: { n1: 5, others: 14 } }) },
    blame: ['flush', 'n1', 150, 340],
  },
  // A short injected delay seems long, because the node got no CPU to end it.
  "n1's thread waited 160 ms for a CPU": {
    events: [
      stalled(1500, n1, 160),
      at(1501, n1, { type: 'written', durationMs: 166, heldMs: 165, hardState: false, entries: 1 }),
    ],
    more: { slices: slices(1340, 1500, { waitedMs: { n1: 20 } }) },
    blame: ['runQueue', 'n1', 160, 340],
  },
  'n1 waited 130 ms for a disk flush': {
    events: [at(1490, n1, { type: 'written', durationMs: 130, hardState: false, entries: 1 })],
    blame: ['flush', 'n1', 130, 360],
  },
  'messages to n1 waited in its mailbox for 80.0 ms': {
    events: [at(1480, n1, { type: 'ready', term: 1 }, { arrivedMs: 1400, handledMs: 1480 })],
    blame: ['mailbox', 'n1', 80, 400],
  },
  'the link from n1 to n3 lost or delayed messages for 160 ms': {
    events: [done(1300, null, { type: 'linkCut', from: n1, to: n3, oneWay: true })],
    blame: ['link', null, 160, 340],
  },
  'the thread of n1 had exited unexpectedly': {
    // The state machine's last call has delayed the event beyond the gap.
    events: [done(2400, n1, { type: 'exited', closedAtMs: 1400, planned: false, reason: 'out of memory' })],
    blame: ['exited', 'n1', 160, 400],
  },
};

for (const [words, { events = [], more = {}, blame }] of Object.entries(cases)) {
  test(`missed heartbeats are explained: ${words}`, (t) => {
    const { cause, thread, forMs, sinceMs, evidence } = blameFor(runOf(events, more), suspicion);
    t.deepEqual([cause, thread, Math.round(forMs * 10) / 10, sinceMs], [...blame]);
    t.is(evidence, `during 160 ms without contact, ${words}`);
  });
}

test('a CPU-starved router is not blamed when messages bypass it', (t) => {
  const run = runOf([], { slices: slices(1340, 1500, { waitedMs: { supervisor: 20 } }) });
  t.like(blameFor(run, suspicion), { cause: 'unknown', thread: null, forMs: 0 });
});

test('no blame goes to a delay under a third of the gap, a write by the waiting node, or a thread off the message path', (t) => {
  const written = at(1490, n3, { type: 'written', durationMs: 130, hardState: false, entries: 1 });
  for (const run of [
    runOf([stalled(1480, n1, 20)]),
    runOf([written]),
    runOf([stalled(1480, n2, 140)], { slices: slices(1340, 1500, { waitedMs: { n2: 20 } }) }),
  ]) {
    t.like(blameFor(run, suspicion), { cause: 'unknown', thread: null, forMs: 0 });
  }
});

test('by the running clock, a node’s own stall does not count as missed heartbeats', (t) => {
  const events = [stalled(1450, n3, 100)];
  const running = runOf(events, { options: { stallGraceMs: 150 } });
  // The gap began 100 ms earlier on the shared clock, minus the 7.5 ms tick that the running clock counted.
  t.like(blameFor(running, suspicion), { cause: 'unknown', sinceMs: 247.5 });
  const wall = runOf(events, { options: { rules: { runningClock: false } } });
  t.like(blameFor(wall, suspicion), { cause: 'eventLoop', thread: 'n3', forMs: 100 });
});

test('a timeout longer than the stall grace runs on during a stall, so the leader’s delay is blamed', (t) => {
  // The host starves n1 for 220 ms, and n3 for the first 130 of them.
  const events = [stalled(1430, n3, 130), stalled(1520, n1, 220)];
  const late = suspects(1510, n3, 88) as Suspicion;
  const waited = (stallGraceMs: number): WatchedRun =>
    runOf(events, { options: { stallGraceMs }, slices: slices(1300, 1520, { waitedMs: { n1: 20 } }) });
  t.like(blameFor(waited(75), late), { cause: 'runQueue', thread: 'n1', forMs: 210, byHost: true });
  t.false(blameFor(waited(150), late).byHost);
});

function isByHost(figures: Parameters<typeof slices>[2], ...taken: Resource[]): boolean {
  const run = runOf([], { slices: slices(1300, 1540, figures), taken: new Set(taken) });
  return blameFor(run, suspicion).byHost;
}

test('a host stall is blamed only if it exceeds T − h and was not injected', (t) => {
  t.true(isByHost({ waitedMs: { n1: 17 } }, 'disk'));
  t.false(isByHost({ waitedMs: { n1: 17 } }, 'processor'));
  t.true(isByHost({ stealMs: 36 }, 'processor'));
  t.false(isByHost({ waitedMs: { n1: 10 } }));
});

test('when a leader loses its quorum, the thread that delayed the replies is blamed', (t) => {
  const lost = steppedDown(1420, n1, 1);
  const run = runOf([stalled(1400, n2, 140), stalled(1410, n3, 160), lost]);
  const blame = { cause: 'eventLoop', thread: 'n2', forMs: 130 } as const;
  t.like(blameForLostQuorum(run, n1, 1420), blame);
  // The leader may have stepped down before its last message arrived.
  t.like(blameFor(run, suspicion), blame);
  const again = at(1425, n1, { type: 'elected', term: 2, votes: [] });
  t.is(blameFor(runOf([lost, again]), suspicion).cause, 'unknown', 'it led again');
  // A node that is down is not counted toward the missing quorum, unless no other node is left.
  const down = done(1100, n2, { type: 'crashed' });
  t.is(blameForLostQuorum(runOf([down, stalled(1410, n3, 140), lost]), n1, 1420).thread, 'n3');
  const both = [down, done(1100, n3, { type: 'crashed' }), lost];
  t.is(blameForLostQuorum(runOf(both), n1, 1420).cause, 'fault');
});

test('regression: a leader that steps down after half a timeout is diagnosed over that half', (t) => {
  const run = runOf([stalled(1340, n1, 70, { gcMs: 70 }), stalled(1420, n1, 60)], {
    options: { design: 'hashicorp' },
  });
  t.regex(
    blameForLostQuorum(run, n1, 1420).evidence,
    /during 75.0 ms without contact, the event loop of n1/u,
  );
});

test('blocked followers are blamed, although their leader waits for a CPU at the same time', (t) => {
  const blocked = [n2, n3].map((id) => stalled(2000, id, 700, { burdenMs: 700 }));
  const run = runOf(blocked, { slices: slices(1200, 1500, { waitedMs: { n1: 15, n2: 15, n3: 15 } }) });
  t.like(blameForLostQuorum(run, n1, 1420), { cause: 'eventLoop', thread: 'n2', forMs: 120 });
});

test('a blocked leader is blamed, although its follower waits for a CPU at the same time', (t) => {
  const blocked = stalled(1680, n1, 300, { burdenMs: 300 });
  const run = runOf([blocked], { slices: slices(1340, 1500, { waitedMs: { n1: 15, n3: 15 } }) });
  t.like(blameFor(run, suspicion), { cause: 'eventLoop', thread: 'n1', forMs: 120 });
});

test('a follower that only sometimes waits for a CPU does not rank as slower than blocked ones', (t) => {
  const blocked = ['n3', 'n4', 'n5'].map((id, place) =>
    stalled(1980 - 20 * place, asNodeId(id), 700, { burdenMs: 700 }),
  );
  const busy = slices(1200, 1500, { waitedMs: { n1: 10, n2: 10 } });
  const run = runOf(blocked, { options: { nodes: 5 }, slices: busy });
  t.like(blameForLostQuorum(run, n1, 1420), { cause: 'eventLoop', thread: 'n3' });
});

test('two threads that wait at the same time outweigh neither a cut link nor an exited thread', (t) => {
  const busy = { slices: slices(1340, 1500, { waitedMs: { n1: 15, n3: 15 } }) };
  const cut = done(1300, null, { type: 'linkCut', from: n1, to: n3, oneWay: true });
  const exited = done(1400, n1, {
    type: 'exited',
    closedAtMs: 1400,
    planned: false,
    reason: 'out of memory',
  });
  t.is(blameFor(runOf([cut], busy), suspicion).cause, 'link');
  t.is(blameFor(runOf([exited], busy), suspicion).cause, 'exited');
});

test('a stall from before thread sampling began is not mistaken for a blocked event loop', (t) => {
  const run = runOf([stalled(1480, n1, 120)], { slices: slices(1480, 1500, {}) });
  t.is(blameFor(run, suspicion).cause, 'unknown');
});

test('the link is blamed for a lost quorum when the leader’s messages or their replies were late', (t) => {
  const policy = { ...perfectLink, delay: fixedDelay(300) };
  const lost = steppedDown(1420, n1, 1);
  const late = (from: NodeId, to: NodeId): KeptEvent =>
    done(1200, null, { type: 'linkSet', from, to, policy });
  const blame = { cause: 'link', thread: null, forMs: 150 } as const;
  t.like(blameForLostQuorum(runOf([late(n1, n2), late(n3, n1), lost]), n1, 1420), blame);
  t.is(blameForLostQuorum(runOf([late(n1, n2), lost]), n1, 1420).cause, 'unknown', 'n3 is enough');
});

test('no thread is blamed when a leader steps down because no follower accepted its entries', (t) => {
  const run = runOf([steppedDown(1340, n1, 1, 'noProgress'), stalled(1480, n1, 120)]);
  const { cause, thread, sinceMs, evidence } = blameFor(run, suspicion);
  t.deepEqual([cause, thread, sinceMs], ['unknown', 'n1', 340]);
  t.regex(evidence, /entries/);
});

function threadOf(events: readonly KeptEvent[]): string | null {
  return blameForLostQuorum(runOf(events, { options: { nodes: 5 } }), n1, 1420).thread;
}

test('of five nodes a leader needs two replies, so the second fastest follower is blamed and not the third', (t) => {
  const slow = ['n3', 'n4'].map((id) => stalled(1400, asNodeId(id), 140));
  t.is(threadOf(slow), null);
  t.is(threadOf([...slow, stalled(1400, n2, 100)]), 'n2');
});

test('regression: a lossy link stays faulty when a partition puts both of its ends in one group', (t) => {
  const events = [
    done(1100, null, { type: 'linkSet', from: n1, to: n3, policy: { ...perfectLink, loss: 0.5 } }),
    done(1200, null, { type: 'partitioned', groups: [[n1, n3], [n2]] }),
    done(1300, null, { type: 'healed' }),
  ];
  t.deepEqual(brokenLinkSpans(runOf(events), n1, n3), [{ fromMs: 1100, untilMs: 1300 }]);
});

test('a link counts as broken from the fault until the event that restores it', (t) => {
  const events = [
    done(1100, n3, { type: 'isolated', direction: 'out' }),
    done(1200, n1, { type: 'isolated', direction: 'out' }),
    done(1300, null, { type: 'healed' }),
    done(1400, null, { type: 'partitioned', groups: [[n1, n2], [n3]] }),
    done(1500, null, { type: 'partitioned', groups: [[n1, n3], [n2]] }),
    done(1600, null, { type: 'linkSet', from: n1, to: n3, policy: { ...perfectLink, loss: 0.5 } }),
    done(1700, null, { type: 'linkSet', from: n1, to: n3, policy: perfectLink }),
    done(2900, null, { type: 'linkCut', from: n3, to: n1, oneWay: false }),
  ];
  t.deepEqual(brokenLinkSpans(runOf(events), n1, n3), [
    { fromMs: 1200, untilMs: 1300 },
    { fromMs: 1400, untilMs: 1500 },
    { fromMs: 1600, untilMs: 1700 },
    { fromMs: 2900, untilMs: 3000 },
  ]);
});

test('regression: a link that is slow in the whole case explains only what the nodes leave open', (t) => {
  const slow = done(500, null, { type: 'linkSet', from: n1, to: n3, policy: { ...perfectLink, loss: 0.01 } });
  const blocked = runOf([slow, stalled(1480, n1, 120)], { slices: slices(1340, 1500, {}) });
  t.like(blameFor(blocked, suspicion), { cause: 'eventLoop', thread: 'n1' });
  t.like(blameFor(runOf([slow]), suspicion), { cause: 'link', forMs: 160 });
});

test('regression: a write that a blocked node finishes late on a busy machine is no disk stall', (t) => {
  const write = { type: 'written', durationMs: 165, heldMs: 164, hardState: false, entries: 1 } as const;
  const run = runOf([stalled(1490, n1, 150), at(1502, n1, write)], { slices: slices(1340, 1500, {}) });
  t.is(blameFor(run, suspicion).cause, 'eventLoop');
});
