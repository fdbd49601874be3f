/** The status of a node: its state after the last finished turn, with times that count to the moment of the question. */
import { asLogIndex } from '../raft/brands.js';
import { isSoleVoter, isVoter } from '../raft/configuration.js';
import { quorumPromiseMs } from '../raft/lease.js';
import { configurationInForce, lastPositionOf } from '../raft/log.js';
import type { RaftState } from '../raft/state.js';
import { mayTakeOver } from '../raft/succession.js';
import type { Time } from '../raft/time.js';
import type { NodeStatus } from './protocol.js';

/** The part of a status that comes from the last finished turn, with moments instead of durations. Shares no memory with the state. */
export type LastTurn = Omit<
  NodeStatus,
  'confirmed' | 'lastContactMs' | 'restartWaitMs' | 'appliedIndex' | 'mailbox' | 'lostMs' | 'strain'
> & {
  readonly confirmedUntilMs: number;
  readonly contactMs: number | null;
  readonly restartWaitUntilMs: number;
};

export function lastTurnOf(state: RaftState, time: Time): LastTurn {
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
    peers: (state.leadership?.peers ?? []).map((peer) => ({
      id: peer.id,
      matchIndex: peer.matchIndex,
      heartbeatsAnswered: peer.heartbeatsAnswered,
      mayTakeOver: mayTakeOver(state, time, peer),
    })),
    participating: state.participating,
    confirmedUntilMs: confirmedUntilMs(state, time),
    contactMs: state.role === 'follower' ? (state.contact?.nowMs ?? null) : null,
    // Before the first contact of this life, the only lease is that of the restart wait.
    restartWaitUntilMs: state.contact === null ? state.leaseUntilMs : Number.NEGATIVE_INFINITY,
  };
}

/** Until when a leader may answer as leader if it hears no node from now on; on the shared clock. */
function confirmedUntilMs(state: RaftState, time: Time): number {
  if (state.role !== 'leader') return Number.NEGATIVE_INFINITY;
  const alone = isSoleVoter(configurationInForce(state.log).configuration, state.id);
  if (alone || !state.options.rules.quorumCheck) return Number.POSITIVE_INFINITY;
  return quorumPromiseMs(state, time, 'nowMs');
}

export function statusAt(
  nowMs: number,
  lastTurn: LastTurn,
  actor: Pick<NodeStatus, 'appliedIndex' | 'waitsFor' | 'differences' | 'mailbox' | 'lostMs' | 'strain'>,
): NodeStatus {
  const { confirmedUntilMs: confirmedMs, contactMs, restartWaitUntilMs, ...rest } = lastTurn;
  return {
    ...rest,
    ...actor,
    confirmed: nowMs < confirmedMs,
    lastContactMs: contactMs === null ? null : nowMs - contactMs,
    restartWaitMs: Math.max(0, restartWaitUntilMs - nowMs),
  };
}
