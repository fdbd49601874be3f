/**
 * Packs the messages of replication and elections for a direct channel. Strings dominate the cost of structured
 * cloning, so a packed message is an array without field names or addresses. Rare messages are sent unchanged.
 * `every-field.test.ts` checks that `pack` and `unpack` agree on each position.
 */
import { flattenEntries, unflattenEntries } from '../../../base/flat-entries.js';
import type { Envelope, Message } from '../../../raft/messages.js';

/** A message and the time at which it was sent, on the shared clock. */
export interface Sent {
  readonly message: Message & { readonly dropped?: unknown };
  readonly sentMs: number;
}

/** A message with all its optional fields, so that the compiler finds a field that `unpack` lacks. */
type Complete<Type extends Message['type']> = Record<
  keyof Extract<Sent['message'], { type: Type }>,
  unknown
> &
  Pick<Message, 'type'>;

/** The first element of a packed message. */
const append = 0;
const appendReply = 1;
const request = 2;
const reply = 3;

// prettier-ignore
export function pack(sent: Sent): Sent | readonly unknown[] {
  const { message: m, sentMs } = sent;
  switch (m.type) {
    case 'appendEntries':
      return [append, sentMs, m.term, m.fromStore, m.toStore, m.writeMs, m.outcomes, m.dropped,
        m.sent.nowMs, m.sent.runningMs, m.prevLog.term, m.prevLog.index, flattenEntries(m.entries),
        m.leaderCommit, m.successorWaitMs, m.electionTimeoutMs, m.longLinks, m.survey];
    case 'appendEntriesReply':
      return [appendReply, sentMs, m.term, m.fromStore, m.toStore, m.writeMs, m.outcomes, m.dropped,
        m.sent.nowMs, m.sent.runningMs, m.requestTerm, m.prevLogIndex, m.entryCount, m.success, m.hint, m.report,
        m.backlogMs, m.promiseMs, m.isWilling, m.isHalted, m.unapplied, m.roundTrips, m.isUnfit, m.delayMs,
        m.wasSlow, m.stoppedTerm];
    case 'preVoteRequest':
    case 'voteRequest':
      return [request, sentMs, m.term, m.fromStore, m.toStore, m.writeMs, m.outcomes, m.dropped,
        m.type === 'voteRequest', m.round.incarnation, m.round.counter, m.lastLog.term, m.lastLog.index,
        m.type === 'voteRequest' ? m.token : undefined, m.isStaged];
    case 'preVoteReply':
    case 'voteReply':
      if (m.type === 'preVoteReply' && m.missing !== undefined) return sent;
      return [reply, sentMs, m.term, m.fromStore, m.toStore, m.writeMs, m.outcomes, m.dropped,
        m.type === 'voteReply', m.round.incarnation, m.round.counter, m.requestTerm, m.granted, m.reason];
    default:
      return sent;
  }
}

/** Restores a message. An optional field that it did not have is undefined, so each type has one shape. */
// prettier-ignore
export function unpack(list: unknown, { group, from, to, incarnation }: Envelope): Sent {
  if (!Array.isArray(list)) return list as Sent;
  // Destructure by index, because array destructuring would run an iterator.
  const { 0: kind, 1: sentMs, 2: term, 3: fromStore, 4: toStore, 5: writeMs, 6: outcomes, 7: dropped } = list;
  switch (kind) {
    case append:
      return { sentMs, message: {
        type: 'appendEntries', group, from, to, incarnation, term, fromStore, toStore, writeMs, outcomes, dropped,
        sent: { nowMs: list[8], runningMs: list[9] }, prevLog: { term: list[10], index: list[11] },
        entries: unflattenEntries(list[12]), leaderCommit: list[13], successorWaitMs: list[14],
        electionTimeoutMs: list[15], longLinks: list[16], survey: list[17],
      } satisfies Complete<'appendEntries'> };
    case appendReply:
      return { sentMs, message: {
        type: 'appendEntriesReply', group, from, to, incarnation, term, fromStore, toStore, writeMs, outcomes, dropped,
        sent: { nowMs: list[8], runningMs: list[9] }, requestTerm: list[10], prevLogIndex: list[11],
        entryCount: list[12], success: list[13], hint: list[14], report: list[15], backlogMs: list[16],
        promiseMs: list[17], isWilling: list[18], isHalted: list[19], unapplied: list[20], roundTrips: list[21],
        isUnfit: list[22], delayMs: list[23], wasSlow: list[24], stoppedTerm: list[25],
      } satisfies Complete<'appendEntriesReply'> };
    case request:
      return { sentMs, message: {
        type: list[8] ? 'voteRequest' : 'preVoteRequest',
        group, from, to, incarnation, term, fromStore, toStore, writeMs, outcomes, dropped,
        round: { incarnation: list[9], counter: list[10] }, lastLog: { term: list[11], index: list[12] }, token: list[13],
        isStaged: list[14],
      } satisfies Complete<'voteRequest'> & Complete<'preVoteRequest'> };
    default:
      return { sentMs, message: {
        type: list[8] ? 'voteReply' : 'preVoteReply',
        group, from, to, incarnation, term, fromStore, toStore, writeMs, outcomes, dropped,
        round: { incarnation: list[9], counter: list[10] }, requestTerm: list[11], granted: list[12], reason: list[13],
      } satisfies Complete<'voteReply'> & Omit<Complete<'preVoteReply'>, 'missing'> };
  }
}
