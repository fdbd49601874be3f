/**
 * Defines the figures of an election once. The reader, the summary, the table of times, `explain`, the CSV and
 * `compare` derive from these entries. The phases have their own list, `phaseNames`. No side effects.
 */
import { countOrNull, type Election } from '../format/election.js';
import type { Quality } from './quality.js';
import type { CellSummary } from '../format/result.js';
import type { Summary } from '../statistics/statistics.js';

type FieldsOf<T, Value> = { [K in keyof T]-?: NonNullable<T[K]> extends Value ? K : never }[keyof T];

/** The fields of an election that hold a measured number. */
type Field = Exclude<FieldsOf<Election, number>, 'run' | 'atMs'>;

/** The figures that an election may lack. */
type OptionalField = { [F in Field]: undefined extends Election[F] ? F : never }[Field];

/** The figures whose statistics are in the summary of a case, under the same name. */
export type SummarizedField = Field & FieldsOf<CellSummary, Summary>;

/** The names of the figures in a comparison. */
export type ComparedElectionFigure =
  | 'elected'
  | 'committed'
  | 'known'
  | 'outage'
  | 'rounds'
  | 'splitVotes'
  | 'termSteps';

/** How a comparison judges a figure. */
export interface ComparisonRule {
  /** The quality that a worse value costs, or null if the figure only shows where a difference comes from. */
  readonly decides: Quality | null;
  /** Set if the p50 and the p99 are compared beside the mean. */
  readonly hasPercentiles?: true;
  /** Set for a time from a fault, which does not double by chance as counts and maxima do. */
  readonly isFailoverTime?: true;
}

/** One number of an election, and the outputs that show it. */
export interface ElectionFigure {
  /** Its field in `Election`, and its column in the CSV. */
  readonly field: Field;
  /** Its name in reports and comparisons. */
  readonly label: string;
  readonly unit: 'ms' | 'count';
  /** Set if an election may lack the field, as stored ones lack every new field. */
  readonly isOptional?: true;
  /** Set if the summary has its statistics. A time then also has a row in the report's table. */
  readonly inSummary?: true;
  readonly inCsv?: true;
  readonly inExplanation?: true;
  /** Set if only elections with measured phases are compared or tabulated, which excludes external systems. */
  readonly needsPhases?: true;
  /** The mean of the analytical model that the report shows beside it. */
  readonly expected?: 'meanMs' | 'readyMeanMs' | 'knownMeanMs';
  readonly compared?: ComparisonRule & {
    readonly figure: ComparedElectionFigure;
    /** The field that stands in for an unknown value. */
    readonly fallback?: Field;
  };
}

/** The compiler asks for an entry for each field, and for the flags that the types of a result imply. */
type Entry<F extends Field> = Omit<ElectionFigure, 'field'> &
  (F extends OptionalField ? { isOptional: true } : { isOptional?: never }) &
  (F extends SummarizedField ? { inSummary: true } : { inSummary?: never });

const entries: { readonly [F in Field]: Entry<F> } = {
  electedMs: {
    label: 'election latency',
    unit: 'ms',
    inSummary: true,
    inCsv: true,
    expected: 'meanMs',
    compared: { figure: 'elected', decides: 'electing', hasPercentiles: true, isFailoverTime: true },
  },
  resolutionMs: { label: 'polling error, at most', unit: 'ms', isOptional: true, inExplanation: true },
  readyMs: {
    label: 'until first commit',
    unit: 'ms',
    inSummary: true,
    inCsv: true,
    needsPhases: true,
    expected: 'readyMeanMs',
    compared: { figure: 'committed', decides: 'committing', isFailoverTime: true },
  },
  knownMs: {
    label: 'until known to all nodes',
    unit: 'ms',
    inSummary: true,
    inCsv: true,
    inExplanation: true,
    needsPhases: true,
    expected: 'knownMeanMs',
    compared: { figure: 'known', decides: null, fallback: 'readyMs' },
  },
  firstElectedMs: { label: 'until any node was elected', unit: 'ms' },
  outageMs: {
    label: 'client write outage',
    unit: 'ms',
    inSummary: true,
    inCsv: true,
    inExplanation: true,
    compared: { figure: 'outage', decides: 'availability', hasPercentiles: true, isFailoverTime: true },
  },
  observerCpuMs: { label: 'CPU time of the observer', unit: 'ms', isOptional: true },
  rounds: {
    label: 'rounds',
    unit: 'count',
    inSummary: true,
    inCsv: true,
    inExplanation: true,
    needsPhases: true,
    compared: { figure: 'rounds', decides: null },
  },
  splitVotes: {
    label: 'split votes',
    unit: 'count',
    inCsv: true,
    inExplanation: true,
    needsPhases: true,
    compared: { figure: 'splitVotes', decides: null },
  },
  termSteps: {
    label: 'new terms',
    unit: 'count',
    inSummary: true,
    inCsv: true,
    inExplanation: true,
    needsPhases: true,
    compared: { figure: 'termSteps', decides: null },
  },
  messages: { label: 'messages', unit: 'count', inSummary: true, inCsv: true, inExplanation: true },
  exits: { label: 'exits without a fault', unit: 'count', isOptional: true },
};

/** All figures, in the order in which the outputs list them. */
export const electionFigures: readonly ElectionFigure[] = (Object.keys(entries) as Field[]).map((field) => ({
  field,
  ...entries[field],
}));

/** The figures that the reader accepts as missing. */
export const optionalFields: readonly OptionalField[] = electionFigures.flatMap(({ field, isOptional }) =>
  isOptional ? (field as OptionalField) : [],
);

/** Returns the times or the counts that the summary of a case has. */
export function summarizedFigures(
  unit: ElectionFigure['unit'],
): (ElectionFigure & { field: SummarizedField })[] {
  return electionFigures.filter(
    (figure): figure is ElectionFigure & { field: SummarizedField } =>
      figure.inSummary === true && figure.unit === unit,
  );
}

/** Returns one figure of an election, or null if it was not observed. */
export function valueInElection(field: Field, election: Election): number | null {
  return countOrNull(election[field] ?? Number.NaN);
}
