import test from 'ava';
import { resolveCell } from '../../../src/lab/run/options/cell.js';
import { stress } from '../../../src/lab/experiments/stress.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';

test('exit notices are off unless requested', (t) => {
  t.false(resolveCell({}).cluster.rules.exitNotice);
  t.false(resolveCell({ cluster: { rules: { preVote: false } } }).cluster.rules.exitNotice);
  t.true(resolveCell({ cluster: { rules: { exitNotice: true } } }).cluster.rules.exitNotice);
});

test('options that have no effect or conflict are rejected by name', (t) => {
  const refused: readonly (readonly [option: string, options: object])[] = [
    ['fault', { fault: 'boredom' }],
    ['fault', { fault: 'cut-in', cluster: { profile: 'vanilla' } }],
    ['clients', { fault: 'start', clients: 1 }],
    ['fault', { contention: 'none', fault: 'start', clients: 1 }],
    ['fault', { contention: 'none', fault: 'remove' }],
    ['clients', { clients: -1 }],
    ['clientIntervalMs', { clientIntervalMs: 5 }],
    ['clientIntervalMs', { clients: 1, clientIntervalMs: 0 }],
    ['linkDelay', { fault: 'start', linkDelay: { type: 'fixed', ms: 1 } }],
    ['logs', { fault: 'hang', logs: 'different' }],
    ['durationMs', { engine: 'simulation', durationMs: 1e9 }],
    ['elections', { durationMs: 1000, elections: 5 }],
    ['runs', { durationMs: 1000, runs: 5 }],
    ['recovery', { recovery: true }],
    ['runs', { contention: 'none', elections: 5, runs: 2 }],
    ['recovery', { contention: 'none', elections: 5, recovery: true }],
    ['contention', { contention: 'nun' }],
    ['contention', { contention: 'hog:1/2@n9' }],
    ['contention', { engine: 'simulation', contention: 'burners:1' }],
    ['nodes', { cluster: { nodes: 2 } }],
    ['election', { election: 5 }],
    ['valueBytes', { valueBytes: 10 }],
    ['rate', { rate: 10 }],
    ['rate', { writes: true, rate: 0 }],
    ['rate', { writes: true, rate: 100_000, durationMs: 60_000 }],
    ['writes', { writes: true, engine: 'simulation' }],
    ['clients', { writes: true, clients: 0 }],
    ['clientIntervalMs', { writes: true, clientIntervalMs: 5 }],
    ['elections', { writes: true, elections: 5 }],
    ['logs', { writes: true, fault: 'crash', logs: 'different' }],
    ['fault', { writes: true, fault: 'start' }],
    ['valueBytes', { writes: true, valueBytes: 1000, cluster: { maxValueBytes: 1000 } }],
    ['durationMs', { writes: true, durationMs: 60_001 }],
    ['stateMachine', { writes: true, cluster: { stateMachine: 'file:///x.js' } }],
    ['nodes', { writes: true, fault: 'crash', cluster: { nodes: 2 } }],
    ...Object.entries({
      learners: 1,
      store: 'memory',
      dataDir: 'x',
      keep: true,
      niceness: 5,
      restart: false,
      voteLog: 'x',
    }).map(([option, value]) => [option, { engine: 'simulation', cluster: { [option]: value } }] as const),
  ];
  for (const [option, options] of refused) {
    t.like(
      t.throws(() => resolveCell(options), { code: 'invalidOption' }, option),
      { details: { option } },
    );
  }
  t.notThrows(() => resolveCell({ fault: 'disk-stall', cluster: { profile: 'vanilla' } }));
  t.notThrows(() => resolveCell({ contention: 'none', cluster: { nodes: 1 } }));
  const usual = { learners: 0, store: 'disk', restart: { maxRestarts: 5 } } as const;
  t.notThrows(() => resolveCell({ engine: 'simulation', cluster: usual }));
});

test('an invalid case is rejected before anything is measured', async (t) => {
  let begun = false;
  for (const [option, cells] of [
    ['nodes', [{ elections: 1 }, { cluster: { nodes: 2 } }]],
    ['writes', [{ writes: true }, {}]],
    ['cells', []],
    ['cells', {} as []],
  ] as const) {
    const running = runExperiment('bench', cells, { onTurn: () => (begun = true) });
    t.like(await t.throwsAsync(running, { code: 'invalidOption' }), { details: { option } });
  }
  t.false(begun);
});

test('stress refuses an option that it does not know before anything is measured', async (t) => {
  const error = await t.throwsAsync(stress({ contention: ['none'] } as object), { code: 'invalidOption' });
  t.like(error, { details: { option: 'contention' } });
});
