/**
 * Draws one contention run as panels on one time axis. The panels share one plot, whose y axis counts pixels
 * from the top.
 */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Election } from '../../lab/result/format/election.js';
import type { RunSeries } from '../../lab/result/format/run.js';
import type { Chart } from '../blocks.js';
import { describeElection, digits } from '../words.js';
import type { Plan } from './plan.js';

type RunChart = Extract<Chart, { readonly type: 'run' }>;
type Values = readonly (number | null)[];

const loadWords: Readonly<Record<keyof RunSeries['load'], string>> = {
  stalled: 'a node is stalled',
  cpuWait: 'a node waits for a CPU',
  throttled: 'the CPU quota is used up',
  writing: 'a disk write is pending',
  mainBusy: 'the main thread is busy',
};
/** A kind of load gets a panel if it reaches this percentage in some step. The strongest always does. */
const notablePercent = 50;
/** Heights in pixels. */
const heights = { title: 26, load: 26, gaps: 110, clients: 70, marks: 14, leader: 20, axis: 40 };

const signs = {
  gap: ['heartbeat gap', '<path d="M0 6H28" style="stroke:var(--s0);stroke-width:2"/>'],
  stall: [
    'gap with the follower’s own stall',
    '<rect width="28" height="12" style="fill:var(--s0);fill-opacity:.2"/>',
  ],
  limit: [
    'election timeout',
    '<path d="M0 6H28" style="stroke:var(--alert);stroke-width:1.5;stroke-dasharray:5 3"/>',
  ],
  timedOut: [
    'a follower timed out',
    '<path d="M10 2l8 8m0-8l-8 8" style="stroke:var(--alert);stroke-width:2"/>',
  ],
  falseElection: ['false election', '<path d="M14 0L20 11H8z" style="fill:var(--alert)"/>'],
  averted: [
    'averted by pre-vote',
    '<path d="M14 0L20 11H8z" style="fill:none;stroke:var(--alert);stroke-width:1.4"/>',
  ],
  fault: ['injected fault', '<path d="M14 0L20 11H8z" style="fill:var(--muted)"/>'],
} as const;

/** A part of the drawing. */
interface Panel {
  readonly marks: readonly Plot.Markish[];
  readonly signs?: readonly (keyof typeof signs)[];
  readonly points?: Plan['points'];
}

/** The place of a panel's plotting area, in pixels from the top. */
interface Band {
  readonly top: number;
  readonly bottom: number;
}

export function drawRun(chart: RunChart, width: number): Plan {
  const { series, x } = chart;
  let bottom = 0;
  const titles: { readonly text: string; readonly y: number }[] = [];
  const addBand = (text: string, height: number): Band => {
    const top = bottom + heights.title;
    titles.push({ text, y: top - 11 });
    bottom = top + height;
    return { top, bottom };
  };
  // An external system shows neither its heartbeats nor its timers.
  const hasGaps = chart.timeouts.length > 0 || series.gapMs.some((ms) => ms !== null);
  const panels = [
    ...notableLoads(series).map((kind) =>
      areaPanel(
        series.load[kind],
        series,
        addBand(`Load: ${loadWords[kind]}, % of the time`, heights.load),
        100,
        'var(--s1)',
      ),
    ),
    ...(hasGaps ? [gapsPanel(chart, addBand('Longest heartbeat gap, ms', heights.gaps))] : []),
    ...(series.clientMs.some((ms) => ms !== null)
      ? [clientPanel(series, addBand('Client latency, ms', heights.clients), !hasGaps)]
      : []),
    leaderPanel(chart, addBand('Leader', heights.marks + heights.leader), width),
  ];
  return {
    legend: panels
      .flatMap((panel) => panel.signs ?? [])
      .map((sign) => ({ label: signs[sign][0], swatch: signs[sign][1] })),
    // The elections come first, so that the keyboard reaches them at once.
    points: panels.toReversed().flatMap(({ points }) => points ?? []),
    options: {
      height: bottom + heights.axis,
      marginTop: 0,
      marginLeft: 38,
      marginBottom: heights.axis,
      x: { label: x, domain: [0, secondsAt(series, series.leader.length)] },
      y: { axis: null, domain: [bottom, 0] },
      marks: [
        ...panels.flatMap(({ marks }) => marks),
        Plot.text(titles, {
          ...halo,
          frameAnchor: 'left',
          textAnchor: 'start',
          y: 'y',
          text: 'text',
          fontWeight: 600,
        }),
      ],
    },
  };
}

const halo = { fill: 'var(--ink)', stroke: 'var(--paper)', strokeWidth: 4 };

function notableLoads({ load }: RunSeries): (keyof RunSeries['load'])[] {
  const kinds = Object.keys(loadWords) as (keyof RunSeries['load'])[];
  // One busy step, such as the start of the load, is not worth a panel.
  const peakOf = (kind: (typeof kinds)[number]): number => load[kind].toSorted((a, b) => b - a)[2] ?? 0;
  const min = Math.min(notablePercent, Math.max(...kinds.map(peakOf)));
  if (min > 0) return kinds.filter((kind) => peakOf(kind) >= min);
  // An empty list means that the load was not observed, which a flat line would deny.
  return kinds.filter((kind) => load[kind].length > 0).slice(0, 1);
}

function areaPanel(values: Values, series: RunSeries, band: Band, max: number, colour: string): Panel {
  const steps = stepsOf(values, series, scaleOf(band, max));
  const style = { fill: colour, fillOpacity: 0.55 };
  return {
    marks: [...axisOf(band, max), Plot.areaY(steps, { ...stepped, y1: band.bottom, y2: '1', ...style })],
  };
}

/** @param describesSteps Whether this panel has the points that describe each step, in place of the gaps. */
function clientPanel(series: RunSeries, band: Band, describesSteps: boolean): Panel {
  const max = roundUp(largest(series.clientMs));
  const yOf = scaleOf(band, max);
  return {
    ...areaPanel(series.clientMs, series, band, max, 'var(--s4)'),
    points: describesSteps ? stepPoints(series.clientMs, series, yOf) : [],
  };
}

function stepPoints(
  values: Values,
  series: RunSeries,
  yOf: (value: number) => number,
): NonNullable<Plan['points']> {
  return values.map((ms, at) => ({
    x: secondsAt(series, at + 0.5),
    y: yOf(ms ?? 0),
    text: describeStep(series, at),
  }));
}

function gapsPanel({ series, timeouts }: RunChart, band: Band): Panel {
  const { gapMs, sharedGapMs, timedOutMs } = series;
  const timeoutMs = timeouts.reduce((most, each) => Math.max(most, each.electionTimeoutMs), 0);
  // A follower's own stall can be many timeouts long. It is cut off, so that the other gaps stay readable.
  const max = roundUp(
    Math.max(1.1 * timeoutMs, largest(gapMs), Math.min(3 * timeoutMs, largest(sharedGapMs))),
  );
  const yOf = scaleOf(band, max);
  const limit = timeouts.map(({ atMs, electionTimeoutMs }) => [atMs / 1000, yOf(electionTimeoutMs)]);
  const timedOut = timedOutMs.flatMap((ms, at) =>
    ms === null ? [] : [[secondsAt(series, at + 0.5), yOf(ms)]],
  );
  const hasStalls = sharedGapMs.some((ms, at) => (ms ?? 0) > (gapMs[at] ?? 0) + timeoutMs / 5);
  return {
    signs: [
      'gap',
      ...(hasStalls ? (['stall'] as const) : []),
      'limit',
      ...(timedOut.length > 0 ? (['timedOut'] as const) : []),
    ],
    points: stepPoints(gapMs, series, yOf),
    marks: [
      ...axisOf(band, max),
      // Label the timeout on the axis, unless that would cover the label of the maximum.
      Plot.text(
        yOf(timeoutMs) > band.top + 14 && yOf(timeoutMs) < band.bottom - 14 ? [digits(timeoutMs)] : [],
        { ...onAxis, y: yOf(timeoutMs), fill: 'var(--alert)' },
      ),
      Plot.areaY(hasStalls ? stepsOf(sharedGapMs, series, yOf) : [], {
        ...stepped,
        y1: band.bottom,
        y2: '1',
        fill: 'var(--s0)',
        fillOpacity: 0.2,
      }),
      Plot.line(stepsOf(gapMs, series, yOf), { ...stepped, y: '1', stroke: 'var(--s0)', strokeWidth: 1.4 }),
      Plot.line([...limit, [secondsAt(series, gapMs.length), limit.at(-1)?.[1]]], {
        ...stepped,
        y: '1',
        stroke: 'var(--alert)',
        strokeDasharray: '5 3',
      }),
      Plot.dot(timedOut, { x: '0', y: '1', symbol: 'times', r: 4.5, stroke: 'var(--alert)', strokeWidth: 2 }),
    ],
  };
}

function describeStep(series: RunSeries, at: number): string {
  const gapMs = series.gapMs[at] ?? null;
  const sharedMs = series.sharedGapMs[at];
  const clientMs = series.clientMs[at] ?? null;
  const stall =
    (sharedMs ?? 0) > (gapMs ?? 0) + 1 ? ` (${digits(sharedMs)} ms with the follower’s stall)` : '';
  const leader = series.leader[at] ?? null;
  const parts = [
    leader === null ? 'no leader' : `${leader} leads`,
    ...(gapMs === null ? [] : [`heartbeat gap ${digits(gapMs)} ms${stall}`]),
    ...(series.timedOutMs[at] === null ? [] : ['a follower timed out']),
    ...(clientMs === null ? [] : [`client latency ${digits(clientMs)} ms`]),
  ];
  return `${secondsAt(series, at).toFixed(2)} s: ${parts.join(', ')}`;
}

function leaderPanel({ series, elections }: RunChart, { top, bottom }: Band, width: number): Panel {
  const { leader } = series;
  const nodes = [...new Set(leader)].toSorted();
  const starts = [...leader.keys()].filter((at) => at === 0 || leader[at] !== leader[at - 1]);
  const terms = starts.flatMap((from, at) => {
    const node = leader[from] ?? null;
    const until = starts[at + 1] ?? leader.length;
    if (node === null) return [];
    const fits = ((until - from) / leader.length) * (width - 54) >= 7 * node.length + 2;
    const x1 = secondsAt(series, from);
    const x2 = secondsAt(series, until);
    return [
      {
        x1,
        x2,
        x: (x1 + x2) / 2,
        text: fits ? node : '',
        fill: leaderColours[nodes.indexOf(node) % leaderColours.length],
      },
    ];
  });
  const y = top + heights.marks / 2 - 1;
  const marked = elections.map((election) => ({
    x: Math.max(0, election.atMs) / 1000,
    y,
    election,
    sign: signOf(election),
  }));
  const dots = (sign: keyof typeof signs, fill: string, stroke = fill): Plot.Markish =>
    Plot.dot(
      marked.filter((each) => each.sign === sign),
      { x: 'x', y: 'y', symbol: 'triangle', r: 4, fill, stroke },
    );
  return {
    signs: [...new Set(marked.map(({ sign }) => sign))],
    points: marked.map(({ x, election }) => ({ x, y, election, text: describeElection(election) })),
    marks: [
      Plot.rect(terms, {
        x1: 'x1',
        x2: 'x2',
        y1: top + heights.marks,
        y2: bottom,
        fill: 'fill',
        fillOpacity: 0.35,
        insetRight: 0.5,
      }),
      Plot.text(terms, { x: 'x', y: bottom - heights.leader / 2, text: 'text', fill: 'var(--ink)' }),
      dots('fault', 'var(--muted)'),
      dots('averted', 'var(--paper)', 'var(--alert)'),
      dots('falseElection', 'var(--alert)'),
    ],
  };
}

/** The series colours without that of the alerts. */
const leaderColours = [0, 2, 5, 4, 1, 6, 7].map((series) => `var(--s${series})`);

function signOf({ fault, outcome }: Election): keyof typeof signs {
  return fault !== null ? 'fault' : outcome === 'saved' ? 'averted' : 'falseElection';
}

const stepped = { x: '0', curve: 'step-after' } as const;

/** Returns the corners of a staircase. A missing value interrupts it, and repeated values need no corner. */
function stepsOf(values: Values, series: RunSeries, yOf: (value: number) => number): [number, number][] {
  const ys = [...values, null].map((value) => (value === null ? Number.NaN : Math.round(yOf(value))));
  return ys.flatMap((y, at): [number, number][] => {
    const x = secondsAt(series, at);
    const before = ys[at - 1] ?? Number.NaN;
    if (Object.is(y, before)) return [];
    return Number.isNaN(y) ? [[x, before], [x, y]] : [[x, y]]; // prettier-ignore
  });
}

const onAxis = { frameAnchor: 'left', textAnchor: 'end', dx: -5 } as const;

function axisOf({ top, bottom }: Band, max: number): Plot.Markish[] {
  const labels = [[top + 3, digits(max)], [bottom - 3, '0']]; // prettier-ignore
  return [
    Plot.ruleY([top], { stroke: 'var(--grid)' }),
    Plot.ruleY([bottom], { stroke: 'var(--muted)' }),
    Plot.text(labels, { ...onAxis, y: '0', text: '1', fill: 'var(--muted)' }),
  ];
}

function scaleOf({ top, bottom }: Band, max: number): (value: number) => number {
  return (value) => bottom - (bottom - top) * Math.min(1, value / max);
}

function secondsAt({ stepMs }: RunSeries, step: number): number {
  return (step * stepMs) / 1000;
}

function largest(values: Values): number {
  return Math.max(1, ...values.map((value) => value ?? 0));
}

/** Rounds up to a number that suits the end of an axis, such as 150 or 400. */
function roundUp(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(value)) / 2;
  return Math.ceil(value / unit) * unit;
}
