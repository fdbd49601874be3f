/** The process of a node on this machine, which outlives the signals that are sent to its script's process group. */
import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { interruptions } from '../../base/process/child-process.js';
import type { Watchdog } from '../watchdog.js';
import { forkNode } from './fork-node.js';
import type { ToHosted } from './hosted-messages.js';
import type { Signal } from './node-process.js';

/**
 * Emits the `message`, `disconnect` and `exit` events of a child process.
 *
 * A node's process ignores Ctrl-C only once it has loaded, because Node.js resets ignored signals at its start. A process
 * that such a signal ends has therefore done nothing yet, and a new one takes its place. The timeout of the node's start
 * bounds these attempts.
 */
export class LocalProcess extends EventEmitter {
  readonly #watchdog: Watchdog;
  #child: ChildProcess;
  /** The messages that a new process would need, or null once the process has sent one and so has loaded. */
  #replay: ToHosted[] | null = [];
  #lastSignal: Signal | null = null;

  constructor(watchdog: Watchdog) {
    super();
    this.#watchdog = watchdog;
    this.#child = this.#fork();
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Stays true between two attempts, so that the caller keeps sending. */
  get connected(): boolean {
    return this.#replay !== null || this.#child.connected;
  }

  /** Calls `done` when the message is written, or cannot be. */
  send(message: ToHosted, done: () => void): void {
    this.#replay?.push(message);
    if (this.#child.connected) this.#child.send(message, done);
    else queueMicrotask(done);
  }

  kill(signal: Signal): void {
    if (this.#lastSignal !== 'SIGKILL') this.#lastSignal = signal;
    this.#child.kill(signal);
  }

  #fork(): ChildProcess {
    const child = forkNode(this.#watchdog);
    child.on('error', (error) => this.emit('error', error));
    child.on('message', (message) => {
      this.#replay = null;
      this.emit('message', message);
    });
    // Before the process has loaded, only its exit shows whether it is gone for good.
    child.once('disconnect', () => child === this.#child && this.#replay === null && this.emit('disconnect'));
    child.once('exit', (code, signal) => this.#onExit(code, signal));
    return child;
  }

  #onExit(code: number | null, signal: NodeJS.Signals | null): void {
    const replay = this.#replay;
    const isInterrupted = signal !== null && interruptions.includes(signal) && this.#lastSignal !== 'SIGKILL';
    if (replay !== null && isInterrupted && this.#replace(replay)) return;
    const holdsDisconnect = replay !== null && !this.#child.connected;
    this.#replay = null;
    if (holdsDisconnect) this.emit('disconnect');
    this.emit('exit', code, signal);
  }

  /** Returns false if the system refuses a new process. The node's start then fails with the exit of the old one. */
  #replace(replay: readonly ToHosted[]): boolean {
    try {
      this.#child = this.#fork();
    } catch {
      return false;
    }
    if (this.#child.connected) for (const message of replay) this.#child.send(message, () => {});
    if (this.#lastSignal === 'SIGSTOP') this.#child.kill('SIGSTOP');
    return true;
  }
}
