/** Replicas in processes of their own, each behind a proxy. */
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ForkedReplica } from '../../../bench/support/replica-process.js';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import type { Reply, Group, Notes, Replacement, Request, Settings } from './group.js';
import type { Look } from './history.js';
import { Proxies } from './proxies.js';
import type { Calls, Report } from './replica-process.js';

/**
 * The ports of each proxy and its replica. A port stays reserved until this process exits, so successive
 * groups reuse them.
 */
const portPairs: [number, number][] = [];

/** A data folder, and the ports at which it runs. Several stores may have one name. */
interface Store {
  readonly id: string;
  /** Unique: the name of a founder, or the name and the number of the replacement, as in `n1.2`. */
  readonly folder: string;
  /** The port of its proxy, and its own. */
  ports: readonly [proxy: number, listen: number];
}

interface Running {
  readonly child: ForkedReplica<Calls, Report>;
  isEnding: boolean;
}

export class Replicas implements Group {
  readonly #settings: Settings;
  readonly #notes: Notes;
  readonly #folder: Awaited<ReturnType<typeof temporaryFolder>>;
  readonly #proxies = new Proxies();
  /** The newest store for each name. */
  readonly #stores = new Map<string, Store>();
  readonly #running = new Map<Store, Running>();
  readonly #events = new EventEmitter();
  #placed = 0;
  #replaced = 0;
  #calls = 0;
  #isOver = false;

  private constructor(settings: Settings, notes: Notes, folder: Awaited<ReturnType<typeof temporaryFolder>>) {
    this.#settings = settings;
    this.#notes = notes;
    this.#folder = folder;
  }

  static async start(nodes: number, settings: Settings, notes: Notes): Promise<Group> {
    const group = new Replicas(settings, notes, await temporaryFolder());
    try {
      for (let number = 1; number <= nodes; number += 1) {
        const id = `n${number}`;
        group.#stores.set(id, { id, folder: id, ports: await group.#openPorts(id) });
      }
      await Promise.all(group.ids().map((id) => group.restart(id)));
      return group;
    } catch (error) {
      await group[Symbol.asyncDispose]();
      throw error;
    }
  }

  ids(): readonly string[] {
    return [...this.#stores.keys()];
  }

  async leader(): Promise<string> {
    const [look] = (await once(this.#events, 'look')) as [Look];
    return look.id;
  }

  /** While a replaced process keeps running, calls alternate between it and its successor. */
  async call(at: string, request: Request, patienceMs: number): Promise<Reply> {
    const namesakes = [...this.#running.keys()].filter(({ id }) => id === at);
    const store = namesakes[(this.#calls += 1) % namesakes.length] ?? this.#storeOf(at);
    return await this.#call(store, 'callMap', request, patienceMs);
  }

  async kill(id: string): Promise<void> {
    await this.#end(this.#storeOf(id), 'SIGKILL');
  }

  async restart(id: string): Promise<void> {
    if (this.#isOver) throw new Error('The group has ended');
    const store = this.#storeOf(id);
    const options = {
      ...this.#settings,
      id,
      group: 'judged',
      members: this.#addressesOf(this.ids()),
      listen: `127.0.0.1:${store.ports[1]}`,
      dataDir: join(this.#folder.path, store.folder),
    };
    const script = new URL('replica-process.js', import.meta.url);
    const child = new ForkedReplica<Calls, Report>(script, [JSON.stringify(options)]);
    const running: Running = { child, isEnding: false };
    this.#running.set(store, running);
    child.onReport((report) => this.#record(store, report));
    child.onEnd((ending) => {
      this.#running.delete(store);
      if (!running.isEnding) this.#notes.problems.push(`${store.folder} ended by itself with ${ending}`);
    });
    await child.ready();
  }

  async stop(id: string): Promise<void> {
    this.#running.get(this.#storeOf(id))?.child.signal('SIGSTOP');
  }

  async resume(id: string): Promise<void> {
    this.#running.get(this.#storeOf(id))?.child.signal('SIGCONT');
  }

  async cut(from: string, to: string): Promise<void> {
    this.#proxies.cut(from, to);
  }

  async heal(): Promise<void> {
    this.#proxies.heal();
  }

  async move(id: string): Promise<void> {
    const store = this.#storeOf(id);
    await this.#end(store, 'SIGTERM');
    this.#proxies.closePort(store.ports[0]);
    store.ports = await this.#openPorts(id);
    await this.restart(id);
    await this.#changeMembers(this.ids(), this.ids());
  }

  /** Follows docs/replicas/operating.md: removes the member, and adds its name again with an empty folder. */
  async replace(id: string, { way, signal, duringFault, whileBothRun }: Replacement): Promise<void> {
    const old = this.#storeOf(id);
    const others = this.ids().filter((other) => other !== id);
    const startEmpty = async (): Promise<void> => {
      if (way !== 'newMachine') await this.#end(old, signal);
      const ports = way === 'newMachine' ? await this.#openPorts(id) : old.ports;
      this.#stores.set(id, { id, folder: `${id}.${(this.#replaced += 1)}`, ports });
      await this.restart(id);
    };
    if (way === 'diskLost') await startEmpty();
    await duringFault(() => this.#changeMembers(others, others));
    if (way !== 'diskLost') await startEmpty();
    await duringFault(() => this.#changeMembers(this.ids(), others));
    if (way !== 'newMachine') return;
    await whileBothRun(() => this.#end(old, signal));
    this.#proxies.closePort(old.ports[0]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await Promise.all([...this.#running.keys()].map((store) => this.#end(store, 'SIGKILL')));
    this.#proxies.close();
    await this.#folder[Symbol.asyncDispose]();
  }

  #storeOf(id: string): Store {
    const store = this.#stores.get(id);
    if (store === undefined) throw new Error(`There is no replica ${id}`);
    return store;
  }

  async #end(store: Store, signal: NodeJS.Signals): Promise<void> {
    const running = this.#running.get(store);
    if (running === undefined) return;
    running.isEnding = true;
    await running.child.kill(signal);
  }

  async #openPorts(id: string): Promise<Store['ports']> {
    const ports = (portPairs[this.#placed] ??= await freePorts(2));
    if (this.#isOver) throw new Error('The group has ended');
    this.#placed += 1;
    await this.#proxies.open(id, ...ports);
    return ports;
  }

  #addressesOf(ids: readonly string[]): Record<string, string> {
    return Object.fromEntries(ids.map((id) => [id, `127.0.0.1:${this.#storeOf(id).ports[0]}`]));
  }

  /** Each caller retries refusals itself. When it is down, or is killed during the call, the next one is asked. */
  async #changeMembers(ids: readonly string[], callers: readonly string[]): Promise<void> {
    const members = this.#addressesOf(ids);
    while (!this.#isOver) {
      for (const caller of callers)
        if ((await this.#call(this.#storeOf(caller), 'changeMembers', members)).type === 'applied') return;
      await sleep(100);
    }
    throw new Error('The group has ended');
  }

  async #call<Name extends keyof Calls>(
    store: Store,
    name: Name,
    ...args: Parameters<Calls[Name]>
  ): Promise<Reply> {
    const running = this.#running.get(store);
    if (running === undefined || running.isEnding || !running.child.isReady) return { type: 'refused' };
    try {
      return await running.child.call(name, ...args);
    } catch (error) {
      if ((error as { code?: unknown }).code !== 'processEnded')
        this.#notes.problems.push(`In ${store.folder}: ${error}`);
      return { type: 'unknown' };
    }
  }

  #record({ folder }: Store, report: Report): void {
    if (report.type === 'look') {
      // Two stores of one name are two holders of the lock, even with the same token.
      this.#notes.looks.push({ ...report.look, id: folder });
      this.#events.emit('look', report.look);
    } else this.#notes.problems.push(`In ${folder}: ${report.problem}`);
  }
}
