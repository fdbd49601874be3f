import test from 'ava';
import { situationJob } from '../../../../src/lab/experiments/situation-job.js';
import type { CellResult, JudgedSituation } from '../../../../src/lab/result/format/result.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { resolveCells } from '../../../../src/lab/run/options/cells.js';
import { runExperiment, runWithPool } from '../../../../src/lab/run/experiment.js';
import type { ExperimentRun } from '../../../../src/lab/run/experiment-run.js';
import { electionJob } from '../../../../src/lab/run/simulation/simulated.js';
import { SimulationPool } from '../../../../src/lab/run/simulation/simulation-pool.js';
import { InvariantError } from '../../../../src/raft/invariant.js';
import { standardRules } from '../../../../src/raft/options.js';

const { signal } = new AbortController();
const pools = await Promise.all([1, 2, 3].map(startPool));
const [alone, two, three] = pools as [SimulationPool, SimulationPool, SimulationPool];

test.after.always(async () => void (await Promise.all(pools.map((pool) => pool[Symbol.asyncDispose]()))));

async function startPool(threads: number): Promise<SimulationPool> {
  const pool = new SimulationPool(threads);
  await pool.start();
  return pool;
}

async function simulate(
  pool: SimulationPool,
  options: readonly CellOptions[],
  run: ExperimentRun = {},
): Promise<readonly CellResult[]> {
  const cells = options.map((cell): CellOptions => ({
    ...cell,
    engine: 'simulation',
    cluster: { ...cell.cluster, seed: 1 },
  }));
  return (await runWithPool('bench', resolveCells(cells), pool, run)).cells;
}

/** Returns the number of 30 elections that the calling thread simulates itself. */
async function countOwnElections(pool: SimulationPool, name: string = electionJob.name): Promise<number> {
  let own = 0;
  const job: typeof electionJob = {
    name,
    prepare: (setting) => (seed, at) => {
      own += 1;
      return electionJob.prepare(setting)(seed, at);
    },
  };
  const setting = { cell: resolveCell({ engine: 'simulation' }), run: 1 };
  await pool.run(job, { setting, inputs: Array.from({ length: 30 }, (_, at) => at) }, signal, () => {});
  return own;
}

test.serial('a seed gives the same elections on 1, 2 and 3 threads', async (t) => {
  const cells: CellOptions[] = [
    { elections: 40 },
    { elections: 10, fault: 'hang', clients: 2, linkDelay: { type: 'lognormal', medianMs: 1, sigma: 1 } },
    { elections: 10, logs: 'different', cluster: { profile: 'vanilla', electionJitterMs: 1 } },
  ];
  const expected = await simulate(alone, cells);
  t.deepEqual(await simulate(two, cells), expected);
  t.deepEqual(await simulate(three, cells), expected);
});

const sweep = (durationMs: number): CellOptions[] =>
  [100, 150, 200, 300].map((electionTimeoutMs) => ({
    contention: 'hog:~80/~1000@all',
    elections: 5,
    durationMs,
    cluster: { nodes: 3, electionTimeoutMs },
  }));

test.serial('a seed gives the same runs without a fault on 1, 2 and 3 threads', async (t) => {
  const expected = await simulate(alone, sweep(60_000));
  const occupyWorker = three.occupyWorker.bind(three);
  let delegated = 0;
  three.occupyWorker = (name, input) => {
    delegated += 1;
    return occupyWorker(name, input);
  };
  t.deepEqual(await simulate(two, sweep(60_000)), expected);
  t.deepEqual(await simulate(three, sweep(60_000)), expected);
  t.true(delegated >= 2);
});

test.serial(
  'an abort ends the runs without a fault on every thread, and their progress only grows',
  async (t) => {
    const controller = new AbortController();
    const shares: number[] = [];
    const cells = await simulate(three, sweep(604_800_000), {
      signal: controller.signal,
      onProgress: ({ share }) => shares.push(share) > 20 && controller.abort(),
    });
    t.true(Number(cells[0]?.stability?.durationMs) < 604_800_000);
    t.deepEqual(
      shares,
      shares.toSorted((a, b) => a - b),
    );
    t.true(three.hasFreeWorker);
  },
);

test.serial('a seed gives the same failure scenarios on 1, 2 and 3 threads', async (t) => {
  const rules = { ...standardRules, preVote: false };
  const inputs = ['the chain', 'flapping link', 'missed heartbeat'].map((name) => ({
    name,
    rules,
    seed: 1,
    seeds: 1,
  }));
  const judge = async (pool: SimulationPool): Promise<JudgedSituation[]> => {
    const judged: JudgedSituation[] = [];
    await pool.run(situationJob, { setting: null, inputs }, signal, (situation) => judged.push(situation));
    return judged;
  };
  const expected = await judge(alone);
  t.deepEqual([await judge(two), await judge(three)], [expected, expected]);
});

test.serial('worker threads take a share of the elections', async (t) => {
  t.is(await countOwnElections(alone), 30);
  t.true((await countOwnElections(two)) < 30);
  t.true((await countOwnElections(three)) < 30);
});

test.serial('the calling thread does all the work if the worker threads fail', async (t) => {
  await using pool = await startPool(2);
  t.is(await countOwnElections(pool, 'unknown to the worker'), 30);
});

test.serial('an abort keeps exactly the elections before it, on any number of threads', async (t) => {
  for (const pool of pools) {
    const controller = new AbortController();
    const [cell] = await simulate(pool, [{ elections: 1000 }], {
      signal: controller.signal,
      onElection: ({ run }) => void (run === 7 && controller.abort()),
    });
    t.deepEqual(
      cell?.elections.map(({ run }) => run),
      [1, 2, 3, 4, 5, 6, 7],
    );
  }
});

test.serial(
  'a failing input throws its own error after all earlier outputs, on any number of threads',
  async (t) => {
    const names = [
      'missed heartbeat',
      'missed heartbeat',
      'no such scenario',
      'missed heartbeat',
      'missed heartbeat',
    ];
    const inputs = names.map((name) => ({ name, rules: standardRules, seed: 1, seeds: 1 }));
    for (const pool of pools) {
      let received = 0;
      const running = pool.run(situationJob, { setting: null, inputs }, signal, () => (received += 1));
      await t.throwsAsync(running, { instanceOf: InvariantError });
      t.is(received, 2);
    }
  },
);

test.serial('an aborted simulation keeps its results so far', async (t) => {
  const controller = new AbortController();
  const cell = { engine: 'simulation', elections: 1_000_000 } as const;
  const result = await runExperiment('bench', [cell], {
    signal: controller.signal,
    onElection: () => controller.abort(),
  });
  const { length = 0 } = result.cells[0]?.elections ?? [];
  t.true(!result.complete && length > 0 && length < 1_000_000, `${length}`);
});
