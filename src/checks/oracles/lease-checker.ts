/**
 * Checks that followers keep the leases that they have granted, that leaders rely only on those, and that only a
 * transfer or an exit notice releases them.
 */
import { isVoter } from '../../raft/configuration.js';
import type { Effect } from '../../raft/effects.js';
import type { Input } from '../../raft/inputs.js';
import { isLeaderConfirmed } from '../../raft/extensions/follower-lease.js';
import { configurationInForce } from '../../raft/log.js';
import type { AppendEntriesReply, Message, VoteRequest } from '../../raft/messages.js';
import type { RaftState } from '../../raft/state.js';
import { clockGrainMs, type Time } from '../../raft/time.js';
import { isVotingMember } from '../../raft/turn.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';
import { nodeNamed } from '../../lab/core-simulator/stores.js';
import { LeaseStarts } from './lease-starts.js';
import { fail } from './violation.js';
import { hasFullQuorumCheck } from '../../raft/options.js';

/** The checker's record of one node across all its restarts. */
interface NodeRecord {
  incarnation: number;
  /** The expiry of the lease that the node granted, on its own clock. */
  promisedUntilMs: number;
  /** The time until which the node must honor that lease even after a restart. */
  keptUntilMs: number;
  /**
   * The last message from the leader that holds the lease, which identifies that leader and its incarnation.
   */
  promisedTo: Message | null;
  /** The term of the leader that holds the lease. It is kept across restarts. */
  promisedIn: number;
  /** Whether the rule `leaseUntilTimeout` binds the node beyond `promisedUntilMs`. */
  awaitsTimeout: boolean;
  /** The latest term for whose leader the node has had an exit notice. */
  noticedIn: number;
  /** The start time of the node's current incarnation. */
  startedMs: number;
}

export class LeaseChecker {
  /** The nodes, in the order of their first step. */
  readonly #nodes: SimulatedNode[] = [];
  readonly #records: NodeRecord[] = [];
  /**
   * The latest term for which a transfer token was issued. Leases from that term and earlier ones are released.
   */
  #handedOver = 0;
  readonly #starts = new LeaseStarts();

  afterStep(node: SimulatedNode, input: Input, time: Time, effects: readonly Effect[]): void {
    const { state } = node;
    const record = this.#recordOf(node);
    if (record.incarnation !== state.incarnation) beginIncarnation(record, state, time);
    this.#recordLease(node, input, effects, record);
    for (const effect of effects) {
      if (effect.type === 'send') {
        if (effect.message.type === 'timeoutNow') this.#checkHandover(state);
        if (effect.message.type === 'voteRequest') this.#checkToken(effect.message, record);
        if (record.promisedIn > this.#handedOver) checkLease(state, effect.message, time, record);
      } else if (effect.type === 'observe' && effect.event.type === 'exitNoticed') {
        record.promisedUntilMs = Number.NEGATIVE_INFINITY;
        record.noticedIn = effect.event.term;
        record.awaitsTimeout = false;
      } else if (effect.type === 'observe' && effect.event.type === 'suspected') record.awaitsTimeout = false;
    }
    record.awaitsTimeout &&= state.currentTerm === record.promisedIn && isVotingMember(state);
    this.#starts.see(node);
    if (state.role === 'leader') this.#checkRivals(node, time);
    if (state.gaps !== null || state.isReplica) this.#checkAuthority(node);
  }

  /**
   * Checks that a leader steps down when it sends TimeoutNow, because the target's election overrides all
   * leases (§3.10).
   */
  #checkHandover({ id, role, currentTerm }: RaftState): void {
    if (role === 'leader') fail('transfer', `${id} sent TimeoutNow but still leads term ${currentTerm}`);
    this.#handedOver = Math.max(this.#handedOver, currentTerm);
  }

  /** Checks that a transfer token follows a leadership transfer, or an exit notice to its sender. */
  #checkToken({ from, token }: VoteRequest, record: NodeRecord): void {
    if (token === null || token.term <= this.#handedOver) return;
    if (token.term !== record.noticedIn)
      fail('transfer', `${from} sends a token for term ${token.term}, whose leader may still lead`);
    this.#handedOver = token.term;
  }

  /**
   * Checks that two established leaders never accept proposals at the same time, because the earlier one's
   * leases must expire before the next election. This holds only if all clocks run at the same rate and
   * restarts honor the full lease.
   */
  #checkRivals({ id, state, clockRate }: SimulatedNode, time: Time): void {
    const { lease, restartWait } = state.options.rules;
    if (!lease || !hasFullQuorumCheck(state.options) || !restartWait || state.gaps !== null) return;
    const rival = this.#nodes.find((node) => node.up && node.id !== id && node.state.role === 'leader');
    if (
      rival === undefined ||
      this.#nodes.some((node) => node.clockRate !== clockRate || node.sleeps || node.sleptNs > 0)
    )
      return;
    if (hasAuthority(state, time) && hasAuthority(rival.state, time))
      fail('one authority', `${id} and ${rival.id} both accept proposals`);
  }

  /**
   * Tracks each node's lease (§4.2.3) independently of the core. With an adaptive timeout, the lease has the
   * length stated in the reply.
   */
  #recordLease(node: SimulatedNode, input: Input, effects: readonly Effect[], record: NodeRecord): void {
    const { id, state } = node;
    if (input.type !== 'message' || input.message.type !== 'appendEntries') return;
    const { message, arrived } = input;
    if (state.leaderId !== message.from || message.term !== state.currentTerm) return;
    if ((message.toStore ?? id) !== id) return;
    const { electionTimeoutMs } = state.options;
    const { promiseMs = electionTimeoutMs, report } = replyIn(effects) ?? {};
    const startMs = this.#starts.startMs(node, message.from, message.sent.nowMs, input);
    const untilMs = startMs + (report?.electionTimeoutMs ?? electionTimeoutMs);
    record.keptUntilMs = Math.max(record.keptUntilMs, arrived.nowMs + promiseMs);
    // A leadership transfer releases the leases granted to that leader and earlier ones. Leases that its own
    // followers renew afterwards count again.
    const isKept = record.promisedTo?.from === message.from && record.promisedIn === message.term;
    const isReleased = !isKept && record.promisedIn <= this.#handedOver;
    record.promisedUntilMs = isReleased ? untilMs : Math.max(record.promisedUntilMs, untilMs);
    record.promisedTo = message;
    record.promisedIn = message.term;
    record.awaitsTimeout = state.options.rules.leaseUntilTimeout === true;
  }

  /**
   * Checks that every lease that a leader relies on was really granted. It covers only peers with the same
   * clock rate that are in the leader's term, so that no later leader has released them, and that have not
   * restarted, because a restart keeps only the minimum of an adaptive timeout.
   */
  #checkAuthority({ id, state, clockRate, sleptNs }: SimulatedNode): void {
    const { configuration } = configurationInForce(state.log);
    for (const { id: peerId, contact, promisedMs } of state.leadership?.peers ?? []) {
      const named = nodeNamed(configuration, peerId);
      const peer = this.#nodes.find((node) => node.id === named);
      if (peer === undefined || contact === null || !isVoter(configuration, peerId)) continue;
      // The peer has voted but has not granted a lease yet.
      if (promisedMs === 0) continue;
      const { startedMs, promisedUntilMs } = this.#recordOf(peer);
      if (peer.clockRate !== clockRate || peer.sleptNs !== sleptNs || startedMs > contact.nowMs) continue;
      if (peer.state.currentTerm !== state.currentTerm) continue;
      const untilMs = contact.nowMs + promisedMs;
      if (untilMs <= promisedUntilMs + clockGrainMs) continue;
      fail(
        'authority',
        `${id} relies on a lease from ${peerId} until ${untilMs}, but it was granted only until ${promisedUntilMs}`,
      );
    }
  }

  #recordOf(node: SimulatedNode): NodeRecord {
    const { index, state } = node;
    if (this.#records[index] === undefined) this.#nodes.push(node);
    return (this.#records[index] ??= {
      incarnation: state.incarnation,
      promisedUntilMs: Number.NEGATIVE_INFINITY,
      keptUntilMs: Number.NEGATIVE_INFINITY,
      promisedTo: null,
      promisedIn: 0,
      awaitsTimeout: false,
      noticedIn: 0,
      startedMs: Number.NEGATIVE_INFINITY,
    });
  }
}

function beginIncarnation(record: NodeRecord, state: RaftState, { nowMs }: Time): void {
  record.incarnation = state.incarnation;
  // No reply left the node in a term that never reached the disk, so its leader relies on no lease.
  record.promisedIn = Math.min(record.promisedIn, state.currentTerm);
  const { adaptiveTimeout, electionTimeoutMs, rules } = state.options;
  if (!rules.restartWait) record.promisedUntilMs = Number.NEGATIVE_INFINITY;
  else if (state.isReplica) record.promisedUntilMs = Math.min(record.promisedUntilMs, record.keptUntilMs);
  else if (adaptiveTimeout !== null)
    record.promisedUntilMs = Math.min(record.promisedUntilMs, nowMs + electionTimeoutMs);
  record.promisedTo = null;
  record.awaitsTimeout = false;
  record.startedMs = nowMs;
}

function hasAuthority(state: RaftState, time: Time): boolean {
  return state.leadership?.replied === null && isLeaderConfirmed(state, time);
}

function replyIn(effects: readonly Effect[]): AppendEntriesReply | null {
  for (const effect of effects)
    if (effect.type === 'send' && effect.message.type === 'appendEntriesReply') return effect.message;
  return null;
}

/**
 * Checks that a node neither votes nor campaigns during its lease, except to vote for the same incarnation of
 * the leader that holds it.
 */
function checkLease(state: RaftState, message: Message, time: Time, record: NodeRecord): void {
  const earlyMs = record.promisedUntilMs - time.nowMs;
  // The core treats a remaining lease below the clock resolution as expired.
  if ((earlyMs <= clockGrainMs && !record.awaitsTimeout) || !state.options.rules.lease) return;
  const grants = (message.type === 'voteReply' || message.type === 'preVoteReply') && message.granted;
  if (!grants && message.type !== 'voteRequest') return;
  const { promisedTo } = record;
  const isLeader =
    message.to === promisedTo?.from && (message.toStore ?? promisedTo.fromStore) === promisedTo.fromStore;
  if (grants && isLeader && message.round.incarnation === promisedTo.incarnation) return;
  const when = record.awaitsTimeout ? 'before it has timed out' : `${earlyMs} ms before its lease expires`;
  fail('lease', `${state.id} sends ${message.type} ${when}`);
}
