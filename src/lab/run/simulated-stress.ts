/** Records the run without a fault as the one run of a simulated stress test. */
import { counted } from '../../base/text/format.js';
import { timedOut } from '../analysis/no-leader.js';
import type { Cell } from '../model/cell.js';
import type { RunLoad } from '../result/run.js';
import { electionLimitMs } from '../watch/waiting.js';
import type { Task } from './cell-log.js';
import { simulateLongRun } from './simulated-stability.js';
import { TroubleWatch } from './trouble-watch.js';

/** @throws {ElectorateError} `trialTimedOut` if no leader is elected. Also throws the signal's reason. */
export async function simulateStressRun(cell: Cell, task: Task, durationMs: number): Promise<void> {
  let violations = 0;
  const measured = await simulateLongRun(cell, {
    durationMs,
    seed: task.seed,
    watch: new TroubleWatch((trouble) => {
      if (trouble.class === 'unsafe') violations += trouble.count;
      task.recordTrouble(trouble);
    }),
    signal: task.signal,
    onProgress: (share) => task.advancedStability?.(share),
  });
  if (measured === undefined)
    throw timedOut(
      cell,
      `The simulated cluster elected no leader within ${electionLimitMs(cell.cluster)} ms`,
    );
  const { stability, ...figures } = measured;
  const { loads = [] } = stability;
  task.deferStability?.(() => stability);
  task.recordRun({
    run: task.run,
    missing: null,
    durationMs: stability.durationMs,
    exerted: loads.every(({ exerted }) => exerted),
    evidence: loads.map(evidenceOf).join('; ') || 'none',
    loads,
    relievedMs: stability.durationMs,
    withoutLeaderMs: Number.NaN,
    violations,
    ...figures,
    timeouts: [],
    stallsMs: [],
    longestStall: null,
  });
  task.signal.throwIfAborted();
  task.advancedStability?.(1);
}

function evidenceOf({ text, exerted, pauseCounts }: RunLoad): string {
  const pauses = pauseCounts?.all ?? 0;
  return `${text} had ${counted(pauses, 'pause')}${exerted || pauses === 0 ? '' : ', which delayed no write'}`;
}
