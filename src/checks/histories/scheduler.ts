/** Schedules callbacks in virtual time, interleaved with the events of a simulated world. */
import { EventQueue, type Scheduled } from '../../base/time/event-queue.js';
import type { World } from '../../lab/core-simulator/world.js';

interface ScheduledCall extends Scheduled {
  readonly callback: () => void;
}

/** A function that advances a world's virtual time, such as `World.run`. */
export type Run = World['run'];

export class Scheduler {
  readonly #world: World;
  readonly #runWorld: Run;
  readonly #calls = new EventQueue<ScheduledCall>();

  constructor(world: World, runWorld: Run = (forMs, until) => world.run(forMs, until)) {
    this.#world = world;
    this.#runWorld = runWorld;
  }

  /** Calls `callback` at the given virtual time. */
  at(atMs: number, callback: () => void): void {
    this.#calls.push({ atNs: Math.round(atMs * 1e6), order: 0, callback });
  }

  /**
   * Runs the world and each scheduled callback when it is due, including callbacks that are scheduled during
   * the run.
   */
  readonly run: Run = (forMs, until) => {
    const world = this.#world;
    const endNs = world.nowNs + Math.round(forMs * 1e6);
    for (;;) {
      const nextNs = Math.min(this.#calls.nextNs, endNs);
      let isOver = false;
      const isEarlier = (): boolean => {
        isOver = until?.() === true;
        return isOver || this.#calls.nextNs < nextNs;
      };
      if (nextNs > world.nowNs) this.#runWorld((nextNs - world.nowNs) / 1e6, isEarlier);
      if (isOver) return true;
      while (this.#calls.nextNs <= world.nowNs) {
        this.#calls.pop()?.callback();
        if (until?.() === true) return true;
      }
      if (world.nowNs >= endNs) return false;
    }
  };
}
