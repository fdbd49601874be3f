/** Another listener of a signal decides when the process ends, and one line reports it if that is too early or never. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { testRequiring } from '../../support/requirements.js';
import { Group } from '../group.js';

const entry = new URL('../../../src/index.js', import.meta.url).href;

const outlives = (signal: string): RegExp =>
  new RegExp(
    `^electorate: ${signal} has stopped replica a, but the process still runs 1000 ms later\\..*\\n$`,
    'u',
  );
const cuts =
  /^electorate: an exit after SIGTERM ends the process with the job of replica a unfinished\..*\n$/u;
const nothing = /^$/u;

const lead = 'await (await start()).lead';
const polite = "() => process.listenerCount('SIGTERM') < 2 && process.exit()";

/** Each service has `start`, `kill`, `exit`, and the promise `never`. It is ended after its first line on stderr. */
const services: readonly (readonly [what: string, code: string, windUpMs: number, stderr: RegExp])[] = [
  [
    'exits only if it is alone',
    `process.on('SIGTERM', ${polite}); ${lead}(() => kill())`,
    1,
    outlives('SIGTERM'),
  ],
  ['listens once', `process.once('SIGINT', () => {}); ${lead}(() => kill('SIGINT'))`, 1, outlives('SIGINT')],
  [
    'ignores a signal during the start',
    "process.on('SIGTERM', () => {}); const starting = start(); kill(); await starting",
    1,
    outlives('SIGTERM'),
  ],
  ['exits at once', `process.on('SIGTERM', exit); ${lead}(() => kill() && never)`, 600_000, cuts],
  [
    'exits a moment later',
    `process.on('SIGTERM', () => setImmediate(exit)); ${lead}(() => kill() && never)`,
    600_000,
    cuts,
  ],
  [
    'puts itself first and exits',
    `${lead}(() => process.prependListener('SIGTERM', exit) && kill() && never)`,
    600_000,
    cuts,
  ],
  [
    'cleans up for a moment after a `windUpMs` of 0',
    `const replica = await start();
    process.on('SIGTERM', () => replica.stop().then(() => setTimeout(exit, 20)));
    await replica.lead(() => kill())`,
    0,
    nothing,
  ],
  [
    'exits while no job runs',
    "process.on('SIGTERM', exit); await (await start()).waitForLeader(); kill()",
    600_000,
    nothing,
  ],
  [
    'awaits `stop()` and exits',
    `const replica = await start();
    process.on('SIGTERM', () => replica.stop().then(exit));
    await replica.lead(({ signal }) => kill() && once(signal, 'abort'))`,
    600_000,
    nothing,
  ],
  [
    'starts the replica again',
    `const replica = await start();
    process.on('SIGTERM', () => replica.stop().then(start).then(exit));
    kill()`,
    1,
    nothing,
  ],
  ['gets no signal, while the job exits', `process.on('SIGTERM', exit); ${lead}(exit)`, 1, nothing],
];

for (const [what, code, windUpMs, expected] of services)
  testRequiring('posix').serial(`stderr of a service with a listener that ${what}`, async (t) => {
    await using group = await Group.create();
    const members = { a: group.members['a'] };
    const options = { id: 'a', group: 'g', members, dataDir: group.path, windUpMs };
    const script = `
      import { once } from 'node:events';
      import { Replica } from ${JSON.stringify(entry)};
      const start = () => Replica.start(${JSON.stringify(options)});
      const kill = (signal = 'SIGTERM') => process.kill(process.pid, signal);
      const exit = () => process.exit();
      const never = new Promise(() => {});
      process.stdin.on('end', exit).resume();
      ${code};`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
      timeout: 30_000,
      killSignal: 'SIGKILL',
    });
    let stderr = '';
    child.stdin.on('error', () => {});
    child.stderr.on('data', (text) => {
      stderr += String(text);
      child.stdin.end();
    });
    const [status] = await once(child, 'close');
    t.regex(stderr, expected);
    t.is(status, 0);
  });
