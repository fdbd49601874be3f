/** Prepares one of our child processes for sharing a terminal and a process group with its command. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { devNull } from 'node:os';
import { isatty } from 'node:tty';
import { inspect } from 'node:util';

/** The signals that a terminal or a service manager sends to all processes of a command. */
export const interruptions: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Ignores the {@link interruptions}. The command decides what they mean, and may need this process to complete a
 * measurement or to clean up. The caller must exit by itself when its parent is gone.
 */
export function ignoreInterruptions(): void {
  for (const signal of interruptions) process.on(signal, () => {});
}

/**
 * Keeps this process from changing the terminal when it ends. Node.js would restore the mode that the terminal had
 * at this process's start, although the command or the shell may have changed it since. The caller must also
 * call {@link ignoreInterruptions}, because the default signal handlers of Node.js restore the mode too.
 */
export function leaveTerminalAlone(): void {
  const terminals = process.platform === 'win32' ? [] : [1, 2].filter((fd) => isatty(fd));
  if (terminals.length === 0) return;
  // Node.js prints an uncaught error only after the exit hooks.
  if (terminals.includes(2))
    process.on('uncaughtExceptionMonitor', (error) => writeSync(2, `${inspect(error)}\n`));
  process.once('exit', () => {
    // Node.js skips a descriptor that now refers to another file. `open` returns the lowest free one.
    for (const fd of terminals) {
      closeSync(fd);
      openSync(devNull, 'w');
    }
  });
}
