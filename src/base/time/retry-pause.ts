/** Keeps a loop of public calls that settle at once from starving the timers and messages that would end it. */
import { realImmediate } from './real-timers.js';

/** This many calls may settle in one iteration of the event loop before the others wait for the next. */
const freeCalls = 100;

const virtualPauses = new WeakMap<object, () => Promise<void>>();
let calls = 0;
let nextIteration: Promise<void> | undefined;

/** Returns what a call of a method of `owner` must wait for before it settles, if anything. */
export function retryPause(owner: object | undefined): Promise<void> | undefined {
  const pause = owner && virtualPauses.get(owner);
  if (pause) return pause();
  if (calls === 0) nextIteration = realImmediate().then(() => void (calls = 0));
  calls += 1;
  return calls > freeCalls ? nextIteration : undefined;
}

/** Replaces the pause for an object of a simulated cluster, whose run would not repeat after a real one. */
export function setRetryPause(owner: object, pause: (() => Promise<void>) | undefined): void {
  if (pause !== undefined) virtualPauses.set(owner, pause);
}
