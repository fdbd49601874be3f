import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import test from 'ava';
import { Interrupted } from '../../src/cli/exit.js';
import { showProgress } from '../../src/cli/output/terminal.js';
import { showLive, type Terminal } from '../../src/cli/terminal-view.js';
import type { Cluster } from '../../src/cluster/cluster.js';
import type { ClusterEvent } from '../../src/runtime/supervision/events.js';
import { resolveClusterOptions } from '../../src/base/options/cluster-options.js';
import { asNodeId, asTerm } from '../../src/raft/brands.js';
import { fakeCluster } from '../report/live/fake-cluster.js';

/** Sets up a fake terminal that the test types into and reads, and a stub cluster that records its calls. */
function setUp(): {
  readonly cluster: Cluster;
  readonly terminal: Terminal;
  readonly calls: string[];
  readonly rawModes: boolean[];
  readonly emit: (event: ClusterEvent) => void;
  readonly listening: () => boolean;
  readonly press: (keys: string) => void;
  readonly shows: (text: string) => Promise<void>;
  readonly lines: () => string[];
  readonly resize: (columns: number) => void;
  /** All nodes of the supervisor. The cluster does not know those in `strangers`. */
  readonly nodes: { ids: string[]; strangers: string[]; status: object | null; lifecycle: string };
} {
  const calls: string[] = [];
  const nodes: ReturnType<typeof setUp>['nodes'] = {
    ids: ['n1', 'n2', 'n3'],
    strangers: [],
    status: null,
    lifecycle: 'up',
  };
  const rawModes: boolean[] = [];
  const listeners = new Set<(event: ClusterEvent) => void>();
  const emit = (event: ClusterEvent): void => {
    for (const listener of listeners) listener(event);
  };
  const verb = (name: string) => (id?: string) => {
    calls.push(id === undefined ? name : `${name} ${id}`);
    return Promise.resolve();
  };
  const cluster = fakeCluster({
    options: resolveClusterOptions({ nodes: 3 }),
    get nodeIds() {
      return nodes.ids;
    },
    addNode: (id: string) => {
      nodes.ids = [...nodes.ids, id];
      emit({ type: 'nodeStarted', threadId: null, term: asTerm(0), id: 1, cause: null, node: asNodeId(id), incarnation: 1, atMs: 5, at: new Date(5) }); // prettier-ignore
      return verb('add')(id);
    },
    removeNode: (id: string) => {
      if (!nodes.ids.includes(id)) return Promise.reject(new Error(`no ${id}`));
      nodes.ids = nodes.ids.filter((other) => other !== id);
      return verb('remove')(id);
    },
    crash: verb('crash'),
    hang: () => Promise.reject(new Error('no such luck')),
    resume: verb('resume'),
    isolate: verb('isolate'),
    heal: verb('heal'),
    restart: verb('restart'),
    transferLeadership: verb('lead'),
    propose: () => verb('propose')(),
    node: (id: string) => {
      if (nodes.strangers.includes(id)) throw new Error(`no node ${id}`);
      const { status } = nodes;
      return {
        status: () => (status === null ? Promise.reject(new Error('busy')) : Promise.resolve(status)),
      };
    },
    status: () =>
      Promise.resolve({
        nodes: nodes.ids.map((id) => ({
          id,
          lifecycle: nodes.lifecycle,
          incarnation: 1,
          restarts: 0,
          threadId: 1,
          failure: null,
        })),
      }),
    subscribe: (added: (event: ClusterEvent) => void) => {
      listeners.add(added);
      return () => listeners.delete(added);
    },
  });

  const stdin = new PassThrough();
  const stdout = Object.assign(new PassThrough(), { columns: 80, rows: 24 });
  let screen = '';
  stdout.on('data', (chunk: Buffer) => {
    screen += chunk.toString();
  });
  const setRawMode = (raw: boolean): unknown => rawModes.push(raw);
  return {
    cluster,
    terminal: { stdin: Object.assign(stdin, { setRawMode }) as unknown as Terminal['stdin'], stdout },
    calls,
    rawModes,
    emit,
    listening: () => listeners.size > 0,
    press: (keys) => stdin.write(keys),
    shows: async (text) => {
      while (!screen.includes(text)) await new Promise((resolve) => stdout.once('data', resolve));
    },
    lines: () => stripVTControlCharacters(screen).split('\n'),
    resize: (columns) => {
      screen = '';
      stdout.columns = columns;
      stdout.emit('resize');
    },
    nodes,
  };
}

test('keys select a node and act on it as the help line says', async (t) => {
  const { cluster, terminal, calls, press, shows } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  press('c\u001B[B');
  await shows('▸ n2');
  press('ielp');
  press('\u001B[A\u001B[A');
  await shows('▸ n3');
  press('h');
  await shows('hang: no such luck');
  press('q');
  await done;
  t.deepEqual(calls, ['crash n1', 'isolate n2', 'heal', 'lead n2', 'propose']);
});

for (const [lifecycle, expected, reason] of [
  ['up', ['crash n1', 'heal', 'remove n1'], 'restart: n1 is up, and this key needs a node that is down'],
  ['hung', ['resume n1', 'heal', 'remove n1'], 'crash: n1 is hung, and this key needs a node that is up'],
  ['down', ['restart n1', 'heal', 'remove n1'], 'resume: n1 is down, and this key needs a node that is hung'],
  ['failed', ['restart n1', 'heal', 'remove n1'], 'crash: n1 is down, and this key needs a node that is up'],
] as const) {
  test(`a key that does not apply to a node that is ${lifecycle} only says why`, async (t) => {
    const { cluster, terminal, calls, nodes, press, shows } = setUp();
    nodes.lifecycle = lifecycle;
    const done = showLive(cluster, new AbortController().signal, terminal);
    await shows('▸ n1');
    press('crsex');
    await shows(reason);
    press('q');
    await done;
    t.deepEqual(calls, [...expected]);
  });
}

test('added nodes get unused names, and keys act on the node that is shown as selected', async (t) => {
  const { cluster, terminal, calls, emit, press, shows } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  press('a');
  await shows('  n4');
  press('\u001B[A');
  await shows('▸ n4');
  // The second key press must not hit the node that moves into the selected row.
  press('xx');
  await shows('remove: no n4');
  // The node fails to start and is removed again.
  emit({ type: 'failed', code: 'storeFailed', reason: 'no disk', id: 1, cause: null, node: asNodeId('n5'), incarnation: 1, atMs: 5, at: new Date(5) }); // prettier-ignore
  press('a');
  await shows('  n6');
  press('x');
  await shows('  n2');
  press('q');
  await done;
  t.deepEqual(calls, ['add n4', 'remove n4', 'add n6', 'remove n1']);
});

test('inserting a line redraws the lines below it', async (t) => {
  const { cluster, terminal, nodes, press, shows, lines } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  nodes.ids = ['n1', 'n2', 'n3', 'n4'];
  await shows('  n4');
  press('q');
  await done;
  const added = lines().findIndex((line) => line.startsWith('  n4'));
  t.true(lines().findLastIndex((line) => line.startsWith('q quit')) > added);
});

test('a node that is being added or removed has no status, and does not crash the view', async (t) => {
  const { cluster, terminal, nodes, press, shows, lines } = setUp();
  nodes.ids = ['n1', 'n4'];
  nodes.strangers = ['n4'];
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('  n4');
  press('q');
  await done;
  t.true(lines().some((line) => /^  n4 +–/u.test(line)));
});

test('a node’s applied index and newest snapshot fit in 80 columns', async (t) => {
  const { cluster, terminal, nodes, emit, press, shows, lines, resize } = setUp();
  nodes.status = {
    role: 'candidate',
    term: 1234,
    leaderId: 'n2',
    commitIndex: 7_654_321,
    appliedIndex: 7_654_320,
    snapshotIndex: 7_650_000,
    participating: true,
  };
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  emit({ type: 'isolated', direction: 'both', id: 1, cause: null, node: asNodeId('n2'), incarnation: 1, atMs: 5, at: new Date(0) }); // prettier-ignore
  await shows('isolated');
  const row = /^  n2 +isolated candidate +1234 +n2 +7654321 +7654320 +7650000 +0$/u;
  t.true(
    lines().some((line) => row.test(line)),
    lines().join('\n'),
  );
  resize(79);
  await shows('isolated');
  t.deepEqual(
    lines().filter((line) => line.length > 79 || line.includes('7650000')),
    [],
  );
  press('q');
  await done;
});

test('events appear as they happen, and quitting restores the terminal', async (t) => {
  const { cluster, terminal, rawModes, emit, listening, press, shows } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  emit({ type: 'hung', id: 1, cause: null, node: asNodeId('n2'), incarnation: 1, atMs: 5, at: new Date(5) });
  await shows('n2 hangs');
  press('q');
  await done;
  t.deepEqual(rawModes, [true, false]);
  t.false(listening());
});

test('an event that another thread reports late is inserted in time order', async (t) => {
  const { cluster, terminal, emit, press, shows, lines } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  const hang = (id: string, atMs: number): void =>
    emit({ type: 'hung', id: 1, cause: null, node: asNodeId(id), incarnation: 1, atMs, at: new Date(atMs) });
  for (const [id, atMs] of [['n1', 5], ['n3', 9], ['n2', 7]] as const) hang(id, atMs); // prettier-ignore
  await shows('n3 hangs');
  press('q');
  await done;
  const told = lines().flatMap((line) => /n\d(?= hangs)/u.exec(line)?.[0] ?? []);
  t.deepEqual(told, ['n1', 'n2', 'n3']);
});

test('a sentence that is too long for a small terminal keeps its beginning', async (t) => {
  const { cluster, terminal, emit, press, shows, lines, resize } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  const reason = 'long '.repeat(100);
  emit({ type: 'failed', code: 'storeFailed', reason, id: 1, cause: null, node: asNodeId('n2'), incarnation: 1, atMs: 5, at: new Date(5) }); // prettier-ignore
  await shows('long');
  resize(40);
  await shows('long');
  t.true(lines().some((line) => line.includes('n2 failed')));
  press('q');
  await done;
});

test('an isolated node is shown as isolated, and the view fits a terminal that has shrunk', async (t) => {
  const { cluster, terminal, emit, press, shows, lines, resize } = setUp();
  const done = showLive(cluster, new AbortController().signal, terminal);
  await shows('▸ n1');
  emit({
    type: 'isolated',
    direction: 'both',
    id: 1,
    cause: null,
    node: asNodeId('n2'),
    incarnation: 1,
    atMs: 5,
    at: new Date(0),
  });
  await shows('isolated');
  resize(30);
  await shows('n2 is isolated');
  t.true(lines().some((line) => /^  n2 +isolated/u.test(line)));
  t.deepEqual(
    lines().filter((line) => line.length > 30),
    [],
  );
  press('q');
  await done;
});

test('Ctrl-C interrupts in raw mode too, as does the signal', async (t) => {
  const first = setUp();
  const done = showLive(first.cluster, new AbortController().signal, first.terminal);
  await first.shows('▸ n1');
  first.press('\u0003');
  const error = await t.throwsAsync(done, { instanceOf: Interrupted });
  t.is(error?.exitCode, 130);

  const second = setUp();
  const controller = new AbortController();
  const other = showLive(second.cluster, controller.signal, second.terminal);
  await second.shows('▸ n1');
  controller.abort(new Interrupted('SIGTERM'));
  t.is((await t.throwsAsync(other, { instanceOf: Interrupted }))?.exitCode, 143);
  t.deepEqual(second.rawModes, [true, false]);
});

test('the progress bar fits its line and changes no terminal mode, so Ctrl-Z leaves the shell intact', async (t) => {
  const stream = Object.assign(new PassThrough({ encoding: 'utf8' }), { isTTY: true, columns: 50 });
  let output = '';
  stream.on('data', (text: string) => (output += text));
  const progress = showProgress(stream as unknown as NodeJS.WriteStream);
  // The bar's own timer does not keep the process alive.
  const keepAlive = setInterval(() => {}, 1000);
  t.teardown(() => clearInterval(keepAlive));
  progress.update(0.5, () => 'a long status '.repeat(10));
  while (!output.includes('50 %')) await once(stream, 'data');
  progress.stop();
  stream.end();
  await once(stream, 'end');
  const lines = output.replaceAll('\u001B[K', '').split('\r');
  t.false(lines.join('').includes('\u001B'));
  t.true(lines.every((line) => line.length < 50));
  t.is(lines.at(-1), '');
});
