/**
 * The election designs: for each, the rules and times that become the defaults of a cluster. Every value comes from
 * the source or the description that the design models, and none from a measurement. docs/reference/models.md lists
 * what they leave out.
 */
import { standardRules, vanillaRules, type CoreOptions, type Rules } from '../../raft/options.js';
import { minHeartbeatMs } from '../limits.js';

export const designNames = ['standard', 'vanilla', 'lease-only', 'sofajraft', 'etcd', 'hashicorp'] as const;

/** The name of an election design, which is a set of protocol rules and default times. */
export type Design = (typeof designNames)[number];

interface DesignDefinition {
  readonly rules: Required<Rules>;
  /** What the design models, if that is another implementation. */
  readonly models?: string;
  /** Returns the default times that follow from the election timeout. */
  readonly times?: (timeoutMs: number) => Partial<CoreOptions>;
  /** Returns the defaults of the rule `plainQuorumCheck`. The full check cannot use them. */
  readonly quorumCheck?: (timeoutMs: number) => Partial<CoreOptions>;
}

const sharedRules = { ...vanillaRules, preVote: true, lease: true, preVoteRetry: true };
const libraryRules = { ...sharedRules, quorumCheck: true, plainQuorumCheck: true };

export const designs: Readonly<Record<Design, DesignDefinition>> = {
  standard: { rules: standardRules },
  vanilla: { rules: vanillaRules },
  'lease-only': {
    models: 'Raft with pre-vote and leases',
    rules: { ...sharedRules, leaseUntilTimeout: true, stepDownOnVoteTimeout: true },
    times: (timeoutMs) => ({ electionJitterMs: timeoutMs }),
  },
  // See `handleElectionTimeout`, `handleVoteTimeout`, `heartbeatTimeout` and `checkDeadNodes0` in NodeImpl.java of 1.4.1.
  sofajraft: {
    models: 'SOFAJRaft',
    rules: { ...libraryRules, repeatingTimer: true, askWhileWriting: true, heartbeatsIgnoreDisk: true },
    times: (timeoutMs) => ({ electionJitterMs: timeoutMs, heartbeatMs: Math.max(10, timeoutMs / 10) }),
    quorumCheck: (timeoutMs) => ({ quorumPatience: 0.9, quorumCheckMs: timeoutMs / 2 }),
  },
  // See `tickElection`, `tickHeartbeat` and `Step` in raft.go of 3.7.0. The library counts ticks, and a paused process
  // gets none. That is the running clock, with a stall grace as long as the longest timeout. The etcd server
  // ticks, writes and sends in one loop, so a write pauses the node too.
  etcd: {
    models: 'etcd/raft',
    rules: { ...libraryRules, runningClock: true, pauseWhileWriting: true },
    times: (timeoutMs) => ({ electionJitterMs: timeoutMs, stallGraceMs: 2 * timeoutMs }),
    quorumCheck: (timeoutMs) => ({ quorumPatience: 1, quorumCheckMs: timeoutMs }),
  },
  // See `runFollower`, `runCandidate`, `requestPreVote` and `checkLeaderLease` in raft.go of 1.8.0. The library draws
  // each heartbeat interval from T/10 to T/5, and `replicate` sends another message after one to two `CommitTimeout`s,
  // whose default is T/20. Together, that is one message every T/20 on average.
  hashicorp: {
    models: 'hashicorp/raft',
    rules: { ...libraryRules, repeatingTimer: true, leaseUntilTimeout: true, heartbeatsIgnoreDisk: true },
    times: (timeoutMs) => ({
      electionJitterMs: timeoutMs,
      heartbeatMs: Math.max(minHeartbeatMs, timeoutMs / 20),
    }),
    quorumCheck: () => ({ quorumPatience: 0.5 }),
  },
};

/**
 * Returns the default rules of a `Cluster`. A node that crashes there stands for a failed machine, which sends no exit
 * notice. A `Replica` has the rules of the design itself.
 */
export function clusterRulesOf(design: Design): Required<Rules> {
  return { ...designs[design].rules, exitNotice: false };
}

/** Whether a value names a design that models another implementation. */
export function isModel(name: unknown): boolean {
  return designNames.some((design) => design === name && designs[design].models !== undefined);
}

/** Returns the design of a cluster's options. Without the option `design`, the profile names it. */
export function designOf(cluster: {
  readonly design?: Design | undefined;
  readonly profile?: Design | undefined;
}): Design {
  return cluster.design ?? cluster.profile ?? 'standard';
}

/** Returns the default times of a design, for the rules that the user has left on. */
export function timesOf(design: Design, timeoutMs: number, rules: Rules): Partial<CoreOptions> {
  const { times, quorumCheck } = designs[design];
  const isPlain = rules.quorumCheck && rules.plainQuorumCheck;
  return { ...times?.(timeoutMs), ...(isPlain && quorumCheck?.(timeoutMs)) };
}
