import { oldCopyRemedy } from './folder-advice.js';

/** What a node knows of its halt for results that differ. */
interface DivergedNode {
  /** Null if the record of the halt is unreadable. */
  readonly divergence: { readonly leader: string; readonly firstIndex: number } | null;
  /** The file that records the halt, or null in a memory store. */
  readonly file: string | null;
  /** Whether the node's snapshot includes a command whose result may differ. */
  readonly isInSnapshot: boolean;
  /** Why the halt could not be recorded, or null. */
  readonly writeError: string | null;
}

/**
 * The messages of `waitsFor`. Each completes the sentence "it waits for …". docs/replicas/troubleshooting.md lists
 * them.
 */
export const waits = {
  reply: (id: string, why: string): string => `${id}: ${why}`,
  sameMembers: (id: string, theirs: string): string =>
    `${id}: it was started with different \`members\` (${theirs}); use the same list on every replica`,
  founder: (id: string): string => `${id}: it has not bootstrapped the group yet`,
  room: (why: string): string => `free disk space: ${why}`,
  passing: (why: string): string => `a failure to pass: ${why}`,
  node: (failure: string): string => `its Raft node: ${failure}`,
  others: (): string =>
    'the other `members`: this replica is the only voter in its own log, and asks whether the membership has changed',
  refusingMember: (id: string, why: string): string =>
    `${id}: this replica is the only voter in its own log, and cannot ask whether the group has grown. ${why}`,
  laterMembers: (other: string, id: string): string =>
    `${other}: it has a newer membership than ${id}, whose \`dataDir\` is an old copy. ${oldCopyRemedy(id)}`,
  newestFolder: (by: string, refusal: string): string => `${by}: ${refusal}`,
  emptyFolder: (why: string): string => `an empty folder: ${why}`,
  membership: (id: string, links: readonly string[]): string =>
    [
      `membership: ${id} is not a member with this \`dataDir\`. Add it with \`changeMembers\`, ` +
        `after removing any earlier ${id}. If it was removed or replaced on purpose, stop it`,
      ...links,
    ].join('. '),
  quorum: (links: readonly string[]): string => ['a majority of the voters', ...links].join('. '),
  newerClass: (before: string, index: number, why: string): string =>
    `a \`stateMachine\` that knows the ${before} at index ${index} (${why}): start it with a newer class`,
  repair: (node: DivergedNode): string => describeRepair(node),
  stuckCall: (method: string | null, timeoutMs: number): string =>
    `its state machine, which has been stuck ${method === null ? 'outside its methods' : `in \`${method}\``} ` +
    `for longer than \`stateMachineTimeoutMs\` (${timeoutMs})`,
} as const;

function describeRepair({ divergence, file, isInSnapshot, writeError }: DivergedNode): string {
  const whose = divergence === null ? 'its leader' : `its leader at the time, ${divergence.leader},`;
  const where = divergence === null ? '' : ` at or after index ${divergence.firstIndex}`;
  const sentences = [`a repair: its results differed from those of ${whose}${where}`];
  const mayEnd = divergence !== null && !isInSnapshot;
  if (mayEnd)
    sentences.push(
      'If you are rolling out a new class, finish that first: the halt may then end within seconds',
    );
  const fix = mayEnd ? 'Otherwise fix the class if it is wrong' : 'Fix the class if it is wrong';
  if (file === null) sentences.push(`${fix}, and replace the node`);
  else sentences.push(`${fix}. Then replace the disk, or delete ${file} and restart`);
  if (file !== null && isInSnapshot)
    sentences.push('Its snapshot includes those commands, so delete the file only if the leader was wrong');
  if (file !== null && writeError !== null)
    sentences.push(`Do not restart it before that file exists: the first write failed (${writeError})`);
  sentences.push('If all followers halt, suspect the leader');
  return sentences.join('. ');
}
