/** Tests in a real browser that the selection, the buttons and the scrolling follow what the live page shows. */
import type { ExecutionContext } from 'ava';
import type { Page } from 'playwright-core';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import { methodsOf } from '../../../src/report/live/calls.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { livePage } from '../../../src/report/live/page.js';
import { servePage } from '../../../src/report/live/server.js';
import { testRequiring } from '../../support/requirements.js';
import { openPage } from '../browser.js';

const inBrowser = testRequiring('chromium');
const options = { engine: 'simulation', seed: 1, nodes: 5, rules: { exitNotice: false } } as const;
const html = await livePage(methodsOf(options));

interface Session {
  readonly page: Page;
  readonly cluster: Cluster;
  readonly feed: EventFeed;
  /** Returns the calls that the page has sent since the last time. */
  readonly takeCalls: () => Promise<unknown[]>;
}

async function withPage(t: ExecutionContext, run: (session: Session) => Promise<void>): Promise<void> {
  await using cluster = await startWith(options, { speed: 1 });
  using feed = startFeed(cluster);
  await using served = await servePage(cluster, feed, html);
  await cluster.waitForLeader();
  await using shown = await openPage(served.address);
  const { page } = shown;
  await page.waitForSelector('.node.leader');
  // Calls are noted in the page as they leave, so a test need not wait to see that there was none.
  await page.evaluate(`{
    const send = fetch;
    window.calls = [];
    window.fetch = (url, request) => {
      if (request?.method === 'POST') calls.push(JSON.parse(request.body));
      return send(url, request);
    };
  }`);
  await run({ page, cluster, feed, takeCalls: () => page.evaluate<unknown[]>('calls.splice(0)') });
  t.deepEqual(shown.errors, []);
}

async function idOf(page: Page, selector: string): Promise<string> {
  return (await page.locator(selector).first().getAttribute('data-node')) ?? '';
}

async function select(page: Page, id: string): Promise<void> {
  await page.locator(`[data-node=${id}]`).press('Enter');
  await page.waitForSelector(`.selected[data-node=${id}]`);
}

async function pressEach(page: Page, keys: string): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

/** Crashes the leader, and waits until the page offers the replay of the election. */
async function crashLeader(page: Page): Promise<void> {
  const leader = await idOf(page, '.node.leader');
  await page.locator('#next').click();
  await page.locator('#answer', { hasText: `timed out on leader ${leader}` }).waitFor();
  await page.waitForSelector(`.node.leader:not([data-node=${leader}])`);
}

/** Returns whether a line lies within the visible part of a scrolling box. */
async function isInSight(page: Page, box: string, line: string): Promise<boolean> {
  return await page.evaluate<boolean>(`{
    const box = document.querySelector('${box}').getBoundingClientRect();
    const line = document.querySelector('${box} ${line}').getBoundingClientRect();
    line.top >= box.top - 1 && line.bottom <= box.bottom + 1;
  }`);
}

const waysIntoThePast: Readonly<Record<string, (page: Page) => Promise<unknown>>> = {
  'a replay': async (page) => {
    await page.locator('#slowly').click();
    // However long the test takes, this replay does not reach the present.
    await page.selectOption('#speed', '0.001');
  },
  'a pause': (page) => page.locator('#play').click(),
  'a step': (page) => page.getByRole('button', { name: 'Step back' }).click(),
  'the position slider': (page) => page.locator('#moment').press('PageDown'),
  'a line of the log': (page) =>
    page.locator('#told li', { hasText: 'is elected' }).first().locator('button').click(),
};

inBrowser.serial('regression: nothing acts on the cluster while the page shows the past', (t) =>
  withPage(t, async ({ page, takeCalls }) => {
    await crashLeader(page);
    await page.keyboard.press('m');
    await takeCalls();
    for (const [way, enter] of Object.entries(waysIntoThePast)) {
      await enter(page);
      await page.locator('#next', { hasText: 'Return to live' }).waitFor();
      const enabled = page.locator(':is(#to-node button, #to-cluster button, [data-slide]):enabled');
      t.is(await enabled.count(), 0, way);
      await select(page, 'n2');
      await pressEach(page, 'chridslxepakg');
      await page.locator('[data-node=n1] .name').dragTo(page.locator('[data-node=n3] .name'));
      await page.locator('#next').dblclick();
      await page.locator('#next', { hasText: 'Crash' }).waitFor();
      t.deepEqual(await takeCalls(), [], way);
      t.is(await page.locator('.doing :is([data-key=c], [data-key=e], input):disabled').count(), 0, way);
    }
  }),
);

inBrowser.serial('a shortcut right after the return to live acts on the leader of the present', (t) =>
  withPage(t, async ({ page, cluster, takeCalls }) => {
    const first = await cluster.waitForLeader();
    await page.keyboard.press(' ');
    await cluster.crash(first.id);
    const second = await cluster.waitForLeader({ afterTerm: first.term });
    await page.keyboard.press('n');
    await page.waitForSelector(`.node.leader[data-node=${second.id}]`);
    await page.locator('#slowly').click();
    await page.selectOption('#speed', '0.001');
    await page.locator('#moment').press('Home');
    await page.waitForSelector(`.node.leader[data-node=${second.id}]`, { state: 'detached' });
    // Both keys arrive within one frame.
    await page.evaluate(
      `for (const key of 'ni') document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }))`,
    );
    t.deepEqual(await takeCalls(), [['isolate', second.id]]);
  }),
);

const waysBack: Readonly<Record<string, (page: Page) => Promise<unknown>>> = {
  'its button': (page) => page.locator('#present').click(),
  'its shortcut': (page) => page.keyboard.press('n'),
  'the main button': (page) => page.locator('#next').click(),
  'a replay that catches up': async (page) => {
    // The menu has no speed above real time.
    await page.evaluate(`document.querySelector('#speed').add(new Option('fast', '1000'))`);
    await page.selectOption('#speed', '1000');
  },
};

inBrowser.serial('regression: the newest lines of the log are in sight after each way back to live', (t) =>
  withPage(t, async ({ page, feed }) => {
    await crashLeader(page);
    for (let line = 0; line < 30; line += 1) feed.emit({ atMs: feed.nowMs(), text: `line ${line}` });
    await page.locator('#told', { hasText: 'line 29' }).waitFor();
    for (const [way, goBack] of Object.entries(waysBack)) {
      await page.locator('#slowly').click();
      await page.selectOption('#speed', '0.001');
      await page.locator('#told li', { hasText: 'is elected' }).first().locator('button').click();
      await page.locator('#told [aria-current]', { hasText: 'is elected' }).waitFor();
      t.false(await isInSight(page, '#told', 'li'), way);
      await goBack(page);
      await page.waitForSelector('#present', { state: 'hidden' });
      feed.emit({ atMs: feed.nowMs(), text: `after ${way}` });
      await page.locator('#told', { hasText: `after ${way}` }).waitFor();
      t.true(await isInSight(page, '#told', 'li'), way);
      t.is(await page.inputValue('#speed'), '1', way);
    }
    await page.locator('#slowly').click();
    await page.locator('#play').click();
    await page.locator('#told').evaluate((log: { scrollTop: number }) => (log.scrollTop = 0));
    await page
      .locator('#told li', { hasText: 'is elected' })
      .first()
      .locator('button')
      .dispatchEvent('click');
    await page.locator('#told [aria-current]', { hasText: 'is elected' }).waitFor();
    t.true(await isInSight(page, '#told', '[aria-current]'), 'a paused page scrolls to its line');
  }),
);

inBrowser.serial('regression: the script scrolls to its newest line, also after a reload', (t) =>
  withPage(t, async ({ page }) => {
    const overflow = `{
      const { scrollTop, scrollHeight, clientHeight } = document.querySelector('#script');
      ({ isAbove: scrollTop > 0, isBelow: scrollHeight - scrollTop - clientHeight > 1 });
    }`;
    await pressEach(page, `${'e'.repeat(15)}i`);
    await page.locator('#script', { hasText: 'isolate' }).waitFor();
    t.deepEqual(await page.evaluate(overflow), { isAbove: true, isBelow: false });
    await page.reload();
    await page.locator('#script', { hasText: 'isolate' }).waitFor();
    t.deepEqual(await page.evaluate(overflow), { isAbove: true, isBelow: false });
    await page.setViewportSize({ width: 390, height: 800 });
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    t.deepEqual(await page.evaluate(overflow), { isAbove: true, isBelow: false }, 'after a resize');
  }),
);

inBrowser.serial('regression: a long action wraps on a narrow page', (t) =>
  withPage(t, async ({ page }) => {
    await page.setViewportSize({ width: 390, height: 800 });
    await page.press('[data-slide=busy]', 'ArrowRight');
    await page.locator('#actions', { hasText: 'burden' }).waitFor();
    const list = `document.querySelector('#actions')`;
    t.is(await page.evaluate(`${list}.scrollWidth - ${list}.clientWidth`), 0);
  }),
);

inBrowser.serial('regression: the leader is selected after the selected node is removed', (t) =>
  withPage(t, async ({ page }) => {
    for (const role of ['follower', 'leader']) {
      const id = await idOf(page, `.node.${role}`);
      await select(page, id);
      await pressEach(page, 'mx');
      await page.waitForSelector(`[data-node=${id}]`, { state: 'detached' });
      const leader = await idOf(page, '.node.leader.selected');
      t.regex((await page.textContent('#chosen')) ?? '', new RegExp(`^${leader}, leader`, 'u'));
      t.is(await page.locator(':is([data-key=g], [data-key=k]):enabled').count(), 0, 'the mark is gone too');
    }
  }),
);

inBrowser.serial('regression: shortcuts work wherever the focus is, and a slider keeps its arrow keys', (t) =>
  withPage(t, async ({ page, takeCalls }) => {
    for (const control of ['[data-slide=delay]', '#moment', '#speed', '#play', '#told']) {
      await page.locator(control).press('e');
      t.deepEqual(await takeCalls(), [['heal']], control);
    }
    const slider = page.locator('[data-slide=delay]');
    await slider.press('ArrowRight');
    t.is((await takeCalls()).length, 1);
    t.true(await page.locator('#present').isHidden());
    // The pause disables the slider that has the focus.
    await slider.press(' ');
    await page.waitForSelector('[data-slide=delay]:disabled');
    await page.keyboard.press('n');
    await page.waitForSelector('[data-slide=delay]:enabled');
  }),
);

inBrowser.serial('regression: a shortcut without a button does nothing', (t) =>
  withPage(t, async ({ page, cluster, takeCalls }) => {
    const id = await idOf(page, '.node.follower');
    await select(page, id);
    await pressEach(page, 'srkg');
    t.deepEqual(await takeCalls(), [], 'a running node');
    await cluster.hang(id);
    await page.waitForSelector(`.node.hung[data-node=${id}]`);
    await pressEach(page, 'chidsl');
    t.deepEqual(await takeCalls(), [], 'a hung node');
    await cluster.resume(id);
    await cluster.crash(id);
    await page.waitForSelector(`.node.down[data-node=${id}]`);
    await pressEach(page, 'chridls');
    t.deepEqual(await takeCalls(), [['restart', id]], 'a crashed node');
    await crashLeader(page);
    await takeCalls();
    await page.locator('#steps').click();
    await page.evaluate('document.activeElement.blur()');
    await pressEach(page, 'epa');
    t.deepEqual(await takeCalls(), [], 'behind the dialog');
  }),
);
