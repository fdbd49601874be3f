/** The message about two groups of one name. The service's thread loads it, so it imports no network code. */
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { whichGroup } from '../../base/text/folder-advice.js';
import { plainText } from '../../base/text/plain-text.js';
import { wallClockAt } from '../joining/first-term.js';

/** A replica, and the group that it belongs to. */
interface GroupMember {
  readonly id: NodeId;
  readonly address: string;
  readonly configuration: Configuration;
}

/** Says that two replicas belong to different groups of one name, and how to tell which group holds the data. */
export function describeTwoGroups(one: GroupMember, other: GroupMember): string {
  // Both replicas use the same words, so that a report can drop the repetition.
  const groups = [one, other].map(describeGroup).toSorted();
  return plainText(`Two groups have this name. ${whichGroup}. ${groups.join('; ')}`);
}

function describeGroup({ id, address, configuration }: GroupMember): string {
  return `${id} at ${address} is in {${configuration.voters.join(', ')}}, ${originOf(configuration)}`;
}

function originOf({ firstTerm, generation }: Configuration): string {
  // A recovery raises the first term, which then says nothing about the time.
  if (generation !== undefined) return `recovered from ${generation.survivor}`;
  if (firstTerm === undefined) return 'formed by an early release';
  return `formed ${new Date(wallClockAt(firstTerm)).toISOString().replace('.000', '')}`;
}
