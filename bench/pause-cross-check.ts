/**
 * Checks that threads and the simulation lose the same share of their leaders to the same pauses. The pauses have about
 * the length that costs each design half of them, where the share is most sensitive to a difference.
 */
import { seedOf } from '../src/base/random-streams.js';
import type { DutyCycle } from '../src/base/time/duty-cycle.js';
import { startsOf } from '../src/cluster/pause-schedule.js';
import type { CellOptions } from '../src/lab/run/options/cell-options.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { findingsOf } from '../src/lab/verdict/findings.js';
import { printHeader, size } from './support/harness.js';

const seed = 1;
const everyMs = 2000;
/** A correct simulation exceeds this many standard errors in 0.3 % of the comparisons. */
const maxErrors = 3;

printHeader('Leaders lost to pauses on threads vs. in simulation, at a timeout of 500 ms');
for (const [design, forMs] of [
  ['standard', 450],
  ['etcd', 530],
] as const) {
  const cycle = { forMs, everyMs, random: true };
  const cluster = { design, electionTimeoutMs: 500, seed };
  const real = await lossesTo(cycle, size(100, 4), { cluster });
  const simulated = await lossesTo(cycle, size(2000, 50), { cluster, engine: 'simulation', elections: 1 });
  const variance = simulated.share * (1 - simulated.share) * (1 / real.pauses + 1 / simulated.pauses);
  const agrees = Math.abs(real.share - simulated.share) <= maxErrors * Math.sqrt(variance);
  const [first, second] = [real, simulated].map(
    ({ share, pauses }) => `${Math.round(100 * share)} % of ${pauses}`,
  );
  console.log(
    `${design}, ${forMs} ms: ${first} on threads, ${second} simulated; ${agrees ? 'within' : 'BEYOND'} sampling error`,
  );
  if (!agrees) process.exitCode = 1;
}

/** Runs a case for this many periods, and returns its false elections as a share of the pauses that were due. */
async function lossesTo(
  cycle: DutyCycle,
  periods: number,
  options: CellOptions,
): Promise<{ readonly share: number; readonly pauses: number }> {
  const contention = `hog:${cycle.forMs}/${cycle.random ? '~' : ''}${cycle.everyMs}@current-leader`;
  const durationMs = periods * everyMs;
  const result = await runExperiment('bench', [{ ...options, contention, durationMs, clients: 0 }]);
  // The false elections are what is measured, so the verdict of a stress test does not apply.
  const findings = findingsOf(result, 'command', 'limits');
  if (findings.length > 0) throw new Error(findings.map(({ message }) => message).join(' '));
  const starts = startsOf(cycle, seedOf(seed, contention), 0, 1);
  let pauses = 0;
  while (starts.next().value < durationMs) pauses += 1;
  return { share: (result.cells[0]?.summary.falseElections ?? Number.NaN) / pauses, pauses };
}
