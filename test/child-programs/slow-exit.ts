/**
 * A replica whose process takes long to end: `slow-exit.js OPTIONS`. It prints `ready`, `leads TERM MS`, `noticed`
 * and `works MS` for the last moment of each piece of its final work. On stdin, `status` prints `status JSON`, and
 * `end WORK HOW` ends the process.
 */
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { Worker } from 'node:worker_threads';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { Replica, type ReplicaOptions } from '../../src/index.js';

const workMs = 1_500;
let isEarlyHandlerSlow = false;

function say(...words: readonly unknown[]): void {
  writeSync(1, `${words.join(' ')}\n`);
}

function work(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, workMs);
  say('works', sharedNowMs());
}

/** A native call cannot be interrupted, so the exit waits for it. */
const thread = `
  require('node:worker_threads').parentPort.postMessage(0);
  require('node:child_process').execFileSync(process.execPath, ['-e', \`
    import('${new URL('../../src/base/time/clock.js', import.meta.url).href}').then(({ sharedNowMs }) =>
      setTimeout(() => console.log('works', sharedNowMs()), ${workMs}))\`], { stdio: 'inherit' });`;

async function end(what: string, how: string): Promise<void> {
  isEarlyHandlerSlow = what === 'earlyHandler';
  if (what === 'laterHandler') process.on('exit', work);
  if (what === 'signalExit') createRequire(import.meta.url)('signal-exit').onExit(work);
  if (what === 'thread') await once(new Worker(thread, { eval: true }), 'message');
  const exit = (): void => {
    if (what === 'lastMomentHandler') process.on('exit', work);
    if (how === 'throw') throw new Error('nobody catches this');
    process.exit();
  };
  if (how === 'signal') process.once('SIGHUP', exit).kill(process.pid, 'SIGHUP');
  else setTimeout(exit, 100);
}

process.on('exit', () => isEarlyHandlerSlow && work());
const { hidesMachine, ...options } = JSON.parse(process.argv[2] ?? '') as ReplicaOptions & {
  hidesMachine?: boolean;
};
// A replica whose service cannot connect has no exit socket, as on another machine.
if (hidesMachine === true) Object.assign(process.getBuiltinModule('node:net'), { connect: null });
const replica = await Replica.start(options);
replica.subscribe(({ type }) => type === 'exitNoticed' && say('noticed'));
createInterface({ input: process.stdin }).on('line', (line) => {
  const [word, what = '', how = ''] = line.split(' ');
  if (word === 'end') void end(what, how);
  else void replica.status().then((status) => say('status', JSON.stringify(status)));
});
say('ready');
for await (const { term } of replica.leadership()) say('leads', term, sharedNowMs());
