/** Spawns the process of a node, on the script's machine or on a host. */
import { fork, type ChildProcess } from 'node:child_process';
import { failureOf, inContext } from '../../base/failure.js';
import { ownProcessEnvironment } from '../../base/process/launch.js';
import { packageFiles } from '../../base/package-files.js';
import type { Watchdog } from '../watchdog.js';
import { exitMessage, type ToHosted } from './hosted-messages.js';

/**
 * Spawns a node process, which then waits for a `start` message.
 *
 * @param watchdog Kills the process if this thread ends first. A stopped process cannot notice that itself.
 */
export function forkNode(watchdog: Watchdog): ChildProcess {
  const child = fork(packageFiles.nodeProcess(), {
    execArgv: [],
    env: ownProcessEnvironment(),
    serialization: 'advanced',
    // Some loggers write to the file descriptors and not to `process.stdout`.
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  if (child.pid === undefined) {
    reportFailedSpawn(child);
    return child;
  }
  const isWindows = process.platform === 'win32';
  // On Windows, the system ends the process together with its parent.
  if (!isWindows) child.once('exit', watchdog.holdProcess(child.pid));
  const kill = child.kill.bind(child);
  child.kill = (signal) => {
    if (signal !== 'SIGSTOP' && signal !== 'SIGCONT') return kill(signal);
    // Block the node's thread too: Windows has neither signal, and a shell's `fg` sends SIGCONT to every process.
    const call: ToHosted = { type: 'call', verb: signal === 'SIGSTOP' ? 'hang' : 'resume', values: [] };
    if (child.connected) child.send(call, () => {});
    return isWindows || kill(signal);
  };
  return child;
}

/** Such a child never emits `exit`, and killing it would signal this process's whole group. */
function reportFailedSpawn(child: ChildProcess): void {
  child.kill = () => false;
  child.once('error', (error) => {
    child.emit(
      'message',
      exitMessage(inContext('its process could not be started', failureOf('node', error))),
    );
    child.emit('exit', null, null);
  });
}
