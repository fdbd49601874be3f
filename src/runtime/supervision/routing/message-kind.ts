/** The names by which a link policy selects messages. */
import type { FlatMessage } from '../../../base/flat-entries.js';
import { checkValue, refuseOption } from '../../../base/options/option-table.js';

/**
 * A kind of message, for the `messages` of a link policy. `'appendEntries'` selects both `'heartbeat'` (without
 * log entries) and `'entries'`, and `'appendEntriesReply'` selects the replies to both. `'timeoutNow'` transfers
 * leadership. With `'probe'`, followers measure long links between them. `'entries'` includes those that a voter
 * sends to a candidate.
 */
export type MessageKind = (typeof messageKinds)[number];

const messageKinds = [
  'preVoteRequest',
  'preVoteReply',
  'voteRequest',
  'voteReply',
  'heartbeat',
  'heartbeatReply',
  'entries',
  'entriesReply',
  'appendEntries',
  'appendEntriesReply',
  'snapshotPart',
  'snapshotPartReply',
  'timeoutNow',
  'probe',
  'probeReply',
] as const;

const widerKinds: Partial<Record<MessageKind, MessageKind>> = {
  heartbeat: 'appendEntries',
  entries: 'appendEntries',
  heartbeatReply: 'appendEntriesReply',
  entriesReply: 'appendEntriesReply',
};

/**
 * Validates a kind, or a list of kinds, that a script has passed.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveKinds(option: string, given: unknown): readonly MessageKind[] {
  const names: unknown[] = Array.isArray(given) ? [...given] : [given];
  if (names.length === 0) refuseOption(option, given, 'to name at least one kind of message');
  return Object.freeze(names.map((name) => checkValue(option, { type: 'choice', of: messageKinds }, name)));
}

/** Returns the narrowest kind of a message. The message is not validated yet, so its fields may have any type. */
export function kindOf(message: FlatMessage): MessageKind {
  if (message.type === 'appendEntries')
    return Array.isArray(message.entries) && message.entries.length > 0 ? 'entries' : 'heartbeat';
  if (message.type === 'appendEntriesReply')
    return message.entryCount === 0 ? 'heartbeatReply' : 'entriesReply';
  return message.type === 'preVoteReply' && message.missing !== undefined ? 'entries' : message.type;
}

/** Whether `kinds` names this kind, or a wider one that includes it. */
export function includesKind(kinds: readonly MessageKind[], kind: MessageKind): boolean {
  return kinds.some((other) => other === kind || other === widerKinds[kind]);
}

/** Returns a text that is the same for all lists that select the same messages. */
export function selectionOf(kinds: readonly MessageKind[]): string {
  const wider = Object.values(widerKinds);
  return messageKinds.filter((kind) => !wider.includes(kind) && includesKind(kinds, kind)).join();
}
