/**
 * A fake system of sleeping shell scripts, in which the first member that is not suspended leads. At the second hang it
 * prints `stuck` and elects no leader, so that a test can end the command while a member is suspended. `THEN` selects
 * another behaviour.
 */
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import type { System } from '../../../src/lab/systems/system.js';

const sleepers: System = {
  name: 'sleepers',
  describe: () => 'no timeouts',
  async start({ ids }, { folder, run }) {
    for (const id of ids) await run(id, 'sh', ['-c', `env > ${id}.env; echo $$ > ${id}; sleep 300 & wait`]);
    const read = (file: string): string => readFileSync(`${folder}/${file}`, 'utf8');
    const statOf = (id: string): string[] =>
      readFileSync(`/proc/${Number(read(id))}/stat`, 'utf8').split(' ');
    let hangs = 0;
    let wasStopped = false;
    return {
      // A member that took writes while it is suspended would count as missed by the load.
      async write(id, signal) {
        while (statOf(id)[2] === 'T') await setTimeout(1, undefined, { signal });
      },
      async leads(id) {
        const isStopped = statOf('n1')[2] === 'T';
        if (isStopped && !wasStopped && (hangs += 1) === 2) {
          process.stderr.write(`${read('n1.env')}stuck\n`);
          if (process.env['THEN'] === 'member dies') process.kill(Number(read('n3')), 'SIGKILL');
          if (process.env['THEN'] === 'parent dies') process.kill(Number(statOf('n3')[3]), 'SIGKILL');
          if (process.env['THEN'] === 'prints') process.stdout.write('more\n');
        }
        wasStopped = isStopped;
        return hangs < 2 ? id === (isStopped ? 'n2' : 'n1') : await new Promise(() => {});
      },
    };
  },
};

export default sleepers;
