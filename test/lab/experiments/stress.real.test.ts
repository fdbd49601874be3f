/** Tests the cells that `stress` plans, and the result of a run. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { explain } from '../../../src/lab/analysis/explain.js';
import { stress } from '../../../src/lab/experiments/stress.js';
import type { Cell } from '../../../src/lab/model/cell.js';
import { readResult } from '../../../src/lab/result/files/read.js';
import { temporaryFolder } from '../../cluster/support.js';

/** The signal is aborted from the start, so nothing runs. */
async function planned(options: Parameters<typeof stress>[0]): Promise<Cell[]> {
  const { cells } = await stress(options, { signal: AbortSignal.abort() });
  return cells.map(({ cell }) => cell);
}

const contentions = ['quota:50'];

test('stress runs each scenario once per entry of a list, and records what varies', async (t) => {
  const cells = await planned([
    { name: 'short', contentions, cluster: { electionTimeoutMs: 50 } },
    { contentions, cluster: { electionTimeoutMs: 100 } },
  ]);
  t.deepEqual(
    cells.map(({ name }) => name),
    ['none, short', 'none, electionTimeoutMs 100', 'quota:50, short', 'quota:50, electionTimeoutMs 100'],
  );
  t.deepEqual(cells[2]?.varied, { contention: 'quota:50', electionTimeoutMs: 50 });
});

test('the cells of a single entry are named after their scenarios', async (t) => {
  for (const cells of await Promise.all([planned({ contentions }), planned([{ name: '', contentions }])]))
    t.deepEqual(cells.map(({ name }) => name), ['none', 'quota:50']); // prettier-ignore
});

test('a load on the process of one node gives all cells, and the baseline, a process per node', async (t) => {
  for (const [placement, ...loads] of [
    ['processes', 'quota:10@leader', 'burners:1@all', 'stop:1/2@n2'],
    ['threads', 'quota:10@pod', 'burners:1@nice5', 'stop:1/2', 'hog:1/2@leader'],
  ]) {
    for (const load of loads) {
      const cells = await planned([{ contentions: ['disk:5', load] }]);
      t.deepEqual(
        cells.map(({ cluster }) => cluster.placement),
        [placement, placement, placement],
        load,
      );
    }
  }
});

test('stress refuses an empty list, equal entries, and entries that are no options', async (t) => {
  for (const options of [[], [{}, {}], [null], [{ name: 5 }], [{ nodes: 3 }]])
    await t.throwsAsync(planned(options as never), { code: 'invalidOption' }, JSON.stringify(options));
});

test('a list of levels after one kind is refused with the spelling that works', async (t) => {
  for (const [written, meant] of [
    ['burners:1,2,4', 'burners:1,burners:2,burners:4'],
    ['none,quota:25,50,disk:20', 'none,quota:25,quota:50,disk:20'],
    ['hog:100/500,200/500', 'hog:100/500@current-leader,hog:200/500@current-leader'],
    ['hog:100/500,200/500@n2:n3', 'hog:100/500@n2:n3,hog:200/500@n2:n3'],
    ['quota:50+burners:1,2x', 'quota:50+burners:1,quota:50+burners:2x'],
  ] as const) {
    for (const list of [written.split(','), [written]]) {
      const { message } = await t.throwsAsync(planned({ contentions: list }), { code: 'invalidOption' });
      t.true(message.includes(`(write ${meant})`), message);
    }
  }
});

test.serial('a stress run is read and explained like any other result', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'stress.json');
  const cluster = { nodes: 3, store: 'memory', electionTimeoutMs: 60 } as const;
  const measured = await stress({ contentions: [], durationMs: 1500, fault: 'crash', clients: 0, cluster });
  await writeFile(file, JSON.stringify(measured));
  const [quiet] = (await readResult(file)).cells;
  const [election] = quiet?.elections ?? [];
  if (quiet === undefined || election === undefined) return t.fail('no leader was lost');
  t.regex(explain(election, quiet).sentence, /\.$/);
});

test.serial('a run on threads counts its pauses, and those that hit the leader', async (t) => {
  const { cells } = await stress({
    contentions: ['hog:1/~9@all'],
    durationMs: 3000,
    clients: 0,
    cluster: { nodes: 3, electionTimeoutMs: 5000, seed: 1 },
  });
  const { all = 0, onLeader = 0 } = cells[1]?.runs[0]?.loads?.[0]?.pauseCounts ?? {};
  // A stall of the machine leaves pauses out.
  t.true(all > 0 && all < 1300 && onLeader > 0 && onLeader < all, `${onLeader} of ${all}`);
});
