/** Moves through the timeline, and shows the position in the time bar and the status line. */
import { setMarkup } from '../../browser/elements.js';
import { planReplay, type Segment } from './clock.js';
import { headline } from './headline-view.js';
import { allowedMethods, clock, clusterSpeed, find, isRecording, server, timeline } from './page-state.js';
import { heartbeatsPerSecond } from './scene.js';
import { scrollToNewest } from './scrolling.js';
import { drawTimeBar } from './time-bar.js';

/** The time span of the time bar in live mode, in ms. */
const barMs = 30_000;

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
let plan: readonly Segment[] = [];

/** Connects the position slider and the speed menu. */
export function attachPlayback(): void {
  range.addEventListener('input', () => clock.pause(Number(range.value)));
  // When the slider is released at either end, move the bar's range so that the user can keep scrubbing.
  range.addEventListener('change', () => {
    if (clock.atMs <= bar.fromMs || clock.atMs >= bar.untilMs) bar = barAround(clock.atMs);
  });
  speeds.addEventListener('change', play);
  const rate = String(clusterSpeed);
  if (![...speeds.options].some(({ value }) => value === rate)) speeds.prepend(new Option(`${rate}×`, rate));
  speeds.value = rate;
}

/** Returns what a playback button and its shortcut do, or undefined if the page does not offer that now. */
export function playbackCommand(key: string): (() => void) | undefined {
  if (key === ' ') return clock.mode === 'paused' ? play : () => clock.pause();
  if (key === 'ArrowLeft') return () => step(-1);
  if (key === 'ArrowRight') return () => step(1);
  if (key === 'n' && clock.mode !== 'live' && !isRecording && !server.isGone) return goToPresent;
  const hasElection = (headline.watched?.election?.lostMs ?? -Infinity) >= timeline.firstMs;
  if (key === 'w' && (isRecording || hasElection)) return replaySlowly;
  return undefined;
}

/** Advances the playback position by `passedMs` of real time. A replay that catches up returns to live. */
export function advancePlayback(nowMs: number, passedMs: number): void {
  const wasLive = clock.mode === 'live';
  clock.tick(nowMs, passedMs);
  if (!wasLive && clock.mode === 'live') goToPresent();
}

/** Follows the cluster again. Every way back to live leads through here. */
export function goToPresent(): void {
  clock.goLive(performance.now());
  speeds.value = String(clusterSpeed);
  headline.watched = headline.newest;
  scrollToNewest();
}

/** Plays on at the selected speed. At its end, a recording starts over. */
function play(): void {
  const fromMs = isRecording && clock.atMs >= timeline.lastMs ? timeline.firstMs : clock.atMs;
  const isAutomatic = speeds.value === 'automatic';
  const isPlanned = plan.some((segment) => segment.fromMs <= fromMs && fromMs < segment.untilMs);
  // Outside the replayed election, the automatic speed fits the rest of a recording, up to real time.
  const fitted = isRecording ? Math.min(1, planReplay(timeline, fromMs, timeline.lastMs)[0].speed) : 1;
  const speed = isAutomatic ? fitted : Number(speeds.value);
  clock.play(fromMs, isAutomatic && isPlanned ? plan : [{ fromMs, untilMs: Infinity, speed }]);
}

/** Replays the election of the headline or, if there is none, the whole timeline. */
export function replaySlowly(): void {
  const { lostMs = timeline.firstMs, readyMs = timeline.lastMs } = headline.watched?.election ?? {};
  const [detection, campaign] = planReplay(timeline, lostMs, readyMs);
  plan = [detection, campaign];
  bar = { fromMs: detection.fromMs, untilMs: campaign.untilMs };
  speeds.value = 'automatic';
  clock.play(bar.fromMs, plan);
}

/** Pauses at the next or the previous visible event. */
function step(by: 1 | -1): void {
  const steps = timeline.events.filter(
    ({ atMs, text, message, wroteMs }) =>
      by * (atMs - clock.atMs) > 0 && (text ?? message ?? wroteMs) !== undefined,
  );
  clock.pause(steps.at(by === 1 ? 0 : -1)?.atMs);
}

/** Returns the time bar's range around a position. For a recording this is the whole run. */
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
  const shown = [
    bar.fromMs,
    Math.min(endMs, bar.untilMs),
    bar.untilMs,
    bands.clientWidth,
    timeline.events.length,
  ].join();
  if (shown === drawnBar) return;
  drawnBar = shown;
  setMarkup(bands, drawTimeBar(timeline, bar.fromMs, bar.untilMs, bands.clientWidth, endMs));
}

/** Returns the speed of the playback relative to real time, which is 0 while it stands still. */
export function shownSpeed(): number {
  if (clock.mode === 'live') return server.isGone ? 0 : clusterSpeed;
  return clock.mode === 'paused' ? 0 : clock.speed;
}

/** Shows the current rates or, in slow motion, the latest event. */
export function showStatusLine(): void {
  const speed = shownSpeed();
  const { message, node, text } = timeline.events[timeline.indexAfter(clock.atMs) - 1] ?? {};
  const isStep = message !== undefined && text === undefined && clock.mode === 'paused';
  const label = isStep
    ? `${node} ${messageLabels[message.kind]} ${message.from}`
    : timeline.captionAt(clock.atMs);
  const beats = heartbeatsPerSecond(timeline, clock.atMs);
  const acknowledged = timeline.acknowledgedWrites(clock.atMs - 1000, clock.atMs).length;
  const rates = [
    beats !== null && `${beats} heartbeats/s`,
    allowedMethods.size > 0 && `${acknowledged} client writes/s`,
  ];
  const pace = speed < 1 ? `1/${Number((1 / speed).toPrecision(2))}` : `${speed.toFixed(1)}×`;
  find('now').textContent =
    speed >= 1 && (clock.mode === 'live' || speeds.value !== 'automatic')
      ? rates.filter(Boolean).join(', ')
      : `${(clock.atMs / 1000).toFixed(4)} s${speed === 0 ? '' : `, at ${pace} speed`}  ${label}`;
  find('play').textContent = clock.mode === 'paused' ? 'Play' : 'Pause';
}
