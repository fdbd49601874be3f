/** The text of the event `turn` in a log. */
import { counted, inMs, listed } from '../../base/text/format.js';
import type { TurnEvent, TurnInput, TurnMessage, TurnWrite } from '../../runtime/actor/turn-event.js';

const writeWords = { durable: 'stores', pending: 'begins to store', failed: 'fails to store' } as const;

/** Returns the text that follows the node's id: the input, the times, and what the turn has changed, stored and sent. */
export function describeTurn(turn: TurnEvent): string {
  const { number, input, arrivedMs, beganMs, endedMs, changed, sent, stored, write, omitted } = turn;
  const times = `waited ${inMs(beganMs - arrivedMs)}, took ${inMs(endedMs - beganMs)}`;
  const parts = [`turn ${number}: ${describeInput(input)}`, times];
  if (changed.term !== undefined) parts.push(`enters term ${changed.term}`);
  if (changed.role !== undefined) parts.push(`becomes ${changed.role}`);
  if (typeof changed.votedFor === 'string') parts.push(`votes for ${changed.votedFor}`);
  parts.push(...describeSent(sent.filter(({ afterWrite }) => afterWrite !== true)));
  if (write !== null) parts.push(`${writeWords[write]} ${listed(stored.flatMap(describeWrite))}`);
  if (write !== 'failed') parts.push(...describeSent(sent.filter(({ afterWrite }) => afterWrite === true)));
  if (omitted > 0) parts.push(`follows ${counted(omitted, 'dropped turn')}`);
  return parts.join('; ');
}

function describeInput(input: TurnInput): string {
  if (input.kind === 'message') return `${describeMessage(input)} from ${input.from}`;
  if (input.kind === 'call') return `${counted(input.count, 'call')} of ${input.type}`;
  return input.kind === 'timer' ? `the ${input.type} timer` : `the notice ${input.type}`;
}

function describeMessage({ type, term, granted, reason, entries = 0, success }: TurnMessage): string {
  const details = [`term ${term}`];
  if (granted !== undefined) details.push(granted ? 'granted' : `refused: ${reason}`);
  if (entries > 0) details.push(counted(entries, 'entry'));
  if (success === false) details.push('rejected');
  return `${type} (${details.join(', ')})`;
}

/** Like messages to several peers share one phrase. */
function describeSent(messages: readonly TurnMessage[]): string[] {
  const recipients = new Map<string, string[]>();
  for (const message of messages) {
    const text = describeMessage(message);
    recipients.set(text, [...(recipients.get(text) ?? []), message.to]);
  }
  return [...recipients].map(([text, ids]) => `sends ${text} to ${listed(ids)}`);
}

function describeWrite({ term, votedFor, truncateFrom, entries, compactTo }: TurnWrite): string[] {
  const parts: string[] = [];
  if (term !== undefined) parts.push(votedFor === null ? 'its term' : 'its vote');
  if (truncateFrom !== undefined) parts.push(`the removal of entries from index ${truncateFrom}`);
  if (entries !== undefined) parts.push(counted(entries, 'entry'));
  if (compactTo !== undefined) parts.push(`a compaction up to index ${compactTo}`);
  return parts;
}
