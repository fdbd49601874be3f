/** The main code of a noisy-neighbour process, which competes with a cluster for CPU or disk. */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, fsyncSync, openSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { processCpuMs, spin } from './burn.js';
import { minRestShare } from '../../base/limits.js';
import { sharedNowMs } from '../../base/time/clock.js';

/** The action that the process repeats. */
export type NeighbourLoad =
  /** Spins for `forMs`, then sleeps for `restMs`. */
  | { readonly type: 'burn'; readonly forMs: number; readonly restMs: number }
  /** Writes one megabyte to a temporary file in `folder` and calls fsync. */
  | { readonly type: 'flush'; readonly folder: string }
  /** Spawns a process that exits at once. */
  | { readonly type: 'spawn' };

/** The CPU time that one character of a busy process's output stands for. */
export const cpuTickMs = 10;

const chunk = Buffer.alloc(1_000_000, 'x');

/**
 * The main function. It prints `ready`, starts on the first input, which is the time on the shared clock at which
 * its schedule begins, and prints one character per flush or {@link cpuTickMs}.
 * It exits when stdin closes, so it never outlives its parent.
 */
export function disturb(load: NeighbourLoad): void {
  const act = actOf(load);
  // Each report wakes the parent, so there is none where the kernel has better evidence.
  const report = load.type === 'flush' || existsSync('/proc/self/schedstat') ? null : cpuReporter();
  let originMs = 0;
  const turn = (): void => {
    act();
    report?.();
    if (load.type !== 'burn' || load.restMs === 0) return void setImmediate(turn);
    // The processes of one load share a schedule. If one started late or drifted, it would leave its CPU free.
    const periodMs = load.forMs + load.restMs;
    const elapsedMs = sharedNowMs() - originMs;
    const dueMs = (Math.round((elapsedMs - load.forMs) / periodMs) + 1) * periodMs;
    setTimeout(turn, Math.max(minRestShare * load.restMs, dueMs - elapsedMs));
  };
  const begin = (input: Buffer): void => {
    originMs = Number(input.toString());
    turn();
  };
  process.stdin.once('data', begin).on('end', end).on('close', end).on('error', end);
  process.stdout.on('error', end).write('ready\n');
}

function cpuReporter(): () => void {
  let reportedMs = processCpuMs();
  return () => {
    const ticks = Math.floor((processCpuMs() - reportedMs) / cpuTickMs);
    reportedMs += ticks * cpuTickMs;
    if (ticks > 0) process.stdout.write('.'.repeat(ticks));
  };
}

function actOf(load: NeighbourLoad): () => void {
  switch (load.type) {
    case 'burn':
      return () => spin(load.forMs);
    case 'spawn':
      return () => void spawnSync('true');
    case 'flush': {
      const path = join(load.folder, `electorate-flush-${randomUUID()}`);
      const file = openSync(path, 'wx');
      // Unlink the open file now, so that nothing is left behind however the process ends.
      unlinkSync(path);
      return () => {
        writeSync(file, chunk, 0, chunk.length, 0);
        fsyncSync(file);
        process.stdout.write('.');
      };
    }
  }
}

function end(): never {
  process.exit(0);
}
