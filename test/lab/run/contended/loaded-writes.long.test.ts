/** Measures throughput under each kind of load, on real threads. */
import test from 'ava';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { kinds } from '../../../../src/lab/load/kinds.js';
import { whyUnavailable } from '../../../../src/lab/contention/availability.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { testRequiring } from '../../../support/requirements.js';

const loads: Record<string, string> = {
  burners: 'burners:2x',
  processes: 'processes:2x',
  realtime: 'realtime:100/500',
  spawns: 'spawns:4x',
  starve: 'starve:2x@follower',
  hog: 'hog:100/500@current-leader',
  quota: 'quota:20@all',
  stop: 'stop:100/500@leader',
  freeze: 'freeze:100/500',
  memory: 'memory:50',
  main: 'main:100/500',
  pool: 'pool:8',
  flood: 'flood:1x',
  disk: 'disk:5@current-leader',
  flushes: 'flushes:1',
};
const unavailable = new Map<string, string | undefined>();
for (const load of Object.values(loads)) unavailable.set(load, (await whyUnavailable(load))?.reason);
const brief = { writes: true, runs: 1, durationMs: 1000, clients: 8 };

async function measure(options: CellOptions, electionTimeoutMs = 3000, signal?: AbortSignal) {
  const cluster = { nodes: 3, electionTimeoutMs };
  return await runExperiment('bench', [{ ...brief, ...options, cluster }], { signal });
}

test('the table of loads under writes has every kind', (t) => {
  t.deepEqual(Object.keys(loads), Object.keys(kinds));
});

for (const contention of Object.values(loads)) {
  const permission = { trait: `the permission for ${contention}`, isPresent: !unavailable.get(contention) };
  testRequiring(permission).serial(
    `writes and reads complete under ${contention}, which takes effect`,
    async (t) => {
      const result = await measure({ contention });
      const { runs, throughput } = result.cells[0] ?? {};
      t.like(runs, [{ exerted: true, missing: null }], JSON.stringify(runs?.[0]?.evidence));
      t.true(throughput?.length === 1 && Number(throughput[0]?.reads.perSecond) > 0);
      t.true(checkResult(result).passed, checkResult(result).message);
    },
  );
}

test.serial('pauses of the leader under writes count as false elections', async (t) => {
  const result = await measure({ contention: 'hog:900/2000@current-leader' }, 300);
  t.true(Number(result.cells[0]?.summary.falseElections) >= 1);
  t.false(checkResult(result, 'false-elections=0').passed);
});

test.serial('a fault under a load and a store delay gives an outage', async (t) => {
  const result = await measure({ contention: 'disk:10@current-leader', storeDelay: 10, fault: 'crash' }, 600);
  const [run] = result.cells[0]?.throughput ?? [];
  t.true(Number(run?.outageMs) >= 450 && Number(run?.writes.ms.min) >= 10, JSON.stringify(run));
});

test.serial('a load that lets no write complete fails the case', async (t) => {
  const outcome = await measure({ contention: 'disk:600000' }, 150);
  t.like(outcome.cells[0], { failure: { code: 'trialTimedOut' }, throughput: [] });
  t.false(checkResult(outcome).passed);
});
