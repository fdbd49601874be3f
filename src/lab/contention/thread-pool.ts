/** Fills the thread pool of Node.js with password hashes, as a service does under a burst of logins. */
import { pbkdf2 } from 'node:crypto';
import { promisify } from 'node:util';
import { counted, inMs } from '../../base/text/format.js';
import type { Evidence } from '../result/figures/loads.js';
import { passed, type RunningLoad } from './running-load.js';

/** The PBKDF2 iterations of one hash, which take some tens of milliseconds. */
const hashIterations = 200_000;
/** The pause between two probes of the pool's queue, in ms. */
const probeGapMs = 20;
/** The pool counts as full if the median probe waits this many ms. A free pool takes well under one. */
const minWaitMs = 10;

export interface PoolLoad extends RunningLoad {
  /** Reports how long other jobs waited for the pool. Call it after `end`. */
  evidence(): Evidence;
}

/** Keeps `count` hashes queued or running. `end` waits for them, because a queued hash cannot be cancelled. */
export function fillThreadPool(count: number): PoolLoad {
  const ended = new AbortController();
  const { signal } = ended;
  const waitsMs: number[] = [];
  let hashes = 0;
  const keepHashing = async (): Promise<void> => {
    for (; !signal.aborted; hashes += 1) await hash(hashIterations);
  };
  const keepProbing = async (): Promise<void> => {
    do {
      const fromMs = performance.now();
      await hash(1);
      waitsMs.push(performance.now() - fromMs);
    } while (await passed(probeGapMs, signal));
  };
  const done = Promise.all([...Array.from({ length: count }, keepHashing), keepProbing()]);
  // `end` reports a failure.
  done.catch(() => {});
  return {
    async end() {
      ended.abort();
      await done;
    },
    evidence() {
      const sorted = waitsMs.toSorted((a, b) => a - b);
      const median = sorted[Math.floor(sorted.length / 2)] ?? 0;
      const longest = sorted.at(-1) ?? 0;
      return {
        exerted: median >= minWaitMs,
        evidence: `the thread pool computed ${counted(hashes, 'hash')}, and other jobs waited for it: p50 ${inMs(median)}, max ${inMs(longest)}`,
      };
    },
  };
}

async function hash(iterations: number): Promise<void> {
  await promisify(pbkdf2)('password', 'salt', iterations, 32, 'sha256');
}
