/** The error class of the public API. Internal bugs throw `InvariantError` instead. */
import type { JsonValue } from './json-value.js';

/**
 * The stable `code` of an {@link ElectorateError}. Programs should branch on the code, not on the message.
 */
export type ErrorCode =
  /**
   * An option or argument is invalid. `details` has its name (`option`), the violated `rule` and the `value`.
   */
  | 'invalidOption'
  /** The value exceeds `maxValueBytes` and was not replicated. Split it, or raise the option. */
  | 'valueTooLarge'
  /** The cluster has no node with that id. Use one of `cluster.nodeIds`. */
  | 'unknownNode'
  /**
   * The node is not running, or too many nodes (`details.nodes`) have failed, and the call had no effect. Call
   * `restart(id)`, or use another node.
   */
  | 'nodeDown'
  /**
   * The node is not the leader, and nothing was replicated. Retry at `details.leaderId`, or wait for a leader
   * if that is null.
   */
  | 'notLeader'
  /** The leader has not heard from a quorum recently, and nothing was replicated. It is safe to retry. */
  | 'leaderUnconfirmed'
  /**
   * The value may or may not be committed. A node had accepted it when the call timed out or was aborted, or
   * the leader lost leadership and the value could not be resent. Check the state before you propose it again.
   */
  | 'outcomeUnknown'
  /** The node is overloaded or its state machine is stuck, and nothing was replicated. It is safe to retry later. */
  | 'mailboxFull'
  /**
   * Another membership change is in progress, and this one had no effect. Wait for it, check `nodeIds`, and
   * retry.
   */
  | 'changeInProgress'
  /**
   * Another caller changed the membership first, and this change had no effect. Check `nodeIds` and decide
   * again.
   */
  | 'configurationChanged'
  /**
   * A new voter (`details.nodes`) did not catch up with the log in time, and the membership is unchanged.
   * Check that node, or retry under less load.
   */
  | 'catchUpFailed'
  /**
   * Too few of the remaining voters are reachable to form a quorum, so the membership is unchanged. Restore
   * the other voters first.
   */
  | 'newQuorumMissing'
  /**
   * Leadership did not move to the requested node. `details.leaderId` is the current leader: the old one, if
   * the target is behind or is not a voter, or a third node. Check the target and retry.
   */
  | 'transferFailed'
  /**
   * The abort reason of a mandate's `signal`, and the error of a `mandate.propose` whose value was not committed. Another
   * replica may become leader: stop all leader-only work.
   */
  | 'leadershipLost'
  /**
   * A write to the store failed, and the node has stopped participating. After an error that may pass, such as a
   * full disk or a lack of file descriptors, the node restarts by itself. Otherwise repair the disk, then call
   * `restart(id)`, or restart a replica's process. A full memory store cannot recover: start a new cluster.
   */
  | 'storeFailed'
  /**
   * The state machine's module failed to load or to restore its own snapshot, or its thread has died on too many
   * nodes (`details.nodes`). The message has the cause.
   */
  | 'stateMachineFailed'
  /**
   * The state machine's `apply` threw for this command. The command is committed and counts as applied on
   * every node, at `details.index` in `details.term`. `cause` has the name, code, stack and other fields of the
   * thrown error.
   */
  | 'commandFailed'
  /**
   * The state machine has halted, at a command that it does not know or because it has diverged, so nothing was
   * replicated or read.
   * The message gives the remedy.
   */
  | 'unknownCommand'
  /**
   * The state machine's `query` threw or its thread died (see `cause`), it got stuck or returned a value that
   * cannot be serialized, the class has no such method, or the leader has no state machine yet.
   */
  | 'queryFailed'
  /**
   * The option `audit` has found a bug in the state machine, and every call and `stop()` reject with it. `details` has
   * the `kind` of cause, the `command` and its `index`, the `query`, the `path` of the field and the `seed`.
   */
  | 'auditFailed'
  /**
   * `stop()` has cleaned up, but the cluster had a failure that the script did not await with `waitFor`. `details` has
   * the `type` and the `node` of the first such event.
   */
  | 'unexpectedFailure'
  /** Another cluster or process has the store open, or its file system has no locks. Stop it, or choose another `dataDir`. */
  | 'storeLocked'
  /**
   * The folder or store belongs to another cluster, node or program. Nothing was overwritten. Choose another
   * folder.
   */
  | 'storeForeign'
  /**
   * The node's votes and log are missing or damaged, so it cannot safely rejoin under its id. An older backup
   * does not help, because it lacks writes that the node has acknowledged. Nothing was overwritten. The
   * message names the remedy.
   */
  | 'storeLost'
  /**
   * Recovery was refused because a member of the group is still running. Stop that member, or pass `--force`.
   */
  | 'memberAnswers'
  /**
   * The data folder, or a file in it, cannot be created, read or written. This proves no loss of data. The message names
   * the system's error, and the owner and mode of the file. Correct the path or the permissions.
   */
  | 'dataDirUnusable'
  /** A node (`details.node`) failed to start. Nothing is left running. */
  | 'startFailed'
  /**
   * The call had not finished after its `timeoutMs`. The message says what the nodes were doing. Work that had
   * started is not undone. A proposal that rejects with this code is never applied.
   */
  | 'timedOut'
  /**
   * The cluster under test did not stabilize or elect a leader in time. Check the machine's load and the
   * timeouts.
   */
  | 'trialTimedOut'
  /** A system named by `bench --system` is not installed, or its module or one of its processes failed. */
  | 'systemFailed'
  /** A result file is missing, truncated, of an unknown format version, or not a result at all. */
  | 'resultUnreadable'
  /**
   * A result could not be written to `details.file`. The message says what was lost. Check the disk and run
   * again.
   */
  | 'resultUnwritable'
  /**
   * A process, cgroup or folder of a stress test could not be removed. The results are kept. Remove by hand
   * what the message names.
   */
  | 'leftBehind'
  /** The supervisor's thread has exited, and all nodes with it. Call `stop()`, which also rejects, and start a new cluster. */
  | 'clusterFailed'
  /** The cluster has been stopped. Start a new one. */
  | 'clusterStopped';

/**
 * Structured information about an error. It is plain JSON data, so it can be logged or sent between threads.
 */
export type ErrorDetails = Readonly<Record<string, JsonValue>>;

/** An error as plain data, because a MessagePort does not preserve classes. */
export interface WireError {
  /** The error's stable code. */
  readonly code: ErrorCode;
  /** The error's message, for people. */
  readonly message: string;
  /** Data about the failure. */
  readonly details: ErrorDetails;
}

/**
 * The error that every public function throws or rejects with, except when it passes on the reason of an
 * `AbortSignal`.
 *
 * @example
 * ```js
 * try {
 *   await cluster.propose({ hello: 'world' });
 * } catch (error) {
 *   if (!(error instanceof ElectorateError) || error.code !== 'mailboxFull') throw error;
 *   // Nothing was replicated: retry later.
 * }
 * ```
 */
export class ElectorateError extends Error {
  /** Always `'ElectorateError'`. */
  override readonly name = 'ElectorateError';
  /** What went wrong. Codes are stable across releases; messages are not. */
  readonly code: ErrorCode;
  /** Data about the failure, such as `leaderId` for `notLeader`. Empty if there is none. */
  readonly details: ErrorDetails;

  /** Creates an error with a code, a message for people, and optional `details` and `cause`. */
  constructor(
    code: ErrorCode,
    message: string,
    context: { readonly details?: ErrorDetails; readonly cause?: unknown } = {},
  ) {
    super(message, context.cause === undefined ? {} : { cause: context.cause });
    this.code = code;
    this.details = context.details ?? {};
  }
}

recognizeCopies(ElectorateError, 'ElectorateError');

/**
 * Makes `instanceof` treat all copies of a class as one. Node.js loads each public class once, but Jest's `require`
 * loads the `.cjs` bundles, which have copies of their own.
 */
export function recognizeCopies(Class: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`electorate.${name}`);
  Object.defineProperty(Class.prototype, brand, { value: true });
  Object.defineProperty(Class, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // Subclasses inherit this method, and keep the ordinary check.
      return this === Class
        ? brand in Object(value)
        : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}

/** Converts an error to plain data. `cause` is dropped; messages include its text where that matters. */
export function toWire(error: ElectorateError): WireError {
  return { code: error.code, message: error.message, details: error.details };
}

export function fromWire(wire: WireError): ElectorateError {
  return new ElectorateError(wire.code, wire.message, { details: wire.details });
}

/**
 * Like `instanceof Error`, but also true for an error of another realm. Jest runs this package in a realm of its own,
 * while the errors of Node.js come from the main realm.
 */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Returns the message of any thrown value. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}
