import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { spin } from '../../../src/lab/contention/burn.js';
import { PressureSampler } from '../../../src/lab/contention/pressure-sampler.js';
import type { ThreadPressure } from '../../../src/lab/contention/pressure.js';
import { parseStealMs } from '../../../src/base/cpu/readings.js';
import { testRequiring } from '../../support/requirements.js';

/** A directory that mimics the kernel's statistics files. */
class FakeSystem {
  readonly #folder: string;

  constructor(t: ExecutionContext) {
    this.#folder = mkdtempSync(join(tmpdir(), 'electorate-sampler-'));
    t.teardown(() => rmSync(this.#folder, { recursive: true }));
    mkdirSync(join(this.#folder, 'task'));
  }

  get files(): ConstructorParameters<typeof PressureSampler>[0] {
    const at = (name: string): string => join(this.#folder, name);
    return {
      tasks: at('task'),
      own: at('own'),
      throttling: [at('cpu.stat.local'), at('cpu.stat'), at('above')],
      stat: at('stat'),
    };
  }

  thread(id: number, ranMs: number, waitedMs: number): void {
    mkdirSync(join(this.#folder, 'task', String(id)), { recursive: true });
    this.#write(`task/${id}/schedstat`, `${ranMs * 1e6} ${waitedMs * 1e6} 1\n`);
  }

  endThread(id: number): void {
    rmSync(join(this.#folder, 'task', String(id)), { recursive: true });
  }

  machine(figures: { throttledMs: number; stealMs: number }): void {
    this.#write('cpu.stat', `nr_periods 1\nnr_throttled 1\nthrottled_usec ${figures.throttledMs * 1e3}\n`);
    this.#write('stat', `cpu  1 2 3 4 5 6 7 ${figures.stealMs / 10} 0 0\n`);
  }

  throttledAbove(ms: number): void {
    this.#write('above', `nr_periods 1\nnr_throttled 1\nthrottled_time ${ms * 1e6}\n`);
  }

  /** Sets how long the sampling thread has waited for a CPU. */
  looked(waitedMs: number): void {
    this.#write('own', `0 ${waitedMs * 1e6} 1\n`);
  }

  #write(path: string, text: string): void {
    writeFileSync(join(this.#folder, path), text);
  }
}

const times = (thread: string, ranMs: number, waitedMs: number): ThreadPressure => ({
  thread,
  ranMs,
  waitedMs,
});

test('each sample covers the time since the previous one, and the final result covers the whole run', (t) => {
  const system = new FakeSystem(t);
  system.thread(1, 100, 10);
  system.thread(2, 50, 5);
  system.machine({ throttledMs: 7, stealMs: 20 });
  const sampler = new PressureSampler(system.files);
  sampler.name('main', 1);
  system.thread(1, 103, 12);
  system.machine({ throttledMs: 9, stealMs: 20 });
  sampler.sample();
  system.thread(1, 104, 62);
  system.thread(2, 150, 45);
  system.machine({ throttledMs: 9.5, stealMs: 50 });
  const seen = sampler.end();
  t.deepEqual(
    seen.samples.rest.map(({ threads, throttledMs }) => ({ threads, throttledMs })),
    [
      { threads: [times('main', 3, 2)], throttledMs: 2 },
      { threads: [times('main', 1, 50)], throttledMs: 0.5 },
    ],
  );
  t.deepEqual(seen.threads, [times('main', 4, 52)]);
  t.deepEqual(
    seen.samples.rest.map(({ othersWaitedMs }) => othersWaitedMs),
    [0, 40],
    'the other thread has no name',
  );
});

/** Windows cannot remove the folder of a thread while the sampler has its file open. */
const withEndedThread = testRequiring('posix');

withEndedThread(
  'a thread that restarts under a new id counts as one thread, without the unsampled time of the old one',
  (t) => {
    const system = new FakeSystem(t);
    system.thread(1, 100, 0);
    const sampler = new PressureSampler(system.files);
    sampler.name('n1', 1);
    system.thread(1, 110, 4);
    sampler.sample();
    system.endThread(1);
    system.thread(2, 5, 1);
    sampler.name('n1', 2);
    sampler.name('n1', 2);
    const { samples, threads } = sampler.end();
    t.deepEqual(samples.rest.at(-1)?.threads, [times('n1', 5, 1)]);
    t.deepEqual(threads, [times('n1', 15, 5)]);
  },
);

withEndedThread('the wait of a writer thread that starts with a restarted node is sampled', (t) => {
  const system = new FakeSystem(t);
  system.thread(1, 100, 0);
  const sampler = new PressureSampler(system.files);
  sampler.name('n1', 1);
  system.endThread(1);
  system.thread(2, 5, 1);
  system.thread(3, 5, 1);
  sampler.name('n1', 2);
  system.thread(2, 5, 90);
  system.thread(3, 5, 31);
  t.like(sampler.end().samples.rest, [{ othersWaitedMs: 30 }]);
});

test('steal time is read in one sample of five, and none of it is lost', (t) => {
  const system = new FakeSystem(t);
  system.thread(1, 0, 0);
  system.machine({ throttledMs: 0, stealMs: 0 });
  const sampler = new PressureSampler(system.files);
  for (let at = 1; at <= 7; at += 1) {
    system.machine({ throttledMs: 0, stealMs: 10 * at });
    sampler.sample();
  }
  const { samples } = sampler.end();
  t.deepEqual(
    samples.rest.map((sample) => sample.stealMs),
    [0, 0, 0, 0, 50, 0, 0, 0],
  );
});

test('the quota of an ancestor cgroup counts too, and throttling reported in several files counts once', (t) => {
  const system = new FakeSystem(t);
  system.machine({ throttledMs: 5, stealMs: 0 });
  system.throttledAbove(100);
  const sampler = new PressureSampler(system.files);
  system.machine({ throttledMs: 6, stealMs: 0 });
  system.throttledAbove(140);
  t.is(sampler.end().samples.rest[0]?.throttledMs, 40);
});

test('a process stall is detected when the sampler was late and no thread ran or waited for a CPU', (t) => {
  const system = new FakeSystem(t);
  system.looked(0);
  system.thread(1, 0, 0);
  const sampler = new PressureSampler(system.files);
  sampler.name('n1', 1);
  spin(30);
  sampler.sample();
  spin(30);
  system.looked(1e6);
  sampler.sample();
  spin(30);
  system.thread(1, 1e6, 0);
  const [stood, waited, ran] = sampler.end().samples.rest;
  t.true((stood?.stillMs ?? 0) >= 30);
  t.deepEqual([waited?.stillMs, ran?.stillMs], [0, 0]);
});

test('if the OS provides no statistics, none are reported', (t) => {
  const system = new FakeSystem(t);
  const sampler = new PressureSampler(system.files);
  sampler.name('main', 1);
  const { samples, threads } = sampler.end();
  t.is(threads, null);
  t.deepEqual(
    samples.rest.map((sample) => [sample.threads.length, sample.throttledMs, sample.stealMs]),
    [[0, null, null]],
  );
});

test('steal time is the eighth figure of the first line, in hundredths of a second', (t) => {
  t.is(parseStealMs('cpu  10 20 30 40 50 60 70 123 0 0\ncpu0 1 2 3 4 5 6 7 8 0 0\n'), 1230);
  t.is(parseStealMs('cpu  10 20 30 40\n'), null);
  t.is(parseStealMs(''), null);
});
