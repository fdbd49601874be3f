/**
 * A node's measurements of the round trips to its peers. A leader times its heartbeats, and a follower its probes
 * (`survey.ts`). The shortest recent round trip counts as the length of a link, because a busy CPU or a slow write
 * only ever adds time.
 */
import type { NodeId } from '../brands.js';
import { longestTimeout } from '../options.js';
import type { RaftState } from '../state.js';

/** The number of heartbeats whose round trips a leader remembers. */
export const heartbeatSamples = 8;

/** Records one round trip, and keeps the newest `kept` samples. */
export function sampleRoundTrip(
  state: RaftState,
  id: NodeId,
  sentMs: number,
  nowMs: number,
  kept: number,
): void {
  // A reply from before a pause or a partition says nothing about the link.
  const tookMs = Math.min(nowMs - sentMs, longestTimeout(state.options));
  const known = state.roundTrips.find((peer) => peer.id === id);
  if (known === undefined) state.roundTrips.push({ id, samplesMs: [tookMs], sentMs });
  // Reads cause bursts of heartbeats, with which one short stall would replace all samples.
  else if (sentMs - known.sentMs >= state.options.heartbeatMs / 2) {
    known.samplesMs = [...known.samplesMs.slice(1 - kept), tookMs];
    known.sentMs = sentMs;
  }
}

/** Returns the recent round trips to a peer, in ms. */
export function samplesOf({ roundTrips }: RaftState, id: NodeId): readonly number[] {
  return roundTrips.find((peer) => peer.id === id)?.samplesMs ?? [];
}
