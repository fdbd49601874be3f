/** A fake system that `n1` leads. It refuses every write once `n3` has resumed from a pause. */
import { readFileSync } from 'node:fs';
import type { System } from '../../../src/lab/systems/system.js';

const failsOnResume: System = {
  name: 'fails-on-resume',
  describe: () => 'no timeouts',
  async start({ ids }, { folder, run }) {
    for (const id of ids) await run(id, 'sh', ['-c', `echo $$ > ${id}; exec sleep 300`]);
    let wasPaused = false;
    /** A member that replied while it is paused would count as missed by the load. */
    const reach = (id: string): { isBroken: boolean } => {
      const pid = Number(readFileSync(`${folder}/n3`, 'utf8'));
      const isPaused = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[2] === 'T';
      wasPaused ||= isPaused;
      if (isPaused && id === 'n3') throw new Error('paused');
      return { isBroken: wasPaused && !isPaused };
    };
    return {
      async leads(id) {
        reach(id);
        return id === 'n1';
      },
      async write(id) {
        if (reach(id).isBroken) throw new Error('broken by the pause');
      },
    };
  },
};

export default failsOnResume;
