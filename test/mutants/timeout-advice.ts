/** Mutants of the timeout that a report names under pauses of the leader, and of what a file of pauses shows. */
import type { MutantsByFile } from './mutant.js';

export const timeoutAdvice: MutantsByFile = {
  'lab/result/figures/margin.ts': [
    [
      'the worst moment of a file lacks its heartbeat interval',
      '(pauseMs + cluster.heartbeatMs)',
      '(pauseMs + 0 * cluster.heartbeatMs)',
    ],
    ['combined loads get an exact timeout', 'others.length === 0', 'others.length >= 0'],
  ],
  'lab/result/cases/timeout-margin.ts': [
    ['the named timeout has no room for a busy machine', ')) + busyMachineMs', '))'],
    ['the named timeout ignores the links', 'silentMs + roundTripMs', 'silentMs + 0 * roundTripMs'],
    ['the named timeout ignores loss', 'gapMs + lostHeartbeats *', 'gapMs + 0 * lostHeartbeats *'],
    ['a disk stall counts as a pause', 'writeMs - coveredWriteMs', 'writeMs - 0 * coveredWriteMs'],
  ],
  'lab/verdict/case-verdict.ts': [
    [
      'the seed decides the margin under a file',
      ', worstGapShare(measured))',
      ', 0 * worstGapShare(measured))',
    ],
  ],
  'lab/verdict/timeout-to-use.ts': [
    [
      'a timeout that has failed is named',
      'own.timeoutMs > testedMs(judged)',
      'own.timeoutMs > -testedMs(judged)',
    ],
  ],
  'lab/sweep/fastest-stable.ts': [
    ['a setting is as fast as under its best load', 'p50Of(b) - p50Of(a)', 'p50Of(a) - p50Of(b)'],
  ],
  'report/stress/confirmation.ts': [
    [
      'the confirming command rests for its shortest timeout',
      'Math.max(...cells.map(({ cell }) => restTimeouts',
      'Math.min(...cells.map(({ cell }) => restTimeouts',
    ],
    [
      'the command for a file hides its gaps behind writes',
      "=== 'disk')) return null;",
      "=== 'disk')) return cell.clients;",
    ],
  ],
  'report/false-election-rate.ts': [
    ['a repeated file bounds a rate', 'if (replaysFile(measured.cell)) return null;', ''],
  ],
};
