/** The part of an event loop that nodes and leader leases depend on. */

/** Cancels a scheduled callback. Does nothing if the callback has already run. */
export type Cancel = () => void;

/** A clock with timers. Tests and simulations implement it in virtual time. */
export interface EventLoop {
  nowMs(): number;
  /**
   * Calls `run` once after about `delayMs`: up to a millisecond early or late, and much later after a stall.
   */
  after(delayMs: number, run: () => void): Cancel;
  /** Calls `run` exactly at `dueMs`. Only a virtual clock can do that without polling. */
  at?(dueMs: number, run: () => void): Cancel;
  /** How much later still `after` may call back, because the system's timers are coarse. Absent means 0. */
  slackMs?(): number;
  /** Calls `run` once after pending I/O, like `setImmediate`. */
  soon(run: () => void): Cancel;
}
