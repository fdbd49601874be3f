/** Runs examples/http-cluster.js in a child process. The tests are its HTTP clients. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { ReplicaProcess } from '../../bench/support/replica-process.js';
import type { StateMachine } from '../../src/index.js';
import { testRequiring } from '../support/requirements.js';
import { packageRoot, runProgram, writeProgram } from './program.js';

const example = join(packageRoot, 'examples/http-cluster.js');

/** Starts the example with a temporary folder of its own. */
function spawnExample(t: ExecutionContext, firstPort: string) {
  const folder = writeProgram(t, {});
  const errors: string[] = [];
  const child = new ReplicaProcess([process.execPath, example, firstPort], {
    cwd: folder,
    env: { ...process.env, TMPDIR: folder, TEMP: folder },
    onErrorLine: (line) => errors.push(line),
  });
  t.teardown(() => child.kill());
  return { child, errors, files: () => readdirSync(folder).filter((name) => name !== 'node_modules') };
}

async function startExample(t: ExecutionContext) {
  const spawned = spawnExample(t, '0');
  await spawned.child.prints('Press Ctrl-C to stop.');
  const urls = spawned.child.lines.flatMap((line) => /listening on (\S+)/u.exec(line)?.[1] ?? []);
  return { ...spawned, urls };
}

/** Tries the nodes in turn until one responds with 200. `onRetry` receives each other status, or the socket's error code. */
async function send(
  urls: readonly string[],
  path: string,
  headers: Record<string, string> = {},
  onRetry: (failure: unknown) => void = () => undefined,
): Promise<{ text: string; url: URL }> {
  const signal = AbortSignal.timeout(60_000);
  const method = path === '/count' ? 'GET' : 'POST';
  for (let attempt = 0; ; attempt += 1) {
    try {
      const response = await fetch(`${urls[attempt % urls.length]}${path}`, { method, headers, signal });
      const text = (await response.text()).trim();
      if (response.ok) return { text, url: new URL(response.url) };
      onRetry(response.status);
    } catch (error) {
      onRetry((error as { cause?: { code?: string } }).cause?.code);
    }
    await sleep(20, undefined, { signal });
  }
}

test.serial('clients that retry with request ids through twenty crashes count exactly', async (t) => {
  t.timeout(240_000);
  const { urls } = await startExample(t);
  const results: number[] = [];
  const failures = new Set<unknown>();
  // Writes go in rounds, so that no client falls behind by more ids than the counter keeps.
  const writeRound = (): Promise<unknown> =>
    Promise.all(
      Array.from({ length: 8 }, async () => {
        const headers = { 'Request-Id': crypto.randomUUID() };
        const { text } = await send(urls, '/increment', headers, (failure) => failures.add(failure));
        results.push(Number(text));
      }),
    );
  for (let crashes = 0; crashes < 20; crashes += 1) {
    await writeRound();
    await Promise.all([writeRound(), send(urls, '/crash')]);
  }
  t.is((await send(urls, '/count')).text, '320');
  t.deepEqual(
    results.toSorted((a, b) => a - b),
    Array.from({ length: 320 }, (_, index) => index + 1),
  );
  t.true(failures.has('ECONNREFUSED') && failures.has(504), [...failures].join());
});

for (const [title, headers, count] of [
  ['twice without a request id', {}, '2'],
  ['once with a request id', { 'Request-Id': 'a' }, '1'],
] as const)
  test.serial(`a write that is retried after its response was lost counts ${title}`, async (t) => {
    const { urls } = await startExample(t);
    const { url: leader } = await send(urls, '/count');
    const socket = connect(Number(leader.port), leader.hostname);
    const lines = Object.entries({ Host: leader.host, ...headers }).map((header) => header.join(': '));
    socket.write(`POST /increment HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`);
    // The response follows the commit, and the client never reads it.
    await once(socket, 'readable');
    socket.destroy();
    t.is((await send(urls, '/count')).text, '1');
    await send(urls, '/crash');
    await send(urls, '/count');
    t.is((await send(urls, '/increment', headers)).text, count);
    t.is((await send(urls, '/count')).text, count);
  });

test.serial('followers redirect, and a crashed leader refuses connections until its restart', async (t) => {
  const { urls, child } = await startExample(t);
  const { origin } = (await send(urls, '/count')).url;
  for (const follower of urls.filter((url) => url !== origin)) {
    const { status, headers } = await fetch(`${follower}/increment`, { method: 'POST', redirect: 'manual' });
    t.deepEqual([status, headers.get('location')], [307, `${origin}/increment`]);
  }
  t.is((await fetch(`${origin}/crash`)).status, 404);
  const { url } = await send(urls, '/crash');
  await t.throwsAsync(once(connect(Number(url.port), url.hostname), 'connect'), { code: 'ECONNREFUSED' });
  await child.prints(`n${urls.indexOf(url.origin) + 1} has restarted`);
  t.is((await send([url.origin], '/count')).text, '0');
});

testRequiring('posix', { program: 'curl' }).serial('the curl commands work as printed', async (t) => {
  const { child } = await startExample(t);
  const script = child.lines.filter((line) => line.startsWith('  curl ')).join('\n');
  const { stdout } = await runProgram(writeProgram(t, {}), ['sh', '-ec', script], { env: { no_proxy: '*' } });
  t.regex(stdout, /^1$[^]*^n\d crashed[^]*^1$[^]*^1$/mu);
});

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  testRequiring('posix').serial(
    `${signal} during the wait for a restart exits cleanly, and leaves no folder`,
    async (t) => {
      const { urls, child, errors, files } = await startExample(t);
      await send(urls, '/crash');
      t.notDeepEqual(files(), []);
      child.signal(signal);
      t.deepEqual([await child.ends(), errors, files()], [0, [], []]);
    },
  );

test.serial(
  'a first port that is taken or invalid fails with the reason, and leaves no folder',
  async (t) => {
    const { urls } = await startExample(t);
    for (const [port, reason] of [
      [new URL(urls[0] ?? '').port, /EADDRINUSE.*pass another first port/u],
      ['http', /from 0 to 65533, got http/u],
    ] as const) {
      const { child, errors, files } = spawnExample(t, port);
      t.deepEqual([await child.ends(), child.lines, files()], [1, [], []]);
      t.regex(errors.join('\n'), reason);
      t.notRegex(errors.join('\n'), /^ +at /mu);
    }
  },
);

test('the counter keeps the latest 1,000 request ids, also across a snapshot', async (t) => {
  const { default: Counter } = (await import(pathToFileURL(example).href)) as {
    default: new () => Required<StateMachine<{ requestId: string }, number>>;
  };
  const original = new Counter();
  const restored = new Counter();
  for (let id = 1; id <= 1000; id += 1) original.apply({ requestId: `${id}` });
  restored.restore(JSON.parse(JSON.stringify(original.snapshot())));
  t.deepEqual(
    ['1', 'new', '2', '1'].map((requestId) => restored.apply({ requestId })),
    [1, 1001, 2, 1002],
  );
});

test.serial('regression: the example answers HEAD and a query string, with a content type', async (t) => {
  const { urls } = await startExample(t);
  const { text, url } = await send(urls, '/increment?attempt=2', { 'Request-Id': 'a' });
  t.is(text, '1');
  const response = await fetch(new URL('/count?t=1', url), { method: 'HEAD' });
  t.deepEqual([response.status, response.headers.get('content-type')], [200, 'text/plain; charset=utf-8']);
});

test.serial('regression: --help prints the usage, also if the path lacks its extension', async (t) => {
  const { stdout } = await runProgram(packageRoot, [process.execPath, 'examples/http-cluster', '--help']);
  t.regex(stdout, /^Usage: /u);
});
