/** The hosts of one round: starts and stops them, passes their reports to the checks, and logs every step. */
import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import type { ClusterEvent } from '../../src/index.js';
import { makeCredentials, type Authority } from '../../src/runtime/network/tls/certificates.js';
import { freePorts } from '../runtime/network/support.js';
import { History } from './history.js';
import { Host } from './host.js';
import type { Launch } from './service-process.js';
import type { Report } from './service.js';
import type { Tally } from './tally.js';
import { hangLimitMs, retry, slowdown, within } from './waiting.js';

export const groupName = 'operated';

/** What the operator deploys. A replica takes a change over when the operator next starts it. */
export interface Settings {
  build: string;
  release: number;
  /** On a quiet machine. */
  electionTimeoutMs: number;
  snapshotAfter: number;
  /** Null: the group runs without TLS. */
  tls: { readonly issuer: Authority; readonly trusted: readonly Authority[] } | null;
}

/** `freePorts` reserves a port until this process ends, so the rounds, which run one by one, share them. */
const ports: number[] = [];

export class Group {
  readonly folder: string;
  readonly settings: Settings;
  readonly tally: Tally;
  readonly hosts: Host[] = [];
  readonly steps: string[] = [];
  /** Emits `reconfigured` when a replica learns a configuration or installs a snapshot. */
  readonly events: EventEmitter = new EventEmitter().setMaxListeners(0);
  /** The members that the operator wants. */
  members: readonly Host[] = [];
  /** The hosts that were last started with no other host in the option `members`. */
  readonly listingOnlyItself: Set<Host> = new Set<Host>();
  /**
   * Hosts that the option `members` lists as well: the operator has not taken them out, or is about to add
   * them.
   */
  alsoListed: readonly Host[] = [];
  history: History = new History();
  /** The host that has received the newest token of this history. */
  lastLeader: Host | null = null;
  /** A defective state machine has run, so `outcomesDiffer` is no failure. */
  mayOutcomesDiffer = false;
  readonly #ended = new AbortController();
  readonly #startMs = performance.now();
  #usedPorts = 0;

  constructor(folder: string, settings: Settings, tally: Tally) {
    this.folder = folder;
    this.settings = settings;
    this.tally = tally;
  }

  /** Aborts at the first failure, with the failure as its reason, or when the round is over. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** The hosts that run although the operator does not want them as members. */
  get strays(): Host[] {
    return this.hosts.filter((host) => host.isStarted && !this.members.includes(host));
  }

  log(step: string): void {
    const seconds = ((performance.now() - this.#startMs) / 1000).toFixed(2);
    if (!this.signal.aborted) this.steps.push(`${seconds.padStart(7)}  ${step}`);
  }

  /** Ends the round if there is a violation. */
  check(violation: string | null): void {
    if (violation !== null) this.#ended.abort(new Error(violation));
  }

  until(goal: string, attempt: () => Promise<string | null>): Promise<void> {
    return retry(goal, this.signal, attempt);
  }

  async newAddress(): Promise<string> {
    const at = this.#usedPorts;
    this.#usedPorts += 1;
    while (ports.length <= at) ports.push(...(await freePorts(3)));
    return `127.0.0.1:${ports[at]}`;
  }

  /** A host with an empty folder, which is neither started nor a member. */
  async newHost(id: string, address?: string): Promise<Host> {
    const name = `${id}${this.hosts.filter((other) => other.id === id).length + 1}`;
    const addresses = { address: address ?? (await this.newAddress()), monitorAt: await this.newAddress() };
    const host = new Host(
      { id, name, folder: join(this.folder, name), history: this.history, ...addresses },
      {
        onReport: (from, report, processName) => this.#receive(from, report, processName),
        onUnexpectedExit: (from, description) => this.check(`Unexpected exit: ${from.name}: ${description}`),
      },
    );
    this.hosts.push(host);
    return host;
  }

  /** Starts the process, and does not wait for its replica. */
  async start(host: Host, own: Partial<Settings> & Partial<Pick<Launch, 'isDefective'>> = {}): Promise<void> {
    const settings = { ...this.settings, ...own };
    const { build, release, tls, snapshotAfter, isDefective = false } = settings;
    const electionTimeoutMs = Math.round(settings.electionTimeoutMs * slowdown());
    const { id, folder: dataDir, monitorAt } = host;
    const listed = [host, ...this.members, ...this.alsoListed].filter(
      (each, at, all) =>
        all.findIndex((other) => other.id === each.id || other.address === each.address) === at,
    );
    const credentials = tls && {
      ...(await makeCredentials(tls.issuer, { group: groupName, id, days: 100 })),
      ca: tls.trusted.map(({ cert }) => cert).join('\n'),
    };
    const members = addressesOf(listed);
    if (listed.length === 1) this.listingOnlyItself.add(host);
    else this.listingOnlyItself.delete(host);
    const options = { id, group: groupName, members, dataDir, monitorAt, electionTimeoutMs, snapshotAfter };
    this.signal.throwIfAborted();
    this.log(`start ${describe([host])} (members ${describe(listed)}, timeout ${electionTimeoutMs} ms)`);
    host.start({ build, release, isDefective, options: { ...options, tls: credentials } });
  }

  async stop(hosts: readonly Host[], signal: NodeJS.Signals): Promise<void> {
    const started = hosts.filter((host) => host.isStarted);
    if (started.length === 0) return;
    this.log(`stop ${describe(started)} with ${signal}`);
    const stopped = await within(hangLimitMs(), Promise.all(started.map((host) => host.stop(signal))));
    if (stopped === null) throw new Error(`Hang: ${describe(started)} did not end after ${signal}`);
  }

  /** Ends the round and all its processes. */
  async close(): Promise<void> {
    this.#ended.abort(new Error('The round is over'));
    await Promise.all(this.hosts.map((host) => host.stop('SIGKILL')));
  }

  #receive(host: Host, report: Report, processName: string): void {
    // Members that a recovery has left out may lead among themselves. Only their tokens count then.
    const isCurrent = host.history === this.history;
    if (report.type === 'token') {
      this.log(`  ${host.name} leads with token ${report.term}`);
      this.check(host.history.checkToken(report.term, processName));
      // A process that was stalled may report an earlier token late.
      if (isCurrent && report.term === this.history.highestToken) this.lastLeader = host;
    } else if (report.type === 'acknowledged' && isCurrent) {
      this.tally.acknowledged += 1;
      this.check(this.history.checkWrite(report.write));
    } else if (report.type === 'digest') host.digests.set(report.value, report.digest);
    // The operator kills processes in mid-write.
    // The events and the convergence show whether a halt or a divergence was intended.
    else if (report.type === 'warning' && isCurrent && !host.isOldCopy)
      this.check(
        /has dropped|has halted|have diverged/u.test(report.message)
          ? null
          : `${host.name} warns: ${report.message}`,
      );
    else if (report.type === 'event') this.#observe(host, report.event, isCurrent && !host.isOldCopy);
  }

  #observe(host: Host, event: ClusterEvent, isSound: boolean): void {
    if (event.type === 'configurationInForce' || event.type === 'snapshotInstalled') {
      this.events.emit('reconfigured', host);
      return;
    }
    if (event.type === 'exited' && event.planned) return;
    const description = `${host.name} reports ${JSON.stringify(event)}`;
    const isLeaving = event.type === 'failed' || event.type === 'storeLost';
    if (isLeaving && isSound) this.check(`A sound store has left: ${description}`);
    else if (isLeaving || (event.type === 'outcomesDiffer' && this.mayOutcomesDiffer))
      this.log(`  ${host.name} reports ${event.type}`);
    else this.check(`Unexpected event: ${description}`);
  }
}

export function addressesOf(hosts: readonly Host[]): Record<string, string> {
  return Object.fromEntries(hosts.map(({ id, address }) => [id, address]));
}

/** For example `a1:11001 b2:11002`: the folders with their ports. */
export function describe(hosts: readonly Host[]): string {
  return hosts.map(({ name, address }) => `${name}:${address.split(':')[1]}`).join(' ');
}
