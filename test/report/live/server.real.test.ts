/** Tests the live page's server without a browser: access control and calls. */
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { array, assert, property, constantFrom, jsonValue, oneof, string, tuple } from 'fast-check';
import { methodsOf } from '../../../src/report/live/calls.js';
import { servePage } from '../../../src/report/live/server.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { Cluster, startWith } from '../../../src/cluster/cluster.js';
import type { TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { livePage } from '../../../src/report/live/page.js';
import { openBrowser } from '../../../src/report/live/open-browser.js';
import { eventually, quick, temporaryFolder } from '../../cluster/support.js';
import { endedState } from './action-support.js';
import { seeded } from '../../support/seeded.js';
import { replace } from '../../support/replace.js';

const html = await livePage(methodsOf({}));

/** In virtual time, a call that cannot finish soon rejects. */
const simulated = { engine: 'simulation', seed: 1, nodes: 3 } as const;

interface Answer {
  readonly code: number | undefined;
  readonly body: string;
}

function ask(address: string, headers: Record<string, string> = {}, body?: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const asked = request(address, { method: body === undefined ? 'GET' : 'POST', headers }, (response) => {
      text(response).then((received) => resolve({ code: response.statusCode, body: received }), reject);
    });
    asked.on('error', reject).end(body);
  });
}

/** Reads the page's event stream until the callback finds a match. */
async function storyUntil<T>(
  address: string,
  find: (moments: readonly TimelineEvent[]) => T | undefined,
): Promise<T> {
  return await readUntil(await fetch(`${address}story`), find);
}

async function readUntil<T>(
  { body }: Response,
  find: (moments: readonly TimelineEvent[]) => T | undefined,
): Promise<T> {
  const seen: TimelineEvent[] = [];
  let rest = '';
  for await (const chunk of (body as ReadableStream<Uint8Array<ArrayBuffer>>).pipeThrough(
    new TextDecoderStream(),
  )) {
    const events = `${rest}${chunk}`.split('\n\n');
    rest = events.pop() ?? '';
    for (const event of events.filter((each) => each.startsWith('data: ')))
      seen.push(...(JSON.parse(event.slice('data: '.length)) as TimelineEvent[]));
    const found = find(seen);
    if (found !== undefined) return found;
  }
  throw new Error('The story has ended');
}

function stillHere(moments: readonly TimelineEvent[]): TimelineEvent | undefined {
  return moments.find((moment) => moment.text === 'still here');
}

test.serial('only same-origin requests with the token can read or do anything', async (t) => {
  await using cluster = await Cluster.start(simulated);
  using told = startFeed(cluster);
  await using served = await servePage(cluster, told, html);
  const { address } = served;
  const { port, origin } = new URL(address);
  t.is(new URL(address).hostname, '127.0.0.1');
  t.is((await ask(address)).code, 200);
  const call = `${address}call`;
  const isolate = JSON.stringify(['isolate', 'n1']);
  const refused = [
    await ask(`${origin}/`),
    await ask(`${origin}/story`),
    await ask(`${origin}/call`, {}, isolate),
    await ask(address, { host: `elsewhere.example:${port}` }),
    await ask(call, { origin: 'http://elsewhere.example' }, isolate),
    await ask(call, { origin: 'null' }, isolate),
  ];
  t.deepEqual(
    refused.map(({ code }) => code),
    refused.map(() => 403),
  );
  t.is((await ask(call, { origin }, isolate)).code, 202);
});

/** Sends a call, and returns 400 and the reason if it is rejected, or else its outcome and the detail. */
async function outcomeOf(address: string, sent: string): Promise<[outcome: unknown, detail: string]> {
  const { code, body } = await ask(`${address}call`, {}, sent);
  if (code !== 202) return [code, body];
  const { actions } = await endedState(address);
  const action = actions.find(({ number }) => number === Number(body));
  return [action?.outcome, action?.detail ?? ''];
}

test.serial('the server leaves the whole script to a recording when it stops', async (t) => {
  await using cluster = await Cluster.start(simulated);
  using feed = startFeed(cluster);
  const events: TimelineEvent[] = [];
  feed.listeners.add((batch) => events.push(...batch));
  const served = await servePage(cluster, feed, html, simulated);
  await outcomeOf(served.address, '["partition",[["n1","n2"]]]');
  const { script } = await endedState(served.address);
  await served[Symbol.asyncDispose]();
  feed.flush();
  t.deepEqual(
    events.flatMap((event) => event.script ?? event.wholeScript ?? []),
    ["await cluster.partition([ [ 'n1', 'n2' ] ]);", script],
  );
});

const nested = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;

/** Invalid request bodies, each with the expected error. */
const noCalls: readonly (readonly [sent: string, why: RegExp])[] = [
  ['{', /JSON/u],
  ['null', /`call` to be an array/u],
  ['{"length":1}', /`call` to be an array/u],
  ['[]', /`method` to be one of crash/u],
  ['[["crash"],"n1"]', /`method`/u],
  ['["constructor"]', /`method`.*'constructor'/u],
  ['["crash"]', /Unknown node undefined.* n1, /u],
  ['["crash","n9"]', /Unknown node .*n9/u],
  ['["crash",{"toString":5}]', /Unknown node/u],
  ['["cut","n1"]', /Unknown node/u],
  ['["transferLeadership","n9"]', /Unknown node/u],
  ['["partition",5]', /`groups`/u],
  ['["partition",["n1","n2"]]', /`groups`/u],
  ['["partition",[["n9"]]]', /Unknown node/u],
  ['["setLink","n1","n2",{"los":1}]', /did you mean `loss`/u],
  ['["propose"]', /`value`/u],
  [`["propose",${nested}]`, /nested/u],
  [nested, /`method`/u],
];

test.serial('an invalid call is refused, and its outcome names the problem', async (t) => {
  await using cluster = await Cluster.start(simulated);
  using told = startFeed(cluster);
  await using served = await servePage(cluster, told, html);
  for (const [sent, why] of noCalls) {
    const [outcome, detail] = await outcomeOf(served.address, sent);
    t.true(outcome === 400 || outcome === 'refused', sent.slice(0, 50));
    t.regex(detail, why);
  }
});

test.serial('a call may have all arguments that its method takes', async (t) => {
  await using cluster = await Cluster.start(simulated);
  using told = startFeed(cluster);
  await using served = await servePage(cluster, told, html);
  const calls = [
    ['transferLeadership'],
    ['isolate', 'n1', { direction: 'in' }],
    ['cut', 'n1', 'n2', { oneWay: true }],
    ['heal'],
    ['stallDisk', 'n1', { forMs: 1 }],
    ['slowDisk', '*', { type: 'fixed', ms: 0 }, { termsToo: true }],
    ['setLink', '*', '*', { loss: 0 }],
    ['propose', '*', { retry: true }],
    ['propose', '€'.repeat(cluster.options.maxValueBytes - 2)],
  ];
  for (const call of calls) {
    const [outcome, detail] = await outcomeOf(served.address, JSON.stringify(call));
    t.is(outcome, call[0] === 'propose' ? 'committed' : 'done', detail);
  }
});

/** Most bodies are nearly valid, because others fail at the first check. */
const bodies = oneof(
  string({ unit: 'binary' }),
  tuple(
    constantFrom(...methodsOf(simulated), 'stop', 'then'),
    array(
      oneof(constantFrom('n1', 'n2', '*', 'n9'), array(array(constantFrom('n1', 'n2', 'n9'))), jsonValue()),
      { maxLength: 3 },
    ),
  ).map(([method, given]) => JSON.stringify([method, ...given])),
);

test.serial('any request body gets a result or a clear error, and the server keeps running', async (t) => {
  // Surplus arguments cause hundreds of warnings.
  process.removeAllListeners('warning');
  await assert(
    property(array(bodies, { minLength: 5, maxLength: 5 }), async (requests) => {
      // Each round has its own cluster, because calls to one without a quorum run until their time limit.
      await using cluster = await Cluster.start({ ...simulated, nodes: 5 });
      using told = startFeed(cluster);
      await using served = await servePage(cluster, told, html);
      for (const sent of requests) {
        const [outcome, body] = await outcomeOf(served.address, sent);
        const isClear =
          /JSON|^Expected|^There is no option|^Unknown|^Another membership change|seed 1|\bn\d\b/u.test(body);
        t.true(outcome === 'done' || outcome === 'committed' || isClear, `${String(outcome)} ${body}`);
      }
      told.emit({ text: 'still here' });
      told.flush();
      await storyUntil(served.address, stillHere);
      t.is((await ask(served.address)).code, 200);
    }),
    seeded(60),
  );
});

test.serial(
  'a page over the connection limit is rejected, and the other pages outlast a request that never ends',
  async (t) => {
    const readers: EventFeed['listeners'] = new Set();
    await using served = await servePage(null, { listeners: readers, nowMs: () => 0, emit: () => {} }, html);
    const call = `${served.address}call`;
    const long = await fetch(call, { method: 'POST', body: 'x'.repeat(50_000_000) });
    t.is(long.status, 413);
    t.is(long.headers.get('connection'), 'close');
    t.regex(await long.text(), /limit of \d+ bytes/u);
    const pages = await Promise.all(Array.from({ length: 16 }, () => fetch(`${served.address}story`)));
    const refused = await fetch(served.address);
    t.is(refused.status, 503);
    t.regex(await refused.text(), /already open in 16 tabs/u);
    const endless = request(call, { method: 'POST' });
    endless.write('[');
    await t.throwsAsync(once(endless, 'response'));
    for (const read of readers) read([{ atMs: 1, text: 'still here' }]);
    await Promise.all(pages.map((page) => readUntil(page, stillHere)));
    await eventually(async () => (await fetch(served.address)).ok);
  },
);

/** Crashes the leader, and returns its id and all that a page has received when the next leader is elected. */
async function crashOnPage(cluster: Cluster): Promise<{ crashed: string; moments: TimelineEvent[] }> {
  using told = startFeed(cluster);
  await using served = await servePage(cluster, told, html);
  const leader = await cluster.waitForLeader();
  await storyUntil(served.address, (moments) => moments.find(({ heardMs = [] }) => heardMs.length > 2));
  await cluster.crash(leader.id);
  const moments = await storyUntil(served.address, (seen) =>
    seen.some(({ election }) => election !== undefined) ? [...seen] : undefined,
  );
  return { crashed: leader.id, moments };
}

test.serial('a page receives the leader, the heartbeats, and each election with its causes', async (t) => {
  // The timeout outlasts a stall of the machine, so that only the crash causes an election.
  await using cluster = await Cluster.start({
    ...quick,
    electionTimeoutMs: 2_000,
    rules: { exitNotice: false },
  });
  const { crashed, moments } = await crashOnPage(cluster);
  const last = moments.find(({ election }) => election !== undefined);
  t.regex(last?.text ?? '', /^Election latency /u);
  t.true(last?.election?.body.includes('class="course"'));
  t.true(moments.some(({ node, change }) => node === crashed && change?.state === 'down'));
  t.true(moments.some(({ message }) => message?.kind === 'granted'));
  t.true(moments.some(({ wroteMs = 0 }) => wroteMs > 0) || quick.store === 'memory');
});

test.serial('a page shows no heartbeat between the crash of a leader and the next election', async (t) => {
  await using cluster = await startWith(
    { ...quick, engine: 'simulation', rules: { exitNotice: false } },
    { speed: 1 },
  );
  const { moments } = await crashOnPage(cluster);
  const crashedMs = moments.find(({ change }) => change?.state === 'down')?.atMs ?? 0;
  const isNext = ({ atMs, change }: TimelineEvent): boolean => atMs > crashedMs && change?.role === 'leader';
  const electedMs = moments.find(isNext)?.atMs ?? 0;
  const heard = moments.flatMap(({ heardMs = [] }) => heardMs);
  t.deepEqual(
    heard.filter((ms) => ms > crashedMs + 250 && ms < electedMs - 50),
    [],
  );
});

test.serial('on close, the server reports how many requests it rejected and the last reason', async (t) => {
  const served = await servePage(null, { listeners: new Set(), nowMs: () => 0, emit: () => {} }, html);
  for (const path of ['/', '/favicon.ico', '/guess/']) await ask(new URL(path, served.address).href);
  const { write } = process.stderr;
  const said: unknown[] = [];
  process.stderr.write = (line: unknown) => said.push(line) > 0;
  t.teardown(() => void (process.stderr.write = write));
  await served[Symbol.asyncDispose]();
  t.deepEqual(said, [
    'Requests rejected by the live page: 2. Last reason: Wrong host, origin or token. Open the exact URL that electorate printed.\n',
  ]);
});

test.serial("no part of a page's name runs as a command of the system opener", async (t) => {
  await using empty = await temporaryFolder();
  // The empty PATH has no opener, so no window opens.
  t.teardown(replace(process.env, { PATH: empty.path, DISPLAY: ':0' }));
  t.teardown(replace(process.stdout, { isTTY: true }));
  const started: ChildProcess[] = [];
  subscribe('child_process', (message) => started.push((message as { process: ChildProcess }).process));
  for (const name of ['a.html', 'a&b.html']) openBrowser(`file:///${name}`);
  t.deepEqual(
    started.map(({ spawnargs }) => spawnargs.at(-1)),
    ['file:///a.html', 'file:///a%26b.html'],
  );
});
