/** Finds, in the options of a case, the reason why it elects no leader or cannot keep one. No side effects. */
import { ElectorateError } from '../../base/errors.js';
import { medianDelayMs, type Delay } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import { longestTimeout } from '../../raft/options.js';
import { delayBetween, longestRoundTripMs, preferredLeader } from '../model/network.js';
import { isStressCase, type Cell } from '../model/cell.js';
import { withTimeout } from '../result/cases/case-design.js';
import { timeoutFor } from '../result/cases/timeout-margin.js';
import { toleratedShare } from '../result/cases/tolerance.js';

/** Loss is blamed once this share of the requests gets no reply. */
const heavyLoss = 1 / 3;

/**
 * Returns a sentence that names the likely cause if the case had no leader, or null if its options show none.
 * A case with such a cause may still elect a leader now and then.
 */
export function whyNoLeader(cell: Cell): string | null {
  if (cell.system !== undefined) return null;
  const { cluster, linkLoss = 0 } = cell;
  const { voters, rules, voteTimeoutMs, electionJitterMs } = cluster;
  const timeoutMs = longestTimeout(cluster);
  const timeout = `the election timeout (${ms(timeoutMs)})`;
  const preferred = preferredLeader(cell);
  const survivors = voters.filter((id) => id !== preferred || cell.fault === null || cell.fault === 'start');
  // The best-placed survivor must win an election, and a preferred leader must hold a quorum of its own.
  const tripMs = Math.max(
    Math.min(...survivors.map((id) => quorumRoundTripMs(cell, id, survivors))),
    preferred === null ? 0 : quorumRoundTripMs(cell, preferred, voters),
  );
  const writeMs = typicalMs(cell.storeDelay);
  const roundMs = tripMs + writeMs;
  if (tripMs >= timeoutMs)
    return `The round trip to a quorum (${ms(tripMs)}) ${tripMs > timeoutMs ? 'exceeds' : 'equals'} ${timeout}, so replies arrive too late; raise the timeout to several round trips.`;
  if (writeMs >= timeoutMs)
    return `A disk write (${ms(writeMs)}) takes at least ${timeout}, so votes arrive too late; raise the timeout to several writes.`;
  const round = `A vote takes a round trip and a disk write (${ms(roundMs)})`;
  if (voteTimeoutMs !== null && roundMs >= voteTimeoutMs)
    return `${round}, which does not fit in the vote timeout (${ms(voteTimeoutMs)}); raise that timeout.`;
  if (roundMs >= timeoutMs) return `${round}, which does not fit in ${timeout}; raise the timeout.`;
  const patienceMs = toleratedShare(cluster) * timeoutMs;
  if (patienceMs < timeoutMs && tripMs >= patienceMs)
    return `A leader steps down after ${ms(patienceMs)} without contact with a quorum, but the first replies take ${ms(tripMs)}; raise the election timeout or the quorum patience.`;
  const unanswered = 1 - (1 - linkLoss) ** 2;
  if (unanswered >= heavyLoss)
    return `With ${percent(linkLoss)} message loss, ${percent(unanswered)} of the heartbeats and vote requests get no reply; send more heartbeats per election timeout.`;
  // Rivals are unaware of a candidate until its write is done and its request has arrived.
  const windowMs = writeMs + tripMs / 2;
  if (!rules.retryWait && (!rules.rankedSuccessors || cell.fault === 'start') && electionJitterMs <= windowMs)
    return `The election jitter (${ms(electionJitterMs)}) is too small to separate the candidates, so they split the vote again and again; raise it well above ${ms(windowMs)}.`;
  return null;
}

/**
 * Returns the error of a case that waited in vain for a leader, with the likely cause.
 * @param what What did not happen in time, without a full stop.
 * @param otherwise The sentence to add if the options show no cause.
 */
export function timedOut(cell: Cell, what: string, otherwise?: string): ElectorateError {
  const why = whyNoLeader(cell) ?? otherwise;
  const message = why === undefined ? what : `${what}. ${why}${describeTimeoutToUse(cell)}`;
  return new ElectorateError('trialTimedOut', message);
}

/** Whether a round trip and a write of a case use up its timeout. A vote waits for its write. */
export function isTimeoutTooShort(cell: Cell): boolean {
  const roundMs = typicalMs(cell.storeDelay) + longestRoundTripMs(cell);
  return cell.system === undefined && roundMs >= toleratedShare(cell.cluster) * longestTimeout(cell.cluster);
}

/** Names the timeout that the links and the store need. The verdict of a stress test does that itself, for its loads too. */
function describeTimeoutToUse(cell: Cell): string {
  if (isStressCase(cell) || !isTimeoutTooShort(cell)) return '';
  const disturbance = { pauseMs: typicalMs(cell.storeDelay), roundTripMs: longestRoundTripMs(cell) };
  const timeoutMs = timeoutFor(disturbance, (each) => withTimeout(cell.cluster, each));
  return timeoutMs === null ? '' : ` Use a timeout of at least ${timeoutMs.toLocaleString('en')} ms.`;
}

/** Returns the typical time until a node has the replies of a quorum, from the voters that are up. */
function quorumRoundTripMs(cell: Cell, id: NodeId, up: readonly NodeId[]): number {
  const trips = up
    .filter((peer) => peer !== id)
    .map((peer) => typicalMs(delayBetween(cell, id, peer)) + typicalMs(delayBetween(cell, peer, id)));
  return trips.toSorted((a, b) => a - b)[Math.floor(cell.cluster.voters.length / 2) - 1] ?? 0;
}

function typicalMs(delay: Delay | null): number {
  return delay === null ? 0 : medianDelayMs(delay);
}

function ms(time: number): string {
  return `${Number(time.toFixed(1))} ms`;
}

function percent(share: number): string {
  return `${Number((100 * share).toFixed(1))}%`;
}
