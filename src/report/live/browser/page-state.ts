/** What all parts of the live page share: its settings, its timeline and the playback position. */
import { demand } from '../../browser/elements.js';
import { PlaybackClock } from './clock.js';
import { ClusterTimeline } from './timeline.js';

/** The events of a recording, as lines of JSON. */
export const recorded: string = find('story').textContent?.trim() ?? '';
export const isRecording: boolean = recorded !== '';
export const timeline: ClusterTimeline = new ClusterTimeline(isRecording ? Infinity : undefined);
export const clock: PlaybackClock = new PlaybackClock(timeline);
const settings = find('live').dataset;
/** The cluster methods that the page may call. The set is empty for recordings and benchmarks. */
export const allowedMethods: Set<string> = new Set(isRecording ? [] : settings['methods']?.match(/\S+/gu));
/** The cluster's speed relative to real time. */
export const clusterSpeed: number = Number(settings['speed'] ?? 1);
/** `isGone` is true while the page cannot reach its server, as after Ctrl-C. */
export const server: { isGone: boolean } = { isGone: false };

/** Returns the element with this id. */
export function find<E extends Element = HTMLElement>(id: string): E {
  return demand<E>(document, `#${id}`);
}
