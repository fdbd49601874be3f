/** Mutants of the reading of a JVM's log as a file of pauses. */
import type { MutantsByFile } from './mutant.js';

export const gcLogs: MutantsByFile = {
  'lab/pause-file/stop-timeline.ts': [
    ['a stop of a GC log begins at the time of its line', 'add(endMs - lengthMs', 'add(endMs'],
    ['the runs in a GC log are overlaid', ' || hasRestarted', ''],
    ['each step back in a GC log is a restart', 'maxStepBackMs = 1000', 'maxStepBackMs = 0'],
    ['one safepoint in a GC log covers every collection', 'Collection = true', 'Collection = false'],
  ],
  'lab/pause-file/damaged-lines.ts': [
    ['a cut line in the middle of a GC log is skipped', 'ms > this.#previousMs - maxJitterMs', 'false'],
  ],
  'lab/pause-file/line-order.ts': [
    ['a GC log may have its newest line first', 'this.#balance >= 0 && this.#maxStepsBackInRow < 3', 'true'],
    ['each restart in a GC log is another JVM', ' && value > this.#lowest + this.#restartRange', ''],
  ],
  'lab/pause-file/jvm-line.ts': [
    [
      'the allocation stalls of a GC log are dropped',
      '(?:Allocation|Relocation) Stall \\(.*',
      'Relocation Stall \\(.*',
    ],
  ],
  'base/files/text-lines.ts': [
    ['a line of a GC log is lost between two pieces', '(unfinished + piece)', 'piece'],
  ],
  'lab/pause-file/read.ts': [
    ['a table that quotes a GC log is read as that log', '>= log.lineCount', '> log.lineCount'],
  ],
};
