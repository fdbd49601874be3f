/** Moves through the timeline, and shows the position in the headline, the time bar and the status line. */
import { setMarkup } from '../../browser/elements.js';
import { headlineOf } from './headline.js';
import { allowedMethods, clock, clusterSpeed, find, isRecording, timeline } from './page-state.js';
import { heartbeatsPerSecond } from './scene.js';
import { drawTimeBar } from './time-bar.js';
import type { TimelineEvent } from './timeline.js';

/** The time span of the time bar in live mode, and the margin around a replayed election, in ms. */
const [barMs, marginMs] = [30_000, 25];
/** The playback speed for replaying an election. */
const slowMotionSpeed = 0.01;

const messageLabels = {
  request: 'receives a vote request from',
  granted: 'receives a vote from',
  refused: 'is denied a vote by',
  entries: 'receives a heartbeat or entries from',
  answer: 'receives a reply from',
} as const;

const bands = find<SVGSVGElement>('bands');
const range = find<HTMLInputElement>('moment');
const speeds = find<HTMLSelectElement>('speed');
let bar = { fromMs: 0, untilMs: barMs };
let drawnBar = '';

/** The latest election, the one that the headline describes, and a recording's first failure, which overrides it. */
export const headline: { newest?: TimelineEvent; watched?: TimelineEvent | undefined; failure?: string } = {};

/** Connects the position slider and the speed menu. */
export function attachPlayback(): void {
  range.addEventListener('input', () => clock.pause(Number(range.value)));
  // When the slider is released at either end, move the bar's range so that the user can keep scrubbing.
  range.addEventListener('change', () => {
    if (clock.atMs <= bar.fromMs || clock.atMs >= bar.untilMs) bar = barAround(clock.atMs);
  });
  speeds.addEventListener('change', () => play(clock.atMs));
  const rate = String(clusterSpeed);
  if (![...speeds.options].some(({ value }) => value === rate)) speeds.prepend(new Option(`${rate}×`, rate));
  speeds.value = rate;
}

/** Puts an election into the headline. */
export function showElection(event: TimelineEvent | undefined): void {
  headline.watched = event;
  if (event?.text !== undefined) find('answer').textContent = headline.failure ?? headlineOf(event.text);
  find('steps').hidden = event === undefined;
}

/** Follows the cluster again. */
export function goToPresent(): void {
  clock.mode = 'live';
  speeds.value = String(clusterSpeed);
  showElection(headline.newest);
}

/** Replays from a position, by default at the selected speed. */
export function play(fromMs: number, speed: number = Number(speeds.value), untilMs?: number): void {
  speeds.value = String(speed);
  clock.play(fromMs, speed, untilMs);
}

/** Replays the election of the headline in slow motion. */
export function replaySlowly(): void {
  const election = headline.watched?.election;
  if (election === undefined) return;
  bar = { fromMs: election.lostMs - marginMs, untilMs: election.readyMs + marginMs };
  play(bar.fromMs, slowMotionSpeed, bar.untilMs);
}

/** Pauses at the next or the previous visible event. */
export function step(by: 1 | -1): void {
  const { events } = timeline;
  let at = timeline.indexAfter(clock.atMs) - (by === 1 ? 0 : 1);
  while (events[at] !== undefined && !isStep(events[at] as TimelineEvent)) at += by;
  clock.pause(events[at]?.atMs);
}

function isStep(event: TimelineEvent): boolean {
  return event.atMs !== clock.atMs && (event.text ?? event.message ?? event.wroteMs) !== undefined;
}

/**
 * Returns the time bar's range around a position. For a recording this is the whole run; only a slow-motion
 * replay zooms in.
 */
const barAround = (atMs: number): typeof bar =>
  isRecording
    ? { fromMs: timeline.firstMs, untilMs: timeline.lastMs }
    : { fromMs: Math.max(timeline.firstMs, atMs - barMs / 2), untilMs: atMs + barMs / 2 };

/** Draws the time bar and its slider. */
export function showTime(nowMs: number): void {
  const endMs = clock.endMs(nowMs);
  if (clock.mode === 'live' && !isRecording)
    bar = { fromMs: Math.max(timeline.firstMs, endMs - barMs * clusterSpeed), untilMs: endMs };
  else if (clock.mode === 'live' || clock.atMs < bar.fromMs || clock.atMs > bar.untilMs)
    bar = barAround(clock.atMs);
  [range.min, range.max] = [String(bar.fromMs), String(bar.untilMs)];
  range.value = String(clock.atMs);
  range.setAttribute('aria-valuetext', `${(clock.atMs / 1000).toFixed(3)} seconds`);
  const shown = [bar.fromMs, bar.untilMs, bands.clientWidth, timeline.events.length].join();
  if (shown === drawnBar) return;
  drawnBar = shown;
  setMarkup(bands, drawTimeBar(timeline, bar.fromMs, bar.untilMs, bands.clientWidth));
}

/** Shows the current rates or, in slow motion, the latest event. */
export function showStatusLine(): void {
  const speed = clock.mode === 'live' ? clusterSpeed : clock.speed;
  const { message, node, text: line } = timeline.events[timeline.indexAfter(clock.atMs) - 1] ?? {};
  const sinceMs = Math.max(bar.fromMs, clock.atMs - barMs);
  const recent = timeline.events.slice(timeline.indexAfter(sinceMs), timeline.indexAfter(clock.atMs));
  const heard =
    message && clock.mode === 'paused' ? `${node} ${messageLabels[message.kind]} ${message.from}` : null;
  const label = line ?? heard ?? recent.findLast(({ text }) => text !== undefined)?.text ?? '';
  const beats = heartbeatsPerSecond(timeline, clock.atMs);
  const acknowledged = timeline.acknowledgedWrites(clock.atMs - 1000, clock.atMs).length;
  const rates = [
    beats !== null && `${beats} heartbeats/s`,
    allowedMethods.size > 0 && `${acknowledged} client writes/s`,
  ];
  find('now').textContent =
    clock.mode !== 'paused' && speed >= 1
      ? rates.filter(Boolean).join(', ')
      : `${(clock.atMs / 1000).toFixed(4)} s${clock.mode === 'paused' ? '' : `, at 1/${Math.round(1 / speed)} speed`}  ${label}`;
  find('play').textContent = clock.mode === 'paused' ? 'Play' : 'Pause';
  find('slowly').hidden = (headline.watched?.election?.lostMs ?? -1) < timeline.firstMs;
  find('present').hidden = clock.mode === 'live' || isRecording;
}
