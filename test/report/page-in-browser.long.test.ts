/** Tests report pages in a real browser at desktop and phone widths. */
import { runExperiment } from '../../src/lab/run/experiment.js';
import { isChart, say } from '../../src/report/blocks.js';
import { renderPage } from '../../src/report/render/page.js';
import { reportOf } from '../../src/report/report.js';
import { showPage } from './browser.js';
import { cellOf, needlessOf, resultOf, runOf } from './fixture.js';
import { broke, gap, pause, sweep, writes } from './stress-cases.js';
import { testRequiring } from '../support/requirements.js';

const inBrowser = testRequiring('chromium');

const bench = await runExperiment('bench', [{ engine: 'simulation', elections: 40, cluster: { seed: 9 } }]);
const clients = { sent: 99, acknowledged: 99, outages: 1, outageMs: 3000, longestOutageMs: 3000 };
const contended = ['none', 'quota:50/100+burners:2@nice5', 'hog:400/1000@follower'].map((contention) =>
  cellOf({ contention, clients: 2 }, [needlessOf('throttled', { atMs: 9000 })], [runOf({ clients })]),
);
const held = { ...writes(7), ...gap(0.2) };
const failed = { ...broke, ...writes(900), ...gap(1.5), timedOutGaps: 1 };
const pages = {
  bench: await renderPage(reportOf(bench)),
  stress: await renderPage(reportOf(resultOf('stress', contended))),
  'a stress sweep': await renderPage(
    reportOf(resultOf('stress', sweep({ none: [held, held], [pause]: [failed, held] }))),
  ),
};

for (const [name, html] of Object.entries(pages)) {
  for (const width of [1400, 390]) {
    inBrowser.serial(
      `${name} at ${width} pixels: nothing is clipped, too small or overflowing`,
      async (t) => {
        await using shown = await showPage(html, width);
        const { page, errors } = shown;
        // Only the secondary columns of a table may need scrolling.
        // The code is a string because this project is compiled without DOM types.
        const seen = await page.evaluate(`({
          width: document.documentElement.scrollWidth,
          cut: [...document.querySelectorAll('.scroll :is(th, td, caption):not(.secondary)')]
            .filter((e) => e.getBoundingClientRect().right > e.closest('.scroll').getBoundingClientRect().right + 1).length,
          invisible: [...document.querySelectorAll('.plot-area text')].filter((e) => getComputedStyle(e).fill === 'none').length,
          outside: [...document.querySelectorAll('svg text')].map((e) => e.getBoundingClientRect())
            .filter(({ width, height, left, right }) => width > 0 && (left < 0 || right > innerWidth || height < 10)).length,
        })`);
        t.deepEqual(seen, { width, cut: 0, invisible: 0, outside: 0 });
        t.deepEqual(errors, []);
      },
    );
  }
}

inBrowser.serial(
  'regression: at 500 pixels, a sweep shows its false elections before its ratio',
  async (t) => {
    const cases = (['standard', 'etcd', 'hashicorp'] as const).flatMap((design) =>
      [150, 300].map((electionTimeoutMs) => ({
        engine: 'simulation' as const,
        contention: 'hog:~80/~1000@all',
        elections: 300,
        durationMs: 60_000,
        cluster: { design, electionTimeoutMs, seed: 1 },
      })),
    );
    await using shown = await showPage(await renderPage(reportOf(await runExperiment('bench', cases))), 500);
    const heads = await shown.page.evaluate<
      string[]
    >(`[...document.querySelector('.scroll').querySelectorAll('thead th')]
    .map((e) => [e.textContent, e.getBoundingClientRect().right])
    .filter(([, right]) => right <= document.querySelector('.scroll').getBoundingClientRect().right + 1)
    .sort((a, b) => a[1] - b[1]).map(([text]) => text)`);
    t.regex(heads.join(), /p50,p99,against design=standard,false elections/u);
  },
);

inBrowser.serial('regression: a lone table gets the full width, and a long chart title wraps', async (t) => {
  const title = 'Over time: quota:10@current-leader+burners:1@follower+stop:400/2000@follower';
  const report = reportOf(bench);
  const table = { type: 'table', head: ['case'], rows: [['none']] } as const;
  const charts = report.blocks.filter(isChart).map((chart) => ({ ...chart, title }));
  const blocks = [say('Before.'), table, say('After.'), ...charts];
  await using shown = await showPage(await renderPage({ ...report, blocks }), 1280);
  const { page } = shown;
  t.is(await page.evaluate(`document.querySelector('.scroll').clientWidth`), 1240);
  await page.setViewportSize({ width: 390, height: 800 });
  t.is(await page.evaluate(`document.querySelector('h3').scrollWidth`), 350);
});

inBrowser.serial('a chart shows values by pointer and by keyboard, and opens its elections', async (t) => {
  await using shown = await showPage(pages.bench, 1400);
  const { page, errors } = shown;
  const plot = page.locator('figure', { hasText: 'Every election' }).locator('.plot-area');
  const tip = plot.locator('.tip');
  await plot.hover();
  const box = await tip.boundingBox();
  const place = await plot.boundingBox();
  t.true(box !== null && place !== null && Math.abs(box.y + box.height - place.y - place.height / 2) < 120);
  await plot.focus();
  await page.keyboard.press('End');
  t.is(await tip.textContent(), await plot.getAttribute('aria-valuetext'));
  t.is(await plot.getAttribute('aria-valuenow'), '40');
  await page.keyboard.press('Enter');
  const dialog = page.locator('dialog[open]');
  t.is(await dialog.locator('h2').textContent(), 'Election 40 of 40');
  t.is(await dialog.locator('.course use[href="#sign-elected"][y]:not([y="6"])').count(), 1);
  await page.keyboard.press('ArrowLeft');
  t.true(page.url().endsWith('#election-39'));
  await page.keyboard.press('Escape');
  t.is(await dialog.count(), 0);
  t.deepEqual(errors, []);
});
