/**
 * Determines the time from a leader crash to the next leader's first commit by four methods, which must
 * agree.
 */
import { fixedDelay } from '../../src/base/options/delay.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { crashLeaders } from './user-script.js';

/**
 * The latency by each method, in ms: the mean for the formula, and the median for the others. NaN if no
 * leader was elected.
 */
export type LatencyByMethod = Readonly<Record<'formula' | 'simulation' | 'bench' | 'script', number>>;

/**
 * Returns each method's latency relative to the formula. On threads, a crash also drops the heartbeats in
 * flight, so the followers' timers start one link delay earlier than in the formula and the simulation.
 */
export function sharesOf(
  { formula, simulation, bench, script }: LatencyByMethod,
  delayMs: number,
): Omit<LatencyByMethod, 'formula'> {
  const onThreads = formula - delayMs;
  return { simulation: simulation / formula, bench: bench / onThreads, script: script / onThreads };
}

/**
 * Measures the latency by all four methods. The two real clusters run concurrently, so that machine load
 * affects both equally.
 */
export async function measureByEachMethod(
  nodes: number,
  delayMs: number,
  elections: number,
): Promise<LatencyByMethod> {
  const cluster = { nodes, electionTimeoutMs: 500, heartbeatMs: 30, seed: 1 };
  const real = { ...cluster, store: 'memory' } as const;
  const linkDelay = fixedDelay(delayMs);
  const simulated = await runExperiment('bench', [
    { engine: 'simulation', elections: 200, linkDelay, storeDelay: fixedDelay(0), cluster },
  ]);
  const [threads, seen] = await Promise.all([
    runExperiment('bench', [{ elections, linkDelay, cluster: real }]),
    crashLeaders(real, delayMs, elections),
  ]);
  return {
    // Take the formula from the simulation, which uses the requested delay. A run on threads would use its
    // measured delay.
    formula: simulated.cells[0]?.summary.ideal?.readyMeanMs ?? Number.NaN,
    simulation: simulated.cells[0]?.summary.readyMs?.p50 ?? Number.NaN,
    bench: threads.cells[0]?.summary.readyMs?.p50 ?? Number.NaN,
    script: median(seen),
  };
}
