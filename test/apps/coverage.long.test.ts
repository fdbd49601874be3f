/** The coverage of `node --test` in a project that links the package, as `npm install ../electorate` does. */
import test from 'ava';
import { runProgram, sumMembers, writeProgram } from './program.js';

const files = {
  'sum.mjs': `export default class { apply(n) { return (this.n += n); } ${sumMembers} }`,
  'cluster.test.mjs': `import test from 'node:test';
    import { Cluster } from 'electorate';
    const stateMachine = new URL('./sum.mjs', import.meta.url);
    for (const placement of ['threads', 'processes'])
      test(placement, async () => {
        const cluster = await Cluster.start({ nodes: 1, placement, stateMachine });
        await cluster.propose(1).finally(() => cluster.stop());
      });`,
  'lab.test.mjs': `import test from 'node:test';
    import { runExperiment } from 'electorate/lab';
    test('lab', () => runExperiment('bench', [{ engine: 'simulation', elections: 2 }]));`,
  'require.test.cjs': `require('electorate');
    const { runExperiment } = require('electorate/lab');
    require('node:test')('require', () => runExperiment('bench', [{ engine: 'simulation', elections: 2 }]));`,
  'map.test.mjs': `import test from 'node:test';
    import ReplicatedMap from 'electorate/map';
    test('map', () => void new ReplicatedMap().apply({ set: 'a', to: 1 }));`,
};

for (const flags of [[], ['--enable-source-maps']])
  test.serial(`${['node --test', ...flags].join(' ')} reports coverage`, async (t) => {
    t.timeout(300_000);
    const command = [process.execPath, ...flags, '--test', '--experimental-test-coverage'];
    const { stdout } = await runProgram(writeProgram(t, files), [...command, '--test-reporter=tap']);
    t.regex(stdout, /^# pass 5$/mu);
    t.notRegex(stdout, /Could not report/u);
    t.regex(stdout, /^# +sum\.mjs +\|/mu);
  });
