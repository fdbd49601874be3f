/**
 * A fake system whose `leads` reads a cache, and whose members work only now and then. n1 leads until it is suspended.
 * With `THEN`, n3 exits once.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import type { SystemWithoutWrites } from '../../../src/lab/systems/system.js';

const work = 'setInterval(() => { for (const end = Date.now() + 60; Date.now() < end; ); }, 1500)';

const periodicWorkers: SystemWithoutWrites = {
  name: 'periodic workers',
  writes: 'none',
  restartOnExit: true,
  describe: () => 'no timeouts',
  async start({ ids }, { folder, run }) {
    const crashes = process.env['THEN'] === 'n3 crashes';
    for (const id of ids) {
      const script =
        crashes && id === 'n3'
          ? 'while [ ! -e go ]; do sleep 0.05; done; rm go; exit 1'
          : 'exec "$0" -e "$1"';
      await run(id, 'sh', ['-c', `echo $$ > ${id}; ${script}`, process.execPath, work]);
    }
    let polls = 0;
    return {
      async leads(id) {
        const stat = readFileSync(`/proc/${Number(readFileSync(`${folder}/n1`, 'utf8'))}/stat`, 'utf8');
        // The first polls belong to the start, in which an exit is not counted.
        if (crashes && (polls += 1) === 60) writeFileSync(`${folder}/go`, '');
        return id === (crashes && stat.includes(') T ') ? 'n2' : 'n1');
      },
    };
  },
};

export default periodicWorkers;
