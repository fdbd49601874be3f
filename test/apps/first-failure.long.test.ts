/** A test that fails inside `await using` shows its own failure under each runner, whatever calls are pending. */
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { clusterSignatures } from '../../src/cluster/signatures.js';
import { packagePath } from '../support/packages.js';
import { freePorts } from '../runtime/network/support.js';
import { runProgram, sumMembers, writeProgram } from './program.js';
import { toolsFolder } from './tools.js';

/** The arguments of a call of each asynchronous method. n1 hangs and n2 has crashed, so no call finds a quorum. */
const clusterCalls: Readonly<Record<string, string>> = {
  status: '',
  waitForLeader: '',
  waitFor: "'elected'",
  settle: '',
  sleep: '60_000',
  propose: '1',
  read: 'null',
  campaign: "'n3'",
  transferLeadership: "'n3'",
  changeMembers: "{ voters: ['n1', 'n3'] }",
  addNode: "'n4'",
  removeNode: "'n2'",
  replaceNode: "'n2', 'n4'",
  crash: "'n3'",
  shutDown: "'n3'",
  restart: "'n2'",
  hang: "'n3'",
  resume: "'n1'",
  isolate: "'n3'",
  partition: "[['n3']]",
  cut: "'n1', 'n3'",
  setLink: "'n1', 'n3', { loss: 1 }",
  stallDisk: "'n3'",
  slowDisk: "'n3', 5",
  burden: "'n3', { type: 'hog', forMs: 1, everyMs: 100 }",
  heal: '',
  stop: '',
};
const calls = [
  ...Object.entries(clusterCalls).map(([method, values]) => `cluster.${method}(${values})`),
  ...['status()', 'log()', 'propose(1)', 'propose(1, { paced: true })', 'read(null)'].map(
    (call) => `cluster.node('n1').${call}`,
  ),
  'record(cluster).elections()',
  'record(cluster).log()',
];
/** A second membership change would be refused. */
const concurrentCalls = calls.filter((call) => !/stop|Node\(/u.test(call));
/** These calls are still pending after they have reached a node or a queue. */
const sentCalls = calls.filter((call) => /propose|read|settle|addNode|transfer|'n1'\)\./u.test(call));
const replicaCalls = [
  'propose(1)',
  'read(null)',
  'waitForLeader()',
  'status()',
  'lead(() => {})',
  'leadership().next()',
].map((call) => `replica.${call}`);

const files = {
  'package.json': '{ "type": "module" }',
  'sum.js': `export default class { ${sumMembers} apply(n) { this.n += n; } }`,
  'random.js': `export default class { ${sumMembers} apply() { return Math.random(); } }`,
};
const imports = `import assert from 'node:assert';
import { Cluster, Replica } from 'electorate';
import { record } from 'electorate/lab';
const stateMachine = import.meta.dirname + '/sum.js';`;

const runners = {
  'node --test': {
    header: "import test from 'node:test';",
    args: ['--test', '--test-reporter=spec', 'a.test.js'],
  },
  AVA: {
    header: "import test from 'ava';",
    args: ['node_modules/ava/entrypoints/cli.js', '--serial', '--timeout=2m', 'a.test.js'],
  },
  Vitest: {
    header: "import { test } from 'vitest';",
    args: ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=120000'],
  },
};

/** Runs a test with each of these bodies, and returns all that the runner prints. */
async function run(t: ExecutionContext, runner: keyof typeof runners, bodies: string[]): Promise<string> {
  t.timeout(300_000);
  const { header, args } = runners[runner];
  const tests = bodies.map((body, index) => `test('test ${index}', async () => {\n${body}\n});`);
  const links = { ava: packagePath('ava'), vitest: join(await toolsFolder('vitest'), 'node_modules/vitest') };
  const folder = writeProgram(t, { ...files, 'a.test.js': [header, imports, ...tests].join('\n') }, links);
  const { stdout, stderr } = await runProgram(folder, [process.execPath, ...args], {
    env: { NO_COLOR: '1' },
  });
  return stdout + stderr;
}

/** The message is computed, because runners also print the source of a failed line. */
const fail = (index: number): string => `assert.fail('assertion ' + ${index} + '.');`;

function withCluster(engine: string, pending: string): string {
  return `await using cluster = await Cluster.start({
      engine: '${engine}', nodes: 3, store: 'memory', stateMachine, electionTimeoutMs: 60_000, rules: { promptStart: false },
    });
    await cluster.campaign('n1');
    await cluster.propose(0);
    await cluster.hang('n1');
    await cluster.crash('n2');
    ${pending}`;
}

test('every asynchronous method of a cluster has a pending call', (t) => {
  const methods = Object.keys(clusterSignatures).filter((name) => !clusterSignatures[name]?.isSynchronous);
  t.deepEqual(Object.keys(clusterCalls).toSorted(), methods.toSorted());
});

for (const runner of ['node --test', 'AVA', 'Vitest'] as const) {
  test.serial(`regression: ${runner} shows only the assertion, with each pending call`, async (t) => {
    const [own, absent] = await freePorts(2);
    const members = `{ a: '127.0.0.1:${own}', b: '127.0.0.1:${absent}' }`;
    const setups = [
      ...calls.map((call) => withCluster('simulation', `${call};`)),
      withCluster('threads', `${concurrentCalls.join(';\n')};`),
      ...['simulation', 'threads'].map((engine) =>
        withCluster(engine, `${sentCalls.join(';\n')};\nawait cluster.sleep(20);`),
      ),
      `await using replica = await Replica.start({ id: 'a', group: 'g', members: ${members}, dataDir: 'a', stateMachine });
      ${replicaCalls.join(';\n')};`,
    ];
    const output = await run(
      t,
      runner,
      setups.map((setup, index) => `${setup}\n${fail(index)}`),
    );
    t.deepEqual(
      setups.filter((_, index) => !output.includes(`assertion ${index}.`)),
      [],
    );
    t.is(/.*(?:was stopped|ElectorateError|unhandled)[^]{0,800}/iu.exec(output)?.[0], undefined);
  });

  test.serial(`${runner} shows the assertion before a promise that depends on a pending call`, async (t) => {
    const bodies = ['simulation', 'threads'].map((engine, index) =>
      withCluster(engine, `Promise.all([cluster.propose(1), cluster.settle()]);\n${fail(index)}`),
    );
    const output = await run(t, runner, bodies);
    t.regex(output, /assertion 0\./u);
    t.regex(output, /assertion 1\./u);
  });

  test.serial(`regression: ${runner} shows the failure if a call and the disposal both reject`, async (t) => {
    const options = "{ engine: 'simulation', audit: true, stateMachine: import.meta.dirname + '/random.js' }";
    const body = `await using cluster = await Cluster.start(${options});\nfor (;;) await cluster.propose(1);`;
    t.regex(await run(t, runner, [body]), /Math\.random/u);
  });

  test.serial(`${runner} still shows an unhandled failure, and a call after the stop`, async (t) => {
    const late = withCluster('simulation', 'cluster.settle({ timeoutMs: 5 }); await cluster.sleep(1000);');
    t.regex(await run(t, runner, [late]), /Timed out after 5 ms/u);
    const stopped = withCluster(
      'simulation',
      'await cluster.stop(); cluster.settle(); await new Promise(setImmediate);',
    );
    t.regex(await run(t, runner, [stopped]), /The cluster was stopped/u);
  });
}
