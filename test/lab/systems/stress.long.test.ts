/** Tests `stress --system` with real servers, every kind of load, and every way to exit. */
import { fileURLToPath } from 'node:url';
import { whyUnavailable } from '../../../src/lab/contention/availability.js';
import { readResult } from '../../../src/lab.js';
import { testRequiring } from '../../support/requirements.js';
import { exitCodeOf, needing, runnerOf } from './run-command.js';

const stress = runnerOf('stress');
const spinners = `--system ${fileURLToPath(new URL('spinners.js', import.meta.url))}`;
const withShell = needing('sh');
const withCgroups = testRequiring('/proc', {
  trait: 'writable cgroups',
  isPresent: (await whyUnavailable('quota:10+freeze:1/2')) === null,
}).serial;

for (const [system, program, exact] of [
  ['etcd', 'etcd', true],
  ['electorate', process.execPath, true],
  ['examples/redis-lock.js', 'redis-server', false],
] as const)
  needing(program)(`a long pause of the leader interrupts ${system}`, async (t) => {
    // The count is exact only if the paused member replies, so it must run long enough between the pauses.
    const { code, output, json } = await stress(
      t,
      `--system ${system} --contention stop:2500/5000@leader --duration 5000 --election-timeout 300 --client-interval 100`,
    );
    t.is(code, 1, output);
    t.notRegex(output, /undefined|null|NaN/u);
    const run = (await readResult(json)).cells[1]?.runs[0];
    t.like(run, { exerted: true, system: { stoppedServing: null, interruptions: { exact } } });
    t.true(Number(run?.system?.interruptions?.count) >= 1);
    t.true(Number(run?.clients?.acknowledged) > 0);
  });

needing('etcd')('a hung leader is replaced although a load keeps pausing and resuming it', async (t) => {
  const { code, output, json } = await stress(
    t,
    '--system etcd --fault hang --contention stop:10/50@all --duration 3s --election-timeout 300',
  );
  t.is(code, exitCodeOf(json), output);
  t.like((await readResult(json)).cells[1]?.elections, [{ fault: 'hang', outcome: 'elected' }]);
});

withCgroups("a quota holds from a member's start, and covers its child process", async (t) => {
  const { output, json } = await stress(t, `${spinners} --contention quota:50m@all --duration 1s`, {
    THEN: 'prints cgroup',
  });
  t.regex(output, /\/electorate-\d+-\d+-\d+/u);
  const run = (await readResult(json)).cells[1]?.runs[0];
  const durationMs = Number(run?.durationMs);
  const busy = run?.system?.members[0];
  t.true(Number(busy?.cpuMs) > 0 && Number(busy?.cpuMs) < 0.1 * durationMs);
  t.true(Number(busy?.throttledMs) > 0 && Number(busy?.throttledMs) <= durationMs);
});

withCgroups('the other loads take effect from outside', async (t) => {
  const loads =
    'quota:5,stop:100/200,freeze:100/200,quota:5@current-leader+burners:1@n2,processes:4x+flushes:1';
  const { output, json } = await stress(t, `${spinners} --contention ${loads} --duration 1s`);
  t.deepEqual(
    (await readResult(json)).cells.map(({ runs }) => runs[0]?.exerted),
    [true, true, true, true, true, true],
    output,
  );
});

withShell('a system that stops serving is a result', async (t) => {
  const { code, output, json } = await stress(t, `${spinners} --contention stop:90/100@n1 --duration 1s`, {
    THEN: 'refuses',
  });
  t.is(code, 1, output);
  const run = (await readResult(json)).cells[1]?.runs[0];
  t.regex(run?.system?.stoppedServing ?? '', /no write was acknowledged in 10 s .*out of order/u);
  t.true(Number(run?.clients?.acknowledged) < Number(run?.clients?.sent));
});

withShell('a member that exits fails the command with its last output', async (t) => {
  const { code, output } = await stress(t, `${spinners} --contention stop:10/100 --duration 1s`, {
    THEN: 'member exits',
  });
  t.is(code, 1);
  t.regex(output, /exited unexpectedly with 3\. Its last output: last words/u);
});

withShell('Ctrl-C keeps the run so far, and counts no write as failed', async (t) => {
  const { code, output, json } = await stress(
    t,
    `${spinners} --contention stop:90/100@all --duration 2s`,
    { THEN: 'stuck' },
    'SIGINT',
  );
  t.is(code, 130, output);
  const run = (await readResult(json)).cells[1]?.runs[0];
  t.like(run, { clients: { acknowledged: run?.clients?.sent }, system: { stoppedServing: null } });
});

for (const load of ['quota:5@all+stop:900/1000@all', 'freeze:900/1000+flushes:1'])
  withCgroups(`SIGKILL under ${load} leaves no process, cgroup or folder`, async (t) => {
    const { code } = await stress(
      t,
      `${spinners} --contention ${load} --duration 1s`,
      { THEN: 'stuck' },
      'SIGKILL',
    );
    t.is(code, null);
  });

withShell(
  'regression: a member that works only now and then is reached, although `leads` reads a cache',
  async (t) => {
    const system = fileURLToPath(new URL('periodic-workers.js', import.meta.url));
    const { output, json } = await stress(
      t,
      `--system ${system} --contention stop:300/1000@all --duration 4s`,
    );
    t.notRegex(output, /missed/u);
    t.like((await readResult(json)).cells[1]?.runs, [{ clients: null }]);
  },
);
