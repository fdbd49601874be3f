/**
 * Draws elections as a scatter plot. The shape of a mark shows the outcome, and its letter and colour show
 * the cause.
 */
import * as Plot from '../../base/libraries/plot.cjs';
import type { BlameCause, Election } from '../../lab/result/format/election.js';
import { isDisturbed } from '../../lab/result/figures/machine-stalls.js';
import type { Chart } from '../blocks.js';
import { scaleOf } from './scale.js';
import { causeWords, describeElection, outcomeWords } from '../words.js';
import { styleOf } from './palette.js';
import type { Plan } from './plan.js';

type Marks = Extract<Chart, { readonly type: 'marks' }>;
type Dot = Marks['marks'][number];

const symbols = { elected: 'circle', returned: 'diamond2', saved: 'square2', nobody: 'triangle2' } as const;

/** The largest radius of a mark, in pixels. */
const radius = 7;

export function drawMarks({ marks, cell, x, y }: Marks, width: number): Plan {
  const to = 1.01 * Math.max(1, ...marks.map((mark) => mark.x));
  // Shrink the marks to fit the horizontal distance between neighbours.
  const size = Math.max(2.5, Math.min(radius, (width - 64) / to / 2));
  const isHollow = (election: Election): boolean => isDisturbed(election, cell);
  const elections = marks.map(({ election }) => election);
  return {
    legend: legendOf(elections, elections.some(isHollow)),
    points: marks.map((mark) => ({ ...mark, text: describeElection(mark.election) })),
    options: {
      x: {
        domain: [0, to],
        label: x,
        ticks: Math.min(Math.floor(to), width < 500 ? 5 : 8),
        tickFormat: ',d',
      },
      y: { ...scaleOf(marks.map((mark) => mark.y)), label: y },
      marks: [
        Plot.dot(marks, {
          x: 'x',
          y: 'y',
          r: size,
          symbol: ({ election }: Dot) => symbols[election.outcome],
          fill: ({ election }: Dot) => (isHollow(election) ? 'var(--paper)' : colourOf(election)),
          stroke: ({ election }: Dot) => colourOf(election),
        }),
        Plot.text(size < radius ? [] : marks, {
          x: 'x',
          y: 'y',
          text: ({ election }: Dot) => causeWords[causeOf(election) ?? 'fault'][0],
          fill: ({ election }: Dot) => (isHollow(election) ? 'var(--ink)' : 'var(--paper)'),
          fontSize: 10.5,
          fontWeight: 700,
        }),
      ],
    },
  };
}

/** Returns the cause of a false election, or null if the fault was injected or the cause was not analysed. */
function causeOf({ blame }: Election): BlameCause | null {
  return blame === null || blame.cause === 'fault' ? null : blame.cause;
}

function colourOf(election: Election): string {
  const cause = causeOf(election);
  return cause === null ? 'var(--s0)' : styleOf(cause).fill;
}

/** Builds the legend for the outcomes and causes that occur in these elections. */
function legendOf(elections: readonly Election[], hasHollow: boolean): Plan['legend'] {
  const outcomes = new Set(elections.map(({ outcome }) => outcome));
  const causes = new Set(elections.map(causeOf));
  const shape = { elected: 'M8 6a6 6 0 1 0 12 0a6 6 0 1 0-12 0z', returned: 'M14-2L22 6L14 14L6 6z', saved: 'M8 0H20V12H8z', nobody: 'M14-1L21 12H7z' }; // prettier-ignore
  return [
    ...(Object.keys(outcomeWords) as Election['outcome'][])
      .filter((outcome) => outcomes.has(outcome))
      .map((outcome) => ({
        label: outcomeWords[outcome],
        swatch: `<path d="${shape[outcome]}" style="fill:var(--s0)"/>`,
      })),
    ...(hasHollow
      ? [
          {
            label: 'affected by a machine stall',
            swatch: `<path d="${shape.elected}" style="fill:var(--paper);stroke:var(--s0);stroke-width:1.6"/>`,
          },
        ]
      : []),
    ...(Object.keys(causeWords) as BlameCause[])
      .filter((cause) => causes.has(cause))
      .map((cause) => ({ label: causeWords[cause][1], swatch: styleOf(cause).swatch })),
  ];
}
