/**
 * The node's handle on the worker thread that runs the user's state machine. With a separate thread, neither
 * a slow command nor a large heap delays the node's heartbeats.
 */
import { FailureError, failureOf, type Failure } from '../../base/failure.js';
import { flattenEntries, type Flat } from '../../base/flat-entries.js';
import type { Platform } from '../../base/platform.js';
import type { Entry } from '../../raft/log.js';
import { CallWatch, CurrentCall } from './call-watch.js';
import { lengthOf } from './large-result.js';
import { MachineWorker } from './machine-worker.js';
import {
  deferred,
  isHalt,
  type AwaitedRange,
  type CommandResult,
  type Halt,
  type QueryResult,
  type Machine,
  type NoSnapshot,
  type StuckListener,
  type Thrown,
} from './state-machine.js';

/**
 * A request from the node to the state machine thread. Each gets a reply, in order. The memory of a
 * `CurrentCall` precedes the first request.
 */
export type ToMachine =
  | { readonly type: 'apply'; readonly entries: Flat; readonly awaited: AwaitedRange }
  /** `receivedLength` is the length of all query results that the node had received from this thread when it sent these. */
  | { readonly type: 'query'; readonly queries: readonly string[]; receivedLength: number }
  | { readonly type: 'snapshot' }
  | { readonly type: 'restore'; readonly parts: readonly Uint8Array[] };

/** A reply from the state machine thread. A `failure` is fatal. */
export type FromMachine = { readonly result: unknown } | { readonly failure: Failure };

interface Waiting<T> {
  resolve(result: T): void;
  reject(error: Error): void;
}

type Query = Waiting<QueryResult> & { readonly json: string };

interface Request extends Waiting<unknown> {
  readonly message: ToMachine;
  /** Whether the request calls a method of the user's instance. */
  readonly usesInstance: boolean;
  /** Whether the request must be the first call of an instance. */
  readonly needsNewInstance?: boolean;
  /** The callers of a batch of queries. */
  readonly queries?: readonly Query[];
}

/**
 * How long the node outlives its state machine's thread, in ms. Its last replies must reach their callers, or they
 * would retry at the next leader the very read that has ended the thread.
 */
const lastRepliesMs = 50;

export class MachineThread implements Machine {
  readonly #module: string;
  readonly #node: string;
  readonly #platform: Platform;
  readonly #currentCall = new CurrentCall();
  #worker: MachineWorker<FromMachine>;
  #watch: CallWatch | null = null;
  #listener: StuckListener | null = null;
  readonly #sent: Request[] = [];
  /** A request that waits for a new thread, and the requests behind it. */
  readonly #unsent: Request[] = [];
  /** The queries of the current event loop turn, which are sent as one batch. */
  #queries: Query[] = [];
  #instance: 'new' | 'used' | 'halted' | 'ending' = 'new';
  #receivedLength = 0;
  #isClosed = false;
  #ended: Error | null = null;

  /** @param module the URL of a module whose default export is the state machine class */
  constructor(module: string, node: string, platform: Platform) {
    this.#platform = platform;
    this.#module = module;
    this.#node = node;
    this.#worker = this.#start();
  }

  get progress(): number {
    return this.#currentCall.count;
  }

  get isBusy(): boolean {
    return this.#ended === null && this.#sent.length + this.#unsent.length > 0;
  }

  apply(entries: readonly Entry[], awaited: AwaitedRange = [0, Infinity]): Promise<readonly CommandResult[]> {
    const hasCommand = entries.some(({ payload }) => payload.type === 'command');
    return this.#call({ type: 'apply', entries: flattenEntries(entries), awaited }, hasCommand);
  }

  query(json: string): Promise<QueryResult> {
    if (this.#queries.length === 0) this.#platform.soon(() => this.#flushQueries());
    return new Promise((resolve, reject) => this.#queries.push({ json, resolve, reject }));
  }

  snapshot(): Promise<readonly Uint8Array[] | NoSnapshot> {
    return this.#call({ type: 'snapshot' }, true);
  }

  restore(parts: readonly Uint8Array[]): Promise<Halt | void> {
    return this.#call({ type: 'restore', parts }, true, true);
  }

  reset(): Promise<unknown> {
    return this.#call({ type: 'apply', entries: flattenEntries([]), awaited: [1, 0] }, false, true);
  }

  watch(timeoutMs: number, listener: StuckListener): void {
    this.#listener = listener;
    this.#watch = new CallWatch(this.#platform, this.#currentCall, timeoutMs, {
      stuck: (method) => {
        listener.stuck(method);
        this.#releaseQueries(timeoutMs);
      },
      resumed: () => listener.resumed(),
    });
  }

  drain(): void {
    if (this.#sent.length > 0) this.#worker.drain();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#watch?.close();
    await this.#worker.stop();
  }

  #start(): MachineWorker<FromMachine> {
    const worker = new MachineWorker<FromMachine>(this.#platform, this.#module, this.#node, {
      onMessage: (message) => this.#receive(message),
      onEnded: (error) => {
        if (this.#isClosed) return this.#end(error);
        if (this.#instance !== 'ending') return this.#die(error);
        this.#instance = 'new';
        this.#receivedLength = 0;
        this.#worker = this.#start();
        this.#send();
      },
    });
    worker.port.postMessage(this.#currentCall.memory);
    return worker;
  }

  #call<T>(message: ToMachine, usesInstance: boolean, needsNewInstance: boolean = false): Promise<T> {
    // Send queued queries first, so that the state machine sees all calls in order.
    this.#flushQueries();
    return new Promise<T>((resolve, reject) =>
      this.#enqueue({ message, usesInstance, needsNewInstance, resolve, reject }),
    );
  }

  #flushQueries(): void {
    const queries = this.#queries;
    if (queries.length === 0) return;
    this.#queries = [];
    this.#enqueue({
      message: { type: 'query', queries: queries.map(({ json }) => json), receivedLength: 0 },
      usesInstance: true,
      queries,
      resolve: (results: readonly QueryResult[]) => {
        for (const result of results) this.#receivedLength += lengthOf(result);
        for (const [at, { resolve }] of queries.entries())
          resolve(at < results.length ? (results[at] ?? null) : deferred);
      },
      reject: (error) => {
        for (const { reject } of queries) reject(error);
      },
    });
  }

  #enqueue(request: Request): void {
    if (this.#ended !== null) return request.reject(this.#ended);
    this.#unsent.push(request);
    this.#watch?.expect();
    this.#send();
  }

  #send(): void {
    for (let next; this.#instance !== 'ending' && (next = this.#unsent[0]) !== undefined;) {
      const { message, usesInstance } = next;
      if (next.needsNewInstance === true && this.#instance === 'used') return this.#replaceWhenIdle();
      if (usesInstance && this.#instance === 'new') this.#instance = 'used';
      this.#unsent.shift();
      this.#sent.push(next);
      if (message.type === 'query') message.receivedLength = this.#receivedLength;
      // Transfer a snapshot instead of copying it, because copying 40 MB blocks the node for 40 ms.
      this.#worker.port.postMessage(message, message.type === 'restore' ? memoryOf(message.parts) : []);
    }
  }

  /**
   * Ends the thread, so that the next request gets a new instance on a new one. A second instance on the same thread
   * would share the module's variables with the first, and find its ports and files still open.
   */
  #replaceWhenIdle(): void {
    if (this.#sent.length > 0) return;
    this.#instance = 'ending';
    this.#worker.stop().catch((error: Error) => this.#end(error));
  }

  #receive(reply: FromMachine): void {
    const request = this.#sent.shift();
    if ('failure' in reply) request?.reject(new FailureError(reply.failure));
    else {
      const { result } = reply;
      // A halted instance is never replaced, because the new one would forget the halt.
      if (isHalt(Array.isArray(result) ? result.at(-1) : result)) this.#instance = 'halted';
      request?.resolve(result);
    }
    this.#watch?.replied(this.isBusy);
    this.#send();
  }

  /** Settles the queries that wait for a stuck state machine. */
  #releaseQueries(timeoutMs: number): void {
    const error = `\`query\` did not return within \`stateMachineTimeoutMs\` (${timeoutMs})`;
    this.#failRunningQuery({ error, isStuck: true });
    for (const { resolve } of this.#waitingQueries()) resolve({ unknown: 'the state machine is stuck' });
  }

  /**
   * Fails the query that is running for good, and its copies too, because their callers would otherwise retry at the
   * next leader and do the same harm there.
   */
  #failRunningQuery(failure: Thrown): void {
    const { method, position } = this.#currentCall;
    const running = method === 'query' ? this.#sent[0]?.queries?.[position]?.json : undefined;
    for (const { json, resolve } of this.#waitingQueries()) if (json === running) resolve(failure);
  }

  #waitingQueries(): Query[] {
    this.#flushQueries();
    return [...this.#sent, ...this.#unsent].flatMap(({ queries = [] }) => queries);
  }

  /** Handles an exit of the thread that the node has not asked for. */
  #die(error: Error): void {
    this.#instance = 'ending';
    this.#failRunningQuery({
      error: failureOf('stateMachine', error).reason,
      stack: error.message,
      isFatal: true,
    });
    this.#platform.after(lastRepliesMs, () => this.#end(error));
  }

  #end(error: Error): void {
    this.#ended ??= error;
    this.#watch?.close();
    for (const { reject } of [...this.#sent.splice(0), ...this.#unsent.splice(0)]) reject(this.#ended);
    if (!this.#isClosed) this.#listener?.died?.(this.#ended);
  }
}

/** Returns the buffers underlying these parts, for the transfer list of `postMessage`. */
export function memoryOf(parts: readonly Uint8Array[]): ArrayBuffer[] {
  return [...new Set(parts.map(({ buffer }) => buffer as ArrayBuffer))];
}
