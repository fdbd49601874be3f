/**
 * Cluster membership: voters, learners and, during joint consensus (§4.3), the voters of the old
 * configuration.
 */
import type { NodeId, Term } from './brands.js';

/**
 * The network address and store ID of a member. A member's name can be reused with a new disk, so the core
 * identifies a member by name and store together (docs/internals/protocol.md, "Member identity").
 */
export interface MemberLocation {
  /** The member's host and port. */
  readonly address: string;
  /** The random ID of the member's store. A member whose disk was wiped comes back with a different ID. */
  readonly store: string;
}

/**
 * A member that was excluded when the group was recovered from a lost majority, with the store that it had at
 * the time.
 */
export interface ExcludedMember extends MemberLocation {
  /** The name of the excluded member. */
  readonly id: NodeId;
}

/**
 * Describes the latest recovery from a lost majority. Each recovery starts a new generation. The core only
 * replicates this record.
 */
export interface Generation {
  /** The number of recoveries so far, starting at 1. */
  readonly number: number;
  /** The term of the recovery. All leaders of this generation have higher terms. */
  readonly term: Term;
  /** The member from whose data directory the group was recovered. */
  readonly survivor: NodeId;
  /** The members that this recovery and all earlier ones excluded. */
  readonly leftOut: readonly ExcludedMember[];
}

/** A leader's notice to all later leaders that its job may act. They wait before they start their own. */
export interface Claim {
  /** The leader that made the claim. */
  readonly id: NodeId;
  /** The random ID of that leader's store. */
  readonly store?: string;
  /** The incarnation in which it led. */
  readonly incarnation: number;
  /** The term in which it led. */
  readonly term: Term;
  /** The length of its leader lease, in ms. A later leader waits this long, unless it learns that the job has stopped. */
  readonly leaseMs: number;
}

/** The members of a Raft group, as stored in a configuration entry of the log. */
export interface Configuration {
  /**
   * The voting members. Empty on a node that has not received a configuration yet, which therefore cannot
   * campaign.
   */
  readonly voters: readonly NodeId[];
  /**
   * The outgoing voters during joint consensus, otherwise null. While this is set, every decision needs a
   * quorum of both sets.
   */
  readonly oldVoters: readonly NodeId[] | null;
  /** The non-voting members. Learners receive entries, but never campaign or count towards a quorum. */
  readonly learners: readonly NodeId[];
  /** The address and store ID of each member, by name. Present only in a group that runs over a network. */
  readonly places?: Readonly<Record<string, MemberLocation>>;
  /** Candidates campaign only for terms above this one. Present only in a group of replicas. */
  readonly firstTerm?: Term;
  /** The latest recovery from a lost majority. Present only in a group that was recovered. */
  readonly generation?: Generation;
  /** The newest claim to the leader lease. Present only in a group of replicas that has no member of 3.0.0. */
  readonly claim?: Claim;
}

/** The target of a membership change: a configuration that is not joint. */
export type Members = Pick<Configuration, 'voters' | 'learners' | 'places'>;

/** Whether a recovery from a lost majority excluded this store from the group. */
export function isStoreExcluded(generation: Generation | undefined, store: string): boolean {
  return generation?.leftOut.some((member) => member.store === store) ?? false;
}

export function isVoter(configuration: Configuration, id: NodeId): boolean {
  return configuration.voters.includes(id) || (configuration.oldVoters?.includes(id) ?? false);
}

/**
 * Returns the store ID that the configuration lists for this member, if any. A removed member stays listed
 * until the next change.
 */
export function storeOf({ places }: Pick<Configuration, 'places'>, id: NodeId): string | undefined {
  return places?.[id]?.store;
}

/**
 * Compares two store IDs. A missing ID matches any other, because the nodes of a `Cluster` have none.
 */
export function isSameStore(a: string | undefined, b: string | undefined): boolean {
  return a === undefined || b === undefined || a === b;
}

/** Returns false only if the configuration lists a different store for this member name. */
export function matchesStore(
  configuration: Pick<Configuration, 'places'>,
  id: NodeId,
  store: string | undefined,
): boolean {
  return store === undefined || isSameStore(storeOf(configuration, id), store);
}

/** Whether at least one store appears in both configurations. */
export function sharesStore({ places: a = {} }: Configuration, { places: b = {} }: Configuration): boolean {
  return Object.values(a).some(({ store }) => Object.values(b).some((place) => place.store === store));
}

/** Whether this name and store are the only voter, so that the node's own vote is a quorum. */
export function isSoleVoter(configuration: Configuration, id: NodeId, store: string | undefined): boolean {
  if (!isVoter(configuration, id) || !matchesStore(configuration, id, store)) return false;
  return otherVoters(configuration, id).length === 0;
}

/**
 * Returns all voters except `self`, without duplicates, including the old voters of a joint configuration.
 */
export function otherVoters(configuration: Configuration, self: NodeId): NodeId[] {
  const others = configuration.voters.filter((id) => id !== self);
  for (const id of configuration.oldVoters ?? []) {
    if (id !== self && !others.includes(id)) others.push(id);
  }
  return others;
}

/** Returns the nodes that a leader replicates to: the other voters, then the learners. */
export function otherMembers(configuration: Configuration, self: NodeId): NodeId[] {
  const others = otherVoters(configuration, self);
  for (const id of configuration.learners) {
    if (id !== self && !others.includes(id)) others.push(id);
  }
  return others;
}

/** Whether both configurations have the same voters, old voters and learners, in any order. */
export function isSameConfiguration(a: Configuration, b: Configuration): boolean {
  return (
    isSameSet(a.voters, b.voters) &&
    isSameSet(a.learners, b.learners) &&
    (a.oldVoters === null) === (b.oldVoters === null) &&
    isSameSet(a.oldVoters ?? [], b.oldVoters ?? [])
  );
}

/** Whether both lists contain the same IDs, in any order. */
export function isSameSet(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

/** Returns the address and store of each voter and learner, omitting removed members. */
export function placesOfMembers({ voters, learners, places = {} }: Members): Map<string, MemberLocation> {
  const members = new Set<string>([...voters, ...learners]);
  return new Map(Object.entries(places).filter(([id]) => members.has(id)));
}

/** True when every member of `target` that has an address and a store has the same ones in `configuration`. */
export function hasPlaces({ places }: Configuration, target: Members): boolean {
  return [...placesOfMembers(target)].every(
    ([id, { address, store }]) => places?.[id]?.address === address && places[id].store === store,
  );
}
