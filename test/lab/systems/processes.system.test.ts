import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { Processes } from '../../../src/lab/systems/processes.js';
import { testRequiring } from '../../support/requirements.js';

/** Its busy threads keep the main thread, which gets the signal and has a low priority, waiting for a CPU. */
const busyMember = `
  const { Worker } = require('node:worker_threads');
  const started = Array.from({ length: 4 }, () => new Promise((online) => new Worker('for (;;);', { eval: true }).on('online', online)));
  Promise.all(started).then(() => {
    require('node:os').setPriority(19);
    require('node:fs').writeFileSync('ready', '');
  });`;

testRequiring('/proc')(
  'regression: no thread of a member runs once its hang has been injected',
  async (t) => {
    await using processes = new Processes('busy', new AbortController().signal);
    await processes.ready();
    await processes.run('n1', { program: process.execPath, args: ['-e', busyMember], env: {} });
    while (!existsSync(`${processes.folder}/ready`)) await setImmediate();
    const tasks = `/proc/${processes.pidOf('n1')}/task`;
    for (let times = 0; times < 20; times += 1) {
      const beganMs = performance.now();
      await processes.send('n1', 'SIGSTOP');
      const running = readdirSync(tasks).filter((id) =>
        /\) [RS] /u.test(readFileSync(`${tasks}/${id}/stat`, 'utf8')),
      );
      // The wait has a limit, which an overloaded machine can reach.
      t.true(running.length === 0 || performance.now() - beganMs >= 100, running.join());
      await processes.send('n1', 'SIGCONT');
    }
  },
);
