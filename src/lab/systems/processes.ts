/**
 * Controls the processes and the temporary folder of one group, through the helper process in `parent.ts`.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { dirname, resolve } from 'node:path';
import { resolverFlags } from '../../base/process/launch.js';
import { killTree } from '../../base/process/process-tree.js';
import { Watchdog } from '../../cluster/watchdog.js';
import type { Signal } from '../../cluster/hosts/node-process.js';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { firstFound, pause } from '../watch/waiting.js';
import type { MemberExit } from '../result/format/result.js';
import { plainText } from '../../base/text/plain-text.js';
import { diskTmpdir } from '../../base/files/file-system.js';
import type { Exit, ParentCommand, ParentEvent, Program } from './parent.js';
import { inTime } from './scoped.js';

/** Called with each new process. The process executes its program only when the promise has resolved. */
type Admit = (name: string, pid: number) => Promise<void>;

/** The processes that are restarted when they exit by themselves. */
export interface Restarts {
  readonly members: readonly string[];
  /** Called with each exit that leads to a restart. */
  readonly record: (exit: Omit<MemberExit, 'run'>) => void;
}

/** The pause before a member that has exited is restarted, so that a crash loop does not take a whole CPU. */
const restartAfterMs = 100;
/** A member that exits more often than this before its group has served cannot start at all. */
const maxExitsAtStart = 3;
/** A process that exits with 0 within this time has probably started a daemon. */
const daemonMs = 2_000;
/** A helper that is stuck must not keep an error from being shown. */
const logsLimitMs = 5_000;

type Done = Extract<ParentEvent, { type: 'done' }>;
type Logs = Extract<ParentEvent, { type: 'logs' }>['logs'];

export class Processes implements AsyncDisposable {
  readonly folder: string = resolve(diskTmpdir(), `electorate-system-${randomUUID().slice(0, 13)}`);
  /**
   * Aborts when the measurement is aborted or a process exits unexpectedly. The async methods reject from
   * then on.
   */
  readonly signal: AbortSignal;
  /** Called when a member has exited by itself, and is about to be restarted. */
  onExit: (id: string, afterFault: boolean) => void = () => {};

  readonly #parent: ChildProcess;
  /** Cleans up if the helper is killed or suspended together with the command. */
  readonly #watchdog: Promise<Watchdog>;
  readonly #exited: Promise<unknown>;
  readonly #events = new EventEmitter().setMaxListeners(0);
  readonly #programs = new Map<string, Program>();
  /** The PIDs of the running processes, by name. */
  readonly #pids = new Map<string, number>();
  /** The processes that have got SIGSTOP or SIGKILL. */
  readonly #halted = new Set<string>();
  /** For each command that has no reply yet, in order, the place for it. */
  readonly #awaited: { name: string; done?: Done }[] = [];
  /** The members that are restarted when they exit, and how often each has exited. */
  readonly #exits: Map<string, number>;
  /** The members that have exited by themselves, until they run again. */
  readonly #restarting = new Set<string>();
  /** The members whose current process has had an injected fault. */
  readonly #faulted = new Set<string>();
  readonly #restarts: Restarts | undefined;
  readonly #fail: (why: string) => void;
  readonly #ignored = new AbortController();
  #logs: Logs | null = null;
  #hasServed = false;
  readonly #admit: Admit | undefined;
  #isReady = false;

  constructor(system: string, signal: AbortSignal, restarts?: Restarts, admit?: Admit) {
    this.#admit = admit;
    const broken = new AbortController();
    const fail = (why: string): void =>
      broken.abort(new ElectorateError('systemFailed', plainText(`${system}: ${why}`)));
    this.#fail = fail;
    this.#restarts = restarts;
    this.#exits = new Map(restarts?.members.map((name) => [name, 0]));
    this.signal = AbortSignal.any([signal, broken.signal]);
    this.#parent = fork(new URL('../../../workers/system-parent.js', import.meta.url), [this.folder], {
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
    this.#parent.on('message', (event: ParentEvent) => this.#receive(event));
    this.#exited = new Promise((end) => {
      this.#parent.on('error', end).once('exit', (code, by) => end(by ?? code));
    }).then((ending) => {
      if (ending === 0) return;
      for (const pid of this.#pids.values()) killTree(pid);
      const hint = this.#isReady ? '' : `. Check that ${dirname(this.folder)} is writable`;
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

  /** Whether a process exists, and no fault has suspended it. */
  isRunning(name: string): boolean {
    return this.#pids.has(name) && !this.#halted.has(name);
  }

  /** Call it once the group has had a leader. From then on, an exit is no failure to start. */
  markServing(): void {
    this.#hasServed = true;
  }

  /** Call it before a fault is injected into a member, which may then exit because it has lost its leadership. */
  markFaulted(name: string): void {
    this.#faulted.add(name);
  }

  /** Call it when the measurement is over. From then on, a process that exits is neither a failure nor restarted. */
  ignoreExits(): void {
    this.#ignored.abort();
  }

  /** Returns the end of each process's output, even after a failure. It is lost if the helper has died. */
  async logs(): Promise<Logs> {
    if (!this.#parent.connected) return [];
    this.#logs = null;
    this.#parent.send({ sendLogs: true } satisfies ParentCommand, () => {});
    const find = (limit: AbortSignal): Promise<Logs> => firstFound(() => this.#logs, this.#events, limit);
    return (await inTime(new AbortController().signal, find, logsLimitMs)) ?? [];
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
    if (!this.#restarting.has(name)) await this.#start(name);
  }

  /** Sends a signal, and resolves with the time at which it was sent, on the shared clock. */
  async send(name: string, signal: Signal): Promise<number> {
    for (;;) {
      await this.#until(() => !this.#restarting.has(name) || null);
      if (signal !== 'SIGCONT') this.#halted.add(name);
      const { pid, atMs } = await this.#sendCommand({ name, signal });
      if (signal === 'SIGCONT') this.#halted.delete(name);
      if (pid !== null || this.#ignored.signal.aborted) return atMs;
      // The process has just exited, which either fails the measurement or starts it again.
      await this.#until(() => this.#restarting.has(name) || this.#ignored.signal.aborted || null);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.ignoreExits();
    if (this.#parent.connected) this.#parent.disconnect();
    await this.#exited;
    // The watchdog removes what the helper left, in case that was killed.
    const watchdog = await this.#watchdog.catch(() => null);
    await watchdog?.[Symbol.asyncDispose]();
  }

  #receive(event: ParentEvent): void {
    if (event.type === 'ready') this.#isReady = true;
    else if (event.type === 'logs') this.#logs = event.logs;
    else if (event.type === 'unstartable') this.#fail(`${event.name} can't be started: ${event.reason}`);
    else if (event.type === 'ended') {
      this.#pids.delete(event.name);
      this.#halted.delete(event.name);
      if (event.exit !== null && !this.#ignored.signal.aborted) this.#handleExit(event.name, event.exit);
      this.#faulted.delete(event.name);
    } else {
      const awaited = this.#awaited.shift();
      if (awaited !== undefined) awaited.done = event;
      if (awaited !== undefined && event.pid !== null) this.#pids.set(awaited.name, event.pid);
    }
    this.#events.emit('news');
  }

  #handleExit(name: string, exit: Exit): void {
    const exits = this.#exits.get(name);
    const isDaemon =
      exit.status === 0 && (!this.#hasServed || (exits === undefined && exit.afterMs < daemonMs));
    if (isDaemon || exits === undefined || (!this.#hasServed && exits >= maxExitsAtStart))
      return this.#fail(describeExit(name, exit, isDaemon, this.#hasServed && this.#exits.size === 0));
    this.#exits.set(name, exits + 1);
    this.#restarting.add(name);
    const { status, output } = exit;
    const afterFault = this.#faulted.has(name);
    const [code, signal] = typeof status === 'number' ? [status, null] : [null, status];
    // Ctrl-C also ends the members.
    if (!this.signal.aborted)
      this.#restarts?.record({ member: name, code, signal, afterFault, output: printable(output) });
    this.onExit(name, afterFault);
    void pause(restartAfterMs, AbortSignal.any([this.signal, this.#ignored.signal]))
      .then(() => this.#start(name))
      .catch((error: unknown) => this.#ignored.signal.aborted || this.#fail(messageOf(error)))
      .finally(() => {
        this.#restarting.delete(name);
        this.#events.emit('news');
      });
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

  #sendCommand(command: ParentCommand & { readonly name: string }): Promise<Done> {
    const awaited: { name: string; done?: Done } = { name: command.name };
    this.#awaited.push(awaited);
    this.#parent.send(command, () => {});
    return this.#until(() => awaited.done ?? null);
  }

  #until<T>(find: () => T | null): Promise<T> {
    return firstFound(find, this.#events, AbortSignal.any([this.signal]));
  }
}

function describeExit(
  name: string,
  { status, output }: Exit,
  isDaemon: boolean,
  mayRestart: boolean,
): string {
  const hint = isDaemon
    ? '\nA process must stay in the foreground. If this one has started a daemon, that may still be running.'
    : mayRestart
      ? '\nIf a member is meant to exit when it loses leadership, set `restartOnExit: true` in the adapter.'
      : '';
  const last = printable(output);
  return `${name} exited unexpectedly with ${status}. Its last output:${last.includes('\n') ? '\n' : ' '}${last || 'none'}${hint}`;
}

function printable(output: string): string {
  return plainText(output.trimEnd().replaceAll('\r\n', '\n').replaceAll('\t', '    ').replace(/^\n+/u, ''));
}

/** The user's `PATH` with absolute entries, so that it works in another working directory. */
function absolutePath(): string | undefined {
  return process.env['PATH']
    ?.split(':')
    .map((folder) => resolve(folder))
    .join(':');
}
