/** The options that name the members of a cluster, and the rules for node ids. */
import { maxNodeIdLength, maxNodes } from '../limits.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import type { Members } from '../../raft/configuration.js';
import { checkOption, checkValue } from './option-table.js';

export const memberTable = {
  /**
   * The voting nodes: a count, which names them `n1`, `n2` and so on, or a list of ids.
   *
   * @default 5
   */
  nodes: {
    type: 'custom',
    default: 5 as number | readonly string[],
    flag: '--nodes <count>',
    about: 'number of voting nodes, each in its own thread',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: true },
  },
  /**
   * Non-voting nodes, which receive the log but never vote or lead: a count (numbered after the voters) or a
   * list of ids.
   *
   * @default 0
   */
  learners: {
    type: 'custom',
    default: 0 as number | readonly string[],
    about: 'non-voting nodes: a count or a list of ids',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: false },
  },
} as const;

/** Returns the ids that an option lists, or names as many nodes as it counts. */
export function membersFrom(option: string, members: unknown, alreadyNamed: number): NodeId[] {
  if (!Array.isArray(members)) {
    const min = option === 'nodes' ? 1 : 0;
    const size = checkValue(option, { type: 'count', min, max: maxNodes }, members);
    return Array.from({ length: size }, (_, index) => asNodeId(`n${alreadyNamed + index + 1}`));
  }
  // `members.map` would skip the holes of a sparse array instead of rejecting them.
  return Array.from(members, (id: unknown, index) => {
    const rule = `to be 1 to ${maxNodeIdLength} letters, digits, '-' or '_', the first a letter or digit`;
    checkOption(`${option}[${index}]`, id, isNodeId(id), rule);
    return asNodeId(String(id));
  });
}

/**
 * Whether the value is a valid node id. Ids are used as folder names, so path separators and dots are not
 * allowed.
 */
export function isNodeId(id: unknown): id is NodeId {
  return typeof id === 'string' && /^[A-Za-z0-9][A-Za-z0-9_-]*$/u.test(id) && id.length <= maxNodeIdLength;
}

/**
 * Validates the target of a membership change.
 *
 * @param name The name of the caller's argument that lists the voters, for error messages.
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveMembers(
  given: { readonly voters: readonly string[]; readonly learners: readonly string[] },
  name = 'voters',
): Members {
  for (const option of ['voters', 'learners'] as const)
    checkOption(option, given[option], Array.isArray(given[option]), 'to be a list of ids');
  const voters = membersFrom(name, given.voters, 0);
  const learners = membersFrom('learners', given.learners, 0);
  checkMembers(name, voters, learners);
  return { voters, learners };
}

export function checkMembers(option: string, voters: readonly NodeId[], learners: readonly NodeId[]): void {
  checkOption(option, voters, voters.length > 0, 'to name at least one node');
  const all = [...voters, ...learners];
  checkOption(
    option,
    all.length,
    all.length <= maxNodes,
    `and \`learners\` to be at most ${maxNodes} together`,
  );
  // Ids name folders, and some file systems are case-insensitive.
  const distinct = new Set(all.map((id) => id.toLowerCase()));
  const both = learners.length === 0 ? '' : 'and `learners` ';
  checkOption(option, all, distinct.size === all.length, `${both}to be distinct, ignoring case`);
}

export function checkPriorities(priorities: unknown, voters: readonly NodeId[]): void {
  const isObject = typeof priorities === 'object' && priorities !== null && !Array.isArray(priorities);
  checkOption('priorities', priorities, isObject, 'to be an object');
  for (const [id, priority] of Object.entries(priorities as object)) {
    checkOption(
      'priorities',
      id,
      voters.includes(asNodeId(id)),
      `to name only voters (${voters.join(', ')})`,
    );
    checkValue(`priorities.${id}`, { type: 'count', min: 0 }, priority);
  }
}
