/** Tests that each kind of stress test fits one screen, and that the page keeps the rest. */
import test from 'ava';
import type { CellResult } from '../../src/lab/result/format/result.js';
import type { Block } from '../../src/report/blocks.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { electionOf, resultOf } from './fixture.js';
import {
  averted,
  broke,
  caseOf,
  gap,
  led,
  pause,
  steps,
  sweep,
  throttled,
  writes,
  type Sketch,
} from './stress-cases.js';

const quiet = writes(20);
const close = { ...writes(400), ...gap(0.9) };
const failed = { ...broke, ...writes(2000), ...gap(1.5), timedOutGaps: 1, withoutLeaderMs: 900 };
const slow = { ...close, ...steps(90, 90, 90), ...led('hog:90/100@leader', 1, 0) };
const light = 'stop:100/2000@current-leader';
const heavy = 'stop:400/2000@current-leader';

function crashes(ms: number): Sketch {
  const elections = Array.from({ length: 40 }, (_, at) => electionOf(ms + at / 10, { atMs: 100 * at }));
  return { ...writes(ms), elections, cell: { fault: 'crash' } };
}

function withControl(loads: Readonly<Record<string, Sketch>>, common: Sketch = {}): CellResult[] {
  return Object.entries({ none: quiet, ...loads }).map(([load, own]) => caseOf(load, { ...own, ...common }));
}

function ofSystem(name: string, cells: readonly CellResult[]): CellResult[] {
  const members = [{ id: 'n1', cpuMs: 400, throttledMs: 2000 }];
  return cells.map((each) => {
    const interruptions = { count: each.summary.falseElections, exact: false };
    const system = { startMs: 900, stoppedServing: null, interruptions, members };
    return {
      ...each,
      cell: {
        ...each.cell,
        varied: { ...each.cell.varied, system: name },
        system: { name, about: 'version 3', askEveryMs: 250 },
      },
      runs: each.runs.map((run) => ({ ...run, heartbeatGaps: null, system })),
    };
  });
}

const ladder = withControl({ [light]: close, [heavy]: failed });
const timeouts = sweep({ none: [quiet, quiet, quiet], [pause]: [failed, close, quiet] });
const faults = { none: crashes(140), [light]: crashes(200), [heavy]: crashes(400) };
const withCommands = (cells: readonly CellResult[]): CellResult[] =>
  cells.map((each) => ({
    ...each,
    cell: { ...each.cell, clientCommands: ['increment'] },
    snapshots: { taken: 0, restored: 0 },
  }));

const kinds: Readonly<Record<string, CellResult[]>> = {
  'one load': withControl({ [pause]: close }),
  'loads of several kinds': withControl({
    'burners:4x': averted,
    'hog:90/100@leader': slow,
    [pause]: failed,
  }),
  'a ladder': ladder,
  'a ladder with a slow leader': withControl({ 'hog:90/100@leader': slow, 'hog:99/100@leader': failed }),
  'long names': withControl({
    [`${light}+disk:200/1000@current-leader`]: close,
    [`${heavy}+disk:200/1000@current-leader`]: failed,
  }),
  'a sweep of timeouts': timeouts,
  'a ladder for each timeout': sweep({
    none: [quiet, quiet],
    [light]: [close, quiet],
    [heavy]: [failed, quiet],
  }),
  'two swept options': [false, true].flatMap((slowLeaderHandover) =>
    sweep({ none: [quiet, quiet], [pause]: [close, quiet] }, { slowLeaderHandover }),
  ),
  'client commands': withCommands(ladder),
  'faults and client commands': withCommands(withControl(faults)),
  'a recovery': withControl({ none: broke, [light]: failed, [heavy]: failed }, { relievedMs: 500 }),
  'an unstable control': withControl({ none: failed, [light]: close, [heavy]: failed }),
  'shared pauses': withControl(Object.fromEntries([1, 2, 3, 4, 5].map((n) => [`stop:${n}00/2000`, quiet]))),
  'a quota around the command': withControl({ [pause]: throttled }),
  'loads that left the leader': ['hog:800/1200@leader', 'quota:10@leader+burners:1@leader'].map((load) =>
    caseOf(load, led(load, 1, 9)),
  ),
  faults: withControl(faults),
  'missed faults': withControl({ [light]: quiet, [heavy]: quiet }, { cell: { fault: 'crash' } }),
  'faults and a recovery': withControl(faults, { relievedMs: 2000 }),
  'faults and a sweep': sweep(
    Object.fromEntries(['none', light, heavy].map((load) => [load, [100, 200, 300].map(crashes)])),
  ).map(({ cell, ...rest }) => ({
    ...rest,
    cell: { ...cell, name: `${cell.name}, ${cell.varied?.['electionTimeoutMs']} ms` },
  })),
  'a system': ofSystem('etcd', ladder),
  'a system with faults': ofSystem('etcd', withControl(faults)),
  'three systems': ['electorate', 'etcd', 'zookeeper'].flatMap((name) => ofSystem(name, timeouts)),
};

const isWarning = (block: Block): boolean => block.type === 'sentence' && block.findings !== undefined;

for (const [kind, cells] of Object.entries(kinds))
  test(`a stress test with ${kind} fits one screen, and each warning three lines`, (t) => {
    const fits = (blocks: readonly Block[], maxLines: number): void => {
      const text = renderText({ blocks });
      t.true(text.split('\n').length <= maxLines, text);
    };
    const { blocks } = reportOf(resultOf('stress', cells));
    const isLong = cells.some(({ cell }) => cell.fault !== null || cell.system !== undefined);
    fits(
      blocks.filter((block) => !isWarning(block)),
      (isLong ? 32 : 24) + (isLong ? 3 : 2) * Math.max(0, cells.length - 3),
    );
    for (const warning of blocks.filter(isWarning)) fits([warning], 3);
    t.true((renderText({ blocks }).match(/^─+$/gmu)?.length ?? 0) <= (isLong ? 2 : 1));
  });

test('the terminal has the threshold and the timeout to use, and the page has the details', async (t) => {
  const report = reportOf(resultOf('stress', withCommands(ladder)));
  const text = renderText(report, { columns: 1000 });
  const page = await renderPage(report);
  t.regex(text, /timeout of 750 ms.*\nThreshold: held up to stop:100.* failed under stop:400/u);
  for (const words of ['write max', 'no leader'])
    t.deepEqual([text.includes(words), page.includes(words)], [false, true], words);
});

test('regression: the page of a stress test with faults has the ratio of each p50 to that of the control', (t) => {
  const table = reportOf(resultOf('stress', withControl(faults))).blocks.find(
    (block) => block.type === 'table',
  );
  const ratios = table?.rows.map((row) => row[table.head.indexOf('ratio')]);
  t.deepEqual(ratios, ['1.00', '1.42', '2.83']);
});
