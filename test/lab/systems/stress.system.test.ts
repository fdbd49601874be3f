/** Tests `stress()` with a system, as a script calls it. */
import { fileURLToPath } from 'node:url';
import { stress } from '../../../src/lab.js';
import { parseResult } from '../../../src/lab/result/files/read.js';
import { testRequiring } from '../../support/requirements.js';

const test = testRequiring('/proc');
const system = fileURLToPath(new URL('spinners.js', import.meta.url));
/** The kernel counts CPU time in steps of 10 ms, and a spinner on a busy machine needs this long for several. */
const durationMs = 3000;

test("a pause covers a member's child process, and what cannot be seen is null", async (t) => {
  const result = await stress({
    system,
    contentions: ['stop:5000/5001@current-leader'],
    durationMs,
    cluster: { nodes: 3 },
  });
  const [control, paused] = result.cells.map(({ runs }) => runs[0]?.system?.members[0]?.cpuMs ?? Number.NaN);
  t.true(Number(paused) < Number(control) / 2, `${paused} ms and ${control} ms`);
  const json = JSON.stringify(result);
  t.like(JSON.parse(json).cells[1].runs[0], {
    exerted: true,
    loads: [{ nodes: ['n1'] }],
    withoutLeaderMs: null,
    nearMisses: null,
    violations: null,
    system: {
      stoppedServing: null,
      interruptions: { count: 0, exact: false },
      members: [{ id: 'n1', throttledMs: null }],
    },
  });
  t.deepEqual(parseResult(json, 'the result').cells[1]?.runs, result.cells[1]?.runs);
});

testRequiring('/proc', { program: 'setsid' })(
  'a child process in a session of its own is paused, and its CPU time counts',
  async (t) => {
    const { cells } = await stress({
      system: fileURLToPath(new URL('detached-spinners.js', import.meta.url)),
      contentions: ['stop:5000/5001@current-leader'],
      durationMs,
      cluster: { nodes: 1 },
    });
    const [control, paused] = cells.map(({ runs }) => runs[0]?.system?.members[0]?.cpuMs ?? Number.NaN);
    t.true(Number(paused) < Number(control) / 2, `${paused} ms and ${control} ms`);
  },
);

test('a load that needs to run inside a node is refused with the nearest that does not', async (t) => {
  for (const [load, nearest] of Object.entries({
    'hog:100/500@leader': 'stop:100/500@current-leader',
    'main:100/500': 'stop:100/500@current-leader',
    'burners:3+stop:1/2': 'processes:3+stop:1/2',
    'starve:3@all': 'processes:3',
    'memory:200+pool:4+flood:1x': 'processes:4x',
    'disk:20': 'flushes:4',
  }))
    await t.throwsAsync(stress({ system, contentions: [load] }), {
      code: 'invalidOption',
      message: (text) => text.includes(`is ${nearest})`),
    });
});

test('an option that a system cannot honour is refused', async (t) => {
  const base = { system, contentions: ['none'] };
  await t.throwsAsync(stress({ ...base, recovery: true }), { message: /`recovery` to be left out/u });
  await t.throwsAsync(stress({ ...base, fault: 'isolate' }), { message: /`fault` to be kill/u });
  await t.throwsAsync(stress([base, {}]), { message: /`system` to be set in every entry/u });
});

test('a system takes the fault kill without a placement', async (t) => {
  for (const fault of ['kill', 'crash'] as const) {
    const stopped = new AbortController();
    const result = await stress(
      { system, fault, contentions: ['none'] },
      { signal: stopped.signal, onTurn: () => stopped.abort() },
    );
    t.is(result.cells[0]?.cell.fault, 'kill');
  }
});
