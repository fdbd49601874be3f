/** Runs the CLI in this process, which saves a start of Node.js and the loading of its modules for each command. */
import type { EventEmitter } from 'node:events';
import { readdir } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { tmpdirVariable } from '../../src/base/files/files.js';
import { temporaryFolder } from '../cluster/support.js';
import { main, type Ended } from './electorate.js';
import { replace } from '../support/replace.js';

interface Circumstances {
  /** Variables that the command sees in addition to those of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Calls the command's handler of a signal once the command has printed this text. */
  readonly interrupt?: { readonly at: string; readonly by: 'SIGINT' | 'SIGTERM' };
}

let runs = 0;
let isRunning = false;

/**
 * Evaluates `src/cli/dispatch.ts` with these arguments and a temporary folder of its own.
 *
 * The command borrows the streams and the environment of this process, so call this only from `test.serial`. Use a
 * child process (`electorate.ts`) to test real signals, exit hooks, stdin, or a document on a descriptor (`--json -`).
 */
export async function inProcess(
  args: readonly string[],
  { env, interrupt }: Circumstances = {},
): Promise<Ended> {
  await using folder = await temporaryFolder();
  if (isRunning) throw new Error('Another command is running in this process. Use `test.serial`');
  isRunning = true;
  const printed = { stdout: '', stderr: '' };
  const foreignHandlers = interrupt === undefined ? [] : process.listeners(interrupt.by);
  let pending = interrupt;
  const capture = (name: keyof typeof printed) => ({
    write(chunk: string | Uint8Array, ...rest: unknown[]): boolean {
      printed[name] += Buffer.from(chunk).toString();
      const done = rest.at(-1);
      if (typeof done === 'function') process.nextTick(done);
      if (pending === undefined || !printed[name].includes(pending.at)) return true;
      const { by } = pending;
      pending = undefined;
      for (const handle of process.listeners(by))
        if (!foreignHandlers.includes(handle)) process.nextTick(handle, by);
      return true;
    },
  });
  const restores = [
    replace(process, { argv: [process.execPath, main, ...args], exitCode: 0 }),
    replace(process.env, { [tmpdirVariable]: folder.path, ...env }),
    replace(process.stdout, capture('stdout')),
    replace(process.stderr, capture('stderr')),
    saveListeners(),
  ];
  try {
    // A new URL evaluates the entry point again. The modules that it imports are loaded only once.
    runs += 1;
    await import(`../../src/cli/dispatch.js?run=${runs}`);
    // Node.js emits a warning in a later tick.
    await setImmediate();
    return { code: Number(process.exitCode), ...printed, left: await readdir(folder.path) };
  } finally {
    for (const restore of restores) restore();
    isRunning = false;
  }
}

/** Returns a function that undoes what a command does to the listeners of this process. */
export function saveListeners(): () => void {
  const events: readonly (readonly [EventEmitter, string])[] = [
    ...['uncaughtException', 'warning', 'SIGINT', 'SIGTERM', 'SIGHUP'].map(
      (name) => [process, name] as const,
    ),
    [process.stdout, 'error'],
    [process.stderr, 'error'],
  ];
  const before = events.map(([emitter, name]) => [emitter, name, emitter.rawListeners(name)] as const);
  return () => {
    for (const [emitter, name, listeners] of before) {
      emitter.removeAllListeners(name);
      for (const listener of listeners) emitter.on(name, listener as () => void);
    }
  };
}
