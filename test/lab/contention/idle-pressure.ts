import type { Pressure } from '../../../src/lab/contention/pressure.js';

/** The measurements of a node that hardly ran, and hardly waited. */
export const idlePressure: Pressure = {
  durationMs: 1000,
  threads: [{ thread: 'n1', ranMs: 2, waitedMs: 1 }],
  burdened: [],
  mailbox: { fullest: 0, dropped: 0 },
  writesMs: { count: 0, p50: 0, max: 0 },
};
