/** Tracks the playback position of the page: live, paused, or replaying the past at any speed. */
import type { ClusterTimeline } from './timeline.js';

/** Events arrive in batches. The live view lags by this many ms, so that it draws them in order. */
const bufferMs = 300;
/** It also lags by this many ms of the cluster's own time, for which a node may hold its events back. */
const batchMs = 4;
/** Events that are older than this many ms of real time on arrival show that the cluster's clock has fallen behind. */
const maxBehindMs = 1000;

/** How long a replay takes, in real ms. */
const replayMs = 20_000;
/** The campaign gets at least this much of a replay. */
const minCampaignMs = 6000;
/** The margin at each end of a replay. */
const marginMs = 750;

/** A part of the timeline that plays at one speed. */
export type Segment = { readonly fromMs: number; readonly untilMs: number; readonly speed: number };

/** Fits a period into a replay. The winning campaign is often a hundredth of it, and gets its own speed. */
export function planReplay(timeline: ClusterTimeline, fromMs: number, untilMs: number): [Segment, Segment] {
  const { leader } = timeline.viewAt(untilMs);
  const roles = timeline
    .between(fromMs, untilMs)
    .filter(({ node, change }) => node === leader && change?.role);
  const campaign = roles[roles.findLastIndex(({ change }) => change?.role === 'follower') + 1];
  const splitMs = campaign?.change?.role === 'candidate' ? campaign.atMs : fromMs;
  const campaignMs = Math.max(0.1, untilMs - splitMs);
  const slow = Math.min((splitMs - fromMs + campaignMs) / replayMs, campaignMs / minCampaignMs);
  const fast = splitMs === fromMs ? slow : (splitMs - fromMs) / (replayMs - campaignMs / slow);
  return [
    { fromMs: Math.max(timeline.firstMs, fromMs - marginMs * fast), untilMs: splitMs, speed: fast },
    { fromMs: splitMs, untilMs: untilMs + marginMs * slow, speed: slow },
  ];
}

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
  #plan: readonly Segment[] = [];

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
    const segment = this.#plan.find(({ untilMs }) => this.atMs < untilMs);
    if (this.mode === 'playing') {
      if (segment === undefined) return this.pause();
      this.speed = segment.speed;
      this.atMs = Math.min(segment.untilMs, this.atMs + passedMs * this.speed);
      if (this.atMs >= endMs) this.mode = this.#rate === 0 ? 'paused' : 'live';
    }
    if (this.mode === 'live') this.atMs = endMs;
    this.atMs = Math.max(this.#timeline.firstMs, Math.min(endMs, this.atMs));
  }

  /** Plays until the end of the plan's last segment. */
  play(fromMs: number, plan: readonly Segment[]): void {
    [this.atMs, this.#plan, this.mode] = [fromMs, plan, 'playing'];
  }

  /** Moves to the present at once, so that an action before the next tick does not aim at a node of the past. */
  goLive(nowMs: number): void {
    this.mode = 'live';
    this.tick(nowMs, 0);
  }

  pause(atMs: number = this.atMs): void {
    [this.atMs, this.mode] = [atMs, 'paused'];
  }

  #presentAt(nowMs: number): number {
    return this.#newest.atMs + (nowMs - this.#newest.nowMs) * this.#rate;
  }
}
