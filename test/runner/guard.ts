/** Keeps threads, sockets, processes and real timers out of the quick tier, where no result may depend on the load. */
import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import os from 'node:os';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import workerThreads from 'node:worker_threads';

const resources: readonly (readonly [what: string, holder: object, ...functions: string[]])[] = [
  ['a thread', workerThreads, 'Worker'],
  ['a socket', net.Server.prototype, 'listen'],
  ['a socket', net.Socket.prototype, 'connect'],
  ['a socket', dgram.Socket.prototype, 'bind'],
  ['a process', childProcess.ChildProcess.prototype, 'spawn'],
  ['a process', childProcess, 'spawnSync', 'execSync', 'execFileSync'],
  ['a real timer', globalThis, 'setTimeout', 'setInterval'],
  ['a real timer', timers, 'setTimeout', 'setInterval'],
  ['a real timer', timerPromises, 'setTimeout', 'setInterval'],
  ['a real timer', timerPromises.scheduler, 'wait'],
  ['a real timer', AbortSignal, 'timeout'],
  ['a real timer', Atomics, 'wait', 'waitAsync'],
];

/** Makes each use of such a resource fail the run, with the caller's stack. */
export function forbidRealResources(): void {
  for (const [what, holder, ...functions] of resources) {
    const refuse = (): never => {
      const error = new Error(
        `A quick test must not use ${what}. Use virtual time, or a *.real.test.ts file.`,
      );
      // The code under test may catch the error.
      process.exitCode = 1;
      console.error(error);
      throw error;
    };
    for (const name of functions)
      Reflect.set(holder, name, new Proxy(Reflect.get(holder, name), { apply: refuse, construct: refuse }));
  }
  // With a second core, a simulated experiment would start a thread as soon as a stall makes it last a second.
  os.availableParallelism = () => 1;
  syncBuiltinESMExports();
}
