/** Draws the time bar: which node was leader when, the user's actions, and client writes. */
import { escapeMarkup } from '../../browser/escape.js';
import { inSeconds } from './outage.js';
import type { ClusterTimeline } from './timeline.js';

/** A gap between acknowledged writes of at least this many ms is drawn as an outage. */
const minOutageMs = 100;
/** The approximate width of a character in the labels, in px. */
const labelCharacterWidth = 7;

/** Converts a time to its position on the bar, in px. */
type Scale = (ms: number) => number;

/**
 * Returns the bar's SVG content, `width` pixels wide and 66 pixels high.
 *
 * @param presentMs Nothing is drawn after this time.
 */
export function drawTimeBar(
  timeline: ClusterTimeline,
  fromMs: number,
  untilMs: number,
  width: number,
  presentMs: number = untilMs,
): string {
  const endMs = Math.min(untilMs, presentMs);
  const x: Scale = (ms) =>
    (Math.max(0, Math.min(ms, endMs) - fromMs) / Math.max(1, untilMs - fromMs)) * width;
  const calls = timeline.between(fromMs, endMs).filter(({ script }) => script !== undefined);
  return [
    ...leadersMarkup(timeline, fromMs, endMs, x),
    ...writesMarkup(timeline, fromMs, endMs, x),
    ...calls.map(({ atMs }) => `<path class="done" d="M${x(atMs).toFixed(1)} 12l-5-9h10z"/>`),
  ].join('');
}

/** Draws a band for each leader, and on top of those one for each time in which no leader reached a quorum. */
function leadersMarkup(timeline: ClusterTimeline, fromMs: number, endMs: number, x: Scale): string[] {
  const spans: { readonly leader: string | null; readonly sinceMs: number }[] = [];
  for (const { atMs } of [{ atMs: fromMs }, ...timeline.between(fromMs, endMs)]) {
    const view = timeline.viewAt(atMs);
    // Before the first status, the leader is unknown rather than missing.
    if (view.leader === null && view.outageSinceMs === undefined) continue;
    const leader = view.outageSinceMs === undefined ? view.leader : null;
    if (leader !== spans.at(-1)?.leader) spans.push({ leader, sinceMs: atMs });
  }
  const [led, leaderless]: [string[], string[]] = [[], []];
  for (const [at, { leader, sinceMs }] of spans.entries()) {
    const left = x(sinceMs);
    // Leaderless periods are short but matter most, so draw them at least 3 pixels wide.
    const size = Math.max(leader === null ? 3 : 0, x(spans[at + 1]?.sinceMs ?? endMs) - left);
    const label = escapeMarkup(fittingLabel(size, leader ?? 'no leader'));
    const band = `<rect x="${left.toFixed(1)}" y="14" width="${size.toFixed(1)}" height="24"/><text x="${(left + 6).toFixed(1)}" y="31">${label}</text>`;
    if (leader === null) leaderless.push(`<g class="nobody">${band}</g>`);
    else led.push(`<g class="led">${band}</g>`);
  }
  return [...led, ...leaderless];
}

/** Draws a tick for each acknowledged write, and a line across each outage, including one that still lasts. */
function writesMarkup(timeline: ClusterTimeline, fromMs: number, endMs: number, x: Scale): string[] {
  const strokes = new Set(timeline.acknowledgedWrites(fromMs, endMs).map((ms) => Math.round(x(ms))));
  const markup = [`<path class="writes" d="${[...strokes].map((at) => `M${at} 44v8`).join('')}"/>`];
  const reports = timeline.between(fromMs, endMs + 1000).filter(({ answeredMs }) => answeredMs !== undefined);
  // Nothing is known about the writes after the latest report.
  const knownMs = Math.min(endMs, reports.at(-1)?.atMs ?? -Infinity);
  let sinceMs = timeline.viewAt(fromMs).answeredMs ?? Infinity;
  for (const ms of [...reports.flatMap(({ answeredMs = [] }) => answeredMs), knownMs]) {
    const [left, right, lengthMs] = [x(sinceMs), x(ms), ms - sinceMs];
    sinceMs = ms;
    if (lengthMs < minOutageMs || left === right) continue;
    const length = lengthMs < 1000 ? `${Math.round(lengthMs)} ms` : inSeconds(lengthMs);
    const label = fittingLabel(right - left, `writes unavailable for ${length}`, length);
    markup.push(
      `<path class="outage" d="M${left.toFixed(1)} 48H${right.toFixed(1)}"/><text x="${(left + 4).toFixed(1)}" y="64">${label}</text>`,
    );
  }
  return markup;
}

/** Returns the first label that fits into this many pixels, or an empty one. */
function fittingLabel(size: number, ...labels: readonly string[]): string {
  return labels.find((label) => labelCharacterWidth * (label.length + 1) < size) ?? '';
}
