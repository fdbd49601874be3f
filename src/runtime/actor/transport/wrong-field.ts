/** Builds the `detail` of a `messageRejected` event: which field is wrong, what was expected, and what was received. */
import { plainText } from '../../../base/text/plain-text.js';

/** What `parse-message.ts` expects of each field of a message. */
const expectations = {
  type: 'a known message type',
  group: 'a string',
  from: 'the id of a peer',
  to: 'a string',
  incarnation: 'a whole number above 0',
  fromStore: 'a string',
  toStore: 'a string',
  writeMs: 'a positive duration in ms, within the timer limit',
  outcomes: 'the index ranges `asked` and `told`, the latter with its checksum `values`',
  term: 'a whole number, above 0 in a request',
  requestTerm: 'a whole number above 0',
  round: 'a round with `incarnation` and `counter`',
  lastLog: 'a log position with `term` and `index`',
  token: 'null or a transfer token of the previous term',
  granted: 'true or false',
  reason: 'null if the vote is granted, and otherwise a known reason',
  counter: 'a whole number',
  prevLog: 'a log position with `term` and `index`',
  entries: 'a list of entries that continue `prevLog` and are not newer than `term`',
  missing: 'a `base` and `entries` that continue it and are not newer than `term`',
  leaderCommit: 'a whole number',
  successorWaitMs: 'null, 0 or a positive duration in ms, within the timer limit',
  electionTimeoutMs: 'null or a positive duration in ms, within the timer limit',
  sent: 'a time with `nowMs` and `runningMs`',
  prevLogIndex: 'a whole number',
  entryCount: 'a whole number',
  success: 'true or false',
  hint: 'null, or a conflict hint with `term` and `index` in a refusal',
  report: 'null or a report of heartbeat gaps',
  backlogMs: 'a positive duration in ms, within the timer limit',
  promiseMs: '0 or a positive duration in ms, within the timer limit',
  stoppedTerm: 'a whole number',
  isWilling: 'true or false',
  isProvisional: 'true or false',
  isStaged: 'true or false',
  isHalted: 'true or false',
  wasSlow: 'true or false',
  isUnfit: 'true or false',
  delayMs: 'a duration in ms',
  probedMs: 'a time in ms',
  longLinks: 'the duration `quorumMs`',
  survey: 'a list of node ids',
  roundTrips: 'a list of pairs of a node id and a duration in ms',
  unapplied: 'a whole number',
  snapshot: 'a snapshot with `position`, `inForce` and `bytes`',
  offset: 'a whole number',
  data: 'bytes that end within the snapshot',
  position: 'a log position with `term` and `index`',
  receivedBytes: 'a whole number',
  installed: 'true or false',
} as const;

/** A field of a message that is validated. */
export type FieldName = keyof typeof expectations;

/** The longest description of a value, in characters. */
const maxLength = 100;

/**
 * Describes a field that failed validation.
 * @param type the type of the message, or `a message` if the type is not validated yet
 */
export function wrongField(field: FieldName, type: string, value: unknown): string {
  return `Expected \`${field}\` of ${type} to be ${expectations[field]}, got ${describeValue(value)}`;
}

/** Describes a message that is not an object. */
export function notAnObject(message: unknown): string {
  return `Expected a message to be an object, got ${describeValue(message)}`;
}

/** Describes any value in one short line of plain text. Lists are only counted, since they hold users' commands. */
export function describeValue(value: unknown): string {
  const text = plainText(describe(value, 2));
  return text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;
}

function describe(value: unknown, depth: number): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40));
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `a list of length ${value.length}`;
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`;
  if (depth === 0) return '{…}';
  const fields = Object.entries(value)
    .slice(0, 8)
    .map(([name, field]) => `${describe(name, 0)}: ${describe(field, depth - 1)}`);
  return `{${fields.join(', ')}}`;
}
