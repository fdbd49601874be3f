/** Counts the resources that contention leaks, in a child process because test files share theirs. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { testRequiring } from '../../support/requirements.js';

const at = (name: string): string => new URL(`../../../src/lab/contention/${name}.js`, import.meta.url).href;

testRequiring('linux', '/proc').serial(
  'repeated contention leaks no thread, file, timer or listener',
  async (t) => {
    const code = `
    import { spawn } from 'node:child_process';
    import { once } from 'node:events';
    import { readdirSync, readFileSync } from 'node:fs';
    import { burnInProcesses, burnInThreads } from '${at('burners')}';
    import { generatorsOf } from '${at('generators')}';
    import { PressureWatch } from '${at('watch-pressure')}';
    import { Watchdog } from '${at('../../cluster/watchdog')}';
    const generators = [];
    for (const one of generatorsOf('quota:50+stop:5/10')) {
      if ((await one.refusal()) === null) generators.push(one);
    }
    const use = async () => {
      const watch = await PressureWatch.start(new Map());
      const burning = [await burnInThreads(2, 0), await burnInProcesses(1, 0)];
      for (const one of burning) await one.end();
      await watch.end();
      const watchdog = await Watchdog.start();
      const child = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
      await once(child, 'spawn');
      const outside = [];
      for (const one of generators) outside.push(await one.hold({ pid: child.pid, watchdog }));
      for (const one of outside) one.begin(1);
      const isStopped = () => readFileSync('/proc/' + child.pid + '/stat', 'utf8').includes(') T ');
      while (!isStopped()) await new Promise(setImmediate);
      child.kill('SIGKILL');
      await once(child, 'close');
      for (const one of outside) await one[Symbol.asyncDispose]();
      await watchdog[Symbol.asyncDispose]();
    };
    const resources = () => process.getActiveResourcesInfo().filter((name) => name !== 'PipeWrap');
    // Wait a few event loop turns, because a resource counts as active until its handle is closed.
    const count = async () => {
      for (let turn = 0; turn < 100 && resources().length > 0; turn += 1) await new Promise(setImmediate);
      return {
        threads: readdirSync('/proc/self/task').length,
        files: readdirSync('/proc/self/fd').length,
        resources: resources(),
        exitListeners: process.listenerCount('exit'),
      };
    };
    await use();
    const first = await count();
    for (let round = 0; round < 3; round += 1) await use();
    console.log(JSON.stringify([first, await count()]));`;
    const { stdout, stderr } = await promisify(execFile)(
      process.execPath,
      ['--input-type=module', '-e', code],
      { timeout: 60_000 },
    );
    const [first, last] = JSON.parse(stdout);
    t.deepEqual(last, first);
    t.deepEqual(first.resources, []);
    t.is(stderr, '');
  },
);
