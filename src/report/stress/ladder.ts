/** Finds the ladders of a stress test, which are its loads of one kind that differ in one number, and charts them. */
import { counted } from '../../base/text/format.js';
import { intensityScales, type IntensityScale } from '../../lab/contention/intensity.js';
import type { Block, Panel } from '../blocks.js';
import { areSystems, contentionsOf, eventOf, isTested, withoutControls, type Contended } from './cases.js';
import { serviceOf } from './clients.js';
import { describeOthers, independentOptions, sampleOptions, sweptOptions } from '../sweep/swept-options.js';
import { digits } from '../words.js';

/** The cases of one setting under the loads of one scale. */
export interface Ladder {
  readonly scale: IntensityScale;
  /** The other options that the test varies, or an empty string. */
  readonly setting: string;
  /** The control, if there is one, and then the loads from the lightest to the heaviest. */
  readonly cases: readonly Contended[];
  /** Whether the test has no load outside the ladder. */
  readonly hasAllLoads: boolean;
}

/** Returns a ladder for each scale and setting that has at least two loads, and each of them once. */
export function laddersOf(all: readonly Contended[], cores: number): Ladder[] {
  const cells = all.map(({ of }) => of);
  const swept = sweptOptions(cells);
  // Any other option that changes with the load would share in its threshold.
  const options = independentOptions(
    swept.filter(({ name }) => name !== 'contention' && name !== 'durationMs' && !sampleOptions.has(name)),
    cells,
  );
  const settings = cells.map((each) => describeOthers(each, options, 'contention'));
  return intensityScales(contentionsOf(all), cores).flatMap((scale) => {
    const severityOf = ({ contention }: Contended): number =>
      contention === 'none'
        ? -Infinity
        : (scale.isReversed ? -1 : 1) * (scale.intensities.get(contention) ?? 0);
    return [...new Set(settings)].flatMap((setting) => {
      const cases = all
        .filter(
          ({ contention }, at) =>
            settings[at] === setting && (contention === 'none' || scale.intensities.has(contention)),
        )
        .toSorted((a, b) => severityOf(a) - severityOf(b));
      return withoutControls(cases).length > 1 && contentionsOf(cases).length === cases.length
        ? {
            scale,
            setting,
            cases,
            hasAllLoads: withoutControls(all).every(({ contention }) => scale.intensities.has(contention)),
          }
        : [];
    });
  });
}

/** Returns one chart for each scale, with a line for each setting. It leaves out the cases that were not tested. */
export function ladderCharts(all: readonly Contended[], cores: number): Block[] {
  const ladders = laddersOf(all, cores);
  const scales = [...new Set(ladders.map(({ scale }) => scale))];
  return scales.flatMap((scale): Block[] => {
    const own = ladders.filter((ladder) => ladder.scale === scale);
    const panels = [
      {
        ...panelOf(own, 'max heartbeat gap, % of the timeout', ({ gapShare }) => gapShare && 100 * gapShare),
        limit: 100,
      },
      panelOf(own, `${eventOf(all)}s`, ({ counting, falseElections }) =>
        counting === 'unknown' ? null : falseElections,
      ),
      panelOf(own, 'write p99, ms', (each) => serviceOf([each])?.delayMs ?? null),
    ].filter(({ lines }) => lines.some(({ points }) => points.length > 0));
    if (panels.length === 0) return [];
    const untested = own.flatMap(({ cases }) => cases.filter((each) => !isTested(each))).length;
    return [
      {
        type: 'panels',
        title: `Stability by load${scales.length === 1 ? '' : ` ${scale.pattern}`}`,
        note: `The load gets heavier from left to right.${areSystems(all) ? '' : ' The dashed line is the election timeout.'}${untested === 0 ? '' : ` Left out: ${counted(untested, 'untested case')}.`}`,
        x: `${scale.unit} (N in ${scale.pattern})`,
        isReversed: scale.isReversed,
        panels,
      },
    ];
  });
}

function panelOf(
  ladders: readonly Ladder[],
  label: string,
  valueOf: (each: Contended) => number | null,
): Panel {
  const lines = ladders.map(({ scale, setting, cases }, at) => ({
    label: setting,
    colour: setting === '' ? null : at,
    points: cases.filter(isTested).flatMap((each) => {
      const x = scale.intensities.get(each.contention);
      const y = valueOf(each);
      return x === undefined || y === null
        ? []
        : { x, y, interval: null, text: `${each.name}, ${label}: ${digits(y)}` };
    }),
  }));
  return { y: label, lines };
}
