/** Describes the input that caused an event. Real threads and the simulation use the same format. */
import type { NodeId } from '../../raft/brands.js';
import type { TimerName } from '../../raft/inputs.js';
import type { Message } from '../../raft/messages.js';
import type { Mail } from './mail.js';

/**
 * The input that caused a node event, with timestamps for tracing latency. Times are in ms on the monotonic
 * clock that all threads share, unless noted.
 */
export interface Cause {
  /**
   * The sequence number of the input, starting at 1 in each incarnation. Events with the same cause share it.
   */
  readonly id: number;
  /**
   * The type of the message or other input. `'driver'` means that no input caused the event, as for a stall.
   */
  readonly kind: Exclude<Mail['type'], 'message'> | Message['type'] | 'driver';
  /**
   * The deadline of the expired timer, on the clock that the timer was set on, or null if the input is not a
   * timer.
   */
  readonly deadlineMs: number | null;
  /** The name of the expired timer, or null if the input is not a timer. */
  readonly timer: TimerName | null;
  /** The sender of the message, or null if the input is not a message. */
  readonly from: NodeId | null;
  /** When the message was sent, or null if the input is not a message. */
  readonly sentMs: number | null;
  /** When the input entered the node's mailbox, or null if there was no input. */
  readonly arrivedMs: number | null;
  /** When the node started to process the input. */
  readonly handledMs: number;
}

/**
 * Describes an input as the cause of events.
 *
 * @param mail The input, or null for an event that the actor emits by itself.
 */
export function causeOf(mail: Mail | null, id: number, handledMs: number): Cause {
  const message = mail?.type === 'message' ? mail.message : null;
  const expiry = mail?.type === 'timer' ? mail.expiry : null;
  return {
    id,
    kind: mail === null ? 'driver' : mail.type === 'message' ? mail.message.type : mail.type,
    deadlineMs: expiry?.deadlineMs ?? null,
    timer: expiry?.timer ?? null,
    from: message?.from ?? null,
    sentMs: mail?.type === 'message' ? mail.sentMs : null,
    arrivedMs: mail?.arrived.nowMs ?? null,
    handledMs,
  };
}
