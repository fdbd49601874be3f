/** Makes a node campaign, and follows its events to the end of the round. */
import { ElectorateError } from '../base/errors.js';
import { refuseOption } from '../base/options/option-table.js';
import type { NodeId, Term } from '../raft/brands.js';
import type { Phase, RoundLossReason } from '../raft/events.js';
import type { RefusalReason, Round } from '../raft/messages.js';
import { nodeDown } from '../runtime/client/call-errors.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import type { ClusterEvent } from '../runtime/supervision/events.js';
import type { ClusterClient } from './cluster-client.js';

/** How the round that {@link Cluster.campaign} started has ended. */
export interface CampaignResult {
  /** Whether the node was elected. A node that already leads has no election timer, and starts no round. */
  readonly outcome: 'won' | 'lost' | 'alreadyLeader';
  /** The term that the node campaigned for, or already leads. */
  readonly term: Term;
  /** The phase in which the round ended, or null if there was no round. */
  readonly phase: Phase | null;
  /** Why the round was lost, or null if it was not. */
  readonly reason: RoundLossReason | null;
  /** The voters whose grant the node had counted in that phase, starting with the node itself. */
  readonly granted: readonly NodeId[];
  /** The reason of each refusal that the node had counted in that phase, by voter. */
  readonly refused: Readonly<Record<string, RefusalReason>>;
}

/** The events that make up a round or end it. */
const followed: ReadonlySet<ClusterEvent['type']> = new Set([
  'answered',
  'roundLost',
  'elected',
  'crashed',
  'exited',
]);

export async function campaign(
  { nodes }: ClusterClient,
  id: NodeId,
  limit: CallOptions,
): Promise<CampaignResult> {
  const node = nodes.remote(id);
  // Events have a port of their own, so they can arrive before the reply that names the round.
  const events: ClusterEvent[] = [];
  let wake: (() => void) | undefined;
  const unsubscribe = nodes.observe((event) => {
    if (event.node !== id || event.incarnation !== node.incarnation || !followed.has(event.type)) return;
    events.push(event);
    wake?.();
  });
  try {
    const reply = await node.campaign(limit);
    if (reply.type === 'notVoter') refuseOption('id', id, 'to be a voter according to its own log');
    if (reply.type === 'storeFailed')
      throw new ElectorateError('storeFailed', `Node ${id} cannot campaign: its store failed`, {
        details: { node: id },
      });
    if (reply.type === 'alreadyLeader')
      return {
        outcome: 'alreadyLeader',
        term: reply.term,
        phase: null,
        reason: null,
        granted: [],
        refused: {},
      };
    for (;;) {
      const result = resultOf(id, reply.round, events);
      if (result !== null) return result;
      await nodes.race(() => new Promise<void>((resolve) => (wake = resolve)), limit);
    }
  } finally {
    unsubscribe();
  }
}

/** Returns null while the round is open. The vote that follows a pre-vote has the next round number. */
function resultOf(id: NodeId, first: Round, events: readonly ClusterEvent[]): CampaignResult | null {
  for (const end of events) {
    if (end.type === 'crashed' || end.type === 'exited') throw nodeDown(id);
    if (end.type !== 'elected' && end.type !== 'roundLost') continue;
    const counter = end.round?.counter ?? 0;
    if (counter < first.counter) continue;
    const replies = events
      .filter((event) => event.type === 'answered')
      .filter(({ round }) => round.counter === counter);
    const votes = {
      granted: [id, ...replies.filter(({ granted }) => granted).map(({ from }) => from)],
      refused: Object.fromEntries(
        replies.flatMap(({ from, reason }) => (reason === null ? [] : [[from, reason]])),
      ),
    };
    return end.type === 'elected'
      ? { outcome: 'won', term: end.term, phase: 'vote', reason: null, ...votes }
      : { outcome: 'lost', term: end.term, phase: end.phase, reason: end.reason, ...votes };
  }
  return null;
}
