/** The description of a chart that `draw.ts` passes to Observable Plot. */
import type * as Plot from '../../base/libraries/plot.cjs';
import type { Election } from '../../lab/result/format/election.js';

export interface Plan {
  /** The Plot options, apart from the default size, grid and fonts that `draw.ts` adds. */
  readonly options: Plot.PlotOptions;
  /** Panels with scales of their own. They have the same size, and their margins keep them apart. */
  readonly otherPanels?: readonly Pick<Plan, 'options' | 'points'>[];
  /** The legend entries. Each swatch is SVG for a 28 × 12 box. */
  readonly legend: readonly { readonly label: string; readonly swatch: string }[];
  /** The points that the user can inspect with the pointer or keyboard, in keyboard navigation order. */
  readonly points: readonly {
    readonly x: number;
    readonly y: number;
    readonly text: string;
    readonly election?: Election | undefined;
  }[];
}
