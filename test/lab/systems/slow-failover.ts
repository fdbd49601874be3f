/** A fake system whose failover takes longer than its `startTimeoutMs`. n2 leads once n1 has been suspended for 2 s. */
import { readFileSync } from 'node:fs';
import type { SystemWithoutWrites } from '../../../src/lab/systems/system.js';

const slowFailover: SystemWithoutWrites = {
  name: 'slow failover',
  writes: 'none',
  startTimeoutMs: 1900,
  describe: () => 'a failover of 2 s',
  async start({ ids }, { folder, run }) {
    for (const id of ids) await run(id, 'sh', ['-c', `echo $$ > ${id}; exec sleep 300`]);
    let ranMs = 0;
    return {
      async leads(id) {
        const stat = readFileSync(`/proc/${Number(readFileSync(`${folder}/n1`, 'utf8'))}/stat`, 'utf8');
        if (stat.includes(') T ')) return id === 'n2' && performance.now() - ranMs >= 2000;
        ranMs = performance.now();
        return id === 'n1';
      },
    };
  },
};

export default slowFailover;
