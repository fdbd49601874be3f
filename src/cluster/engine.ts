/** What runs a cluster: real threads, or the simulation in `virtual/`. */
import type { Cancel } from '../base/event-loop.js';
import { callerPlatform, type Platform } from '../base/platform.js';

export interface Engine {
  /** The platform of the caller's thread. */
  readonly platform: Platform;
  /** The time limit of a call that has no `timeoutMs`, on the platform's clock. */
  readonly timeoutMs: number;
  /** The end of each diagnosis. It is empty, or starts with a line break. */
  readonly origin: string;
  /** Returns `call`, and keeps the cluster's clock running until it settles. */
  during<T>(call: Promise<T>): Promise<T>;
  /**
   * Runs a virtual clock at `speed` times real time, whether or not a call is pending, until the returned function is
   * called once.
   */
  pace?(speed: number): Cancel;
}

export const threadsEngine: Engine = {
  platform: callerPlatform,
  timeoutMs: Infinity,
  origin: '',
  during: (call) => call,
};
