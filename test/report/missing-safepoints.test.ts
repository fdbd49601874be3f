/** What the verdict and the report say of a JVM's log without safepoint lines. */
import test from 'ava';
import { stress } from '../../src/lab/experiments/stress.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { pauseFile } from '../lab/pause-file/pause-files.js';
import { textOf } from './sweep-cases.js';

const warning = /lacks safepoint lines.* `?-Xlog:gc,safepoint:gc\.log::filesize=0/u;

function firstParagraph(text: string): string {
  return text.split('\n\n', 1).join('').replaceAll(/\s+/gu, ' ');
}

for (const [kind, message, isLowerBound] of [
  ['collections', 'GC(1) Pause Young 9M->1M(20M) 300.000ms', true],
  ['safepoints', 'Safepoint "Cleanup", Total: 300000000 ns', false],
] as const)
  test(`a log of ${kind} gives ${isLowerBound ? 'a lower bound and says why' : 'a timeout'}`, async (t) => {
    const path = pauseFile(t, `[1.000s] ${message}\n[3.000s] ${message}\n`, 'gc.log');
    const contention = `stop:${path}@current-leader`;
    const common = { engine: 'simulation', clients: 0, cluster: { nodes: 3, seed: 1 } } as const;
    const result = await stress({ ...common, contentions: [contention] });
    t.is(result.verdict?.timeouts[0]?.toUse?.isLowerBound, isLowerBound);
    const opening = firstParagraph(textOf(parseResult(JSON.stringify(result), 'result.json')));
    t.is(opening.includes('a timeout of at least'), isLowerBound);
    t.is(warning.test(opening), isLowerBound);
    const bench = await runExperiment('bench', [{ ...common, contention, elections: 3 }]);
    t.is(warning.test(firstParagraph(textOf(bench))), isLowerBound);
  });
