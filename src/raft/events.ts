/** Events: each decision of an election as the core reports it, with its reason. */
import type { LogIndex, NodeId, Term } from './brands.js';
import type { Configuration } from './configuration.js';
import type { LogPosition } from './log.js';
import type { RefusalReason, Round } from './messages.js';

export type Role = 'follower' | 'candidate' | 'leader';

/** The two kinds of round. */
export type Phase = 'preVote' | 'vote';

/** Why a round ended without a quorum. */
export type RoundLossReason =
  /** So many refused that no quorum was possible any more. */
  | 'quorumImpossible'
  /** Too few answered before its timer fired. */
  | 'timedOut'
  /** Only peers that have been silent, or the leader that was given up for that, could still have made a quorum. */
  | 'onlySilentLeft'
  /** An answer or request showed a higher term. */
  | 'higherTerm'
  /** A leader was heard. */
  | 'leaderHeard'
  /** This node gave its vote to somebody else. */
  | 'votedForAnother'
  /** A configuration in which this node is no voter came into force. */
  | 'notVoter'
  | 'storeFailed';

export type StepDownReason =
  | 'higherTerm'
  /** No quorum answered within T. */
  | 'quorumLost'
  /** A quorum answered, but for many T none took the entries that wait to be committed. */
  | 'noProgress'
  /** The service of a replica may not act in this term any more. */
  | 'mandateEnded'
  /** It has told another node to take over. */
  | 'handedOver'
  | 'leaderHeard'
  | 'roundLost'
  | 'voteTimedOut'
  | 'notVoter'
  | 'storeFailed'
  /** Two leaders in one term: must never be seen. */
  | 'electionSafetyBroken';

/** Why a leader hands over. */
export type TransferReason =
  /** Somebody has asked for it. */
  | 'requested'
  /** The other node has a higher priority, and has been up to date for long enough. */
  | 'priority'
  /** The service of this replica does not want to lead, and that of the other one does. */
  | 'unwilling'
  /** The state machine of this node has halted, and that of the other one runs. */
  | 'halted'
  /** This node was removed. */
  | 'removed';

export type CoreEvent =
  | {
      readonly type: 'started';
      readonly term: Term;
      readonly lastLog: LogPosition;
      readonly restartWaitMs: number;
    }
  /** The leader was given up after this silence; `timeoutMs` is what had been drawn from [T, T+R]. */
  | {
      readonly type: 'suspected';
      readonly term: Term;
      readonly leaderId: NodeId | null;
      /** Silence on the running clock since the last contact, or since the timer was armed without one. */
      readonly silentMs: number;
      /** The same on the shared clock, which also counts the time in which this node stood still. */
      readonly sharedSilentMs: number;
      readonly timeoutMs: number;
    }
  /** The supervisor told that the leader's thread has ended: the lease is dropped. */
  | { readonly type: 'exitNoticed'; readonly term: Term; readonly leaderId: NodeId }
  /** A leader begins to hand over: it takes no proposals until `to` has the whole log. */
  | {
      readonly type: 'transferBegun';
      readonly term: Term;
      readonly to: NodeId;
      readonly reason: TransferReason;
    }
  /** It has told `to` to stand, and leads no more. */
  | { readonly type: 'handedOver'; readonly term: Term; readonly to: NodeId }
  /** `to` had not caught up within T: the leader goes on leading. */
  | { readonly type: 'transferFailed'; readonly term: Term; readonly to: NodeId }
  /** The leader has told this node to take over: it stands at once. */
  | { readonly type: 'takingOver'; readonly term: Term; readonly leaderId: NodeId }
  /** A round was opened. In a pre-vote `term` is the prospective one. */
  | { readonly type: 'roundOpened'; readonly phase: Phase; readonly term: Term; readonly round: Round }
  /** A peer's answer was counted. */
  | {
      readonly type: 'answered';
      readonly phase: Phase;
      readonly term: Term;
      readonly round: Round;
      readonly from: NodeId;
      readonly granted: boolean;
      readonly reason: RefusalReason | null;
    }
  | {
      readonly type: 'roundWon';
      readonly phase: Phase;
      readonly term: Term;
      readonly round: Round;
      readonly grants: readonly NodeId[];
    }
  | {
      readonly type: 'roundLost';
      readonly phase: Phase;
      readonly term: Term;
      readonly round: Round;
      readonly reason: RoundLossReason;
      /** When the next round may start; null when nothing was armed for that. */
      readonly retryInMs: number | null;
    }
  | {
      readonly type: 'voteGranted';
      readonly phase: Phase;
      readonly term: Term;
      readonly round: Round;
      readonly candidateId: NodeId;
      /** Time since a leader was last heard, on the running clock; null: never in this life. */
      readonly silentMs: number | null;
      /** The same on the shared clock. */
      readonly sharedSilentMs: number | null;
    }
  | {
      readonly type: 'voteRefused';
      readonly phase: Phase;
      readonly term: Term;
      readonly round: Round;
      readonly candidateId: NodeId;
      readonly reason: RefusalReason;
      readonly leaseRemainingMs: number | null;
      readonly silentMs: number | null;
      readonly sharedSilentMs: number | null;
    }
  | {
      readonly type: 'elected';
      readonly term: Term;
      readonly round: Round | null;
      readonly votes: readonly NodeId[];
    }
  /** A quorum has answered an AppendEntries of this term. */
  | { readonly type: 'established'; readonly term: Term }
  /** The first entry of the leader's own term is committed. */
  | { readonly type: 'ready'; readonly term: Term; readonly index: LogIndex }
  /** First accepted AppendEntries of this leader and term. */
  | { readonly type: 'leaderKnown'; readonly term: Term; readonly leaderId: NodeId }
  | { readonly type: 'committed'; readonly term: Term; readonly index: LogIndex }
  | {
      readonly type: 'steppedDown';
      readonly term: Term;
      readonly from: Role;
      readonly reason: StepDownReason;
    }
  | { readonly type: 'termAdopted'; readonly term: Term; readonly from: NodeId }
  /** The leader was silent for at least 80 % of T, and then heard. */
  | {
      readonly type: 'heartbeatNearMiss';
      readonly term: Term;
      readonly leaderId: NodeId;
      readonly gapMs: number;
      readonly share: number;
    }
  /** A leader changed the adaptive T. */
  | {
      readonly type: 'timeoutChanged';
      readonly term: Term;
      readonly fromMs: number;
      readonly toMs: number;
      /** The worst gap, as far as it still counts. */
      readonly gapMs: number;
      /**
       * The follower that did not hear the leader, or the leader that was not answered; null: no gap counts any more.
       */
      readonly seenBy: NodeId | null;
    }
  /** The state machine has written itself down, with everything up to `index` in it. */
  | { readonly type: 'snapshotTaken'; readonly index: LogIndex; readonly bytes: number }
  /**
   * The leader has a newer snapshot than the one that `peer` was receiving, and the peer begins again with that: the leader could
   * keep no more entries for it, or was writing the new one already.
   */
  | { readonly type: 'snapshotReplaced'; readonly peer: NodeId; readonly index: LogIndex }
  /** The leader had forgotten what this node lacked, and has sent a snapshot instead. */
  | { readonly type: 'snapshotInstalled'; readonly index: LogIndex; readonly bytes: number }
  | { readonly type: 'configurationInForce'; readonly index: LogIndex; readonly configuration: Configuration }
  | {
      readonly type: 'messageRefused';
      readonly from: NodeId;
      readonly reason: 'misaddressed' | 'wrongGroup' | 'impossibleTerm' | 'lateTransfer';
    }
  | { readonly type: 'storeFailed'; readonly error: string }
  /**
   * The node had told its leader that it holds the entry at `index`, and doesn't: its store is an older copy, or its disk has
   * lied. Its votes may be gone, too, so it has left the group for good.
   */
  | { readonly type: 'storeLost'; readonly index: LogIndex }
  | { readonly type: 'invariantViolated'; readonly rule: string; readonly detail: string };
