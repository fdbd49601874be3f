/** What the clients of a stress test got, and whether two settings differ in that by more than noise. */
import { inMs } from '../../base/text/format.js';
import type { Contended } from './cases.js';

/** The clients' figures of one case, or the worst of each figure over several cases. */
export interface Service {
  /** The write p99 of the worst run. */
  readonly delayMs: number;
  /** The delay that occurred in both halves of every run, so that a single stall of the machine cannot explain it. */
  readonly repeatedDelayMs: number;
  /** The delay of the best run. */
  readonly minDelayMs: number;
  /** The write p50 of the best run and of the worst. */
  readonly minP50Ms: number;
  readonly maxP50Ms: number;
  /** The share of the writes that was acknowledged: over all runs, in the worst run and in the best. */
  readonly share: number;
  readonly minShare: number;
  readonly maxShare: number;
}

/** Smaller differences between two cases also occur between two runs of one case. */
const noise = { share: 0.05, delayMs: 100, delayFactor: 2 };

/** Returns null if no client sent a write. */
export function serviceOf(cases: readonly Contended[]): Service | null {
  const all = cases.map(serviceOfCase).filter((service) => service !== null);
  const [slowest] = all.toSorted((a, b) => b.delayMs - a.delayMs);
  if (slowest === undefined) return null;
  return {
    ...slowest,
    repeatedDelayMs: Math.max(...all.map(({ repeatedDelayMs }) => repeatedDelayMs)),
    minDelayMs: Math.max(...all.map(({ minDelayMs }) => minDelayMs)),
    minP50Ms: Math.max(...all.map(({ minP50Ms }) => minP50Ms)),
    maxP50Ms: Math.max(...all.map(({ maxP50Ms }) => maxP50Ms)),
    share: Math.min(...all.map(({ share }) => share)),
    minShare: Math.min(...all.map(({ minShare }) => minShare)),
    maxShare: Math.min(...all.map(({ maxShare }) => maxShare)),
  };
}

function serviceOfCase(judged: Contended): Service | null {
  const runs = [];
  const halves: number[] = [];
  for (const { clients, series } of judged.runs) {
    if (!clients?.latency) continue;
    runs.push({ ...clients, ...clients.latency });
    if (series !== undefined) halves.push(...maximaOfHalves(series.clientMs));
  }
  if (runs.length === 0) return null;
  const totalSent = runs.reduce((total, { sent }) => total + sent, 0);
  const totalAcknowledged = runs.reduce((total, { acknowledged }) => total + acknowledged, 0);
  const shares = runs.map(({ acknowledged, sent }) => acknowledged / sent);
  const delays = runs.map(({ p99Ms }) => p99Ms);
  const medians = runs.map(({ p50Ms }) => p50Ms);
  return {
    delayMs: Math.max(...delays),
    repeatedDelayMs: Math.min(...delays, ...halves),
    minDelayMs: Math.min(...delays),
    minP50Ms: Math.min(...medians),
    maxP50Ms: Math.max(...medians),
    share: totalAcknowledged / totalSent,
    minShare: Math.min(...shares),
    maxShare: Math.max(...shares),
  };
}

function maximaOfHalves(values: readonly (number | null)[]): number[] {
  const numbers = values.map((value) => value ?? 0);
  const middle = Math.floor(numbers.length / 2);
  const firstHalf = numbers.slice(0, middle);
  const secondHalf = numbers.slice(middle);
  return [Math.max(0, ...firstHalf), Math.max(0, ...secondHalf)];
}

/**
 * Whether clients clearly got more from the worst run of `a` than from the best run of `b`. The share decides first,
 * because the p99 stops at the writes' deadline once 1 % of them fail.
 */
export function servesBetter(a: Service | null, b: Service | null): boolean {
  if (a === null || b === null) return false;
  if (a.minShare - b.maxShare >= noise.share) return true;
  if (b.share - a.share >= noise.share) return false;
  // A single stall of the machine does not move the median either.
  const isLasting = isClearlyShorter(a.maxP50Ms, b.minP50Ms);
  return isClearlyShorter(a.delayMs, isLasting ? b.minDelayMs : b.repeatedDelayMs);
}

function isClearlyShorter(ms: number, thanMs: number): boolean {
  return thanMs >= Math.max(noise.delayFactor * ms, ms + noise.delayMs);
}

/** Formats the share in per cent, without the unit. Only a share of all or no writes is shown as 100 or 0. */
export function formatShare({ share }: Service): string {
  const value = 100 * share;
  if (value > 99) return String(Math.floor(10 * value) / 10);
  if (value < 1) return String(Math.ceil(10 * value) / 10);
  return String(Math.round(value));
}

/** Names what the clients of these cases got, or returns null. It names the acknowledged share only if a write failed. */
export function describeService(cases: readonly Contended[]): string | null {
  const service = serviceOf(cases);
  if (service === null) return null;
  const isOfSeveral = cases.filter((each) => serviceOf([each]) !== null).length > 1;
  const latency = `write p99 ${isOfSeveral ? 'up to ' : ''}${inMs(service.delayMs)}`;
  if (service.share === 1) return latency;
  return `${latency}, ${isOfSeveral ? 'as few as ' : ''}${formatShare(service)} % acknowledged`;
}

/** Returns {@link describeService} as a remark in parentheses, or nothing. */
export function serviceRemark(cases: readonly Contended[]): string {
  const text = describeService(cases);
  return text === null ? '' : ` (${text})`;
}
