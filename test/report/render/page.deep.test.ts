import { inflateSync } from 'node:zlib';
import test from 'ava';
import type { Result } from '../../../src/lab/result/format/result.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { isChart } from '../../../src/report/blocks.js';
import type { PageData } from '../../../src/report/browser/data.js';
import { explanationReport } from '../../../src/report/explain.js';
import { renderPage } from '../../../src/report/render/page.js';
import { renderPictures } from '../../../src/report/render/pictures.js';
import { reportOf } from '../../../src/report/report.js';
import { cellOf, needlessOf, resultOf, runOf, simulatedBench } from '../fixture.js';

let shared: Promise<{ readonly result: Result; readonly page: string }> | undefined;

/** Returns a result of 30 elections and its page, which the first caller computes. */
function benchmark(): NonNullable<typeof shared> {
  return (shared ??= simulatedBench(30, { seed: 3 }).then(async (result) => ({
    result,
    page: await renderPage(reportOf(result)),
  })));
}

function dataOf(html: string): PageData {
  const [, packed = ''] = /id="data">\s*([^<\s]*)/u.exec(html) ?? [];
  return JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString()) as PageData;
}

test('a page loads no external resources', async (t) => {
  const { page } = await benchmark();
  const own = page.replaceAll('http://www.w3.org/', '');
  t.deepEqual(own.match(/https?:|<link|\ssrc=|@import|^import |^export /gmu), null);
});

test('every election can be opened, and every point links to its election', async (t) => {
  const { result, page } = await benchmark();
  const { charts, elections } = dataOf(page);
  const held = result.cells[0]?.elections ?? [];
  t.deepEqual(
    elections.map(({ title }) => title),
    held.map((_, at) => `Election ${at + 1} of 30`),
  );
  for (const [at, { body }] of elections.entries()) {
    t.true(body.includes(`${held[at]?.winner} was elected`) || body.includes('and was elected'), body);
    t.true((body.match(/<tr>/gu)?.length ?? 0) > 10, 'step by step');
  }
  const marks = charts.find(({ points }) => points.every(([, election], at) => election === at));
  t.is(marks?.points.length, 30);
  t.deepEqual(
    marks?.places.map((places) => places.length),
    [60, 60],
    'a drawing for a desk and one for a phone',
  );
});

test('a contention name wraps only between its parts, and a number stays with its unit', async (t) => {
  const evidence = 'blocked for 614 ms';
  const cell = cellOf({ contention: 'hog:400/1000@follower' }, [], [runOf({ evidence })]);
  const html = await renderPage(reportOf(resultOf('stress', [cell])));
  t.true(html.includes('>hog:<wbr />400/1000<wbr />@follower</th>'));
  t.true(html.includes('614\u00A0ms'));
});

test('names out of a result cannot become markup', async (t) => {
  const evil = '</script><img src=x onerror=alert(1)>';
  const election = needlessOf('runQueue', { winner: asNodeId(evil) });
  const cell = { ...cellOf({ contention: 'burners:4x' }, [election], [runOf({ evidence: evil })]) };
  const html = await renderPage(
    reportOf(resultOf('stress', [{ ...cell, cell: { ...cell.cell, name: evil } }])),
  );
  t.false(html.includes('<img'));
  t.true(html.includes('&lt;img'));
});

test('each chart is a self-contained, labelled image file', async (t) => {
  const { result } = await benchmark();
  const report = reportOf(result);
  const [cell] = result.cells;
  const [election] = cell?.elections ?? [];
  if (cell === undefined || election === undefined) return t.fail();
  const charts = await renderPictures(report);
  t.is(charts.size, report.blocks.filter(isChart).length);
  const pictures = [...charts, ...(await renderPictures(explanationReport(cell, election)))];
  t.is(pictures.at(-1)?.[0], 'election-1-of-30');
  for (const [name, svg] of pictures) {
    t.regex(name, /^[a-z0-9-]+$/u);
    t.regex(svg, /<title id="title">[^<]+<\/title>/u);
    t.notRegex(svg.replaceAll('http://www.w3.org/', ''), /https?:|href="[^#]/u);
  }
});

test('regression: no chart holds a character that XML forbids', async (t) => {
  const { result } = await benchmark();
  const forbidden = ['\uFFFF', '\uFFFE', '\0', '\v', '\uD800'];
  const cells = result.cells.flatMap((each) =>
    forbidden.map((sign, at) => ({ ...each, cell: { ...each.cell, name: `${at}${sign}😀` } })),
  );
  const pictures = await renderPictures(reportOf({ ...result, cells }));
  const signs = new Set([...pictures.values()].join(''));
  t.deepEqual(
    forbidden.filter((sign) => signs.has(sign)),
    [],
  );
  t.true(signs.has('😀'));
});
