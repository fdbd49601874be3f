/**
 * Applies the loads that act on the processes of single nodes. It runs in the command's process, which no load
 * blocks and whose watchdog outlives the run.
 */
import { seedOf } from '../../../base/random-streams.js';
import type { Watchdog } from '../../../cluster/watchdog.js';
import type { NodeId } from '../../../raft/brands.js';
import type { IdleNeighbours } from '../burners.js';
import { failure } from '../cgroup/hold-in-cgroup.js';
import { chosenNodes } from '../level.js';
import type { ContainerLoad, LoadGenerator } from '../load-generator.js';
import type { Evidence, NodePause } from '../pressure.js';
import { endAll, type RunningLoad } from '../running-load.js';
import { NodeContainer } from './node-container.js';

/** The current leader, and the process of each node, which is null while the node is down. */
export interface NodeProcesses {
  readonly leader: NodeId;
  readonly pids: ReadonlyMap<NodeId, number | null>;
}

interface Part {
  readonly generator: LoadGenerator & ContainerLoad;
  readonly prepared: IdleNeighbours[];
  readonly running: Map<NodeContainer, RunningLoad>;
  /** Every node that has had this load. */
  readonly targets: Set<NodeContainer>;
}

/** The containers of one run. Call `end` before disposing of them. */
export class NodeContainers implements AsyncDisposable {
  readonly #parts: readonly Part[];
  readonly #watchdog: Watchdog;
  readonly #seed: number;
  readonly #containers = new Map<NodeId, NodeContainer>();
  readonly #ended = new AbortController();
  /** The loads of former leaders, which may still be completing a pause. */
  readonly #ending: ReturnType<typeof endAll>[] = [];
  #updated: Promise<void> = Promise.resolve();
  #beganMs: number | null = null;
  #starts = 0;

  constructor(generators: readonly LoadGenerator[], watchdog: Watchdog, seed: number) {
    this.#parts = generators
      .flatMap((generator): Part[] =>
        'beginIn' in generator ? [{ generator, prepared: [], running: new Map(), targets: new Set() }] : [],
      )
      // Only a later leader's burners take time to start. With them first, all its loads begin together.
      .toSorted((a, b) => Number(b.generator.kind === 'burners') - Number(a.generator.kind === 'burners'));
    this.#watchdog = watchdog;
    this.#seed = seed;
  }

  get pauses(): NodePause[] {
    return [...this.#containers.values()].flatMap(({ pauses }) => pauses);
  }

  /** The nodes that have had a quota of their own. */
  get limited(): NodeId[] {
    return [...this.#containers.values()].filter(({ wasLimited }) => wasLimited).map(({ id }) => id);
  }

  isSuspended(id: NodeId): boolean {
    return this.#containers.get(id)?.isSuspended ?? false;
  }

  /**
   * Starts the loads' processes before the run, so that their startup is not measured as time under load.
   * @throws {ElectorateError} `startFailed`
   */
  async prepare(nodeCount: number): Promise<void> {
    for (const { generator, prepared } of this.#parts) {
      const { nodes, prepare } = generator;
      if (prepare === undefined) continue;
      const count = nodes === 'all' ? nodeCount : typeof nodes === 'string' ? 1 : nodes.length;
      while (prepared.length < count) prepared.push(await prepare());
    }
  }

  /**
   * Takes in a node's process before it runs. A quota that does not depend on who leads holds from now on.
   * @throws {ElectorateError} `startFailed`
   */
  admit(id: NodeId, pid: number): Promise<void> {
    return this.#inTurn(async () => {
      const container = this.#containerOf(id);
      container.setProcess(pid);
      for (const part of this.#parts) {
        const { kind, nodes } = part.generator;
        const isTarget = typeof nodes === 'string' ? nodes === 'all' : nodes.includes(id);
        if (kind !== 'quota' || !isTarget) continue;
        await container.makeCgroup();
        await this.#beginIn(container, part, 0);
      }
    });
  }

  /**
   * The first call starts the loads. Later calls follow restarts and new leaders.
   * @throws {ElectorateError} `startFailed`
   */
  update(processes: NodeProcesses): Promise<void> {
    return this.#inTurn(() => this.#update(processes));
  }

  /**
   * Ends all loads, and returns the evidence of each.
   * @throws {ElectorateError} `leftBehind`
   */
  async end(): Promise<(Evidence & { readonly text: string })[]> {
    const durationMs = this.#beganMs === null ? 0 : performance.now() - this.#beganMs;
    this.#ended.abort();
    // `update` reports its own failure.
    await this.#updated.catch(() => {});
    this.#ending.push(
      endAll(this.#parts.flatMap(({ prepared, running }) => [...prepared, ...running.values()])),
    );
    for (const result of (await Promise.all(this.#ending)).flat())
      if (result.status === 'rejected')
        throw failure('leftBehind', "A node's load can't be ended", result.reason);
    const all = [...this.#containers.values()];
    for (const container of all) container.readThrottling();
    return this.#parts.map(({ generator, targets }) => ({
      text: generator.text,
      ...generator.evaluateIn({ targets: [...targets], all, durationMs }),
    }));
  }

  /** @throws {ElectorateError} `leftBehind`. The watchdog then removes the remaining cgroups. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const container of this.#containers.values()) await container[Symbol.asyncDispose]();
  }

  /** Applies a change after the earlier ones, unless the loads have ended. */
  async #inTurn(change: () => Promise<void>): Promise<void> {
    if (this.#ended.signal.aborted) return;
    try {
      await (this.#updated = this.#updated.then(change));
    } catch (error) {
      throw failure('startFailed', "The load can't be applied to a node", error);
    }
  }

  #containerOf(id: NodeId): NodeContainer {
    const container = this.#containers.get(id) ?? new NodeContainer(id, this.#watchdog);
    this.#containers.set(id, container);
    return container;
  }

  async #update({ leader, pids }: NodeProcesses): Promise<void> {
    const isFirst = this.#beganMs === null;
    const ids = [...pids.keys()];
    // The other nodes stay where they are. On a busy machine, a cgroup would give them more CPU than in the control.
    const limited = new Set(
      this.#parts.flatMap(({ generator: { kind, nodes } }) =>
        kind === 'quota' ? chosenNodes(nodes === 'current-leader' ? 'all' : nodes, leader, ids) : [],
      ),
    );
    for (const [id, pid] of pids) {
      const container = this.#containerOf(id);
      container.setProcess(pid);
      if (isFirst && limited.has(id)) await container.makeCgroup();
      if (isFirst) container.beginRun();
    }
    for (const part of this.#parts) {
      const { nodes } = part.generator;
      if (nodes === 'current-leader') await this.#moveTo(part, [leader]);
      else if (isFirst) await this.#moveTo(part, chosenNodes(nodes, leader, ids));
    }
    if (isFirst) this.#beganMs = performance.now();
  }

  async #moveTo(part: Part, ids: readonly NodeId[]): Promise<void> {
    const { running } = part;
    for (const [container, load] of running) {
      if (ids.includes(container.id)) continue;
      running.delete(container);
      this.#ending.push(endAll([load]));
    }
    const starts = ids.map((id, at) => this.#beginIn(this.#containerOf(id), part, at / ids.length));
    // A failure is thrown only when `end` can find all the loads that did start.
    await Promise.allSettled(starts);
    await Promise.all(starts);
  }

  async #beginIn(
    container: NodeContainer,
    { generator, prepared, running, targets }: Part,
    phase: number,
  ): Promise<void> {
    if (running.has(container)) return;
    const seed = seedOf(this.#seed, `${generator.text} ${this.#starts++}`);
    targets.add(container);
    const context = { prepared: prepared.pop(), seed, phase, ended: this.#ended.signal };
    running.set(container, await generator.beginIn(container, context));
  }
}
