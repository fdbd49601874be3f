/** Tests in a real browser that the live page shows the present during an outage, and that its controls stay put. */
import type { ExecutionContext } from 'ava';
import type { Page } from 'playwright-core';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import { methodsOf } from '../../../src/report/live/calls.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { livePage } from '../../../src/report/live/page.js';
import { servePage } from '../../../src/report/live/server.js';
import { startWriteLoad } from '../../../src/report/live/write-load.js';
import { testRequiring } from '../../support/requirements.js';
import { openPage, setHidden } from '../browser.js';

const inBrowser = testRequiring('chromium');
const simulated = { engine: 'simulation', seed: 1, nodes: 5, rules: { exitNotice: false } } as const;
const html = await livePage(methodsOf(simulated));

interface Session {
  readonly page: Page;
  readonly cluster: Cluster;
  readonly feed: EventFeed;
  readonly leader: string;
  readonly followers: readonly [string, string, string, string];
  /** Stops the page's server, as Ctrl-C does. */
  readonly stopServer: () => Promise<void>;
}

/** Serves a cluster with a writing client, as `up --page` does. */
async function withPage(
  t: ExecutionContext,
  { width = 1280, ...options }: ClusterOptions & { readonly width?: number },
  run: (session: Session) => Promise<void>,
): Promise<void> {
  await using cluster = await startWith({ ...simulated, ...options }, { speed: 1 });
  using feed = startFeed(cluster);
  await using server = new AsyncDisposableStack();
  const { address } = server.use(await servePage(cluster, feed, html));
  const { id: leader } = await cluster.waitForLeader();
  server.defer(startWriteLoad(cluster, feed));
  await using shown = await openPage(address, { width });
  const { page } = shown;
  await page.locator('#now', { hasText: /[1-9]\d* client writes/u }).waitFor();
  const followers = cluster.nodeIds.filter((id) => id !== leader) as string[] as [
    string,
    string,
    string,
    string,
  ];
  await run({ page, cluster, feed, leader, followers, stopServer: () => server.disposeAsync() });
  t.deepEqual(
    shown.errors.filter((error) => !error.includes('net::ERR_')),
    [],
  );
}

async function see(page: Page, selector: string, hasText: RegExp | string): Promise<void> {
  await page.locator(selector, { hasText }).first().waitFor();
}

/** Runs in the page. From now on, each frame notes every control that has moved, changed its size or been replaced. */
const watchControls = `{
  const controls = [...document.querySelectorAll('main :is(button, input, select), #scene, #told')];
  const boxOf = (control) => {
    const { x, y, width, height } = control.getBoundingClientRect();
    return [x + scrollX, y + scrollY, width, height].join();
  };
  const first = controls.filter((control) => !control.matches('#told *')).map((control) => [control, boxOf(control)]);
  window.moved = new Set();
  const check = () => {
    for (const [control, box] of first) if (boxOf(control) !== box) moved.add(control.id || control.outerHTML);
    requestAnimationFrame(check);
  };
  check();
}`;

for (const width of [1280, 390])
  inBrowser.serial(`regression: at ${width} px, nothing that changes by itself moves a control`, (t) =>
    withPage(t, { width }, async ({ page, cluster, feed, leader, followers, stopServer }) => {
      await page.evaluate(watchControls);
      for (const id of [leader, followers[0], followers[1]]) await cluster.crash(id);
      await see(page, '#answer', 'No leader');
      await page.locator(`[data-node=${followers[2]}]`).press('Enter');
      await page.keyboard.press('p');
      await cluster.restart(leader);
      await see(page, '#actions', 'committed');
      await cluster.hang(followers[2]);
      await page.waitForSelector('.node.hung');
      await cluster.resume(followers[2]);
      const long = 'A long line. '.repeat(60);
      const unfit = { cause: long, untilMs: feed.nowMs() + 60_000 };
      const election = { lostMs: feed.nowMs(), readyMs: feed.nowMs() + 1, title: '', body: '' };
      feed.emit({ node: followers[2], change: { unfit }, origin: long, text: long });
      feed.emit({ text: long.replaceAll('.', ''), election });
      await see(page, '#chosen', 'unfit');
      await page.evaluate(`fetch('call', { method: 'POST', body: '["crash", "${long}"]' })`);
      await see(page, '#problem', 'refused');
      await page.locator('#play').press('Enter');
      await see(page, '#play', 'Play');
      await page.keyboard.press('n');
      await stopServer();
      await see(page, '#problem', 'has stopped');
      t.deepEqual(await page.evaluate('[...moved]'), []);
      t.is(await page.evaluate('document.documentElement.scrollWidth'), width);
    }),
  );

inBrowser.serial('new lines of the log wait while the pointer is on one of its buttons', (t) =>
  withPage(t, {}, async ({ page, feed }) => {
    const time = page.locator('#told li', { hasText: 'is elected' }).first().locator('button');
    await time.hover();
    const before = await time.boundingBox();
    feed.emit({ text: 'a new line' });
    await see(page, '#told', 'a new line');
    t.deepEqual(await time.boundingBox(), before);
    await page.mouse.move(0, 0);
    await see(page, '#told li', 'a new line');
  }),
);

inBrowser.serial('regression: an outage has a headline and growing bars, and counts from its fault', (t) =>
  withPage(t, { electionTimeoutMs: 1000 }, async ({ page, cluster, feed, leader, followers }) => {
    await cluster.crash(leader);
    const second = (await cluster.waitForLeader()).id;
    await see(page, '#answer', 'was elected');
    await cluster.crash(followers.find((id) => id !== second) as string);
    await cluster.crash(second);
    const lostMs = feed.nowMs();
    const headline = `No leader since ${(lostMs / 1000).toFixed(1)} s, and no quorum: only 2 of 5 voters are up.`;
    await see(page, '#answer', headline);
    const widths = (): Promise<number[]> =>
      page.evaluate(
        `['.nobody rect', '.outage'].map((bar) => [...bands.querySelectorAll(bar)].at(-1).getBBox().width)`,
      );
    await see(page, '#answer', /lasted [1-9]/u);
    const before = await widths();
    await see(page, '#bands', /writes unavailable for (?:[4-9]|\d\d)\.\d s/u);
    t.true((await widths()).every((width, at) => width > (before[at] ?? Infinity)));
    await page.reload();
    await see(page, '#answer', headline);
    await page.keyboard.press(' ');
    await see(page, '#play', 'Play');
    await see(page, '#answer', headline);
    await page.keyboard.press('n');
    await cluster.restart(leader);
    const lastedMs = feed.nowMs() - lostMs;
    await see(page, '#answer', 'no quorum was reachable');
    const [, shownMs] = /reachable for (\d+) ms/u.exec(await page.innerText('#answer')) ?? [];
    t.true(Math.abs(Number(shownMs) - lastedMs) < 100, `${shownMs} ms instead of ${lastedMs} ms`);
  }),
);

inBrowser.serial('regression: a restarted node keeps its committed entries during an outage', (t) =>
  withPage(t, {}, async ({ page, cluster, leader, followers: [id, ...others] }) => {
    await page.locator(`[data-node=${id}]`).press('Enter');
    await see(page, '#chosen', /\d{3} entries/u);
    for (const node of [id, leader, ...others]) await cluster.crash(node);
    await see(page, '#chosen', 'down');
    await cluster.restart(id);
    await cluster.sleep(1500);
    await see(page, '#chosen', /follower|candidate/u);
    t.notRegex(await page.innerText('#chosen'), /\d\d not committed/u);
  }),
);

inBrowser.serial('regression: a write to a leader in a minority was discarded and sent again', (t) =>
  withPage(t, { electionTimeoutMs: 2000 }, async ({ page, cluster, leader, followers }) => {
    await cluster.partition([[leader, followers[0]]]);
    await page.keyboard.press('p');
    await see(page, '#actions', 'propose');
    await see(page, '#actions', 'committed');
    await cluster.heal();
    await see(page, '#told', `${leader} discarded`);
    for (const list of ['#actions', '#told'])
      t.regex(
        await page.innerText(list),
        new RegExp(`committed: .*discarded on ${leader} and sent again`, 'u'),
      );
  }),
);

inBrowser.serial("regression: the diagnosis of a write's timeout keeps its lines", (t) =>
  withPage(t, {}, async ({ page, cluster, leader, followers }) => {
    for (const id of [leader, followers[0], followers[1]]) await cluster.crash(id);
    const body = JSON.stringify(['propose', null, { timeoutMs: 500 }]);
    await fetch(`${page.url()}call`, { method: 'POST', body });
    for (const list of ['#actions', '#told']) {
      await see(page, list, /unknown|refused/u);
      t.regex(
        await page.locator(`${list} li`, { hasText: /unknown|refused/u }).innerText(),
        /\n\s*n2\b.*\n\s*n3\b/u,
      );
    }
  }),
);

inBrowser.serial('regression: links with a delay or a loss are marked', (t) =>
  withPage(t, {}, async ({ page, cluster }) => {
    const marks = async (kind: string, count: number): Promise<void> => {
      const links = page.locator(`#scene .${kind}`);
      if (count > 0) await links.nth(count - 1).waitFor({ state: 'attached' });
      await links.nth(count).waitFor({ state: 'detached' });
    };
    await cluster.setLink('n2', 'n1', { loss: 0.05 });
    await marks('lossy', 1);
    await page.press('[data-slide=delay]', 'ArrowRight');
    await marks('delayed', 10);
    await page.reload();
    await marks('delayed', 10);
    await page.press('[data-slide=delay]', 'ArrowLeft');
    await marks('delayed', 0);
    await page.press('[data-slide=loss]', 'ArrowRight');
    await marks('lossy', 10);
    await cluster.heal();
    await marks('lossy', 0);
  }),
);

inBrowser.serial('regression: Explain opens the replayed election after the tab was hidden', (t) =>
  withPage(t, {}, async ({ page, cluster, feed, leader }) => {
    await cluster.crash(leader);
    await page.locator('#slowly').click();
    await page.selectOption('#speed', '0.001');
    // The second time, the server has dropped the election.
    for (const events of [0, 45_000]) {
      await setHidden(page, true);
      for (let event = 0; event < events; event += 1) feed.emit({ answeredMs: [] });
      feed.emit({ text: `after ${events} events` });
      feed.flush();
      await setHidden(page, false);
      await see(page, '#told', `after ${events} events`);
      await page.locator('#steps').click();
      await see(page, 'dialog[open] h2', `Failover from ${leader}`);
      await page.keyboard.press('Escape');
    }
  }),
);

inBrowser.serial('regression: when the server stops, nothing can act and the bars stand still', (t) =>
  withPage(t, {}, async ({ page, cluster, stopServer }) => {
    await stopServer();
    await see(page, '#problem', 'has stopped');
    await see(page, '#now', /^\d+\.\d+ s/u);
    t.is(await page.locator('#next:enabled, .doing :is(button, input):enabled').count(), 0);
    const bars = (): Promise<string> => page.evaluate('bands.innerHTML + moment.max');
    const before = await bars();
    await cluster.sleep(1000);
    t.is(await bars(), before);
    await page.getByRole('button', { name: 'Step back' }).click();
    await see(page, '#play', 'Play');
    t.true(await page.locator('#next').isDisabled());
  }),
);
