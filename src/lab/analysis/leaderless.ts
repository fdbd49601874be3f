/** Finds out who led a cluster when, and how long no leader had a quorum of followers. No side effects. */
import type { NodeId, Term } from '../../raft/brands.js';
import type { KeptEvent } from './recorder.js';
import { lengthOf, type Span } from './spans.js';
import type { WatchedRun } from './watched-run.js';

/** The leader that a node follows. A leader follows itself. */
interface Following {
  readonly leader: NodeId;
  readonly term: Term;
}

/** A period with one leader, or without any. */
interface Leadership extends Span {
  readonly leader: NodeId | null;
}

/** Returns the total time in which a majority of voters followed no leader. */
export function withoutLeaderMs(run: WatchedRun): number {
  return lengthOf(leadershipsOf(run).filter(({ leader }) => leader === null));
}

/**
 * Divides the measured period by the leader that a majority of voters, including itself, follows in its term.
 * A voter follows a leader from its first message until the voter times out, adopts another term or exits.
 */
export function leadershipsOf({ cluster, events, measured }: WatchedRun): Leadership[] {
  const following = new Map<NodeId, Following>();
  const leaderships: { leader: NodeId | null; fromMs: number; untilMs: number }[] = [];
  const pass = (atMs: number): void => {
    const last = leaderships.at(-1);
    const [fromMs, untilMs] = [last?.untilMs ?? measured.fromMs, Math.min(atMs, measured.untilMs)];
    if (untilMs <= fromMs) return;
    const leader = leaderOf(following, cluster.voters) ?? null;
    if (last?.leader === leader) last.untilMs = untilMs;
    else leaderships.push({ leader, fromMs, untilMs });
  };
  for (const event of events) {
    pass(event.atMs);
    follow(following, event);
  }
  pass(measured.untilMs);
  return leaderships;
}

function leaderOf(following: ReadonlyMap<NodeId, Following>, voters: readonly NodeId[]): NodeId | undefined {
  return voters.find((candidate) => {
    const own = following.get(candidate);
    if (own?.leader !== candidate) return false;
    const behind = voters.filter((id) => {
      const theirs = following.get(id);
      return theirs?.leader === candidate && theirs.term === own.term;
    });
    return behind.length > voters.length / 2;
  });
}

function follow(following: Map<NodeId, Following>, event: KeptEvent): void {
  const { node } = event;
  if (node === null) return;
  switch (event.type) {
    case 'elected':
      following.set(node, { leader: event.node, term: event.term });
      return;
    case 'leaderKnown':
      following.set(node, { leader: event.leaderId, term: event.term });
      return;
    case 'started':
    case 'suspected':
    case 'exitNoticed':
    case 'steppedDown':
    case 'termAdopted':
    case 'crashed':
    case 'exited':
      following.delete(node);
      return;
    default:
  }
}
