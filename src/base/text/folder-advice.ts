/** The advice for a data folder that its group refuses. The folder may hold the only data, so no message says to delete it. */

/** What to check before a replica gives up its folder, and how it does so. The text continues a sentence. */
export function moveAside(id: string): string {
  return (
    'check with `electorate status` that the other members have a leader and hold the data, ' +
    `then stop ${id}, move its folder aside, start it with an empty one and all members in \`members\``
  );
}

/** The remedy for a folder that is an old copy. */
export function oldCopyRemedy(id: string): string {
  return `Bring back the newest one; or ${moveAside(id)}, remove it with \`changeMembers\`, and add it again`;
}

/** How an operator chooses between two groups of one name. */
export const whichGroup: string =
  'To tell which holds the data, run `electorate status` on each: a group that formed by mistake is newer, and usually has a shorter log. ' +
  'See "Two groups have one name" in docs/replicas/operating.md';
