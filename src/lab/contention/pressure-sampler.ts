/**
 * Samples the scheduler statistics of the cluster's threads. It runs in its own thread, so that it keeps
 * sampling while the main thread is blocked.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import { sharedNowMs } from '../../base/time/clock.js';
import { PackedList, type Packed } from '../../base/packed-list.js';
import { osThreadId } from '../../base/process/os-thread.js';
import { ownCgroup, throttlingFiles } from '../../base/cpu/cgroup.js';
import { samplesPerSteal, type Pressure, type PressureSample, type ThreadPressure } from './pressure.js';
import {
  parseSchedstat,
  parseStealMs,
  parseThrottledMs,
  Reading,
  type ThreadTimes,
} from '../../base/cpu/readings.js';

/** Messages to the sampler thread. */
export type ToSampler =
  /** Assigns a name to a thread. A restarted node reuses the name of its earlier thread. */
  { readonly type: 'name'; readonly thread: string; readonly threadId: number } | { readonly type: 'end' };

/**
 * The sampler's final message, with all of its measurements. Its first message only signals that it has
 * started.
 */
export interface SamplerReport extends Pick<Pressure, 'durationMs' | 'threads'> {
  readonly samples: Packed<PressureSample>;
}

/** Short enough to show a stall of one or two heartbeats, and long enough to cost almost nothing. */
const sampleMs = 20;
/** The timer delay that is normal on an idle machine. */
const graceMs = 5;

/** The Linux files that the sampler reads. */
interface SamplerFiles {
  /** The folder that has one subfolder per thread id. */
  readonly tasks: string;
  /** The `schedstat` file of the sampler thread. */
  readonly own: string;
  /** The files that report CPU throttling of the process. */
  readonly throttling: readonly string[];
  readonly stat: string;
}

/**
 * Returns the Linux paths for this process. On other systems the files are missing, and the readings are
 * null.
 */
function samplerFiles(): SamplerFiles {
  const cgroup = ownCgroup('cpu');
  return {
    tasks: '/proc/self/task',
    own: '/proc/thread-self/schedstat',
    throttling: cgroup === null ? [] : throttlingFiles(cgroup),
    stat: '/proc/stat',
  };
}

/** The main function of the sampler thread. It samples until it receives `end`. */
export function runSampler(port: MessagePort): void {
  const sampler = new PressureSampler(samplerFiles());
  const timer = setInterval(() => sampler.sample(), sampleMs);
  port.on('message', (message: ToSampler) => {
    if (message.type === 'name') return sampler.name(message.thread, message.threadId);
    clearInterval(timer);
    port.postMessage(sampler.end());
    port.close();
  });
  port.postMessage('watching');
}

/** The state of one named thread. */
interface Watched {
  readonly threadId: number;
  readonly reading: Reading;
  /** The run-queue waits of the other threads of the node's process, if it has its own. */
  readonly siblings: readonly Counter[];
  last: ThreadTimes;
  /** The thread's CPU time, including that of earlier threads with the same name. */
  ranMs: number;
  waitedMs: number;
}

const none: ThreadTimes = { ranMs: 0, waitedMs: 0 };

/** Collects samples. It has no timer: its owner calls `sample` periodically, and `end` once. */
export class PressureSampler {
  readonly #files: SamplerFiles;
  readonly #startedMs = sharedNowMs();
  readonly #watched = new Map<string, Watched>();
  /** The times of all threads when the sampler started. */
  readonly #before: ReadonlyMap<number, ThreadTimes> | null;
  /** The run-queue wait of each unnamed thread that existed at the start, or when a thread was last named. */
  readonly #others = new Map<number, Counter>();
  readonly #samples = new PackedList<PressureSample>();
  readonly #own: Counter;
  readonly #throttling: readonly Counter[];
  readonly #steal: Counter;
  #sampledMs = this.#startedMs;

  constructor(files: SamplerFiles) {
    this.#files = files;
    this.#before = readTasks(files.tasks);
    this.#watchOthers(this.#before);
    this.#own = new Counter(files.own, parseAwakeMs);
    this.#throttling = files.throttling.map((path) => new Counter(path, parseThrottledMs));
    this.#steal = new Counter(files.stat, parseStealMs);
  }

  /**
   * Starts tracking a thread. Its times count from the start of the sampler, or from its own start if that is
   * later. The times of a thread in another process count from this call.
   */
  name(thread: string, threadId: number): void {
    const earlier = this.#watched.get(thread);
    if (earlier?.threadId === threadId) return;
    earlier?.reading[Symbol.dispose]();
    for (const counter of earlier?.siblings ?? []) counter[Symbol.dispose]();
    this.#others.get(threadId)?.[Symbol.dispose]();
    this.#others.delete(threadId);
    const { ranMs, waitedMs } = earlier ?? none;
    const isOwn = existsSync(join(this.#files.tasks, String(threadId)));
    // `/proc/TID/task` lists all threads of that thread's process.
    const tasks = isOwn ? this.#files.tasks : join(this.#files.tasks, '../..', String(threadId), 'task');
    const foreign = isOwn ? null : readTasks(tasks);
    this.#watched.set(thread, {
      threadId,
      reading: new Reading(join(tasks, String(threadId), 'schedstat')),
      siblings: [...(foreign?.keys() ?? [])]
        .filter((id) => id !== threadId)
        .map((id) => new Counter(join(tasks, String(id), 'schedstat'), parseWaitedMs)),
      last: (foreign ?? this.#before)?.get(threadId) ?? none,
      ranMs,
      waitedMs,
    });
    // A restarted node has also started a new thread that writes its log.
    if (isOwn && this.#before?.has(threadId) === false) this.#watchOthers(readTasks(this.#files.tasks));
  }

  sample(): void {
    const threads: ThreadPressure[] = [];
    for (const [thread, watched] of this.#watched) {
      const times = parseSchedstat(watched.reading.read() ?? '');
      if (times === null) continue;
      const ranMs = increaseMs(watched.last.ranMs, times.ranMs);
      const waitedMs = increaseMs(watched.last.waitedMs, times.waitedMs);
      watched.last = times;
      watched.ranMs += ranMs;
      watched.waitedMs += waitedMs;
      threads.push({ thread, ranMs, waitedMs });
    }
    const isStealDue = this.#samples.length % samplesPerSteal === samplesPerSteal - 1;
    const atMs = sharedNowMs();
    // Time in which no thread ran or waited for a CPU counts as a pause. Without `schedstat`, CPU starvation
    // looks the same.
    const awakeMs = threads.map(({ ranMs, waitedMs }) => ranMs + waitedMs);
    const stillMs = atMs - this.#sampledMs - Math.max(this.#own.step() ?? 0, ...awakeMs);
    this.#sampledMs = atMs;
    // Use the maximum, because the same throttling may be reported in several files.
    const throttledMs = this.#throttling.flatMap((counter) => counter.step() ?? []);
    this.#samples.push({
      atMs,
      threads,
      othersWaitedMs: Math.max(0, ...this.#unnamed().map((counter) => counter.step() ?? 0)),
      throttledMs: throttledMs.length === 0 ? null : Math.max(...throttledMs),
      stillMs: stillMs > sampleMs + graceMs ? stillMs : 0,
      stealMs: isStealDue ? this.#steal.step() : this.#steal.isThere ? 0 : null,
    });
  }

  /** Takes a last sample, and closes all files. */
  end(): SamplerReport {
    this.sample();
    const durationMs = sharedNowMs() - this.#startedMs;
    const readings = [...this.#watched.values()].map(({ reading }) => reading);
    const counters = [this.#own, ...this.#throttling, this.#steal, ...this.#unnamed()];
    for (const each of [...counters, ...readings]) each[Symbol.dispose]();
    return {
      durationMs,
      threads:
        this.#before === null
          ? null
          : [...this.#watched].map(([thread, { ranMs, waitedMs }]) => ({ thread, ranMs, waitedMs })),
      samples: this.#samples.packed,
    };
  }

  #unnamed(): Counter[] {
    return [...this.#others.values(), ...[...this.#watched.values()].flatMap(({ siblings }) => siblings)];
  }

  /** Adds the unnamed ones of these threads, and forgets the unnamed threads that have exited. */
  #watchOthers(tasks: ReadonlyMap<number, ThreadTimes> | null): void {
    for (const [id, counter] of this.#others) {
      if (tasks?.has(id) === true) continue;
      counter[Symbol.dispose]();
      this.#others.delete(id);
    }
    const named = [...this.#watched.values()].map(({ threadId }) => threadId);
    const known = new Set([osThreadId(), ...named, ...this.#others.keys()]);
    for (const id of tasks?.keys() ?? []) {
      if (!known.has(id))
        this.#others.set(id, new Counter(join(this.#files.tasks, String(id), 'schedstat'), parseWaitedMs));
    }
  }
}

/** Reads a monotonic counter from a file, and reports its increments. */
class Counter implements Disposable {
  readonly #reading: Reading;
  readonly #parse: (text: string) => number | null;
  #last: number | null;

  constructor(path: string, parse: (text: string) => number | null) {
    this.#reading = new Reading(path);
    this.#parse = parse;
    this.#last = this.#read();
  }

  get isThere(): boolean {
    return this.#last !== null;
  }

  /** Returns the increase since the previous read, or null if it is unavailable. */
  step(): number | null {
    const before = this.#last;
    this.#last = this.#read();
    return before === null || this.#last === null ? null : increaseMs(before, this.#last);
  }

  [Symbol.dispose](): void {
    this.#reading[Symbol.dispose]();
  }

  #read(): number | null {
    const text = this.#reading.read();
    return text === null ? null : this.#parse(text);
  }
}

/** The kernel counts whole nanoseconds. Further digits are rounding errors, which would not compress. */
function increaseMs(beforeMs: number, afterMs: number): number {
  return Math.round(1e6 * (afterMs - beforeMs)) / 1e6;
}

function parseWaitedMs(schedstat: string): number | null {
  return parseSchedstat(schedstat)?.waitedMs ?? null;
}

function parseAwakeMs(schedstat: string): number | null {
  const times = parseSchedstat(schedstat);
  return times && times.ranMs + times.waitedMs;
}

/**
 * Returns the cumulative times of every thread of the process, or null if the system does not report them.
 */
function readTasks(folder: string): ReadonlyMap<number, ThreadTimes> | null {
  try {
    const tasks = new Map<number, ThreadTimes>();
    for (const id of readdirSync(folder)) {
      const times = readTask(join(folder, id, 'schedstat'));
      if (times !== null) tasks.set(Number(id), times);
    }
    return tasks.size === 0 ? null : tasks;
  } catch {
    return null;
  }
}

/** Returns null if the file is unreadable, as for a thread that has just exited. */
function readTask(path: string): ThreadTimes | null {
  try {
    return parseSchedstat(readFileSync(path, 'latin1'));
  } catch {
    return null;
  }
}
