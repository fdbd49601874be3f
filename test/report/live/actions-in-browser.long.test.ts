/** Tests in a real browser that the live page shows the server's actions, faults and script. */
import { Session } from 'node:inspector/promises';
import type { ExecutionContext } from 'ava';
import { constantFrom, nat, noBias, sample, tuple } from 'fast-check';
import type { Page } from 'playwright-core';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import { actions, type Call } from '../../../src/report/live/browser/actions.js';
import { sliderCalls } from '../../../src/report/live/browser/slider-calls.js';
import { methodsOf } from '../../../src/report/live/calls.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { livePage } from '../../../src/report/live/page.js';
import { servePage } from '../../../src/report/live/server.js';
import { testRequiring } from '../../support/requirements.js';
import { openPage, setHidden } from '../browser.js';
import { faultOf, faultsOfScript } from './action-support.js';

const inBrowser = testRequiring('chromium');
const simulated = { engine: 'simulation', seed: 1, nodes: 5, electionTimeoutMs: 1000 } as const;
const html = await livePage(methodsOf(simulated));

interface Served extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly feed: EventFeed;
  readonly address: string;
  /** The faults that the cluster has had. */
  readonly faults: readonly string[];
  /** Sends a call as another tab would, and returns its number. */
  readonly send: (...call: Call) => Promise<number>;
}

async function serve(options: ClusterOptions): Promise<Served> {
  const cluster = await startWith(options, { speed: 1 });
  const feed = startFeed(cluster);
  const served = await servePage(cluster, feed, html, options);
  const faults: string[] = [];
  cluster.subscribe((event) => {
    const fault = faultOf(event);
    if (fault !== null) faults.push(fault);
  });
  await cluster.waitForLeader();
  const { address } = served;
  return {
    cluster,
    feed,
    address,
    faults,
    send: async (...call) =>
      Number(await (await fetch(`${address}call`, { method: 'POST', body: JSON.stringify(call) })).text()),
    async [Symbol.asyncDispose]() {
      await served[Symbol.asyncDispose]();
      feed[Symbol.dispose]();
      await cluster.stop();
    },
  };
}

async function withPage(
  t: ExecutionContext,
  options: ClusterOptions,
  run: (page: Page, served: Served) => Promise<void>,
): Promise<void> {
  await using served = await serve({ ...simulated, ...options });
  await using shown = await openPage(served.address);
  await shown.page.waitForSelector('.node.leader');
  await run(shown.page, served);
  t.deepEqual(shown.errors, []);
}

/** Waits until the page lists an action with one of these outcomes. */
async function listed(page: Page, number: number, ...outcomes: string[]): Promise<void> {
  const selector = outcomes.map((outcome) => `#actions [data-outcome=${outcome}]`).join();
  await page.locator(selector, { hasText: new RegExp(`^${number}\\. `, 'u') }).waitFor();
}

/** Waits until the page has received a further batch of events. */
async function nextBatch(page: Page, feed: EventFeed): Promise<void> {
  const text = `A line at ${feed.nowMs()}`;
  feed.emit({ text });
  await page.locator('#told', { hasText: text }).waitFor();
}

/** Reads the script, the error, the actions and the sliders at one moment. */
function shownState(page: Page): Promise<string[]> {
  return page.evaluate(`[
    ...['script', 'problem', 'actions'].map((id) => document.getElementById(id).textContent),
    [...document.querySelectorAll('[data-slide]')].map(({ value }) => value).join(),
  ]`);
}

async function reload(page: Page): Promise<void> {
  await page.reload();
  await page.locator('#script', { hasText: 'Cluster.start' }).waitFor();
}

inBrowser.serial('a write to a leader that is cut off is pending, and committed after the heal', (t) =>
  withPage(t, {}, async (page, { send }) => {
    // No side has a quorum, so the write stays pending however slow the test is.
    await listed(page, await send('partition', [['n1', 'n2'], ['n3', 'n4']]), 'done'); // prettier-ignore
    await page.getByRole('button', { name: 'write' }).click();
    await listed(page, 2, 'pending');
    await page.getByRole('button', { name: 'heal' }).click();
    await listed(page, 2, 'committed');
    await page.locator('#told', { hasText: /Action 2, propose.*committed: index \d+/u }).waitFor();
  }),
);

inBrowser.serial('an error outlasts events and a reload, until the next action', (t) =>
  withPage(t, { nodes: 1 }, async (page, { feed }) => {
    await page.getByRole('button', { name: 'remove' }).click();
    await listed(page, 1, 'refused');
    await nextBatch(page, feed);
    t.regex((await page.textContent('#problem')) ?? '', /removeNode\('n1'\), refused: \S/u);
    await reload(page);
    t.regex((await page.textContent('#problem')) ?? '', /refused/u);
    await page.getByRole('button', { name: 'heal' }).click();
    await listed(page, 2, 'done');
    t.is(await page.textContent('#problem'), '');
  }),
);

inBrowser.serial('the delay and the loss outlast a reload, and moving one keeps the other', (t) =>
  withPage(t, {}, async (page, { faults }) => {
    for (const name of ['delay', 'delay', 'loss']) await page.press(`[data-slide=${name}]`, 'ArrowRight');
    await listed(page, 3, 'done');
    await reload(page);
    t.is((await shownState(page))[3], '10,5,0,0');
    await page.press('[data-slide=delay]', 'ArrowRight');
    await listed(page, 4, 'done');
    t.is((await shownState(page))[3], '15,5,0,0');
    t.regex(faults.at(-1) ?? '', /"ms":15.*"loss":0\.05/u);
  }),
);

inBrowser.serial('the sliders for disks and CPU load get a line while a follower is down', (t) =>
  withPage(t, { nodes: 3 }, async (page, { send }) => {
    await listed(page, await send('crash', 'n3'), 'done');
    for (const name of ['disk', 'busy']) await page.press(`[data-slide=${name}]`, 'ArrowRight');
    await listed(page, 3, 'done');
    const [script = '', problem] = await shownState(page);
    t.regex(script, /'n2' \]\) await cluster\.slowDisk\(id[^]*'n2' \]\) await cluster\.burden\(id/u);
    t.is(problem, '');
  }),
);

for (const engine of ['simulation', 'threads'] as const)
  inBrowser.serial(
    `${engine}: the copied script of three crashes, a write and a restart does the same`,
    (t) =>
      withPage(t, { engine }, async (page, { cluster, send, faults }) => {
        let last = '';
        for (let crashes = 0; crashes < 3; crashes += 1) {
          last = (await cluster.waitForLeader()).id;
          await listed(page, await send('crash', last), 'done');
        }
        await page.getByRole('button', { name: 'write' }).click();
        await listed(page, 4, 'pending');
        await listed(page, await send('restart', last), 'done');
        await listed(page, 4, 'committed');
        await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
        await page.locator('#copy').click();
        await page.locator('#copy', { hasText: 'Copied' }).waitFor();
        const script = await page.evaluate<string>('navigator.clipboard.readText()');
        t.regex(script, /(?:\.crash\([^]*){3}\.propose\([^]*\.restart\(/u);
        t.is(faults.length, 4);
        t.deepEqual(await faultsOfScript(script), faults);
      }),
  );

inBrowser.serial('the script outlasts the events of its time', (t) =>
  withPage(t, {}, async (page, { feed, send }) => {
    await listed(page, await send('heal'), 'done');
    const before = await shownState(page);
    for (let event = 0; event < 45_000; event += 1) feed.emit({ answeredMs: [] });
    await nextBatch(page, feed);
    await reload(page);
    t.deepEqual(await shownState(page), before);
    t.regex(before[0] ?? '', /cluster\.heal\(\)/u);
  }),
);

inBrowser.serial('the last of eight tabs can act, and a hidden tab catches up when it is shown', (t) =>
  withPage(t, {}, async (first, { address }) => {
    let page = first;
    for (let tabs = 1; tabs < 8; tabs += 1) {
      await setHidden(page, true);
      const opened = page.context().waitForEvent('page');
      await page.evaluate(`void open('${address}', '_blank', 'noopener')`);
      page = await opened;
      await page.locator('#script', { hasText: 'Cluster.start' }).waitFor();
    }
    await page.getByRole('button', { name: 'write' }).click();
    await listed(page, 1, 'committed');
    t.is(await first.textContent('#actions'), '');
    await setHidden(first, false);
    await listed(first, 1, 'committed');
    t.deepEqual(await shownState(first), await shownState(page));
  }),
);

/** Every kind of action on the page, for two different nodes, an unused id and a slider's value. */
const kinds: readonly ((id: string, other: string, unused: string, value: number) => Call)[] = [
  ...actions.map((action) => (id: string, _: string, unused: string) => action.call(id, unused)),
  ...(['delay', 'loss', 'disk', 'busy'] as const).map(
    (name) => (_id: string, _other: string, _unused: string, value: number) => sliderCalls[name](value),
  ),
  (id, other) => ['cut', id, other],
  (id, other) => ['partition', [[id, other]]],
];

inBrowser.serial(
  'for 20 random sequences, a reload shows the same, and the script injects the same faults',
  async (t) => {
    await using shown = await openPage('data:text/html,<html data-ready>ready');
    const { page } = shown;
    // The page then draws two frames per second, which saves most of the test's CPU time.
    await page.emulateMedia({ reducedMotion: 'reduce' });
    for (let seed = 1; seed <= 20; seed += 1) {
      const { script, faults, changing } = await playSequence(t, page, seed);
      // The elections decide when a node joins or leaves, and so which faults meet it. If a partition names such a
      // node, they also decide which links the next partition reopens.
      const reopened = /"from":"n\d+".*"policy":\{"delay":null,"loss":0\}/u;
      const isCompared = (fault: string): boolean =>
        !changing.some((id) => fault.includes(`"${id}"`) || reopened.test(fault));
      const [repeated, first] = [await faultsOfScript(script), faults].map((all) => all.filter(isCompared));
      t.deepEqual(repeated, first, `seed ${seed}\n${script}`);
    }
  },
);

/** Makes random actions, and compares the page before and after a reload at a third of them and at the end. */
async function playSequence(
  t: ExecutionContext,
  page: Page,
  seed: number,
): Promise<{ script: string; faults: string[]; changing: string[] }> {
  await using served = await serve({ ...simulated, seed });
  await page.goto(served.address);
  const step = tuple(constantFrom(...kinds), nat(4), nat(3), nat(3));
  const steps = await sample(noBias(step), { seed, numRuns: 10 });
  for (const [at, [kind, node, offset, level]] of steps.entries()) {
    const call = kind(`n${node + 1}`, `n${((node + offset + 1) % 5) + 1}`, `n${6 + at}`, 5 * level);
    const outcomes = ['done', 'refused', 'committed', 'unknown'];
    if (/^(?:propose|transferLeadership|addNode|removeNode)$/u.test(call[0])) outcomes.push('pending');
    await listed(page, await served.send(...call), ...outcomes);
    if ((at + seed) % 3 === 0 || at === 9) await compareReload(t, page);
  }
  const [script = '', , list = ''] = await shownState(page);
  const changing = [...(list.match(/(?<=(?:add|remove)Node\(')n\d+/gu) ?? [])];
  const faults = [...served.faults];
  await page.goto('about:blank');
  return { script, faults, changing };
}

async function compareReload(t: ExecutionContext, page: Page): Promise<void> {
  const before = await shownState(page);
  await reload(page);
  const after = await shownState(page);
  // A pending action may end during the reload, which then shows a newer state.
  if (after[2] !== before[2] && before[2]?.includes('pending') === true) return await compareReload(t, page);
  t.deepEqual(after, before);
}

inBrowser.serial('the memory of the server and of the page stays bounded under writes and actions', (t) =>
  withPage(t, { nodes: 3 }, async (page, { feed, send }) => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await reload(page);
    const devtools = await page.context().newCDPSession(page);
    const session = new Session();
    session.connect();
    t.teardown(() => session.disconnect());
    const heaps = { page: [] as number[], server: [] as number[] };
    for (let round = 0; round < 3; round += 1) {
      let number = 0;
      // Each round has more actions than the script takes, and more events than the timeline keeps.
      for (let batch = 0; batch < 42; batch += 1) {
        const methods = ['propose', ...Array.from({ length: 49 }, () => 'resume')];
        number = Math.max(...(await Promise.all(methods.map((method) => send(method, 'n1')))));
        for (let event = 0; event < 600; event += 1) feed.emit({ node: 'n1', wroteMs: 1 });
      }
      // A slow machine reaches the limit on pending actions.
      await listed(page, number, 'done', 'committed', 'refused');
      await nextBatch(page, feed);
      await devtools.send('HeapProfiler.collectGarbage');
      heaps.page.push((await devtools.send('Runtime.getHeapUsage')).usedSize);
      await session.post('HeapProfiler.collectGarbage');
      heaps.server.push(process.memoryUsage().heapUsed);
    }
    t.log(heaps);
    for (const [, second = 0, last = Infinity] of Object.values(heaps)) t.true(last < second + 2e6);
    t.true((await page.locator('#actions li').count()) <= 250);
  }),
);
