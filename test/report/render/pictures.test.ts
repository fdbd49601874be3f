/** Exported SVG files must read well outside a browser, so resvg draws each kind. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Resvg } from '@resvg/resvg-js';
import test, { type ExecutionContext } from 'ava';
import { animateElection } from '../../../src/report/live/animation.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { readRecording } from '../../../src/report/live/recording.js';
import { renderPictures, renderSheet } from '../../../src/report/render/pictures.js';
import { chartKinds, reportWith } from './sample-charts.js';

const images = new URL('../../../../docs/images/', import.meta.url);

/** Returns the shares of light and of coloured pixels. Text is left out, because machines have different fonts. */
function sharesOf(svg: string): { light: number; coloured: number } {
  const { pixels } = new Resvg(svg, { font: { loadSystemFonts: false } }).render();
  let light = 0;
  let coloured = 0;
  for (let at = 0; at < pixels.length; at += 4) {
    const channels = [pixels.readUInt8(at), pixels.readUInt8(at + 1), pixels.readUInt8(at + 2)];
    const lowest = Math.min(...channels);
    if (lowest > 230) light += 1;
    if (Math.max(...channels) - lowest > 15) coloured += 1;
  }
  return { light: (4 * light) / pixels.length, coloured: (4 * coloured) / pixels.length };
}

function checkPicture(t: ExecutionContext, svg: string): void {
  const { light, coloured } = sharesOf(svg);
  t.true(light > 0.5, `only ${light} of the picture is light`);
  t.true(coloured > 0.001, `only ${coloured} of the picture is coloured`);
  t.deepEqual(svg.match(/var\(--\w+\)|prefers-color-scheme/gu), null);
}

for (const kind of chartKinds)
  test(`regression: resvg draws an exported chart of the kind ${kind} in colour on white`, async (t) => {
    const [svg = ''] = (await renderPictures(await reportWith(kind))).values();
    checkPicture(t, svg);
  });

test('resvg draws the one file with all charts', async (t) => {
  checkPicture(t, await renderSheet(await reportWith('lines')));
});

test('resvg draws the last frame of an animation, which has a leader', async (t) => {
  const timeline = new ClusterTimeline(Number.POSITIVE_INFINITY);
  for (const event of await readRecording(fileURLToPath(new URL('crash.html', images)))) timeline.add(event);
  const svg = animateElection(timeline) ?? '';
  checkPicture(t, svg);
  t.regex(svg, /<g visibility="visible"><g class="node leader/u);
});

for (const name of readdirSync(images).filter((file) => file.endsWith('.svg')))
  test(`resvg draws ${name} of the manual`, (t) => {
    checkPicture(t, readFileSync(new URL(name, images), 'utf8'));
  });

test('a title that looks like a colour stays as it is', async (t) => {
  const svg = await renderSheet({ ...(await reportWith('lines')), title: 'var(--ink)' });
  t.true(svg.includes('>var(--ink)</text>'));
});
