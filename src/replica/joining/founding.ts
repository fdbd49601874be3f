/**
 * Bootstraps a group, exactly once. When all listed members report empty stores, the one whose id sorts first
 * records the members and their stores, and the others adopt that configuration. If each decided alone, a
 * disk emptied at that moment could end up in two groups. A replica that arrives later with an empty store
 * must be added explicitly, because it may have lost votes and entries.
 */
import { isNodeId } from '../../base/options/members.js';
import { plainText } from '../../base/text/plain-text.js';
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { isRecord } from '../../base/guards.js';
import { RefusedError } from '../../runtime/network/refusal.js';
import { isConfiguration } from '../../runtime/storage/parse-stored.js';
import { waits } from '../../base/text/waits.js';
import { firstTermAt } from './first-term.js';

/** A replica's response to `GET /`: its identity and the group that it belongs to. */
export interface Introduction {
  readonly id: NodeId;
  readonly group: string;
  /** The random id of the replica's store. */
  readonly store: string;
  /** The ids in the replica's `members` option. */
  readonly members: readonly NodeId[];
  /** The replica's bootstrap configuration, or null if it belongs to no group yet. */
  readonly founding: Configuration | null;
  /** The current configuration. It is optional, so that a replica that is too old is refused at its hello, with the remedy. */
  readonly configuration?: Configuration;
  /**
   * Why the replica's data folder is permanently refused, with the remedy. Such a replica does not read its
   * log.
   */
  readonly oldCopy?: string;
}

export type Founding =
  /** Boot with this configuration. */
  | { readonly configuration: Configuration }
  /** The decision must be retried later, for this reason. */
  | { readonly waitsFor: string };

/** The empty configuration of a node that must be added to its group. */
export const outsider: Configuration = { voters: [], oldVoters: null, learners: [] };

/**
 * Decides which configuration this replica boots with.
 *
 * @param addresses The addresses of all members, including this one.
 * @param replies The introduction of each other member, or a string that says why there is none.
 */
export function decideFounding(
  self: Introduction,
  addresses: Readonly<Record<string, string>>,
  replies: ReadonlyMap<NodeId, Introduction | string>,
): Founding {
  const introductions = [self, ...[...replies.values()].filter((reply) => typeof reply !== 'string')];
  const formed = introductions.flatMap(({ founding }) => founding ?? []);
  const own = formed.find(({ places }) => places?.[self.id]?.store === self.store);
  if (own !== undefined) return { configuration: own };
  if (formed.length > 0) return { configuration: outsider };

  const members = self.members.toSorted();
  for (const [id, reply] of replies) {
    if (typeof reply === 'string') return { waitsFor: waits.reply(id, reply) };
    if (reply.members.toSorted().join() !== members.join()) {
      const theirs = reply.members.join(', ');
      return { waitsFor: waits.sameMembers(id, theirs) };
    }
  }
  if (members[0] !== self.id) return { waitsFor: waits.founder(String(members[0])) };
  const places = introductions.map(({ id, store }) => [id, { address: addresses[id] ?? '', store }] as const);
  const configuration = {
    voters: self.members,
    oldVoters: null,
    learners: [],
    places: Object.fromEntries(places),
    firstTerm: firstTermAt(Date.now()),
  };
  return { configuration };
}

/** @throws {RefusedError} If the value is malformed, or comes from a different replica or group. */
export function readIntroduction(value: unknown, id: NodeId, group: string): Introduction {
  if (!isRecord(value) || !Array.isArray(value['members']))
    throw new RefusedError({ reason: 'malformed', detail: 'the server at that address is not a replica' });
  const { founding, store, members, configuration, oldCopy } = value;
  const owner = plainText(`the address belongs to ${String(value['id'])} of group ${String(value['group'])}`);
  if (value['group'] !== group)
    throw new RefusedError({ reason: 'otherGroup', detail: `${owner}: correct \`group\` or the address` });
  if (value['id'] !== id)
    throw new RefusedError({ reason: 'otherName', detail: `${owner}: correct the address` });
  if (
    typeof store !== 'string' ||
    !members.every(isNodeId) ||
    !(founding === null || isConfiguration(founding)) ||
    !(configuration === undefined || isConfiguration(configuration))
  )
    throw new RefusedError({ reason: 'malformed', detail: "the replica's response is malformed" });
  return {
    id,
    group,
    store,
    members,
    founding,
    ...(configuration === undefined ? {} : { configuration }),
    ...(typeof oldCopy === 'string' ? { oldCopy: plainText(oldCopy) } : {}),
  };
}
