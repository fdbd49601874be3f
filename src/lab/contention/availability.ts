/** Finds out whether this machine and user can apply a contention, and what comes nearest if not. */
import type { LoadGenerator } from './load-generator.js';
import { generatorsOf } from './generators.js';
import type { Load } from '../load/load.js';
import { declareLoad } from '../load/declared-load.js';
import { parseLoads } from '../load/parse.js';
import { whyConflicting } from '../load/check.js';

export interface Unavailable {
  /** Why the contention cannot be applied, with the remedy if there is one. */
  readonly reason: string;
  /** The nearest contention that works here. It has no `@leader`, whose load the first election would leave behind. */
  readonly nearest: string;
  /** How `nearest` overstates the contention, as a sentence without its period. Null if it does not. */
  readonly caveat: string | null;
}

const quotaCaveat = 'That `stop` load is the worst case: a process that always uses up its quota';

/** Tries each load of a contention. Resolves with null if all of them work. */
export async function whyUnavailable(contention: string): Promise<Unavailable | null> {
  const generators = generatorsOf(contention);
  for (const refused of generators) {
    if (refused.refusal === undefined) continue;
    const reason = await refused.refusal();
    if (reason === null) continue;
    const others = generators.filter((each) => each !== refused && !servesQuota(each, refused));
    const nearest = onEveryLeader([refused.substitute, ...others.map(({ text }) => text)].join('+'));
    const next = await whyUnavailable(nearest);
    const caveat = refused.kind === 'quota' ? quotaCaveat : (next?.caveat ?? null);
    return { reason, nearest: next?.nearest ?? nearest, caveat };
  }
  return null;
}

/** Rewrites each load with `@leader` so that it reaches every leader, and drops any that conflicts with an earlier one. */
export function onEveryLeader(contention: string): string {
  const moved = parseLoads(contention).flatMap((load) =>
    load.nodes === 'leader' ? parseLoads(declareLoad(load).perNodeForm) : load,
  );
  const kept: Load[] = [];
  for (const load of moved) if (kept.every((other) => whyConflicting(other, load) === null)) kept.push(load);
  return kept.map(({ text }) => text).join('+') || 'none';
}

/** A node's burners are there to use up its quota. Without the quota, they would compete with all nodes. */
function servesQuota({ kind, nodes }: LoadGenerator, refused: LoadGenerator): boolean {
  return refused.kind === 'quota' && kind === 'burners' && nodes !== null;
}
