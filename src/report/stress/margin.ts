/** Finds the heartbeat gap that came closest to costing a leader, and words it. */
import { isNearMiss, worstReplayedGapShare } from '../../lab/result/margin.js';
import { toleratedShare } from '../../lab/result/tolerance.js';
import type { Contended } from './cases.js';

/** A heartbeat gap that left no margin. */
interface CloseCall {
  readonly judged: Contended;
  /** A clause that describes the gap. */
  readonly text: string;
  /** Whether the gap was long enough to cost the leader. */
  readonly isBeyondLimit: boolean;
}

/**
 * Finds the case whose longest heartbeat gap came closest to its election timeout, or to an earlier quorum check. Under a
 * file of pauses, that is the gap at the file's worst moment, unless a measured one was longer.
 * @returns Null if no gap was a near miss.
 */
export function closestCall(cases: readonly Contended[]): CloseCall | null {
  const calls = cases.map((judged) => {
    const { cell } = judged.of;
    const share = Math.max(judged.gapShare ?? 0, worstReplayedGapShare(cell));
    return { judged, share, limit: toleratedShare(cell.cluster) };
  });
  const [closest] = calls.toSorted((a, b) => b.share / b.limit - a.share / a.limit);
  if (closest === undefined || !isNearMiss(closest.share, closest.judged.of.cell.cluster)) return null;
  const { judged, share, limit } = closest;
  const verb = share === judged.gapShare ? 'reached' : 'can reach';
  const check = limit < 1 ? `, and a leader can step down at ${Math.round(100 * limit)} %` : '';
  const text = `a heartbeat gap ${verb} ${Math.round(100 * share)} % of the timeout${check}`;
  return { judged, text, isBeyondLimit: share >= limit };
}

/** Qualifies the claim that these cases had no false election. Returns no sentence if all kept their margin. */
export function describeMargin(quiet: readonly Contended[]): string[] {
  const call = closestCall(quiet);
  if (call === null) return [];
  const { name } = call.judged;
  const place = quiet.length > 1 && name.length <= maxNameLength ? ` under ${name}` : '';
  return call.isBeyondLimit
    ? [`There was no margin${place}: ${call.text}, although no election followed.`]
    : [`The margin was small${place}: ${call.text}.`];
}

/** The table shows the gap of a case with a longer name. */
const maxNameLength = 40;
