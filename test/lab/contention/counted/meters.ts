/** Measures real loads without their own evidence: from `/proc`, from events, and from the clock of a bystander. */
import { createHook } from 'node:async_hooks';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { createInterface } from 'node:readline';
import { timesOfThread, treeOf } from '../../../../src/base/process/process-tree.js';
import { sharedNowMs } from '../../../../src/base/time/clock.js';
import type { Cluster } from '../../../../src/cluster/cluster.js';
import type { ExternalLoads } from '../../../../src/lab/contention/containers/external-loads.js';
import { isThere, stateOf } from '../process-state.js';
import type { Pause } from './pauses.js';

/** A cluster whose load has not yet begun. */
export interface Scene {
  readonly cluster: Cluster;
  readonly loads: ExternalLoads;
  readonly teardown: (step: () => void) => void;
}

/** Returns a list that grows with each pause. */
export type PauseMeter = (scene: Scene) => Pause[] | Promise<Pause[]>;
/** Returns a function that reads the current level of a steady load, or its total so far. */
export type LevelMeter = (scene: Scene) => () => number | Promise<number>;

/** A gap in a clock that is shorter than this comes from the machine. */
const minGapMs = 60;

/** Samples the descendants of this process. A pause lasts for as long as `findPaused` keeps returning its name. */
function samplePauses(teardown: Scene['teardown'], findPaused: (pids: number[]) => string[]): Pause[] {
  const pauses = [] as Pause[];
  const open = new Map<string, Pause>();
  let pids = [] as number[];
  let ticks = 0;
  const timer = setInterval(() => {
    if (ticks++ % 10 === 0) pids = treeOf(process.pid);
    const paused = findPaused(pids);
    const nowMs = sharedNowMs();
    for (const node of open.keys()) if (!paused.includes(node)) open.delete(node);
    for (const node of paused) {
      const pause = open.get(node) ?? { node, fromMs: nowMs, untilMs: nowMs };
      if (!open.has(node)) pauses.push(pause);
      open.set(node, pause);
      pause.untilMs = nowMs;
    }
  }, 4);
  teardown(() => clearInterval(timer));
  return pauses;
}

/** The times for which descendants of this process are stopped. */
export function stoppedProcesses({ teardown }: Pick<Scene, 'teardown'>): Pause[] {
  return samplePauses(teardown, (pids) => pids.filter((pid) => stateOf(pid) === 'T').map(String));
}

/** The times for which every CPU has a runnable real-time process, seen from a higher priority. */
export const occupiedCpus: PauseMeter = ({ teardown }) => {
  execFileSync('chrt', ['--reset-on-fork', '--fifo', '--pid', '2', `${process.pid}`]);
  teardown(() => execFileSync('chrt', ['--other', '--pid', '0', `${process.pid}`]));
  const state = 0;
  const cpu = 36;
  const realtimePriority = 37;
  return samplePauses(teardown, (pids) => {
    const busy = pids.map(statOf).filter((stat) => stat[state] === 'R' && stat[realtimePriority] === '1');
    return new Set(busy.map((stat) => stat[cpu])).size === availableParallelism() ? [''] : [];
  });
};

/** The gaps in the clock of a busy process, which gets the loads on a whole process in place of this one. */
export const bystanderGaps: PauseMeter = async ({ loads, teardown }) => {
  const program = `const now = () => Number(process.hrtime.bigint()) / 1e6;
    fs.writeSync(1, '0\\n');
    for (let last = now(), end = last + 60_000; last < end; ) {
      const next = now();
      if (next - last > ${minGapMs}) fs.writeSync(1, next - last + '\\n');
      last = next;
    }`;
  const child = spawn(process.execPath, ['-e', program]);
  teardown(() => child.kill('SIGKILL'));
  const lines = createInterface(child.stdout);
  await once(lines, 'line');
  await loads.hold(Number(child.pid));
  const pauses: Pause[] = [];
  lines.on('line', (ms) =>
    pauses.push({ node: '', fromMs: sharedNowMs() - Number(ms), untilMs: sharedNowMs() }),
  );
  return pauses;
};

/** The gaps in the timers of this thread. */
export const ownGaps: PauseMeter = ({ teardown }) => {
  const pauses: Pause[] = [];
  let fromMs = sharedNowMs();
  const timer = setInterval(() => {
    const untilMs = sharedNowMs();
    if (untilMs - fromMs > minGapMs) pauses.push({ node: '', fromMs, untilMs });
    fromMs = untilMs;
  }, 2);
  teardown(() => clearInterval(timer));
  return pauses;
};

/** Sums a figure over the first processes of the load. A replacement does not count, because its start is a gap. */
function ofNeighbours(figure: (pid: number) => number | boolean): LevelMeter {
  return () => {
    let pids: number[] | undefined;
    return () => {
      pids ??= treeOf(process.pid).filter(
        (pid) => read(`/proc/${pid}/cmdline`).includes('neighbour') && statOf(pid)[1] === `${process.pid}`,
      );
      return pids.reduce((sum, pid) => sum + Number(figure(pid)), 0);
    };
  };
}

export const busyProcesses: LevelMeter = ofNeighbours((pid) => stateOf(pid) === 'R');
export const liveProcesses: LevelMeter = ofNeighbours(isThere);
export const burnedMs: LevelMeter = ofNeighbours((pid) => timesOfThread(pid)?.ranMs ?? 0);

export const busyThreads: LevelMeter = () => {
  const before = new Set(readdirSync('/proc/self/task'));
  let added: string[] | undefined;
  return () => {
    added ??= readdirSync('/proc/self/task').filter((id) => !before.has(id));
    return added.filter((id) => stateOf(Number(id)) === 'R').length;
  };
};

export const queuedHashes: LevelMeter = ({ teardown }) => {
  const queued = new Set<number>();
  const hook = createHook({
    init: (id, type) => void (type === 'PBKDF2REQUEST' && queued.add(id)),
    before: (id) => void queued.delete(id),
  }).enable();
  teardown(() => hook.disable());
  return () => queued.size;
};

/** The nodes whose thread has the lowest priority, or had it when the node last ran. */
export const starvedNodes: LevelMeter = ({ cluster }) => {
  const niceness = new Map<string, string>();
  return async () => {
    for (const { id, threadId, lifecycle } of (await cluster.status()).nodes) {
      const nice = statOf(Number(threadId))[16];
      if (lifecycle === 'up' && nice !== undefined) niceness.set(id, nice);
    }
    return [...niceness.values()].filter((nice) => nice === '19').length;
  };
};

/** The nodes that have a slow disk or a load on their thread. */
export const loadedNodes: LevelMeter = ({ cluster }) => {
  const loaded = new Set<string | null>();
  cluster.subscribe(({ type, node }) => {
    if (type === 'burdened' || type === 'diskSlowed') loaded.add(node);
    else if (type === 'faultHealed') loaded.delete(node);
  });
  return () => loaded.size;
};

export const messages: LevelMeter =
  ({ cluster }) =>
  async () => {
    const { router } = await cluster.status();
    return router.direct + router.routed;
  };

/** Returns the fields of `/proc/ID/stat`, from the state on. */
function statOf(id: number): string[] {
  return read(`/proc/${id}/stat`).split(') ')[1]?.split(' ') ?? [];
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
