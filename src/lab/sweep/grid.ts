/** Describes how the cases of a sweep relate to each other. */
import type { CellResult } from '../result/format/result.js';

/** An option that a sweep varies. */
export interface SweptOption {
  readonly name: string;
  readonly words: string;
  /** The unit of a numeric value, or an empty string. */
  readonly unit: string;
  /** The head of its column or the label of its axis, with the unit. */
  readonly label: string;
  /** Returns the value of a case. A number has the unit of the label. */
  readonly valueIn: (measured: CellResult) => string | number;
  /** Returns the value of a case for a legend, such as `election timeout 150 ms`. */
  readonly describe: (measured: CellResult) => string;
}

/** A sweep is about these options wherever they stand in its command. */
export const subjectOptions: readonly string[] = ['contention', 'system', 'design', 'profile'];

/** How the cases of a sweep relate to each other. */
export interface SweepGrid {
  /** The independent options, in the order in which they were listed. Cases that form no grid have only their name. */
  readonly options: readonly SweptOption[];
  /** The options that follow from those, so that a difference includes their effect. */
  readonly dependent: readonly SweptOption[];
  /** One comparison for each option. */
  readonly comparisons: readonly SweepComparison[];
}

/** A comparison along one option. */
export interface SweepComparison {
  readonly option: SweptOption;
  readonly isLoad: boolean;
  /** The value that the others are compared with, as a phrase such as `design=standard`. */
  readonly reference: string;
  /** Returns the case that has the reference value and otherwise equal options. That case may lack data. */
  readonly referenceOf: (measured: CellResult) => CellResult | undefined;
  /** Words the other options of a case. The text is empty if only one option is swept. */
  readonly settingOf: (measured: CellResult) => string;
}
