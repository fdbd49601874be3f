/**
 * Describes each turn of the mailbox loop as an event, for the option `trace`. It only reads: it sets no timer and
 * leaves the node's clock alone, so that a seeded run is the same without it.
 */
import { maxUnreadTurns, turnsPerReceipt } from '../../base/limits.js';
import type { Effect, PersistEffect, SendPartEffect } from '../../raft/effects.js';
import type { Message } from '../../raft/messages.js';
import type { RaftState } from '../../raft/state.js';
import type { Cause } from './cause.js';
import { countOf, type Mail } from './mail.js';
import type { Reporter } from './reporter.js';
import type { TurnEvent, TurnInput, TurnMessage, TurnWrite } from './turn-event.js';

type Watched = Pick<RaftState, 'currentTerm' | 'role' | 'votedFor'>;
type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

/** A turn that has begun. */
interface OpenTurn {
  readonly mail: Mail;
  readonly cause: Cause;
  readonly effects: readonly Effect[];
  readonly changed: TurnEvent['changed'];
}

/** The trace of one incarnation of a node. */
export class TurnTrace {
  readonly #state: Watched;
  readonly #reporter: Pick<Reporter, 'add' | 'hasListeners'>;
  #before: Watched;
  #number = 0;
  #open: OpenTurn | null = null;
  /** The reported turns for which the script's thread has sent no receipt. */
  #unread = 0;
  /** The latest turn that found no room. It counts the dropped ones before it, and is reported once there is room. */
  #held: { readonly event: TurnEvent; readonly cause: Cause } | null = null;

  constructor(state: Watched, reporter: Pick<Reporter, 'add' | 'hasListeners'>) {
    this.#state = state;
    this.#reporter = reporter;
    this.#before = { currentTerm: state.currentTerm, role: state.role, votedFor: state.votedFor };
  }

  /** Opens a turn, right after its step. A turn that still waits for its write ends as this one begins. */
  begin(mail: Mail, cause: Cause, effects: readonly Effect[]): void {
    this.end(cause.handledMs, 'pending');
    this.#number += 1;
    this.#open = { mail, cause, effects, changed: this.#takeChanges() };
  }

  /** Ends the open turn and reports it. Does nothing if a later turn has already ended it. */
  end(endedMs: number, write: TurnEvent['write']): void {
    const open = this.#open;
    this.#open = null;
    if (open === null || !this.#reporter.hasListeners) return;
    const { mail, cause, effects, changed } = open;
    const event: TurnEvent = {
      type: 'turn',
      number: this.#number,
      input: inputOf(mail),
      arrivedMs: mail.arrived.nowMs,
      beganMs: cause.handledMs,
      endedMs,
      changed,
      sent: sentBy(effects),
      stored: effects.filter((effect) => effect.type === 'persist').map(writeOf),
      write,
      omitted: this.#held === null ? 0 : this.#held.event.omitted + 1,
    };
    this.#held = { event, cause };
    if (this.#unread < maxUnreadTurns) this.flush();
  }

  /** Takes the receipt that the script's thread sends for every `turnsPerReceipt` turns. */
  acknowledge(): void {
    this.#unread -= turnsPerReceipt;
    this.flush();
  }

  /** Reports the turn that is held back, if any. A stopping node calls it too, so that no drop goes uncounted. */
  flush(): void {
    if (this.#held === null) return;
    const { event, cause } = this.#held;
    this.#held = null;
    this.#unread += 1;
    this.#reporter.add(event, cause, event.endedMs);
  }

  #takeChanges(): TurnEvent['changed'] {
    const { currentTerm, role, votedFor } = this.#state;
    const changed: Writable<TurnEvent['changed']> = {};
    if (currentTerm !== this.#before.currentTerm) changed.term = currentTerm;
    if (role !== this.#before.role) changed.role = role;
    // A vote for the same candidate in a new term is a new vote.
    const isNewVote = votedFor !== null && currentTerm !== this.#before.currentTerm;
    if (votedFor !== this.#before.votedFor || isNewVote) changed.votedFor = votedFor;
    this.#before = { currentTerm, role, votedFor };
    return changed;
  }
}

function inputOf(mail: Mail): TurnInput {
  switch (mail.type) {
    case 'message':
      return { kind: 'message', ...mainFieldsOf(mail.message) };
    case 'timer':
      return { kind: 'timer', type: mail.expiry.timer };
    case 'propose':
    case 'read':
    case 'changeMembers':
    case 'transfer':
    case 'campaign':
      return { kind: 'call', type: mail.type, count: countOf(mail) };
    default:
      return { kind: 'notice', type: mail.type };
  }
}

function sentBy(effects: readonly Effect[]): TurnMessage[] {
  const sent: TurnMessage[] = [];
  let isAfterWrite = false;
  for (const effect of effects) {
    if (effect.type === 'persist') isAfterWrite = true;
    if (effect.type !== 'send' && effect.type !== 'sendPart') continue;
    const fields = mainFieldsOf(effect.message);
    if (isAfterWrite) fields.afterWrite = true;
    sent.push(fields);
  }
  return sent;
}

/** Copies each field by name, so that no entry or snapshot can get into an event. */
function mainFieldsOf(message: Message | SendPartEffect['message']): Writable<TurnMessage> {
  const { type, from, to, term } = message;
  switch (message.type) {
    case 'preVoteRequest':
    case 'voteRequest':
      return { type, from, to, term, lastLogIndex: message.lastLog.index, lastLogTerm: message.lastLog.term };
    case 'preVoteReply':
    case 'voteReply':
      return { type, from, to, term, granted: message.granted, reason: message.reason };
    case 'appendEntries': {
      const { prevLog, entries, leaderCommit } = message;
      return { type, from, to, term, prevLogIndex: prevLog.index, entries: entries.length, leaderCommit };
    }
    case 'appendEntriesReply': {
      const { prevLogIndex, entryCount, success } = message;
      return { type, from, to, term, prevLogIndex, entries: entryCount, success };
    }
    default:
      return { type, from, to, term };
  }
}

function writeOf({ hardState, truncateFrom, entries, base }: PersistEffect): TurnWrite {
  const write: Writable<TurnWrite> = {};
  if (hardState !== null) {
    write.term = hardState.currentTerm;
    write.votedFor = hardState.votedFor;
  }
  if (truncateFrom !== null) write.truncateFrom = truncateFrom;
  if (entries.length > 0) write.entries = entries.length;
  if (base !== null) write.compactTo = base.position.index;
  return write;
}
