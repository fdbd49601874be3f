/** Refuses the loads that an engine cannot apply, and names the nearest that it can. */
import { maxBurdenMs } from '../../base/limits.js';
import { refuseOption } from '../../base/options/option-table.js';
import { describePauseFile } from './pause-file.js';
import { canonicalText, isPause, meanPeriodMs, type Load } from './load.js';

/** A simulation leaves out no pause, so shorter periods would keep it in one trial almost for ever. */
const minSimulatedPeriodMs = 1;

/** @throws {ElectorateError} `invalidOption` */
export function checkOnThreads(load: Load): void {
  const { text, kind, file, cycle } = load;
  const simulation = '`--engine simulation` of `stress` or `bench`';
  if (file !== undefined) {
    const longestMs = Math.ceil(file.longestMs);
    const fixed = `${kind}:${longestMs}/${repetitionPeriodMs(longestMs, 1000)}@current-leader`;
    const example = longestMs < maxBurdenMs ? ` (on threads, ${fixed} repeats its longest pause)` : '';
    refuseOption('contention', text, `to name a file only with ${simulation}${example}`);
  }
  if (meanPeriodMs(load) > maxBurdenMs)
    refuseOption(
      'contention',
      text,
      `to have a period of up to ${maxBurdenMs} ms in real time (with ${simulation}, that of hog, stop or disk may be a day)`,
    );
  if (cycle?.hasRandomLength)
    refuseOption(
      'contention',
      text,
      `to have pauses of a fixed length, as in ${withFixedLength(load)} (only a simulation draws random lengths: see \`engine\`)`,
    );
}

/** @throws {ElectorateError} `invalidOption` */
export function checkSimulated(load: Load): void {
  const { text, traits, file } = load;
  if (!isPause(load)) {
    const instead =
      traits.takes === 'disk'
        ? 'disk:200/~1000@all (or set `storeDelay`)'
        : 'hog:~80/~1000@all, because virtual time has no CPU to compete for';
    refuseOption('contention', text, `in a simulation to be a pause such as ${instead}`);
  }
  if (meanPeriodMs(load) < minSimulatedPeriodMs)
    refuseOption(
      'contention',
      text,
      `in a simulation to have a period of at least ${minSimulatedPeriodMs} ms${file ? ` (${describePauseFile(file)})` : ''}`,
    );
}

/** Whether threads refuse a load even with a fixed length, because it has a file or too long a period. */
export function needsSimulation(load: Load): boolean {
  return load.fileName !== null || meanPeriodMs(load) > maxBurdenMs;
}

/** Returns the text of a load without the `~` before its length, because only a simulation draws lengths. */
export function withFixedLength(load: Load): string {
  if (load.cycle?.hasRandomLength !== true) return load.text;
  const { hasRandomLength: _hasRandomLength, ...cycle } = load.cycle;
  return canonicalText({ ...load, cycle });
}

/** Returns a period for repeating a pause on threads. The cluster then rests at least as long as it pauses. */
export function repetitionPeriodMs(pauseMs: number, minRestMs: number): number {
  return Math.min(maxBurdenMs, 1000 * Math.ceil((pauseMs + Math.max(pauseMs, minRestMs)) / 1000));
}
