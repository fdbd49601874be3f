/**
 * A fake system of shell scripts, in which n1 always leads and has a busy child process. `THEN` selects what happens at
 * the 30th write of the second group, which is the one under load.
 */
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import type { System } from '../../../src/lab/systems/system.js';

let groups = 0;

const spinners: System = {
  name: 'spinners',
  describe: () => 'no timeouts',
  async start({ ids }, { folder, run }) {
    groups += 1;
    for (const id of ids) {
      const child = id === 'n1' ? 'while :; do :; done' : 'sleep 300';
      await run(id, 'sh', [
        '-c',
        `cat /proc/$$/cgroup > ${id}.cgroup; trap 'echo last words; exit 3' USR1; ${child} & echo $$ > ${id}; wait`,
      ]);
    }
    const read = (file: string): string => readFileSync(`${folder}/${file}`, 'utf8');
    const then = groups === 2 ? process.env['THEN'] : undefined;
    let writes = 0;
    return {
      // Like a real member, a suspended one does not answer.
      leads: async (id) => {
        while (/\) T /u.test(readFileSync(`/proc/${Number(read(id))}/stat`, 'utf8'))) await setTimeout(5);
        return id === 'n1';
      },
      async write(id) {
        const pid = Number(read(id));
        writes += 1;
        if (writes >= 30 && then === 'refuses') throw new Error('out of order');
        if (writes !== 30) return;
        if (then === 'member exits') process.kill(pid, 'SIGUSR1');
        if (then === 'stuck') process.stderr.write('stuck\n');
        if (then === 'prints cgroup') process.stderr.write(read('n1.cgroup'));
      },
    };
  },
};

export default spinners;
