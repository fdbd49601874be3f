/** Adds arriving events to the timeline, the event log and the list of elections. */
import { attachDialog } from '../../browser/dialog.js';
import { used } from './controls.js';
import { headline } from './headline-view.js';
import { headlineOf } from './headline.js';
import { clock, find, isRecording, timeline } from './page-state.js';
import { replaySlowly } from './playback.js';
import { isAimingAtLog } from './scrolling.js';
import type { TimelineEvent } from './timeline.js';

const elections: NonNullable<TimelineEvent['election']>[] = [];
const maxLines = isRecording ? Number.POSITIVE_INFINITY : 200;

/** Connects the button that explains an election. */
export function attachEventLog(): void {
  const openElection = attachDialog(elections);
  find('steps').addEventListener('click', () => {
    const { election } = headline.watched ?? {};
    if (election === undefined) return;
    // Each new stream fills the list again, and may no longer have an old election.
    const at = elections.findIndex(({ readyMs }) => readyMs === election.readyMs);
    if (at === -1) elections.unshift(election);
    openElection(Math.max(0, at));
  });
}

/** Adds a batch of events, given as JSON. */
export function addEvents(json: string): void {
  const { firstMs } = timeline;
  (JSON.parse(json) as TimelineEvent[]).forEach(addEvent);
  if (timeline.firstMs === firstMs) return;
  // Log lines whose events were evicted from the timeline stay readable, but can no longer be jumped to.
  for (const time of find('told').querySelectorAll('button'))
    time.disabled = Number(time.value) < timeline.firstMs;
}

function addEvent(event: TimelineEvent): void {
  if (event.picture !== undefined) {
    elections.length = 0;
    find('told').textContent = '';
  }
  timeline.add(event);
  if (event.node !== undefined) used.add(event.node);
  if (event.text !== undefined) insertLogLine(event);
  if (isRecording && event.failure !== undefined) headline.failure ??= headlineOf(event.failure);
  if (event.election === undefined) return;
  elections.push(event.election);
  if (elections.length > maxLines) elections.shift();
  headline.newest = event;
  // Do not change the headline while the user is viewing the past.
  if (clock.mode === 'live') headline.watched = event;
}

function insertLogLine(event: TimelineEvent): void {
  const { atMs, text = '', election } = event;
  const line = document.createElement('li');
  line.dataset['ms'] = String(atMs);
  line.hidden = isAimingAtLog();
  const time = document.createElement('button');
  time.textContent = `${(atMs / 1000).toFixed(3)} s`;
  time.value = String(election?.lostMs ?? atMs);
  time.addEventListener('click', () => {
    if (election === undefined) return clock.pause(atMs);
    headline.watched = event;
    replaySlowly();
  });
  line.append(time, ` ${text}`);
  // Each node reports over its own port, so a cause can arrive after its effect. The newest line is at the top.
  let older = find('told').firstElementChild;
  while (older instanceof HTMLElement && Number(older.dataset['ms']) > atMs) older = older.nextElementSibling;
  find('told').insertBefore(line, older);
  if (find('told').childElementCount > maxLines) find('told').lastElementChild?.remove();
}
