import test from 'ava';
import { WriteLatencies } from '../../../src/lab/client/write-latencies.js';

/** Returns p50, p99 and max of writes that take 1 to 100 ms, of which the slowest fail. */
function withFailures(failed: number): number[] {
  const latencies = new WriteLatencies();
  for (let ms = 1; ms <= 100 - failed; ms += 1) latencies.acknowledge(ms);
  if (failed > 0) latencies.fail(10_000, failed);
  const { latency } = latencies.figures();
  return [latency?.p50Ms, latency?.p99Ms, latency?.maxMs].map((ms) => Math.round(Number(ms)));
}

test('failed writes rank after all acknowledged ones in the write latency', (t) => {
  t.deepEqual([0, 1, 2, 50, 51, 100].map(withFailures), [
    [50, 99, 100],
    [50, 99, 10_000],
    [50, 10_000, 10_000],
    [50, 10_000, 10_000],
    [10_000, 10_000, 10_000],
    [10_000, 10_000, 10_000],
  ]);
});

test('there is no write latency without a write, and no percentile above the maximum', (t) => {
  t.deepEqual(new WriteLatencies().figures(), { sent: 0, acknowledged: 0 });
  for (const ms of [0, 777.7]) {
    const latencies = new WriteLatencies();
    latencies.acknowledge(ms);
    t.deepEqual(latencies.figures().latency, { p50Ms: ms, p99Ms: ms, maxMs: ms });
  }
});
