/** Runs a program with a replica in a child process. Tests and benchmarks start their replica processes here. */
import { spawn, type ChildProcessWithoutNullStreams, type SpawnOptions } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { ElectorateError } from '../../src/base/errors.js';
import type { Call, Reply } from './replica-child.js';

/** The exit code of a process, or the signal that has ended it. */
export type Ending = number | NodeJS.Signals;

export interface ProcessOptions extends Pick<SpawnOptions, 'cwd' | 'env' | 'stdio'> {
  /** Receives each line of the child's stderr. By default, the lines go to the stderr of this process. */
  readonly onErrorLine?: (line: string) => void;
}

/** How long a child may take for something that it has to do, on a machine that may be busy. */
const limitMs = 60_000;

// A child that SIGSTOP has suspended would not notice that its parent has gone.
const running = new Set<ChildProcessWithoutNullStreams>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A child that reads and prints lines. Its command may begin with a wrapper, such as `nsenter`. */
export class ReplicaProcess implements AsyncDisposable {
  /** The lines of stdout so far. */
  readonly lines: string[] = [];
  /** Resolves when the process has ended and all its output has arrived. */
  readonly ended: Promise<Ending>;
  protected readonly child: ChildProcessWithoutNullStreams;
  /** Emits `line`, and `change` after anything that `until` may wait for. */
  protected readonly events: EventEmitter = new EventEmitter();
  #ending: Ending | undefined;

  constructor([program = '', ...args]: readonly string[], options: ProcessOptions = {}) {
    const { onErrorLine = (line) => void process.stderr.write(`${line}\n`), ...spawnOptions } = options;
    const child = spawn(program, args, spawnOptions) as ChildProcessWithoutNullStreams;
    this.child = child;
    running.add(child);
    child.on('error', ({ message }) => onErrorLine(message));
    // The child may be killed during a write to its stdin.
    child.stdin.on('error', () => {});
    createInterface({ input: child.stderr }).on('line', onErrorLine);
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.lines.push(line);
      this.events.emit('line', line);
      this.events.emit('change');
    });
    this.ended = new Promise((resolve) =>
      child.once('close', (code, signal) => {
        running.delete(child);
        this.#ending = signal ?? (code as number);
        this.events.emit('change');
        resolve(this.#ending);
      }),
    );
  }

  get isUp(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  onLine(listener: (line: string) => void): void {
    this.events.on('line', listener);
  }

  onEnd(listener: (ending: Ending) => void): void {
    void this.ended.then(listener);
  }

  /** Resolves once the child has printed this line. Rejects if it ends first, or takes too long. */
  async prints(line: string): Promise<void> {
    await this.until(`print "${line}"`, () => this.lines.includes(line));
  }

  /** Resolves as `ended` does, but rejects if the child takes too long. */
  async ends(): Promise<Ending> {
    await this.until('end', () => this.#ending !== undefined);
    return await this.ended;
  }

  writeLine(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Sends the signal, unless the child has ended, and resolves as `ended` does. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<Ending> {
    this.child.kill(signal);
    return this.ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }

  protected async until(action: string, isDone: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(limitMs);
    while (!isDone()) {
      if (this.#ending !== undefined)
        throw new Error(`Expected the process to ${action}, but it ended with ${this.#ending}`);
      await once(this.events, 'change', { signal }).catch(() => {
        throw new ElectorateError('trialTimedOut', `Expected the process to ${action} within ${limitMs} ms`);
      });
    }
  }
}

/** The functions that a child passes to `serveCalls`, by name. */
export type Callable<Calls> = Record<keyof Calls, (...args: never[]) => unknown>;

/** A Node.js script that takes calls and sends reports over an IPC channel, with `replica-child.ts`. */
export class ForkedReplica<
  Calls extends Callable<Calls>,
  Report extends { readonly type: string },
> extends ReplicaProcess {
  readonly #pending = new Map<number, (reply: Pick<Reply, 'value' | 'error'>) => void>();
  #calls = 0;
  #isReady = false;

  constructor(script: URL | string, args: readonly string[], options: Omit<ProcessOptions, 'stdio'> = {}) {
    const stdio: SpawnOptions['stdio'] = ['pipe', 'pipe', 'pipe', 'ipc'];
    super([process.execPath, fileURLToPath(script), ...args], { ...options, stdio });
    this.child.on('message', (message: Report) => this.#receive(message));
    this.onEnd(() => this.#pending.forEach((_, id) => this.#abandon(id)));
  }

  /** Whether the child has called `serveCalls`. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Resolves once the child has called `serveCalls`. Rejects if it ends first, or takes too long. */
  async ready(): Promise<void> {
    await this.until('start', () => this.#isReady);
  }

  onReport(listener: (report: Report) => void): void {
    this.events.on('report', listener);
  }

  /**
   * Calls a function of the child. A child that is starting or suspended takes the call later.
   * @throws Error with the fields of the child's error, or with the code `processEnded`
   */
  async call<Name extends keyof Calls & string>(
    name: Name,
    ...args: Parameters<Calls[Name]>
  ): Promise<Awaited<ReturnType<Calls[Name]>>> {
    const id = (this.#calls += 1);
    const { value, error } = await new Promise<Pick<Reply, 'value' | 'error'>>((resolve) => {
      this.#pending.set(id, resolve);
      this.child.send({ id, name, args } satisfies Call, (failure) => failure && this.#abandon(id));
    });
    this.#pending.delete(id);
    if (error !== undefined) throw Object.assign(new Error(), error);
    return value as Awaited<ReturnType<Calls[Name]>>;
  }

  #receive(message: Report | Reply): void {
    if (message.type === 'reply') this.#pending.get((message as Reply).id)?.(message as Reply);
    else if (message.type === 'ready') this.#isReady = true;
    else this.events.emit('report', message);
    this.events.emit('change');
  }

  #abandon(id: number): void {
    this.#pending.get(id)?.({ error: { code: 'processEnded', message: 'The process has ended' } });
  }
}
