/** Real trouble reaches the verdict in every runner, and the faults and loads of a case cause none. */
import test from 'ava';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { whyUnavailable } from '../../../../src/lab/contention/availability.js';
import { faultNames, faults } from '../../../../src/lab/model/faults.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { kinds } from '../../../../src/lab/load/kinds.js';
import { testRequiring } from '../../../support/requirements.js';
import { testFinding, troubled } from './trouble.js';

/** Each kind of load, at a level that takes effect within a second. */
const loads: Readonly<Record<string, string>> = {
  burners: '4x',
  processes: '2x',
  realtime: '100/400',
  spawns: '4',
  starve: '4x@leader',
  hog: '250/400@current-leader',
  quota: '20',
  stop: '250/400',
  freeze: '250/400',
  memory: '200',
  main: '250/400',
  pool: '8',
  flood: '2x',
  disk: '250',
  flushes: '2',
};

const sharedLoads = Object.entries(loads).map((load) => load.join(':'));
const loadsOfProcesses = ['stop:250/400@current-leader', 'quota:10@leader'];

// AVA accepts no further test once an `await` has followed the first.
const unavailable = new Set<unknown>();
for (const load of [...sharedLoads, ...loadsOfProcesses])
  if ((await whyUnavailable(load)) !== null) unavailable.add(load);

testFinding('bench', 'processes', [['other'], 'allRejected', false, /cannot apply "other"/u]);
testFinding('bench', 'threads', [undefined, 'rejectedWrites', true, /cannot apply null.*`clientCommands`/u]);
testFinding('loadedBench', 'threads', [['accept', 'other'], 'rejectedWrites', true, /cannot apply "other"/u]);
testFinding('loadedBench', 'processes', [['diverge'], 'diverged', false, /have diverged/u]);
testFinding('stress', 'threads', [['accept', 'die'], 'nodeFailed', false, /the timer tripped/u]);
testFinding('stress', 'processes', [['accept', 'halt'], 'halted', false, /has halted/u]);
testFinding('bench', 'threads', [['halt'], 'halted', false, /has halted/u]);

test('every kind of load is tested for false alarms', (t) => {
  t.deepEqual(Object.keys(loads), Object.keys(kinds));
});

for (const placement of ['threads', 'processes'] as const) {
  const ownLoads = placement === 'processes' ? loadsOfProcesses : [];
  const cases: CellOptions[] = [
    ...faultNames
      .filter((fault) => fault !== 'kill' || placement === 'processes')
      .map((fault) => ({ fault, elections: 2 })),
    // A stress run ends right after its last fault, without waiting for the cluster to settle.
    ...faultNames
      .filter((fault) => !faults[fault].bringsNodes && (fault !== 'kill' || placement === 'processes'))
      .map((fault) => ({ fault, contention: 'none', durationMs: 500 })),
    ...[...sharedLoads, ...ownLoads].map((contention) => ({
      contention,
      fault: 'crash' as const,
      durationMs: 1000,
    })),
  ];
  for (const options of cases) {
    const declare = testRequiring({
      trait: `the load ${options.contention}`,
      isPresent: !unavailable.has(options.contention),
    });
    declare.serial(
      `${JSON.stringify(options)} on ${placement} causes no trouble and no stuck node, and sends only the user's commands`,
      async (t) => {
        const writing = options.fault === 'start' ? {} : { clients: 1, clientCommands: ['accept'] };
        const result = await runExperiment('bench', [
          { ...options, ...writing, cluster: { ...troubled, placement } },
        ]);
        const sound = { trouble: undefined, rejectedWrites: undefined, failure: undefined };
        t.like(result.cells, [sound], checkResult(result).message);
        t.true(result.cells[0]?.runs.every(({ missing }) => missing === null));
      },
    );
  }
}
