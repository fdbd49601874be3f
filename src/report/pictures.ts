/** Exports charts as standalone SVG files, each with its title, legend, and light and dark colours. */
import { isChart, unfolded, type Report } from './blocks.js';
import { drawTimeline, signDefs } from './draw/timeline.js';
import type { Drawn } from './draw/draw.js';
import { paletteCss, patternDefs } from './draw/palette.js';
import { escapeMarkup } from './browser/escape.js';

const margin = 16;
const legendHeight = 24;
const width = 640;
const maxNameLength = 120;

/**
 * Returns one SVG document per chart, keyed by the title in kebab case, e.g. `election-latency-distribution`.
 */
export async function renderPictures({ title, blocks }: Report): Promise<Map<string, string>> {
  const { draw } = await import('./draw/draw.js');
  const pictures = unfolded(blocks).flatMap((block) => {
    if (isChart(block)) {
      const { legend, drawings } = draw(block);
      const [{ svg, height }] = drawings as [Drawn['drawings'][number]];
      return [[block.title, pictureOf(block.title, [{ legend, svg, height }])] as const];
    }
    return block.type === 'course' ? [[title, pictureOf(title, drawTimeline(block.election))] as const] : [];
  });
  const files = new Map<string, string>();
  for (const [heading, picture] of pictures) {
    const name =
      heading
        .toLowerCase()
        .match(/[a-z0-9]+/gu)
        ?.join('-')
        .slice(0, maxNameLength) ?? '';
    // Titles contain the names of cases, which may differ only in signs that a file name drops.
    let free = name;
    for (let count = 2; files.has(free); count += 1) free = `${name}-${count}`;
    files.set(free, picture);
  }
  return files;
}

/** Stacks the parts into one SVG document, each below its own legend. */
function pictureOf(
  title: string,
  parts: readonly (Pick<Drawn, 'legend'> & { svg: string; height: number })[],
): string {
  let top = 40;
  const content = parts.map(({ legend, svg, height }) => {
    const head = layLegend(legend);
    const part = `<g transform="translate(0 ${top})">${head.content}</g><svg y="${top + head.height}" width="${width}" height="${height}" overflow="visible">${svg}</svg>`;
    top += head.height + height + 10;
    return part;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${-margin} 0 ${width + 2 * margin} ${top}" width="${width + 2 * margin}" height="${top}" role="img" aria-labelledby="title" font-family="system-ui, sans-serif" font-size="13">
<title id="title">${escapeMarkup(title)}</title>
<style>${paletteCss}
text { fill: var(--ink); white-space: pre; }
svg { color: var(--ink); }</style>
<defs>${patternDefs}${signDefs}</defs>
<rect x="${-margin}" width="${width + 2 * margin}" height="${top}" style="fill:var(--paper)"/>
<text y="26" font-size="17" font-weight="600">${escapeMarkup(title)}</text>
${content.join('\n')}
</svg>
`;
}

/** Lays out legend items from left to right, wrapping into rows as needed. */
function layLegend(legend: Drawn['legend']): { readonly content: string; readonly height: number } {
  let [left, row] = [0, 0];
  const items = legend.map(({ label, swatch }) => {
    // Text cannot be measured without a browser, so assume 7.6 pixels per character, the width of a wide
    // letter.
    const itemWidth = 54 + label.length * 7.6;
    if (left > 0 && left + itemWidth > width) [left, row] = [0, row + 1];
    const place = `translate(${Math.round(left)} ${row * legendHeight})`;
    left += itemWidth;
    return `<g transform="${place}">${swatch}<text x="36" y="10.5">${escapeMarkup(label)}</text></g>`;
  });
  return { content: items.join(''), height: (row + 1) * legendHeight };
}
