/** Every call settles in real time while the caller's thread has fake timers. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { eachRunner, others, running, withProcesses } from './experiments.js';
import { runProgram, writeProgram } from './program.js';
import { Installation } from './project.js';
import { toolsFolder } from './tools.js';

const cli = fileURLToPath(new URL('../../src/cli/main.js', import.meta.url));
const script = fileURLToPath(new URL('../child-programs/fake-timers.js', import.meta.url));

for (const library of ['node:test', 'sinon'])
  for (const order of ['before', 'after'])
    test.serial(
      `calls settle with the fake timers of ${library}, installed ${order} the import`,
      async (t) => {
        t.timeout(300_000);
        const fakes =
          library === 'sinon' ? join(await toolsFolder('fake-timers'), 'node_modules/fake-timers') : library;
        await using folder = await temporaryFolder();
        await promisify(execFile)(process.execPath, [
          cli,
          'certificates',
          '--out',
          join(folder.path, 'tls'),
          '--group',
          'g',
          'a',
        ]);
        const [port] = await freePorts(1);
        const { stdout } = await promisify(execFile)(
          process.execPath,
          [script, fakes, order, folder.path, String(port)],
          {
            timeout: 90_000,
            killSignal: 'SIGKILL',
          },
        );
        t.deepEqual(stdout.trim().split('\n'), [
          'cluster reads {"b":2}',
          'cluster stopped, events have the fake date: true',
          'replica reads {"c":3}',
          'lead: thrown',
          'the lease reads the real date: true',
          'still leads: true',
          'replica stopped',
        ]);
      },
    );

test.serial('every experiment settles under `jest.useFakeTimers()`', async (t) => {
  t.timeout(900_000);
  await using installation = await Installation.create();
  const tests = [...eachRunner, ...withProcesses, ...others].map(
    (call) => `test(${JSON.stringify(call)}, async () => { ${running([call])} }, 120_000);`,
  );
  const project = await installation.project('jest', {
    'lab.test.mjs': `import * as lab from 'electorate/lab';
      import { createRequire } from 'node:module';
      import { jest } from '@jest/globals';
      import { Cluster } from 'electorate';
      beforeEach(() => jest.useFakeTimers());
      test('classes', async () => {
        const cluster = await Cluster.start({ engine: 'simulation' });
        expect(cluster).toBeInstanceOf(createRequire(import.meta.url)('electorate').Cluster);
      }, 120_000);
      ${tests.join('\n')}`,
  });
  const env = { TMPDIR: project.path, NODE_OPTIONS: '--experimental-vm-modules' };
  t.regex(await project.run('jest', env), new RegExp(`Tests: +${tests.length + 1} passed`, 'u'));
});

for (const [library, install, calls] of [
  ['node:test', "(await import('node:test')).mock.timers.enable()", [...eachRunner, ...withProcesses]],
  ['sinon', "(await import('fake-timers')).default.install()", eachRunner],
] as const)
  test.serial(`experiments settle with the fake timers of ${library}`, async (t) => {
    t.timeout(300_000);
    const folder = writeProgram(
      t,
      {
        'main.mjs': `import { writeSync } from 'node:fs';
          ${install};
          const lab = await import('electorate/lab');
          ${running(calls)}
          writeSync(1, 'settled');`,
      },
      { 'fake-timers': join(await toolsFolder('fake-timers'), 'node_modules/fake-timers') },
    );
    const { stdout, stderr } = await runProgram(folder, [process.execPath, 'main.mjs'], { until: 'settled' });
    t.is(stdout, 'settled', stderr);
  });
