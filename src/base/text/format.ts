/** Formats durations, lists and refusal reasons for sentences that users read. */
import type { NodeId } from '../../raft/brands.js';
import type { RefusalReason } from '../../raft/messages.js';

/** Formats a duration in ms, with more decimals for smaller values: `171 ms`, `9.2 ms`, `0.36 ms`. */
export function inMs(ms: number): string {
  const size = Math.abs(ms);
  if (size >= 100) return `${ms.toFixed(0)} ms`;
  return `${size >= 1 || size === 0 ? ms.toFixed(size === 0 ? 0 : 1) : ms.toFixed(2)} ms`;
}

interface Silence {
  /** Time without a heartbeat, counting only the time in which the follower's thread was running. */
  readonly silentMs: number;
  /** Wall-clock time without a heartbeat. */
  readonly sharedSilentMs?: number | undefined;
  /** How long the last heartbeat had waited in a stall, if the timeout counted that time too. */
  readonly backdatedMs?: number | undefined;
  readonly timeoutMs: number;
}

/**
 * Returns the wall-clock time without a heartbeat. For a stored result that lacks it, the timeout is a
 * lower bound.
 */
export function wallSilenceMs({ silentMs, timeoutMs, sharedSilentMs }: Silence): number {
  return sharedSilentMs ?? Math.max(silentMs, timeoutMs);
}

/** Describes the time without a heartbeat, and how much of it the follower itself was stalled. */
export function describeSilence(silence: Silence, words: string = 'without a heartbeat'): string {
  const wallMs = wallSilenceMs(silence);
  const stalledMs = wallMs - silence.silentMs;
  // Times are rounded to microseconds, so a tiny difference is not a stall.
  const { backdatedMs = 0 } = silence;
  const remarks = [
    ...(backdatedMs > 0.01 ? [`the last had waited ${inMs(backdatedMs)} in a stall`] : []),
    ...(stalledMs > 0.01 ? [`own stalls total ${inMs(stalledMs)}`] : []),
  ];
  return `${inMs(wallMs)} ${words}${remarks.length > 0 ? ` (${remarks.join('; ')})` : ''}`;
}

/** Formats a count with its noun, e.g. `1 election`, `3 entries` or `2 crashes`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${count === 1 ? noun : pluralOf(noun)}`;
}

function pluralOf(noun: string): string {
  if (/[^aeiou]y$/u.test(noun)) return `${noun.slice(0, -1)}ies`;
  return /(?:s|x|ch|sh)$/u.test(noun) ? `${noun}es` : `${noun}s`;
}

/** Joins words into an English list: `n2`, `n2 and n3`, `n2, n3 and n4`. */
export function listed(words: readonly string[]): string {
  const last = words.at(-1) ?? '';
  return words.length < 2 ? last : `${words.slice(0, -1).join(', ')} and ${last}`;
}

/** Lists node ids, and shortens more than six to `n2, n3 and 20 others`. */
export function named(nodes: readonly NodeId[]): string {
  return nodes.length <= 6 ? listed(nodes) : `${nodes.slice(0, 2).join(', ')} and ${nodes.length - 2} others`;
}

/** Returns `first`, `second` and so on for a position counted from 1. */
export function ordinal(position: number): string {
  const ending = { one: 'st', two: 'nd', few: 'rd', other: 'th', zero: '', many: '' }[
    ordinals.select(position)
  ];
  return ['first', 'second', 'third', 'fourth', 'fifth'][position - 1] ?? `${position}${ending}`;
}

const ordinals = new Intl.PluralRules('en', { type: 'ordinal' });

/**
 * Describes why a vote was refused, to follow words such as "refused by n4:".
 * @param leaseMs The rest of the voter's lease, if known. A voter that was stalled also gives `leaseLive`, with none left.
 * It is null for a lease that lasts until the voter's own timer fires.
 */
export function refusalClause(reason: RefusalReason, leaseMs?: number | null): string {
  switch (reason) {
    case 'notInConfiguration':
      return "not a voter in the receiver's configuration";
    case 'staleTerm':
      return 'stale term';
    case 'leaderActive':
      return 'the leader is still active';
    case 'leaseLive':
      if (leaseMs === undefined) return 'follower lease or stalled voter';
      if (leaseMs === null) return 'the voter follows its leader until its own timer fires';
      return leaseMs > 0
        ? 'the follower lease has not expired'
        : 'the voter was stalled, and gives the leader more time';
    case 'staleLog':
      return 'stale log';
    case 'votedForAnother':
      return 'already voted for another node';
  }
}

/** Formats a latency, which is infinite if no leader was elected. */
export function latencyInMs(ms: number): string {
  return ms === Infinity ? '∞' : inMs(ms);
}

/** Formats a number of events per minute with two significant digits, or as a whole number. */
export function formatRate(perMinute: number): string {
  return String(perMinute >= 10 ? Math.round(perMinute) : Number(perMinute.toPrecision(2)));
}

/** Formats the length of a measurement in seconds, minutes or hours. */
export function formatDuration(minutes: number): string {
  if (minutes < 2) return `${formatRate(60 * minutes)} s`;
  return minutes < 120 ? `${formatRate(minutes)} minutes` : `${formatRate(minutes / 60)} hours`;
}

/** Formats a fraction as a percentage, e.g. `3 %` or `0.4 %`. */
export function percent(share: number): string {
  const value = 100 * share;
  return `${value.toFixed(value === 0 || value >= 1 ? 0 : value < 0.1 ? 2 : 1)} %`;
}

/** Formats a CPU quota, such as `0.4 CPUs`. */
export function inCpus(cpus: number): string {
  return `${Number(cpus.toFixed(2))} ${cpus === 1 ? 'CPU' : 'CPUs'}`;
}
