/** Selects the report for a result, based on the kind of its run. */
import { withLabels } from '../lab/result/cases/labels.js';
import { casesOutsideLayout, layoutOf } from '../lab/result/cases/layout.js';
import type { Result } from '../lab/result/format/result.js';
import { describeCoverage } from '../lab/verdict/coverage.js';
import { hasFinding } from '../lab/verdict/findings.js';
import { verdictIfStress } from '../lab/verdict/stress-verdict.js';
import { ablationReport } from './experiments/ablate.js';
import { adviceReport } from './experiments/advise.js';
import { benchReport } from './bench/bench.js';
import { aboutCases, isChart, say, type Block, type Report } from './blocks.js';
import { findingNotes, withAlerts } from './findings/findings.js';
import { endedEarly, failedCases, isMeasured } from './setup/conditions.js';
import { dynatuneReport } from './experiments/dynatune.js';
import { figure16Report } from './experiments/figure-16.js';
import { memberExits } from './findings/member-exits.js';
import { modelCaveat } from './setup/model-caveat.js';
import { describeOlderHosts } from './setup/older-hosts.js';
import { withMissingSafepoints } from './setup/pauses.js';
import { describeIdleOptions } from './setup/protocol-options.js';
import { simulationLimits } from './setup/simulation-limits.js';
import { markSharedLoad } from './shared-load.js';
import { stressReport } from './stress/stress.js';
import { verdictBlocks } from './stress/verdict.js';
import { sweepReport } from './sweep/sweep.js';
import { throughputReport } from './bench/throughput.js';
import { wideAreaReport } from './experiments/wide-area.js';

/** Builds the report of a result. Cases without data are listed in a warning and otherwise left out. */
export function reportOf(given: Result): Report {
  const result = withLabels(given);
  const cells = result.cells.filter(isMeasured);
  if (cells.length === 0 && !(result.complete && result.advice)) {
    const verdict = result.cells.some((each) => hasFinding(each, 'neverElected'))
      ? verdictIfStress(result)
      : null;
    const answer =
      verdict === null ? [say('Nothing was measured.', 'answer')] : verdictBlocks(result, verdict, []);
    const blocks = [...failedCases(result), ...answer, ...memberExits(result)];
    return {
      title: result.complete ? 'No measurements' : 'Ended early',
      cells,
      blocks: withAlerts(result, blocks),
    };
  }
  const { title, blocks } = measuredReport(result);
  const setup = blocks.findLastIndex((block) => block.type === 'heading' && block.opensSetup);
  const limits = [
    ...simulationLimits(result),
    ...describeIdleOptions(result),
    ...modelCaveat(cells),
    ...describeOlderHosts(cells),
    ...describeCoverage(result),
  ].map((text) => say(text));
  const all = withAlerts(result, [
    ...endedEarly(result),
    ...failedCases(result),
    ...blocks.toSpliced(setup === -1 ? blocks.length : setup, 0, ...findingNotes(result), ...limits),
    ...memberExits(result),
  ]);
  return { title, cells, result, blocks: markSharedLoad(withMissingSafepoints(all, cells), cells) };
}

/** Reports the cases that have data. Those of another kind than the rest get a section of their own. */
function measuredReport(result: Result): Pick<Report, 'title' | 'blocks'> {
  const outside = casesOutsideLayout(result);
  const inside = result.cells.filter((each) => !outside.includes(each));
  const others = outside.filter(isMeasured);
  const reportAs = (experiment: Result['experiment'], planned: Result['cells']): Report =>
    experimentReport(
      { ...result, experiment, cells: planned.filter(isMeasured) },
      planned,
      result.cells.length > 1,
    );
  if (others.length === 0) return reportAs(layoutOf(result), inside);
  const second = reportAs(layoutOf({ ...result, cells: others }), outside);
  if (!inside.some(isMeasured)) return second;
  const { title, blocks } = reportAs(layoutOf(result), inside);
  // Exported charts are named after their titles.
  const renamed = second.blocks.map((block): Block =>
    isChart(block) ? { ...block, title: `${block.title}, other cases` } : block,
  );
  return {
    title,
    blocks: [
      ...aboutCases(inside, blocks),
      { type: 'heading', text: second.title },
      ...aboutCases(outside, renamed),
    ],
  };
}

function experimentReport(result: Result, planned: Result['cells'], hadSeveralCells: boolean): Report {
  const { cells } = result;
  switch (result.experiment) {
    case 'bench': {
      const [only] = cells;
      if (cells.some(({ throughput }) => throughput.length > 0)) return throughputReport(result, planned);
      return only === undefined || hadSeveralCells ? sweepReport(result, planned) : benchReport(result, only);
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
      return stressReport(result, planned);
  }
}
