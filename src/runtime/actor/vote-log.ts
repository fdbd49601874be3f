/**
 * Logs evidence that each vote is on disk before a peer learns of it, for tests and external tools. It is off
 * by default.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { ElectorateError, messageOf } from '../../base/errors.js';
import type { HardState } from '../../raft/effects.js';
import type { Message } from '../../raft/messages.js';
import type { NodeSettings } from './node-ports.js';

export interface VoteLog {
  /** Called after a vote is flushed, and before the messages that depend on it are sent. */
  flushed(hardState: HardState): void;
  /** Called just before these messages are sent. */
  sending(messages: readonly Message[]): void;
  close(): void;
}

/**
 * Opens the vote log and the send trace. The node's thread writes both synchronously.
 *
 * The vote log is one file for all nodes and incarnations. It has a line
 * `{"node","incarnation","term","votedFor"}` for each vote, including a node's vote for itself.
 *
 * The trace goes to the file descriptor in `ELECTORATE_TRACE_FD`. It has a line `send <type> <from> <to>
 * <term>` for each message that depends on the sender's vote, so that a system call trace can order the
 * message against the store's `fdatasync`.
 *
 * @throws {ElectorateError} `dataDirUnusable` if the vote log cannot be opened.
 */
export function openVoteLog(
  { id, incarnation, voteLog }: Pick<NodeSettings, 'id' | 'incarnation' | 'voteLog'>,
  traceDescriptor: string | undefined = process.env['ELECTORATE_TRACE_FD'],
): VoteLog {
  const log = voteLog === null ? null : openLog(voteLog);
  const trace = traceDescriptor === undefined || traceDescriptor === '' ? null : Number(traceDescriptor);
  return {
    flushed({ currentTerm, votedFor }) {
      if (log === null || votedFor === null) return;
      writeSync(log, `${JSON.stringify({ node: id, incarnation, term: currentTerm, votedFor })}\n`);
    },
    sending(messages) {
      if (trace === null) return;
      for (const message of messages) {
        if (!dependsOnVote(message)) continue;
        writeSync(trace, `send ${message.type} ${message.from} ${message.to} ${message.term}\n`);
      }
    },
    close() {
      if (log !== null) closeSync(log);
    },
  };
}

/** Whether the message grants a vote, or comes from a leader, which must have voted for itself. */
function dependsOnVote(message: Message): boolean {
  return message.type === 'appendEntries' || (message.type === 'voteReply' && message.granted);
}

function openLog(path: string): number {
  try {
    return openSync(path, 'a');
  } catch (error) {
    throw new ElectorateError('dataDirUnusable', `Cannot open the vote log: ${messageOf(error)}`, {
      details: { path },
      cause: error,
    });
  }
}
