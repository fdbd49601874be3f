/** Tabulates how each case of a sweep differs from its reference. */
import type { Block } from '../blocks.js';
import { digits, formatDifference, percent } from '../words.js';
import { withOptionColumns } from './option-columns.js';
import { effectOf, pairsLevel, type ComparedSweep, type Pair } from './pairs.js';
import { largestGrowth } from './phase-growth.js';

/** Tabulates the differences behind the headline. */
export function differencesTable(sweep: ComparedSweep): Block[] {
  const { cells, options, figure, intervals } = sweep;
  const [comparison] = sweep.comparisons;
  if (comparison === undefined || comparison.pairs.every(({ whole }) => whole.interval === null)) return [];
  const { option, pairs, reference } = comparison;
  const hasCampaign = pairs.some(({ campaign }) => campaign !== null);
  const phases = pairs.map((pair) => (hasCampaign ? describeGrowth(pair) : ''));
  const hasPhases = phases.some((text) => text !== '');
  const notes = [
    `Against ${reference}${options.length > 1 ? ' at equal settings' : ''}.`,
    `CI: the ${percent(pairsLevel)} confidence interval${intervals > 1 ? `, corrected for ${intervals} comparisons` : ''}.`,
    ...(pairs.some(({ whole }) => whole.isRough)
      ? ['With so few samples, it comes from geometric means.']
      : []),
    ...(hasCampaign ? ['Campaign: failed rounds, pre-vote and vote.'] : []),
    ...(hasPhases ? ['Phase: the one that differs most, as a mean.'] : []),
  ];
  const caption = `Difference, ${figure.unit}`;
  const table: Block = {
    type: 'table',
    head: [
      caption,
      `${figure.label} (CI)`,
      ...(hasCampaign ? ['campaign p50 (CI)'] : []),
      ...(hasPhases ? ['phase'] : []),
    ],
    rows: pairs.map(({ measured, whole, campaign }, at) => [
      measured.cell.name,
      formatDifference(whole, figure.digits),
      ...(campaign === null ? [] : [formatDifference(campaign)]),
      ...(hasPhases ? [phases[at] ?? ''] : []),
    ]),
    note: notes.join(' '),
  };
  if (options.length > 1) return withOptionColumns([table], cells, sweep);
  // The values are shorter than the names, so that each row fits in one line.
  const rows = pairs.map(({ measured }, at) =>
    (table.rows[at] ?? []).with(0, String(option.valueIn(measured))),
  );
  return [{ ...table, caption, head: table.head.with(0, option.label), rows }];
}

function describeGrowth(pair: Pair): string {
  const effect = effectOf(pair);
  if (effect === null) return '';
  const growth = largestGrowth(effect);
  if (growth === null) return 'unclear';
  const { names, difference } = growth;
  return names.length > 1
    ? names.join(' or ')
    : `${names[0]} ${effect.shown.difference > 0 ? '+' : '−'}${digits(difference)}`;
}
