/** What the clients of one case of a stress test got. */
import type { Run } from '../../lab/result/format/run.js';

/** Returns the write p99 of the worst run, or null if no client sent a write. */
export function writeP99Ms(runs: readonly Run[]): number | null {
  const delaysMs = runs.flatMap(({ clients }) => clients?.latency?.p99Ms ?? []);
  return delaysMs.length === 0 ? null : Math.max(...delaysMs);
}

/** Returns the share of the writes that was acknowledged, or null if no client sent one. */
export function acknowledgedShare(runs: readonly Run[]): number | null {
  const all = runs.flatMap(({ clients }) => (clients?.latency ? clients : []));
  if (all.length === 0) return null;
  const sent = all.reduce((total, clients) => total + clients.sent, 0);
  return all.reduce((total, { acknowledged }) => total + acknowledged, 0) / sent;
}

/** Formats a share in per cent. Only a share of all or no writes is shown as 100 or 0. */
export function formatShare(share: number): string {
  const value = 100 * share;
  if (value > 99) return `${Math.floor(10 * value) / 10} %`;
  if (value < 1) return `${Math.ceil(10 * value) / 10} %`;
  return `${Math.round(value)} %`;
}
