/** Validates messages from peers. A message is rejected unless it is well-formed and from a known sender. */
import { unflattenEntries, type Flat } from '../../../base/flat-entries.js';
import { maxDurationMs } from '../../../base/limits.js';
import type {
  ConflictHint,
  GapReport,
  Message,
  RefusalReason,
  ReportedGap,
  Round,
  TransferToken,
} from '../../../raft/messages.js';
import type { Time } from '../../../raft/time.js';
import { isCount, isRecord } from '../../../base/guards.js';
import { continues, isEntry, isPosition, isPromiseMs, isSnapshot } from '../../storage/parse-stored.js';
import { notAnObject, wrongField, type FieldName } from './wrong-field.js';

type Parsed =
  | { readonly message: Message }
  | { readonly reason: 'unknownSender' | 'unknownType' | 'malformed'; readonly detail: string };

/**
 * Returns the validated message, or the reason for rejecting it. Never throws.
 *
 * @param peers The nodes that may have sent it.
 */
export function parseMessage(value: unknown, peers: Pick<ReadonlySet<string>, 'has'>): Parsed {
  if (!isRecord(value)) return { reason: 'malformed', detail: notAnObject(value) };
  const { type, from } = value;
  if (typeof from !== 'string' || !peers.has(from)) {
    return { reason: 'unknownSender', detail: wrongField('from', 'a message', from) };
  }
  const check = checks.get(type);
  if (check === undefined) return { reason: 'unknownType', detail: wrongField('type', 'a message', type) };
  const message = withEntries(value);
  const wrong = checkEnvelope(message) ?? check(message);
  if (wrong === null) return { message: message as unknown as Message };
  return { reason: 'malformed', detail: wrongField(wrong, String(type), message[wrong]) };
}

/**
 * Restores the entries of an AppendEntries request, which are transferred as a flat list. A heartbeat has
 * none.
 */
function withEntries(value: Fields): Fields {
  const { type, entries } = value;
  if (type !== 'appendEntries' || !Array.isArray(entries) || entries.length === 0) return value;
  return { ...value, entries: unflattenEntries(entries as Flat) };
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the name of the first invalid field, or null. The checks are written out because a table with one
 * function per field is much slower.
 */
type Check = (message: Fields) => FieldName | null;

const isString = (field: unknown): field is string => typeof field === 'string';
const isBoolean = (field: unknown): field is boolean => typeof field === 'boolean';
const isAtLeastOne = (field: unknown): field is number => isCount(field) && field >= 1;

const checkEnvelope: Check = ({ group, to, incarnation, fromStore, toStore, writeMs, outcomes }) => {
  if (!isString(group)) return 'group';
  if (!isString(to)) return 'to';
  if (!isAtLeastOne(incarnation)) return 'incarnation';
  if (fromStore !== undefined && !isString(fromStore)) return 'fromStore';
  if (toStore !== undefined && !isString(toStore)) return 'toStore';
  if (writeMs !== undefined && !isTimeout(writeMs)) return 'writeMs';
  return outcomes === undefined || isOutcomes(outcomes) ? null : 'outcomes';
};

const checkRequest: Check = ({ type, term, round, lastLog, token, isStaged }) => {
  if (isStaged !== undefined && !isBoolean(isStaged)) return 'isStaged';
  if (!isAtLeastOne(term)) return 'term';
  if (!isRound(round)) return 'round';
  if (!isPosition(lastLog)) return 'lastLog';
  if (type === 'preVoteRequest' || token === null) return null;
  // A transfer token is valid only for the term right after the one in which it was issued.
  return isToken(token) && token.term === term - 1 ? null : 'token';
};

const refusalReasons: Readonly<Record<RefusalReason, true>> = {
  notInConfiguration: true,
  staleTerm: true,
  leaderActive: true,
  leaseLive: true,
  staleLog: true,
  votedForAnother: true,
};

const checkReply: Check = ({ term, requestTerm, round, granted, reason, missing }) => {
  if (!isCount(term)) return 'term';
  if (missing !== undefined && !isBatch(missing, term)) return 'missing';
  if (!isAtLeastOne(requestTerm)) return 'requestTerm';
  if (!isRound(round)) return 'round';
  if (!isBoolean(granted)) return 'granted';
  const isReason = granted ? reason === null : isString(reason) && Object.hasOwn(refusalReasons, reason);
  return isReason ? null : 'reason';
};

const checkProbe: Check = ({ term, probedMs }) => {
  if (!isCount(term)) return 'term';
  return isFiniteNumber(probedMs) ? null : 'probedMs';
};

const checksByType: Readonly<Record<Message['type'], Check>> = {
  preVoteRequest: checkRequest,
  preVoteReply: checkReply,
  voteRequest: checkRequest,
  voteReply: checkReply,
  probe: checkProbe,
  probeReply: checkProbe,
  timeoutNow({ term, counter, isProvisional }) {
    if (isProvisional !== undefined && !isBoolean(isProvisional)) return 'isProvisional';
    if (!isAtLeastOne(term)) return 'term';
    return isCount(counter) ? null : 'counter';
  },
  appendEntries(message) {
    const {
      term,
      prevLog,
      entries,
      leaderCommit,
      successorWaitMs: waitMs,
      electionTimeoutMs,
      sent,
    } = message;
    const { longLinks, survey } = message;
    if (!isAtLeastOne(term)) return 'term';
    if (!isPosition(prevLog)) return 'prevLog';
    if (!Array.isArray(entries) || !entries.every(isEntry) || !continues(entries, prevLog)) return 'entries';
    if ((entries.at(-1)?.term ?? 0) > term) return 'entries';
    if (!isCount(leaderCommit)) return 'leaderCommit';
    // Without an upper bound, one message could stop a follower from ever campaigning.
    if (waitMs !== null && !isWait(waitMs)) return 'successorWaitMs';
    if (electionTimeoutMs !== null && !isTimeout(electionTimeoutMs)) return 'electionTimeoutMs';
    if (longLinks !== undefined && !isLongLinks(longLinks)) return 'longLinks';
    if (survey !== undefined && !(Array.isArray(survey) && survey.every(isString))) return 'survey';
    return isTime(sent) ? null : 'sent';
  },
  appendEntriesReply(message) {
    const { term, success, hint, report, backlogMs, promiseMs, isWilling, isHalted } = message;
    if (!isCount(term)) return 'term';
    if (!isAtLeastOne(message['requestTerm'])) return 'requestTerm';
    if (!isCount(message['prevLogIndex'])) return 'prevLogIndex';
    if (!isCount(message['entryCount'])) return 'entryCount';
    if (!isTime(message['sent'])) return 'sent';
    if (!isBoolean(success)) return 'success';
    if (hint !== null && (success || !isHint(hint))) return 'hint';
    if (report !== null && !isReport(report)) return 'report';
    if (backlogMs !== undefined && !isTimeout(backlogMs)) return 'backlogMs';
    if (promiseMs !== undefined && !isPromiseMs(promiseMs)) return 'promiseMs';
    if (isWilling !== undefined && !isBoolean(isWilling)) return 'isWilling';
    if (message['stoppedTerm'] !== undefined && !isCount(message['stoppedTerm'])) return 'stoppedTerm';
    if (message['isUnfit'] !== undefined && !isBoolean(message['isUnfit'])) return 'isUnfit';
    if (message['wasSlow'] !== undefined && !isBoolean(message['wasSlow'])) return 'wasSlow';
    if (message['delayMs'] !== undefined && !isSpan(message['delayMs'])) return 'delayMs';
    if (message['unapplied'] !== undefined && !isCount(message['unapplied'])) return 'unapplied';
    if (message['roundTrips'] !== undefined && !isRoundTrips(message['roundTrips'])) return 'roundTrips';
    return isHalted === undefined || isBoolean(isHalted) ? null : 'isHalted';
  },
  snapshotPart({ term, snapshot, offset, data }) {
    if (!isAtLeastOne(term)) return 'term';
    if (!isSnapshot(snapshot)) return 'snapshot';
    if (!isCount(offset)) return 'offset';
    return data instanceof Uint8Array && offset + data.length <= snapshot.bytes ? null : 'data';
  },
  snapshotPartReply({ term, position, receivedBytes, installed }) {
    if (!isAtLeastOne(term)) return 'term';
    if (!isPosition(position)) return 'position';
    if (!isCount(receivedBytes)) return 'receivedBytes';
    return isBoolean(installed) ? null : 'installed';
  },
};

const checks = new Map<unknown, Check>(Object.entries(checksByType));

/** Whether the field holds at least one entry after its `base`, and none that is newer than `term`. */
function isBatch(field: unknown, term: number): boolean {
  if (!isRecord(field)) return false;
  const { base, entries } = field;
  if (!isPosition(base) || !Array.isArray(entries) || !Array.from(entries).every(isEntry)) return false;
  return continues(entries, base) && (entries.at(-1)?.term ?? Infinity) <= term;
}

function isOutcomes(field: unknown): boolean {
  if (!isRecord(field)) return false;
  const { asked, told, values } = field;
  return isRange(asked, 2) && isRange(told, 3) && (told === null || Number.isInteger(values));
}

/**
 * Whether the field is null or a list of `length` whole numbers that starts with a first and a last index.
 */
function isRange(field: unknown, length: number): boolean {
  return (
    field === null ||
    (Array.isArray(field) &&
      field.length === length &&
      field.every(isCount) &&
      Number(field[0]) <= Number(field[1]))
  );
}

function isLongLinks(field: unknown): boolean {
  return isRecord(field) && isWait(field['quorumMs']);
}

function isRoundTrips(field: unknown): boolean {
  return (
    Array.isArray(field) && field.every((pair) => Array.isArray(pair) && isString(pair[0]) && isWait(pair[1]))
  );
}

function isWait(field: unknown): boolean {
  return field === 0 || isTimeout(field);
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

/** A duration must be finite. Otherwise one reply could stop a candidate from ever campaigning again. */
function isSpan(field: unknown): field is number {
  return isFiniteNumber(field) && field >= 0;
}

function isFiniteNumber(field: unknown): field is number {
  return Number.isFinite(field);
}
