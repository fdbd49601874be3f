/** Selects the report for a result, based on the experiment that produced it. */
import { withLabels } from '../lab/result/labels.js';
import { layoutOf } from '../lab/result/layout.js';
import type { Result } from '../lab/result/result.js';
import { ablationReport } from './ablate.js';
import { adviceReport } from './advise.js';
import { benchReport } from './bench.js';
import { say, type Report } from './blocks.js';
import { endedEarly, failedCases, isMeasured } from './setup/conditions.js';
import { dynatuneReport } from './dynatune.js';
import { figure16Report } from './figure-16.js';
import { stressReport } from './stress.js';
import { sweepReport } from './sweep.js';
import { throughputReport } from './throughput.js';
import { wideAreaReport } from './wide-area.js';

/** Builds the report of a result. Cases without data are listed in a warning and otherwise left out. */
export function reportOf(given: Result): Report {
  const result = withLabels(given);
  const cells = result.cells.filter(isMeasured);
  if (cells.length === 0 && !result.complete)
    return { title: 'Ended early', cells, blocks: [say('Nothing was measured.', 'answer')] };
  const report = experimentReport({ ...result, cells }, result.cells.length > 1);
  return { ...report, blocks: [...endedEarly(result), ...failedCases(result), ...report.blocks] };
}

function experimentReport(result: Result, hadSeveralCells: boolean): Report {
  const { cells } = result;
  switch (layoutOf(result)) {
    case 'bench': {
      const [only] = cells;
      if (cells.some(({ throughput }) => throughput.length > 0)) return throughputReport(result);
      return only === undefined || hadSeveralCells ? sweepReport(result) : benchReport(result, only);
    }
    case 'figure-16':
      return figure16Report(result);
    case 'wide-area':
      return wideAreaReport(result);
    case 'dynatune':
      return dynatuneReport(result);
    case 'ablate':
      return ablationReport(result);
    case 'advise':
      return adviceReport(result);
    case 'stress':
      return stressReport(result);
  }
}
