/**
 * The handle of the watchdog process, whose code is in `lab/contention/guard.ts`. It outlives the thread that started
 * it, even after `kill -9`, and then cleans up that thread's processes, cgroups and temporary folders.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { basename, isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { interruptions } from '../base/process/child-process.js';
import { ownProcessEnvironment } from '../base/process/launch.js';
import { watchdogMark } from '../base/process/process-tree.js';
import { ElectorateError } from '../base/errors.js';
import { packageFiles } from '../base/package-files.js';
import { invariant } from '../raft/invariant.js';

/** The resources to clean up. After each change, all of them are sent as one line of JSON. */
export interface Held {
  readonly processes: readonly number[];
  /** The processes to kill together with their descendants. */
  readonly trees: readonly number[];
  readonly cgroups: readonly HeldCgroup[];
  /** The temporary folders of those processes. */
  readonly folders: readonly string[];
}

/** A cgroup that is to be emptied, then removed. */
interface HeldCgroup {
  readonly folder: string;
  /** The cgroup that receives any processes that cannot be killed. */
  readonly home: string;
}

export const nothingHeld: Held = { processes: [], trees: [], cgroups: [], folders: [] };

/** Bounds the disposal of a watchdog under an endless stream of signals. */
const maxReplacements = 100;

/** Runs from `start` until it is disposed of. It then cleans up any resource that has not been released. */
export class Watchdog implements AsyncDisposable {
  #process: ChildProcess;
  readonly #closed: Promise<void>;
  #held: Held = nothingHeld;
  #isDisposed = false;
  #isGone = false;
  /** Why the system refused a replacement, if it did. */
  #spawnError: unknown;

  private constructor(child: ChildProcess) {
    this.#process = child;
    this.#closed = this.#supervise();
  }

  /** @throws {ElectorateError} `startFailed` */
  static async start(): Promise<Watchdog> {
    try {
      const child = spawnWatchdog();
      await once(child, 'spawn');
      return new Watchdog(child);
    } catch (error) {
      if (error instanceof ElectorateError) throw error;
      throw new ElectorateError('startFailed', "The watchdog can't be started", { cause: error });
    }
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  /**
   * Registers a child process for cleanup. It does not throw if the watchdog has exited, so that a node can still
   * be restarted. Returns a function to call at the process's exit, because the system may reuse its id.
   */
  holdProcess(pid: number): () => void {
    this.#send({ ...this.#held, processes: [...this.#held.processes, pid] });
    return () => this.#send({ ...this.#held, processes: this.#held.processes.filter((one) => one !== pid) });
  }

  /**
   * Registers a child process and its descendants for cleanup. Call it before stopping or limiting them.
   *
   * @throws {ElectorateError} `startFailed` if the watchdog has exited.
   */
  holdTree(root: number): void {
    // `kill(0)` would signal the caller's own group, and `kill(-1)` every process.
    invariant(Number.isSafeInteger(root) && root > 1, () => `Not a process created by electorate: ${root}`);
    this.#hold({ ...this.#held, trees: [...this.#held.trees, root] });
  }

  /** Unregisters a process and its descendants. Call it at the process's exit, because the system may reuse its id. */
  releaseTree(root: number): void {
    this.#send({ ...this.#held, trees: this.#held.trees.filter((one) => one !== root) });
  }

  /**
   * Registers a cgroup for cleanup. Call it before creating the cgroup, so that a crash in between cannot
   * leak it.
   */
  holdCgroup(cgroup: HeldCgroup): void {
    this.#hold({ ...this.#held, cgroups: [...this.#held.cgroups, cgroup] });
  }

  releaseCgroup(folder: string): void {
    this.#send({ ...this.#held, cgroups: this.#held.cgroups.filter((one) => one.folder !== folder) });
  }

  /**
   * Registers a temporary folder for recursive removal, by its absolute path. Processes that have it as their
   * `TMPDIR` are killed first.
   */
  holdFolder(folder: string): void {
    invariant(
      isAbsolute(folder) && basename(folder).startsWith('electorate-'),
      () => `Not a temporary folder created by electorate: ${folder}`,
    );
    this.#hold({ ...this.#held, folders: [...this.#held.folders, folder] });
  }

  releaseFolder(folder: string): void {
    this.#send({ ...this.#held, folders: this.#held.folders.filter((one) => one !== folder) });
  }

  /** Stops the watchdog, after it has cleaned up the resources that are still registered. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    this.#endInput();
    await this.#closed;
  }

  /**
   * Resolves when the watchdog is gone for good. Its process ignores Ctrl-C only once it has loaded, so a process that
   * such a signal ends has done nothing yet, and a new one takes its place. If the same signal ends this
   * process too, nothing is cleaned up.
   */
  async #supervise(): Promise<void> {
    try {
      for (let left = maxReplacements; (await endsByInterruption(this.#process)) && left > 0; left -= 1) {
        this.#process = spawnWatchdog();
        this.#send(this.#held);
        if (this.#isDisposed) this.#endInput();
      }
    } catch (error) {
      this.#spawnError = error;
    }
    this.#isGone = true;
  }

  /** Starts the cleanup, and keeps this thread alive until it is done. */
  #endInput(): void {
    this.#process.stdin?.end();
    this.#process.ref();
  }

  #hold(held: Held): void {
    if (this.#isGone) {
      const cause = this.#spawnError;
      const problem =
        cause === undefined
          ? `The watchdog, process ${this.pid}, has exited`
          : "The watchdog can't be restarted";
      const what = `${problem}, so nothing could be cleaned up after a crash`;
      throw new ElectorateError('startFailed', what, { cause });
    }
    this.#send(held);
  }

  /**
   * Sends the watchdog the current list of resources to clean up. It does not throw if the watchdog has
   * exited, because a failed release must not discard a finished measurement.
   */
  #send(held: Held): void {
    this.#held = held;
    if (this.#isGone) return;
    this.#process.stdin?.write(`${JSON.stringify(held)}\n`);
  }
}

function spawnWatchdog(): ChildProcess {
  const child = spawn(process.execPath, [fileURLToPath(packageFiles.watchdog()), watchdogMark], {
    // A separate session keeps terminal signals away from the watchdog. With `/` as its working directory,
    // it does not block the removal of any folder.
    detached: true,
    cwd: '/',
    env: ownProcessEnvironment(),
    // It holds this process's output open, so a test runner that reads it waits for the cleanup. As its own
    // stdout, Node.js would reset the terminal at its exit.
    stdio: ['pipe', 'ignore', 'ignore', ...(process.platform === 'win32' ? [] : [1, 2])],
  });
  // Writes fail once the process has exited, which its `close` event reports.
  child.stdin?.on('error', () => {});
  // Let the command exit even if it never disposes of the watchdog.
  child.unref();
  return child;
}

/** Waits for the end of the process. Rejects if the process could not be spawned. */
async function endsByInterruption(child: ChildProcess): Promise<boolean> {
  await once(child, 'close');
  return child.signalCode !== null && interruptions.includes(child.signalCode);
}
