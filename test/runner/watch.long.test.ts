import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { eventually } from '../cluster/support.js';
import { isThere, processStates } from '../lab/contention/process-state.js';
import { testRequiring } from '../support/requirements.js';
import { ava, createProject } from './project.js';

/** This test waits for a message that never comes, so only the signal can end its process. */
const hanging = `import test from 'ava';
  test('hangs', () => {
    console.log('pids', process.pid, process.ppid);
    return new Promise((resolve) => new BroadcastChannel('silent').addEventListener('message', resolve));
  });`;

for (const [name, script, signal] of [
  ['npm test', 'dist/test/runner/main.js', 'SIGINT'],
  ['npx ava', ava, 'SIGTERM'],
] as const)
  testRequiring('posix', processStates).serial(
    `${name} with --watch runs again after each change, and ${signal} leaves no process`,
    async (t) => {
      const { run, start, write } = await createProject(t);
      run('tools/build.mjs');
      const watcher = start(script, '--watch', '--verbose');
      t.teardown(() => void watcher.kill());
      const lines = createInterface(watcher.stdout)[Symbol.asyncIterator]();
      const lineWith = async (text: string): Promise<string> => {
        for (let line = await lines.next(); !line.done; line = await lines.next())
          if (line.value.includes(text)) return line.value;
        throw new Error(`The output ended without "${text}"`);
      };
      await lineWith('2 tests passed');
      write('src/value.ts', 'export const value: string = 1;');
      await lineWith('error TS');
      write('src/value.ts', 'export const value: number = 2;');
      await lineWith('1 test failed');

      write('test/b.smoke.test.js', hanging);
      let logged = '';
      watcher.stderr.on('data', (text) => (logged += text));
      while (!/pids \d+ \d+\n/u.test(logged)) await once(watcher.stderr, 'data');
      const pids = /pids (\d+) (\d+)/u.exec(logged)?.slice(1).map(Number) ?? [];
      t.true(pids.every(isThere));
      watcher.kill(signal);
      await once(watcher, 'close');
      await eventually(async () => !pids.some(isThere));
    },
  );
