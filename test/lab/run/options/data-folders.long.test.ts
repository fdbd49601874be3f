/** Tests from which data the clusters of an experiment start, and how a cluster continues from theirs. */
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { reportOf } from '../../../../src/report/report.js';
import { Cluster } from '../../../../src/cluster/cluster.js';
import { runExperiment, type CellOptions } from '../../../../src/lab.js';
import { nextDataDir } from '../../../../src/lab/run/options/data-folders.js';
import type ReplicatedMap from '../../../../src/runtime/machine/map.js';
import { resolveClusterOptions, type ClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { watchWarnings } from '../../warnings.js';

const stateMachine = new URL('../../../../src/machine/map.js', import.meta.url);

function optionsIn(t: ExecutionContext): ClusterOptions & { readonly dataDir: string } {
  const folder = mkdtempSync(join(tmpdir(), 'data-folders-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return { nodes: 3, dataDir: join(folder, 'data'), stateMachine };
}

async function prepare(options: ClusterOptions): Promise<void> {
  await using cluster = await Cluster.start({ ...options, snapshotAfter: 2 });
  for (const to of [1, 2, 3, 4, 'prepared']) await cluster.propose({ set: 'mark', to });
}

async function markOf(options: ClusterOptions): Promise<unknown> {
  await using cluster = await Cluster.start<ReplicatedMap>(options);
  return ((await cluster.read({ list: 'mark' })) as { mark?: unknown }).mark;
}

function subfoldersOf(dataDir: string): string[] {
  return readdirSync(dataDir)
    .filter((name) => name.startsWith('cluster-'))
    .toSorted()
    .map((name) => join(dataDir, name));
}

function filesOf(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('cluster-') && statSync(join(folder, name)).isFile())
    .map((name) => `${name} ${readFileSync(join(folder, name), 'latin1')}`);
}

const kinds: Readonly<Record<string, (cluster: ClusterOptions) => CellOptions[]>> = {
  'two cases': (cluster) => [
    { elections: 1, cluster },
    { elections: 1, fault: 'transfer', cluster },
  ],
  'cold starts': (cluster) => [{ elections: 2, fault: 'start', cluster }],
  'runs of writes': (cluster) => [
    { writes: true, runs: 2, durationMs: 500, clients: 1, cluster: { ...cluster, stateMachine: undefined } },
  ],
  'runs under contention': (cluster) => [{ contention: 'none', runs: 2, durationMs: 500, cluster }],
};

for (const [kind, cellsOf] of Object.entries(kinds)) {
  test.serial(`${kind} start from copies of the prepared data, which stays unchanged`, async (t) => {
    const options = optionsIn(t);
    const warnings = watchWarnings(t);
    await prepare(options);
    // A store on another disk.
    const elsewhere = join(options.dataDir, '..', 'disk');
    renameSync(join(options.dataDir, 'n1'), elsewhere);
    symlinkSync(elsewhere, join(options.dataDir, 'n1'), 'junction');
    const before = [options.dataDir, elsewhere].flatMap(filesOf);
    const result = await runExperiment('bench', cellsOf(options));
    t.true(result.cells.every(({ hasPreparedData }) => hasPreparedData));
    t.regex(JSON.stringify(reportOf(result)), /Each cluster started from a copy of the data/u);
    t.true([options.dataDir, elsewhere].flatMap(filesOf).join() === before.join());
    t.is(subfoldersOf(options.dataDir).length, 2);
    for (const dataDir of subfoldersOf(options.dataDir)) {
      t.deepEqual(readdirSync(dataDir).toSorted(), ['.gitignore', 'electorate.json', 'n1', 'n2', 'n3']);
      t.is(await markOf({ ...options, dataDir }), 'prepared');
    }
    t.deepEqual(warnings, []);
  });
}

const obstacles: Readonly<
  Record<string, (options: ClusterOptions & { readonly dataDir: string }) => Promise<Cluster | void>>
> = {
  'it belongs to a cluster with voters n1, no learners': (options) => prepare({ ...options, nodes: 1 }),
  'its snapshot was taken without a state machine': (options) =>
    prepare({ ...options, stateMachine: undefined }),
  'a running cluster uses it': async (options) => await Cluster.start(options),
  'electorate.json': async (options) => {
    await prepare(options);
    writeFileSync(join(options.dataDir, 'electorate.json'), '{');
  },
};

for (const [reason, arrange] of Object.entries(obstacles)) {
  test.serial(`clusters start empty, with one warning: ${reason}`, async (t) => {
    const options = optionsIn(t);
    const warnings = watchWarnings(t);
    await using _ = (await arrange(options)) ?? null;
    const cell = { elections: 1, fault: 'start', cluster: options } as const;
    await runExperiment('bench', [cell, cell]);
    t.deepEqual(
      warnings.map((text) => text.includes('measures an empty cluster') && text.includes(reason)),
      [true],
    );
    t.is(await markOf({ ...options, dataDir: subfoldersOf(options.dataDir)[0] }), undefined);
  });
}

test.serial('cases that cannot load the prepared snapshot start empty, with a warning', async (t) => {
  const options = optionsIn(t);
  const warnings = watchWarnings(t);
  const other = join(options.dataDir, '..', 'other.mjs');
  writeFileSync(other, 'export default class { apply() {} snapshot() { return 0; } restore() {} }');
  await prepare({ ...options, stateMachine: other });
  const cluster = { ...options, stateMachine: undefined };
  await runExperiment('bench', [{ elections: 1, fault: 'start', cluster }]);
  await runExperiment('bench', [{ writes: true, runs: 1, durationMs: 500, clients: 1, cluster }]);
  t.deepEqual(
    warnings.map((text) => text.split(': ').at(-1)),
    [
      'its snapshot was taken with a state machine, and the case has none',
      'its snapshot is not one of the built-in map',
    ],
  );
});

test.serial('an aborted copy leaves no subfolder', async (t) => {
  const options = optionsIn(t);
  await prepare(options);
  const copying = nextDataDir(
    options.dataDir,
    resolveClusterOptions(options),
    AbortSignal.abort(new Error('ended')),
  );
  await t.throwsAsync(copying, { message: 'ended' });
  t.deepEqual(subfoldersOf(options.dataDir), []);
});

for (const isInterrupted of [false, true]) {
  test.serial(
    `a cluster continues from the last benchmark${isInterrupted ? ', after an interrupted move' : ''}`,
    async (t) => {
      const options = optionsIn(t);
      const cell = { elections: 1, fault: 'start', cluster: options } as const;
      await runExperiment('bench', [cell]);
      await runExperiment('bench', [cell]);
      const [first, last = ''] = subfoldersOf(options.dataDir);
      t.is(readdirSync(options.dataDir).length, 2);
      await prepare({ ...options, dataDir: last });
      await t.throwsAsync(Cluster.start({ ...options, nodes: 5 }), { code: 'storeForeign' });
      if (isInterrupted) renameSync(join(last, 'n1'), join(options.dataDir, 'n1'));
      t.is(await markOf(options), 'prepared');
      t.deepEqual(subfoldersOf(options.dataDir), [first]);
    },
  );
}

test.serial(
  'a cluster takes no data from a running benchmark, or from a folder with other files',
  async (t) => {
    const options = optionsIn(t);
    const dataDir = await nextDataDir(options.dataDir, resolveClusterOptions(options));
    {
      await using _ = await Cluster.start({ ...options, dataDir });
      await t.throwsAsync(Cluster.start(options), { code: 'storeForeign' });
    }
    writeFileSync(join(options.dataDir, 'notes'), '');
    await t.throwsAsync(Cluster.start(options), { code: 'storeForeign' });
    t.deepEqual(readdirSync(dataDir).toSorted(), ['.gitignore', 'electorate.json', 'n1', 'n2', 'n3']);
  },
);
