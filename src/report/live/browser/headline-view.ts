/** Shows the headline: a recording's first failure, an outage at the playback position, or an election. */
import { setMarkup } from '../../browser/elements.js';
import { escapeMarkup } from '../../browser/escape.js';
import { headlineOf } from './headline.js';
import { describeOutage, inSeconds } from './outage.js';
import { allowedMethods, clock, find, isRecording, server, timeline } from './page-state.js';
import type { TimelineEvent } from './timeline.js';

/** The latest election, the one that the page explains and replays, and a recording's first failure. */
export const headline: { newest?: TimelineEvent; watched?: TimelineEvent | undefined; failure?: string } = {};

/** Updates the headline, and the button that explains its election. */
export function showHeadline(): void {
  const { atMs } = clock;
  const view = timeline.viewAt(atMs);
  const { election } = headline.watched ?? {};
  // The election that ended an outage says more about it.
  const isExplained = election !== undefined && election.lostMs <= atMs && atMs <= election.readyMs;
  const sinceMs = isExplained || headline.failure !== undefined ? undefined : view.outageSinceMs;
  const sentence = sinceMs === undefined ? usualHeadline() : describeOutage(view, sinceMs);
  setMarkup(find('sentence'), escapeMarkup(sentence));
  // The growing time has an element of its own, so that a screen reader does not announce each change.
  setMarkup(
    find('lasted'),
    sinceMs === undefined ? '' : ` The outage has lasted ${inSeconds(atMs - sinceMs)}.`,
  );
  find('answer').classList.toggle('alarming', sinceMs !== undefined);
  find('steps').toggleAttribute('disabled', election === undefined);
}

function usualHeadline(): string {
  if (headline.failure !== undefined) return headline.failure;
  if (headline.watched?.text !== undefined) return headlineOf(headline.watched.text);
  if (isRecording) return 'This recording has no completed election.';
  if (server.isGone) return 'The cluster has stopped.';
  if (allowedMethods.size === 0) return 'A benchmark is running: it fails one leader after another.';
  return 'Crash the leader to see which node takes over, and how fast.';
}
