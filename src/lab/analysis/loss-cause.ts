/**
 * Decides which of a script's faults cost a leader its leadership. It reasons backwards from how the leadership
 * ended: by a transfer, by the leader's own quorum check, or because the winner's voters missed its heartbeats.
 */
import type { NodeId } from '../../raft/brands.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import type { LossName } from '../model/faults.js';
import { partsOf, type FaultHistory, type FaultPeriod, type Part, type Timing } from './fault-history.js';
import type { EventOf } from '../../cluster/wait-for.js';
import { toleratedShare } from '../result/cases/tolerance.js';

/** One change of leader. */
interface Succession {
  readonly leader: Leader & { readonly atMs: number };
  /** The first election in a later term. */
  readonly elected: EventOf<'elected'>;
  /** The events from the leader's first commit until `elected`, in time order. */
  readonly events: readonly ClusterEvent[];
  /** The voters in the log of `leader`. */
  readonly voters: readonly NodeId[];
  readonly faults: FaultHistory;
  readonly timing: Timing;
}

/** Why and when a leader was lost. `fault` and `event` are null for a false election. */
export interface LossCause {
  readonly fault: LossName | null;
  readonly event: ClusterEvent | null;
  readonly atMs: number;
}

/** Returns the decisive fault or, if no fault explains the election, the time at which the election began. */
export function causeOfLoss(succession: Succession): LossCause {
  const { leader, elected, events } = succession;
  const last = <K extends ClusterEvent['type']>(type: K): EventOf<K> | undefined =>
    events.findLast(
      (event): event is EventOf<K> => event.type === type && 'term' in event && event.term === leader.term,
    );
  const stepDown = events.find(
    (event): event is EventOf<'steppedDown'> => event.type === 'steppedDown' && event.node === leader.id,
  );
  const handover = last('handedOver');
  const transfer =
    handover !== undefined && handover.atMs > (last('transferFailed')?.atMs ?? -Infinity)
      ? causeOf(last('transferBegun') ?? handover, leader)
      : null;
  if (transfer !== null && last('takingOver') !== undefined) return transfer;
  // A removed leader exits after its transfer, and a successor may learn of that exit first.
  if (transfer?.fault === 'remove') return transfer;
  if (stepDown?.reason === 'notVoter') return { fault: 'remove', event: stepDown, atMs: stepDown.atMs };

  const isByQuorumCheck = stepDown?.reason === 'quorumLost' || stepDown?.reason === 'noProgress';
  const ofQuorum = stepDown && faultOfQuorum(succession, stepDown);
  const period = (isByQuorumCheck ? ofQuorum : undefined) ?? faultOfHeartbeats(succession, ofQuorum);
  // A leader that was elected in spite of a fault was not lost when that fault began.
  if (period !== undefined && period.fromMs >= leader.atMs)
    return { ...causeOf(period.event, leader), atMs: period.fromMs };
  if (transfer !== null) return transfer;

  const campaign = events.findLast(({ type, node }) => type === 'roundOpened' && node === elected.node);
  const timeouts = elected.votes.flatMap((id) => timeoutOf(succession, id) ?? []);
  // A voter that was cut off on its own has timed out long before the others.
  const latestMs = Math.min(stepDown?.atMs ?? Infinity, (campaign ?? elected).atMs);
  const timeoutsMs = timeouts
    .filter(
      ({ node, atMs }) => faultAt(succession, [`heartbeat ${leader.id}>${node}`], atMs)?.effect !== 'certain',
    )
    .map(({ atMs }) => atMs);
  return { fault: null, event: null, atMs: Math.min(latestMs, ...timeoutsMs) };
}

/** Returns the fault that took away the follower that the leader could not spare. */
function faultOfQuorum(
  succession: Succession,
  { reason, atMs, node }: EventOf<'steppedDown'>,
): FaultPeriod | undefined {
  const kind = reason === 'noProgress' ? 'entries' : 'heartbeat';
  const followers = succession.voters.filter((id) => id !== node);
  const lost = followers.flatMap((id) => {
    const links: Part[] = [`${kind} ${node}>${id}`, `${kind}Reply ${id}>${node}`];
    return faultAt(succession, [...links, ...partsOf(id), ...partsOf(node)], atMs) ?? [];
  });
  const spare = Math.floor((succession.voters.length - 1) / 2);
  lost.sort((a, b) => a.fromMs - b.fromMs);
  return lost.filter(({ effect }) => effect === 'certain')[spare] ?? lost[spare];
}

/** Returns the fault that stopped the heartbeats to the last of the winner's voters. */
function faultOfHeartbeats(
  succession: Succession,
  ofQuorum: FaultPeriod | undefined,
): FaultPeriod | undefined {
  const { leader, elected, events, faults } = succession;
  // A leader that has exited is lost for good, however soon it restarts.
  const exit = faults
    .during([`down ${leader.id}`], leader.atMs, elected.atMs)
    .find(({ fromMs }) => fromMs >= leader.atMs);
  const firstVote = events.find(
    (event) => event.type === 'roundOpened' && event.phase === 'vote' && event.node === elected.node,
  );
  // The leader itself votes only once it has lost its quorum.
  const periods = ofQuorum !== undefined && elected.votes.includes(leader.id) ? [ofQuorum] : [];
  for (const id of elected.votes.filter((voter) => voter !== leader.id)) {
    const parts: Part[] = [`heartbeat ${leader.id}>${id}`, ...partsOf(leader.id)];
    const timeout = timeoutOf(succession, id);
    const { atMs } = timeout ?? firstVote ?? elected;
    const period = faultAt(succession, parts, Math.min(atMs, exit?.fromMs ?? atMs)) ?? exit;
    if (period !== undefined) periods.push(period);
    // This voter missed the heartbeats without any fault, so the faults of the other voters were not enough.
    else if (timeout !== undefined || votedAfterSilence(succession, id)) return undefined;
  }
  return periods.toSorted((a, b) => a.fromMs - b.fromMs).at(-1) ?? exit;
}

/** Whether a voter had missed a whole election timeout of heartbeats, although its own timer had not fired. */
function votedAfterSilence({ events, timing }: Succession, id: NodeId): boolean {
  const vote = events.findLast((event) => event.type === 'voteGranted' && event.node === id);
  return (
    vote?.type === 'voteGranted' &&
    (vote.sharedSilentMs ?? 0) + (vote.backdatedMs ?? 0) >= timing.electionTimeoutMs
  );
}

/** Returns the timeout after which a follower never heard from the leader again. */
function timeoutOf({ events, leader }: Succession, id: NodeId): EventOf<'suspected'> | undefined {
  const last = events.findLast(
    (event) =>
      event.node === id &&
      ((event.type === 'suspected' && event.leaderId === leader.id) ||
        event.type === 'leaderKnown' ||
        (event.type === 'roundLost' && event.reason === 'leaderHeard')),
  );
  return last?.type === 'suspected' ? last : undefined;
}

/**
 * Returns the fault that best explains a timeout at `atMs`. That is the first certain fault, or else the last
 * possible one that had time to act, because the leader had survived the earlier ones.
 */
function faultAt(
  { faults, timing }: Succession,
  parts: readonly Part[],
  atMs: number,
): FaultPeriod | undefined {
  const toleratedMs = toleratedShare(timing) * timing.electionTimeoutMs;
  const hadTime = ({ fromMs }: FaultPeriod): boolean => fromMs <= atMs - toleratedMs / 2;
  const inForce = faults.during(parts, atMs);
  // A healed fault has its effect until the next heartbeat.
  const recent = faults.during(parts, atMs - timing.heartbeatMs, atMs).filter(hadTime);
  return [...inForce, ...recent].find(({ effect }) => effect === 'certain') ?? recent.at(-1);
}

function causeOf(event: ClusterEvent, leader: Leader): LossCause {
  const isOfFollower = event.node !== null && event.node !== leader.id;
  return { fault: isOfFollower ? 'followers' : nameOf(event), event, atMs: event.atMs };
}

function nameOf(event: ClusterEvent): LossName {
  switch (event.type) {
    case 'crashed':
      return 'crash';
    case 'exited':
      if (event.restartAtMs !== undefined) return 'restart';
      return event.planned ? 'shutdown' : 'crash';
    case 'shutDown':
      return 'shutdown';
    case 'hung':
      return 'hang';
    case 'isolated':
      return event.direction === 'both' ? 'isolate' : `cut-${event.direction}`;
    case 'partitioned':
      return 'partition';
    case 'diskStalled':
      return 'disk-stall';
    case 'diskSlowed':
      return 'slow-disk';
    case 'burdened':
      return 'burden';
    case 'transferBegun':
      return event.reason === 'removed' ? 'remove' : 'transfer';
    case 'handedOver':
      return 'transfer';
    default:
      return 'links';
  }
}
