/**
 * The two commonest messages as they cross a direct line: lists without the names of their fields, which take most of the time that
 * a copy takes. A message with an optional field crosses as it is, and so does every other kind.
 */
import type { Delivery } from './protocol.js';

/** How many fields each has without the optional ones. */
const requestFields = 12;
const replyFields = 13;

// prettier-ignore
export function pack(delivery: Delivery): Delivery | readonly unknown[] {
  const { message, sentMs } = delivery;
  const { group, from, to, incarnation, term } = message;
  const fields = Object.keys(message).length;
  if (message.type === 'appendEntries' && fields === requestFields) {
    const { sent, prevLog, entries, leaderCommit, successorWaitMs, electionTimeoutMs } = message;
    return [true, sentMs, group, from, to, incarnation, term, sent.nowMs, sent.runningMs,
      prevLog.term, prevLog.index, entries, leaderCommit, successorWaitMs, electionTimeoutMs];
  }
  if (message.type === 'appendEntriesReply' && fields === replyFields) {
    const { sent, requestTerm, prevLogIndex, entryCount, success, hint, report } = message;
    return [false, sentMs, group, from, to, incarnation, term, sent.nowMs, sent.runningMs,
      requestTerm, prevLogIndex, entryCount, success, hint, report];
  }
  return delivery;
}

/** The result has the shape of a message, whatever the list holds: `parseMessage` checks its fields. */
// prettier-ignore
export function unpack(list: unknown): Delivery {
  if (!Array.isArray(list)) return list as Delivery;
  // By number: brackets would run an iterator.
  const { 0: isRequest, 1: sentMs, 2: group, 3: from, 4: to, 5: incarnation, 6: term } = list;
  const sent = { nowMs: list[7], runningMs: list[8] };
  const message: Delivery['message'] = isRequest === true
    ? { type: 'appendEntries', group, from, to, incarnation, term, prevLog: { term: list[9], index: list[10] },
        entries: list[11], leaderCommit: list[12], successorWaitMs: list[13], electionTimeoutMs: list[14], sent }
    : { type: 'appendEntriesReply', group, from, to, incarnation, term, requestTerm: list[9], prevLogIndex: list[10],
        entryCount: list[11], sent, success: list[12], hint: list[13], report: list[14] };
  return { message, sentMs };
}
