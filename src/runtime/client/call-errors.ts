/** The errors with which the calls of a node reject. */
import { refuseOption } from '../../base/options/option-table.js';
import { ElectorateError } from '../../base/errors.js';
import type { NodeId } from '../../raft/brands.js';
import type { MembershipOutcome, TransferFailure } from '../../raft/effects.js';
import { unreachable } from '../../raft/invariant.js';
import type { Halted } from '../actor/node-requests.js';
import type { NodeReply } from './requests.js';

export function nodeDown(id: NodeId): ElectorateError {
  return new ElectorateError('nodeDown', `Node ${id} is not running`, { details: { node: id } });
}

export function outcomeUnknown(id: NodeId, why: string, cause?: unknown): ElectorateError {
  const what = `The proposal was pending on ${id} when ${why}. It may or may not be committed`;
  return new ElectorateError('outcomeUnknown', what, { details: { node: id }, cause });
}

/** Creates the error for a reply that refuses a request. */
export function refusalOf(
  id: NodeId,
  reply: Exclude<NodeReply | MembershipOutcome, { type: 'done' | 'membersChanged' }>,
): ElectorateError {
  if ('waitsFor' in reply) return halted(id, reply);
  if ('stuck' in reply) return refusal('mailboxFull', id, `it waits for ${reply.stuck}`);
  switch (reply.type) {
    case 'notLeader':
      return notLeader(id, reply.leaderId);
    case 'outcomeUnknown':
      return outcomeUnknown(id, 'the node lost leadership');
    case 'changeInProgress':
      return new ElectorateError('changeInProgress', 'Another membership change is in progress');
    case 'configurationChanged':
      return new ElectorateError(reply.type, 'The membership was changed by another caller in the meantime');
    case 'newQuorumMissing':
      return new ElectorateError(
        'newQuorumMissing',
        'The new membership would have no quorum: too few of its voters are reachable and up to date',
      );
    case 'catchUpFailed':
      return new ElectorateError(
        'catchUpFailed',
        `The membership is unchanged because ${reply.nodes.join(', ')} did not catch up with the log in time`,
        { details: { nodes: reply.nodes } },
      );
    case 'leaderUnconfirmed':
      return refusal('leaderUnconfirmed', id, 'it cannot confirm that it is still the leader');
    case 'storeFailed':
      return refusal('storeFailed', id, 'its store failed');
    case 'mailboxFull':
      return refusal(
        'mailboxFull',
        id,
        'its mailbox is full (see the `mailbox.data` option). Retry when earlier requests have completed',
      );
    default:
      return unreachable(reply);
  }
}

function halted(id: NodeId, { type, waitsFor }: Halted): ElectorateError {
  const why = `Node ${id} waits for ${waitsFor}`;
  const context = { details: { node: id } };
  return type === 'outcomeUnknown'
    ? new ElectorateError(type, `The proposal is committed, but has no result yet. ${why}`, context)
    : new ElectorateError('unknownCommand', why, context);
}

export function notLeader(id: NodeId, leaderId: NodeId | null): ElectorateError {
  const hint = leaderId === null ? 'it knows of no leader' : `it follows ${leaderId}`;
  const why = `Node ${id} is not the leader: ${hint}`;
  return new ElectorateError('notLeader', why, { details: { node: id, leaderId } });
}

/**
 * Creates a `transferFailed` error.
 *
 * @param leaderId The current leader.
 */
export function transferFailed(leaderId: NodeId, why: string): ElectorateError {
  return new ElectorateError(
    'transferFailed',
    `Leadership transfer failed, and ${leaderId} is the leader: ${why}`,
    { details: { leaderId } },
  );
}

/** The explanation of each way in which a transfer can fail. */
export const transferFailureReasons: Readonly<Record<TransferFailure, string>> = {
  noSuchVoter: 'no other voter matches the request',
  inProgress: 'another transfer is in progress',
  notAnswering: 'the target has not replied for an election timeout',
  halted: "the target's state machine has halted or is stuck",
  notCaughtUp: 'the target did not catch up with the log within an election timeout',
};

function refusal(
  code: 'leaderUnconfirmed' | 'storeFailed' | 'mailboxFull',
  id: NodeId,
  why: string,
): ElectorateError {
  return new ElectorateError(code, `Node ${id} rejected the request: ${why}`, { details: { node: id } });
}

/** @throws {ElectorateError} `invalidOption`, always: only a state machine can answer a read. */
export function refuseRead(): never {
  refuseOption(
    'stateMachine',
    undefined,
    'to be among the options of `start`, because `read` queries the state machine',
  );
}
