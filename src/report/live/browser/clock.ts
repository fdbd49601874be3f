/** Tracks the playback position of the page: live, paused, or replaying the past at any speed. */
import type { ClusterTimeline } from './timeline.js';

/**
 * Events arrive in batches. The live view lags by this many ms so that it has all events in order before it
 * draws them.
 */
const bufferMs = 300;
/** It also lags by this many ms of the cluster's own time, for which a node may hold its events back. */
const batchMs = 4;
/** Events that are older than this many ms of real time on arrival show that the cluster's clock has fallen behind. */
const maxBehindMs = 1000;

export class PlaybackClock {
  /** The playback position on the timeline, in ms. */
  atMs = 0;
  /** `live` follows the present. `playing` replays the past, and switches to `live` if it catches up. */
  mode: 'live' | 'playing' | 'paused' = 'live';
  /** The replay speed relative to real time: 0.01 is 100 times slower. */
  speed = 1;
  readonly #timeline: ClusterTimeline;
  /** The cluster's own speed relative to real time, or 0 for a recording. */
  #rate = 0;
  #newest = { atMs: 0, nowMs: 0 };
  #untilMs = Number.POSITIVE_INFINITY;

  constructor(timeline: ClusterTimeline) {
    this.#timeline = timeline;
  }

  /** Synchronizes with the cluster's clock: an event with time `atMs` arrived at browser time `nowMs`. */
  sync(atMs: number, nowMs: number, rate: number): void {
    this.#rate = rate;
    // A simulation does not catch up after a pause, so the page goes back to it.
    const behindMs = this.#presentAt(nowMs) - atMs;
    if (behindMs <= 0 || behindMs > maxBehindMs * rate + batchMs) this.#newest = { atMs, nowMs };
  }

  /** Returns the latest timeline position that can be shown. */
  endMs(nowMs: number): number {
    return this.#rate === 0
      ? this.#timeline.lastMs
      : this.#presentAt(nowMs) - bufferMs * this.#rate - batchMs;
  }

  /** Advances the playback position. `passedMs` is the real time since the previous call. */
  tick(nowMs: number, passedMs: number): void {
    const endMs = this.endMs(nowMs);
    if (this.mode === 'playing') {
      this.atMs += passedMs * this.speed;
      if (this.atMs >= this.#untilMs) [this.atMs, this.mode] = [this.#untilMs, 'paused'];
      else if (this.atMs >= endMs) this.mode = this.#rate === 0 ? 'paused' : 'live';
    }
    if (this.mode === 'live') this.atMs = endMs;
    this.atMs = Math.max(this.#timeline.firstMs, Math.min(endMs, this.atMs));
  }

  play(fromMs: number, speed: number, untilMs: number = Number.POSITIVE_INFINITY): void {
    [this.atMs, this.speed, this.#untilMs, this.mode] = [fromMs, speed, untilMs, 'playing'];
  }

  pause(atMs: number = this.atMs): void {
    [this.atMs, this.mode] = [atMs, 'paused'];
  }

  #presentAt(nowMs: number): number {
    return this.#newest.atMs + (nowMs - this.#newest.nowMs) * this.#rate;
  }
}
