/** Checks each message of another node: it is well-formed and from a known sender, or rejected. */
import { unflattenEntries, type Flat } from '../flat.js';
import { maxDurationMs } from '../limits.js';
import type {
  ConflictHint,
  GapReport,
  Message,
  RefusalReason,
  ReportedGap,
  Round,
  TransferToken,
} from '../raft/messages.js';
import type { LogPosition, Snapshot } from '../raft/log.js';
import type { Time } from '../raft/time.js';
import {
  continues,
  isCount,
  isEntry,
  isPosition,
  isPromiseMs,
  isRecord,
  isSnapshot,
} from '../storage/parse-stored.js';

type Parsed =
  | { readonly message: Message }
  | { readonly reason: 'unknownSender' | 'unknownType' | 'malformed'; readonly detail: string };

/**
 * Never throws.
 * @param peers the possible senders
 * @param incarnation of the sender; null: any
 */
export function parseMessage(
  value: unknown,
  peers: Pick<ReadonlySet<string>, 'has'>,
  incarnation: number | null = null,
): Parsed {
  if (!isRecord(value)) return { reason: 'malformed', detail: 'it is no object' };
  const { type, from } = value;
  if (typeof from !== 'string' || !peers.has(from)) {
    return { reason: 'unknownSender', detail: `\`from\` is ${describe(from)}` };
  }
  if (incarnation !== null && value['incarnation'] !== incarnation) {
    return { reason: 'unknownSender', detail: `\`incarnation\` is ${describe(value['incarnation'])}` };
  }
  const fields = typeof type === 'string' ? shapes.get(type) : undefined;
  if (fields === undefined) return { reason: 'unknownType', detail: `\`type\` is ${describe(type)}` };
  const message = withEntries(value);
  // By number: brackets would run an iterator for each field.
  for (const { 0: name, 1: isRight } of fields) {
    if (isRight(message[name], message)) continue;
    return { reason: 'malformed', detail: `\`${name}\` of ${type} is ${describe(message[name])}` };
  }
  // Every field was just checked against the shape of its type.
  return { message: message as unknown as Message };
}

/** Entries cross as a flat list. A heartbeat has none. */
function withEntries(value: Fields): Fields {
  const { type, entries } = value;
  if (type !== 'appendEntries' || !Array.isArray(entries) || entries.length === 0) return value;
  return { ...value, entries: unflattenEntries(entries as Flat) };
}

type Fields = Readonly<Record<string, unknown>>;

/** A check for each field. A check may rely on those before it. */
type Shape = Readonly<Record<string, (field: unknown, message: Fields) => boolean>>;

const isString = (field: unknown): field is string => typeof field === 'string';
const isBoolean = (field: unknown): field is boolean => typeof field === 'boolean';
const isAtLeastOne = (field: unknown): field is number => isCount(field) && field >= 1;

const envelope: Shape = {
  group: isString,
  to: isString,
  incarnation: isAtLeastOne,
  writeMs: (writeMs) => writeMs === undefined || isTimeout(writeMs),
  outcomes: (outcomes) =>
    outcomes === undefined ||
    (isRecord(outcomes) && isRange(outcomes['asked'], 2) && isRange(outcomes['told'], 3)),
};

const request: Shape = { ...envelope, term: isAtLeastOne, round: isRound, lastLog: isPosition };

const refusalReasons: Readonly<Record<RefusalReason, true>> = {
  notInConfiguration: true,
  staleTerm: true,
  leaderActive: true,
  leaseLive: true,
  staleLog: true,
  votedForAnother: true,
};

const reply: Shape = {
  ...envelope,
  term: isCount,
  requestTerm: isAtLeastOne,
  round: isRound,
  granted: isBoolean,
  reason: (reason, { granted }) =>
    granted === true ? reason === null : isString(reason) && Object.hasOwn(refusalReasons, reason),
};

const shapesByType: Readonly<Record<Message['type'], Shape>> = {
  preVoteRequest: request,
  preVoteReply: reply,
  // The candidate stands for the very next term.
  voteRequest: {
    ...request,
    token: (token, { term }) => token === null || (isToken(token) && token.term === Number(term) - 1),
  },
  voteReply: reply,
  timeoutNow: { ...envelope, term: isAtLeastOne, counter: isCount },
  appendEntries: {
    ...envelope,
    term: isAtLeastOne,
    prevLog: isPosition,
    entries: (entries, { prevLog, term }) =>
      Array.isArray(entries) &&
      entries.every(isEntry) &&
      continues(entries, prevLog as LogPosition) &&
      (entries.at(-1)?.term ?? 0) <= Number(term),
    leaderCommit: isCount,
    // Without a bound, one message could keep a follower silent for ever.
    successorWaitMs: (waitMs) => waitMs === null || waitMs === 0 || isTimeout(waitMs),
    electionTimeoutMs: (timeoutMs) => timeoutMs === null || isTimeout(timeoutMs),
    sent: isTime,
  },
  appendEntriesReply: {
    ...envelope,
    term: isCount,
    requestTerm: isAtLeastOne,
    prevLogIndex: isCount,
    entryCount: isCount,
    sent: isTime,
    success: isBoolean,
    hint: (hint, { success }) => hint === null || (success === false && isHint(hint)),
    report: (report) => report === null || isReport(report),
    backlogMs: (backlogMs) => backlogMs === undefined || isTimeout(backlogMs),
    promiseMs: (promiseMs) => promiseMs === undefined || isPromiseMs(promiseMs),
    isWilling: (isWilling) => isWilling === undefined || isBoolean(isWilling),
    isHalted: (isHalted) => isHalted === undefined || isBoolean(isHalted),
  },
  snapshotPart: {
    ...envelope,
    term: isAtLeastOne,
    snapshot: isSnapshot,
    offset: isCount,
    data: (data, { offset, snapshot }) =>
      data instanceof Uint8Array && Number(offset) + data.length <= (snapshot as Snapshot).bytes,
  },
  snapshotPartReply: {
    ...envelope,
    term: isAtLeastOne,
    position: isPosition,
    receivedBytes: isCount,
    installed: isBoolean,
  },
};

/** Lists, since they are faster to go through, and messages are checked in the middle of an election. */
const shapes = new Map(Object.entries(shapesByType).map(([type, shape]) => [type, Object.entries(shape)]));

/** Null, or so many counts, of which the first two are a first and a last index. */
function isRange(field: unknown, length: number): boolean {
  return (
    field === null ||
    (Array.isArray(field) &&
      field.length === length &&
      field.every(isCount) &&
      Number(field[0]) <= Number(field[1]))
  );
}

function isRound(field: unknown): field is Round {
  return isRecord(field) && isAtLeastOne(field['incarnation']) && isCount(field['counter']);
}

function isToken(field: unknown): field is TransferToken {
  return (
    isRecord(field) && isString(field['leaderId']) && isAtLeastOne(field['term']) && isCount(field['counter'])
  );
}

function isTime(field: unknown): field is Time {
  return isRecord(field) && isFiniteNumber(field['nowMs']) && isFiniteNumber(field['runningMs']);
}

function isHint(field: unknown): field is ConflictHint {
  return (
    isRecord(field) && (field['term'] === null || isAtLeastOne(field['term'])) && isAtLeastOne(field['index'])
  );
}

function isReport(field: unknown): field is GapReport {
  return (
    isRecord(field) &&
    isTimeout(field['electionTimeoutMs']) &&
    isReportedGap(field['heard']) &&
    isReportedGap(field['answered'])
  );
}

function isReportedGap(field: unknown): field is ReportedGap {
  return isRecord(field) && isSpan(field['gapMs']) && isSpan(field['ageMs']);
}

function isTimeout(field: unknown): field is number {
  return isSpan(field) && field > 0 && field <= maxDurationMs;
}

/** Bounded: otherwise one answer could keep a candidate silent for ever. */
function isSpan(field: unknown): field is number {
  return isFiniteNumber(field) && field >= 0;
}

function isFiniteNumber(field: unknown): field is number {
  return Number.isFinite(field);
}

/** A short text, since the value may be anything. */
function describe(value: unknown): string {
  if (isString(value)) return JSON.stringify(value.slice(0, 40));
  return typeof value === 'object' || typeof value === 'function' ? typeof value : String(value);
}
