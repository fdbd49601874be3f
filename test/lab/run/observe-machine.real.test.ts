import fs, { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { burnInProcesses } from '../../../src/lab/contention/burners.js';
import { resolveCell } from '../../../src/lab/run/options/cell.js';
import { describeMachine, observeMachine } from '../../../src/lab/run/observe-machine.js';
import { replace } from '../../support/replace.js';
import { testRequiring } from '../../support/requirements.js';

test.serial('a machine loaded by other processes is reported as busy', async (t) => {
  t.is(describeMachine().busy, 0, 'nobody has looked');
  const others = await burnInProcesses(availableParallelism(), 0);
  try {
    // A stall of the host stops the burners too, so only the time in which this process runs must be busy.
    const fromMs = performance.now();
    const tickMs = 10;
    let awakeMs = 0;
    const ticks = setInterval(() => (awakeMs += tickMs), tickMs);
    const { busy, cores } = await observeMachine().finally(() => clearInterval(ticks));
    const awake = awakeMs / (performance.now() - fromMs);
    t.true(busy > 0.3 * awake && busy <= 1, `${busy} of ${cores} processors, awake for ${awake} of the time`);
  } finally {
    await others.end();
  }
});

test.serial('steal time does not count as the load of other programs', async (t) => {
  const read = readFileSync;
  let ticks = 0;
  t.teardown(
    replace(fs, {
      readFileSync: (...all: unknown[]) =>
        all[0] === '/proc/stat' ? `cpu  0 0 0 0 0 0 0 ${(ticks += 1000)} 0 0` : Reflect.apply(read, fs, all),
    }),
  );
  t.is((await observeMachine()).busy, 0);
});

const isPresent =
  existsSync('/proc/mounts') && / \/dev\/shm tmpfs /u.test(readFileSync('/proc/mounts', 'utf8'));

testRequiring('linux', { trait: 'a tmpfs at /dev/shm', isPresent })(
  'a data folder that will be created on a tmpfs, behind a link, is recorded as memory',
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'electorate-file-system-'));
    t.teardown(() => rm(folder, { recursive: true, force: true }));
    await symlink('/dev/shm', join(folder, 'link'));
    const cell = resolveCell({ cluster: { dataDir: join(folder, 'link', 'not', 'yet') } });
    t.deepEqual((await observeMachine([cell])).fileSystem, { type: 'tmpfs', inMemory: true });
    t.false('fileSystem' in (await observeMachine([resolveCell({ cluster: { store: 'memory' } })])));
  },
);
