/** Tests in a real browser that the diagram and the report show what happened, and that all of it is in sight. */
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import type { Page } from 'playwright-core';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import { stress } from '../../../src/lab/experiments/stress.js';
import type { TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { methodsOf } from '../../../src/report/live/calls.js';
import { startFeed } from '../../../src/report/live/feed.js';
import { livePage, serializeEvents } from '../../../src/report/live/page.js';
import { record } from '../../../src/report/live/record.js';
import { pageEnd, readRecording } from '../../../src/report/live/recording.js';
import { servePage } from '../../../src/report/live/server.js';
import { renderPage } from '../../../src/report/render/page.js';
import { pauseDescriptions } from '../../../src/report/setup/pauses.js';
import { confirmation } from '../../../src/report/stress/confirmation.js';
import { pauseFile } from '../../lab/pause-file/pause-files.js';
import { testRequiring } from '../../support/requirements.js';
import { openPage, showPage } from '../browser.js';
import { loseEntries, loseQuorum } from './partitions.js';

const inBrowser = testRequiring('chromium');
const simulated = { engine: 'simulation', seed: 1 } as const;

async function withLivePage(
  t: ExecutionContext,
  run: (page: Page, cluster: Cluster) => Promise<void>,
  nodes = 5,
): Promise<void> {
  // The page follows a simulation that keeps pace with real time. Otherwise it goes back to before the nodes started.
  await using cluster = await startWith({ ...simulated, nodes }, { speed: 1 });
  using feed = startFeed(cluster);
  await using served = await servePage(cluster, feed, await livePage(methodsOf(simulated)));
  await cluster.settle();
  await using shown = await openPage(served.address, { width: 390 });
  await shown.page.waitForSelector('.node.leader');
  await run(shown.page, cluster);
  t.deepEqual(shown.errors, []);
}

inBrowser.serial("an old leader's entries are crossed out and logged, live and in a recording", (t) =>
  withLivePage(t, async (page, cluster) => {
    await using recording = record(cluster);
    const [id] = await loseEntries(cluster, 20);
    const file = join(dirname(pauseFile(t, '')), 'recording.html');
    await recording.save(file);
    t.true((await readRecording(file)).some(({ change }) => change?.discarded?.lastIndex === 4));
    await using saved = await showPage(await readFile(file, 'utf8'), 1366);
    for (const each of [page, saved.page]) {
      const line = each.locator('#told li', { hasText: `${id} discarded its uncommitted entries 2 to 4` });
      await line.getByRole('button').click();
      await each.locator(`[data-node=${id}] .discarded`, { hasText: '3 discarded' }).waitFor();
    }
  }),
);

inBrowser.serial('the headline says that no quorum was reachable', (t) =>
  withLivePage(t, async (page, cluster) => {
    await loseQuorum(cluster);
    // The feed analyses an election a moment after its end.
    await cluster.sleep(500);
    await page.locator('#answer', { hasText: /was elected .*; no quorum was reachable for/u }).waitFor();
  }),
);

inBrowser.serial('a vertical touch drag between two nodes cuts their link, and does not scroll', (t) =>
  withLivePage(
    t,
    async (page, cluster) => {
      const devtools = await page.context().newCDPSession(page);
      await devtools.send('Emulation.setTouchEmulationEnabled', { enabled: true });
      const [from, to] = await Promise.all(
        ['n3', 'n1'].map((id) => page.locator(`[data-node=${id}] .body`).boundingBox()),
      );
      if (!from || !to) throw new Error('a node is not drawn');
      const touch = (type: 'touchStart' | 'touchMove', share: number): Promise<unknown> => {
        const y = from.y + from.height / 2 + share * (to.y - from.y);
        return devtools.send('Input.dispatchTouchEvent', {
          type,
          touchPoints: [{ x: from.x + from.width / 2, y }],
        });
      };
      await touch('touchStart', 0);
      for (let step = 1; step <= 10; step += 1) await touch('touchMove', step / 10);
      await devtools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
      await page.locator('#script', { hasText: "cut('n3', 'n1')" }).waitFor();
      t.is(await page.evaluate('scrollY'), 0);
      t.is(cluster.nodeIds.length, 4);
    },
    4,
  ),
);

/** Runs in the page. It lists the parts of nodes that leave the diagram, or touch a part of another node. */
const misplacedParts = `{
  const scene = document.getElementById('scene').getBoundingClientRect();
  const parts = [...document.querySelectorAll('.node :is(text, rect, path, .body)')].map((part) => ({
    node: part.closest('.node').dataset.node,
    name: part.getAttribute('class') ?? part.tagName,
    isBody: part.matches('.body'),
    box: part.getBoundingClientRect(),
  }));
  const touch = (a, b) => a.isBody && b.isBody
    ? Math.hypot(a.box.x - b.box.x, a.box.y - b.box.y) < a.box.width
    : a.box.left < b.box.right && b.box.left < a.box.right && a.box.top < b.box.bottom && b.box.top < a.box.bottom;
  const leaves = ({ box }) => box.left < scene.left || box.right > scene.right || box.top < scene.top || box.bottom > scene.bottom;
  parts.filter((a) => leaves(a) || parts.some((b) => a.node !== b.node && touch(a, b))).map((a) => a.node + ' ' + a.name);
}`;

for (const [width, height, labelled] of [
  [390, 660, 5],
  [1366, 768, 7],
] as const)
  inBrowser.serial(
    `at ${width} × ${height}, no label of up to 15 nodes is clipped or overlapped`,
    async (t) => {
      for (const nodes of [3, 4, 5, 7, 9, 15]) {
        const last = nodes === 4 ? 123_456_789 : 54_321;
        const discarded = { firstIndex: 1, lastIndex: 12, atMs: 0 };
        const change = { term: 12, last, committed: last, snapshot: 100, vote: 'n12' };
        const events = Array.from({ length: nodes }, (_, at): TimelineEvent => {
          return {
            atMs: 0,
            node: `n${at + 1}`,
            change: nodes <= labelled ? { ...change, discarded } : change,
          };
        });
        await using shown = await showPage(
          `${await livePage()}\n${serializeEvents(events)}${pageEnd}`,
          width,
        );
        const { page } = shown;
        await page.setViewportSize({ width, height });
        await page.reload();
        await page
          .locator('.node')
          .nth(nodes - 1)
          .waitFor();
        t.deepEqual(await page.evaluate(misplacedParts), [], `${nodes} nodes`);
        if (nodes <= labelled) t.is(await page.locator('.node .index').count(), nodes);
      }
    },
  );

inBrowser.serial('a report on a file of pauses shows the whole confirming command', async (t) => {
  const contentions = [`hog:${pauseFile(t, 'start_s,duration_ms\n100,90\n101,130\n102,10')}@current-leader`];
  const result = await stress([{ engine: 'simulation', contentions, clients: 0, cluster: { nodes: 3 } }]);
  const blocks = [...pauseDescriptions(result.cells), ...confirmation(result, [])];
  await using shown = await showPage(await renderPage({ title: '', blocks, cells: result.cells }), 1366);
  for (const width of [1366, 390]) {
    await shown.page.setViewportSize({ width, height: 800 });
    t.regex(await shown.page.locator('pre').innerText(), /^npx electorate stress/u);
    t.true(
      await shown.page.evaluate(
        "{ const pre = document.querySelector('pre'); pre.scrollWidth <= pre.clientWidth }",
      ),
    );
  }
});
