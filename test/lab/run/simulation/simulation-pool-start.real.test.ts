/** When a pool starts its worker threads. The file needs a process of its own, because it replaces the clock. */
import test from 'ava';

let nowMs = 0;
const { hrtime } = process;
process.hrtime = Object.assign((): [number, number] => [0, nowMs * 1e6], { bigint: () => hrtime.bigint() });
const { SimulationPool } = await import('../../../../src/lab/run/simulation/simulation-pool.js');
process.hrtime = hrtime;

/** Runs inputs that take these times, and returns how long the pool worked before it asked for threads. */
async function workBeforeStartMs(inputs: readonly number[]): Promise<number> {
  await using pool = new SimulationPool(2);
  let startedMs = Infinity;
  pool.start = () => {
    startedMs = Math.min(startedMs, nowMs);
    return Promise.resolve();
  };
  nowMs = 0;
  const job = { name: 'wait', prepare: () => (ms: number) => (nowMs += ms) };
  await pool.run(job, { setting: null, inputs }, new AbortController().signal, () => {});
  return startedMs;
}

const repeat = (length: number, ms: number): number[] => Array.from({ length }, () => ms);

for (const [title, inputs, expectedMs] of [
  ['a short job starts no threads', repeat(40, 20), Infinity],
  ['a slow first input does not make a short job start threads', [80, ...repeat(500, 1)], Infinity],
  ['a job of a few seconds starts threads after one', repeat(200, 20), 1000],
  ['a long job starts threads as soon as it has a forecast', repeat(2000, 20), 100],
] as const)
  test.serial(title, async (t) => {
    t.is(await workBeforeStartMs(inputs), expectedMs);
  });
