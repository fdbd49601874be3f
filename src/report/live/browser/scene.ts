/** Renders a cluster at one point in time as SVG: a ring of nodes, active and broken links, and messages. */
import { escapeMarkup } from '../../browser/escape.js';
import { layoutNodes, minLabelledRadius, type NodePosition } from './layout.js';
import { isReplicationEvent } from './timeline.js';
import type { NodeView, ClusterView, ClusterTimeline } from './timeline.js';

/** The point in time to draw, and the user's selection. */
export interface SceneOptions {
  readonly atMs: number;
  /** The playback speed: 1 is real time and 0 is paused. */
  readonly speed: number;
  readonly selected: string | null;
  readonly marked: ReadonlySet<string>;
}

/** The approximate width of a character in a log's labels, in px. */
const characterWidth = 6;
/** How long a message stays on screen, in ms. Most messages are in flight too briefly to be seen. */
const trailMs = 450;

/** How long discarded entries stay on screen, in ms on the timeline. */
const discardedMs = 15_000;

/** The SVG fragments of one frame, used by the page and by the animated export. */
interface Scene {
  /** The fragments for links, messages, election timers and disk writes. */
  readonly between: readonly string[];
  readonly nodes: readonly (NodePosition & {
    readonly classes: string;
    /** The description for screen readers. */
    readonly label: string;
    /** The node's SVG, centered on (0, 0). */
    readonly markup: string;
  })[];
}

export function sceneOf(
  timeline: ClusterTimeline,
  options: SceneOptions,
  width: number,
  height: number,
): Scene {
  const cluster = timeline.viewAt(options.atMs);
  const places = layoutNodes(Object.keys(cluster.nodes), width, height);
  return {
    between: betweenNodes(cluster, places, timeline, options),
    nodes: places.map((place) => {
      const view = cluster.nodes[place.id] as NodeView;
      const chosen = options.selected === place.id ? ' selected' : '';
      return {
        ...place,
        classes: `node ${roleOf(view)}${chosen}${options.marked.has(place.id) ? ' marked' : ''}`,
        label: describeNode(place.id, view, options.atMs),
        markup: nodeMarkup(place, view, options.atMs),
      };
    }),
  };
}

function roleOf({ state, role }: NodeView): string {
  return state === 'up' ? role : state;
}

/** Describes a node's state in one line, for screen readers and the control panel. */
export function describeNode(id: string, view: NodeView, atMs: number): string {
  const { term, last, committed, leader, state } = view;
  const follows = state === 'up' && view.role === 'follower' && leader !== null ? ` of ${leader}` : '';
  const log = last > committed ? `, ${last - committed} not committed` : '';
  const seconds = unfitSeconds(view, atMs);
  const count = discardedCount(view, atMs);
  const discarded = count > 0 ? `, ${count} discarded` : '';
  const unfit = seconds > 0 ? `, unfit to lead for ${seconds} s (${view.unfit?.cause})` : '';
  return `${id}, ${roleOf(view)}${follows}, term ${term}, ${last} ${last === 1 ? 'entry' : 'entries'}${log}${discarded}${unfit}`;
}

/** Returns how many entries the node has just discarded. */
function discardedCount({ discarded }: NodeView, atMs: number): number {
  if (discarded === undefined || atMs > discarded.atMs + discardedMs) return 0;
  return discarded.lastIndex - discarded.firstIndex + 1;
}

/** Returns the rest of a node's unfit period in whole seconds, or 0 if the node is fit. */
function unfitSeconds({ state, unfit }: NodeView, atMs: number): number {
  return state === 'down' ? 0 : Math.max(0, Math.ceil(((unfit?.untilMs ?? atMs) - atMs) / 1000));
}

function nodeMarkup({ id, radius }: NodePosition, view: NodeView, atMs: number): string {
  const isSmall = radius < minLabelledRadius;
  const role = escapeMarkup(
    roleOf(view) === 'follower' && view.vote ? `voted for ${view.vote}` : roleOf(view),
  );
  const term = isSmall ? '' : `<text class="term" y="14">term ${escapeMarkup(view.term)}</text>`;
  const seconds = unfitSeconds(view, atMs);
  const unfit =
    seconds > 0 ? `<text class="unfit" y="${isSmall ? -radius - 8 : -15}">unfit ${seconds} s</text>` : '';
  return `<circle class="halo" r="${radius + 9}"/><circle class="body" r="${radius}"/>
    <text class="name" y="${isSmall ? 4 : 0}">${escapeMarkup(id)}</text>${term}${unfit}${discardedMarkup(discardedCount(view, atMs), radius)}
    ${isSmall ? '' : `<text class="role" y="${-radius - 12}">${role}</text>${logMarkup(view, radius + 12)}`}`;
}

/** Draws a node's log as blocks: the snapshot, then the latest entries. Committed entries are filled. */
function logMarkup({ last, committed, snapshot }: NodeView, top: number): string {
  // A long count takes the place of blocks, so that the row never outgrows its room.
  const digits = String(last).length;
  const from = Math.max(snapshot, last - Math.min(5, 10 - digits)) + 1;
  const entries = Array.from({ length: Math.max(0, last - from + 1) }, (_, at) => from + at);
  const width = 10 * entries.length + (snapshot > 0 ? 18 : 0);
  const right = (width - 2 - characterWidth * digits) / 2;
  const blocks = entries.map(
    (index, at) =>
      `<rect class="${index <= committed ? 'committed' : 'open'}" x="${right - 10 * (entries.length - at)}" y="${top}" width="8" height="8"/>`,
  );
  const kept =
    snapshot > 0 ? `<rect class="snapshot" x="${right - width}" y="${top}" width="15" height="8"/>` : '';
  return `${kept}${blocks.join('')}<text class="index" x="${right + 2}" y="${top + 8}">${escapeMarkup(last)}</text>`;
}

/** Draws discarded entries as crossed blocks below the log, with their number. */
function discardedMarkup(count: number, radius: number): string {
  if (count === 0) return '';
  const isSmall = radius < minLabelledRadius;
  const text = isSmall ? String(count) : `${count} discarded`;
  const blocks = isSmall || count > 99 ? 1 : Math.min(3, count);
  const top = radius + (isSmall ? 8 : 25);
  const right = (10 * blocks - 2 - characterWidth * text.length) / 2;
  const crosses = Array.from(
    { length: blocks },
    (_, at) => `M${right - 10 * (at + 1)} ${top}h8v8h-8zl8 8m0-8l-8 8`,
  );
  return `<g class="discarded"><path d="${crosses.join('')}"/><text x="${right + 2}" y="${top + 8}">${text}</text></g>`;
}

function betweenNodes(
  cluster: ClusterView,
  places: readonly NodePosition[],
  timeline: ClusterTimeline,
  options: SceneOptions,
): readonly string[] {
  const { atMs, speed } = options;
  const at = new Map(places.map((place) => [place.id, place]));
  const line = (kind: string, from: string, to: string, share = 1, opacity = 1): string => {
    const a = at.get(from);
    const b = at.get(to);
    if (a === undefined || b === undefined) return '';
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    // Interpolates between the edges of the two circles, not their centers.
    const along = (ms: number): string[] => {
      const part = (a.radius + 7 + ms * (length - a.radius - b.radius - 14)) / length;
      return [(a.x + part * (b.x - a.x)).toFixed(1), (a.y + part * (b.y - a.y)).toFixed(1)];
    };
    const [x1, y1] = along(0);
    const [x2, y2] = along(share);
    const head = ['link', 'flow', 'broken', 'delayed', 'lossy'].includes(kind)
      ? ''
      : `<circle cx="${x2}" cy="${y2}" r="4"/>`;
    return `<g class="${escapeMarkup(kind)}" opacity="${opacity.toFixed(2)}"><line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}"/>${head}</g>`;
  };
  /** Draws one line for both directions of a link. */
  const linkLines = (kind: string, links: readonly string[] = []): string[] => {
    const pairs = new Set(links.map((link) => link.split('>').toSorted().join('>')));
    return [...pairs].map((pair) => line(kind, ...(pair.split('>') as [string, string])));
  };
  const follows = Object.entries(cluster.nodes).filter(
    ([id, { state, leader }]) =>
      state === 'up' &&
      cluster.nodes[leader ?? id]?.state === 'up' &&
      leader !== id &&
      !cluster.broken.includes(`${leader}>${id}`),
  );
  const trail = trailMs * (speed || 0.01);
  // At full speed there are too many messages to see. An animated flow replaces them, and the status line
  // shows their rate.
  const isFast = speed >= 1;
  /** Draws a message that is in flight, or fading out just after it arrived. */
  const messageLine = (kind: string, from: string, to: string, sentMs: number, arrivedMs: number): string => {
    if (atMs < sentMs || atMs > arrivedMs + trail) return '';
    const share = arrivedMs > atMs ? (atMs - sentMs) / (arrivedMs - sentMs) : 1;
    return line(kind, from, to, share, 1 - Math.max(0, atMs - arrivedMs) / trail);
  };
  // A message or a write is recorded when it ends, so those that are under way belong to later events.
  const near = timeline.between(atMs - trail, atMs + timeline.longestFlightMs);
  return [
    ...linkLines('delayed', cluster.impaired?.delayed),
    ...linkLines('lossy', cluster.impaired?.lossy),
    ...follows.map(([id, { leader }]) => line('link', leader ?? '', id)),
    ...linkLines('broken', cluster.broken),
    ...follows.flatMap(([id, { leader }]) => {
      const heard = timeline.heartbeatTimes(id, atMs - (isFast ? 100 : trail), atMs);
      if (isFast) return heard.length === 0 ? [] : [line('flow', leader ?? '', id)];
      return heard.map((heardMs) => messageLine('heartbeat', leader ?? '', id, heardMs, heardMs));
    }),
    ...near.map((event) => {
      const { message, node = '' } = event;
      if (message === undefined || (isFast && isReplicationEvent(event))) return '';
      return messageLine(message.kind, message.from, node, message.sentMs, message.arrivedMs);
    }),
    ...places.flatMap((place) => timerMarkup(place, cluster.nodes[place.id] as NodeView, timeline, options)),
    ...(isFast ? [] : near).map(({ node = '', wroteMs, atMs: endMs }) => {
      const place = at.get(node);
      if (place === undefined || wroteMs === undefined || atMs < endMs - wroteMs) return '';
      return writeMarkup(place, Math.min(1, 1 - (endMs - atMs) / (wroteMs || 1)));
    }),
  ];
}

/**
 * Draws a follower's election timer as a dashed ring, which stays until the node campaigns. A solid arc on it refills
 * on each heartbeat, and drains over the minimum timeout. The page cannot know how much longer the timer runs: that
 * depends on a random draw, the node's rank, its stalls and the phase of a repeating timer.
 */
function timerMarkup(
  { id, x, y, radius }: NodePosition,
  view: NodeView,
  timeline: ClusterTimeline,
  { atMs, speed }: SceneOptions,
): string[] {
  if (view.state !== 'up' || view.role !== 'follower' || view.isVoter === false) return [];
  const circle = `cx="${x}" cy="${y}" r="${radius + 5}"`;
  const ring = `<circle class="timer" ${circle}/>`;
  const lastMs = timeline.heartbeatTimes(id, atMs - view.timeoutMs, atMs).at(-1);
  if (lastMs === undefined || view.leader === null) return [ring];
  const left = 1 - (atMs - lastMs) / view.timeoutMs;
  // At full speed, keep the arc full until half of the timeout has passed. Otherwise it would flicker with
  // each heartbeat.
  const shownShare = speed >= 1 && left > 0.5 ? 1 : left;
  return [
    ring,
    `<circle class="lease" ${circle} pathLength="100" stroke-dasharray="${(100 * shownShare).toFixed(1)} 100" transform="rotate(-90 ${x} ${y})"/>`,
  ];
}

/** Draws a disk write as a progress bar. */
function writeMarkup(place: NodePosition, share: number): string {
  const x = place.x + place.radius * 0.75;
  const y = place.y - place.radius * 0.75;
  return `<g class="disk" transform="translate(${x.toFixed(1)} ${y.toFixed(1)})"><rect width="22" height="8"/><rect class="done" width="${(22 * share).toFixed(1)}" height="8"/></g>`;
}

/**
 * Returns the rate at which followers acknowledged heartbeats in the two seconds before `atMs`. It is null until the
 * leader has been polled twice, and in a stored recording without these counts.
 */
export function heartbeatsPerSecond(timeline: ClusterTimeline, atMs: number): number | null {
  const { leader } = timeline.viewAt(atMs);
  if (leader === null) return 0;
  const polls = timeline
    .between(atMs - 2000, atMs)
    .filter(({ node, heartbeats }) => node === leader && heartbeats !== undefined);
  const spanMs = (polls.at(-1)?.atMs ?? 0) - (polls[0]?.atMs ?? 0);
  // The count falls with a new term, and when a peer is removed.
  const added = polls
    .slice(1)
    .reduce((sum, { heartbeats = 0 }, at) => sum + Math.max(0, heartbeats - (polls[at]?.heartbeats ?? 0)), 0);
  return spanMs === 0 ? null : Math.round((1000 * added) / spanMs);
}
