/** Runs the commands where the temporary folder is in memory, and under a CPU quota of cgroup v2. */
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { fileSystemOf } from '../../../src/base/files/file-system.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { mounting } from '../../cluster/failures/small-disk.js';
import { testRequiring } from '../../support/requirements.js';

const main = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
const run = promisify(execFile);
const withTmpfs = testRequiring('linux', {
  trait: 'a tmpfs at /dev/shm, and a disk at /var/tmp',
  isPresent: fileSystemOf('/dev/shm')?.inMemory === true && fileSystemOf('/var/tmp')?.inMemory === false,
});

for (const command of [
  'bench --elections 1',
  'bench --writes --runs 1 --duration 500',
  'stress --contention none --duration 500',
  'bench --system electorate --elections 1',
])
  withTmpfs.serial(`regression: ${command} keeps its stores on a disk if TMPDIR is in memory`, async (t) => {
    using memory = mkdtempDisposableSync('/dev/shm/electorate-test-');
    const args = [main, ...command.split(' '), '--nodes', '3', '--election-timeout', '1500', '--json', '-'];
    const seen = new Set<string>();
    const look = setInterval(() => readdirSync(memory.path).forEach((name) => seen.add(name)), 20);
    t.teardown(() => clearInterval(look));
    const { stdout } = await run(process.execPath, args, { env: { ...process.env, TMPDIR: memory.path } });
    clearInterval(look);
    t.like((JSON.parse(stdout) as Result).machine.fileSystem, { inMemory: false });
    t.deepEqual(
      [...seen].filter((name) => /^electorate-(?:data|cell|system)-/u.test(name)),
      [],
    );
  });

mounting('regression: a CPU quota does not lower the number of CPUs of a result', async (t) => {
  // A private mount namespace shows the process the files of a container with half a CPU.
  const script = `set -e
    mount -t tmpfs none /sys/fs/cgroup
    mkdir /sys/fs/cgroup/box
    echo cpu | tee /sys/fs/cgroup/cgroup.controllers > /sys/fs/cgroup/box/cgroup.controllers
    echo '50000 100000' > /sys/fs/cgroup/box/cpu.max
    echo '0::/box' > /sys/fs/cgroup/own
    mount --bind /sys/fs/cgroup/own /proc/$$/cgroup
    exec "$@"`;
  const bench = [process.execPath, main, ...'bench --engine simulation --elections 3 --json -'.split(' ')];
  const { stdout } = await run('unshare', [
    '--user',
    '--map-root-user',
    '--mount',
    'sh',
    '-c',
    script,
    'sh',
    ...bench,
  ]);
  t.true((JSON.parse(stdout) as Result).machine.cores >= availableParallelism());
});
