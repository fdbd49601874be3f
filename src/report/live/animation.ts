/** Renders an election as an animated SVG, for places that cannot run scripts, such as a README. */
import { escapeMarkup } from '../browser/escape.js';
import { sceneOf } from './browser/scene.js';
import type { ClusterTimeline } from './browser/timeline.js';
import { paletteCss, patternDefs } from '../draw/palette.js';
import { sceneStyle } from './page.js';

const [width, height, captionHeight] = [640, 400, 46];
const [frames, frameMs] = [120, 100];
/** Cluster time shown before the leader fails and after the new leader's first commit, in ms. */
const marginMs = 8;

/** Returns the SVG of the timeline's last election, or null if the timeline has no election. */
export function animateElection(timeline: ClusterTimeline): string | null {
  const election = lastElection(timeline);
  if (election === null) return null;
  const { lostMs, readyMs, text } = election;
  const [fromMs, untilMs] = [lostMs - marginMs, readyMs + marginMs];
  const firstCampaign = timeline.events.find(
    ({ atMs, change }) => atMs > lostMs && change?.role === 'candidate',
  );
  // Failure detection is long and the vote is short, so each phase gets half of the frames.
  const voteStartMs = Math.min(untilMs, (firstCampaign?.atMs ?? readyMs) - 1);
  const parts = new Map<string, number[]>();
  for (let frame = 0; frame < frames; frame += 1) {
    const half = frames / 2;
    const [sinceMs, lengthMs] =
      frame < half ? [fromMs, voteStartMs - fromMs] : [voteStartMs, untilMs - voteStartMs];
    const atMs = sinceMs + ((frame % half) / half) * lengthMs;
    const options = { atMs, speed: lengthMs / (half * frameMs), selected: null, marked: new Set<string>() };
    const { between, nodes } = sceneOf(timeline, options, width, height);
    const past = timeline.events.slice(timeline.indexAfter(fromMs), timeline.indexAfter(atMs));
    const caption = past.findLast((event) => event.text !== undefined)?.text ?? '';
    const time = `${Math.max(0, atMs - lostMs).toFixed(frame < half ? 0 : 1)} ms`;
    const drawn = [
      ...between,
      ...nodes.map(
        ({ x, y, classes, markup }) =>
          `<g class="${escapeMarkup(classes)}" transform="translate(${x} ${y})">${markup}</g>`,
      ),
      `<text x="20" y="${height + 24}" class="time">${time}</text>`,
      `<text x="110" y="${height + 24}">${escapeMarkup(caption)}</text>`,
    ];
    for (const part of drawn) parts.set(part, [...(parts.get(part) ?? []), frame]);
  }
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height + captionHeight}" role="img" aria-labelledby="title" font-family="system-ui, sans-serif" font-size="15">
<title id="title">${escapeMarkup(text)}</title>
<style>${paletteCss}${sceneStyle}
text { fill: var(--ink); } .time { font-weight: 700; font-variant-numeric: tabular-nums; }</style>
<defs>${patternDefs}</defs>
<rect width="${width}" height="${height + captionHeight}" rx="12" style="fill:var(--panel)"/>
${[...parts].map(([part, at]) => shownAt(part, at)).join('\n')}
</svg>
`;
}

/** `up` does not analyze its first election, which has no failed leader. That one shows only as a change of role. */
function lastElection({
  events,
  firstMs,
}: ClusterTimeline): { lostMs: number; readyMs: number; text: string } | null {
  const { election, text = '' } = events.findLast((event) => event.election !== undefined) ?? {};
  if (election !== undefined) return { ...election, text };
  const won = events.find(({ change }) => change?.role === 'leader');
  // `record()` may begin long after the election. `up` begins with its cluster, and notes that as a line of script.
  const hasStart = events.some(({ script }) => script !== undefined);
  if (won === undefined || (won.atMs <= firstMs && !hasStart)) return null;
  return { lostMs: firstMs, readyMs: won.atMs, text: `Election of ${won.node}` };
}

/** Wraps an SVG fragment in a looping animation that makes it visible only in the frames listed in `at`. */
function shownAt(part: string, at: readonly number[]): string {
  if (part === '' || at.length === frames) return part;
  const changes = Array.from({ length: frames }, (_, frame) => frame).filter(
    (frame) => frame === 0 || at.includes(frame) !== at.includes(frame - 1),
  );
  const values = changes.map((frame) => (at.includes(frame) ? 'visible' : 'hidden'));
  const times = changes.map((frame) => Number((frame / frames).toFixed(4)));
  return `<g visibility="hidden">${part.replaceAll(/\s+/gu, ' ')}<animate attributeName="visibility" values="${values.join(';')}" keyTimes="${times.join(';')}" calcMode="discrete" dur="${(frames * frameMs) / 1000}s" repeatCount="indefinite"/></g>`;
}
