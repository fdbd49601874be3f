/** Runs a node whose ports the test holds: on this thread with test doubles, or on its own worker thread. */
import { MessageChannel, Worker, type MessagePort } from 'node:worker_threads';
import type { ExecutionContext } from 'ava';
import { wrap, type Endpoint, type Remote } from 'comlink';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { runActor } from '../../../src/runtime/actor/port-host.js';
import type { NodeEvent, NodeEvents } from '../../../src/runtime/actor/node-events.js';
import type { NodeControl } from '../../../src/runtime/actor/node-requests.js';
import type { Runtime } from '../../../src/runtime/actor/runtime.js';
import { nodeEventLoop } from '../../../src/base/time/clock.js';
import { KeepAlive } from '../../../src/runtime/client/keep-alive.js';
import { Requests, type NodeReply } from '../../../src/runtime/client/requests.js';
import { flattenMessage, type FlatMessage } from '../../../src/base/flat-entries.js';
import type {
  FromNode,
  ChannelEnd,
  NodeInit,
  ToNode,
  NodeSettings,
} from '../../../src/runtime/actor/node-ports.js';
import { asNodeId } from '../../../src/raft/brands.js';
import type { Message } from '../../../src/raft/messages.js';
import { standardRules, type CoreOptions } from '../../../src/raft/options.js';
import { step } from '../../../src/raft/step.js';
import { createJournal } from '../../../src/runtime/storage/memory-store.js';
import type { Store, StoreBatch, StoredState } from '../../../src/runtime/storage/store.js';
import { SharedCounters } from '../../../src/runtime/actor/shared-counters.js';
import type { EventLoop } from '../../../src/base/time/event-loop.js';
import { createBurdens } from '../../../src/runtime/actor/burdens/burdens.js';
import { nothing } from '../storage/stores.js';
import { SteppedLoop } from './stepped-loop.js';

const roster = ['n1', 'n2', 'n3'].map(asNodeId);

/** Timeouts so long that no timer fires during a test. */
export const slow: CoreOptions = coreOptions({
  electionTimeoutMs: 600_000,
  electionJitterMs: 600_000,
  heartbeatMs: 300_000,
  retryJitterMs: 2,
  successorSlotMs: 4,
  rules: { ...standardRules, promptStart: false, restartWait: false },
});

/** The settings of n1 in a group of three, with a new store in memory. */
export function nodeSettings(): NodeSettings {
  return {
    id: asNodeId('n1'),
    group: 'group',
    incarnation: 1,
    roster,
    configuration: { voters: roster, oldVoters: null, learners: [] },
    options: slow,
    seed: 1,
    store: { kind: 'memory', journal: createJournal() },
    stateMachine: null,
    stateMachineTimeoutMs: 20_000,
    snapshotAfter: 10_000,
    mailbox: { control: 100, data: 100 },
    voteLog: null,
  };
}

export interface TestNode {
  readonly init: NodeInit;
  readonly control: Remote<NodeControl>;
  /** All messages that the node has sent so far. */
  readonly sent: FlatMessage[];
  readonly events: NodeEvent[];
  propose(json: string): Promise<NodeReply>;
  tell(input: ToNode): void;
  deliver(...messages: readonly Message[]): void;
  /** Gives the node its end of a direct channel. */
  join(end: ChannelEnd): void;
  /**
   * Resolves as soon as `holds` returns a value. Checks again whenever the node sends or, on this thread,
   * handles something.
   */
  until<T>(holds: () => T | undefined | false): Promise<T>;
  /** Closes the Raft port: the normal stop. */
  close(): void;
}

export interface LocalNode extends Attached {
  /** The node's time, unless the test has passed another loop. */
  readonly loop: SteppedLoop;
  /** The promise returned by `runActor`. */
  readonly done: Promise<void>;
}

export interface ThreadNode extends Attached {
  readonly worker: Worker;
  readonly exited: Promise<{ code: number; error: Error | null }>;
}

interface Ports {
  readonly raft: MessagePort;
  readonly control: MessagePort;
  readonly request: MessagePort;
  readonly event: MessagePort;
}

function prepare(changes: Partial<NodeInit>): { init: NodeInit; ports: Ports } {
  const raft = new MessageChannel();
  const control = new MessageChannel();
  const event = new MessageChannel();
  const request = new MessageChannel();
  const init: NodeInit = {
    ...nodeSettings(),
    hangGate: new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT),
    counters: SharedCounters.allocate(),
    raftPort: raft.port2,
    controlPort: control.port2,
    requestPort: request.port2,
    eventPort: event.port2,
    ...changes,
  };
  return {
    init,
    ports: { raft: raft.port1, control: control.port1, request: request.port1, event: event.port1 },
  };
}

interface Attached extends TestNode {
  readonly received: FromNode[];
  /** Checks the pending `until` conditions again. */
  notify(): void;
}

function attach(init: NodeInit, ports: Ports, clock: Pick<EventLoop, 'nowMs'>): Attached {
  const received: FromNode[] = [];
  const counters = new SharedCounters(init.counters);
  const requests = new Requests(
    ports.request,
    new KeepAlive({ ref: () => undefined, unref: () => undefined }),
  );
  const sent: FlatMessage[] = [];
  const events: NodeEvent[] = [];
  let waiting: (() => void)[] = [];
  const notify = (): void => {
    const asked = waiting;
    waiting = [];
    for (const ask of asked) ask();
  };
  ports.raft.on('message', (message: FromNode) => {
    received.push(message);
    if (message.type === 'outgoing') {
      counters.fromNode.leave(message.messages.length);
      sent.push(...message.messages);
    }
    notify();
  });
  ports.event.on('message', (batch: NodeEvents) => {
    events.push(...batch);
    notify();
  });
  return {
    init,
    received,
    sent,
    events,
    notify,
    control: wrap<NodeControl>(ports.control as unknown as Endpoint),
    propose: (json) => requests.propose({ type: 'command', json }, undefined),
    tell: (input) => ports.raft.postMessage(input),
    join: (end) => ports.raft.postMessage({ type: 'join', ...end } satisfies ToNode, [end.port]),
    deliver(...messages) {
      const sentMs = clock.nowMs();
      counters.toNode.enter(messages.length);
      ports.raft.postMessage({
        type: 'deliver',
        messages: messages.map((message) => ({ message: flattenMessage(message), sentMs })),
      });
    },
    until: (holds) =>
      new Promise((resolve) => {
        const ask = (): void => {
          const value = holds();
          if (value === undefined || value === false) waiting.push(ask);
          else resolve(value);
        };
        ask();
      }),
    close: () => ports.raft.close(),
  };
}

/** Runs a node on this thread in virtual time, started by default, and stops it when the test ends. */
export async function startLocal(
  t: ExecutionContext,
  changes: Partial<NodeInit> = {},
  parts: Partial<Runtime> = {},
  { begin = true, run = runActor }: { readonly begin?: boolean; readonly run?: typeof runActor } = {},
): Promise<LocalNode> {
  const { init, ports } = prepare(changes);
  const stepOf = parts.step ?? step;
  const loop = new SteppedLoop();
  const done = run(init, {
    // An import on demand would take real time, which a test that steps the loop cannot wait for.
    createBurdens: async (deps) => createBurdens(deps),
    loop,
    ...parts,
    step(...turn) {
      setImmediate(() => node.notify());
      return stepOf(...turn);
    },
  });
  const node = { ...attach(init, ports, parts.loop ?? loop), loop, done };
  t.teardown(async () => {
    node.close();
    ports.request.close();
    ports.control.close();
    await done.catch(() => {});
  });
  await node.until(() => node.received[0]);
  if (begin) node.tell({ type: 'begin' });
  return node;
}

/**
 * Runs a node on its own thread, either started or with its port already closed. The thread ends with the
 * test.
 */
export async function startThread(
  t: ExecutionContext,
  changes: Partial<NodeInit> = {},
  { closed = false }: { readonly closed?: boolean } = {},
): Promise<ThreadNode> {
  const { init, ports } = prepare(changes);
  const worker = new Worker(new URL('../../../workers/raft-node.js', import.meta.url), {
    name: init.id,
    workerData: init,
    transferList: [init.raftPort, init.controlPort, init.requestPort, init.eventPort],
  });
  const exited = new Promise<{ code: number; error: Error | null }>((resolve) => {
    let error: Error | null = null;
    worker.once('error', (thrown: Error) => {
      error = thrown;
    });
    worker.once('exit', (code) => resolve({ code, error }));
  });
  const node = { ...attach(init, ports, nodeEventLoop), worker, exited };
  if (closed) node.close();
  t.teardown(async () => {
    ports.request.close();
    ports.control.close();
    await worker.terminate();
  });
  // A message that a thread posted before exiting can arrive after its exit event.
  await (closed ? exited : node.until(() => node.received[0]));
  node.tell({ type: 'begin' });
  return node;
}

/** A store whose writes wait until the test lets them succeed or fail. */
export class HeldStore implements Store {
  readonly initial: StoredState = nothing;
  readonly written: StoreBatch[] = [];
  /** How many writes have begun. */
  writes = 0;
  closed = false;
  #settle: ((error: Error | null) => void) | null = null;
  #begun: () => void = () => {};
  /** Resolves when the next write has begun. */
  begun: Promise<void> = this.#next();

  write(batch: StoreBatch): Promise<void> {
    this.writes += 1;
    this.#begun();
    return new Promise((resolve, reject) => {
      this.#settle = (error) => {
        this.begun = this.#next();
        if (error !== null) return reject(error);
        const { hardState, truncateFrom, entries, base } = batch;
        this.written.push({ hardState, truncateFrom, entries, base });
        return resolve();
      };
    });
  }

  saveSnapshot(): Promise<void> {
    return Promise.resolve();
  }

  readSnapshot(): Promise<null> {
    return Promise.resolve(null);
  }

  recordDivergence(): void {}
  clearDivergence(): void {}

  succeed(): void {
    this.#settle?.(null);
  }

  fail(message: string): void {
    this.#settle?.(new Error(message));
  }

  close(): Promise<void> {
    this.closed = true;
    return Promise.resolve();
  }

  #next(): Promise<void> {
    return new Promise((resolve) => {
      this.#begun = resolve;
    });
  }
}
