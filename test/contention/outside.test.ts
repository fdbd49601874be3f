/** Tests external contention on real processes, and the cleanup when the process that applies it is killed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { readContention } from '../../src/contention/contentions.js';
import { ownCgroup, type Controller } from '../../src/contention/cgroup.js';
import type { HeldProcess, ExternalLoad } from '../../src/contention/load-generator.js';
import { systemFolders, type CgroupFolders } from '../../src/contention/cgroup-folders.js';
import { parentFor } from '../../src/contention/cgroup-v2.js';
import { membersOf } from '../../src/contention/temporary-cgroup.js';
import type { NeighbourLoad } from '../../src/contention/neighbour.js';
import { holdInQuota } from '../../src/contention/quota.js';
import { Watchdog } from '../../src/cluster/watchdog.js';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { testRequiring, type Need } from '../support/requirements.js';
import { isThere, processStates, stateOf } from './process-state.js';

/** Starts a CPU-burning process in its own process group, which runs until the test disposes of it. */
async function startBurner(): Promise<AsyncDisposable & { readonly pid: number }> {
  const entry = fileURLToPath(new URL('../../workers/neighbour.js', import.meta.url));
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
  const [exertion] = readContention(text).generators;
  if (exertion === undefined || !('hold' in exertion)) throw new Error(`${text} is not done from outside`);
  return await exertion.hold({ pid, watchdog });
}

async function refusalOf(text: string): Promise<string | null> {
  return (await readContention(text).generators[0]?.refusal?.()) ?? null;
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

testRequiring('linux').serial('a lower priority needs no permission', async (t) => {
  t.is(await refusalOf('burners:1@nice3'), null);
});

testRequiring('an ordinary user').serial(
  'an unattainable priority is rejected before anything starts',
  async (t) => {
    t.regex((await refusalOf('processes:1@nice-20')) ?? '', /Cannot run CPU burner \w+ at/u);
  },
);

/** Fakes cgroup v1 as a kernel provides it, except that the given calls fail. */
function placeThat(refuses: ReadonlySet<keyof CgroupFolders>): Parameters<typeof holdInQuota>[2] {
  const orRefuse = (call: keyof CgroupFolders): void => {
    if (refuses.has(call)) throw Object.assign(new Error(`EBUSY: ${call}`), { code: 'EBUSY' });
  };
  const folders: CgroupFolders = {
    make: () => orRefuse('make'),
    remove: () => orRefuse('remove'),
    write: () => orRefuse('write'),
    children: () => [],
    checkWritable: () => {},
    read: (path) => {
      orRefuse('read');
      return path.endsWith('cpu.stat') ? 'nr_periods 5\nnr_throttled 3\nthrottled_time 2000000\n' : '';
    },
  };
  return { own: { version: 1, folder: '/cg', mount: '/cg' }, folders };
}

let lastPid = 4242;

function holdIn(refuses: ReadonlySet<keyof CgroupFolders>): {
  readonly held: Set<string>;
  readonly outside: Promise<ExternalLoad>;
} {
  const held = new Set<string>();
  const watchdog: HeldProcess['watchdog'] = {
    holdCgroup: ({ folder }) => void held.add(folder),
    releaseCgroup: (folder) => void held.delete(folder),
  };
  const limit = { percent: 50, periodMs: 100, isAbove: false };
  lastPid += 1;
  return { held, outside: holdInQuota(limit, { pid: lastPid, watchdog }, placeThat(refuses)) };
}

test('a cgroup that cannot be removed is reported, and the watchdog keeps tracking it', async (t) => {
  const { held, outside } = holdIn(new Set(['remove']));
  await t.throwsAsync((await outside)[Symbol.asyncDispose](), { code: 'leftBehind', message: /EBUSY/u });
  t.is(held.size, 1);
});

test('when a process cannot be moved into its cgroup, everything else is released', async (t) => {
  for (const call of ['make', 'write'] as const) {
    const { held, outside } = holdIn(new Set([call]));
    await t.throwsAsync(outside, { code: 'startFailed', message: new RegExp(`EBUSY: ${call}`, 'u') });
    t.is(held.size, 0);
  }
});

test('a quota that cannot be set or removed is a failure, and an unreadable one gives no evidence', async (t) => {
  const refuses = new Set<keyof CgroupFolders>();
  const [unset, unlifted, unread] = await Promise.all([1, 2, 3].map(() => holdIn(refuses).outside));
  unlifted?.begin(1);
  unread?.begin(1);
  refuses.add('write');
  t.throws(() => unset?.begin(1), { code: 'startFailed' });
  await t.throwsAsync(async () => await unlifted?.end(), { code: 'leftBehind' });
  refuses.clear();
  refuses.add('read');
  t.like(await unread?.end(), { exerted: false });
});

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
      const holder = fileURLToPath(new URL('../child-programs/holder.js', import.meta.url));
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
