/** Says how large a regression the samples of a passed comparison still allow, and how to narrow that. */
import { formatRate } from '../../base/text/format.js';
import type { Comparison } from '../../lab/comparison/compare.js';
import type { ComparedCells, ComparedFigure } from '../../lab/comparison/compared.js';
import { specOf } from '../../lab/comparison/figures.js';
import { hasPassed } from '../../lab/comparison/outcome.js';
import { isSimulatedControl } from '../../lab/model/cell.js';
import { asksForStability } from '../../lab/result/figures/false-elections.js';
import type { RateUnit } from '../../lab/result/figures/observed-time.js';
import { isHigherBetter } from '../../lab/result/figures/quality.js';
import { isRate, unitOf } from './rates.js';

/** The table has the intervals of any further figures. */
const maxFigures = 3;

/** Gives the worst case of each main figure. Returns no sentence after a failure, or if those figures cannot be worse. */
export function describePossibleRegression(comparison: Comparison): string[] {
  if (!hasPassed(comparison)) return [];
  const unit = unitOf(comparison);
  const bounds = comparison.cells
    // No flag makes that control longer.
    .filter(({ b }) => !isSimulatedControl(b.cell))
    .flatMap((compared) =>
      mainFigures(compared)
        .filter(isUncertain)
        .map((each) => ({ ...boundOf(each, unit), figure: each.figure, compared })),
    )
    .filter(({ size }) => size > 0);
  const widestFirst = bounds.toSorted((a, b) => b.size - a.size);
  const widest = bounds
    .filter((bound) => bound === widestFirst.find(({ figure }) => figure === bound.figure))
    .slice(0, maxFigures);
  if (widest.length === 0) return [];
  const flags = widest.flatMap(({ compared, figure }) => {
    if (compared.b.cell.runs !== null && compared.b.cell.engine === 'threads')
      return ['`--runs`', '`--duration`'];
    return figure === 'needless' ? '`--duration`' : '`--elections`';
  });
  return [
    `The samples cannot rule out ${widest.map(({ text }) => text).join(', or ')}. To narrow that, raise ${[...new Set(flags)].join(' or ')} on both sides.`,
  ];
}

/**
 * Returns the first deciding figure of a case, its write latency or simulated false elections, and each figure that is
 * worse within the tolerance.
 */
function mainFigures({ a, b, figures }: ComparedCells): ComparedFigure[] {
  const second = [a, b].some(asksForStability) ? 'needless' : 'writeP99';
  const main = figures
    .filter(({ decides }) => decides)
    .filter(({ figure, shown }, at) => at === 0 || figure === second || shown === 'worse');
  return main.filter((each) => each === main.find(({ figure }) => figure === each.figure));
}

/** An exact difference leaves nothing to rule out. */
function isUncertain({ interval }: ComparedFigure): boolean {
  return interval === null || interval[0] < interval[1];
}

/** Words the worse end of a confidence interval. A count of events is often 0, so it gets no percentage. */
function boundOf(
  { figure, statistic, a, interval }: ComparedFigure,
  unit: RateUnit,
): { size: number; text: string } {
  const { label, decides } = specOf(figure);
  const name = `${label.replace(/,.*/u, '').replace(/^until/u, 'time until')}${statistic === 'mean' ? '' : ` ${statistic}`}`;
  if (interval === null) return { size: Number.MAX_VALUE, text: `any regression of the ${name}` };
  const [low, high] = interval;
  if (isRate({ figure }))
    return { size: high, text: `${formatRate(high * unit.minutes)} more ${name} per ${unit.name}` };
  if (decides === 'stability') return { size: high, text: `${formatRate(high)} more ${name}` };
  const [share, direction] = isHigherBetter(decides)
    ? [Math.min(1, -low / a), 'lower']
    : [high / a, 'higher'];
  return { size: a > 0 ? share : 0, text: `${formatRate(100 * share)} % ${direction} ${name}` };
}
