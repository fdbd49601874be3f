/** Collects the samples that both sides of a comparison have of one case. */
import type { CellResult } from '../result/format/result.js';
import { minSamplesForP99 } from '../result/statistics/statistics.js';
import { specOf } from './figures.js';
import { electionSamples, runSamples, type Samples } from './figure-samples.js';
import type { ComparedCells, ComparedFigure } from './compared.js';

/** The samples that both sides have of one case. Each list has one entry per turn. */
export interface Table {
  readonly a: readonly CellResult[];
  readonly b: readonly CellResult[];
  readonly sampled: ComparedCells['sampled'];
  /** Whether the samples are elections on a real machine, whose speed drifts within a run. */
  readonly drifts: boolean;
  /** Whether a tolerance was given, and the sides are simulations with the same seed in each turn. */
  readonly isExact: boolean;
  readonly rows: readonly (Pick<ComparedFigure, 'figure' | 'statistic'> & {
    readonly turns: readonly (readonly [Samples, Samples])[];
    /** False if all samples of both sides are equal, so that the figure cannot raise an alarm. */
    readonly varies: boolean;
  })[];
}

/** Returns null if the sides have no figure of this kind in common. */
export function tableOf(
  a: Table['a'],
  b: Table['b'],
  sampled: Table['sampled'],
  hasTolerance: boolean,
): Table | null {
  const samplesOf = sampled === 'election' ? electionSamples : runSamples;
  const ofA = a.map(samplesOf);
  const ofB = b.map(samplesOf);
  const none: Samples = { values: [] };
  const rows = [...(ofA[0]?.keys() ?? [])].flatMap((figure) => {
    const turns = ofA.map((each, at) => [each.get(figure) ?? none, ofB[at]?.get(figure) ?? none] as const);
    const all = turns.flat().map(({ values }) => values);
    const [sample] = all.find(({ length }) => length > 0) ?? [];
    const varies = all.some((values) => values.some((value) => value !== sample));
    return (specOf(figure).hasPercentiles ? (['mean', 'p50', 'p99'] as const) : (['mean'] as const)).flatMap(
      (statistic) => {
        // A turn that lacks the samples for a figure must not hide what the other turns show.
        const needed = statistic === 'p99' ? minSamplesForP99 : 1;
        const usable = turns.filter((turn) => turn.every(({ values }) => values.length >= needed));
        return usable.length === 0 ? [] : [{ figure, statistic, turns: usable, varies }];
      },
    );
  });
  const isSimulated = [...a, ...b].every(({ cell }) => cell.engine === 'simulation');
  const drifts = sampled === 'election' && !isSimulated;
  const hasSameSeeds = a.every(({ cell }, at) => cell.cluster.seed === b[at]?.cell.cluster.seed);
  const isExact = hasTolerance && isSimulated && hasSameSeeds;
  return rows.length === 0 ? null : { a, b, sampled, drifts, isExact, rows };
}
