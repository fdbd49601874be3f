/** Exports charts as standalone SVG files, each with its title, subtitle, caption and legend. */
import { isChart, unfolded, type Report } from '../blocks.js';
import { drawTimeline, signDefs } from '../draw/timeline.js';
import type { Drawn } from '../draw/draw.js';
import { escapeMarkup } from '../browser/escape.js';
import { subtitleOf } from '../setup/subtitle.js';
import { svgFile } from './svg-file.js';
import { wrap } from './wrap.js';

const margin = 16;
const legendHeight = 24;
const width = 640;
const maxNameLength = 120;

/** The kinds of text above a drawing: how many characters fit the width, the height of a line, and the style. */
const textStyles = {
  title: { columns: 62, lineHeight: 22, style: 'font-size:17px;font-weight:600' },
  heading: { columns: 70, lineHeight: 20, style: 'font-size:15px;font-weight:600' },
  setup: { columns: 92, lineHeight: 18, style: 'fill:var(--ink)' },
  findings: { columns: 92, lineHeight: 18, style: 'fill:var(--alert)' },
  note: { columns: 92, lineHeight: 18, style: 'fill:var(--muted)' },
} as const;
const paragraphGap = 6;

/** A drawing with its legend, and with a heading if it shares a document with other charts. */
type Part = Pick<Drawn, 'legend'> & {
  readonly svg: string;
  readonly height: number;
  readonly heading?: string;
  /** What the lines and marks stand for. */
  readonly note?: string;
  readonly subtitle?: ReturnType<typeof subtitleOf> | undefined;
};

/** Whether a report has anything to export. */
export function hasPictures({ blocks }: Report): boolean {
  return unfolded(blocks).some((block) => isChart(block) || block.type === 'course');
}

async function drawCharts({
  title,
  blocks,
  result,
}: Report): Promise<(readonly [string, readonly Part[]])[]> {
  const { draw } = await import('../draw/draw.js');
  return unfolded(blocks).flatMap((block): (readonly [string, readonly Part[]])[] => {
    if (isChart(block)) {
      const { legend, drawings } = draw(block);
      const [{ svg, height }] = drawings as [Drawn['drawings'][number]];
      return [
        [
          block.title,
          [
            {
              legend,
              svg,
              height,
              note: block.note,
              subtitle: result && subtitleOf(result, block.cases, block.type === 'trade'),
            },
          ],
        ],
      ];
    }
    return block.type === 'course' ? [[title, drawTimeline(block.election)]] : [];
  });
}

/** Returns one SVG document with all charts, one below the other. */
export async function renderSheet(report: Report): Promise<string> {
  const parts = (await drawCharts(report)).flatMap(([heading, own]) =>
    own.map((part, at) => (at === 0 ? { ...part, heading } : part)),
  );
  return pictureOf(report.title, parts);
}

/**
 * Returns one SVG document per chart, keyed by the title in kebab case, e.g. `election-latency-distribution`.
 */
export async function renderPictures(report: Report): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const [heading, parts] of await drawCharts(report)) {
    const name =
      heading
        .toLowerCase()
        .match(/[a-z0-9]+/gu)
        ?.join('-')
        .slice(0, maxNameLength) ?? '';
    // Titles contain the names of cases, which may differ only in signs that a file name drops.
    let free = name;
    for (let count = 2; files.has(free); count += 1) free = `${name}-${count}`;
    files.set(free, pictureOf(heading, parts));
  }
  return files;
}

/** Stacks the parts into one SVG document, each below its own legend. */
function pictureOf(title: string, parts: readonly Part[]): string {
  let top = paragraphGap;
  const paragraph = (kind: keyof typeof textStyles, text = ''): string => {
    if (text === '') return '';
    const { columns, lineHeight, style } = textStyles[kind];
    const lines = wrap(text, columns).map((line) => {
      top += lineHeight;
      return `<text y="${top}" style="${style}">${escapeMarkup(line)}</text>`;
    });
    top += paragraphGap;
    return lines.join('');
  };
  const titleText = paragraph('title', title);
  const content = parts.map(({ legend, svg, height, heading, subtitle, note }) => {
    if (heading !== undefined) top += margin;
    const texts = [
      paragraph('heading', heading),
      paragraph('setup', subtitle?.setup),
      paragraph('findings', subtitle?.findings),
      paragraph('note', note),
    ];
    top += paragraphGap;
    const head = layLegend(legend);
    const part = `<g transform="translate(0 ${top})">${head.content}</g><svg y="${top + head.height}" width="${width}" height="${height}" overflow="visible">${svg}</svg>`;
    top += head.height + height + 10;
    return texts.join('') + part;
  });
  const paperWidth = width + 2 * margin;
  const paper = `<rect x="${-margin}" width="${paperWidth}" height="${top}" style="fill:var(--paper)"/>`;
  return svgFile({
    title,
    viewBox: [-margin, 0, paperWidth, top],
    fontSize: 13,
    content: [`<defs>${signDefs}</defs>`, paper, titleText, ...content].join('\n'),
  });
}

/** Lays out legend items from left to right, wrapping into rows as needed. */
function layLegend(legend: Drawn['legend']): { readonly content: string; readonly height: number } {
  let left = 0;
  let row = 0;
  const items = legend.map(({ label, swatch }) => {
    // Text cannot be measured without a browser, so assume 7.6 pixels per character, the width of a wide
    // letter.
    const itemWidth = 54 + label.length * 7.6;
    if (left > 0 && left + itemWidth > width) [left, row] = [0, row + 1];
    const place = `translate(${Math.round(left)} ${row * legendHeight})`;
    left += itemWidth;
    return `<g transform="${place}">${swatch}<text x="36" y="10.5">${escapeMarkup(label)}</text></g>`;
  });
  return { content: items.join(''), height: items.length === 0 ? 0 : (row + 1) * legendHeight };
}
