/** Replicas in processes of their own, each behind a proxy. */
import { fork, type ChildProcess } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../network/support.js';
import type { Answer, Group, Notes, Request, Settings } from './group.js';
import type { Look } from './history.js';
import { Proxies } from './proxies.js';
import type { Order, Report } from './replica-process.js';

/** Of a proxy and its replica. A port stays reserved until this process ends, so one group after the other uses the same ones. */
const portPairs: [number, number][] = [];

interface Running {
  readonly child: ChildProcess;
  readonly waiting: Map<number, (answer: Answer) => void>;
  state: 'starting' | 'ready' | 'ending';
}

export class Replicas implements Group {
  readonly #settings: Settings;
  readonly #notes: Notes;
  readonly #folder: Awaited<ReturnType<typeof temporaryFolder>>;
  readonly #proxies = new Proxies();
  readonly #places = new Map<string, { readonly address: string; readonly listen: string }>();
  readonly #running = new Map<string, Running>();
  readonly #events = new EventEmitter();
  #placed = 0;
  #orders = 0;
  #isOver = false;

  private constructor(settings: Settings, notes: Notes, folder: Awaited<ReturnType<typeof temporaryFolder>>) {
    this.#settings = settings;
    this.#notes = notes;
    this.#folder = folder;
  }

  static async start(nodes: number, settings: Settings, notes: Notes): Promise<Group> {
    const group = new Replicas(settings, notes, await temporaryFolder());
    try {
      for (let number = 1; number <= nodes; number += 1) await group.#place(`n${number}`);
      await Promise.all(group.ids().map((id) => group.restart(id)));
      return group;
    } catch (error) {
      await group[Symbol.asyncDispose]();
      throw error;
    }
  }

  ids(): readonly string[] {
    return [...this.#places.keys()];
  }

  async leader(): Promise<string> {
    const [look] = (await once(this.#events, 'look')) as [Look];
    return look.id;
  }

  async call(at: string, request: Request, patienceMs: number): Promise<Answer> {
    return await this.#order(at, { request, patienceMs });
  }

  async kill(id: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined) return;
    running.state = 'ending';
    running.child.kill(signal);
    await once(running.child, 'close');
  }

  async restart(id: string): Promise<void> {
    if (this.#isOver) throw new Error('The group has ended');
    const options = {
      ...this.#settings,
      id,
      group: 'judged',
      members: this.#addressesOf(this.ids()),
      listen: this.#places.get(id)?.listen,
      dataDir: join(this.#folder.path, id),
    };
    const child = fork(new URL('replica-process.js', import.meta.url), [JSON.stringify(options)], {
      execArgv: [],
    });
    const running: Running = { child, waiting: new Map(), state: 'starting' };
    this.#running.set(id, running);
    child.on('message', (report: Report) => this.#hear(running, report));
    await new Promise((resolve, reject) => {
      child.once('message', resolve).once('error', reject);
      child.once('close', (code, signal) => {
        this.#running.delete(id);
        for (const answer of running.waiting.values()) answer({ type: 'unknown' });
        if (running.state !== 'ending')
          this.#notes.problems.push(`${id} ended by itself with ${signal ?? code}`);
        reject(new Error(`${id} did not start`));
      });
    });
  }

  async stop(id: string): Promise<void> {
    this.#running.get(id)?.child.kill('SIGSTOP');
  }

  async resume(id: string): Promise<void> {
    this.#running.get(id)?.child.kill('SIGCONT');
  }

  async cut(from: string, to: string): Promise<void> {
    this.#proxies.cut(from, to);
  }

  async heal(): Promise<void> {
    this.#proxies.heal();
  }

  async move(id: string): Promise<void> {
    await this.kill(id, 'SIGTERM');
    await this.#place(id);
    await this.restart(id);
    await this.#changeMembers(this.ids());
  }

  async replace(id: string): Promise<void> {
    const added = `n${this.#placed + 1}`;
    await this.#place(added);
    await this.restart(added);
    await this.#changeMembers(this.ids().filter((other) => other !== id));
    await this.kill(id);
    this.#places.delete(id);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await Promise.all([...this.#running.keys()].map((id) => this.kill(id)));
    this.#proxies.close();
    await this.#folder[Symbol.asyncDispose]();
  }

  async #place(id: string): Promise<void> {
    const [port, target] = (portPairs[this.#placed] ??= await freePorts(2));
    if (this.#isOver) throw new Error('The group has ended');
    this.#placed += 1;
    this.#places.set(id, { address: `127.0.0.1:${port}`, listen: `127.0.0.1:${target}` });
    await this.#proxies.open(id, port, target);
  }

  #addressesOf(ids: readonly string[]): Record<string, string> {
    return Object.fromEntries(ids.map((id) => [id, this.#places.get(id)?.address ?? '']));
  }

  async #changeMembers(ids: readonly string[]): Promise<void> {
    const { type } = await this.#order(ids[0] ?? '', { members: this.#addressesOf(ids) });
    if (type !== 'applied') throw new Error(`${ids[0]} did not change the members`);
  }

  async #order(id: string, order: Order): Promise<Answer> {
    const running = this.#running.get(id);
    if (running?.state !== 'ready') return { type: 'refused' };
    const number = (this.#orders += 1);
    running.child.send({ number, order }, () => {});
    return await new Promise((resolve) => running.waiting.set(number, resolve));
  }

  #hear(running: Running, report: Report): void {
    if (report.type === 'answer') {
      running.waiting.get(report.number)?.(report.answer);
      running.waiting.delete(report.number);
    } else if (report.type === 'look') {
      this.#notes.looks.push(report.look);
      this.#events.emit('look', report.look);
    } else if (report.type === 'problem') this.#notes.problems.push(report.problem);
    else if (running.state === 'starting') running.state = 'ready';
  }
}
