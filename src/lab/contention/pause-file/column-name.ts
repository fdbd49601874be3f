/** Tells from the name of a column whether it could hold the starts or the lengths of pauses. */
import { nameUnitOf, wordsOf, type NameUnit } from './name-unit.js';

/** The two columns that a table of pauses needs. */
export type Role = 'start' | 'length';

/** A name, and how well it suits its role. */
export interface ColumnName extends NameUnit {
  readonly text: string;
  readonly role: Role | 'end' | undefined;
  /** Of two columns with one role, the one with the lower rank is the more plausible. */
  readonly rank: number;
  /** Whether the name is `start` or `duration`, apart from a unit. */
  readonly isExact: boolean;
  /** Whether all words are about pauses and times, unlike the first of `request_duration`. */
  readonly isPlain: boolean;
}

/** The first pattern that matches a name decides its role and its rank. */
const namePatterns: readonly (readonly [role: Role | 'end', words: RegExp])[] = [
  ['end', /\b(?:end|ended|ende|fin|finish|finished|until|resumed?)\b|^(?:to|stop)\b(?! the world)/u],
  ['length', /\b(?:duration|dur|length|len|lasted|took)\b/u],
  ['start', /\b(?:start|started|begin|began|when|from)\b/u],
  ['start', /\b(?:timestamp|ts|datetime|at)\b/u],
  ['length', /^(?:(?:gc|stw|paused?|stall|stalled|freeze|blocked|flush|fsync) ?)+time$/u],
  ['length', /\b(?:paused?|stall|stalled|stw|freeze|blocked|lag|latency|delay)$/u],
  ['start', /\b(?:time|uptime|date|t|offset)\b/u],
  ['length', /\b(?:elapsed|dauer|duur|durata|duración|duração)\b/u],
];

const plainWords = new Set(
  [
    'start started begin began when timestamp ts datetime at time uptime date t since utc',
    'duration dur length len lasted took lag latency delay dauer durée',
    'pause paused stall stalled stw stop the world freeze blocked flush fsync safepoint',
    'gc young full minor major jvm event loop max of',
  ].flatMap((words) => words.split(' ')),
);

/** Reads names such as `pauseMs`, `start_time` and `Duration (s)`. */
export function columnNameOf(text: string): ColumnName {
  const nameUnit = nameUnitOf(text);
  const phrase = nameUnit.words.join(' ');
  const isExact = phrase === 'start' || phrase === 'duration';
  const isPlain = nameUnit.words.every((word) => plainWords.has(word));
  let rank = namePatterns.findIndex(([, pattern]) => pattern.test(phrase));
  if (rank < 0) rank = lengthRankOfLabels(text);
  const role = namePatterns[rank]?.[0];
  if (nameUnit.fault === 'notTime') rank += namePatterns.length;
  else if (isExact) rank = 0;
  return { ...nameUnit, text, role, rank, isExact, isPlain };
}

/** A label may be all that marks a series as the lengths, as in `gc_seconds{phase="pause"}`. */
function lengthRankOfLabels(text: string): number {
  if (!text.includes('=')) return -1;
  const phrase = wordsOf(text).join(' ');
  return namePatterns.findIndex(([role, pattern]) => role === 'length' && pattern.test(phrase));
}
