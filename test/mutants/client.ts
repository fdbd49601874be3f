/** Mutants of the client, which the tests of batching or the random calls on a simulated cluster must find. */
import type { MutantsByFile } from './mutant.js';

export const client: MutantsByFile = {
  'runtime/client/batch-pace.ts': [
    ['the timer of a held batch is never brought forward', ' && stream.timer.dueMs < dueMs + 1', ''],
    ['a late reply postpones a held batch', 'stream.timer.dueMs < dueMs + 1', 'stream.timer.dueMs === dueMs'],
    [
      'a held batch does not wait for the callers of a late reply',
      'const returnMs = 5;',
      'const returnMs = 0;',
    ],
  ],
  'runtime/client/backoff.ts': [
    ['a refused call always waits a heartbeat interval', 'firstShare = 1 / 16', 'firstShare = 1'],
    [
      'the delays of a refused call never start again',
      'nowMs - this.#retriedMs > this.#heartbeatMs',
      'this.#delayMs === 0',
    ],
    ['a refused call retries at the same times after each stall', '(this.#stalls - 1) * goldenRatio', '0'],
  ],
  'runtime/client/requests.ts': [
    ["a reply does not shorten the wait of a caller's held batch", 'this.#pace?.settled(id);', ''],
  ],
  'runtime/client/follow-leader.ts': [
    [
      'a membership change or transfer stays with a hung leader',
      'return (nodes.current?.term ?? 0) > term ? replaced : null;',
      'return null;',
    ],
  ],
  'runtime/client/leader-calls.ts': [
    [
      'a failed majority makes the client forget its live leader',
      "if (error.code === 'nodeDown') this.#nodes.failures.checkQuorum();",
      '',
    ],
  ],
};
