/** Renders an election as an animated SVG, for places that cannot run scripts, such as a README. */
import { escapeMarkup } from '../browser/escape.js';
import { planReplay } from './browser/clock.js';
import { sceneOf } from './browser/scene.js';
import type { ClusterTimeline } from './browser/timeline.js';
import { svgFile } from '../render/svg-file.js';
import { wrap } from '../render/wrap.js';
import { sceneStyle } from './page.js';

const width = 640;
const height = 400;
const captionHeight = 64;
const frameMs = 100;

/** Returns the SVG of the timeline's last election, or null if the timeline has no election. */
export function animateElection(timeline: ClusterTimeline): string | null {
  const election = lastElection(timeline);
  if (election === null) return null;
  const { lostMs, readyMs, text } = election;
  const frames = planReplay(timeline, lostMs, readyMs).flatMap(({ fromMs, untilMs, speed }) => {
    const length = Math.ceil((untilMs - fromMs) / speed / frameMs);
    return Array.from({ length }, (_, frame) => ({ atMs: fromMs + frame * frameMs * speed, speed }));
  });
  const parts = new Map<string, number[]>();
  for (const [frame, { atMs, speed }] of frames.entries()) {
    const options = { atMs, speed, selected: null, marked: new Set<string>() };
    const { between, nodes } = sceneOf(timeline, options, width, height);
    const [caption = '', more] = wrap(timeline.captionAt(atMs), 64);
    const time = `${Math.max(0, atMs - lostMs).toFixed(speed * frameMs < 1 ? 1 : 0)} ms`;
    const drawn = [
      ...between,
      ...nodes.map(
        ({ x, y, classes, markup }) =>
          `<g class="${escapeMarkup(classes)}" transform="translate(${x} ${y})">${markup}</g>`,
      ),
      `<text x="20" y="${height + 24}" class="time">${time}</text>`,
      `<text x="110" y="${height + 24}">${escapeMarkup(caption)}${more === undefined ? '' : ' …'}</text>`,
    ];
    for (const part of new Set(drawn)) parts.getOrInsert(part, []).push(frame);
  }
  return svgFile({
    title: text,
    viewBox: [0, 0, width, height + captionHeight],
    fontSize: 15,
    css: `${sceneStyle}
.time { font-weight: 700; font-variant-numeric: tabular-nums; } .origin { fill: var(--muted); font-size: 12px; }`,
    content: [
      `<rect width="${width}" height="${height + captionHeight}" rx="12" style="fill:var(--panel)"/>`,
      `<text x="110" y="${height + 46}" class="origin">${escapeMarkup(timeline.viewAt(readyMs).origin ?? '')}</text>`,
      ...[...parts].map(([part, at]) => shownAt(part, at, frames.length)),
    ].join('\n'),
  });
}

/** `up` does not analyze its first election, which has no failed leader. That one shows only as a change of role. */
function lastElection(timeline: ClusterTimeline): { lostMs: number; readyMs: number; text: string } | null {
  const { events, firstMs } = timeline;
  const { election, text = '' } = events.findLast((event) => event.election !== undefined) ?? {};
  if (election !== undefined) return { ...election, text };
  const won = events.find(({ change }) => change?.role === 'leader');
  // `record()` may begin long after the election. A script or an early vote shows that it began with its cluster.
  const hasStart =
    events.some(({ script, wholeScript }) => (script ?? wholeScript) !== undefined) ||
    events.some(({ atMs, message }) => atMs <= firstMs && message?.kind === 'granted');
  // A campaign without a winner, such as a split vote, lasts until the end of the recording.
  if (won === undefined && events.some(({ change }) => change?.role === 'candidate'))
    return { lostMs: firstMs, readyMs: timeline.lastMs, text: 'Election without a winner' };
  if (won === undefined || (won.atMs <= firstMs && !hasStart)) return null;
  return { lostMs: firstMs, readyMs: won.atMs, text: `Election of ${won.node}` };
}

/**
 * Wraps an SVG fragment in a looping animation that makes it visible only in the frames listed in `at`. A renderer
 * that does not animate shows the last frame.
 */
function shownAt(part: string, at: readonly number[], frames: number): string {
  if (part === '' || at.length === frames) return part;
  const changes = [...Array(frames).keys()].filter((n) => n === 0 || at.includes(n) !== at.includes(n - 1));
  const values = changes.map((frame) => (at.includes(frame) ? 'visible' : 'hidden'));
  const times = changes.map((frame) => Number((frame / frames).toFixed(4)));
  return `<g visibility="${values.at(-1)}">${part.replaceAll(/\s+/gu, ' ')}<animate attributeName="visibility" values="${values.join(';')}" keyTimes="${times.join(';')}" calcMode="discrete" dur="${(frames * frameMs) / 1000}s" repeatCount="indefinite"/></g>`;
}
