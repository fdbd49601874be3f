/** The `realtime` contention, whose processes keep their own schedule, because no other thread runs during a pause. */
import { sharedNowMs } from '../../base/time/clock.js';
import { keptPauses, type DutyCycle } from '../../cluster/pause-schedule.js';
import { prepareNeighbours } from './burners.js';
import type { BusyLoad } from './cpu-use.js';

/** Starts `count` real-time processes, which spin at the beginning of each period. */
export async function burnInRealTime(count: number, { forMs, everyMs }: DutyCycle): Promise<BusyLoad> {
  const load = await prepareNeighbours(count, { type: 'burn', forMs, restMs: everyMs - forMs }, 'realtime');
  const originMs = sharedNowMs();
  let endedMs = Infinity;
  load.begin();
  return {
    ...load,
    pauses: async () => {
      const nowMs = sharedNowMs();
      const last = Math.floor((Math.min(nowMs, endedMs) - originMs) / everyMs);
      return Array.from({ length: Math.min(keptPauses, last + 1) }, (_, back) => {
        const dueMs = (last - back) * everyMs;
        const fromMs = originMs + dueMs;
        const untilMs = originMs + dueMs + forMs;
        return { target: null, turn: 0, dueMs, fromMs, untilMs, isOver: untilMs <= nowMs };
      });
    },
    end: () => {
      endedMs = sharedNowMs();
      return load.end();
    },
  };
}
