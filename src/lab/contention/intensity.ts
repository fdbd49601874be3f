/** Finds the loads of a sweep that differ only in one number, which can then be the axis of a chart. */
import { declaredLoads } from './contentions.js';
import { contentions } from './kinds.js';

/** Contentions that differ only in their intensity. */
export interface IntensityScale {
  /** The contention with `N` in place of the number, such as `burners:Nx`. */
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

/** Returns each scale that has two loads. The only load of a sweep makes a scale with `none`. */
export function intensityScales(texts: readonly string[]): IntensityScale[] {
  const loaded = [...new Set(texts)].filter((text) => text !== 'none');
  const scales = new Map<string, IntensityScale & { readonly intensities: Map<string, number> }>();
  for (const text of loaded) {
    const loads = declaredLoads(text);
    for (const [at, { text: word, kind, isLimit }] of loads.entries()) {
      // Digits after an `@` belong to a node or a priority.
      const numbers = [...word.replace(/@.*/su, '').matchAll(/([\d.]+)([a-z]?)/gu)];
      for (const [place, { 1: digits = '', 2: suffix = '', index }] of numbers.entries()) {
        const own = `${word.slice(0, index)}N${word.slice(index + digits.length)}`;
        const pattern = loads.map((load, other) => (other === at ? own : load.text)).join('+');
        const startsAtNone = texts.includes('none') && loads.length === 1 && place === 0 && !isLimit;
        const scale = scales.get(pattern) ?? {
          pattern,
          unit: place > 0 ? 'ms' : unitOf(kind, suffix),
          isReversed: isLimit ? place === 0 : place > 0,
          intensities: new Map(startsAtNone ? [['none', 0]] : []),
        };
        scale.intensities.set(text, Number(digits));
        scales.set(pattern, scale);
      }
    }
  }
  return [...scales.values()].filter(
    ({ intensities }) => intensities.size >= (intensities.has('none') && loaded.length > 1 ? 3 : 2),
  );
}

function unitOf(kind: string, suffix: string): string {
  const unit = Object.hasOwn(contentions, kind) ? (contentions[kind]?.unit ?? kind) : kind;
  if (suffix === 'm') return 'millicores';
  return suffix === 'x' && kind !== 'flood' ? `${unit} per CPU` : unit;
}
