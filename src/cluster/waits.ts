/** The waits of a script for a time, for a leader and for a settled cluster. */
import { ElectorateError } from '../base/errors.js';
import { isQuorum } from '../raft/ballot.js';
import type { NodeId } from '../raft/brands.js';
import { otherMembers } from '../raft/configuration.js';
import { settlingOf } from '../raft/settled.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import { setDeadline } from '../runtime/client/deadlines.js';
import type { Leader } from '../runtime/supervision/leader-view.js';
import { listed } from '../base/text/format.js';
import type { ClusterClient } from './cluster-client.js';

/** The longest pause between two looks at a cluster that has not settled, in ms. */
const maxPauseMs = 32;

/** Resolves after `ms`, unless the cluster stops or the signal aborts first. */
export async function sleep({ nodes }: ClusterClient, ms: number, limit: CallOptions): Promise<void> {
  let cancel: (() => void) | undefined;
  try {
    await nodes.race(
      () => new Promise<void>((resolve) => (cancel = setDeadline(nodes.platform, ms, resolve))),
      limit,
    );
  } finally {
    cancel?.();
  }
}

/**
 * Resolves with a ready leader of a term after `afterTerm` that no fault separates from a quorum. It decides from the
 * faults in force and contacts no node, because a heartbeat would disturb a staged election.
 */
export async function waitForLeader(
  { nodes, conditions, members }: ClusterClient,
  afterTerm: number,
  limit: CallOptions,
): Promise<Leader> {
  return await nodes.findLeader(() => {
    const leader = nodes.view.current(afterTerm);
    if (leader === null) return null;
    const connected = members.nodeIds.filter((id) => id === leader.id || conditions.connects(leader.id, id));
    const isWhole = connected.length === members.nodeIds.length;
    // What other nodes have reported does not count: a follower may lag, and an old leader's entry may be lost.
    const configuration = nodes.view.elected?.appended ?? { ...members.committed, oldVoters: null };
    return isWhole || isQuorum(configuration, connected) ? leader : null;
  }, limit);
}

/**
 * Resolves with the leader once every node that it reaches follows it and has applied its log. Under continuous
 * writes the end of the log keeps moving, so the target is the end at the moment when all of them first follow.
 */
export async function settle(client: ClusterClient, options: CallOptions): Promise<Leader> {
  let missing = '';
  const what = (): string => `The cluster had not settled: ${missing}.`;
  return await client.diagnosed(what, withDefaultTimeout(options), async (limit) => {
    let target = null as NodeStatus | null;
    missing = 'no leader had reached a quorum';
    for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, maxPauseMs)) {
      const leader = await confirmedLeader(client, limit);
      if (leader !== null) {
        const ids = reachedBy(client, leader);
        const statuses = await client.nodes.race(() => client.nodes.peek(ids), limit);
        const idsThatAre = (kind: 'stray' | 'behind', end: NodeStatus): NodeId[] =>
          ids.filter((id) => settlingOf(end, statuses.get(id), statuses.get(id)?.appliedIndex ?? 0) === kind);
        const strays = idsThatAre('stray', leader);
        if (strays.length > 0 || target?.term !== leader.term) target = leader;
        const behind = idsThatAre('behind', target);
        if (strays.length > 0) missing = `${listed(strays)} did not follow ${leader.id}`;
        else if (behind.length > 0)
          missing = `${listed(behind)} had not applied index ${target.lastLogIndex}`;
        else return { id: leader.id, term: leader.term };
      }
      await sleep(client, pauseMs, limit);
    }
  });
}

/** Fills in the time limit of a wait that must not last forever by default. */
export function withDefaultTimeout({ signal, timeoutMs }: CallOptions): CallOptions {
  return { signal, timeoutMs: timeoutMs ?? 30_000 };
}

/**
 * Returns the status of a leader that a quorum has acknowledged during this call, or null if it is too busy to say.
 * A leader that was just cut off still believes that it leads, and so do its followers.
 */
async function confirmedLeader({ nodes }: ClusterClient, limit: CallOptions): Promise<NodeStatus | null> {
  try {
    const status = await nodes.toLeader.ask(async (leader) => {
      await leader.readIndex(limit);
      const id = nodes.current?.id;
      if (id === undefined || nodes.remote(id) !== leader) return undefined;
      return (await nodes.race(() => nodes.peek([id]), limit)).get(id);
    }, limit);
    return status?.role === 'leader' ? status : null;
  } catch (error) {
    if (error instanceof ElectorateError && error.code === 'mailboxFull') return null;
    throw error;
  }
}

/** Returns the leader, and the running members that no injected fault separates from it. */
function reachedBy({ conditions, members }: ClusterClient, { id, configuration }: NodeStatus): NodeId[] {
  const others = otherMembers(configuration, id).filter((other) => members.nodeIds.includes(other));
  return [id, ...others.filter((other) => conditions.reaches(id, other))];
}
