/** Checks on real threads and processes that the options of a case take effect, and that they survive every fault. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { Cluster } from '../../../../src/cluster/cluster.js';
import type { ClusterEvent } from '../../../../src/runtime/supervision/events.js';
import { faultNames } from '../../../../src/lab/model/faults.js';
import { isFaultInduced, isWon } from '../../../../src/lab/result/format/election.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { stress } from '../../../../src/lab.js';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import { watchWarnings } from '../../warnings.js';
import { merged, optionsOf, rows, type Context } from './option-rows.js';

function folderFor(t: ExecutionContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'every-option-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** These rows exclude others or need a second machine. Other tests cover them. */
const apart = new Set(['hosts', 'certificate', 'store', 'keep', 'niceness', 'nodes', 'profile']);
/** Other options are refused without these rules. */
const rules = { rankedSuccessors: true, lease: true, preVote: true, quorumCheck: true, runningClock: true };

for (const placement of ['threads', 'processes'] as const) {
  for (const [kind, fault] of [
    ['elections', 'crash'],
    ['elections', 'start'],
    ['writes', undefined],
  ] as const) {
    test.serial(
      `${kind}, ${fault ?? 'no fault'}, ${placement}: every cluster runs with the cluster options`,
      async (t) => {
        const context: Context = { engine: 'threads', placement, kind, fault };
        const sets = Object.entries(rows)
          .filter(
            ([name, { isRefused, isUnused }]) =>
              !apart.has(name) && !isRefused?.(context) && !isUnused?.(context),
          )
          .filter(([name]) => !name.startsWith('adaptiveTimeout.'))
          .map(([, { set }]) => ({ cluster: set.cluster }));
        const folder = folderFor(t);
        const files = { dataDir: join(folder, 'data'), voteLog: join(folder, 'votes') };
        const size = kind === 'writes' ? { runs: 2, durationMs: 500, clients: 2 } : { elections: 2 };
        const options = merged(optionsOf(context), ...sets, size, { cluster: { ...files, rules } });
        const started: Cluster['options'][] = [];
        await runExperiment('bench', [options], { onCluster: (cluster) => started.push(cluster.options) });
        const { seed: _, dataDir, stateMachine, ...same } = resolveCell(options).cluster;
        t.is(started.length, fault === 'crash' ? 1 : 2);
        for (const each of started) {
          t.like(each, kind === 'writes' ? same : { ...same, stateMachine });
          t.is(dirname(each.dataDir ?? ''), dataDir ?? '');
        }
        t.is(readdirSync(files.dataDir).length, started.length);
        t.not(readFileSync(files.voteLog, 'utf8'), '');
      },
    );
  }
}

test.serial(
  'each run under contention gets a new subfolder of dataDir, also in a second experiment',
  async (t) => {
    const dataDir = folderFor(t);
    const options = { contention: 'none', durationMs: 500, cluster: { nodes: 3, seed: 1, dataDir } };
    await runExperiment('stress', [options]);
    await runExperiment('stress', [options]);
    const stores = readdirSync(dataDir).map((name) => readdirSync(join(dataDir, name)).includes('n3'));
    t.deepEqual(stores, [true, true]);
  },
);

test.serial('keep leaves the temporary folder of every case', async (t) => {
  const options = { elections: 1, cluster: { nodes: 3, keep: true } };
  const folders: string[] = [];
  t.teardown(() => folders.forEach((folder) => rmSync(folder, { recursive: true, force: true })));
  await runExperiment('bench', [options, options], {
    onCluster: (cluster) => folders.push(cluster.options.dataDir ?? ''),
  });
  t.deepEqual(
    folders.map((folder) => readdirSync(folder).includes('n3')),
    [true, true],
  );
});

test.serial('stress warns of its failed runs', async (t) => {
  const warnings = watchWarnings(t);
  const stateMachine = new URL('missing.js', import.meta.url);
  await stress({ contentions: [], durationMs: 500, cluster: { nodes: 1, stateMachine } });
  t.is(warnings.length, 1);
  t.regex(warnings.join('\n'), /^A run of benchmark case "none" failed: .*missing\.js/su);
});

const scriptDelay = fixedDelay(3);
const caseDelay = fixedDelay(6);
const diskDelay = fixedDelay(12);

/** Makes its settings one by one, as a script would. Only the delay between regions conflicts with the case. */
async function injectSettings(cluster: Cluster): Promise<void> {
  for (const from of cluster.nodeIds) {
    await cluster.slowDisk(from, diskDelay, { termsToo: true });
    for (const to of cluster.nodeIds.filter((id) => id !== from))
      await cluster.setLink(from, to, { delay: scriptDelay, duplication: 0.01 });
  }
}

const network: CellOptions = {
  linkLoss: 0.001,
  regions: { eu: 2, us: 1 },
  regionDelay: caseDelay,
  cluster: { electionTimeoutMs: 400, heartbeatMs: 20, priorities: { n2: 1 } },
};

const faulty = faultNames
  .filter((fault) => fault !== 'start')
  .flatMap((fault): CellOptions[] => [
    ...(fault === 'kill' ? [] : [{ fault, cluster: { placement: 'threads' } } as const]),
    { fault, cluster: { placement: 'processes' } },
  ]);

for (const options of [...faulty, { logs: 'different' } as const]) {
  const title = `${options.fault ?? 'different logs'}, ${options.cluster?.placement ?? 'threads'}`;
  test.serial(`${title}: the settings of the case and of onCluster last through every fault`, async (t) => {
    const events: ClusterEvent[] = [];
    const injecting: Promise<void>[] = [];
    const { cells } = await runExperiment('bench', [merged(network, options, { elections: 2 })], {
      onCluster: (cluster) => {
        cluster.subscribe((event) => events.push(event));
        injecting.push(injectSettings(cluster));
      },
    });
    await Promise.all(injecting);
    const elections = cells[0]?.elections.filter(isFaultInduced).filter(isWon) ?? [];
    t.deepEqual(
      elections.map(({ leader }) => String(leader)),
      ['n2', 'n2'],
    );
    // Both survivors must vote, and they are in different regions. A leader that hands over votes too, and is nearer.
    const linkMs = options.fault === 'transfer' || options.fault === 'shutdown' ? 3 : 6;
    for (const { phases } of elections) t.true(phases.vote >= 2 * linkMs + 12 - 1, `${phases.vote}`);
    const links = new Map(
      events.flatMap((event) =>
        event.type === 'linkSet' ? [[`${event.from} ${event.to}`, event.policy] as const] : [],
      ),
    );
    t.is(links.size, 6);
    for (const [pair, policy] of links) {
      const delay = pair.includes('n3') ? caseDelay : scriptDelay;
      t.like(policy, { delay, duplication: 0.01, loss: 0.001, cut: false, entriesLost: false }, pair);
    }
    // The last write of the old leader comes after the fault was undone and it took over again.
    const write = events.findLast((event) => event.type === 'written' && event.node === 'n2');
    t.true(write?.type === 'written' && write.durationMs >= 11);
  });
}

for (const [fault, newTerms] of [
  [undefined, 0],
  ['crash', 1],
  ['isolate', 1],
  ['transfer', 1],
] as const) {
  test.serial(
    `writes with ${fault ?? 'no fault'}: the network is applied, and new terms are counted`,
    async (t) => {
      const cluster = { store: 'memory', electionTimeoutMs: 1000, heartbeatMs: 20 } as const;
      const options = { writes: true, runs: 1, durationMs: 500, clients: 2, fault, cluster };
      const { cells } = await runExperiment('bench', [
        { ...options, regions: { a: 1, b: 1, c: 1 }, regionDelay: 10 },
      ]);
      const [run] = cells[0]?.throughput ?? [];
      t.is(run?.newTerms, newTerms);
      t.true((run?.writes.ms.p50 ?? 0) >= 19);
    },
  );
}
