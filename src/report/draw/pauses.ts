/** Draws the pauses of a file over time, with a dashed line for each election timeout. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart } from '../blocks.js';
import { seriesColour } from './palette.js';
import type { Plan } from './plan.js';
import { formatTick, logTicks } from './ticks.js';

/** The axis reaches this factor beyond the shortest and the longest time. */
const headroom = 1.5;
/** About this many labels fit above each other beside the narrow drawing. */
const maxLabels = 17;

export function drawPauses({
  pauses,
  timeoutsMs,
  from,
  duration,
  x,
}: Extract<Chart, { readonly type: 'pauses' }>): Plan {
  // Pauses of microseconds and timeouts of seconds share the axis, so it is logarithmic.
  const timesMs = [...pauses.map(({ y }) => y), ...timeoutsMs];
  const bottomMs = timesMs.reduce((min, ms) => Math.min(min, ms)) / headroom;
  const topMs = timesMs.reduce((max, ms) => Math.max(max, ms)) * headroom;
  const colour = seriesColour(0);
  return {
    legend: [],
    points: pauses,
    options: {
      marginLeft: 48,
      marginRight: 62,
      x: { domain: [from, from + duration], label: x, insetLeft: 6 },
      y: {
        type: 'log',
        domain: [bottomMs, topMs],
        label: 'length of a pause, ms (log scale)',
        ticks: logTicks([bottomMs, topMs], 8),
        tickFormat: formatTick,
      },
      marks: [
        Plot.ruleX(pauses, { x: 'x', y1: bottomMs, y2: 'y', stroke: colour, strokeOpacity: 0.35 }),
        Plot.dot(pauses, { x: 'x', y: 'y', fill: colour, r: 2 }),
        Plot.ruleY(timeoutsMs, { stroke: 'var(--alert)', strokeDasharray: '4 3' }),
        Plot.text(labelled(timeoutsMs, topMs / bottomMs), {
          y: (ms: number) => ms,
          text: (ms: number) => `${formatTick(ms)} ms`,
          frameAnchor: 'right',
          textAnchor: 'start',
          dx: 5,
        }),
      ],
    },
  };
}

/** Leaves out each timeout whose label would overlap the one below it, on an axis that spans this factor. */
function labelled(timeoutsMs: readonly number[], axisFactor: number): number[] {
  const minFactor = axisFactor ** (1 / maxLabels);
  const kept: number[] = [];
  for (const ms of timeoutsMs) if (ms >= minFactor * (kept.at(-1) ?? 0)) kept.push(ms);
  return kept;
}
