import test from 'ava';
import { parseSchedstat } from '../../../src/base/cpu/readings.js';
import { overrunOf } from '../../../src/lab/contention/evidence.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { resolveCell } from '../../../src/lab/run/options/cell.js';
import type { Run } from '../../../src/lab/result/format/run.js';
import { runOf } from '../../../src/lab/systems/stress/run-figures.js';

function runWith(load: string, waitedMs: number | null, pausesMs: readonly number[] = []): Run {
  const cell = resolveCell({ contention: load, cluster: { nodes: 1, electionTimeoutMs: 500, seed: 1 } });
  const seen = {
    measured: { fromMs: 0, untilMs: 10_000 },
    leaderships: [],
    used: new Map([['n1', { ranMs: 100, waitedMs }]]),
    served: null,
    failovers: [],
    unsettled: null,
    interruptions: null,
    stoppedServing: null,
  };
  const paused = { text: load, exerted: true, evidence: 'paused', overrun: overrunOf(pausesMs, 90) };
  return runOf(seen, {
    cell,
    run: 1,
    startMs: 0,
    generators: generatorsOf(load),
    evidence: pausesMs.length === 0 ? [] : [paused],
    containers: { pauses: [], limited: [] },
    severalLeaders: undefined,
    missed: null,
  });
}

test('regression: a run-queue delay that the kernel does not report is unknown, and not zero', (t) => {
  t.is(parseSchedstat('0 0 0\n'), null);
  t.regex(runWith('processes:2', null).evidence, /does not report/u);
  t.regex(runWith('processes:2', 0).evidence, /below the threshold/u);
});

for (const [title, pauses, overlongMs, isTested] of [
  ['slightly late pauses', 100, [200, 250, 270], true],
  ['one stall of the machine', 100, [400], true],
  ['three stalls in an hour', 36_000, [400, 400, 400], true],
  ['two overlong pauses in a short run', 100, [300, 300], false],
  ['one pause that outlasts the election timeout', 100, [600], false],
] as const)
  test(`a system is ${isTested ? 'tested' : 'not tested'} in a run with ${title}`, (t) => {
    const run = runWith('stop:90/100', 0, [...Array.from({ length: pauses }, () => 91), ...overlongMs]);
    t.deepEqual([run.exerted, run.system?.notTested === undefined], [isTested, isTested]);
  });
