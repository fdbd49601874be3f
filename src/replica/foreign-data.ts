/**
 * Validates port messages from other processes: requests for the local node, and replies and events from
 * remote nodes. The threads behind the ports trust their input.
 */
import { replyWidth, requestWidths, type Reply, type Requests } from '../runtime/actor/node-requests.js';
import { isNodeEvent, leaderEvents } from '../runtime/supervision/leader-view.js';
import { payloadAt } from '../base/flat-entries.js';
import type { PortName } from '../runtime/network/frames.js';
import { isNodeId, resolveMembers } from '../base/options/members.js';
import type { NodeId } from '../raft/brands.js';
import type { Members } from '../raft/configuration.js';
import { isCount, isRecord } from '../base/guards.js';
import { isConfiguration, isEntry } from '../runtime/storage/parse-stored.js';

type Fields = Readonly<Record<string, unknown>>;

/** The reply types that report a failed request. */
const refusals: ReadonlySet<unknown> = new Set<Reply['type']>([
  'notLeader',
  'leaderUnconfirmed',
  'outcomeUnknown',
  'storeFailed',
  'mailboxFull',
  'changeInProgress',
  'configurationChanged',
  'catchUpFailed',
  'newQuorumMissing',
]);

/** @throws {Error} If the data is not a request that a peer may send to a node. */
export function checkRequest(port: PortName, data: unknown): void {
  if (isRecord(data) && (port === 'control' ? isCall(data) : isRequests(data))) return;
  throw new Error('invalid request for the node');
}

/** @throws {Error} If the data is not a valid reply or batch of events from the node `from`. */
export function checkReply(from: NodeId, port: PortName, data: unknown): void {
  const isRight =
    port === 'control'
      ? isRecord(data) && isReturned(data)
      : Array.isArray(data) &&
        (port === 'requests'
          ? areReplies(data)
          : data.every((event) => isNodeEvent(event) && event.node === from && leaderEvents.has(event.type)));
  if (!isRight) throw new Error(`invalid message on the node's ${port} port`);
}

/**
 * Whether this is an allowed method call in Comlink's message format, with plain values as its only
 * arguments.
 */
function isCall({ type, path, argumentList: values }: Fields): boolean {
  if (type !== 'APPLY' || !Array.isArray(path) || path.length !== 1 || !Array.isArray(values)) return false;
  if (path[0] === 'status') return values.length === 0;
  if (path[0] !== 'changeMembers' || values.length !== 2 || !values.every(isPlain)) return false;
  const [target, known] = values.map(({ value }) => value);
  return isConfiguration(known) && areMembers(target);
}

function isPlain(value: unknown): value is { readonly value: unknown } {
  return isRecord(value) && value['type'] === 'RAW';
}

/** @throws {ElectorateError} `invalidOption` if the members are well-formed but not valid for a group. */
function areMembers(value: unknown): value is Members {
  if (!isRecord(value)) return false;
  const members = { ...value, oldVoters: null };
  return isConfiguration(members) && resolveMembers(members).voters.length > 0;
}

function isRequests({ type, rows }: Fields): boolean {
  if (!Array.isArray(rows) || typeof type !== 'string' || !Object.hasOwn(requestWidths, type)) return false;
  // A write for one term is never forwarded.
  if (type === 'proposeInTerm') return false;
  const width = requestWidths[type as Requests['type']];
  if (rows.length % width !== 0) return false;
  for (let at = 0; at < rows.length; at += width) {
    if (!isCount(rows[at])) return false;
    if (type === 'propose' && !isProposal(payloadAt(rows, at + 1))) return false;
    if (type === 'slice' && !(isCount(rows[at + 1]) && isCount(rows[at + 2]))) return false;
    // Remote queries go only to the leader, which determines the read index itself. So the request must not
    // carry one.
    if (type === 'query' && (typeof rows[at + 1] !== 'string' || rows[at + 2] !== null)) return false;
  }
  return true;
}

function isProposal(payload: unknown): boolean {
  return isEntry({ index: 1, term: 1, payload }) && (payload as Fields)['type'] !== 'configuration';
}

/** Whether this is a valid return value or thrown error in Comlink's message format. */
function isReturned({ id, type, name, value }: Fields): boolean {
  if (typeof id !== 'string' || !isRecord(value)) return false;
  if (type === 'RAW')
    return value['type'] === 'membersChanged' || isRefusal(value) || isConfiguration(value['configuration']);
  const thrown = value['value'];
  return type === 'HANDLER' && name === 'throw' && isRecord(thrown) && typeof thrown['message'] === 'string';
}

function areReplies(rows: readonly unknown[]): boolean {
  if (rows.length % replyWidth !== 0) return false;
  for (let at = 0; at < rows.length; at += replyWidth) {
    const place = rows[at + 1];
    if (isCount(place) ? !isCount(rows[at + 2]) || !isResult(rows[at + 3]) : !isRefusal(place)) return false;
  }
  return true;
}

function isResult(value: unknown): boolean {
  if (value === null || typeof value === 'string') return true;
  if (!isRecord(value)) return false;
  const { error, fields = '', stack = '', expired, handle, size } = value;
  if ('handle' in value) return isCount(handle) && isCount(size) && size > 0;
  return 'error' in value
    ? [error, fields, stack].every((text) => typeof text === 'string')
    : expired === true;
}

function isRefusal(value: unknown): boolean {
  if (!isRecord(value) || !refusals.has(value['type'])) return false;
  const { leaderId = null, nodes = [], waitsFor = '', stuck = '' } = value;
  if (typeof waitsFor !== 'string' || typeof stuck !== 'string') return false;
  return (leaderId === null || isNodeId(leaderId)) && Array.isArray(nodes) && nodes.every(isNodeId);
}
