/** Checks the address fields of a message before a router passes it on. Its receiver validates the other fields. */
import type { NodeId } from '../../../raft/brands.js';
import type { Message } from '../../../raft/messages.js';
import { describeValue, notAnObject, wrongField } from '../../actor/transport/wrong-field.js';
import type { RejectionReason } from '../events.js';

interface Rejection {
  readonly reason: RejectionReason;
  readonly detail: string;
}

/** Returns why a message from this incarnation is rejected, or null if it names its sender and a known receiver. */
export function checkAddresses(
  message: unknown,
  sender: NodeId,
  incarnation: number,
  isReceiver: (id: NodeId) => boolean,
): Rejection | null {
  if (!isAddressed(message)) return { reason: 'malformed', detail: whyNotAddressed(message) };
  if (message.from !== sender || message.incarnation !== incarnation) {
    const claimed = `${describeValue(message.from)} and ${message.incarnation}`;
    const detail = `Expected \`from\` and \`incarnation\` of a message to be "${sender}" and ${incarnation}, got ${claimed}`;
    return { reason: 'spoofedSender', detail };
  }
  if (isReceiver(message.to)) return null;
  const detail = `Expected \`to\` of a message to be the id of a peer, got ${describeValue(message.to)}`;
  return { reason: 'unknownAddressee', detail };
}

/**
 * Whether the message has address fields. Their types are checked too, because a rejection event prints them.
 */
function isAddressed(message: unknown): message is Pick<Message, 'from' | 'to' | 'incarnation'> {
  return (
    typeof message === 'object' &&
    message !== null &&
    'from' in message &&
    typeof message.from === 'string' &&
    'incarnation' in message &&
    typeof message.incarnation === 'number' &&
    'to' in message &&
    typeof message.to === 'string'
  );
}

/** Describes the field that made {@link isAddressed} fail. */
function whyNotAddressed(message: unknown): string {
  if (typeof message !== 'object' || message === null) return notAnObject(message);
  const { from, incarnation, to }: Partial<Record<keyof Message, unknown>> = message;
  if (typeof from !== 'string') return wrongField('from', 'a message', from);
  if (typeof incarnation !== 'number') return wrongField('incarnation', 'a message', incarnation);
  return wrongField('to', 'a message', to);
}
