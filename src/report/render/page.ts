/** Renders a report as one self-contained HTML file, with inline styles, data and scripts. */
import { readFile } from 'node:fs/promises';
import { deflateSync } from 'node:zlib';
import type { Election } from '../../lab/result/format/election.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { isChart, unfolded, type Block, type Chart, type Report } from '../blocks.js';
import { withLoadInCaption } from '../shared-load.js';
import type { PageData } from '../browser/data.js';
import type { Drawn } from '../draw/draw.js';
import { drawTimeline, signDefs } from '../draw/timeline.js';
import { patternDefs } from '../draw/palette.js';
import { markup, trusted, type Markup } from './markup.js';
import { pageStyle } from './style.js';
import { holdsFigures } from './text.js';
import { withUnits } from './wrap.js';
import { electionTitle, explanationBlocks } from '../explain.js';

/**
 * Above this many elections, the report includes details only for those with a timeline, to keep the file
 * small enough to share.
 */
const maxDetailedElections = 1000;

/** Returns the HTML document. Everything except the per-election dialog works without JavaScript. */
export async function renderPage({ title, blocks, cells }: Report): Promise<string> {
  const { draw } = await import('../draw/draw.js');
  const areFew = cells.reduce((sum, { elections }) => sum + elections.length, 0) <= maxDetailedElections;
  const detailed = cells.flatMap((cell) =>
    cell.elections
      .filter(({ timeline }) => areFew || timeline !== null)
      .map((election) => ({ cell, election })),
  );
  const context: Context = {
    drawn: new Map(
      unfolded(blocks)
        .filter(isChart)
        .map((chart) => [chart, draw(chart)]),
    ),
    numbers: new Map(detailed.map(({ election }, number) => [election, number])),
  };
  const data: PageData = {
    charts: [...context.drawn.values()].map(({ points, drawings }) => ({
      points: points.map(({ text, election }) => [text, (election && context.numbers.get(election)) ?? null]),
      places: drawings.map(({ places }) => places),
    })),
    elections: detailed.map(({ cell, election }) => {
      return { title: electionTitle(cell, election), body: explanationMarkup(election, cell) };
    }),
  };
  const body = sectionsOf(blocks).map(
    (section) => markup`<section>${section.map((block) => blockMarkup(block, context))}</section>`,
  );
  return shell(title, body, data, await inlineScript(new URL('../browser/main.js', import.meta.url)));
}

/** Renders the step-by-step explanation of an election as HTML for the dialog. */
export function explanationMarkup(election: Election, measured: Pick<CellResult, 'costs'>): string {
  const nothingDrawn: Context = { drawn: new Map(), numbers: new Map() };
  return markup`${explanationBlocks(election, measured).map((block) => blockMarkup(block, nothingDrawn))}`
    .text;
}

/**
 * Returns a browser module after all that it imports, without the imports and exports, because a single-file page has
 * no modules to import. The top-level names of those modules must therefore differ.
 */
export async function inlineScript(url: URL, inlined: Set<string> = new Set()): Promise<string> {
  if (inlined.has(url.href)) return '';
  inlined.add(url.href);
  const text = await readFile(url, 'utf8');
  let imported = '';
  for (const [, path = ''] of text.matchAll(/^import .*['"](.+)['"];$/gmu))
    imported += `${await inlineScript(new URL(path, url), inlined)}\n`;
  return imported + text.replaceAll(/^import .*$|^export (?=\w)/gmu, '').replaceAll(/^export \{\};$/gmu, '');
}

/** Splits the blocks into sections, starting a new section at each heading. */
function sectionsOf(blocks: readonly Block[]): Block[][] {
  const sections: Block[][] = [[]];
  for (const block of blocks) {
    if (block.type === 'heading') sections.push([]);
    sections.at(-1)?.push(block);
  }
  return sections;
}

interface Context {
  readonly drawn: ReadonlyMap<Chart, Drawn>;
  readonly numbers: ReadonlyMap<Election, number>;
}

function blockMarkup(block: Block, { drawn, numbers }: Context): Markup {
  switch (block.type) {
    case 'heading':
      return markup`<h2>${block.text}</h2>`;
    case 'sentence': {
      const text = block.pageText ?? block.text;
      if (block.tone === 'answer') return markup`<h1>${textMarkup(text)}</h1>`;
      return markup`<p class="${block.tone}">${block.isLiteral ? text : textMarkup(text)}</p>`;
    }
    case 'table':
      return tableMarkup(withLoadInCaption(block), numbers);
    case 'facts': {
      const isLong = block.facts.some(([, value]) => value.length > 40);
      return markup`<dl class="facts ${isLong ? 'long' : ''}">${block.facts.map(([name, value]) => markup`<div><dt>${name}</dt><dd>${textMarkup(value)}</dd></div>`)}</dl>`;
    }
    case 'histogram':
      return markup``;
    case 'paste':
      return markup`<pre tabindex="0">${block.text}</pre>`;
    case 'fold':
      return markup`<details><summary>${textMarkup(block.label)}</summary><section>${block.blocks.map((part) => blockMarkup(part, { drawn, numbers }))}</section></details>`;
    case 'course':
      return markup`${drawTimeline(block.election).map(
        ({ svg, height, legend }) =>
          markup`<div>${trusted(`<svg class="course" height="${height}" aria-hidden="true">${svg}</svg>`)}${legendMarkup(legend)}</div>`,
      )}`;
    default:
      return chartMarkup(block, drawn.get(block) as Drawn);
  }
}

/**
 * Renders text in backticks as code, and allows line breaks between the parts of long contention names such
 * as `hog:400/1000@leader`.
 */
function textMarkup(text: string): Markup[] {
  // Most of the tens of thousands of table cells in a page have none of these signs.
  if (!/[`+@:–(]/u.test(text)) return [markup`${withUnits(text)}`];
  return withUnits(text)
    .split(/(`[^`]*`)/u)
    .map((part) =>
      part.startsWith('`')
        ? markup`<code>${part.slice(1, -1)}</code>`
        : markup`${part.split(/(?<=[^ (])(?=[+@]\w)|(?<=\w:)(?=[\w/~]{5})/u).map((piece, at) => (at === 0 ? intervalsMarkup(piece) : markup`<wbr />${intervalsMarkup(piece)}`))}`,
    );
}

/** Keeps each interval, such as `137–145` or `(−2.1 to +5.0)`, on one line. */
function intervalsMarkup(text: string): Markup {
  const parts = text.split(/(\b\d[\d.,]*–[\d.,∞]+|\([+−0][\d.,<∞]* to [+−0][\d.,<∞]*\))/u);
  return markup`${parts.map((part, at) => (at % 2 === 0 ? markup`${part}` : markup`<span class="interval">${part}</span>`))}`;
}

/** Renders a table that scrolls horizontally on narrow screens, where its minor columns come last. */
function tableMarkup(
  {
    caption = '',
    keyColumns = 1,
    head,
    rows,
    note = '',
    glossary = '',
    opens,
    pageOnlyParts = [],
    minorColumns = [],
  }: Extract<Block, { readonly type: 'table' }>,
  numbers: ReadonlyMap<Election, number>,
): Markup {
  // A wide table would be cut off in half of the page.
  const isWide = head.length > 7 || rows.some((row) => row.join('').length > 60);
  const classes = head.map(
    (name, column) =>
      `${holdsFigures(rows, column) ? 'figure' : 'text'}${[...pageOnlyParts, ...minorColumns].includes(name) ? ' secondary' : ''}`,
  );
  const cells = (row: readonly string[], at: number): Markup[] =>
    row.map((cell, column) => {
      const number = column === 0 && opens?.[at] !== undefined ? numbers.get(opens[at]) : undefined;
      if (column >= keyColumns) return markup`<td class="${classes[column] ?? ''}">${textMarkup(cell)}</td>`;
      return number === undefined
        ? markup`<th scope="row" class="${classes[column] ?? ''}">${textMarkup(cell)}</th>`
        : markup`<th scope="row" class="${classes[0] ?? ''}"><button data-opens="${number}" disabled>${cell}</button></th>`;
    });
  return markup`<div class="${isWide ? 'scroll whole' : 'scroll'}" tabindex="0" role="region" aria-label="${caption || (head[0] ?? 'table')}"><table>${caption === '' ? '' : markup`<caption>${caption}</caption>`}
    <thead><tr>${head.map((cell, column) => markup`<th scope="col" class="${classes[column] ?? ''}">${cell}</th>`)}</tr></thead>
    <tbody>${rows.map((row, at) => markup`<tr>${cells(row, at)}</tr>`)}</tbody>
  </table><p class="quiet">${textMarkup(`${glossary} ${note}`.trim())}</p></div>`;
}

function legendMarkup(legend: Drawn['legend']): Markup {
  if (legend.length < 2) return markup``;
  const items = legend.map(
    ({ label, swatch }) =>
      markup`<li><svg class="swatch" viewBox="0 0 28 12" aria-hidden="true">${trusted(swatch)}</svg> ${label}</li>`,
  );
  return markup`<ul class="legend">${items}</ul>`;
}

function chartMarkup({ title, note, hint = '' }: Chart, { legend, drawings }: Drawn): Markup {
  return markup`<figure>
    <figcaption><h3>${textMarkup(title)}</h3><p class="quiet">${`${note} ${hint}`.trim()}</p>
      ${legendMarkup(legend)}</figcaption>
    <div class="plot-area" role="img" aria-label="${title}. ${note}">${drawings.map(({ svg }) => trusted(svg.replace(/^<svg /u, '<svg aria-hidden="true" ')))}<p class="tip" hidden></p></div>
  </figure>`;
}

/**
 * Renders the start of an HTML page: the head with the style sheet, and the SVG symbols and patterns that
 * charts refer to.
 */
export function pageHead(title: string, style: string, sources: string): Markup {
  return markup`<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'${sources}" />
    <title>${title} – electorate</title>
    <style>${trusted(style)}</style>
  </head>
  <body>
    <svg width="0" height="0" style="position:absolute" aria-hidden="true"><defs>${trusted(patternDefs + signDefs)}</defs></svg>`;
}

/** The empty dialog for the details of one election. `browser/dialog.ts` fills it in. */
export const electionDialog: Markup = markup`<dialog aria-labelledby="dialog-title">
      <header>
        <h2 id="dialog-title"></h2>
        <button class="previous" aria-label="Previous election">←</button>
        <button class="next" aria-label="Next election">→</button>
        <button class="close">Close</button>
      </header>
      <div class="body"></div>
    </dialog>`;

function shell(title: string, body: readonly Markup[], data: PageData, script: string): string {
  return markup`${pageHead(title, pageStyle, '')}
    <main><p class="question">${title}</p>${body}</main>
    ${electionDialog}
    <p id="unreadable" hidden>This browser cannot decompress the per-election details. The charts and tables are complete.</p>
    <noscript><p>Enable JavaScript to open individual elections. The charts and tables are complete without it.</p></noscript>
    <script type="application/octet-stream" id="data">${trusted(deflateSync(JSON.stringify(data)).toString('base64'))}</script>
    <script type="module">${trusted(script)}</script>
  </body>
</html>`.text;
}
