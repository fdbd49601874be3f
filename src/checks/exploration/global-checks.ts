/**
 * The invariants of the whole group, which a single node's step cannot show. Each state carries the history
 * that they need as a few numbers: the leader elected in each term, and an ID for the committed log.
 */
import type { Entry } from '../../raft/log.js';
import type { RaftState } from '../../raft/state.js';
import type { GlobalState } from './global-state.js';

/** The updated history after a step, and the first rule that the step violated. */
interface CheckResult {
  readonly leaders: number[];
  readonly committed: number;
  readonly broken: string | null;
}

export class GlobalChecks {
  /** Each distinct committed log, indexed by its ID. */
  readonly #committedLogs: string[][] = [[]];
  readonly #committedNumbers = new Map<string, number>([['', 0]]);
  /** The pairs of logs that have already been compared. There are far fewer of them than states. */
  readonly #comparedLogs = new Set<string>();

  get longestCommitted(): number {
    return Math.max(...this.#committedLogs.map((log) => log.length));
  }

  /**
   * Checks the group's invariants after one step.
   * @param nodes the states after the step
   * @param at the position of the node that stepped
   * @param elected the term in which this step elected the node, or 0
   */
  afterStep(before: GlobalState, nodes: readonly RaftState[], at: number, elected: number): CheckResult {
    const stepped = nodes[at];
    if (stepped === undefined) throw new RangeError(`no node at ${at}`);
    const broken: string[] = [];
    let { leaders } = before;
    if (elected > 0) {
      const earlier = leaders[elected - 1] ?? 0;
      if (earlier !== 0 && earlier !== at + 1) broken.push(`two leaders in term ${elected}`);
      leaders = leaders.with(elected - 1, at + 1);
    }
    const committed = this.#extendCommitted(before.committed, stepped, broken);
    if (elected > 0 && !startsWith(digest(stepped), this.#committedLogs[committed] ?? [])) {
      broken.push('leader completeness: a committed entry is missing in a new leader');
    }
    for (const other of nodes) if (other !== stepped) this.#checkLogMatching(stepped, other, broken);
    return { leaders, committed, broken: broken[0] ?? null };
  }

  /**
   * Checks that a node agrees with everything that any node has committed, and returns the ID of the possibly
   * longer committed log.
   */
  #extendCommitted(number: number, state: RaftState, broken: string[]): number {
    const committed = this.#committedLogs[number] ?? [];
    const own = digest(state).slice(0, state.commitIndex);
    const shorter = Math.min(own.length, committed.length);
    if (!startsWith(own, committed.slice(0, shorter)))
      broken.push('state-machine safety: two entries committed at one index');
    if (own.length <= committed.length) return number;
    const key = own.join(' ');
    const known = this.#committedNumbers.get(key);
    if (known !== undefined) return known;
    this.#committedNumbers.set(key, this.#committedLogs.push(own) - 1);
    return this.#committedLogs.length - 1;
  }

  /**
   * Checks Log Matching (§5.3): if two logs have the same term at an index, they are identical up to that
   * index.
   */
  #checkLogMatching(a: RaftState, b: RaftState, broken: string[]): void {
    const own = digest(a);
    const theirs = digest(b);
    const key = `${own.join(' ')}|${theirs.join(' ')}`;
    if (this.#comparedLogs.has(key)) return;
    this.#comparedLogs.add(key);
    for (let index = Math.min(own.length, theirs.length); index > 0; index -= 1) {
      if (termOf(own[index - 1]) !== termOf(theirs[index - 1])) continue;
      if (!startsWith(own, theirs.slice(0, index)))
        broken.push('log matching: same index and term, different logs');
      return;
    }
  }
}

const digests = new WeakMap<RaftState, string[]>();

/** Summarizes a log as one string per entry, with the entry's term and content. */
function digest(state: RaftState): string[] {
  const known = digests.get(state);
  if (known !== undefined) return known;
  const words = state.log.entries.map(({ term, payload }) => `${term}:${contentOf(payload)}`);
  digests.set(state, words);
  return words;
}

/**
 * Summarizes a payload. A configuration is represented by its voter counts, because node names are permuted
 * here.
 */
function contentOf(payload: Entry['payload']): string {
  if (payload.type !== 'configuration') return payload.type === 'command' ? payload.json : 's';
  const { voters, oldVoters } = payload.configuration;
  return `c${voters.length}${oldVoters === null ? '' : `of${oldVoters.length}`}`;
}

function termOf(word: string | undefined): string {
  return word?.split(':')[0] ?? '';
}

function startsWith(words: readonly string[], prefix: readonly string[]): boolean {
  return prefix.length <= words.length && prefix.every((word, at) => words[at] === word);
}
