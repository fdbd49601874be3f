/**
 * An event loop for code that talks over real ports on the test's thread. Its turns are real, so that messages arrive.
 * Its time passes only when the test says so, so that a stall of the machine changes nothing.
 */
import { setImmediate } from 'node:timers/promises';
import { nodeEventLoop } from '../../../src/base/time/clock.js';
import type { Cancel } from '../../../src/base/time/event-loop.js';
import { callerPlatform, type Platform } from '../../../src/base/platform.js';
import { FakeLoop } from './fake-loop.js';

/** Each reading of the clock takes this long, so that readings are ordered and a busy wait ends. */
const readingMs = 0.001;
/** No test waits longer than this in virtual time. */
const limitMs = 10_000;

export class SteppedLoop extends FakeLoop {
  /** The caller's platform, with this clock and these timers. */
  readonly platform: Platform = {
    ...callerPlatform,
    nowMs: () => this.nowMs(),
    after: (delayMs, run) => this.after(delayMs, run),
  };

  #readings = 0;

  override nowMs(): number {
    this.#readings += 1;
    return super.nowMs() + this.#readings * readingMs;
  }

  override soon(run: () => void): Cancel {
    return nodeEventLoop.soon(run);
  }

  /** Lets a millisecond pass in each turn, until the promise settles. */
  async runUntil<T>(promise: Promise<T>): Promise<T> {
    const settled = promise.then(
      () => true,
      () => true,
    );
    for (let passedMs = 0; !(await Promise.race([settled, setImmediate(false)])); passedMs += 1) {
      if (passedMs === limitMs) throw new Error(`Still waiting after ${limitMs} ms of virtual time`);
      this.advance(1);
    }
    return await promise;
  }
}
