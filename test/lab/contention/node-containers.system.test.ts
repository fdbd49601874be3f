/** Loads on single nodes, with idle processes in place of the nodes. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import type { ExecutionContext } from 'ava';
import { treeOf } from '../../../src/base/process/process-tree.js';
import { Watchdog } from '../../../src/cluster/watchdog.js';
import { findCgroup } from '../../../src/base/cpu/cgroup.js';
import { membersOf } from '../../../src/lab/contention/cgroup/cgroup-folders.js';
import { NodeContainer } from '../../../src/lab/contention/containers/node-container.js';
import { NodeContainers } from '../../../src/lab/contention/containers/node-containers.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { eventually } from '../../cluster/support.js';
import { n1, n2 } from '../events.js';
import { testRequiring } from '../../support/requirements.js';
import { isThere, processStates, stateOf } from './process-state.js';
import { heldSleep } from '../../../src/base/time/held-timers.js';

const withSignals = testRequiring('posix', processStates);
const withQuota = testRequiring('root', {
  trait: 'writable cgroups',
  isPresent: process.getuid?.() === 0 && (await generatorsOf('quota:50')[0]?.refusal?.()) === null,
});

function idleProcess(t: ExecutionContext): number {
  const child = spawn('cat');
  t.teardown(() => void child.kill('SIGKILL'));
  if (child.pid === undefined) throw new Error('cat did not start');
  return child.pid;
}

async function start(t: ExecutionContext, text: string) {
  const first = idleProcess(t);
  const second = idleProcess(t);
  const watchdog = await Watchdog.start();
  const containers = new NodeContainers(generatorsOf(text), watchdog, 1);
  t.teardown(async () => {
    await containers.end().catch(() => {});
    await watchdog[Symbol.asyncDispose]();
  });
  const pids = new Map([[n1, first]]).set(n2, second);
  await containers.update({ leader: n1, pids });
  return { containers, watchdog, pids, first, second };
}

function cgroupOf(pid: number): string {
  const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');
  return findCgroup('cpu', { mountinfo: read('mountinfo'), cgroup: read('cgroup') })?.folder ?? '';
}

for (const text of ['quota:10@leader+burners:1@leader', 'burners:1@n1+quota:10@all']) {
  withQuota.serial(`${text} throttles only n1, which rejoins its cgroup after a restart`, async (t) => {
    const { containers, pids, first, second } = await start(t, text);
    const own = cgroupOf(first);
    const other = cgroupOf(second);
    const home = cgroupOf(process.pid);
    t.is(membersOf(own).length, 2);
    t.not(other, own);
    t.is(other !== home, text.endsWith('@all'), 'a node without a quota runs as in the baseline');
    const restarted = idleProcess(t);
    await containers.update({ leader: n2, pids: pids.set(n1, restarted) });
    t.is(cgroupOf(restarted), own);
    await eventually(async () => containers.pauses.length >= 2);
    t.like(containers.pauses[0], { node: n1, cause: 'throttled' });
    const parts = await containers.end();
    t.like(parts, [{ exerted: true }, { exerted: true }]);
    t.regex(parts[1]?.evidence ?? '', /throttled n1 in \d+ of .*, and never n2$/u);
    await containers[Symbol.asyncDispose]();
    t.deepEqual(
      [own, other].filter((folder) => folder !== home && existsSync(folder)),
      [],
    );
  });
}

withQuota.serial('the watchdog removes the cgroup of a suspended node, with its burners', async (t) => {
  const { watchdog, first } = await start(t, 'quota:50@n1+burners:1@n1+stop:50000/50001@n1');
  const own = cgroupOf(first);
  const members = membersOf(own);
  await eventually(async () => members.every((pid) => stateOf(pid) === 'T'));
  // The watchdog gets no more input, as when the command is killed.
  await watchdog[Symbol.asyncDispose]();
  await eventually(async () => !members.some(isThere));
  t.false(existsSync(own));
});

withSignals.serial(
  'regression: a new leader neither ends nor begins a pause of stop@current-leader',
  async (t) => {
    const { containers, pids, first, second } = await start(t, 'stop:50000/50001@current-leader');
    await eventually(async () => stateOf(first) === 'T');
    t.not(stateOf(second), 'T');
    await containers.update({ leader: n2, pids });
    // The rest lasts 1 ms, so a timer for a new pause would fire before this one.
    await heldSleep(20);
    t.deepEqual(
      [first, second].map((pid) => stateOf(pid) === 'T'),
      [true, false],
    );
    await containers.end();
    t.false([first, second].map(stateOf).includes('T'));
  },
);

for (const [target, count] of [
  ['leader', 1],
  ['current-leader', 1],
  ['n1:n2', 2],
  ['all', 2],
] as const) {
  withSignals.serial(
    `regression: burners@${target} start before the run, and end even if it never begins`,
    async (t) => {
      const pids = new Map([n1, n2].map((id) => [id, idleProcess(t)]));
      await using watchdog = await Watchdog.start();
      const before = treeOf(process.pid);
      const burners = (): number[] => treeOf(process.pid).filter((pid) => !before.includes(pid));
      for (const begins of [true, false]) {
        const containers = new NodeContainers(generatorsOf(`burners:1@${target}`), watchdog, 1);
        t.teardown(async () => void (await containers.end()));
        await containers.prepare(pids.size);
        const prepared = burners();
        t.is(prepared.length, count);
        if (begins) await containers.update({ leader: n1, pids });
        t.deepEqual(burners(), prepared);
        await containers.end();
        t.deepEqual(burners(), []);
      }
    },
  );
}

withQuota.serial(
  "regression: the same burners move to a new leader, out of the old one's quota and pause",
  async (t) => {
    const { containers, pids, first } = await start(
      t,
      'quota:50@n1+stop:50000/50001@n1+burners:1@current-leader',
    );
    const burner = membersOf(cgroupOf(first)).find((pid) => pid !== first) ?? 0;
    // A process stops only when it next gets a CPU.
    await eventually(async () => stateOf(burner) === 'T' && stateOf(first) === 'T');
    await containers.update({ leader: n2, pids });
    await eventually(async () => stateOf(burner) === 'R');
    t.deepEqual([cgroupOf(burner), stateOf(first)], [cgroupOf(process.pid), 'T']);
    await containers.update({ leader: n1, pids });
    await eventually(async () => stateOf(burner) === 'T');
    t.is(cgroupOf(burner), cgroupOf(first));
  },
);

withSignals.serial('stop@all suspends the nodes in turn', async (t) => {
  const { first, second } = await start(t, 'stop:30000/60000@all');
  await eventually(async () => stateOf(second) === 'T');
  t.not(stateOf(first), 'T');
});

withSignals.serial('a node that was down when its pause began gets the rest of it', async (t) => {
  await using watchdog = await Watchdog.start();
  const container = new NodeContainer(n1, watchdog);
  const ended = new AbortController();
  const paused = container.suspend(60_000, ended.signal);
  const restarted = idleProcess(t);
  container.setProcess(restarted);
  await eventually(async () => stateOf(restarted) === 'T');
  ended.abort();
  await paused;
  t.is(container.pauses.length, 1);
});
