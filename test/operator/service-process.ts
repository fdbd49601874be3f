/** One process of `service.ts`, as its parent sees it. */
import { ForkedReplica } from '../../bench/support/replica-process.js';
import type { ElectorateError, ReplicaOptions } from '../../src/index.js';
import type { Calls, Outcome, Report } from './service.js';

export interface Launch {
  /** The built checkout whose `Replica` the process runs. */
  readonly build: string;
  readonly options: ReplicaOptions;
  /** The release of the state machine. */
  readonly release: number;
  /** The state machine returns other results than a correct one. */
  readonly isDefective: boolean;
}

interface Listener {
  onReport(report: Report): void;
  onUnexpectedExit(description: string): void;
}

export type OutcomeOf<Name extends keyof Calls> = Outcome<Awaited<ReturnType<Calls[Name]>>>;

export class ServiceProcess {
  readonly #process: ForkedReplica<Calls, Report>;
  readonly #sentSignals = new Set<unknown>();
  #stalls = 0;

  constructor({ build, options, release, isDefective }: Launch, listener: Listener) {
    let stderr = '';
    const args = [build, JSON.stringify(options)];
    this.#process = new ForkedReplica(new URL('service.js', import.meta.url), args, {
      env: { ...process.env, JOURNAL_RELEASE: String(release), JOURNAL_DEFECTIVE: String(isDefective) },
      onErrorLine: (line) => (stderr += `\n${line}`),
    });
    this.#process.onReport(listener.onReport);
    this.#process.onEnd((ending) => {
      if (!this.#sentSignals.has(ending)) listener.onUnexpectedExit(`${ending}${stderr}`);
    });
  }

  get isResponsive(): boolean {
    return this.#sentSignals.size === 0 && this.#stalls === 0;
  }

  /** Never rejects. A process that is starting or stalled takes the call later. */
  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<OutcomeOf<Name>> {
    return this.#process.call(name, ...args).then(
      (value) => ({ value }),
      ({ name: errorName, code, message, details }: ElectorateError) => ({
        error: { code: typeof code === 'string' ? code : errorName, message, node: details?.['node'] },
      }),
    );
  }

  async stall(until: Promise<void>): Promise<void> {
    if (this.#sentSignals.size > 0) return;
    this.#stalls += 1;
    this.#process.signal('SIGSTOP');
    await until;
    this.#stalls -= 1;
    if (this.#stalls === 0) this.#process.signal('SIGCONT');
  }

  /** The process has to end by this signal: the service has no handler of its own. */
  async end(signal: NodeJS.Signals): Promise<void> {
    this.#sentSignals.add(signal);
    this.#process.signal(signal);
    this.#process.signal('SIGCONT');
    await this.#process.ended;
  }
}
