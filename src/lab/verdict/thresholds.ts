/** Finds the load at which a setting begins to fail, among loads of one kind that differ in one number. No side effects. */
import { intensityScales, type IntensityScale } from '../load/intensity.js';
import type { Threshold } from '../result/format/stress-verdict.js';
import { holds, type JudgedCase } from './case-verdict.js';
import type { Setting } from './settings.js';

/** @param cores The CPU count of the machine that ran the loads. */
export function thresholdsOf(settings: readonly Setting[], cores: number): Threshold[] {
  const loads = settings.flatMap(({ cases }) => cases.map(({ load }) => load));
  const sweepsTimeout = new Set(settings.map(({ timeoutMs }) => timeoutMs)).size > 1;
  const thresholds: Threshold[] = [];
  for (const scale of intensityScales(loads, cores)) {
    for (const { variant, timeoutMs, cases } of settings) {
      const bounds = boundsOn(scale, cases);
      if (bounds === null) continue;
      const options = sweepsTimeout ? { ...variant, electionTimeoutMs: timeoutMs ?? 'adaptive' } : variant;
      thresholds.push({ options, ...bounds });
    }
  }
  return thresholds;
}

/** Returns a number that is higher for a heavier load of a scale. The control is the lightest. */
export function weightOn(scale: IntensityScale, load: string): number {
  if (load === 'none') return -Number.MAX_VALUE;
  const intensity = scale.intensities.get(load) ?? 0;
  return scale.isReversed ? -intensity : intensity;
}

/** Returns null unless the cases have two loads of the scale, and have tested one. */
function boundsOn(scale: IntensityScale, cases: readonly JudgedCase[]): Omit<Threshold, 'options'> | null {
  const ladder = cases
    .filter(
      ({ load, measured }) =>
        measured.cell.fault === null && (load === 'none' || scale.intensities.has(load)),
    )
    .toSorted((a, b) => weightOn(scale, a.load) - weightOn(scale, b.load));
  const loaded = ladder.filter(({ load }) => load !== 'none');
  if (new Set(loaded.map(({ load }) => load)).size < 2) return null;
  if (loaded.every(({ outcome }) => outcome === 'notTested')) return null;
  const failing = ladder.filter(({ outcome }) => outcome === 'failed').map(({ load }) => load);
  const held = loaded.findLast((each) => holds(each) && !failing.includes(each.load))?.load ?? null;
  const failed = failing[0] ?? null;
  const isOrdered = held === null || failed === null || weightOn(scale, held) < weightOn(scale, failed);
  return { held, failed, isOrdered };
}
