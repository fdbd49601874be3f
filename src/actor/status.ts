/**
 * Builds a node's status from its state after the last completed turn, plus the values that depend on the
 * current time.
 */
import { asLogIndex } from '../raft/brands.js';
import { isSoleVoter, isVoter } from '../raft/configuration.js';
import { quorumLeaseEndMs } from '../raft/extensions/follower-lease.js';
import { configurationInForce, lastPositionOf } from '../raft/log.js';
import type { RaftState } from '../raft/state.js';
import { mayTakeOver } from '../raft/extensions/succession.js';
import type { Time } from '../raft/time.js';
import type { NodeStatus } from './protocol.js';

type OfActor =
  | 'appliedIndex'
  | 'applyLagMs'
  | 'isBehind'
  | 'waitsFor'
  | 'differences'
  | 'mailbox'
  | 'lostMs'
  | 'strain';

/**
 * The part of the status that is captured after each turn, so that the status never shows state that is still
 * being written.
 */
export type LastTurn = Omit<NodeStatus, OfActor | 'peers' | 'confirmed' | 'lastContactMs' | 'restartWaitMs'> &
  Pick<RaftState, 'leadership'>;

export function lastTurnOf(state: RaftState): LastTurn {
  const { configuration } = configurationInForce(state.log);
  const lastLog = lastPositionOf(state.log);
  return {
    id: state.id,
    incarnation: state.incarnation,
    role: state.role,
    learner: !isVoter(configuration, state.id),
    term: state.currentTerm,
    votedFor: state.votedFor,
    leaderId: state.leaderId,
    configuration,
    lastLogIndex: lastLog.index,
    lastLogTerm: lastLog.term,
    commitIndex: state.commitIndex,
    snapshotIndex: state.snapshot?.position.index ?? asLogIndex(0),
    electionTimeoutMs: state.timeoutMs,
    participating: state.participating,
    leadership: state.leadership,
  };
}

/**
 * Returns the time on the shared clock until which a leader stays confirmed if it hears from no more peers.
 */
function confirmedUntilMs(state: RaftState, time: Time): number {
  const alone = isSoleVoter(configurationInForce(state.log).configuration, state.id, state.storeName);
  if (alone || !state.options.rules.quorumCheck) return Number.POSITIVE_INFINITY;
  return quorumLeaseEndMs(state, time, 'nowMs');
}

export function statusAt(
  state: RaftState,
  time: Time,
  { leadership, ...lastTurn }: LastTurn,
  actor: Pick<NodeStatus, OfActor>,
): NodeStatus {
  const { contact, followerLeaseUntilMs } = state;
  const leads = leadership !== null && leadership === state.leadership;
  return {
    ...lastTurn,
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
  };
}
