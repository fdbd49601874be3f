/** What the clients of a stress test got: their longest wait and the share of their writes that was acknowledged. */
import { inMs } from '../text/format.js';
import type { Contended } from './stress-cases.js';

/** The clients' figures of one case, or the worst of each figure over several cases. */
export interface Service {
  readonly waitMs: number;
  /** Whether `waitMs` is only an upper bound. Earlier releases recorded no wait below the election timeout. */
  readonly isBound: boolean;
  readonly share: number;
}

/** Smaller differences between two cases also occur between two runs of one case. */
const noise = { share: 0.05, waitMs: 100, waitFactor: 2 };

/** Returns null if no client sent a write. */
export function serviceOf(cases: readonly Contended[]): Service | null {
  const all = cases.flatMap(({ runs, of }): Service[] => {
    const clients = runs.flatMap((run) => run.clients ?? []);
    const sum = (key: 'sent' | 'acknowledged'): number =>
      clients.reduce((total, each) => total + each[key], 0);
    if (sum('sent') === 0) return [];
    const ms = Math.max(...clients.map((each) => each.longestWaitMs ?? each.longestOutageMs));
    const isBound = ms === 0 && clients.some(({ longestWaitMs }) => longestWaitMs === undefined);
    const waitMs = isBound ? of.cell.cluster.electionTimeoutMs : ms;
    return [{ waitMs, isBound, share: sum('acknowledged') / sum('sent') }];
  });
  const [slowest] = all.toSorted((a, b) => b.waitMs - a.waitMs);
  return slowest === undefined ? null : { ...slowest, share: Math.min(...all.map(({ share }) => share)) };
}

/** Whether clients clearly got more from `a` than from `b`. The share decides before the wait. */
export function servesBetter(a: Service | null, b: Service | null): boolean {
  if (a === null || b === null) return false;
  if (Math.abs(a.share - b.share) >= noise.share) return a.share > b.share;
  return !b.isBound && b.waitMs >= Math.max(noise.waitFactor * a.waitMs, a.waitMs + noise.waitMs);
}

/** Formats the longest wait with its unit. */
export function formatWait({ waitMs, isBound }: Service): string {
  return `${isBound ? '<' : ''}${inMs(waitMs)}`;
}

/** Formats the share in per cent, without the unit. Only a share of all or no writes is shown as 100 or 0. */
export function formatShare({ share }: Service): string {
  const value = 100 * share;
  if (value > 99) return String(Math.floor(10 * value) / 10);
  return String(value < 1 ? Math.ceil(10 * value) / 10 : Math.round(value));
}

/** Names both figures for a headline. */
export function describeService(service: Service): string {
  return `max client wait ${formatWait(service)}, ${formatShare(service)} % of writes acknowledged`;
}
