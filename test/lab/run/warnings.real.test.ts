/** Tests the warnings of experiments about what could not be measured. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import * as lab from '../../../src/lab.js';
import { warningOfFailures } from '../../../src/lab/run/failure-warnings.js';
import { watchWarnings } from '../warnings.js';

const simulated = { engine: 'simulation', elections: 2 } as const;
const hopeless = {
  engine: 'simulation',
  elections: 50,
  linkLoss: 0.99,
  fault: 'start',
  cluster: { nodes: 3, seed: 1 },
} as const;

test.serial('a case that gives up warns with the reason, before the experiment resolves', async (t) => {
  const warnings = watchWarnings(t);
  const { cells } = await lab.runExperiment('bench', [simulated, { ...hopeless, name: 'lossy' }]);
  t.deepEqual(warnings, [`Benchmark case "lossy" failed (trialTimedOut): ${cells[1]?.failure?.message}`]);
});

test.serial('a case that cannot start warns with the reason', async (t) => {
  const warnings = watchWarnings(t);
  await lab.runExperiment('bench', [
    simulated,
    { cluster: { nodes: 3, stateMachine: new URL('missing.js', import.meta.url) } },
  ]);
  t.is(warnings.filter((text) => /^Benchmark case 2 failed .*missing\.js/su.test(text)).length, 1);
});

test.serial('failed and skipped runs warn once per reason, and measured runs do not', async (t) => {
  const warnings = watchWarnings(t);
  const skipped = { type: 'skipped', reason: 'no cgroup' };
  const failed = { type: 'failed', reason: 'killed' };
  const runs = [null, skipped, skipped, failed].map((missing) => ({ missing }));
  await warningOfFailures(
    async () => ({ cells: [{ cell: { name: 'x' }, runs }] }) as unknown as lab.Result,
  )();
  t.deepEqual(warnings, [
    'A run of benchmark case "x" was skipped: no cgroup',
    'A run of benchmark case "x" failed: killed',
  ]);
});

test.serial('onElection gets the progress and the partial result', async (t) => {
  const seen: number[] = [];
  await lab.runExperiment('bench', [{ ...simulated, elections: 1 }], {
    onElection: (_, { share }, soFar) => seen.push(share, soFar().cells.length),
  });
  t.deepEqual(seen, [1, 1]);
});

test.serial('the command line reports a failed case once', (t) => {
  const main = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
  const flags =
    '--engine simulation --elections 50 --nodes 3 --seed 1 --fault start --link-loss 0,99% --json -';
  const { status, stderr } = spawnSync(process.execPath, [main, 'bench', ...flags.split(' ')], {
    encoding: 'utf8',
  });
  t.is(status, 1);
  t.notRegex(stderr, /warning/iu);
  t.is(stderr.match(/None\s+of\s+the\s+first/gu)?.length, 1);
});

test.serial('a case on threads whose round trip exceeds the timeout warns before it starts', async (t) => {
  const warnings = watchWarnings(t);
  const linkDelay = { type: 'fixed', ms: 100 } as const;
  await lab.runExperiment('bench', [{ linkDelay }], { signal: AbortSignal.abort() });
  t.regex(
    warnings.join(),
    /^A case may get no stable leader\. The round trip to a quorum \(200 ms\) exceeds/u,
  );
});
