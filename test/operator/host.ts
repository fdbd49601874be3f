/**
 * One data folder, with its name, its address, and the service manager that restarts its process after a
 * crash.
 */
import { findIdentity } from '../../src/runtime/data-dir/identity.js';
import type { ReplicaStatus } from '../../src/index.js';
import type { History } from './history.js';
import { ServiceProcess, type Launch, type OutcomeOf } from './service-process.js';
import type { Calls, Report } from './service.js';
import { within } from './waiting.js';

const replyTimeoutMs = 5_000;

interface Listener {
  onReport(host: Host, report: Report, processName: string): void;
  onUnexpectedExit(host: Host, description: string): void;
}

export class Host {
  readonly id: string;
  /** Tells the folders of one id apart: `a1`, `a2`. */
  readonly name: string;
  readonly folder: string;
  readonly monitorAt: string;
  address: string;
  /** The history that the folder belongs to. */
  history: History;
  /** The folder is a backup, and the group has seen a later state of its store. */
  isOldCopy = false;
  /** The last position in the journal that the folder is known to hold. */
  heldPosition = -1;
  /** The digest of its state machine after each probe. */
  readonly digests: Map<string, string> = new Map();
  readonly #listener: Listener;
  #launch: Launch | null = null;
  #process: ServiceProcess | null = null;
  #starts = 0;

  constructor(
    init: Pick<Host, 'id' | 'name' | 'folder' | 'monitorAt' | 'address' | 'history'>,
    listener: Listener,
  ) {
    this.id = init.id;
    this.name = init.name;
    this.folder = init.folder;
    this.monitorAt = init.monitorAt;
    this.address = init.address;
    this.history = init.history;
    this.#listener = listener;
  }

  /** The operator has started it and not stopped it. Its process may be down because of a fault. */
  get isStarted(): boolean {
    return this.#launch !== null;
  }

  get isResponsive(): boolean {
    return this.isStarted && this.#process?.isResponsive === true;
  }

  /** The name by which configurations know its store. */
  get store(): string | undefined {
    return findIdentity(this.folder)?.group;
  }

  start(launch: Launch): void {
    this.#launch = launch;
    this.#starts += 1;
    const processName = `${this.name} (process ${this.#starts})`;
    this.#process = new ServiceProcess(launch, {
      onReport: (report) => this.#listener.onReport(this, report, processName),
      onUnexpectedExit: (description) => this.#listener.onUnexpectedExit(this, description),
    });
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    this.#launch = null;
    await this.#process?.end(signal);
  }

  /** Kills the process, and restarts it later unless the operator has stopped or restarted it by then. */
  async crash(until: Promise<void>): Promise<void> {
    const killed = this.#process;
    await Promise.all([killed?.end('SIGKILL'), until]);
    if (this.#process === killed && this.#launch !== null) this.start(this.#launch);
  }

  async stall(until: Promise<void>): Promise<void> {
    await this.#process?.stall(until);
  }

  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<OutcomeOf<Name>> {
    if (this.#process === null) throw new Error(`${this.name} was never started`);
    return this.#process.call(name, ...args);
  }

  /** Null: the process does not reply. */
  async status(): Promise<ReplicaStatus | null> {
    const outcome = this.isResponsive ? await within(replyTimeoutMs, this.call('status')) : null;
    return outcome === null || outcome.error !== undefined ? null : outcome.value;
  }

  /** The result of the readiness probe. Null: there is none. */
  async isReady(): Promise<boolean | null> {
    try {
      const signal = AbortSignal.timeout(replyTimeoutMs);
      const response = await fetch(`http://${this.monitorAt}/ready`, { signal });
      await response.text();
      return response.ok;
    } catch {
      return null;
    }
  }
}
