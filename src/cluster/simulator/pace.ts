/** Ties virtual time to real time, for a cluster that a person watches. */
import type { Cancel } from '../../base/time/event-loop.js';
import type { Owner, Scheduler } from './scheduler.js';

/** The real time between two advances of virtual time, in ms. */
const stepMs = 10;
/** The most real time that one advance makes up for, so that virtual time does not race after a pause of the process. */
const maxStepMs = 100;

/** Advances virtual time at `speed` times real time, and keeps the process alive, until it is cancelled. */
export function pace(scheduler: Scheduler, owner: Owner, speed: number): Cancel {
  // Most advances have few tasks, and each unused turn costs CPU time.
  scheduler.tasksPerIteration = 2;
  let lastMs = performance.now();
  let cancel: Cancel;
  const rest = (): void => {
    const timer = setTimeout(advance, stepMs);
    cancel = () => clearTimeout(timer);
  };
  const advance = (): void => {
    const nowMs = performance.now();
    const untilMs = scheduler.nowMs + speed * Math.min(maxStepMs, nowMs - lastMs);
    lastMs = nowMs;
    const release = scheduler.hold();
    const unschedule = scheduler.schedule(owner, untilMs, () => {
      release();
      rest();
    });
    cancel = () => {
      release();
      unschedule();
    };
  };
  rest();
  return () => cancel();
}
