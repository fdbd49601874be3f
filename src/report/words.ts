/**
 * Display labels for the identifiers in result data, and number formatting. An identifier without a label is
 * a compile error.
 */
import type { BlameCause, Election, Mark, Phases } from '../lab/result/format/election.js';
import type { Cell } from '../lab/model/cell.js';
import { firstPhaseName, losses } from '../lab/model/losses.js';
import type { Difference } from '../lab/result/statistics/difference.js';
import { inMs } from '../base/text/format.js';

export const outcomeWords: Readonly<Record<Election['outcome'], string>> = {
  elected: 'new leader',
  returned: 'leader re-elected',
  saved: 'averted by pre-vote',
  nobody: 'no leader elected',
};

export const phaseWords: Readonly<Record<keyof Phases, string>> = {
  detect: 'failure detection',
  lostRounds: 'failed rounds',
  preVote: 'pre-vote',
  vote: 'vote',
  establish: 'first quorum ack',
  ready: 'first commit',
};

/**
 * For each cause of a false election: a letter for chart marks, a label, and a colour shared by related
 * causes.
 */
export const causeWords: Readonly<
  Record<BlameCause, readonly [letter: string, words: string, colour: string]>
> = {
  fault: ['', 'injected fault', '--muted'],
  exited: ['X', 'leader thread exited', '--s3'],
  runQueue: ['P', 'CPU starvation', '--s0'],
  throttled: ['Q', 'CPU quota throttling', '--s0'],
  suspended: ['S', 'process suspended', '--s0'],
  steal: ['H', 'hypervisor CPU steal', '--s0'],
  eventLoop: ['E', 'event loop blocked', '--s3'],
  garbageCollection: ['G', 'garbage collection', '--s3'],
  flush: ['D', 'slow disk write', '--s5'],
  mailbox: ['M', 'mailbox backlog', '--s2'],
  link: ['L', 'message lost or delayed', '--s2'],
  unknown: ['?', 'cause unknown', '--ink'],
};

/** Names a phase of the elections after this fault. */
export function phaseName(phase: keyof Phases, fault: Election['fault']): string {
  return phase === 'detect' ? firstPhaseName(fault) : phaseWords[phase];
}

export const markWords: Readonly<Record<Mark, string>> = {
  suspectedBefore: 'A follower suspected the leader before the fault was injected',
  leaderLost: 'The first winner lost leadership before its first commit',
  winnerReplaced: 'The winner was replaced before all nodes knew of it',
};

/** Summarizes an election in one line: the leader that was lost, the cause and the outcome. */
export function describeElection(election: Election): string {
  const { fault, leader, blame, outcome, winner, electedMs } = election;
  const lost =
    leader === null ? 'no leader' : `${leader} ${fault === null ? 'is suspected' : losses[fault].verb}`;
  const why = blame === null || blame.cause === 'fault' ? '' : ` (${causeWords[blame.cause][1]})`;
  if (election.keptLeader) return `${lost}, and remains leader`;
  const end = electedMs === null ? outcomeWords[outcome] : `${winner} is elected after ${inMs(electedMs)}`;
  return `${lost}${why}: ${end}`;
}

/** Formats milliseconds for a table cell, without the unit. A missing value gives an empty string. */
export function digits(ms: number | null | undefined): string {
  if (ms === null || ms === undefined) return '';
  if (ms === Infinity) return '∞';
  if (Number.isInteger(ms)) return String(ms);
  return ms > 0 && ms < 0.005 ? '<0.01' : inMs(ms).replace(' ms', '');
}

/**
 * Turns an option name into a label and its unit, such as `electionTimeoutMs` into `election timeout` in `ms`.
 * @returns Also the factor from the option's value to that unit.
 */
export function optionWords(option: string): {
  readonly words: string;
  readonly unit: string;
  readonly factor: number;
} {
  const words = option
    .replace(/Ms$/u, '')
    .replaceAll('.', ' ')
    .replaceAll(/(?<=[a-z])[A-Z]/gu, (letter) => ` ${letter.toLowerCase()}`);
  if (option === 'linkLoss') return { words, unit: '%', factor: 100 };
  return { words, unit: /(?:Ms|Delay)$/u.test(option) ? 'ms' : '', factor: 1 };
}

/** Writes the value of an option as on the command line. */
export function formatValue(value: string | number | boolean | null): string {
  return typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value ?? 'none');
}

/** Returns the jitter as a fraction of the election timeout, without the error of the division. */
export function jitterShareOf({
  electionJitterMs,
  electionTimeoutMs,
}: Pick<Cell['cluster'], 'electionJitterMs' | 'electionTimeoutMs'>): number {
  return Number((electionJitterMs / electionTimeoutMs).toPrecision(12));
}

/** Formats a difference with its confidence interval, e.g. `+3.2 (+1.4 to +5.0)`. */
export function formatDifference(
  { difference, interval }: Difference,
  format: (size: number) => string = digits,
): string {
  const signed = (value: number): string => formatSigned(value, format);
  return interval === null
    ? 'too few samples'
    : `${signed(difference)} (${interval.map(signed).join(' to ')})`;
}

/** Formats a difference with its sign, such as `+18.0`. */
export function formatSigned(value: number, format: (size: number) => string = digits): string {
  // Equal durations of a simulation differ by rounding errors, because they are differences of large times.
  return Math.abs(value) < 1e-6 ? '0' : `${value < 0 ? '−' : '+'}${format(Math.abs(value))}`;
}

/** Formats the lowest and the highest value, such as `38 ms to 61 ms`, or one of them if they look equal. */
export function formatRange(values: readonly number[], format: (value: number) => string): string {
  return [...new Set([Math.min(...values), Math.max(...values)].map((value) => format(value)))].join(' to ');
}

export { counted, percent } from '../base/text/format.js';

/** Formats the ratio of two medians, or returns an empty string if it is not finite. */
export function formatRatio(value: number, base: number): string {
  const ratio = value / base;
  if (!Number.isFinite(ratio) || !Number.isFinite(base)) return '';
  return ratio > 0 && ratio < 0.1 ? ratio.toPrecision(2) : ratio.toFixed(2);
}
