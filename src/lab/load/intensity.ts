/** Finds the loads of a sweep that differ only in one number, which can then be the axis of a chart. */
import { canonicalText, countOf, numbersOf, type Load } from './load.js';
import { parseLoads } from './parse.js';

/** Contentions that differ only in their intensity. */
export interface IntensityScale {
  /** The contention with `N` in place of the number, such as `burners:Nx`. Mixed units become the plain one. */
  readonly pattern: string;
  /** What the number counts. */
  readonly unit: string;
  /**
   * Whether a larger number is a lighter load, as with a quota or the period of a duty cycle. A longer period of a
   * quota makes each pause longer, and so is heavier.
   */
  readonly isReversed: boolean;
  /** The number of each contention. `none` is 0 if that is the same as no load. */
  readonly intensities: ReadonlyMap<string, number>;
}

/** One number of a contention. */
interface Position {
  readonly contention: string;
  readonly loads: readonly Load[];
  readonly load: Load;
  /** 0 for the amount of that load, and 1 for its period. */
  readonly place: number;
}

/**
 * Returns each scale that has two different loads. The only load of a sweep makes a scale with `none`.
 * @param cores The CPU count of the machine that ran the loads, which `2x` refers to.
 */
export function intensityScales(texts: readonly string[], cores: number): IntensityScale[] {
  const loaded = [...new Set(texts)].filter((text) => text !== 'none');
  const groups = Map.groupBy(loaded.flatMap(positionsOf), (each) =>
    patternOf(each, false).toSorted().join('+'),
  );
  return [...groups.values()].flatMap((group) => {
    const first = group[0] as Position;
    const { load, loads, place } = first;
    const isQuota = load.traits.amount === 'quota';
    const hasNone = loads.length === 1 && place === 0 && !isQuota && texts.includes('none');
    const levels = new Set(group.map((each) => plainValueOf(each, cores))).size;
    if (levels < 2 && !(hasNone && loaded.length === 1)) return [];

    // Rounding to whole threads can make two multiples the same load.
    const keepsSuffix =
      place === 0 && levels === group.length && group.every((each) => each.load.suffix === load.suffix);
    const intensities = new Map<string, number>(hasNone ? [['none', 0]] : []);
    for (const each of group)
      intensities.set(each.contention, keepsSuffix ? writtenValueOf(each.load) : plainValueOf(each, cores));
    return {
      pattern: patternOf(first, keepsSuffix).join('+'),
      unit: place > 0 ? 'ms' : unitOf(load, keepsSuffix),
      isReversed: isQuota ? place === 0 : place > 0,
      intensities,
    };
  });
}

function positionsOf(contention: string): Position[] {
  const loads = parseLoads(contention);
  return loads.flatMap((load) => numbersOf(load).map((_, place) => ({ contention, loads, load, place })));
}

/** Returns the text of each load, with `N` for the number at this position. */
function patternOf({ loads, load, place }: Position, keepsSuffix: boolean): string[] {
  const isCounted = load.traits.amount === 'count' && !keepsSuffix;
  const variable = keepsSuffix && load.suffix === 'm' ? 'Nm' : 'N';
  const numbers = numbersOf(load).map((number, at) => (at === place ? variable : number));
  const pattern = canonicalText(isCounted ? { ...load, suffix: '' } : load, numbers);
  return loads.map((each) => (each === load ? pattern : canonicalText(each)));
}

/** Returns a number in the unit of its kind, with a count instead of a multiple. */
function plainValueOf({ load, place }: Position, cores: number): number {
  return load.traits.amount === 'count' ? countOf(load, cores) : (numbersOf(load)[place] as number);
}

function writtenValueOf({ cycle, size, suffix }: Load): number {
  return cycle?.forMs ?? (suffix === 'm' ? Number((10 * size).toPrecision(15)) : size);
}

function unitOf({ kind, traits, suffix }: Load, keepsSuffix: boolean): string {
  if (keepsSuffix && suffix === 'm') return 'millicores';
  const unit = traits.unit || kind;
  return keepsSuffix && suffix === 'x' && traits.amount === 'count' ? `${unit} per CPU` : unit;
}
