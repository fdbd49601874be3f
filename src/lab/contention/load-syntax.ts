/** Splits the text of a contention into its loads, and each load into its kind, its amount and its target. */
import { contentions, type Kind } from './kinds.js';
import type { Level } from './level.js';

/** One load as the user wrote it. Nothing in it has been validated. */
export interface WrittenLoad extends Omit<Level, 'cores'> {
  readonly kind: string;
  /** The row of the kind, or undefined if this release has no such kind. */
  readonly entry: Kind | undefined;
  /** Whether the amount is the path of a file of pauses. */
  readonly namesFile: boolean;
}

/** Returns the loads between the plus signs. A plus sign in a path separates nothing, unless a kind follows it. */
export function splitLoads(text: string): WrittenLoad[] {
  const words: string[] = [];
  for (const part of text.split('+')) {
    const continuesPath = splitLoad(words.at(-1) ?? '').namesFile && !/^\s*[a-z]+:/iu.test(part);
    words.push(continuesPath ? `${words.pop()}+${part}` : part);
  }
  return words.map(splitLoad);
}

function splitLoad(text: string): WrittenLoad {
  const word = text.trim();
  const [, name = '', level = ''] = /^([^:]*):?(.*)$/su.exec(word) ?? [];
  const kind = name.toLowerCase();
  const entry = Object.hasOwn(contentions, kind) ? contentions[kind] : undefined;
  const [, amount = '', target = null] = /^([^@]*)(?:@(.*))?$/su.exec(level) ?? [];
  // A path may contain `@`, so its target follows the last one.
  const [, path = '', pathTarget = null] = /^(.*?)(?:@([^@/\\]*))?$/su.exec(level) ?? [];
  return entry?.simulates === 'cyclesAndFiles' && !resemblesTimes(amount)
    ? { kind, entry, word, amount: path, target: pathTarget, namesFile: true }
    : { kind, entry, word, amount, target, namesFile: false };
}

/** Whether an amount has only numbers, with any letters for their units. Its error then need not mention files. */
function resemblesTimes(amount: string): boolean {
  return amount.split('/').every((part) => /^[-~\s]*(?:\.?\d+(?:\.\d+)? ?[a-z%]*\s*)?$/iu.test(part));
}
