/**
 * Stops the shared clock for a whole process, so no quick test may import this module. Import it before anything of
 * `src`, which saves `process.hrtime` when it loads.
 */

/** The reading of the shared clock, in whole ms. Only the test changes it. */
export const stoppedClock = { nowMs: 1_000_000 };

function hrtime([seconds, nanoseconds]: [number, number] = [0, 0]): [number, number] {
  const ms = stoppedClock.nowMs - seconds * 1e3 - nanoseconds / 1e6;
  return [Math.floor(ms / 1e3), (ms % 1e3) * 1e6];
}

process.hrtime = Object.assign(hrtime, { bigint: () => BigInt(stoppedClock.nowMs) * 1_000_000n });
