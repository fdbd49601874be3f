/** Tests the live page of a running cluster in a real browser. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ExecutionContext } from 'ava';
import type { Page } from 'playwright-core';
import { recordFeed } from '../../../src/report/live/recording.js';
import { methodsOf } from '../../../src/report/live/calls.js';
import { servePage } from '../../../src/report/live/server.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { Cluster, startWith } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import type { TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { livePage } from '../../../src/report/live/page.js';
import { openPage } from '../browser.js';
import { testRequiring } from '../../support/requirements.js';

const inBrowser = testRequiring('chromium');

const html = await livePage(methodsOf({}));

/** The timeouts are long enough for a busy machine, so only a click causes an election. */
const calm: ClusterOptions = {
  store: 'memory',
  electionTimeoutMs: 1000,
  heartbeatMs: 100,
  rules: { exitNotice: false },
};

async function withPage(
  t: ExecutionContext,
  options: ClusterOptions,
  run: (page: Page, cluster: Cluster, address: string) => Promise<void>,
  width = 1400,
): Promise<void> {
  await using cluster = await Cluster.start({ ...calm, ...options });
  using told = startFeed(cluster);
  await using served = await servePage(cluster, told, html);
  await cluster.waitForLeader();
  await using shown = await openPage(served.address, { width });
  await shown.page.waitForSelector('.node.leader');
  await run(shown.page, cluster, served.address);
  t.deepEqual(shown.errors, []);
}

const idOf = async (page: Page, selector: string): Promise<string> =>
  (await page.locator(selector).first().getAttribute('data-node')) ?? '';

async function middleOf(page: Page, id: string): Promise<[number, number]> {
  const box = await page.locator(`[data-node=${id}] .body`).boundingBox();
  return [(box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + (box?.height ?? 0) / 2];
}

/**
 * Steps back until the node is up. The bar shows 30 s at a time, and on a starved machine the crash may be older than
 * that.
 */
async function goBackUntilUp(page: Page, id: string): Promise<void> {
  await page.locator('#moment').focus();
  const node = page.locator(`.node:not(.down)[data-node=${id}]`);
  do await page.keyboard.press('Home');
  while (!(await node.isVisible()));
}

for (const width of [1400, 390]) {
  inBrowser.serial(
    `a new user crashes the leader with a click and sees why the next one won, at ${width}`,
    (t) =>
      withPage(
        t,
        {},
        async (page) => {
          const first = await idOf(page, '.node.leader');
          await page.getByRole('button', { name: `Crash ${first}, the leader` }).click();
          await page.waitForSelector(`.node.down[data-node=${first}]`);
          await page.waitForSelector(`.node.leader:not([data-node=${first}])`);
          await page.getByRole('button', { name: 'Replay in slow motion' }).click();
          t.regex((await page.textContent('#answer')) ?? '', /^n\d was elected .* after the fault/u);
          t.regex((await page.textContent('#told')) ?? '', new RegExp(`Election latency .*${first}`, 'u'));
          await page.locator('#now', { hasText: /, at \S+ speed/u }).waitFor();
          t.regex(
            (await page.textContent('#script')) ?? '',
            new RegExp(`cluster\\.crash\\('${first}'\\)`, 'u'),
          );
          await page.getByRole('button', { name: 'Explain step by step' }).click();
          t.true((await page.locator('dialog[open] .course line.granted').count()) > 0);
          t.is(await page.evaluate('document.documentElement.scrollWidth'), width);
        },
        width,
      ),
  );
}

inBrowser.serial(
  'regression: the live page names its design, and sorts a late line into its log',
  async (t) => {
    await using cluster = await Cluster.start({ ...calm, nodes: 1, design: 'etcd' });
    using feed = startFeed(cluster);
    await using served = await servePage(cluster, feed, html);
    await using shown = await openPage(served.address, { width: 1400 });
    await shown.page.locator('#origin', { hasText: 'design etcd, engine threads' }).waitFor();
    feed.emit({ atMs: 2, text: 'the effect' });
    feed.emit({ atMs: 1, text: 'the cause' });
    await shown.page.locator('#told', { hasText: 'the cause' }).waitFor();
    // The newest line is at the top.
    t.regex((await shown.page.textContent('#told')) ?? '', /the effect.*the cause/u);
  },
);

inBrowser.serial('dragging between nodes cuts a link, and drawing a loop around nodes partitions them', (t) =>
  withPage(t, {}, async (page, cluster) => {
    const from = await middleOf(page, 'n1');
    const to = await middleOf(page, 'n3');
    await page.mouse.move(...from);
    await page.mouse.down();
    await page.mouse.move(...to, { steps: 5 });
    await page.mouse.up();
    await page.waitForSelector('#scene .broken');
    await page.locator('#script', { hasText: "cut('n1', 'n3')" }).waitFor();
    await cluster.heal();
    await page.waitForSelector('#scene .broken', { state: 'detached' });
    const [x, y] = await middleOf(page, 'n4');
    const loop = [[-60, -60], [60, -60], [60, 60], [-60, 60], [-60, -50]] as const; // prettier-ignore
    await page.mouse.move(x - 60, y - 60);
    await page.mouse.down();
    for (const [dx, dy] of loop) await page.mouse.move(x + dx, y + dy);
    await page.mouse.up();
    await page.locator('#scene .broken').nth(3).waitFor();
    await page.locator('#script', { hasText: "partition([ [ 'n4' ] ])" }).waitFor();
  }),
);

inBrowser.serial('the keyboard alone selects, crashes and starts a node, and steps through time', (t) =>
  withPage(t, {}, async (page) => {
    const follower = await idOf(page, '.node.follower');
    await page.locator(`[data-node=${follower}]`).focus();
    await page.keyboard.press('Enter');
    await page.waitForSelector(`.selected[data-node=${follower}]`);
    await page.keyboard.press('c');
    await page.waitForSelector(`.node.down[data-node=${follower}]`);
    await page.keyboard.press('ArrowLeft');
    await page.locator('#play', { hasText: 'Play' }).waitFor();
    while ((await page.locator(`.node.down[data-node=${follower}]`).count()) > 0) {
      await page.keyboard.press('ArrowLeft');
    }
    t.true(await page.locator('#present').isVisible());
    await page.keyboard.press('n');
    await page.waitForSelector(`.node.down[data-node=${follower}]`);
    await page.keyboard.press('s');
    await page.waitForSelector(`.node.follower[data-node=${follower}]`);
  }),
);

inBrowser.serial(
  'the history survives scrubbing, a reload and the end of the cluster, and two pages show the same',
  (t) =>
    withPage(t, {}, async (page, cluster, address) => {
      const first = await idOf(page, '.node.leader');
      await page.locator('#next').click();
      await page.waitForSelector(`.node.leader:not([data-node=${first}])`);
      await goBackUntilUp(page, first);
      await page.reload();
      await page.waitForSelector(`.node.down[data-node=${first}]`);
      await using second = await openPage(address);
      const { page: other } = second;
      await other.waitForSelector(`.node.down[data-node=${first}]`);
      await other.keyboard.press('p');
      for (const each of [page, other]) await each.locator('#script', { hasText: 'propose' }).waitFor();
      t.is(await page.textContent('#script'), await other.textContent('#script'));
      await cluster.stop();
      await goBackUntilUp(page, first);
    }),
);

inBrowser.serial(
  'a truncated recording replays its election in slow motion from a standalone file',
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'electorate-recording-'));
    t.teardown(() => rm(folder, { recursive: true, force: true }));
    const file = join(folder, 'cluster.html');
    await using cluster = await Cluster.start(calm);
    using told = startFeed(cluster);
    // The recording is never closed, as if the process were killed.
    recordFeed(told, file, html);
    const first = await cluster.waitForLeader();
    await cluster.crash(first.id);
    await new Promise<void>((resolve) => {
      told.listeners.add((moments) => {
        if (moments.some(({ election }) => election !== undefined)) resolve();
      });
    });
    await using shown = await openPage(pathToFileURL(file).href, { offline: true });
    const { page, errors } = shown;
    await page.locator('#now', { hasText: /, at \S+ speed/u }).waitFor();
    t.regex((await page.textContent('#answer')) ?? '', /^n\d was elected .* after the fault/u);
    t.regex((await page.textContent('#told')) ?? '', new RegExp(`Election latency .*${first.id}`, 'u'));
    await page.waitForSelector(`.node.down[data-node=${first.id}]`);
    t.true(await page.locator('#next').isHidden());
    t.deepEqual(errors, []);
  },
);

inBrowser.serial('a simulated cluster runs at one twentieth speed and accepts faults', async (t) => {
  const options = { engine: 'simulation', seed: 1, rules: { exitNotice: false } } as const;
  await using cluster = await startWith(options, { speed: 0.05 });
  using told = startFeed(cluster);
  await using served = await servePage(cluster, told, await livePage(methodsOf(options), 0.05));
  await using shown = await openPage(served.address);
  const { page, errors } = shown;
  await page.locator('#now', { hasText: 'at 1/20' }).waitFor();
  t.is(await page.locator('[data-slide=burn]').count(), 0);
  t.is(await page.locator('[data-slide=disk]').count(), 1);
  const first = await idOf(page, '.node.leader');
  await page.locator('#next').click();
  // There is no leader for three seconds, which is long enough to observe.
  await page.locator('#next', { hasText: 'Restart' }).waitFor();
  await page.locator('#answer', { hasText: `timed out on leader ${first}` }).waitFor();
  t.true(told.nowMs() < 5000);
  t.deepEqual(errors, []);
});

/** Generates one minute of timeline events for this many nodes, with a change of leader. */
function minuteOf(nodes: number, minute: number): TimelineEvent[] {
  const nameOf = (at: number): string => `n${(at % nodes) + 1}`;
  const lost = nameOf(minute);
  const leader = nameOf(minute + 1);
  const startMs = minute * 60_000;
  const moments: TimelineEvent[] = [];
  for (let atMs = startMs; atMs < startMs + 60_000; atMs += 200) {
    for (let at = 0; at < nodes; at += 1) {
      const node = nameOf(at);
      const role = node === leader ? 'leader' : 'follower';
      const heardMs = role === 'leader' ? [] : [0, 50, 100, 150].map((ms) => atMs + ms);
      const view = { state: 'up', role, term: minute + 1, leader, last: atMs, committed: atMs } as const;
      moments.push({ atMs, node, change: view, heardMs }, { atMs, node, wroteMs: 1 });
    }
    moments.push({ atMs, answeredMs: [atMs] });
  }
  const text = `Minute ${minute + 1} is over`;
  const body = `<p>${'How it went. '.repeat(500)}</p>`;
  const election = { lostMs: startMs, readyMs: startMs + 150, title: `${lost} was lost`, body };
  return [...moments, { atMs: startMs + 60_000, text, script: `await cluster.crash('${lost}');`, election }];
}

inBrowser.serial('a recording shows all its contents, from its first event', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-recording-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'cluster.html');
  const listeners: EventFeed['listeners'] = new Set();
  const told = { listeners, nowMs: () => 0, emit: () => {}, flush: () => {}, [Symbol.dispose]: () => {} };
  const recording = recordFeed(told, file, html);
  const minutes = 210;
  for (let minute = 0; minute < minutes; minute += 1) {
    const moments = minuteOf(5, minute);
    for (const read of listeners) read(moments.filter(({ atMs }) => atMs % 2000 === 0));
  }
  recording[Symbol.dispose]();
  await using shown = await openPage(pathToFileURL(file).href, { offline: true });
  const { page, errors } = shown;
  t.is(await page.locator('#told li').count(), minutes);
  const first = page.locator('#told button').last();
  const fourth = page.locator('#told button').nth(-4);
  await fourth.click();
  await page.waitForSelector('.node.leader[data-node=n5]');
  await first.click();
  await page.waitForSelector('.node.leader[data-node=n2]');
  // The bar shows only the election, and the whole recording after the user leaves the election.
  const range = page.locator('#moment');
  await range.focus();
  await page.keyboard.press('End');
  await page.locator(`#moment[max="${minutes * 60_000}"]`).waitFor();
  await page.keyboard.press('End');
  await page.locator('#now', { hasText: `${minutes * 60}.0000 s` }).waitFor();
  t.is(await range.getAttribute('min'), '0');
  t.deepEqual(errors, []);
});

inBrowser.serial(
  'an hour of twenty-five nodes: the work of a frame and the memory stay bounded',
  async (t) => {
    const listeners: EventFeed['listeners'] = new Set();
    await using served = await servePage(
      null,
      { listeners: listeners, nowMs: () => 0, emit: () => {} },
      html,
    );
    await using shown = await openPage(served.address);
    const { page, errors } = shown;
    const devtools = await page.context().newCDPSession(page);
    const heapBytes: number[] = [];
    for (let minute = 0; minute < 60; minute += 1) {
      const moments = minuteOf(25, minute);
      for (const read of listeners) read(moments);
      // Each wait costs frames. Five minutes of events are fewer than the server queues for a page.
      if (minute % 5 !== 4) continue;
      await page
        .locator('#told li', { hasText: `Minute ${minute + 1} is over` })
        .waitFor({ timeout: 150_000 });
      if (minute % 10 !== 9) continue;
      await devtools.send('HeapProfiler.collectGarbage');
      heapBytes.push((await devtools.send('Runtime.getHeapUsage')).usedSize);
    }
    const [first = 0, , , , , last = 0] = heapBytes;
    t.true(last < 1.5 * first, `${heapBytes.join(', ')} bytes after each ten minutes`);
    t.is(await page.locator('.node').count(), 25);
    // An election whose events were evicted can be read but not selected.
    t.true(await page.locator('#told button').last().isDisabled());
    const oldest = page.locator('#told button:enabled').last();
    const seconds = (await oldest.textContent()) ?? '';
    await oldest.click();
    await page.locator('#now', { hasText: /, at \S+ speed/u }).waitFor();
    t.true(Number.parseFloat((await page.textContent('#now')) ?? '') < Number.parseFloat(seconds));

    // Even the CPU time of a frame doubles on a busy machine, so the test counts calls and new elements.
    await devtools.send('Profiler.enable');
    await devtools.send('Profiler.startPreciseCoverage', { callCount: true });
    const added = await page.evaluate<number>(`new Promise((resolve) => {
    let [left, added] = [60, 0];
    new MutationObserver((changes) => {
      for (const { addedNodes } of changes) added += addedNodes.length;
    }).observe(document, { childList: true, subtree: true });
    const frame = () => (left-- > 0 ? requestAnimationFrame(frame) : resolve(added));
    frame();
  })`);
    const { result } = await devtools.send('Profiler.takePreciseCoverage');
    const counted = result.flatMap(({ functions }) => functions);
    // Frames also run between the commands, so the page's own count of them is the divisor.
    const frames = counted.find(({ functionName }) => functionName === 'drawScene')?.ranges[0]?.count ?? 0;
    const calls = counted.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
    const work = `${Math.round(calls / frames)} calls and ${Math.round(added / frames)} new elements in each of ${frames} frames`;
    t.log(`${work}, ${(last / 1e6).toFixed(0)} MB`);
    // One pass over the 20,000 retained events would exceed the first limit, and a redraw of all nodes the second.
    t.true(calls / frames < 20_000 && added / frames < 100, work);
    t.deepEqual(errors, []);
  },
);
