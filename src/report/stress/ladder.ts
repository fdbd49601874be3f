/** Charts the ladders of a stress test, which are its loads of one kind that differ in one number. */
import { counted } from '../../base/text/format.js';
import { intensityScales, type IntensityScale } from '../../lab/load/intensity.js';
import { weightOn } from '../../lab/verdict/thresholds.js';
import type { Block, Panel } from '../blocks.js';
import { areSystems, contentionsOf, eventOf, isTested, withoutControls, type Contended } from './cases.js';
import { writeP99Ms } from './clients.js';
import { describeOthers, independentOptions, sampleOptions, sweptOptions } from '../sweep/swept-options.js';
import { digits } from '../words.js';

/** The cases of one setting under the loads of one scale. */
interface Ladder {
  readonly scale: IntensityScale;
  /** The other options that the test varies, or an empty string. */
  readonly setting: string;
  /** The control, if there is one, and then the loads from the lightest to the heaviest. */
  readonly cases: readonly Contended[];
}

/** Returns a ladder for each scale and setting that has at least two loads, and each of them once. */
function laddersOf(all: readonly Contended[], cores: number): Ladder[] {
  const cells = all.map(({ of }) => of);
  const swept = sweptOptions(cells);
  // Any other option that changes with the load would share in its threshold.
  const candidates = swept.filter(
    ({ name }) => name !== 'contention' && name !== 'durationMs' && !sampleOptions.has(name),
  );
  const options = independentOptions(candidates, cells);
  const settings = cells.map((each) => describeOthers(each, options, 'contention'));
  const ladders: Ladder[] = [];
  for (const scale of intensityScales(contentionsOf(all), cores)) {
    for (const setting of new Set(settings)) {
      const withSetting = all.filter((_, at) => settings[at] === setting);
      const cases = casesOnScale(withSetting, scale);
      const hasEachLoadOnce = contentionsOf(cases).length === cases.length;
      if (withoutControls(cases).length > 1 && hasEachLoadOnce) ladders.push({ scale, setting, cases });
    }
  }
  return ladders;
}

/** Returns the controls, and then the loads of a scale from the lightest to the heaviest. */
function casesOnScale(cases: readonly Contended[], scale: IntensityScale): Contended[] {
  const onScale = cases.filter(
    ({ contention }) => contention === 'none' || scale.intensities.has(contention),
  );
  return onScale.toSorted((a, b) => weightOn(scale, a.contention) - weightOn(scale, b.contention));
}

/** Returns one chart for each scale, with a line for each setting. It leaves out the cases that were not tested. */
export function ladderCharts(all: readonly Contended[], cores: number): Block[] {
  const ladders = laddersOf(all, cores);
  const scales = new Set(ladders.map(({ scale }) => scale));
  const charts: Block[] = [];
  for (const scale of scales) {
    const onScale = ladders.filter((ladder) => ladder.scale === scale);
    const panels = panelsOf(onScale, eventOf(all));
    if (panels.length === 0) continue;
    charts.push({
      type: 'panels',
      title: scales.size === 1 ? 'Stability by load' : `Stability by load ${scale.pattern}`,
      note: chartNote(onScale, all),
      x: `${scale.unit} (N in ${scale.pattern})`,
      isReversed: scale.isReversed,
      panels,
    });
  }
  return charts;
}

/** Returns the panels that have a point. */
function panelsOf(ladders: readonly Ladder[], event: string): Panel[] {
  const gaps = panelOf(
    ladders,
    'max heartbeat gap, % of the timeout',
    ({ gapShare }) => gapShare && 100 * gapShare,
  );
  const counts = panelOf(ladders, `${event}s`, ({ counting, falseElections }) =>
    counting === 'unknown' ? null : falseElections,
  );
  const delays = panelOf(ladders, 'write p99, ms', ({ runs }) => writeP99Ms(runs));
  const panels = [{ ...gaps, limit: 100 }, counts, delays];
  return panels.filter(({ lines }) => lines.some(({ points }) => points.length > 0));
}

function panelOf(
  ladders: readonly Ladder[],
  label: string,
  valueOf: (judged: Contended) => number | null,
): Panel {
  const lines = ladders.map(({ scale, setting, cases }, at) => {
    const points = [];
    for (const judged of cases.filter(isTested)) {
      const x = scale.intensities.get(judged.contention);
      const y = valueOf(judged);
      if (x === undefined || y === null) continue;
      points.push({ x, y, interval: null, text: `${judged.name}, ${label}: ${digits(y)}` });
    }
    return { label: setting, colour: setting === '' ? null : at, points };
  });
  return { y: label, lines };
}

function chartNote(ladders: readonly Ladder[], all: readonly Contended[]): string {
  const untested = ladders.flatMap(({ cases }) => cases).filter((each) => !isTested(each));
  const sentences = ['The load gets heavier from left to right.'];
  if (!areSystems(all)) sentences.push('The dashed line is the election timeout.');
  if (untested.length > 0) sentences.push(`Left out: ${counted(untested.length, 'untested case')}.`);
  return sentences.join(' ');
}
