/** Checks a process before `changeMembers` adds it to the group. This runs on the supervisor's thread. */
import { ElectorateError, messageOf } from '../../base/errors.js';
import type { NodeId } from '../../raft/brands.js';
import type { Applicant } from '../../runtime/network/admission.js';
import { trustingHost } from '../../runtime/network/tls/keyring.js';
import type { ResolvedReplicaOptions } from '../options.js';
import { introductionOf } from './discovery.js';
import type { Generations } from './generations.js';

/** What a process says about itself. */
export interface Identified extends Applicant {
  /** The ids in its `members` option. */
  readonly members: readonly NodeId[];
}

/**
 * Queries a process that is about to be added for its store and configuration.
 *
 * @throws {ElectorateError} `nodeDown` if the process is unreachable or has another id. `storeLost` if its
 * folder is an old copy, or was excluded by a recovery.
 */
export async function identifyApplicant(
  id: NodeId,
  address: string,
  options: ResolvedReplicaOptions,
  generations: Generations,
): Promise<Identified> {
  try {
    const { store, configuration, founding, members, oldCopy } = await introductionOf(id, address, {
      ...options,
      credentials: trustingHost(options.credentials, address),
    });
    generations.checkAdded(id, store);
    if (oldCopy !== undefined) {
      const why = `Replica ${id} cannot be added, because it waits for ${oldCopy}`;
      throw new ElectorateError('storeLost', why, { details: { node: id } });
    }
    // The replica's folder is empty now, but it could still form a separate group.
    if (founding === null) {
      const why = `Replica ${id} at ${address} has not found this group. Start it with this group's members in \`members\``;
      throw new ElectorateError('nodeDown', why, { details: { node: id } });
    }
    return { id, store, members, configuration: configuration ?? founding };
  } catch (error) {
    if (error instanceof ElectorateError) throw error;
    const why = `Replica ${id} is unreachable at ${address}: ${messageOf(error)}. Start it first`;
    throw new ElectorateError('nodeDown', why, { details: { node: id }, cause: error });
  }
}
