/** A cluster and `electorate/lab` refuse every argument that they cannot use. */
import { runInNewContext } from 'node:vm';
import test from 'ava';
import type { FaultMethods } from '../../../src/cluster/fault-methods.js';
import { Cluster, type ClusterEvent, type ElectorateError } from '../../../src/index.js';
import * as lab from '../../../src/lab.js';
import { fakeRealLimits } from '../../cluster/fake-limits.js';
import { inert } from '../../state-machines/inert.js';
import { Data, expectRefusals } from './wrong-calls.js';

const limits = { timeoutMs: 1000, signal: new AbortController().signal };
const invalidOption = { code: 'invalidOption' };
const isRefusal = (error: ElectorateError): boolean => ['invalidOption', 'unknownNode'].includes(error.code);

test.serial('every method of a cluster refuses a mistyped call, and changes nothing', async (t) => {
  fakeRealLimits(t);
  const options = { engine: 'simulation', nodes: 3, seed: 1, stateMachine: inert } as const;
  await using cluster = await Cluster.start(options);
  await cluster.settle();
  await cluster.setLink('*', '*', { delay: 1 });
  await cluster.sleep(1000);
  const recording = lab.record(cluster);
  const before = await cluster.node('n1').log();
  const events: ClusterEvent[] = [];
  cluster.subscribe((event) => events.push(event));

  await expectRefusals(t, Cluster, { start: [{ engine: 'simulation' }, { onEvent: () => {}, ...limits }] });
  await expectRefusals(t, cluster, {
    node: ['n1'],
    now: [],
    status: [limits],
    subscribe: [() => {}],
    stop: [],
    waitForLeader: [{ afterTerm: 0, ...limits }],
    waitFor: ['elected', { node: 'n1', where: () => true, ...limits }],
    settle: [limits],
    sleep: [1, limits],
    propose: [1, { retry: true, ...limits }],
    read: [1, limits],
    campaign: ['n2', limits],
    transferLeadership: ['n2', limits],
    changeMembers: [{ voters: ['n1', 'n2'], learners: ['n3'] }, limits],
    addNode: ['n4', { learner: true, ...limits }],
    removeNode: ['n3', limits],
    replaceNode: ['n3', 'n4', limits],
    crash: ['n1'],
    shutDown: ['n1', limits],
    restart: ['n1', limits],
    hang: ['n1'],
    resume: ['n1'],
    isolate: ['n1', { direction: 'in' }],
    partition: [[['n1', 'n2']], { mode: 'add' }],
    cut: ['n1', 'n2', { oneWay: true }],
    setLink: ['n1', 'n2', { loss: 1 }, { mode: 'add' }],
    stallDisk: ['n1', { forMs: 5 }],
    slowDisk: ['n1', { type: 'fixed', ms: 5 }, { termsToo: true }],
    burden: ['n1', { type: 'hog', forMs: 5, everyMs: 10 }],
    heal: ['*'],
  });
  await expectRefusals(t, cluster.node('n1'), {
    status: [limits],
    log: [{ from: 1, limit: 1, ...limits }],
    propose: [1, { paced: true, ...limits }],
    read: [1, { consistency: 'local', ...limits }],
  });
  await expectRefusals(t, recording, { elections: [], log: [], save: ['page.html'], stop: [] });

  await cluster.sleep(1000);
  t.deepEqual(events, []);
  t.deepEqual(await cluster.node('n1').log(), before);
});

test.serial('every function of electorate/lab refuses a mistyped call, and measures nothing', async (t) => {
  const cases = [{ engine: 'simulation', elections: 2 }] as const;
  const measured = await lab.runExperiment('bench', cases);
  const result = new Data(measured);
  const never = (): void => t.fail('an experiment has begun');
  const run = { onTurn: never, onElection: never, onProgress: never, onCluster: never, onResult: never };
  const preset = [{ seed: 1 }, { ...run, signal: limits.signal }];
  await expectRefusals(t, lab, {
    burn: [0],
    writeReport: [result, { html: 'a.html', svg: 'charts', csv: 'a.csv', json: 'a.json', force: false }],
    record: [new Data(null)],
    checkResult: [result, 'p50=1s'],
    compare: [result, result, 0.1],
    compareTurns: [[measured], [measured], 0.1],
    explain: [new Data(measured.cells[0]?.elections[0]), new Data(measured.cells[0])],
    ablate: preset,
    adviseTimeouts: preset,
    measureFigure16: preset,
    measureDynatune: preset,
    measureWideArea: preset,
    stress: [{ runs: 1 }, run],
    readResult: ['result.json'],
    runExperiment: ['bench', cases, run],
  });
});

test.serial('a refusal suggests the likely form', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3 });
  const stop = new AbortController();
  const fault = await cluster.isolate('n1');
  for (const [method, values, expected] of [
    ['waitForLeader', [{ after: 1 }], 'There is no option `after` (did you mean `afterTerm`?)'],
    ['waitForLeader', [{ timeout: 1 }], 'did you mean `timeoutMs`'],
    ['waitForLeader', [500], '`{ afterTerm }` or `{ timeoutMs }`'],
    ['waitForLeader', [null], 'to be an object of options'],
    ['waitForLeader', [{ timeoutMs: '5s' }], "number of milliseconds, at least 0, got '5s'"],
    ['waitForLeader', [{ afterTerm: { term: 1 } }], 'to be a term'],
    ['waitForLeader', [{ afterTerm: -1 }], 'to be a term'],
    ['propose', [1, { timeoutMs: -1 }], 'number of milliseconds, at least 0, got -1'],
    ['propose', [1, stop.signal], 'did you mean `{ signal }`?'],
    ['propose', [1, stop], 'to be an object of options'],
    ['propose', [1, { signal: stop }], 'to be an AbortSignal'],
    ['read', [1, { consistency: 'local' }], 'There is no option `consistency` (for a local read, call'],
    ['changeMembers', [{ voters: ['n1'], learner: ['n2'] }], 'did you mean `learners`'],
    ['changeMembers', [{ voters: ['n1'], timeoutMs: 5 }], 'to be passed in argument 2'],
    ['addNode', ['n2', { learner: 'yes' }], 'true or false'],
    ['status', [{ timeoutMs: { key: 'secret' } }], 'got an object with { key }.'],
    ['cut', ['n1', 'n2', true], 'did you mean `{ oneWay }`'],
    ['stallDisk', ['n1', { ms: 5 }], 'did you mean `forMs`'],
    ['hang', ['n1', { forMs: 5 }], 'cluster.resume(id)'],
    ['stop', ['n2'], 'to stop one, call `cluster.crash(id)`'],
    ['stop', [0], 'pass `() => cluster.stop()`'],
    ['stop', [{ timeoutMs: 5 }], 'to be omitted'],
    ['stop', [runInNewContext('({ id: "n2" })')], 'to be omitted'],
    ['stop', [cluster.node('n2')], 'to be omitted'],
    ['stop', [new Set(['n2'])], 'to be omitted'],
    ['stop', [Promise.resolve('n2')], 'to be omitted'],
    ['stop', [stop.signal], 'to be omitted'],
    ['stop', [() => {}], 'to be omitted'],
    ['waitFor', ['turn'], 'Expected `trace` to be true'],
    ['setLink', ['n1', 'n2', new Map([['loss', 1]])], 'Expected `policy` to be an object'],
    ['heal', ['N1'], "to be the id of a node (n1, n2, n3), got 'N1'"],
    ['heal', [{ ...fault }], 'the awaited result of a fault method'],
    ['heal', [Promise.resolve(fault)], 'the awaited result of a fault method'],
    ['isolate', ['n1', 'outgoing'], "to be 'in', 'out' or 'both', got 'outgoing'"],
    ['setLink', ['n1', 'n2', { reordering: { share: 0.5 } }], 'to have both fields'],
    ['setLink', ['n1', 'n2', { reordering: { withinMs: 5 } }], 'to have both fields'],
  ] as const) {
    const error = await t.throwsAsync<Error>(Reflect.apply(cluster[method], cluster, values), invalidOption);
    t.true(error.message.includes(expected), error.message);
  }
});

test.serial('regression: no fault method takes `undefined` for a fault or a node', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3, seed: 1 });
  const hog = { type: 'hog', forMs: 1, everyMs: 10 };
  const calls: Record<keyof FaultMethods, readonly unknown[]> = {
    crash: ['n1'],
    shutDown: ['n1'],
    restart: ['n1'],
    hang: ['n1'],
    resume: ['n1'],
    isolate: ['n1'],
    partition: [[['n1']]],
    cut: ['n1', 'n2'],
    setLink: ['n1', 'n2', { loss: 1 }],
    stallDisk: ['n1'],
    slowDisk: ['n1', 5],
    burden: ['n1', hog],
    heal: ['n1'],
  };
  await cluster.partition([['n1'], ['n2'], ['n3']]);
  for (const [method, values] of Object.entries(calls))
    for (const position of values.keys()) {
      const call = Reflect.apply(Reflect.get(cluster, method), cluster, values.with(position, undefined));
      t.true(await (call as Promise<unknown>).then(() => false, isRefusal), `${method} ${position}`);
    }
  for (const groups of [[undefined], [['n1', undefined]]])
    t.true(await cluster.partition(groups as never).then(() => false, isRefusal));
  await t.throwsAsync(cluster.settle({ timeoutMs: 2000 }), { code: 'timedOut' });
  await cluster.heal();
  await cluster.settle();
});

test.serial('a promise or a map does not pass for the default options', async (t) => {
  const { ablate, adviseTimeouts, measureDynatune, measureFigure16, measureWideArea, stress } = lab;
  const presets = [ablate, adviseTimeouts, measureDynatune, measureFigure16, measureWideArea, stress];
  for (const wrong of [Promise.resolve({ nodes: 1 }), new Map([['nodes', 1]])] as never[]) {
    const refusal = { ...invalidOption, message: /to be an object/u };
    await t.throwsAsync(Cluster.start(wrong), refusal);
    await t.throwsAsync(Cluster.start({ engine: 'simulation', rules: wrong }), refusal);
    for (const preset of presets) await t.throwsAsync(preset(wrong), refusal);
  }
});

test.serial('stress takes a list of options', async (t) => {
  const options = { engine: 'simulation', contentions: ['hog:9/100@leader'], durationMs: 500 } as const;
  const { cells } = await lab.stress([3, 5].map((nodes) => ({ ...options, cluster: { nodes } })));
  t.is(cells.length, 4);
  await t.throwsAsync(lab.stress([Promise.resolve({}) as never]), { message: /to be an object/u });
});

test.serial('the exports of a module can be the options', async (t) => {
  const config = 'data:text/javascript,export const engine = "simulation", nodes = 1';
  await using cluster = await Cluster.start(await import(config));
  t.is(cluster.nodeIds.length, 1);
});

test.serial('a bound `stop` works as a handler or a hook', async (t) => {
  for (const values of [
    ['SIGTERM', 15],
    ['SIGINT'],
    [t],
    [new Event('abort')],
    [new Error('a bug'), 'origin'],
  ]) {
    await using cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
    await Reflect.apply(cluster.stop, cluster, values);
    await t.throwsAsync(cluster.propose(1), { code: 'clusterStopped' });
  }
});

test.serial('without a state machine, a read is refused', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
  const refusal = { ...invalidOption, message: /`stateMachine`/u };
  await t.throwsAsync(cluster.read(null as never), refusal);
  for (const consistency of ['linearizable', 'local'] as const)
    await t.throwsAsync(cluster.node('n1').read(null as never, { consistency }), refusal);
});
