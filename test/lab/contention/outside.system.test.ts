/** Contention on and by real processes, and the cleanup when the process that applies it is killed. */
import { spawn, execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import os, { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { ownCgroup, type Controller } from '../../../src/base/cpu/cgroup.js';
import type { ExternalLoad } from '../../../src/lab/contention/load-generator.js';
import { membersOf, systemFolders } from '../../../src/lab/contention/cgroup/cgroup-folders.js';
import { parentFor } from '../../../src/lab/contention/cgroup/cgroup-v2.js';
import type { NeighbourLoad } from '../../../src/lab/contention/neighbour.js';
import { Watchdog } from '../../../src/cluster/watchdog.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { burnInProcesses, burnInThreads, startNeighbours } from '../../../src/lab/contention/burners.js';
import { starve } from '../../../src/lab/contention/on-nodes.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { eventually, temporaryFolder } from '../../cluster/support.js';
import { replace } from '../../support/replace.js';
import { testRequiring, type Need } from '../../support/requirements.js';
import { isThere, processStates, stateOf } from './process-state.js';

/** Starts a CPU-burning process in its own process group, which runs until the test disposes of it. */
async function startBurner(): Promise<AsyncDisposable & { readonly pid: number }> {
  const entry = fileURLToPath(new URL('../../../workers/neighbour.js', import.meta.url));
  const burns = JSON.stringify({ type: 'burn', forMs: 5, restMs: 0 } satisfies NeighbourLoad);
  const child = spawn(process.execPath, [entry, burns], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  child.stdin.write('burn\n');
  return {
    pid: child.pid ?? 0,
    async [Symbol.asyncDispose]() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGKILL');
      await once(child, 'close');
    },
  };
}

async function hold(text: string, pid: number, watchdog: Watchdog): Promise<ExternalLoad> {
  const [exertion] = generatorsOf(text);
  if (exertion === undefined || !('hold' in exertion)) throw new Error(`${text} is not done from outside`);
  return await exertion.hold({ pid, watchdog });
}

async function refusalOf(text: string): Promise<string | null> {
  return (await generatorsOf(text)[0]?.refusal?.()) ?? null;
}

/** Root in a container may still be unable to create cgroups. */
async function cgroupsFor(text: string): Promise<Need> {
  return {
    trait: 'writable cgroups',
    isPresent: process.getuid?.() === 0 && (await refusalOf(text)) === null,
  };
}

const withSignals = testRequiring('posix', processStates);
const withFreezer = testRequiring('root', await cgroupsFor('freeze:1/2'));
const withQuota = testRequiring('root', await cgroupsFor('quota:50'));

/** The process state while suspended. A frozen process looks like a waiting one. */
for (const [kind, halted, declare] of [
  ['stop', 'T', withSignals],
  ['freeze', 'DS', withFreezer],
] as const) {
  declare.serial(`${kind}: the process is suspended repeatedly, and is running at the end`, async (t) => {
    await using watchdog = await Watchdog.start();
    await using burning = await startBurner();
    const runs = (): boolean => stateOf(burning.pid).startsWith('R');
    {
      await using outside = await hold(`${kind}:60/100`, burning.pid, watchdog);
      await eventually(async () => runs());
      outside.begin(1);
      for (let times = 0; times < 5; times += 1) {
        await eventually(async () => halted.includes(stateOf(burning.pid)));
        await eventually(async () => runs());
      }
      const { exerted, evidence } = await outside.end();
      t.true(exerted, evidence);
      t.regex(evidence, /^suspended \d+ times/);
    }
    t.deepEqual(cgroupsOf(process.pid, 'freezer'), []);
    await eventually(async () => runs());
  });
}

withFreezer.serial('a process that is frozen when its holder dies still exits', async (t) => {
  await using burning = await startBurner();
  const watchdog = await Watchdog.start();
  const outside = await hold('freeze:20000/20001', burning.pid, watchdog);
  outside.begin(1);
  await eventually(async () => !stateOf(burning.pid).startsWith('R'));
  // The watchdog gets no more input, as when its holder is killed.
  await watchdog[Symbol.asyncDispose]();
  t.false(isThere(burning.pid));
  t.deepEqual(cgroupsOf(process.pid, 'freezer'), []);
  await outside[Symbol.asyncDispose]();
});

withSignals.serial(
  'stop: ending the contention resumes a suspended process, and an exited process is no error',
  async (t) => {
    await using watchdog = await Watchdog.start();
    await using burning = await startBurner();
    await using outside = await hold('stop:20000/20001', burning.pid, watchdog);
    outside.begin(1);
    await eventually(async () => stateOf(burning.pid) === 'T');
    t.regex((await outside.end()).evidence, /^suspended once/);
    t.not(stateOf(burning.pid), 'T');
    await using late = await hold('stop:5/10', burning.pid, watchdog);
    await burning[Symbol.asyncDispose]();
    const { kill } = process;
    let signals = 0;
    t.teardown(() => (process.kill = kill));
    process.kill = (...signal) => {
      signals += 1;
      return kill(...signal);
    };
    late.begin(1);
    await eventually(async () => signals >= 3);
    t.like(await late.end(), { exerted: false });
  },
);

for (const quota of ['quota:20/10', 'quota:20/10@pod']) {
  withQuota.serial(`${quota}: the quota is exhausted repeatedly, and is removed at the end`, async (t) => {
    await using watchdog = await Watchdog.start();
    await using burning = await startBurner();
    {
      await using outside = await hold(quota, burning.pid, watchdog);
      const [outer = ''] = cgroupsOf(process.pid);
      const isOnInner = ownCgroup('cpu')?.version === 2 && !quota.endsWith('@pod');
      const stat = join(outer, isOnInner ? 'container' : '', 'cpu.stat');
      outside.begin(1);
      await eventually(async () => Number(/nr_throttled (\d+)/u.exec(readFileSync(stat, 'utf8'))?.[1]) >= 5);
      const { exerted, evidence } = await outside.end();
      t.true(exerted, evidence);
    }
    t.deepEqual(cgroupsOf(process.pid), []);
    // The process has left the cgroup and keeps running.
    await eventually(async () => stateOf(burning.pid) === 'R');
    await burning[Symbol.asyncDispose]();
    await t.throwsAsync(hold('quota:50', burning.pid, watchdog), { code: 'startFailed' });
    t.deepEqual(cgroupsOf(process.pid), [], 'a process that is gone leaves none');
  });
}

withSignals.serial(
  'an empty watchdog touches nothing, and a watchdog cleans up what it still tracks when it exits',
  async (t) => {
    await using temporary = await temporaryFolder();
    await using burning = await startBurner();
    const idle = await Watchdog.start();
    idle.holdTree(burning.pid);
    idle.releaseTree(burning.pid);
    await idle[Symbol.asyncDispose]();
    t.false(isThere(idle.pid));
    t.true(isThere(burning.pid));

    const folder = await mkdtemp(join(temporary.path, 'electorate-held-'));
    const holding = await Watchdog.start();
    holding.holdTree(burning.pid);
    holding.holdFolder(folder);
    await holding[Symbol.asyncDispose]();
    t.deepEqual([isThere(holding.pid), isThere(burning.pid), existsSync(folder)], [false, false, false]);
  },
);

test.serial(
  'a watchdog rejects a group id that means all processes, a foreign directory, and anything after it is killed',
  async (t) => {
    const watchdog = await Watchdog.start();
    for (const group of [0, 1, -1, Number.NaN]) {
      t.throws(() => watchdog.holdTree(group), { name: 'InvariantError' });
    }
    t.throws(() => watchdog.holdFolder('/'), { name: 'InvariantError' });
    process.kill(watchdog.pid, 'SIGKILL');
    const hasRefused = async (): Promise<boolean> => {
      try {
        watchdog.holdTree(watchdog.pid);
        return false;
      } catch (error) {
        return (error as { code?: string }).code === 'startFailed';
      }
    };
    await eventually(hasRefused);
    t.notThrows(() => watchdog.releaseTree(watchdog.pid));
    await watchdog[Symbol.asyncDispose]();
  },
);

const ends = [
  ['it was killed', 'SIGKILL', (pid: number) => pid],
  // Like Ctrl-C in a terminal, this signals the holder's whole process group, which excludes the watchdog.
  ['its group was interrupted', 'SIGINT', (pid: number) => -pid],
] as const;

for (const [how, signal, target] of ends) {
  testRequiring('linux', '/proc').serial(
    `a holder that stops, limits and burns leaves nothing behind when ${how}`,
    async (t) => {
      const holder = fileURLToPath(new URL('../../child-programs/holder.js', import.meta.url));
      const running = spawn(process.execPath, [holder], {
        detached: true,
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      // Kill the process even if the test fails, because its open output would keep this file running.
      t.teardown(() => running.kill('SIGKILL'));
      const [line] = (await once(createInterface({ input: running.stdout }), 'line')) as [string];
      const { watchdog, group, children, cgroup, folder } = JSON.parse(line) as {
        readonly watchdog: number;
        readonly group: number;
        readonly children: readonly number[];
        readonly cgroup: string | null;
        readonly folder: string;
      };
      t.true(existsSync(folder));
      t.deepEqual([group, ...children].map(stateOf), ['T', 'T', 'T']);
      // The process joined the cgroup before it had children, so they inherited it.
      if (cgroup !== null) t.deepEqual(membersOf(cgroup).toSorted(), [group, ...children].toSorted());

      process.kill(target(running.pid ?? 0), signal);
      await once(running, 'exit');
      await eventually(async () => [watchdog, group, ...children].every((pid) => !isThere(pid)));
      t.false(existsSync(folder));
      t.deepEqual(cgroupsOf(running.pid ?? 0), []);
    },
  );
}

/** Lists only the cgroups that this process created, not those of other processes on the machine. */
function cgroupsOf(pid: number, controller: Controller = 'cpu'): string[] {
  const own = ownCgroup(controller);
  if (own === null) return [];
  let parent = own.folder;
  try {
    if (own.version === 2) parent = parentFor(controller, own, systemFolders);
  } catch {
    // No cgroup can be created here, so only the process's own is searched.
  }
  const names = readdirSync(parent).filter((name) => name.startsWith(`electorate-${pid}-`));
  return names.toSorted().map((name) => join(parent, name));
}

const onLinux = testRequiring('linux', '/proc');

onLinux.serial('burners run at the given priority, or fail to start with the reason', async (t) => {
  const before = nices();
  const threads = await burnInThreads(2, 7);
  const processes = await burnInProcesses(1, 9);
  t.is(niceOf(`/proc/${childrenOf(process.pid)[0] ?? 0}/stat`), 9);
  t.is(nices().filter((nice) => nice === 7).length, 2 + before.filter((nice) => nice === 7).length);
  t.is(niceOf('/proc/self/stat'), before[0] ?? 0);
  await Promise.all([threads.end(), processes.end()]);
  // This priority is unattainable for any user.
  for (const burn of [burnInThreads, burnInProcesses]) {
    await t.throwsAsync(burn(2, 100), {
      code: 'startFailed',
      message: /Cannot run CPU burner \w+ at priority 100: ./u,
    });
  }
  t.deepEqual(childrenOf(process.pid), []);
});

test.serial('regression: a priority that is not permitted says that it needs root', async (t) => {
  const denied = new Error('uv_os_setpriority returned EACCES');
  t.teardown(
    replace(os, {
      setPriority: () => {
        throw denied;
      },
    }),
  );
  await t.throwsAsync(burnInProcesses(1, -5), { message: /priority -5: that needs root.*EACCES/u });
});

test.serial('other programs write and fsync files', async (t) => {
  const flushing = await startNeighbours(1, { type: 'flush', folder: tmpdir() });
  t.teardown(flushing.end);
  await t.notThrowsAsync(eventually(async () => flushing.flushes() > 1));
});

onLinux.serial('other programs spawn processes, and none is left at the end', async (t) => {
  const spawning = await startNeighbours(1, { type: 'spawn' });
  t.teardown(spawning.end);
  const [spawner = 0] = childrenOf(process.pid);
  await eventually(async () => childrenOf(spawner).length > 0);
  await spawning.end();
  t.deepEqual(childrenOf(process.pid), []);
});

/** Starves a stand-in for a node's thread, because only root could raise the priority of this process again. */
async function prioritiesWhenStarved(): Promise<Record<'before' | 'during' | 'after', number>> {
  const idle = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  try {
    const pid = idle.pid ?? 0;
    const cluster = {
      status: async () => ({ nodes: [{ id: 'n1', threadId: pid }] }),
      subscribe: () => () => {},
    };
    const before = getPriority(pid);
    const starved = await starve(cluster as unknown as Cluster, [asNodeId('n1')], 1);
    const during = getPriority(pid);
    await starved.end();
    return { before, during, after: getPriority(pid) };
  } finally {
    idle.kill('SIGKILL');
    await once(idle, 'close');
  }
}

onLinux.serial('a starved thread has the lowest priority, and its burners end with the load', async (t) => {
  t.is((await prioritiesWhenStarved()).during, 19);
  t.deepEqual(childrenOf(process.pid), []);
});

testRequiring('root', 'linux').serial('a starved thread gets its priority back', async (t) => {
  const { before, after } = await prioritiesWhenStarved();
  t.is(after, before);
});

onLinux.serial('burner processes exit with their parent, even if it is killed', async (t) => {
  const code = `import { burnInProcesses } from '${new URL('../../../src/lab/contention/burners.js', import.meta.url).href}';
    await burnInProcesses(2, 0);
    console.log('burning');`;
  const holder = spawn(process.execPath, ['--input-type=module', '-e', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(holder.stdout, 'data');
  const burners = childrenOf(holder.pid ?? 0);
  t.is(burners.length, 2);
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  await eventually(async () => burners.every((pid) => !isThere(pid)));
});

function childrenOf(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
  return text === '' ? [] : text.split(' ').map(Number);
}

/** Returns the niceness of each thread of this process, in no particular order. */
function nices(): number[] {
  return readdirSync('/proc/self/task').map((id) => niceOf(`/proc/self/task/${id}/stat`));
}

/** Reads the 19th field. The second field is a name in parentheses. */
function niceOf(path: string): number {
  return Number(readFileSync(path, 'utf8').split(') ')[1]?.split(' ')[16]);
}

/** Use a child process, because the whole process is suspended and resumed. */
const program = `
import { StallMonitor } from ${JSON.stringify(new URL('../../../src/lab/contention/stall-monitor.js', import.meta.url).href)};
const monitor = await StallMonitor.start();
await monitor.longestMs();
const told = new Promise((resolve) => process.once('SIGUSR2', resolve));
// Signals alone keep no process alive.
const alive = setInterval(() => {}, 1000);
process.stdout.write('ready');
await told;
clearInterval(alive);
const latenessMs = await monitor.longestMs();
await monitor[Symbol.asyncDispose]();
process.stdout.write(' ' + latenessMs);
`;

testRequiring('posix', processStates).serial(
  'the monitor thread detects a 60 ms stall of its process, and exits',
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'electorate-stall-'));
    t.teardown(() => rm(folder, { recursive: true }));
    const script = join(folder, 'watch.mjs');
    await writeFile(script, program);
    const running = promisify(execFile)(process.execPath, [script], {
      timeout: 60_000,
      killSignal: 'SIGKILL',
    });
    const { child } = running;
    await Promise.race([running, new Promise((resolve) => child.stdout?.once('data', resolve))]);
    child.kill('SIGSTOP');
    // On a busy machine the process keeps running until one of its threads is scheduled.
    while (!['T', ''].includes(stateOf(child.pid ?? 0)))
      await new Promise((resolve) => setImmediate(resolve));
    const stoppedMs = sharedNowMs();
    while (sharedNowMs() < stoppedMs + 60) await new Promise((resolve) => setImmediate(resolve));
    child.kill('SIGCONT');
    child.kill('SIGUSR2');
    const [, latenessMs] = (await running).stdout.split(' ');
    t.true(Number(latenessMs) >= 50, latenessMs);
  },
);
