/** Measures a state machine that causes trouble. */
import test from 'ava';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { renderText } from '../../../../src/report/render/text.js';
import { reportOf } from '../../../../src/report/report.js';
import { watchWarnings } from '../../warnings.js';

export const troubled: ClusterOptions = {
  nodes: 3,
  stateMachine: new URL('../../../state-machines/troubled.js', import.meta.url).href,
};

/** The runners whose clients can send the user's commands. */
export const runners: Readonly<Record<'bench' | 'loadedBench' | 'stress', CellOptions>> = {
  bench: { elections: 2 },
  loadedBench: { elections: 2, contention: 'disk:1' },
  stress: { durationMs: 1000, contention: 'disk:1' },
};

/** Declares the test that these commands lead to a finding, in the saved result, its verdict and its report. */
export function testFinding(
  runner: keyof typeof runners,
  placement: 'threads' | 'processes',
  [clientCommands, type, passes, cause]: readonly [readonly string[] | undefined, string, boolean, RegExp],
): void {
  test.serial(
    `regression: ${runner} on ${placement} with the commands ${String(clientCommands)} has the finding ${type}`,
    async (t) => {
      const warnings = watchWarnings(t);
      const measured = await runExperiment('bench', [
        { ...runners[runner], clients: 1, clientCommands, cluster: { ...troubled, placement } },
      ]);
      const result = parseResult(JSON.stringify(measured), 'the result');
      const { passed, message, findings } = checkResult(result);
      t.true(
        findings.some((finding) => finding.type === type),
        message,
      );
      t.is(passed, passes, message);
      t.regex(message, cause);
      t.regex(renderText(reportOf(result)).replaceAll(/\s+/gu, ' '), cause);
      t.is(
        warnings.some((text) => cause.test(text)),
        result.cells[0]?.trouble !== undefined,
      );
    },
  );
}
