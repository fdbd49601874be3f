/** Mutants of the client, which the tests of backoff or the random calls on a simulated cluster must find. */
import type { MutantsByFile } from './mutant.js';

export const client: MutantsByFile = {
  'runtime/client/backoff.ts': [
    ['a refused call always waits a heartbeat interval', 'firstShare = 1 / 16', 'firstShare = 1'],
    [
      'the delays of a refused call never start again',
      'nowMs - this.#retriedMs > this.#heartbeatMs',
      'this.#delayMs === 0',
    ],
    ['a refused call retries at the same times after each stall', '(this.#stalls - 1) * goldenRatio', '0'],
  ],
  'runtime/client/follow-leader.ts': [
    [
      'a membership change or transfer stays with a hung leader',
      'return (nodes.current?.term ?? 0) > term ? replaced : null;',
      'return null;',
    ],
  ],
  'runtime/client/retry-at-leader.ts': [
    [
      'a failed majority makes the client forget its live leader',
      "if (code === 'nodeDown' && !isBackground) nodes.failures.checkQuorum();",
      '',
    ],
  ],
};
