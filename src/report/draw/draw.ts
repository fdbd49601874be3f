/**
 * Renders charts to SVG with Observable Plot and an in-memory DOM. This module is slow to load, so import it
 * only when drawing.
 */
import * as Plot from '../../base/libraries/plot.cjs';
import { parseHTML } from '../../base/libraries/linkedom.cjs';
import type { Chart } from '../blocks.js';
import { xmlText } from '../browser/escape.js';
import { drawGrid } from './grid.js';
import { drawLines } from './lines.js';
import { drawMarks } from './marks.js';
import { drawPauses } from './pauses.js';
import type { Plan } from './plan.js';
import { drawBars, drawRanges } from './rows.js';
import { drawRun } from './run.js';
import { formatTick, logTicks } from './ticks.js';
import { drawPanels, drawTrend } from './trend.js';
import { drawTrade } from './trade.js';

/**
 * A chart drawn at two widths. Phones get their own drawing, because scaling one down would make the text too
 * small.
 */
export interface Drawn extends Pick<Plan, 'legend' | 'points'> {
  readonly drawings: readonly {
    readonly svg: string;
    readonly width: number;
    readonly height: number;
    /** The pixel coordinates of the points, as alternating x and y values. */
    readonly places: readonly number[];
  }[];
}

/** The drawing widths in CSS pixels: half a desktop window, and a phone. */
const widths = [640, 340];

export function draw(chart: Chart): Drawn {
  const plans = widths.map((width) => ({ width, plan: planOf(chart, width) }));
  const { legend, points, otherPanels = [] } = (plans[0] as (typeof plans)[number]).plan;
  return {
    legend,
    points: [...points, ...otherPanels.flatMap((panel) => panel.points)],
    drawings: plans.map(({ width, plan }) => drawingOf(width, plan)),
  };
}

function planOf(chart: Chart, width: number): Plan {
  switch (chart.type) {
    case 'lines':
      return drawLines(chart);
    case 'trend':
      return drawTrend(chart, width);
    case 'trade':
      return drawTrade(chart, width);
    case 'panels':
      return drawPanels(chart, width);
    case 'run':
      return drawRun(chart, width);
    case 'pauses':
      return drawPauses(chart);
    case 'grid':
      return drawGrid(chart, width);
    case 'marks':
      return drawMarks(chart, width);
    case 'bars':
      return drawBars(chart, width);
    case 'ranges':
      return drawRanges(chart, width);
  }
}

/** The members of Plot's SVG element that this module uses. The project compiles without DOM types. */
interface Element {
  readonly outerHTML: string;
  getAttribute(name: 'height'): string;
  scale(name: 'x' | 'y'): { apply(value: number): number };
}

const { document } = parseHTML('<!doctype html><html></html>');

const grid = { stroke: 'var(--grid)', strokeOpacity: 1 };

function drawingOf(width: number, plan: Plan): Drawn['drawings'][number] {
  const first = panelOf(width, plan);
  const others = (plan.otherPanels ?? []).map((panel) => panelOf(width, panel));
  // The other panels are drawn first, so that their grids do not cross labels that reach into them.
  const content = others.map(({ svg }) => svg.replaceAll(/^<svg[^>]*>|<\/svg>$/gu, '')).join('');
  return {
    ...first,
    svg: first.svg.replace(/^<svg[^>]*>/u, (tag) => tag + content),
    places: [first, ...others].flatMap(({ places }) => places),
  };
}

function panelOf(
  width: number,
  { options, points }: Pick<Plan, 'options' | 'points'>,
): Drawn['drawings'][number] {
  const isNarrow = width < 500;
  const maxTicks = isNarrow ? 6 : 10;
  const isLogDomain = options.x?.type === 'log' && Array.isArray(options.x.domain);
  const xAxis = {
    ticks: isNarrow ? 5 : 8,
    ...(isLogDomain
      ? { ticks: logTicks(options.x?.domain as [number, number], maxTicks), tickFormat: formatTick }
      : {}),
    ...options.x,
  };
  const yAxis = { ticks: 5, ...options.y };
  const drawn = Plot.plot({
    document,
    width,
    height: isNarrow ? 250 : 330,
    marginTop: 26,
    marginLeft: isNarrow ? 40 : 48,
    marginRight: 16,
    marginBottom: 40,
    className: 'plot',
    style: { fontSize: isNarrow ? '11px' : '12.5px', overflow: 'visible' },
    ...options,
    x: {
      labelArrow: 'none',
      ...xAxis,
      label:
        options.x?.label === null
          ? null
          : `${options.x?.label}${options.x?.type === 'log' ? ' (log scale)' : ''}`,
    },
    y: { labelArrow: 'none', ...yAxis },
    marks: [
      ...(options.x?.axis === null ? [] : [Plot.gridX({ ...grid, ticks: xAxis.ticks })]),
      ...(options.y?.axis === null ? [] : [Plot.gridY({ ...grid, ticks: yAxis.ticks })]),
      ...(options.marks ?? []),
    ],
  }) as unknown as Element;
  const x = drawn.scale('x');
  const y = drawn.scale('y');
  return {
    svg: shorten(xmlText(drawn.outerHTML)),
    width,
    height: Number(drawn.getAttribute('height')),
    places: points.flatMap((point) => [Math.round(x.apply(point.x)), Math.round(y.apply(point.y))]),
  };
}

/** Truncates coordinates to one decimal, and removes Plot's style sheet, since the page has its own. */
function shorten(svg: string): string {
  return svg
    .replace(/<style>.*?<\/style>/su, '')
    .replaceAll(/ (?:d|transform|[xy][12]?|width|height)="[^"]*"/gu, (attribute) =>
      attribute.replaceAll(/(\.\d)\d+/gu, '$1'),
    );
}
