import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import test from 'ava';
import { runners, testFinding, troubled } from './trouble.js';

testFinding('bench', 'threads', [['diverge'], 'diverged', false, /have diverged/u]);
testFinding('stress', 'threads', [['other'], 'allRejected', false, /cannot apply "other"/u]);

test.serial(
  "regression: under a load, a script gets its state machines' output and each warning once",
  async (t) => {
    const options = {
      ...runners.stress,
      clients: 1,
      clientCommands: ['print', 'diverge'],
      cluster: troubled,
    };
    const script = `const { runExperiment } = await import(${JSON.stringify(import.meta.resolve('../../../../src/lab.js'))});
    await runExperiment('stress', [${JSON.stringify(options)}]);`;
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [
      '--input-type=module',
      '-e',
      script,
    ]);
    t.is(stdout, 'to stdout\n'.repeat(3));
    t.deepEqual(stderr.match(/to stderr|ElectorateWarning: The state machines/gu)?.toSorted(), [
      'ElectorateWarning: The state machines',
      'to stderr',
      'to stderr',
      'to stderr',
    ]);
  },
);
