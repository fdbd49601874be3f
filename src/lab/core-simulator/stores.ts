/**
 * Maps member names to simulated nodes. If the configuration has `places`, each node is one store and its
 * `id` is the store ID, while `state.id` is the member name, which several nodes may share. Otherwise the two
 * are equal.
 */
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';

/**
 * Returns the `id` of the node that a configuration lists under this name. This duplicates the core's lookup,
 * so that the checks do not depend on it.
 */
export function nodeNamed({ places }: Configuration, name: NodeId): NodeId {
  return (places?.[name]?.store as NodeId | undefined) ?? name;
}

/** Returns the configuration with each member name replaced by its node's `id`. */
export function byNode(configuration: Configuration): Configuration {
  if (configuration.places === undefined) return configuration;
  const { voters, oldVoters, learners } = configuration;
  const idOf = (name: NodeId): NodeId => nodeNamed(configuration, name);
  return { voters: voters.map(idOf), oldVoters: oldVoters?.map(idOf) ?? null, learners: learners.map(idOf) };
}

/** Returns the voters, old voters and learners, without duplicates. */
export function allMembers({ voters, oldVoters, learners }: Configuration): readonly NodeId[] {
  if (oldVoters === null && learners.length === 0) return voters;
  return [...new Set([...voters, ...(oldVoters ?? []), ...learners])];
}
