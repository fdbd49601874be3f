/** The `compare` report: two results side by side, and which differences are statistically significant. */
import { comparisonLevel, hasPassed, type Comparison } from '../../lab/comparison/compare.js';
import type { ComparedCells, ComparedFigure } from '../../lab/comparison/compared.js';
import { listFigures, specOf } from '../../lab/comparison/figures.js';
import type { Quality } from '../../lab/result/quality.js';
import { inMs, listed } from '../../base/text/format.js';
import { say, type Block, type Report } from '../blocks.js';
import { judgement } from '../findings/judgement.js';
import { clientMethodLabel, type SetupDifference } from './setup-differences.js';
import { counted, formatDifference, digits, percent, phaseWords } from '../words.js';
import { inTwoLines } from '../../base/text/two-lines.js';

/**
 * Builds the report that compares two results.
 *
 * @param maxRegression the tolerated regression, as a fraction
 * @param differing the differences in options and machine between the results
 */
export function comparisonReport(
  comparison: Comparison,
  maxRegression: number,
  differing: readonly SetupDifference[] = [],
): Report {
  const { cells, problems } = comparison;
  const level = cells[0]?.level ?? comparisonLevel;
  const method = `Each difference has a ${Number((100 * level).toFixed(Math.ceil(-Math.log10(1 - level)) - 1))} % confidence interval, so that equal results fail the whole comparison at most ${percent(1 - comparisonLevel)} of the time.`;
  return {
    title: 'Comparison of two results',
    cells: [],
    blocks: [
      ...(differing.length === 0
        ? []
        : [
            {
              type: 'table',
              head: ['Differences in setup', 'first', 'second'],
              rows: differing.map(({ name, first, second }) => [name, first, second]),
            } as const,
          ]),
      verdictOf(comparison, maxRegression),
      ...problems.map(({ text, type }) => judgement(text, type === 'note' ? 'warning' : 'bad')),
      ...(comparison.isSecondUnstable
        ? [judgement('The second result is unstable: it lost a leader without an injected fault.', 'warning')]
        : []),
      ...doubled(cells),
      ...undecided(cells),
      ...(differing.some(({ name }) => name === clientMethodLabel) ? [say(differentClients)] : []),
      ...cells.flatMap(cellBlocks),
      ...(cells.length === 0 ? [] : [say(method, 'quiet')]),
    ],
  };
}

const differentClients =
  'Different clients measured these results. The write latency is compared only if both have it, so measure the older result again.';

/** How each quality reads when it is worse, and when it is better. */
const verdictWords: Readonly<Record<Quality, readonly [worse: string, better: string]>> = {
  electing: ['slower to elect a leader', 'faster to elect a leader'],
  committing: ['slower to commit after a fault', 'faster to commit after a fault'],
  recovering: ['slower to recover', 'faster to recover'],
  noLeader: ['more likely to elect no leader', 'less likely to elect no leader'],
  noClient: ['more likely to serve no client', 'less likely to serve no client'],
  failing: ['more likely to fail a write', 'less likely to fail a write'],
  refusing: ['more likely to refuse a request', 'less likely to refuse a request'],
  throughput: ['lower in throughput', 'higher in throughput'],
  writing: ['slower to write', 'faster to write'],
  reading: ['slower to read', 'faster to read'],
  availability: ['unavailable for longer', 'available again sooner'],
  stability: ['less stable', 'more stable'],
};

/** The sentence that sums up a comparison, with its reservations. */
export function verdictOf(
  comparison: Comparison,
  maxRegression: number,
): Extract<Block, { type: 'sentence' }> {
  const { cells, isSecondUnstable } = comparison;
  const bound = maxRegression === 0 ? '' : ` by more than ${Number((100 * maxRegression).toFixed(6))} %`;
  const deciding = cells.flatMap(({ figures }) => figures).filter(({ decides }) => decides);
  const regressed = deciding.filter((figure) => figure.regressed);
  if (regressed.length > 0) {
    const where = namesOf(cells.filter(({ figures }) => figures.some((figure) => figure.regressed)));
    return judgement(describeChange(regressed, 0, `${bound}${where}`, bound), 'bad');
  }
  if (!hasPassed(comparison))
    return judgement('The comparison does not pass, because these results cannot be fully compared.', 'bad');
  const [worse = [], better = []] = ['worse', 'better'].map((side) =>
    deciding.filter(({ shown }) => shown === side),
  );
  const campaign = describeSlowerCampaign(cells);
  if (worse.length > 0)
    return say(
      describeChange(worse, 0, `, but not significantly${bound}${campaign && `; ${campaign}`}`),
      'answer',
    );
  if (deciding.some(isUndecided))
    return say('These results have too few samples to tell whether the second is worse.', 'answer');
  // A latency leaves out the faults that never ended, so more of those can make it look better.
  const losesMore = deciding.some(
    ({ figure, a, b }) => (figure === 'unelected' || figure === 'unanswered') && b > a,
  );
  if (losesMore)
    return judgement(
      'More faults in the second result were never recovered from, but too few to show a regression.',
      'warning',
    );
  if (better.length > 0 && isSecondUnstable)
    return judgement(describeChange(better, 1, ', but it has false elections'), 'warning');
  if (campaign !== '')
    return say(
      better.length > 0
        ? describeChange(better, 1, `, but ${campaign}`)
        : `The second result is not significantly worse${bound} in any deciding figure, but ${campaign}.`,
      'answer',
    );
  return better.length > 0
    ? say(describeChange(better, 1, ''), 'good')
    : say(
        `The second result is not significantly worse${bound}${describeReach(cells, maxRegression)}.`,
        'answer',
      );
}

/** Returns a clause about the campaign that has slowed most, or nothing. It drifts with the disk, so it fails nothing. */
function describeSlowerCampaign(cells: readonly ComparedCells[]): string {
  const [slowest] = cells
    .flatMap(({ figures }) =>
      figures
        .filter(
          ({ figure, statistic, shown }) => figure === 'campaign' && statistic !== 'p99' && shown === 'worse',
        )
        .slice(-1),
    )
    .toSorted((a, b) => b.difference - a.difference);
  return slowest === undefined
    ? ''
    : `its campaign is slower (${slowest.statistic} ${inMs(slowest.b)} against ${inMs(slowest.a)})`;
}

/** Says how large a regression of the main figure the samples leave open, if that is more than is tolerated. */
function describeReach(cells: readonly ComparedCells[], maxRegression: number): string {
  const [widest] = cells
    .flatMap(({ figures }) => figures)
    .flatMap(({ figure, statistic, a, interval }) => {
      if (statistic !== 'mean' || interval === null || a <= 0) return [];
      if (figure === 'elected') return [{ share: interval[1] / a, what: 'higher election latency' }];
      return figure === 'writesPerSecond'
        ? [{ share: Math.min(1, -interval[0] / a), what: 'lower throughput' }]
        : [];
    })
    .toSorted((a, b) => b.share - a.share);
  return widest === undefined || widest.share < maxRegression + 0.005
    ? ''
    : `, but the samples cannot rule out ${Math.round(100 * widest.share)} % ${widest.what}`;
}

/** Explains the regressions that no confidence interval shows. */
function doubled(cells: readonly ComparedCells[]): Block[] {
  const hit = cells.filter(({ figures }) => figures.some(isOnlyDoubled));
  const names = listFigures(hit.flatMap(({ figures }) => figures.filter(isOnlyDoubled)));
  const text = `Both the mean and the p50 more than doubled${namesOf(hit)}: ${names}. That fails a comparison, although the elections are too few for a narrow interval.`;
  return hit.length === 0 ? [] : [say(text)];
}

function isOnlyDoubled({ regressed, shown }: ComparedFigure): boolean {
  return regressed && shown !== 'worse';
}

/** Names the deciding figures that have too few samples for a verdict. */
function undecided(cells: readonly ComparedCells[]): Block[] {
  const open = cells.filter(({ figures }) => figures.some(isUndecided));
  const figures = open.flatMap((each) => each.figures.filter(isUndecided));
  const names = listFigures(figures);
  const text = `Not judged${namesOf(open)}: ${names}. Each side needs at least three elections or runs, or three rounds if the machine drifts between them.`;
  return open.length === 0 ? [] : [judgement(text, 'warning')];
}

/** A percentile needs more samples than the mean, which stands in for it until then. */
function isUndecided({ decides, statistic, interval }: ComparedFigure): boolean {
  return decides && statistic === 'mean' && interval === null;
}

/** Returns the names of the cases in parentheses, or nothing if they have none. */
function namesOf(cells: readonly ComparedCells[]): string {
  const names = [...new Set(cells.map(({ b }) => b.cell.name))].filter((name) => name !== '');
  const shown = names.length > 3 ? [...names.slice(0, 2), `${names.length - 2} other cases`] : names;
  return names.length === 0 ? '' : ` (${shown.join('; ')})`;
}

/**
 * Says in a headline how these metrics changed, and names as many as fit.
 *
 * @param side 0 for a regression, 1 for an improvement
 * @param endings the rest of the sentence, from the most detailed wording to the shortest
 */
function describeChange(
  figures: readonly ComparedFigure[],
  side: 0 | 1,
  ...endings: readonly string[]
): string {
  const names = new Set(figures.flatMap(({ figure }) => specOf(figure).decides ?? []));
  // The first commit follows the election, so it needs no mention of its own then.
  if (names.has('electing')) names.delete('committing');
  const all = [...names].map((quality) => verdictWords[quality][side]);
  const lists = all.map((_, omitted) =>
    omitted === 0
      ? all
      : [
          ...all.slice(0, -omitted),
          `${side === 0 ? 'worse' : 'better'} in ${counted(omitted, 'other respect')}`,
        ],
  );
  return inTwoLines(
    ...endings.flatMap((ending) => lists.map((list) => `The second result is ${listed(list)}${ending}.`)),
  );
}

function cellBlocks({ a, b, sampled, turns, figures, distanceP, undisturbed }: ComparedCells): Block[] {
  const name = b.cell.name || a.cell.name;
  const isOfRuns = sampled === 'run';
  return [
    ...(name === '' ? [] : [{ type: 'heading', text: name } as const]),
    {
      type: 'table',
      head: [isOfRuns ? '' : 'ms', 'first', 'second', 'difference', 'verdict'],
      rows: figures
        .filter((figure, at) => at === 0 || !isEmptyRow(figure))
        .map((figure) => rowOf(figure, isOfRuns)),
      note: [
        `${isOfRuns ? 'Means of ' : ''}${counted(a.samples, sampled)} vs. ${b.samples.toLocaleString('en')}${turns === 1 ? '' : `, in ${turns} alternating rounds`}.`,
        ...omittedFaults(figures, a.samples, b.samples),
        // Only simulated distributions are compared. On a real machine, drift alone makes identical setups
        // differ.
        ...(distanceP === null || a.cell.engine !== 'simulation'
          ? []
          : [`The two latency distributions ${distanceP < 0.01 ? 'differ' : 'do not differ'} significantly.`]), // prettier-ignore
      ].join(' '),
    },
    ...(a.disturbed + b.disturbed === 0 ? [] : [say(describeStallEffect(a, b, undisturbed))]),
  ];
}

/** Counts the faults that have no time to compare, from their share of all faults. */
function omittedFaults(figures: readonly ComparedFigure[], faultsA: number, faultsB: number): string[] {
  return figures.flatMap(({ figure, a, b }) => {
    if (a + b === 0) return [];
    const counts = `${Math.round(a * faultsA)} vs. ${counted(Math.round(b * faultsB), 'fault')}`;
    if (figure === 'unelected') return `Left out of the times: ${counts} without a leader.`;
    return figure === 'unanswered' ? `Left out of the write outage: ${counts} without a later write.` : [];
  });
}

/** A row says nothing if it is 0 on both sides, or if it does not decide and is the same constant on both. */
function isEmptyRow({ a, b, decides, interval }: ComparedFigure): boolean {
  return (a === 0 && b === 0) || (!decides && interval?.every((bound) => Math.abs(bound) < 1e-9) === true);
}

/** Reports how much of the difference remains after excluding the elections affected by a machine stall. */
function describeStallEffect(
  a: ComparedCells['a'],
  b: ComparedCells['b'],
  undisturbed: ComparedCells['undisturbed'],
): string {
  const touched = `Machine stalls affected ${a.disturbed} of the first result's elections and ${b.disturbed} of the second's`;
  return undisturbed === null || undisturbed.interval === null
    ? `${touched}. Too few other elections remain to separate out their effect.`
    : `${touched}. Excluding those, the mean differs by ${formatDifference(undisturbed)} ms.`;
}

const phaseLabels: Partial<Record<ComparedFigure['figure'], string>> = phaseWords;

/**
 * Builds the table row for one metric.
 *
 * @param isOfRuns whether all figures are means over runs, in which case the table note names the statistic
 */
function rowOf(figure: ComparedFigure, isOfRuns: boolean): string[] {
  const { a, b, shown } = figure;
  const words = phaseLabels[figure.figure] ?? specOf(figure.figure).label;
  const name = isOfRuns ? words : `${words}, ${figure.statistic}`;
  return [
    name,
    digits(a),
    digits(b),
    formatDifference(figure),
    isOnlyDoubled(figure) ? 'doubled' : shown === 'none' ? '' : shown,
  ];
}
