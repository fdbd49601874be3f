/**
 * Encodes log entries and proposals as one flat array of strings and numbers. Copying such an array between
 * threads or into a store is about ten times as fast as copying an object per entry.
 */
import type { Entry, Proposal } from '../raft/log.js';
import type { AppendEntries, Message } from '../raft/messages.js';

/** Rows of fixed width in one array. The reader must validate the contents. */
export type Flat = readonly unknown[];

/** A message as it is sent between nodes, with the entries of an AppendEntries flattened. */
export type FlatMessage =
  | Exclude<Message, AppendEntries>
  | (Omit<AppendEntries, 'entries'> & { readonly entries: Flat });

export function flattenMessage(message: Message): FlatMessage {
  if (message.type !== 'appendEntries' || message.entries.length === 0) return message;
  return { ...message, entries: flattenEntries(message.entries) };
}

/** Array slots per entry: index, term, and four for the payload. */
const entryWidth = 6;

export function flattenEntries(entries: readonly Entry[]): Flat {
  const flat: unknown[] = [];
  for (const { index, term, payload } of entries) {
    flat.push(index, term);
    pushPayload(flat, payload);
  }
  return flat;
}

/** Rebuilds entries without validating them. The caller must check every field. */
export function unflattenEntries(flat: Flat): Entry[] {
  const entries: Entry[] = [];
  for (let at = 0; at < flat.length; at += entryWidth) {
    entries.push({ index: flat[at], term: flat[at + 1], payload: payloadAt(flat, at + 2) } as Entry);
  }
  return entries;
}

/**
 * Appends four slots: a command's JSON (or the whole payload, for other types), then the ticket's three
 * numbers or zeros.
 */
export function pushPayload(flat: unknown[], payload: Entry['payload']): void {
  if (payload.type !== 'command') flat.push(payload, 0, 0, 0);
  else if (payload.ticket === undefined) flat.push(payload.json, 0, 0, 0);
  else flat.push(payload.json, payload.ticket.session, payload.ticket.number, payload.ticket.unanswered);
}

export function payloadAt(flat: Flat, at: number): Proposal {
  const json = flat[at];
  if (typeof json !== 'string') return json as Proposal;
  const session = flat[at + 1];
  if (session === 0) return { type: 'command', json };
  const ticket = { session, number: flat[at + 2], unanswered: flat[at + 3] };
  return { type: 'command', json, ticket } as Proposal;
}
