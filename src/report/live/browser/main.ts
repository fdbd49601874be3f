/** The live page's entry point. Events come from the server or, in a recording, from the page itself. */
import { attachCopy, showRecordedScript } from './action-view.js';
import { followServer } from './connection.js';
import { attachControls, call, currentControls, marked, showControls } from './controls.js';
import { drawScene } from './draw-scene.js';
import { addEvents, attachEventLog } from './event-log.js';
import { showHeadline } from './headline-view.js';
import { allowedMethods, clock, clusterSpeed, find, isRecording, recorded, timeline } from './page-state.js';
import {
  advancePlayback,
  attachPlayback,
  replaySlowly,
  shownSpeed,
  showStatusLine,
  showTime,
} from './playback.js';
import type { NodePosition } from './layout.js';
import { attachScrolling, showLogPosition } from './scrolling.js';
import { attachSliders } from './sliders.js';

const scene = find<SVGSVGElement>('scene');
const prefersReducedMotion = matchMedia('(prefers-reduced-motion: reduce)').matches;
let places: readonly NodePosition[] = [];
let drawnMs = 0;
let drawn = '';
let lastMs = performance.now();

attachEventLog();
attachPlayback();
attachScrolling();
attachControls(scene, () => places);
attachSliders(allowedMethods, call);
attachCopy();
if (isRecording) loadRecording();
else followServer(addLiveEvents);
requestAnimationFrame(frame);
document.documentElement.dataset['ready'] = 'yes';

function loadRecording(): void {
  for (const line of recorded.split(/\s*\n\s*/u)) addEvents(line);
  showRecordedScript(timeline.events);
  clock.sync(timeline.lastMs, performance.now(), 0);
  replaySlowly();
  if (prefersReducedMotion) clock.pause();
  showOrigin();
  showHeadline();
}

function addLiveEvents(json: string): void {
  addEvents(json);
  clock.sync(timeline.lastMs, performance.now(), clusterSpeed);
}

function frame(nowMs: number): void {
  requestAnimationFrame(frame);
  // A hidden tab gets no frames, and its replay must not skip that time.
  advancePlayback(nowMs, Math.max(0, Math.min(1000, nowMs - lastMs)));
  lastMs = nowMs;
  const controls = currentControls();
  const { selected } = controls;
  // The buttons are never behind, because a click acts on the current state.
  showControls(controls);
  showHeadline();
  // If the user prefers reduced motion, draw only two frames per second.
  if (prefersReducedMotion && clock.mode !== 'paused' && nowMs - drawnMs < 500) return;
  const speed = shownSpeed();
  const state = [
    clock.atMs,
    clock.mode,
    speed,
    selected,
    ...marked,
    scene.clientWidth,
    timeline.events.length,
  ];
  if (state.join() === drawn) return;
  places = drawScene(scene, timeline, { atMs: clock.atMs, speed, selected, marked });
  if (clock.mode === 'live' && nowMs - drawnMs < 200) return;
  drawn = state.join();
  drawnMs = nowMs;
  showTime(nowMs);
  showStatusLine();
  showLogPosition();
  showOrigin();
}

/** Names the cluster at the playback position, because a benchmark runs several on one timeline. */
function showOrigin(): void {
  const { origin } = timeline.viewAt(clock.atMs);
  const text = origin === undefined ? '' : ` · ${origin}`;
  // Writing the same text again would clear the user's selection of the seed.
  if (find('origin').textContent !== text) find('origin').textContent = text;
}
