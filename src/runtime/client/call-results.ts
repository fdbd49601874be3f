/** What the calls of a node resolve with, and how the node's replies become those values. */
import { ElectorateError } from '../../base/errors.js';
import type { JsonValue } from '../../base/json-value.js';
import { isRefusedResult, readResult, readThrown } from '../machine/results.js';
import type { MachineResult } from '../machine/state-machine.js';
import type { LogIndex, NodeId, Term } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { Entry, Ticket } from '../../raft/log.js';

/** The position of a committed value in the log. */
export interface Committed {
  /** The index of the log entry. */
  readonly index: LogIndex;
  /** The term of the log entry. */
  readonly term: Term;
}

/** The result of `propose()`: the position of the committed value, and the state machine's result. */
export interface Applied<Result> extends Committed {
  /** The return value of the state machine's `apply` method, or undefined if there is no state machine. */
  readonly result: Result;
  /**
   * Present only if the command took effect but its return value could not be serialized, for example because
   * it has a cycle, or if the caller has a state machine and the leader has none yet.
   * It gives the reason, and `result` is undefined.
   */
  readonly resultLost?: string;
}

/** The result of a query on one node, with the log index that it reflects. */
export interface Answered<A> {
  /** The index of the last entry that the state machine had applied when it ran the query. */
  readonly index: LogIndex;
  /** The return value of the state machine's `query` method. */
  readonly answer: A;
}

/**
 * A log entry, as returned by {@link NodeHandle.log}: a proposed value, a client session, or a cluster
 * configuration. Narrow it by `type`.
 */
export type LogEntry = {
  /** The position of the entry in the log, starting at 1. */
  readonly index: LogIndex;
  /** The term of the leader that created the entry. */
  readonly term: Term;
  /** Whether this node knows that the entry is committed. An uncommitted entry may still be overwritten. */
  readonly committed: boolean;
} &
  /** A value that a client proposed. */
  (
    | {
        readonly type: 'command';
        /** The proposed value. */
        readonly value: JsonValue;
        /**
         * The client session and sequence number of the command, if it was proposed with retries. An entry that
         * repeats the session and number of an earlier one is a retry and is not applied again.
         */
        readonly ticket?: Ticket;
      }
    /** Opens a client session, which lets nodes detect retried commands. */
    | {
        readonly type: 'session';
        /** The maximum number of sessions that nodes keep. Older sessions expire. */
        readonly limit: number;
      }
    /** Records the membership of the cluster. */
    | {
        readonly type: 'configuration';
        /** The voters and learners from this entry on. */
        readonly configuration: Configuration;
      }
  );

/** Converts a stored entry to its public form. */
export function logEntryOf({ index, term, payload }: Entry, commitIndex: LogIndex): LogEntry {
  const place = { index, term, committed: index <= commitIndex };
  if (payload.type !== 'command') return { ...place, ...payload };
  const { json, ...rest } = payload;
  return { ...place, value: JSON.parse(json) as JsonValue, ...rest };
}

/** Explains why a leader has no result for a caller that has a state machine. */
export function describeAbsence(leader: NodeId): string {
  return `The leader ${leader} has no \`stateMachine\`: restart it with that option, or transfer leadership to a replica that has it`;
}

/**
 * Parses the state machine's result.
 *
 * @param entry The log entry of a command.
 * @throws {ElectorateError} `code` if the state machine threw; `outcomeUnknown` if the session has expired.
 */
export function resultOf(
  id: NodeId,
  code: 'commandFailed' | 'queryFailed',
  result: MachineResult,
  entry?: { readonly index: number; readonly term: number },
): ReturnType<typeof readResult> {
  if (result === null || typeof result === 'string') return readResult(result);
  if ('error' in result) {
    if (isRefusedResult(result)) return { value: undefined, lost: result.error };
    const details = { node: id, ...(entry && { index: entry.index, term: entry.term }) };
    if (result.isStuck === true) throw new ElectorateError(code, result.error, { details });
    if (result.isAbsent === true) throw new ElectorateError(code, describeAbsence(id), { details });
    const context = { details, cause: readThrown(result) };
    const what = result.isFatal === true ? 'died while it ran this query' : 'threw';
    throw new ElectorateError(code, `The state machine ${what}: ${result.error}`, context);
  }
  const why = 'The client session has expired. The proposal may or may not be committed';
  throw new ElectorateError('outcomeUnknown', why, { details: { node: id, sessionExpired: true } });
}
