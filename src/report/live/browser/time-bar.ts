/** Draws the time bar: which node was leader when, the user's actions, and client writes. */
import { escapeMarkup } from '../../browser/escape.js';
import type { ClusterTimeline } from './timeline.js';

/** A gap between acknowledged writes of at least this many ms is drawn as an outage. */
const minOutageMs = 100;

/** Returns the bar's SVG content, `width` pixels wide and 66 pixels high. */
export function drawTimeBar(
  timeline: ClusterTimeline,
  fromMs: number,
  untilMs: number,
  width: number,
): string {
  const x = (ms: number): number =>
    Math.max(0, Math.min(width, ((ms - fromMs) / Math.max(1, untilMs - fromMs)) * width));
  const seen = timeline.between(fromMs, untilMs);
  const first = timeline.viewAt(fromMs);
  // Before the first status, the leader is unknown rather than missing.
  const spans = Object.keys(first.nodes).length === 0 ? [] : [{ leader: first.leader, sinceMs: fromMs }];
  for (const { atMs, change } of seen) {
    if (change === undefined) continue;
    const leader = timeline.viewAt(atMs).leader;
    if (leader !== spans.at(-1)?.leader) spans.push({ leader, sinceMs: atMs });
  }
  const bands = spans.map(({ leader, sinceMs }, at) => {
    const left = x(sinceMs);
    const right = x(spans[at + 1]?.sinceMs ?? untilMs);
    // Leaderless periods are short but matter most, so draw them at least 3 pixels wide.
    const size = leader === null ? Math.max(3, right - left) : right - left;
    const label = leader ?? 'no leader';
    const name = size > 8 * label.length + 8 ? escapeMarkup(label) : '';
    return `<g class="${leader === null ? 'nobody' : 'led'}"><rect x="${left.toFixed(1)}" y="14" width="${size.toFixed(1)}" height="24"/><text x="${(left + 6).toFixed(1)}" y="31">${name}</text></g>`;
  });
  const calls = seen.filter(({ script }) => script !== undefined);
  return [
    // Draw leaderless periods last, so that they are on top.
    ...bands.toSorted((a, b) => Number(a.includes('"nobody')) - Number(b.includes('"nobody'))),
    ...writesMarkup(timeline.acknowledgedWrites(fromMs, untilMs), x),
    ...calls.map(({ atMs }) => `<path class="done" d="M${x(atMs).toFixed(1)} 12l-5-9h10z"/>`),
  ].join('');
}

/** Draws a tick for each acknowledged write, and a line across each outage. */
function writesMarkup(acknowledged: readonly number[], x: (ms: number) => number): string[] {
  const strokes = new Set(acknowledged.map((ms) => Math.round(x(ms))));
  const path = [...strokes].map((at) => `M${at} 44v8`).join('');
  const outages = acknowledged.slice(1).flatMap((ms, at) => {
    const sinceMs = acknowledged[at] ?? ms;
    if (ms - sinceMs < minOutageMs) return [];
    const left = x(sinceMs);
    const right = x(ms);
    const label = right - left > 190 ? `writes unavailable for ${Math.round(ms - sinceMs)} ms` : '';
    return `<path class="outage" d="M${left.toFixed(1)} 48H${right.toFixed(1)}"/><text x="${(left + 4).toFixed(1)}" y="64">${label}</text>`;
  });
  return [`<path class="writes" d="${path}"/>`, ...outages];
}
