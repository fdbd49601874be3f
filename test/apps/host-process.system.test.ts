/** Clusters, replicas and experiments share their process with an application, which outlives them or changes its folder. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { freePorts } from '../runtime/network/support.js';
import { testRequiring } from '../support/requirements.js';
import { runProgram, sumMembers, writeProgram } from './program.js';

/** Runs a program, checks what it prints, and returns its folder. */
async function expectOutput(t: ExecutionContext, body: string, expected: string): Promise<string> {
  const [port] = await freePorts(2);
  const folder = writeProgram(t, {
    'other/kept': '',
    'sum.mjs': `export default class { ${sumMembers} apply(n) { return (this.n += n); } }`,
    'app.mjs': `import { Cluster, Replica } from 'electorate';
      const alone = { id: 'a', group: 'g', members: { a: '127.0.0.1:${port}' }, dataDir: 'data' };
      const stateMachine = new URL('./sum.mjs', import.meta.url);
      ${body}`,
  });
  const { stdout, stderr } = await runProgram(folder, [process.execPath, 'app.mjs']);
  t.is(stdout, `${expected}\n`, stderr);
  return folder;
}

const clusterWith = (option: string): string => `
  const cluster = await Cluster.start({ nodes: 1, stateMachine, ${option} });
  await cluster.propose(1);
  await cluster.stop();`;

for (const [what, life] of Object.entries({
  'a cluster on threads': clusterWith(''),
  'a cluster of processes': clusterWith("placement: 'processes'"),
  'a simulated cluster': clusterWith("engine: 'simulation'"),
  'a replica whose job calls stop': `
    const replica = await Replica.start({ ...alone, stateMachine });
    await replica.lead(() => replica.stop());`,
}))
  test.serial(`regression: ${what} leaves no hook, listener or observer behind`, async (t) => {
    const body = `import assert from 'node:assert';
      const observers = new Set();
      for (const [method, change] of [['observe', 'add'], ['disconnect', 'delete']]) {
        const real = PerformanceObserver.prototype[method];
        PerformanceObserver.prototype[method] = function (...args) { observers[change](this); real.apply(this, args); };
      }
      const count = () => ({
        // Each enabled hook stores a symbol in every new promise.
        hooks: Reflect.ownKeys(Promise.resolve()).length,
        listeners: [process, process.stdout, process.stderr].map((emitter) =>
          Object.fromEntries(emitter.eventNames().map((name) => [name, emitter.listenerCount(name)]))),
        observers: observers.size,
      });
      const before = count();
      ${life}
      await new Promise(setImmediate);
      assert.deepStrictEqual(count(), before);
      console.log('clean');`;
    await expectOutput(t, body, 'clean');
  });

for (const [what, body] of Object.entries({
  'a cluster': `
    const cluster = await leaving(Cluster.start({ nodes: 1, ...paths }));
    await cluster.crash((await cluster.waitForLeader()).id);
    await cluster.restart('n1');
    await cluster.waitForLeader();
    await cluster.stop();
    console.log(cluster.options.voteLog);`,
  'a replica': `
    const replica = await leaving(Replica.start({ ...alone, ...paths }));
    await replica.lead(() => replica.stop());
    console.log(replica.options.node.voteLog);`,
  'an experiment and its report': `
    import { readResult, runExperiment, writeReport } from 'electorate/lab';
    const shown = new Set();
    const onCluster = ({ options }) => shown.add(options.voteLog);
    const cells = [{ elections: 1, cluster: { nodes: 3, ...paths } }];
    const result = await leaving(runExperiment('bench', cells, { onCluster }));
    process.chdir('..');
    await leaving(writeReport(result, { csv: 'elections.csv', json: 'result.json' }));
    process.chdir('..');
    const saved = await leaving(readResult('result.json'));
    console.log(...shown.add(saved.cells[0].cell.cluster.voteLog));`,
  'a throughput run': `
    import { runExperiment } from 'electorate/lab';
    const cells = [{ writes: true, clients: 1, runs: 1, durationMs: 500, cluster: { nodes: 1, ...paths } }];
    console.log((await leaving(runExperiment('bench', cells))).cells[0].cell.cluster.voteLog);`,
  'a stress test': `
    import { stress } from 'electorate/lab';
    const options = { contentions: ['none'], runs: 1, durationMs: 500, cluster: { nodes: 3, ...paths } };
    console.log((await leaving(stress(options))).cells[0].cell.cluster.voteLog);`,
  'a recording': `
    import { record } from 'electorate/lab';
    const cluster = await Cluster.start({ nodes: 1, ...paths });
    const recording = record(cluster);
    await cluster.waitForLeader();
    await leaving(recording.save('page.html'));
    await cluster.stop();
    console.log(cluster.options.voteLog);`,
}))
  test.serial(`regression: process.chdir does not move the files of ${what}`, async (t) => {
    const head = `const paths = { dataDir: 'data', voteLog: 'votes' };
      const leaving = (call) => (process.chdir('other'), call);`;
    const folder = await expectOutput(t, head + body, 'votes');
    t.deepEqual(readdirSync(join(folder, 'other')), ['kept']);
    t.regex(readFileSync(join(folder, 'votes'), 'utf8'), /votedFor/u);
  });

testRequiring('posix').serial(
  'regression: process.chdir does not hide the adapter of a stress test',
  async (t) => {
    const body = `import { writeFileSync } from 'node:fs';
    import { stress } from 'electorate/lab';
    writeFileSync('own.mjs', "export default { name: 'own', describe() { throw new Error('loaded'); }, start() {} };");
    const call = stress({ system: './own.mjs', contentions: ['none'] });
    process.chdir('other');
    await call.catch(({ message }) => console.log(message));`;
    await expectOutput(t, body, "own can't be measured: loaded");
  },
);

testRequiring('posix').serial(
  'regression: `..` after a symbolic link leads to the parent of its target',
  async (t) => {
    const body = `import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
    mkdirSync('other/target');
    symlinkSync('other/target', 'link');
    ${clusterWith("voteLog: 'link/../votes'")}
    console.log(...readdirSync('other'));`;
    await expectOutput(t, body, 'kept target votes');
  },
);
