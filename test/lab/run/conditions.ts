/** The table of each measurement under each kind of condition, for either engine. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { checkResult, runExperiment, stress } from '../../../src/lab.js';
import { loadsByRun } from '../../../src/lab/result/figures/loads.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';

type Engine = 'threads' | 'simulation';
type Condition = Pick<
  CellOptions,
  'linkDelay' | 'linkLoss' | 'regions' | 'regionDelay' | 'storeDelay' | 'contention'
>;

const cluster = { nodes: 3, seed: 1, electionTimeoutMs: 600 };

/** Each measurement, with its median and its longest time of an operation that needs a quorum and a flush. */
const measurements: Record<
  string,
  { run(engine: Engine, condition: Condition): Promise<Result>; timesMs(measured: CellResult): number[] }
> = {
  elections: {
    run: (engine, condition) =>
      runExperiment('bench', [
        { ...condition, engine, elections: engine === 'threads' ? 4 : 50, clients: 2, cluster },
      ]),
    timesMs: ({ summary: { campaignMs } }) => [campaignMs?.p50 ?? 0, campaignMs?.max ?? 0],
  },
  throughput: {
    run: (engine, condition) =>
      runExperiment('bench', [{ ...condition, engine, writes: true, runs: 1, durationMs: 1000, cluster }]),
    timesMs: ({ throughput: [run] }) => [run?.writes.ms.p50 ?? 0, run?.writes.ms.max ?? 0],
  },
  stress: {
    run: (engine, { contention = 'none', ...others }) =>
      stress({ ...others, engine, contentions: [contention ?? 'none'], durationMs: 2000, cluster }),
    timesMs: ({ runs: [run] }) => [run?.clients?.latency?.p50Ms ?? 0, run?.clients?.latency?.maxMs ?? 0],
  },
};

/** Each condition, with the lower bounds of the median and of the longest time, and whether a simulation refuses it. */
const conditions: readonly (readonly [Condition, minMs: [p50: number, max: number], needsThreads?: true])[] =
  [
    [{ linkDelay: 20 }, [40, 40]],
    [{ regions: { eu: 1, us: 1, asia: 1 }, regionDelay: 20 }, [40, 40]],
    [{ linkLoss: 0.3 }, [0, 20]],
    [{ storeDelay: 30 }, [30, 30]],
    [{ contention: 'hog:50/200@current-leader' }, [0, 0]],
    [{ contention: 'disk:50/200@all' }, [0, 0]],
    [{ contention: 'burners:2x' }, [0, 0], true],
    [{ contention: 'disk:30' }, [30, 30], true],
    [{ contention: 'disk:30', storeDelay: { type: 'uniform', minMs: 30, maxMs: 35 } }, [60, 60], true],
    [{ contention: 'hog:50/200@current-leader', linkDelay: 20, linkLoss: 0.01, storeDelay: 10 }, [50, 50]],
  ];

export function testConditions(engine: Engine): void {
  for (const [name, { run, timesMs }] of Object.entries(measurements))
    for (const [condition, [minP50Ms, minMaxMs], needsThreads] of conditions) {
      const title = `${name} under ${JSON.stringify(condition)} with the engine ${engine}`;
      if (engine === 'simulation' && (name === 'throughput' || needsThreads)) {
        test.serial(`${title} is refused, and the reference says why`, async (t) => {
          await t.throwsAsync(run(engine, condition), { code: 'invalidOption', message: /simulation/u });
          const reference = readFileSync(
            new URL('../../../../docs/reference/loads.md', import.meta.url),
            'utf8',
          );
          t.regex(reference, name === 'throughput' ? /refuses `--writes`/u : /refuses every other load/u);
        });
        continue;
      }
      test.serial(`${title} shows its effect`, async (t) => {
        const result = await run(engine, condition);
        const measured = result.cells.at(-1) as CellResult;
        const [p50Ms = 0, maxMs = 0] = timesMs(measured);
        t.true(p50Ms >= minP50Ms && maxMs >= minMaxMs && p50Ms > 0, `p50 ${p50Ms} ms, max ${maxMs} ms`);
        const loads = loadsByRun(measured).flat();
        t.deepEqual(
          [...new Set(loads.filter(({ exerted }) => exerted).map(({ text }) => text))],
          condition.contention ? [condition.contention] : [],
        );
        t.deepEqual(
          checkResult(result).findings.filter(({ fails }) => fails.includes('command')),
          [],
        );
        // The conditions describe the environment, so the control of a stress test has them too.
        t.like(result.cells[0]?.cell, {
          linkDelay: measured.cell.linkDelay,
          storeDelay: measured.cell.storeDelay,
        });
      });
    }
}
