/** The frames that processes exchange. Each is one JSON object in one WebSocket message. */
import type { Delivery } from '../actor/node-ports.js';
import type { FlatMessage } from '../../base/flat-entries.js';
import { safeFrameBytes, maxFrameBytes, maxFrameDepth } from '../../base/limits.js';
import type { Term } from '../../raft/brands.js';
import { isCount, isRecord } from '../../base/guards.js';
import { isExitSocketRequest, type ExitSocketRequest } from './exit-socket/handshake.js';

export type Frame =
  /**
   * Raft messages. `acks` has a bit for each of the receiver's connections on which the sender has received a frame
   * since it last set that bit: 1 for `control`, and 2 for `bulk`.
   */
  | { readonly type: 'deliver'; readonly messages: readonly Delivery[]; readonly acks?: number }
  /** A liveness check and clock probe. The pong echoes `atMs`. */
  | { readonly type: 'ping'; readonly atMs: number }
  | { readonly type: 'pong'; readonly atMs: number; readonly peerMs: number }
  /**
   * This incarnation of the sender has ended and no longer leads, so its peers need not wait for an election
   * timeout.
   */
  | { readonly type: 'goodbye'; readonly incarnation: number; readonly term: Term }
  /** Asks the receiver to open an exit socket. It is sent only to a peer whose hello has `exitSocket`. */
  | { readonly type: 'exitSocket'; readonly request: ExitSocketRequest }
  /** A message to or from one of the remote node's ports. */
  | { readonly type: 'port'; readonly port: PortName; readonly data: unknown };

/** The ports of a node that other processes may use. */
export type PortName = 'control' | 'requests' | 'events';

export function writeFrame(frame: Frame): string {
  if (frame.type !== 'deliver' || !frame.messages.some(isSnapshotPart)) return JSON.stringify(frame);
  const messages = frame.messages.map(({ message, sentMs }) => ({ message: packed(message), sentMs }));
  return JSON.stringify({ ...frame, messages });
}

/**
 * Parses and validates a frame. The Raft messages and port data inside it are validated by their receivers.
 *
 * @throws {Error} If the frame is malformed.
 */
export function readFrame(text: string): Frame {
  const value = parseUntrustedJson(text);
  const frame = isRecord(value) ? frameOf(value) : null;
  if (frame === null) throw new Error('unknown frame type or invalid fields');
  return frame;
}

/**
 * Parses JSON from another process, without checking its shape.
 *
 * @throws {Error} If the text is not JSON, or would use too much memory or stack.
 */
export function parseUntrustedJson(text: string): unknown {
  if (text.length > safeFrameBytes && hasTooManyValues(text)) throw new Error('the JSON has too many values');
  const value: unknown = JSON.parse(text);
  if (!isNestedWithin(value, maxFrameDepth)) throw new Error('the JSON is nested too deeply');
  return value;
}

function frameOf(value: Readonly<Record<string, unknown>>): Frame | null {
  const { type, messages, acks, atMs, peerMs, incarnation, term, request, port, data } = value;
  switch (type) {
    case 'deliver':
      if (!Array.isArray(messages) || !messages.every(isDelivery)) return null;
      return {
        type,
        messages: messages.some(isSnapshotPart) ? messages.map(withBytes) : messages,
        acks: isCount(acks) ? acks : 0,
      };
    case 'ping':
      return isTime(atMs) ? { type, atMs } : null;
    case 'pong':
      return isTime(atMs) && isTime(peerMs) ? { type, atMs, peerMs } : null;
    case 'goodbye':
      return isCount(incarnation) && isCount(term) ? { type, incarnation, term: term as Term } : null;
    case 'exitSocket':
      return isExitSocketRequest(request) ? { type, request } : null;
    case 'port':
      return port === 'control' || port === 'requests' || port === 'events' ? { type, port, data } : null;
    default:
      return null;
  }
}

/**
 * Whether the parsed values would use more memory than the largest allowed frame. One long string is
 * harmless, but 128 MB of `{}` would take 3 GB.
 */
function hasTooManyValues(text: string): boolean {
  let leftBytes = maxFrameBytes;
  let isQuoted = false;
  for (let at = 0; at < text.length && leftBytes > 0; at += 1) {
    const char = text[at];
    if (char === '"') isQuoted = !isQuoted;
    // A backslash occurs only in strings. Skip the escaped character, which may be a quote.
    else if (char === '\\') at += 1;
    else if (isQuoted) continue;
    else if (char === ',') leftBytes -= 8;
    else if (char === '[' || char === '{') leftBytes -= 64;
  }
  return leftBytes <= 0;
}

/** Limits the depth, because copying a value to another thread recurses once per level. */
function isNestedWithin(value: unknown, levels: number): boolean {
  if (!isObject(value)) return true;
  if (levels === 0) return false;
  // Test `isObject` before recursing, because most values are primitives and a call for each would dominate
  // the time.
  if (Array.isArray(value)) {
    for (const part of value) if (isObject(part) && !isNestedWithin(part, levels - 1)) return false;
    return true;
  }
  for (const name in value)
    if (isObject(value[name]) && !isNestedWithin(value[name], levels - 1)) return false;
  return true;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function isSnapshotPart({ message }: Delivery): boolean {
  return message.type === 'snapshotPart';
}

function withBytes({ message, sentMs }: Delivery): Delivery {
  return { message: unpacked(message), sentMs };
}

/** Encodes the bytes of a snapshot part as base64, because JSON has no binary type. */
export function packed(message: FlatMessage): unknown {
  if (message.type !== 'snapshotPart') return message;
  const { buffer, byteOffset, length } = message.data;
  return { ...message, data: Buffer.from(buffer, byteOffset, length).toString('base64') };
}

export function unpacked(message: FlatMessage): FlatMessage {
  const data: unknown = message.type === 'snapshotPart' ? message.data : null;
  if (typeof data !== 'string') return message;
  return { ...message, data: new Uint8Array(Buffer.from(data, 'base64')) } as FlatMessage;
}

export function isDelivery(value: unknown): value is Delivery {
  return isRecord(value) && isRecord(value['message']) && isTime(value['sentMs']);
}

/** Whether the value is a timestamp. The bound keeps the difference of two timestamps finite. */
export function isTime(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER;
}
