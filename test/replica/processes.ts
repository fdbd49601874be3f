/** Runs replicas in child processes that a test can kill, suspend and block. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { ReplicaProcess, type Ending } from '../../bench/support/replica-process.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../src/runtime/network/tls/credentials.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import type { ReplicaStatus } from '../../src/replica/status.js';
import type { Counts } from '../state-machines/in-order.js';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { Clients } from '../runtime/storage/durability/lives.js';
import { freePorts } from '../runtime/network/support.js';

const ownProgram = fileURLToPath(new URL('../child-programs/replica.js', import.meta.url));

/** The time in which one replica could act as leader. */
export interface Leadership {
  readonly id: string;
  readonly term: number;
  readonly fromMs: number;
  untilMs: number;
}

type Options = Partial<ReplicaOptions> & {
  readonly counts?: boolean;
  readonly onlyVotes?: boolean;
  readonly shutdownMs?: number;
  /** The program to run, for a replica of another version. */
  readonly program?: string;
  /** If set, stderr is not shown but delivered as lines that begin with `stderr`. */
  readonly mayFail?: boolean;
};

/** Where a replica runs. */
export interface Place {
  /** The address at which peers reach the replica. */
  readonly address: string;
  /** The listen address, if it differs from `address`. */
  readonly listen?: string;
  /** The command prefix that runs the program on that host. */
  readonly command?: readonly string[];
}

/** With these options no lease expires during a test, so only an exit notice can replace a leader. */
export const endlessLeases = {
  electionTimeoutMs: 600_000,
  heartbeatMs: 50,
  electionJitterMs: 300,
  voteTimeoutMs: 2_000,
} as const;

export class Processes implements AsyncDisposable {
  static readonly ids: readonly string[] = ['a', 'b', 'c'];
  readonly ids: readonly string[];
  readonly path: string;
  /** A start can add several, because a competing candidate's term may depose the first leader. */
  readonly leaderships: Leadership[] = [];
  /** The replica of each `exitNoticed` event. */
  readonly noticed: string[] = [];
  readonly #options: Options;
  readonly #places: Readonly<Record<string, Place>>;
  readonly credentials: ReadonlyMap<string, Credentials>;
  readonly #folder: AsyncDisposable;
  /** The newest `acknowledged` of each client. */
  readonly #acknowledged = new Map<string, string>();
  readonly #running = new Map<string, ReplicaProcess>();
  readonly #listeners = new Set<(id: string, words: readonly string[]) => void>();

  private constructor(
    options: Options,
    places: Readonly<Record<string, Place>>,
    credentials: ReadonlyMap<string, Credentials>,
    folder: Awaited<ReturnType<typeof temporaryFolder>>,
  ) {
    this.ids = [...credentials.keys()];
    this.#options = options;
    this.#places = places;
    this.credentials = credentials;
    this.path = folder.path;
    this.#folder = folder;
  }

  static async onThisMachine(): Promise<Readonly<Record<string, Place>>> {
    const ports = await freePorts(3);
    return Object.fromEntries(Processes.ids.map((id, at) => [id, { address: `127.0.0.1:${ports[at]}` }]));
  }

  /** Prepares a process for each place, three by default, with mutual TLS, without starting them. */
  static async create(options: Options = {}, places?: Readonly<Record<string, Place>>): Promise<Processes> {
    const authority = await makeAuthority('g', 1);
    const credentials = new Map<string, Credentials>();
    const found = places ?? (await Processes.onThisMachine());
    for (const id of Object.keys(found))
      credentials.set(id, await makeCredentials(authority, { group: 'g', id, days: 1 }));
    return new Processes(options, found, credentials, await temporaryFolder());
  }

  /** Starts three processes and waits for a leader. */
  static async start(options: Options = {}, places?: Readonly<Record<string, Place>>): Promise<Processes> {
    const processes = await Processes.create(options, places);
    const leads = processes.until((_, [word]) => word === 'leads');
    await Promise.all(processes.ids.map((id) => processes.start(id)));
    await leads;
    return processes;
  }

  /** The replica that most recently began to act as leader. */
  get leader(): string {
    return this.leaderships.at(-1)?.id ?? '';
  }

  get followers(): string[] {
    return this.ids.filter((id) => id !== this.leader);
  }

  /** Calls `listener` with each output line of each process, split into words. */
  listen(listener: (id: string, words: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves with the words of the next matching line. */
  async until(fits: (id: string, words: readonly string[]) => boolean): Promise<readonly string[]> {
    return await new Promise((resolve) => {
      const end = this.listen((id, words) => {
        if (!fits(id, words)) return;
        end();
        resolve(words);
      });
    });
  }

  /** Starts a replica, and resolves when its peers can reach it. */
  async start(id: string, own: Options = {}): Promise<void> {
    const { listen, command = [] } = this.#places[id] ?? {};
    const {
      program = ownProgram,
      mayFail = false,
      ...options
    } = {
      id,
      group: 'g',
      members: this.addressesOf(this.ids),
      listen,
      tls: this.credentials.get(id),
      dataDir: join(this.path, id),
      electionTimeoutMs: 150,
      ...this.#options,
      ...own,
    };
    const child = new ReplicaProcess(
      [...command, process.execPath, program, JSON.stringify(options)],
      mayFail ? { onErrorLine: (line) => this.#hear(id, ['stderr', line]) } : {},
    );
    this.#running.set(id, child);
    child.onLine((line) => this.#hear(id, line.split(' ')));
    await child.prints('ready');
  }

  addressesOf(ids: readonly string[]): Record<string, string> {
    return Object.fromEntries(ids.map((id) => [id, this.#places[id]?.address ?? '']));
  }

  async changeMembers(by: string, ids: readonly string[]): Promise<void> {
    this.tell(by, `members ${JSON.stringify(this.addressesOf(ids))}`);
    await this.until((who, [word]) => who === by && word === 'changed');
  }

  /** Ends a replica, and resolves with its exit code once all its output has been read. */
  async end(id: string, line = 'stop'): Promise<Ending> {
    this.tell(id, line);
    return await this.#processOf(id).ends();
  }

  /** Resolves with the current leadership period, or with the next one if there is no leader. */
  async leading(): Promise<Leadership> {
    for (;;) {
      const leadership = this.leaderships.at(-1);
      if (leadership?.untilMs === Infinity) return leadership;
      await this.until((_, [word]) => word === 'leads');
    }
  }

  async status(id: string): Promise<ReplicaStatus> {
    return (await this.ask(id, 'status', 'status')) as ReplicaStatus;
  }

  /** Waits until a replica has exactly these exit sockets. */
  async untilWatched(id: string, sockets: ReplicaStatus['exitSockets']): Promise<void> {
    await eventually(async () => isDeepStrictEqual((await this.status(id)).exitSockets, sockets));
  }

  /** Waits until each replica follows the leader and has an exit socket of this kind from every peer. */
  async untilAllWatch(kind: 'local' | 'tcp'): Promise<void> {
    for (const id of this.ids) {
      const peers = this.ids.filter((other) => other !== id);
      await this.untilWatched(id, Object.fromEntries(peers.map((peer) => [peer, kind])));
      await eventually(async () => (await this.status(id)).node?.leaderId === this.leader);
    }
    // Let the leader read the TLS session tickets. Dying with unread data would send a reset.
    await this.status(this.leader);
  }

  /** Lists the writes that are lost or applied twice, as read from this replica. A correct run has none. */
  async wrongWrites(id: string): Promise<string[]> {
    // The clients keep writing, so writes acknowledged from now on may be missing from the read.
    const clients = new Clients();
    for (const line of this.#acknowledged.values()) clients.take(line);
    if (clients.acknowledged === 0) return ['nothing was written'];
    return clients.wrongIn((await this.ask(id, 'count', 'counted')) as Counts);
  }

  /** A summary for the test log. */
  get summary(): string {
    const inOrder = this.leaderships.toSorted((a, b) => a.term - b.term);
    const gapsMs = inOrder.slice(1).map(({ fromMs }, at) => fromMs - (inOrder[at]?.untilMs ?? fromMs));
    return `${inOrder.length} leaderships; the longest time without a leader: ${Math.round(Math.max(0, ...gapsMs))} ms`;
  }

  isUp(id: string): boolean {
    return this.#running.get(id)?.isUp === true;
  }

  tell(id: string, line: string): void {
    this.#running.get(id)?.writeLine(line);
  }

  async ask(id: string, word: 'status' | 'count', reply: 'status' | 'counted'): Promise<unknown> {
    const replied = this.until((who, [first]) => who === id && first === reply);
    this.tell(id, word);
    return JSON.parse((await replied).slice(1).join(' '));
  }

  signal(id: string, signal: NodeJS.Signals): void {
    this.#running.get(id)?.signal(signal);
  }

  /** Waits for two more writes by this replica, so that the second one began after this call. */
  async writes(id: string): Promise<void> {
    for (let written = 0; written < 2; written += 1)
      await this.until((who, [word]) => who === id && word === 'acknowledged');
  }

  /** Kills the leader. Resolves when the others write again, and the old leader has restarted and writes too. */
  async failOver(): Promise<void> {
    const { leader: killed, followers } = this;
    await this.kill(killed);
    await Promise.all(followers.map((id) => this.writes(id)));
    await this.start(killed);
    await this.writes(killed);
  }

  /** Kills a replica. Resolves after its exit, with the time of the kill. */
  async kill(id: string): Promise<number> {
    const atMs = sharedNowMs();
    await this.#processOf(id).kill();
    for (const leadership of this.leaderships)
      if (leadership.id === id && leadership.untilMs === Infinity) leadership.untilMs = atMs;
    return atMs;
  }

  /** The pairs of leadership periods that overlap. A correct run has none. */
  get overlaps(): [Leadership, Leadership][] {
    const inOrder = this.leaderships.toSorted((a, b) => a.term - b.term);
    return inOrder.flatMap((leadership, at): [Leadership, Leadership][] => {
      const next = inOrder[at + 1];
      return next !== undefined && leadership.untilMs > next.fromMs ? [[leadership, next]] : [];
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.ids.filter((id) => this.isUp(id)).map((id) => this.kill(id)));
    await this.#folder[Symbol.asyncDispose]();
  }

  #processOf(id: string): ReplicaProcess {
    const child = this.#running.get(id);
    if (child === undefined) throw new Error(`${id} is not running`);
    return child;
  }

  #hear(id: string, words: readonly string[]): void {
    const [word, term, ms] = words;
    if (word === 'leads')
      this.leaderships.push({ id, term: Number(term), fromMs: Number(ms), untilMs: Infinity });
    if (word === 'noticed') this.noticed.push(id);
    if (word === 'acknowledged') this.#acknowledged.set(words[1] ?? '', words.join(' '));
    const ended = this.leaderships.find(
      (leadership) => leadership.id === id && leadership.term === Number(term),
    );
    if (word === 'lost' && ended !== undefined) ended.untilMs = Number(ms);
    for (const listener of this.#listeners) listener(id, words);
  }
}
