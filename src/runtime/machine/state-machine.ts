/** The interface of a user's state machine, and the interface through which a node drives it. */
import type { JsonData } from '../../base/json-value.js';
import type { Jsonable } from '../../base/options/json.js';
import type { Entry } from '../../raft/log.js';

/**
 * A replicated state machine. Export a class that implements this interface as a module's default export, and
 * pass that module's URL as the `stateMachine` option. Each node runs its own instance and applies the same
 * commands in the same order. `apply` must therefore be deterministic: it may not use the clock, randomness
 * or I/O. Any method may be async: the next call waits until its promise has settled.
 *
 * Name the type `Snapshot` if the state contains an `interface`, which TypeScript does not accept as JSON data.
 *
 * @example
 * ```js
 * export default class Counter {
 *   #count = 0;
 *   apply(amount) { return (this.#count += amount); }
 *   query() { return this.#count; }
 *   snapshot() { return this.#count; }
 *   restore(count) { this.#count = count; }
 * }
 * ```
 */
export interface StateMachine<
  Command,
  Result = void,
  Query = never,
  Answer = never,
  Snapshot = JsonData | Uint8Array,
> {
  /**
   * Applies a committed command. The return value becomes the `result` of `propose`, and a thrown error
   * rejects it as the `cause` of `commandFailed`. Both must be the same on every node. Besides JSON data, the
   * result may contain a `Date`, `Map`, `Set`, `bigint` or `Uint8Array`.
   *
   * To reject a command that only a newer version of the class understands, throw an error with the `code`
   * `'unknownCommand'`. The state machine then halts before that command until its node is restarted with a
   * newer class.
   */
  apply(command: Command): Result | PromiseLike<Result>;
  /** Returns the reply to a `read` call. This method must not change the state. */
  query?(query: Query): Answer | PromiseLike<Answer>;
  /**
   * Returns the complete state, as JSON data or bytes, in the form that `restore` accepts. If it throws or
   * returns anything else, the node emits `snapshotFailed` and keeps its log.
   */
  snapshot(): Snapshot | PromiseLike<Snapshot>;
  /**
   * Loads a state that `snapshot` returned, possibly on another node. It is always the first call on a new
   * instance. A returned promise is awaited, and any other return value is ignored. If the snapshot comes from
   * a newer version of the class, throw an error with the `code` `'unknownCommand'` to halt the state machine.
   */
  restore(snapshot: Snapshot): unknown;
}

/**
 * The type of command that `propose` accepts with the state machine `M`. Without a state machine, any
 * JSON-serializable `T` is accepted.
 */
export type CommandOf<M, T> = M extends { apply(command: infer C): unknown } ? C : Jsonable<T>;
/** The type of result that `propose` returns with the state machine `M`, or undefined without one. */
export type ResultOf<M> = M extends { apply(command: never): infer R } ? Awaited<R> : undefined;
/** The type of query that `read` accepts with the state machine `M`. */
export type QueryOf<M> = M extends { query(query: infer Q): unknown } ? Q : never;
/** The type that `read` returns with the state machine `M`. */
export type AnswerOf<M> = M extends { query(query: never): infer A } ? Awaited<A> : never;

/** The serialized result of a command or query. */
export type MachineResult =
  /** The return value as `writeResult` serializes it, or null if it was undefined. */
  | string
  | null
  | Thrown
  /** The command's session has expired. The command was not applied now, but may have been earlier. */
  | { readonly expired: true };

/** A serialized return value that travels as bytes, because it is too large to copy (`large-result.ts`). */
export interface LargeResult {
  /** The text in UTF-8. */
  readonly bytes: Uint8Array;
  /** The length of the text. */
  readonly length: number;
  /** What divergence checks compare, or 0 for the result of a query. */
  readonly digest: Digest;
}

export function isLarge(result: MachineResult | LargeResult): result is LargeResult {
  return typeof result === 'object' && result !== null && 'bytes' in result;
}

/** Stands for a result that no client waits for. It holds only what divergence checks compare (`digestOf`). */
export type Digest = number;

/** The first and last log index of the entries whose results clients wait for. It is empty if `last < first`. */
export type AwaitedRange = readonly [first: number, last: number];

export type CommandResult = MachineResult | LargeResult | Digest | Halt;

/** Returned for a query that was not run, because the answers before it must reach their clients first. */
export const deferred: unique symbol = Symbol('deferred');

/** An error that the state machine threw. A session's result in an older snapshot has only `error`. */
export type Thrown = {
  /** The error's message. */
  readonly error: string;
  /** The error's name, code and other own fields, serialized. */
  readonly fields?: string;
  /** The error's stack. A result that was restored from a snapshot has none. */
  readonly stack?: string;
  /** Set if the query did not throw, but never returned. */
  readonly isStuck?: boolean;
  /** Set if the state machine's thread died with this error while it ran the query. */
  readonly isFatal?: boolean;
  /** Set if the query did not run, because the node has no state machine. */
  readonly isAbsent?: boolean;
};

/** The reply of a state machine that could not take a snapshot. */
export interface NoSnapshot {
  /** The message of the error. */
  readonly failed: string;
}

/** The name of a method of a state machine. */
export type Method = 'apply' | 'query' | 'snapshot' | 'restore';

export interface StuckListener {
  /** One call has run for too long. `method` is null if the thread is blocked outside the four methods. */
  stuck(method: Method | null): void;
  /** The stuck call has returned. */
  resumed(): void;
  /** The thread has exited by itself, perhaps while no call was running. */
  died?(error: Error): void;
}

/** Returned for every call after the state machine has halted at an unknown command. */
export interface Halt {
  /** The message of the error with the code `unknownCommand`. */
  readonly unknown: string;
}

export function isHalt(result: unknown): result is Halt {
  return typeof result === 'object' && result !== null && 'unknown' in result;
}

export type QueryResult = MachineResult | LargeResult | Halt | typeof deferred;

/** A node's interface to its state machine. Calls run in order, concurrently with the Raft core. */
export interface Machine {
  /** Applies entries and returns one result for each. Outside `awaited`, if given, that may be a digest. */
  apply(entries: readonly Entry[], awaited?: AwaitedRange): Promise<readonly CommandResult[]>;
  /** Runs a query. If the state machine gets stuck first, the query ends with a `Halt` as well. */
  query(json: string): Promise<QueryResult>;
  /** Returns the whole state in parts, or no parts if the state machine has halted. */
  snapshot(): Promise<readonly Uint8Array[] | NoSnapshot>;
  restore(parts: readonly Uint8Array[]): Promise<Halt | void>;
  /** Replaces the instance by a new one, as `restore` does first. Absent if no user code runs. */
  reset?(): Promise<unknown>;
  /** A number that changes with each call of the user's class. Absent if no user code runs. */
  readonly progress?: number;
  /** Whether a request waits for the user's class. Absent if no user code runs. */
  readonly isBusy?: boolean;
  /** Starts to watch for calls that run longer than `timeoutMs`. Absent if no user code runs. */
  watch?(timeoutMs: number, listener: StuckListener): void;
  /** Takes the replies that wait in the port of the machine's thread, without waiting for the event loop. */
  drain?(): void;
  close(): Promise<void>;
}
