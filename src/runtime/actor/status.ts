/**
 * Builds a node's status from its state after the last completed turn, plus the values that depend on the
 * current time.
 */
import { asLogIndex } from '../../raft/brands.js';
import { isSoleVoter, isVoter } from '../../raft/configuration.js';
import { claimWaitOf } from '../../raft/extensions/claim.js';
import { unfitnessOf } from '../../raft/extensions/fitness.js';
import { quorumLeaseEndMs } from '../../raft/extensions/follower-lease.js';
import {
  configurationInForce,
  lastPositionOf,
  type ConfigurationInForce,
  type LogPosition,
} from '../../raft/log.js';
import type { RaftState } from '../../raft/state.js';
import { mayTakeOver } from '../../raft/extensions/succession.js';
import type { Time } from '../../raft/time.js';
import type { NodeStatus } from './node-status.js';
import { hasFullQuorumCheck } from '../../raft/options.js';

type OfActor =
  | 'appliedIndex'
  | 'applyLagMs'
  | 'isBehind'
  | 'machineProgress'
  | 'waitsFor'
  | 'differences'
  | 'mailbox'
  | 'lostMs'
  | 'strain';

/**
 * The part of the status that is captured after each turn, so that the status never shows state that is still
 * being written.
 */
export interface LastTurn extends Pick<
  RaftState,
  | 'role'
  | 'currentTerm'
  | 'votedFor'
  | 'leaderId'
  | 'commitIndex'
  | 'snapshot'
  | 'timeoutMs'
  | 'participating'
  | 'leadership'
> {
  readonly members: ConfigurationInForce;
  readonly lastLog: LogPosition;
}

export function lastTurnOf(state: RaftState): LastTurn {
  return {
    role: state.role,
    currentTerm: state.currentTerm,
    votedFor: state.votedFor,
    leaderId: state.leaderId,
    commitIndex: state.commitIndex,
    snapshot: state.snapshot,
    timeoutMs: state.timeoutMs,
    participating: state.participating,
    leadership: state.leadership,
    members: configurationInForce(state.log),
    lastLog: lastPositionOf(state.log),
  };
}

/**
 * Returns the time on the shared clock until which a leader stays confirmed if it hears from no more peers.
 */
function confirmedUntilMs(state: RaftState, time: Time): number {
  const alone = isSoleVoter(configurationInForce(state.log).configuration, state.id, state.storeName);
  if (alone || !hasFullQuorumCheck(state.options)) return Number.POSITIVE_INFINITY;
  return quorumLeaseEndMs(state, time, 'nowMs');
}

export function statusAt(
  state: RaftState,
  time: Time,
  lastTurn: LastTurn,
  actor: Pick<NodeStatus, OfActor>,
): NodeStatus {
  const { contact, followerLeaseUntilMs } = state;
  const { leadership, members, lastLog } = lastTurn;
  const leads = leadership !== null && leadership === state.leadership;
  const unfit = unfitnessOf(state, time);
  const claimWait = claimWaitOf(state, time);
  return {
    id: state.id,
    incarnation: state.incarnation,
    role: lastTurn.role,
    learner: !isVoter(members.configuration, state.id),
    term: lastTurn.currentTerm,
    votedFor: lastTurn.votedFor,
    leaderId: lastTurn.leaderId,
    configuration: members.configuration,
    lastLogIndex: lastLog.index,
    lastLogTerm: lastLog.term,
    commitIndex: lastTurn.commitIndex,
    snapshotIndex: lastTurn.snapshot?.position.index ?? asLogIndex(0),
    electionTimeoutMs: lastTurn.timeoutMs,
    participating: lastTurn.participating,
    ...actor,
    peers: (leadership?.peers ?? []).map((peer) => ({
      id: peer.id,
      matchIndex: peer.matchIndex,
      heartbeatsAnswered: peer.heartbeatsAnswered,
      mayTakeOver: mayTakeOver(state, time, peer),
    })),
    confirmed: leads && time.nowMs < confirmedUntilMs(state, time),
    lastContactMs: lastTurn.role === 'follower' && contact !== null ? time.nowMs - contact.nowMs : null,
    // Before this incarnation's first contact with a leader, the only possible follower lease is the restart wait.
    restartWaitMs: contact === null ? Math.max(0, followerLeaseUntilMs - time.nowMs) : 0,
    ...(unfit === null ? {} : { unfit }),
    ...(claimWait === null ? {} : { claimWait }),
  };
}
