/**
 * The survey of the links between followers, which carry no other traffic. A leader with long links asks its
 * followers in a few heartbeats to probe each other, and they report the round trips in their replies.
 *
 * A follower's first report starts the survey again, so the leader names only followers that have sent a report.
 */
import type { NodeId } from '../brands.js';
import { isVoter, storeOf } from '../configuration.js';
import { configurationInForce } from '../log.js';
import type { AppendEntriesReply, Probe } from '../messages.js';
import type { Progress } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import { send, type Turn } from '../turn.js';
import { sampleRoundTrip } from './round-trips.js';

/** The number of consecutive heartbeats that ask for probes. */
const probesPerSurvey = 4;
/** The number of heartbeats after which a survey is repeated. */
const surveyInterval = 256;
/** The probes of a survey grow with the square of the followers, so a larger group has none. */
const maxFollowers = 16;

/**
 * Counts a round of heartbeats, and returns the followers that these ask to probe. An empty list asks only for the
 * reports, and null for nothing.
 */
export function advanceSurvey({ isStarved, leadership, options }: RaftState): readonly NodeId[] | null {
  if (leadership === null) return null;
  leadership.surveyAge += 1;
  const followers = leadership.peers.filter(({ distance }) => distance !== null);
  if (followers.length < 2 || followers.length > maxFollowers) return null;
  const isOver = leadership.surveyAge > surveyLength(followers, options);
  const isDue = leadership.surveyAge > surveyInterval || followers.some((peer) => hasMoved(peer, options));
  // On a starved machine every link seems to move, and the probes would add to the load.
  if (isOver && isDue && !isStarved) leadership.surveyAge = 1;
  if (leadership.surveyAge <= probesPerSurvey)
    return followers.filter(({ survey }) => survey !== null).map(({ id }) => id);
  return isOver && followers.every(({ survey }) => survey?.isComplete) ? null : [];
}

/** Returns the number of heartbeats after which all probes have returned. A probe may take the way over the leader. */
function surveyLength(peers: readonly Progress[], { heartbeatMs }: RaftState['options']): number {
  const longestMs = 2 * Math.max(...peers.map(({ distance }) => distance?.leaderMs ?? 0));
  return 2 * probesPerSurvey + Math.floor(longestMs / heartbeatMs);
}

/** Whether a follower's links may have changed, as when its link to the leader has. */
function hasMoved({ distance, survey }: Progress, { successorSlotMs }: RaftState['options']): boolean {
  if (distance === null || survey === null) return false;
  const { leaderMs, jitterMs, quorumMs } = distance;
  // Only a survey shows that a cut link has healed.
  if (quorumMs === Infinity) return true;
  return Math.abs(leaderMs - survey.leaderMs) > successorSlotMs + jitterMs + survey.leaderMs / 4;
}

/** Records the report in a heartbeat reply. A follower's first report starts a new survey. */
export function recordSurvey(
  { leadership, options }: RaftState,
  peer: Progress,
  reply: AppendEntriesReply,
): void {
  const { incarnation, roundTrips } = reply;
  // The follower may have restarted elsewhere.
  if (peer.survey?.incarnation !== incarnation) peer.survey = null;
  if (leadership === null || roundTrips === undefined || peer.distance === null) return;
  if (peer.survey === null) leadership.surveyAge = 0;
  const { leaderMs } =
    leadership.surveyAge > probesPerSurvey ? (peer.survey ?? peer.distance) : peer.distance;
  const isComplete = leadership.surveyAge >= surveyLength(leadership.peers, options);
  peer.survey =
    peer.survey?.isComplete && !isComplete
      ? { ...peer.survey, leaderMs }
      : { incarnation, roundTrips, leaderMs, isComplete };
}

/** Probes the voters that the leader has named, and returns this follower's report. */
export function takeSurvey(turn: Turn, named: readonly NodeId[]): (readonly [NodeId, number])[] {
  const { state, time } = turn;
  const { configuration } = configurationInForce(state.log);
  for (const to of named) {
    if (to !== state.id && isVoter(configuration, to))
      send(turn, storeOf(configuration, to), probeOf(state, 'probe', to, time.nowMs));
  }
  // Forget the results of earlier surveys, so that a link that was cut since is missing from the report.
  const sinceMs =
    named.length === 0 ? -Infinity : time.nowMs - 2 * probesPerSurvey * state.options.heartbeatMs;
  state.roundTrips = state.roundTrips.filter(
    ({ id, sentMs }) => isVoter(configuration, id) && sentMs > sinceMs,
  );
  return state.roundTrips.map(({ id, samplesMs }) => [id, Math.min(...samplesMs)]);
}

/** Echoes a probe, or records the round trip of an echo. Neither touches the term, a lease or a timer. */
export function handleProbe(turn: Turn, { type, from, fromStore, probedMs }: Probe): void {
  const { state, time } = turn;
  if (type === 'probe') send(turn, fromStore, probeOf(state, 'probeReply', from, probedMs));
  else if (probedMs <= time.nowMs) sampleRoundTrip(state, from, probedMs, time.nowMs, probesPerSurvey);
}

function probeOf(state: RaftState, type: Probe['type'], to: NodeId, probedMs: number): Probe {
  const { group, id: from, incarnation, currentTerm: term } = state;
  return { type, group, from, to, incarnation, term, probedMs };
}
