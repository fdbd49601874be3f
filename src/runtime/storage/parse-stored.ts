/** Validates log and store values that come from a disk, another node or a client. */
import { isCount, isRecord } from '../../base/guards.js';
import { isAddress } from '../../base/options/address.js';
import type { Configuration, Generation } from '../../raft/configuration.js';
import { maxDurationMs } from '../../base/limits.js';
import type { HardState } from '../../raft/effects.js';
import type { Entry, LogBase, LogPosition, Snapshot } from '../../raft/log.js';
import type { Divergence, StoreBatch } from './store.js';

export function isHardState(value: unknown): value is HardState {
  return (
    isRecord(value) &&
    isCount(value['currentTerm']) &&
    (value['votedFor'] === null || typeof value['votedFor'] === 'string') &&
    (value['promiseMs'] === undefined || isPromiseMs(value['promiseMs']))
  );
}

/**
 * Whether a value is a valid lease length. Without the upper bound, one corrupt record or reply could block a
 * node's campaigns, or keep a service acting as leader, forever.
 */
export function isPromiseMs(value: unknown): value is number {
  return typeof value === 'number' && value >= 0 && value <= maxDurationMs;
}

export function isEntry(value: unknown): value is Entry {
  return (
    isRecord(value) &&
    isCount(value['index']) &&
    value['index'] >= 1 &&
    isCount(value['term']) &&
    value['term'] >= 1 &&
    isPayload(value['payload'])
  );
}

export function isBatch(
  value: Readonly<Record<string, unknown>>,
): value is Readonly<Record<string, unknown>> & StoreBatch {
  return (
    (value['hardState'] === null || isHardState(value['hardState'])) &&
    (value['truncateFrom'] === null ||
      (Number.isInteger(value['truncateFrom']) && Number(value['truncateFrom']) >= 1)) &&
    Array.isArray(value['entries']) &&
    value['entries'].every(isEntry) &&
    (value['base'] === null || isBase(value['base']))
  );
}

/** Whether a value is a valid `LogBase`. */
export function isBase(value: unknown): value is LogBase {
  return isRecord(value) && isPosition(value['position']) && isConfigurationInForce(value['inForce']);
}

export function isSnapshot(value: unknown): value is Snapshot {
  return isBase(value) && isRecord(value) && isCount(value['bytes']) && value['bytes'] > 0;
}

/** Whether a value is a valid record of a halt. */
export function isDivergence(value: unknown): value is Divergence {
  if (!isRecord(value) || !hasLeaderAndRange(value)) return false;
  const { refutations } = value;
  if (refutations === undefined) return true;
  return Array.isArray(refutations) && refutations.length > 0 && refutations.every(isRefutation);
}

function isRefutation(value: unknown): boolean {
  if (!isRecord(value) || !hasLeaderAndRange(value)) return false;
  return value['checksum'] === null || isCount(value['checksum']);
}

function hasLeaderAndRange(value: Readonly<Record<string, unknown>>): boolean {
  return typeof value['leader'] === 'string' && isCount(value['firstIndex']) && isCount(value['lastIndex']);
}

/**
 * Whether a value is a valid log position. Term and index are either both 0, before the first entry, or both
 * positive.
 */
export function isPosition(value: unknown): value is LogPosition {
  return (
    isRecord(value) &&
    isCount(value['term']) &&
    isCount(value['index']) &&
    (value['term'] === 0) === (value['index'] === 0)
  );
}

function isConfigurationInForce(value: unknown): boolean {
  return isRecord(value) && isPosition(value['position']) && isConfiguration(value['configuration']);
}

/**
 * Whether the entries continue a log after the position `after`, with consecutive indexes and non-decreasing
 * terms. For an empty log, `after` is (0, 0).
 */
export function continues(entries: readonly Entry[], after: { index: number; term: number }): boolean {
  let { index, term } = after;
  return entries.every((entry) => {
    const follows = entry.index === index + 1 && entry.term >= term;
    ({ index, term } = entry);
    return follows;
  });
}

function isPayload(value: unknown): boolean {
  if (!isRecord(value)) return false;
  switch (value['type']) {
    case 'command':
      return typeof value['json'] === 'string' && (!('ticket' in value) || isTicket(value['ticket']));
    case 'session':
      return isCount(value['limit']);
    default:
      return value['type'] === 'configuration' && isConfiguration(value['configuration']);
  }
}

function isTicket(value: unknown): boolean {
  return (
    isRecord(value) && isCount(value['session']) && isCount(value['number']) && isCount(value['unanswered'])
  );
}

export function isConfiguration(value: unknown): value is Configuration {
  return (
    isRecord(value) &&
    isIdList(value['voters']) &&
    (value['oldVoters'] === null || isIdList(value['oldVoters'])) &&
    isIdList(value['learners']) &&
    (!('places' in value) || isPlaces(value['places'])) &&
    (!('firstTerm' in value) || isCount(value['firstTerm'])) &&
    (!('generation' in value) || isGeneration(value['generation'])) &&
    (!('claim' in value) || isClaim(value['claim']))
  );
}

function isClaim(value: unknown): boolean {
  return (
    isRecord(value) &&
    typeof value['id'] === 'string' &&
    (!('store' in value) || typeof value['store'] === 'string') &&
    isCount(value['incarnation']) &&
    isCount(value['term']) &&
    isPromiseMs(value['leaseMs'])
  );
}

function isPlaces(value: unknown): boolean {
  return isRecord(value) && Object.values(value).every(isPlace);
}

function isPlace(value: unknown): boolean {
  return isRecord(value) && isAddress(value['address']) && typeof value['store'] === 'string';
}

export function isGeneration(value: unknown): value is Generation {
  return (
    isRecord(value) &&
    isCount(value['number']) &&
    isCount(value['term']) &&
    typeof value['survivor'] === 'string' &&
    Array.isArray(value['leftOut']) &&
    value['leftOut'].every((member) => isPlace(member) && typeof member.id === 'string')
  );
}

/** Whether a value is a list of distinct IDs. A repeated voter would be counted twice. */
function isIdList(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.every((id) => typeof id === 'string') &&
    new Set<unknown>(value).size === value.length
  );
}
