/**
 * Controls the processes and the temporary folder of one group, through the helper process in `parent.ts`.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { resolverFlags } from '../base/process/launch.js';
import { killTree } from '../base/process/process-tree.js';
import { Watchdog } from '../cluster/watchdog.js';
import type { Signal } from '../cluster/hosts/node-process.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { firstFound } from '../lab/faults/waiting.js';
import { plainText } from '../text/plain-text.js';
import { type ParentEvent, type ParentCommand, type Program } from './parent.js';

/** Called with each new process. The process executes its program only when the promise has resolved. */
type Admit = (name: string, pid: number) => Promise<void>;

export class Processes implements AsyncDisposable {
  readonly folder: string = resolve(tmpdir(), `electorate-system-${randomUUID().slice(0, 13)}`);
  /**
   * Aborts when the measurement is aborted or a process exits unexpectedly. The async methods reject from
   * then on.
   */
  readonly signal: AbortSignal;

  readonly #parent: ChildProcess;
  /** Cleans up if the helper is killed or suspended together with the command. */
  readonly #watchdog: Promise<Watchdog>;
  readonly #exited: Promise<unknown>;
  readonly #events = new EventEmitter().setMaxListeners(0);
  readonly #programs = new Map<string, Program>();
  /** The PIDs of the running processes, by name. */
  readonly #pids = new Map<string, number>();
  /** When the last command for each process was executed. */
  readonly #doneMs = new Map<string, number>();
  readonly #admit: Admit | undefined;
  #isReady = false;

  constructor(system: string, signal: AbortSignal, admit?: Admit) {
    this.#admit = admit;
    const broken = new AbortController();
    const fail = (why: string): void =>
      broken.abort(new ElectorateError('systemFailed', plainText(`${system}: ${why}`)));
    this.signal = AbortSignal.any([signal, broken.signal]);
    this.#parent = fork(new URL('../../workers/system-parent.js', import.meta.url), [this.folder], {
      execArgv: resolverFlags(),
      env: { PATH: absolutePath() },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    this.#watchdog = Watchdog.start().then((watchdog) => {
      watchdog.holdFolder(this.folder);
      const { pid, exitCode, signalCode } = this.#parent;
      if (pid === undefined || (exitCode ?? signalCode) !== null) return watchdog;
      watchdog.holdTree(pid);
      this.#parent.once('exit', () => watchdog.releaseTree(pid));
      return watchdog;
    });
    this.#watchdog.catch((error: unknown) => fail(messageOf(error)));
    this.#parent.on('message', (event: ParentEvent) => {
      if (event.type === 'ready') this.#isReady = true;
      else if (event.type === 'done') {
        this.#pids.set(event.name, event.pid);
        this.#doneMs.set(event.name, event.atMs);
      } else if (event.type === 'ended') {
        this.#pids.delete(event.name);
        if (event.reason !== null) fail(`${event.name} ${event.reason}`);
      }
      this.#events.emit('news');
    });
    this.#exited = new Promise((end) => {
      this.#parent.on('error', end).once('exit', (code, by) => end(by ?? code));
    }).then((ending) => {
      if (ending === 0) return;
      for (const pid of this.#pids.values()) killTree(pid);
      const hint = this.#isReady ? '' : `. Check that ${tmpdir()} is writable`;
      return fail(`the helper process that runs the members exited with ${messageOf(ending)}${hint}`);
    });
  }

  /** Resolves when the folder exists. */
  async ready(): Promise<void> {
    await this.#until(() => this.#isReady || null);
  }

  /** Resolves with the PID of the helper, from which all processes descend, once it has started. */
  parentPid(): Promise<number> {
    return this.#until(() => (this.#isReady ? (this.#parent.pid ?? null) : null));
  }

  /** Returns null while the process is down. */
  pidOf(name: string): number | null {
    return this.#pids.get(name) ?? null;
  }

  has(name: string): boolean {
    return this.#programs.has(name);
  }

  async run(name: string, program: Program): Promise<void> {
    if (this.has(name)) throw new Error(`start() ran two processes named ${name}`);
    this.#programs.set(name, program);
    await this.#start(name);
  }

  /** Restarts a killed process as soon as it has exited. */
  async restart(name: string): Promise<void> {
    await this.#until(() => !this.#pids.has(name) || null);
    await this.#start(name);
  }

  /** Sends a signal, and resolves with the time at which it was sent, on the shared clock. */
  send(name: string, signal: Signal): Promise<number> {
    return this.#sendCommand({ name, signal });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#parent.connected) this.#parent.disconnect();
    await this.#exited;
    // The watchdog removes what the helper left, in case that was killed.
    const watchdog = await this.#watchdog.catch(() => null);
    await watchdog?.[Symbol.asyncDispose]();
  }

  async #start(name: string): Promise<void> {
    await this.#sendCommand({
      name,
      ...(this.#programs.get(name) as Program),
      isHeld: this.#admit !== undefined,
    });
    if (this.#admit === undefined) return;
    await this.#admit(name, await this.#until(() => this.pidOf(name)));
    await this.#sendCommand({ name, release: true });
  }

  #sendCommand(command: ParentCommand): Promise<number> {
    this.#doneMs.delete(command.name);
    this.#parent.send(command, () => {});
    return this.#until(() => this.#doneMs.get(command.name) ?? null);
  }

  #until<T>(find: () => T | null): Promise<T> {
    return firstFound(find, this.#events, AbortSignal.any([this.signal]));
  }
}

/** The user's `PATH` with absolute entries, so that it works in another working directory. */
function absolutePath(): string | undefined {
  return process.env['PATH']
    ?.split(':')
    .map((folder) => resolve(folder))
    .join(':');
}
