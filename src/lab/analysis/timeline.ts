/**
 * Builds the timeline of an election from the survivors' events, so that it can be stored and explained
 * later. No side effects.
 */
import type { NodeId } from '../../raft/brands.js';
import type { LeaderLoss } from './analyse.js';
import { toMicrosecond, type Timeline, type TimelineRound } from '../result/format/election.js';
import type { EventOf, KeptEvent } from '../watch/recorder.js';

type Decision = EventOf<'voteGranted' | 'voteRefused'>;
type RoundEvent = Decision | EventOf<'roundOpened' | 'answered' | 'roundWon' | 'roundLost'>;

/**
 * Builds the timeline of one election.
 * @param events The events in time order, from when the cluster was stable until all nodes knew the new
 * leader.
 */
export function timelineOf(loss: LeaderLoss, events: readonly KeptEvent[]): Timeline {
  const seen = events.filter(({ node }) => node !== null && loss.survivors.includes(node));
  const of = <K extends KeptEvent['type']>(...types: readonly K[]): EventOf<K>[] =>
    seen.filter((event): event is EventOf<K> => types.some((type) => type === event.type));
  const since = (atMs: number): number => toMicrosecond(atMs - loss.atMs);
  const stamp = ({ node, atMs }: { node: NodeId; atMs: number }): { node: NodeId; atMs: number } => {
    return { node, atMs: since(atMs) };
  };

  const suspicions = of('suspected').filter(({ leaderId }) => leaderId === loss.leader);
  const opened = of('roundOpened');
  const beganMs = Math.min(loss.atMs, suspicions[0]?.atMs ?? Infinity, opened[0]?.atMs ?? Infinity);
  const later = of('elected', 'established', 'ready', 'leaderKnown').filter(({ term }) => term > loss.term);
  const ready = later.find(({ type }) => type === 'ready');
  const won = later.find(({ type, term }) => type === 'elected' && term === ready?.term);
  const stalls = stallsOf(loss, won?.atMs ?? loss.atMs, of('stalled'));
  const lastReplyMs = of('voteGranted', 'voteRefused', 'answered').at(-1)?.atMs ?? beganMs;
  const pauses = of('stalled')
    .filter(({ atMs, durationMs }) => atMs > beganMs && atMs - durationMs < lastReplyMs)
    .map(({ node, atMs, durationMs }) => ({ node, fromMs: since(atMs - durationMs), untilMs: since(atMs) }));
  const byRound = Map.groupBy(
    of('voteGranted', 'voteRefused', 'answered', 'roundWon', 'roundLost'),
    roundKey,
  );
  const timers = Map.groupBy(of('timerFired'), turnKey);
  return {
    heard: lastContacts(of('suspected', 'voteGranted', 'voteRefused')).map(stamp),
    notices: of('exitNoticed').map(stamp),
    takeovers: of('takingOver').map((event) => {
      const { sentMs } = event.cause;
      const first = events.findLast(({ type, atMs }) => type === 'handedOver' && atMs <= event.atMs);
      if (sentMs === null || first === undefined) return stamp(event);
      return { ...stamp(event), sentAfterMs: toMicrosecond(Math.max(0, sentMs - first.atMs)) };
    }),
    suspicions: suspicions.map((event) => ({
      ...stamp(event),
      silentMs: toMicrosecond(event.silentMs),
      sharedSilentMs: toMicrosecond(event.sharedSilentMs),
      ...(event.backdatedMs !== undefined && { backdatedMs: toMicrosecond(event.backdatedMs) }),
      timeoutMs: toMicrosecond(event.timeoutMs),
    })),
    rounds: opened.map((event) => {
      const timer = timers.get(turnKey(event))?.[0];
      return roundOf(event, timer, byRound.get(roundKey(event)) ?? [], { survivors: loss.survivors, since });
    }),
    writes: of('written')
      .filter(({ atMs }) => atMs >= beganMs)
      .map(({ node, atMs, durationMs, hardState, entries }) => ({
        node,
        atMs: since(atMs - durationMs),
        tookMs: toMicrosecond(durationMs),
        hardState,
        entries,
      })),
    leaders: later
      .filter((event) => event.type === 'elected')
      .map(({ node, term, votes, atMs }) => {
        const momentOf = (type: 'established' | 'ready'): number | null => {
          const event = later.find((each) => each.type === type && each.node === node && each.term === term);
          return event === undefined ? null : since(event.atMs);
        };
        const establishedMs = momentOf('established');
        const readyMs = momentOf('ready');
        return { node, term, votes, electedMs: since(atMs), establishedMs, readyMs };
      }),
    known: later
      .filter((event) => event.type === 'leaderKnown')
      .map((event) => ({ ...stamp(event), leader: event.leaderId, term: event.term })),
    ...(stalls.length > 0 && { stalls }),
    ...(pauses.length > 0 && { pauses }),
  };
}

/** Adds up the parts of each survivor's stalls that lie within the election. */
function stallsOf(
  loss: LeaderLoss,
  electedAtMs: number,
  events: readonly EventOf<'stalled'>[],
): NonNullable<Timeline['stalls']> {
  return loss.survivors
    .map((node) => {
      const partsMs = events
        .filter((event) => event.node === node)
        .map(({ atMs, durationMs }) => Math.min(atMs, electedAtMs) - Math.max(atMs - durationMs, loss.atMs))
        .filter((ms) => ms > 0);
      return {
        node,
        count: partsMs.length,
        totalMs: toMicrosecond(partsMs.reduce((sum, ms) => sum + ms, 0)),
      };
    })
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.totalMs - a.totalMs);
}

/**
 * Returns when each node last heard from the old leader. Timeouts and vote replies both report the time
 * since that contact, until the node hears from another leader.
 */
function lastContacts(
  events: readonly (Decision | EventOf<'suspected'>)[],
): { node: NodeId; atMs: number }[] {
  const heard = new Map<NodeId, number>();
  for (const { node, cause, sharedSilentMs } of events) {
    if (heard.has(node) || sharedSilentMs === null) continue;
    // The gap was measured when the input was handled. The event's own time can be later, after a write.
    heard.set(node, cause.handledMs - sharedSilentMs);
  }
  return [...heard].map(([node, atMs]) => ({ node, atMs })).toSorted((a, b) => a.atMs - b.atMs);
}

/** Identifies the round of an event, whether the candidate or a voter reported it. */
function roundKey(event: RoundEvent): string {
  const candidate = 'candidateId' in event ? event.candidateId : event.node;
  return `${candidate} ${event.phase} ${event.round.incarnation} ${event.round.counter}`;
}

/** Identifies the input that caused an event. */
function turnKey({ node, incarnation, cause }: EventOf<'timerFired' | 'roundOpened'>): string {
  return `${node} ${incarnation} ${cause.id}`;
}

/** @param events The other events of this round. */
function roundOf(
  opened: EventOf<'roundOpened'>,
  timer: EventOf<'timerFired'> | undefined,
  events: readonly RoundEvent[],
  { survivors, since }: { readonly survivors: readonly NodeId[]; readonly since: (atMs: number) => number },
): TimelineRound {
  const { node, incarnation, phase, term } = opened;
  const own = events.filter((event) => event.node === node && event.incarnation === incarnation);
  const answers = own.filter((event) => event.type === 'answered');
  const end = own.find((event) => event.type === 'roundWon' || event.type === 'roundLost');
  const at = (atMs: number | null | undefined): number | null => (atMs == null ? null : since(atMs));
  const round: TimelineRound = {
    node,
    phase,
    term,
    openedMs: since(opened.atMs),
    timer:
      timer === undefined
        ? null
        : { name: timer.timer, lateMs: toMicrosecond(timer.lateMs), lostMs: toMicrosecond(timer.lostMs) },
    outcome: end === undefined ? null : end.type === 'roundWon' ? 'won' : end.reason,
    endedMs: at(end?.atMs),
    requests: survivors
      .filter((id) => id !== node)
      .map((to) => {
        const decisions = events.filter((event): event is Decision => event.node === to);
        const answered = answers.find(({ from }) => from === to);
        const decided = decisionOf(decisions, answered);
        const reason = decided?.type === 'voteRefused' ? decided.reason : (answered?.reason ?? null);
        const leaseMs = decided?.type === 'voteRefused' ? decided.followerLeaseLeftMs : null;
        return {
          to,
          sentMs: at(decided?.cause.sentMs),
          arrivedMs: at(decided?.cause.arrivedMs),
          handledMs: at(decided?.cause.handledMs),
          decidedMs: at(decided?.atMs ?? answered?.cause.sentMs),
          answer: reason ?? (decided === undefined && answered === undefined ? null : 'granted'),
          leaseMs: leaseMs === null ? null : toMicrosecond(leaseMs),
          answerArrivedMs: at(answered?.cause.arrivedMs),
          answerHandledMs: at(answered?.cause.handledMs),
        };
      }),
  };
  const otherVoters = answers.map(({ from }) => from).filter((id) => !survivors.includes(id));
  return round.outcome === 'won' || otherVoters.length === 0 ? round : { ...round, otherVoters };
}

/**
 * Returns the decision whose reply the candidate counted, or the first if it counted none. A voter decides again
 * on each copy of a resent request, and may grant what it has refused before.
 */
function decisionOf(
  decisions: readonly Decision[],
  answered: EventOf<'answered'> | undefined,
): Decision | undefined {
  const sentMs = answered?.cause.sentMs ?? null;
  if (sentMs === null) return decisions[0];
  return decisions.toSorted((a, b) => Math.abs(a.atMs - sentMs) - Math.abs(b.atMs - sentMs))[0];
}
