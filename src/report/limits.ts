/** Checks a result against the limits of `--fail-above`, and words the verdict. */
import { flawOf, hadNoEffect } from '../lab/analysis/case-problems.js';
import { latenciesOf } from '../lab/result/latency.js';
import type { CellResult, Result } from '../lab/result/result.js';
import { inOrder, nearestRank } from '../lab/result/statistics.js';
import { inMs, listed } from '../text/format.js';
import { say, type Block } from './blocks.js';
import { counted, latencyInMs } from './words.js';

/** The highest value of a figure that each case may have. */
export type Limit = { readonly max: number } & (
  | {
      readonly figure: 'latency';
      /** The statistic as the user wrote it, such as `p99`, and its percentile as a fraction. Null is the mean. */
      readonly name: string;
      readonly share: number | null;
    }
  | { readonly figure: 'clientWait' }
  /** A count over all runs of a case, or a rate per minute. */
  | { readonly figure: 'falseElections'; readonly isRate: boolean }
);

/** Returns whether all cases are within all limits, and the sentences that say so. No limits give no sentences. */
export function checkLimits(
  { cells, complete }: Result,
  limits: readonly Limit[],
): { passed: boolean; blocks: Block[] } {
  if (limits.length === 0) return { passed: true, blocks: [] };
  const flawed = cells.flatMap((measured) => {
    const flaw = flawOf(measured) ?? (hadNoEffect(measured) ? { what: 'had no effective contention' } : null);
    const subject = measured.cell.name === '' ? 'the benchmark' : `the case "${measured.cell.name}"`;
    return flaw === null
      ? []
      : [{ measured, text: `The limits are not met, because ${subject} ${flaw.what}.` }];
  });
  const sound = cells.filter((each) => !flawed.some(({ measured }) => measured === each));
  const checks = limits.map((limit) => ({
    limit,
    values: sound.map((measured) => ({ name: measured.cell.name, value: valueOf(measured, limit) })),
  }));
  const exceeded = checks.flatMap(({ limit, values }) =>
    values
      .filter(({ value }) => value > limit.max)
      .map(({ name, value }) => {
        const [shown, max] = formatApart(limit, value);
        return `${nameOf(limit)} of ${shown} exceeds the limit of ${max}${name === '' ? '' : ` (${name})`}.`;
      }),
  );
  const failures = [...flawed.map(({ text }) => text), ...exceeded];
  if (failures.length > 0) return { passed: false, blocks: failures.map((text) => say(text, 'bad')) };
  if (!complete)
    return { passed: false, blocks: [say('The run ended early, so it does not meet the limits.', 'bad')] };
  const met = checks.map(({ limit, values }) => {
    const [shown, max] = formatApart(limit, Math.max(...values.map(({ value }) => value)));
    const where = cells.length > 1 ? ', in the worst case,' : '';
    return `${nameOf(limit)} of ${shown}${where} is within the limit of ${max}.${sampleNote(sound, limit)}`;
  });
  const idle = sound.filter(
    ({ cell, runs }) => cell.contention !== 'none' && runs.some(({ exerted }) => !exerted),
  );
  const doubt = `The contention did not take effect in every run of ${listed(idle.map(({ cell }) => cell.name))}, so the limits prove less there.`;
  return {
    passed: true,
    blocks: [...met.map((text) => say(text, 'good')), ...(idle.length === 0 ? [] : [say(doubt, 'warning')])],
  };
}

function valueOf(measured: CellResult, limit: Limit): number {
  const { runs, summary } = measured;
  switch (limit.figure) {
    case 'latency': {
      const latencies = latenciesOf(measured);
      // A stress run injects no fault while it has no leader.
      if (latencies.length === 0) return Infinity;
      return limit.share === null
        ? latencies.reduce((sum, ms) => sum + ms, 0) / latencies.length
        : nearestRank(inOrder(latencies), limit.share);
    }
    case 'clientWait': {
      const waits =
        runs.length > 0
          ? runs.map(({ clients }) => clients?.longestWaitMs ?? Infinity)
          : latenciesOf(measured, 'outageMs');
      return waits.reduce((longest, ms) => Math.max(longest, ms), 0);
    }
    case 'falseElections':
      return (
        summary.falseElections /
        (limit.isRate ? runs.reduce((sum, run) => sum + run.durationMs, 0) / 60_000 : 1)
      );
  }
}

function nameOf(limit: Limit): string {
  if (limit.figure === 'latency') return `Election latency ${limit.name}`;
  if (limit.figure === 'clientWait') return 'The longest client wait';
  return limit.isRate ? 'The false election rate' : 'The false election count';
}

/** Formats a value and its limit, with more digits if a value above the limit would look equal to it. */
function formatApart(limit: Limit, value: number): [value: string, max: string] {
  if (limit.figure === 'falseElections') {
    const unit = limit.isRate ? ' per minute' : '';
    return [`${Number(value.toFixed(2))}${unit}`, `${Number(limit.max.toPrecision(3))}${unit}`];
  }
  const isClose = value > limit.max && inMs(value) === inMs(limit.max);
  return [
    isClose ? `${Number(value.toFixed(3))} ms` : latencyInMs(value),
    `${Number(limit.max.toFixed(3))} ms`,
  ];
}

/** Says if a case has too few elections for a percentile: its tail should hold at least three of them. */
function sampleNote(cells: readonly CellResult[], limit: Limit): string {
  if (limit.figure !== 'latency' || limit.share === null || limit.share === 1) return '';
  const count = Math.min(...cells.map((each) => latenciesOf(each).length));
  const needed = Math.round(3 / (1 - limit.share));
  return count >= needed
    ? ''
    : ` It rests on ${counted(count, 'election')}; a reliable ${limit.name} needs ${needed.toLocaleString('en')}.`;
}
