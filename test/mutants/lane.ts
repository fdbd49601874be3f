/** Runs test files in a copy of the project, in a process that serves many mutants. */
import { fork, type ChildProcess } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testEnvironment } from '../runner/environment.js';
import type { Outcome, Report, Request } from './host/main.js';

/** `stopped` means that the process ended during a test: at the time limit, or by a crash. */
export type Result = Outcome | { readonly type: 'stopped'; readonly title: string };

/** Node.js does not free the modules of earlier mutants, so a process serves only so many requests. */
const requestsPerProcess = 400;

/** Runs one request at a time in a folder that `createLane` made. */
export class Lane {
  readonly #folder: string;
  #host: ChildProcess | null = null;
  #served = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Runs the tests of one file until one fails. Only files in virtual time can share a process. */
  async run(request: Request): Promise<Result> {
    if (!request.isVirtual || this.#served >= requestsPerProcess) this.stop();
    if (request.isVirtual) return await this.#ask(request);
    const restore = this.#plant(request.mutant);
    try {
      return await this.#ask(request);
    } finally {
      this.stop();
      restore();
    }
  }

  /** Kills the process and those that its tests started. The next request starts another. */
  stop(): void {
    const pid = this.#host?.pid;
    this.#host = null;
    this.#served = 0;
    try {
      if (pid !== undefined) process.kill(process.platform === 'win32' ? pid : -pid, 'SIGKILL');
    } catch {
      // All processes of the group have ended already.
    }
  }

  /** Writes the mutant to the disk, where threads and child processes load it. Returns a function that undoes that. */
  #plant(mutant: Request['mutant']): () => void {
    if (mutant === null) return () => {};
    const target = join(this.#folder, 'dist', 'src', mutant.module);
    const original = readFileSync(target);
    copyFileSync(mutant.compiled, target);
    return () => writeFileSync(target, original);
  }

  #ask(request: Request): Promise<Result> {
    const host = (this.#host ??= this.#start(request));
    this.#served += 1;
    return new Promise((resolve) => {
      let title: string | null = null;
      const finish = (result: Result): void => {
        host.off('message', onMessage).off('close', onClose);
        resolve(result);
      };
      const onMessage = (report: Report): void => {
        if (report.type === 'started') title = report.title;
        else finish(report);
      };
      const onClose = (): void => {
        this.stop();
        finish(
          title === null ? { type: 'invalid', error: 'the tests did not load' } : { type: 'stopped', title },
        );
      };
      host.on('message', onMessage).on('close', onClose).send(request);
    });
  }

  #start({ isVirtual }: Request): ChildProcess {
    return fork(new URL('host/main.js', import.meta.url), {
      cwd: this.#folder,
      env: { ...testEnvironment(process.env), ALL_SEEDS: 'true' },
      execArgv: [
        '--experimental-vm-modules',
        '--max-semi-space-size=64',
        // A simulated cluster would load its state machine with `require`, which does not share the modules of the test.
        ...(isVirtual ? ['--no-require-module'] : []),
      ],
      detached: true,
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
  }
}
