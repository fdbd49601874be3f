import test from 'ava';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import { advise, type Advice } from '../../../../src/lab/result/prediction/advice.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';

type MachineCosts = Advice['basis']['costs'];
type Wishes = Advice['basis']['wishes'];

/** A stall of 20 ms every ten seconds, one of 40 in forty, and so on. */
const stalls = {
  lengthsMs: [20, 20, 20, 20, 20, 20, 30, 40, 40, 80],
  leastMs: 3,
  watchedMs: 100_000,
};
const machine: MachineCosts = { delayMs: 0.3, writeMs: 0.5, stalls };
const usual: Wishes = {
  nodes: 5,
  profile: 'standard',
  falseElectionsPerHour: 1,
  toleratedStallMs: 0,
  lostHeartbeats: 3,
};

function adviseFor(costs: MachineCosts, wishes: Partial<Wishes> = {}): Advice {
  return advise(costs, { ...usual, ...wishes });
}

test('the advised election timeout always covers ten round trips with their writes', (t) => {
  const calm = { lengthsMs: [], leastMs: 1, watchedMs: 1e9 };
  for (const delayMs of [0.1, 1, 10, 50]) {
    const { electionTimeoutMs } = adviseFor({ delayMs, writeMs: 1, stalls: calm });
    t.true(electionTimeoutMs >= 10 * (2 * delayMs + 1) - 1e-9);
  }
  t.is(
    adviseFor({ delayMs: 0, writeMs: 0, stalls: calm }).electionTimeoutMs,
    5,
    'five beats of a millisecond',
  );
});

test('the longer a candidacy takes to become known, the larger the jitter, the retry backoff and the mean', (t) => {
  let before = adviseFor({ ...machine, delayMs: 0.01, writeMs: 0.01 });
  for (const ms of [0.1, 0.5, 1, 2, 4]) {
    const advice = adviseFor({ ...machine, delayMs: ms, writeMs: ms });
    t.true(advice.electionJitterMs > before.electionJitterMs);
    t.true(advice.retryJitterMs > before.retryJitterMs);
    t.true(advice.expected.meanMs > before.expected.meanMs);
    before = advice;
  }
});

test('a machine that is slower throughout gets longer timeouts in proportion', (t) => {
  for (const profile of ['standard', 'vanilla'] as const) {
    const one = adviseFor(machine, { profile });
    const ten = adviseFor(
      {
        delayMs: 3,
        writeMs: 5,
        stalls: {
          lengthsMs: stalls.lengthsMs.map((ms) => 10 * ms),
          leastMs: 30,
          watchedMs: stalls.watchedMs,
        },
      },
      { profile },
    );
    for (const name of [
      'electionTimeoutMs',
      'electionJitterMs',
      'heartbeatMs',
      'retryJitterMs',
      'successorSlotMs',
    ] as const) {
      t.true(
        Math.abs(ten[name] / one[name] / 10 - 1) < 0.05,
        `${profile} ${name}: ${one[name]}, ${ten[name]}`,
      );
    }
  }
});

test('fewer false elections need a longer election timeout, and no target is exceeded', (t) => {
  let timeoutMs = 0;
  for (const falseElectionsPerHour of [1000, 100, 10, 1, 0.1]) {
    const { electionTimeoutMs, expected } = adviseFor(machine, { falseElectionsPerHour });
    t.true((expected.falseElectionsPerHour ?? Number.NaN) <= falseElectionsPerHour);
    t.true(electionTimeoutMs > timeoutMs);
    timeoutMs = electionTimeoutMs;
  }
});

test('the requested number of lost heartbeats leaves a gap of at most T − h', (t) => {
  for (const lostHeartbeats of [0, 1, 3, 9]) {
    const { electionTimeoutMs, heartbeatMs } = adviseFor(machine, { lostHeartbeats });
    t.true((lostHeartbeats + 1) * heartbeatMs <= electionTimeoutMs - heartbeatMs + 1e-9);
  }
});

test('a stall that must be tolerated is at most T − h, and no rate is claimed without measurements', (t) => {
  for (const toleratedStallMs of [20, 120, 1000]) {
    const costs = { ...machine, stalls: null };
    const { electionTimeoutMs, heartbeatMs, expected } = adviseFor(costs, { toleratedStallMs });
    t.true(electionTimeoutMs - heartbeatMs >= toleratedStallMs);
    t.true(electionTimeoutMs <= Math.max(150, 1.8 * (toleratedStallMs + 50)));
    t.is(expected.falseElectionsPerHour, null);
  }
});

test('a leader that stalls for at most T − h is never mistaken for a crashed one', (t) => {
  const equal = { lengthsMs: [30, 30, 30], leastMs: 3, watchedMs: 1e5 };
  const { electionTimeoutMs, heartbeatMs } = adviseFor(
    { ...machine, stalls: equal },
    { falseElectionsPerHour: 5 },
  );
  t.true(electionTimeoutMs - heartbeatMs > 30);
});

test('no timeout meets the targets on a machine that stalls constantly', (t) => {
  const stalled = { lengthsMs: [9e4, 9e4, 9e4], leastMs: 3, watchedMs: 3e5 };
  t.throws(() => adviseFor({ ...machine, stalls: stalled }), {
    code: 'invalidOption',
    message: /`falseElectionsPerHour` to be at least .* election timeout of 60000 ms, got 1/u,
  });
});

for (const { wishes, rankedSuccessors } of [
  { wishes: { nodes: 3, profile: 'vanilla' }, rankedSuccessors: false },
  { wishes: { nodes: 5, profile: 'vanilla' }, rankedSuccessors: false },
  { wishes: { nodes: 5, profile: 'standard' }, rankedSuccessors: false },
  { wishes: { nodes: 5, profile: 'standard' }, rankedSuccessors: true },
] as const) {
  const knob = rankedSuccessors ? 'slot' : 'jitter';
  test(`of ${wishes.nodes} nodes, ${wishes.profile}: no other ${knob} has a simulated mean that is 3 % better`, async (t) => {
    const advice = adviseFor(machine, wishes);
    const at = (factor: number): Promise<number> => simulatedMean(advice, factor, wishes, rankedSuccessors);
    const advised = await at(1);
    for (const factor of [0.25, 0.5, 2, 4]) {
      const other = await at(factor);
      t.true(advised < 1.03 * other, `${advised} as advised, ${other} at ${factor} times that`);
    }
    const wide = await at((rankedSuccessors ? 3 : 1) * (advice.electionTimeoutMs / advice.electionJitterMs));
    t.true(wide > 1.05 * advised, `far too much costs: ${wide} against ${advised}`);
    if (rankedSuccessors === (wishes.profile === 'standard')) {
      t.true(Math.abs(advised / advice.expected.meanMs - 1) < 0.03, `${advised}, ${advice.expected.meanMs}`);
    }
  });
}

/** `factor` scales the jitter and the slot relative to the advice. */
async function simulatedMean(
  advice: Advice,
  factor: number,
  { nodes, profile }: Pick<Wishes, 'nodes' | 'profile'>,
  rankedSuccessors: boolean,
): Promise<number> {
  const { electionTimeoutMs, heartbeatMs, retryJitterMs } = advice;
  const { cells } = await runExperiment('advise', [
    {
      engine: 'simulation',
      elections: 1000,
      linkDelay: fixedDelay(machine.delayMs),
      storeDelay: fixedDelay(machine.writeMs),
      cluster: {
        nodes,
        profile,
        electionTimeoutMs,
        electionJitterMs: factor * advice.electionJitterMs,
        heartbeatMs,
        retryJitterMs: profile === 'vanilla' ? undefined : retryJitterMs,
        successorSlotMs: profile === 'vanilla' ? undefined : factor * advice.successorSlotMs,
        rules: { rankedSuccessors },
        seed: 5,
      },
    },
  ]);
  return cells[0]?.summary.electedMs?.mean ?? Number.NaN;
}
