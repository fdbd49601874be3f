/** A fake system in which n1 always leads, and each member has a busy child process in a session of its own. */
import type { System } from '../../../src/lab/systems/system.js';

const detachedSpinners: System = {
  name: 'detached spinners',
  describe: () => 'no timeouts',
  async start({ ids }, { run }) {
    for (const id of ids) await run(id, 'sh', ['-c', "setsid sh -c 'while :; do :; done' & wait"]);
    return { leads: async (id) => id === 'n1', write: async () => {} };
  },
};

export default detachedSpinners;
