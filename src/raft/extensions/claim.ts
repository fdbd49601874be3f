/**
 * The claim, which lets a replica's leader lease outlast the election timeout. Before its job starts, a leader commits a
 * claim that states the length of its lease. Every later leader has that claim in its log. It serves writes at once, but
 * replaces the claim only when the claimant's job cannot act any more. The newest claim in a leader's log therefore names
 * the only job that may still act. docs/internals/protocol.md has the argument, under "The leader lease".
 */
import { asLogIndex, type NodeId, type Term } from '../brands.js';
import { isSameStore, type Claim, type Configuration } from '../configuration.js';
import { appendToLog, configurationInForce, lastIndexOf } from '../log.js';
import { replicateAndPersist } from '../replication/replicator.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';
import { observe, type Turn } from '../turn.js';

/** Moves a replica's claim on after each turn: from the wait for an earlier claim, to the log, to its commit. */
export function advanceClaim(turn: Turn): void {
  const { state } = turn;
  const { leadership, currentTerm: term, log } = state;
  if (leadership === null) return updateWait(turn);
  const { configuration: before } = configurationInForce(log);
  // A transfer waits until the whole log is committed, and its leader will not act any more.
  const configuration = state.transfer === null ? withClaim(turn, leadership, before) : before;
  if (configuration !== before) {
    const index = asLogIndex(lastIndexOf(log) + 1);
    const entry = { index, term, payload: { type: 'configuration', configuration } } as const;
    appendToLog(log, [entry]);
    leadership.isChanging = true;
    replicateAndPersist(turn, leadership, [entry]);
  }
  if (leadership.claimIndex === null || state.commitIndex < leadership.claimIndex) return;
  leadership.claimIndex = null;
  const { claim } = configuration;
  if (claim?.term === term) observe(turn, { type: 'claimCommitted', term, leaseMs: claim.leaseMs });
}

/**
 * Returns the configuration for the leader's next entry, which is the given one unless its claim must change. The caller
 * must append a changed one at once. A leader whose service names no length only removes the earlier claim.
 */
export function withClaim(turn: Turn, leadership: Leadership, configuration: Configuration): Configuration {
  const { state, time } = turn;
  const { id, storeName: store, incarnation, currentTerm: term, service } = state;
  const { leaseMs } = service;
  if (configuration.claim === undefined ? leaseMs === null : configuration.claim.term === term)
    return configuration;
  updateWait(turn);
  if (claimWaitOf(state, time) !== null) return configuration;
  leadership.claimIndex = asLogIndex(lastIndexOf(state.log) + 1);
  const { claim: _, ...members } = configuration;
  if (leaseMs === null) return members;
  const claim = { id, incarnation, term, leaseMs };
  return { ...members, claim: store === undefined ? claim : { ...claim, store } };
}

/** Returns the claim for which this leader waits, and for how much longer at most. Null if it waits for none. */
export function claimWaitOf(
  state: RaftState,
  time: Time,
): { id: NodeId; term: Term; remainingMs: number } | null {
  const claim = newestClaim(state);
  const { claimWait, leadership } = state;
  if (leadership === null || claim === undefined || claimWait?.term !== claim.term) return null;
  const remainingMs = claimWait.untilMs - time.nowMs;
  return remainingMs > 0 ? { id: claim.id, term: claim.term, remainingMs } : null;
}

/** Returns the term of the newest claim if this node knows that its job has stopped, so that it can tell the leader. */
export function stoppedClaimOf(state: RaftState): Term | null {
  const { claimWait } = state;
  const hasStopped =
    claimWait?.untilMs === Number.NEGATIVE_INFINITY && claimWait.term === newestClaim(state)?.term;
  return hasStopped ? claimWait.term : null;
}

/** Takes an exit notice, which a replica sends only once the service of that incarnation and all earlier ones has stopped. */
export function recordExit(
  state: RaftState,
  id: NodeId,
  store: string | undefined,
  incarnation: number,
): void {
  const claim = newestClaim(state);
  if (isClaimant(claim, id, store) && incarnation >= claim.incarnation) endWait(state, claim);
}

/**
 * Takes a transfer token, or a follower's word that the job of this term has stopped. Neither says anything of an earlier
 * claim, for which the leader of that term may itself have waited.
 */
export function recordStoppedJob(state: RaftState, term: Term): void {
  const claim = newestClaim(state);
  if (claim?.term === term) endWait(state, claim);
}

/**
 * Ends the wait for this node's own claim once its service has stopped. The wait for any claim begins when this node first
 * knows of a later leader, so that further elections do not restart it. Its last heartbeat from the claimant would be too
 * early, because a quorum without this node may have answered since.
 */
function updateWait({ state, time }: Turn): void {
  const claim = newestClaim(state);
  if (claim === undefined) return;
  if (state.service.stoppedTerm >= claim.term && isClaimant(claim, state.id, state.storeName))
    return endWait(state, claim);
  const knowsLaterLeader = state.termLeader !== null && state.currentTerm > claim.term;
  if (knowsLaterLeader && state.claimWait?.term !== claim.term)
    state.claimWait = { term: claim.term, untilMs: time.nowMs + claim.leaseMs };
}

function endWait(state: RaftState, { term }: Claim): void {
  state.claimWait = { term, untilMs: Number.NEGATIVE_INFINITY };
}

function isClaimant(claim: Claim | undefined, id: NodeId, store: string | undefined): claim is Claim {
  return claim?.id === id && isSameStore(claim.store, store);
}

function newestClaim({ log }: RaftState): Claim | undefined {
  return configurationInForce(log).configuration.claim;
}
