/** The parser for `--contention`. The syntax is `KIND:LEVEL`, with `+` between loads that run together, or `none`. */
import { availableParallelism } from 'node:os';
import { refuseOption } from '../../base/options/option-table.js';
import type { NodeId } from '../../raft/brands.js';
import type { LoadGenerator } from './load-generator.js';
import { nodesOf, targetText, type Level } from './level.js';
import { contentions } from './kinds.js';
import { splitLoads } from './load-syntax.js';

export interface Contention {
  /** The contention as the user wrote it. */
  readonly text: string;
  /** The loads that run together. Empty for `none`. */
  readonly generators: readonly LoadGenerator[];
}

/**
 * Parses a contention, and validates everything that does not depend on the cluster. It opens no file.
 *
 * @param cores The CPU count that `2x` and quota limits refer to.
 * @throws {ElectorateError} `invalidOption`
 */
export function readContention(text: string, cores: number = availableParallelism()): Contention {
  const written = text.trim();
  if (written === 'none') return { text: written, generators: [] };
  if (written.includes(','))
    refuseOption('contention', written, 'to describe one case, without commas (`+` combines loads)');
  const generators = splitLoads(written).map(({ entry, kind, word, amount, target, namesFile }) => {
    if (entry === undefined) {
      const forms = Object.values(contentions).flatMap((each) => each.forms);
      return refuseOption(
        'contention',
        word,
        `to be \`none\` or like ${forms.join(', ')}, hog:pauses.csv@all`,
      );
    }
    const level = { word, amount, target, cores };
    return namesFile ? replayOf(kind, level) : entry.read(level);
  });
  for (const [at, generator] of generators.entries()) {
    if (generators.slice(0, at).some((earlier) => clashes(earlier, generator))) {
      refuseOption('contention', written, `to have \`${generator.kind}\` at most once per target`);
    }
  }
  const [shared, own] = ['hold', 'beginIn'].map((way) =>
    generators.find((each) => way in each && each.kind !== 'stop'),
  );
  if (shared !== undefined && own !== undefined) {
    const remedy = shared.kind === 'quota' ? 'give the quota a target too' : 'use stop instead of freeze';
    refuseOption(
      'contention',
      written,
      `not to combine ${own.text} with one cgroup around all nodes (${remedy})`,
    );
  }
  return { text: written, generators };
}

/** Returns the load that replays a file. Without a target, all nodes pause together. */
function replayOf(kind: string, level: Level): LoadGenerator {
  const nodes = nodesOf(level, 'all');
  const isShared = level.target === null;
  const isDisk = kind === 'disk';
  return {
    kind: isDisk ? 'stalled disk' : kind,
    text: `${kind}:${level.amount}${isShared ? '' : targetText(nodes)}`,
    nodes,
    takes: isDisk ? 'disk' : 'all',
    simulated: { pauses: isDisk ? 'disk' : 'node', isShared },
    fileName: level.amount,
  };
}

/** Whether a load acts on the processes of single nodes, so that each node needs its own. */
export function needsProcesses({ generators }: Contention): boolean {
  return generators.some((generator) => 'beginIn' in generator);
}

/**
 * @throws {ElectorateError} `invalidOption` if the contention targets an unknown node, or a follower in a
 * single-node cluster.
 */
export function checkNodes({ text, generators }: Contention, ids: readonly NodeId[]): void {
  for (const { nodes } of generators) {
    if (nodes === 'follower' && ids.length < 2) {
      refuseOption('contention', text, 'not to target @follower in a single-node cluster');
    }
    if (nodes === null || typeof nodes === 'string') continue;
    const unknown = nodes.find((id) => !ids.includes(id));
    if (unknown !== undefined) {
      refuseOption(
        'contention',
        text,
        `to name only nodes of the cluster (${ids.join(', ')}) or one of @current-leader, @all, @leader and @follower, not \`${unknown}\``,
      );
    }
  }
}

function clashes(a: LoadGenerator, b: LoadGenerator): boolean {
  if (a.kind !== b.kind) return false;
  if (a.nodes === null || b.nodes === null) return true;
  if (typeof a.nodes !== 'string' && typeof b.nodes !== 'string') {
    const others: readonly NodeId[] = b.nodes;
    return a.nodes.some((id) => others.includes(id));
  }
  return (
    !(a.nodes === 'leader' && b.nodes === 'follower') && !(a.nodes === 'follower' && b.nodes === 'leader')
  );
}
