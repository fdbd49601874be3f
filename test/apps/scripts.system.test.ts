/** Scripts that import the package settle and end when they should. */
import test from 'ava';
import { eachRunner, running, withProcesses } from './experiments.js';
import { runProgram, writeProgram } from './program.js';

/** Fakes what `jest.useFakeTimers()` fakes. As in Jest, Node.js itself keeps the real `process.nextTick`. */
const fakeTimers = `
const never = () => ({});
for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask']) globalThis[name] = never;
globalThis.performance = { now: () => 0 };
Date.now = () => 0;
const { nextTick } = process;
process.nextTick = (...values) => /\\(node:| node:/u.test(new Error().stack.split('\\n')[2]) && nextTick(...values);`;

test('regression: experiments settle while the timers are fake as in Jest', async (t) => {
  t.timeout(300_000);
  const folder = writeProgram(t, {
    'main.mjs': `import * as lab from 'electorate/lab';${fakeTimers}
      ${running([...eachRunner, ...withProcesses])}
      console.log('settled');`,
  });
  const { stdout, stderr } = await runProgram(folder, [process.execPath, 'main.mjs']);
  t.is(stdout, 'settled\n', stderr);
});

/** An unreferenced timer fires only if the burners hold the process. */
const reportsItsEnd = `
process.on('warning', ({ message }) => {
  console.log(message);
  setTimeout(() => (console.log('still burns'), process.exit()), 100).unref();
});
process.on('exit', () => console.log('ends'));`;

for (const [what, script, isHeld] of [
  ['only calls `burn`', 'await burn(1);', true],
  ['ends its load', 'await burn(1); await burn(0);', false],
  ['waits under load', 'await burn(1); await sleep(1_000);', false],
  ['has started a cluster', "await Cluster.start({ engine: 'simulation' }); await burn(1);", false],
  ['has set an exit code', 'await burn(1); process.exitCode = 1;', false],
  ['runs under Mocha’s globals', 'globalThis.describe = () => {}; await burn(1);', false],
  ['is a failing test', "test('fails', async () => { await burn(1); throw new Error('fails'); });", false],
] as const)
  test.serial(`a script that ${what} ${isHeld ? 'keeps loading the machine' : 'exits'}`, async (t) => {
    t.timeout(300_000);
    const folder = writeProgram(t, {
      'main.mjs': `import test from 'node:test';
        import { setTimeout as sleep } from 'node:timers/promises';
        import { Cluster } from 'electorate';
        import { burn } from 'electorate/lab';${reportsItsEnd}
        ${script}`,
    });
    const { stdout, stderr } = await runProgram(folder, [process.execPath, 'main.mjs']);
    t.regex(stdout, /^ends$/mu, stderr);
    t.is(/add `await burn\(0\)`\nstill burns\n/u.test(stdout), isHeld, stdout);
  });
