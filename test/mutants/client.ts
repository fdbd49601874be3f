/** Mutants of the client, which the random calls on a simulated cluster must find. */
import type { MutantsByFile } from './mutant.js';

export const client: MutantsByFile = {
  'client/follow-leader.ts': [
    [
      'a membership change or transfer stays with a hung leader',
      'return (nodes.current?.term ?? 0) > term ? replaced : null;',
      'return null;',
    ],
  ],
  'client/leader-calls.ts': [
    [
      'a failed majority makes the client forget its live leader',
      "if (error.code === 'nodeDown') this.#nodes.failures.checkQuorum();",
      '',
    ],
  ],
};
