/** Waits for a group to have one leader, and says why if it does not get there. */
import { ElectorateError } from '../../base/errors.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { describeSeveralLeaders } from '../result/figures/system-figures.js';
import { pause } from '../watch/waiting.js';
import { plainText } from '../../base/text/plain-text.js';
import { startLimitMs, type SystemTurn } from './adapter.js';
import { traceOf } from './failures.js';
import { GroupObserver } from './group-observer.js';
import type { Group } from './group.js';
import type { Processes } from './processes.js';
import { inTime } from './scoped.js';

/** A wait gets a note after this time, if its reason has lasted for `confirmMs`. A member that is starting fails briefly. */
const noteAfterMs = 10_000;
const confirmMs = 4_000;

/** The interval of the polls after a measurement. */
const claimPollMs = 250;
/** A member that has just been resumed may drop a connection, so its claim stands for this many polls without a reply. */
const maxSilentPolls = 3;

const remedies =
  "If only the leader takes writes, set `writes: 'leader'` in the adapter. To measure without writes, set `writes: 'none'`";

/** A group that has started in a turn. */
export interface Started extends SystemTurn {
  readonly group: Group;
  readonly processes: Processes;
}

/**
 * Returns the leader that `find` resolves with.
 * @throws {ElectorateError} `trialTimedOut`, at once if several members keep claiming to lead. Also throws the abort
 * reason of the processes' signal.
 */
export async function awaitLeader(
  { system, cell, hooks, group, processes }: Started,
  observer: GroupObserver,
  find: (signal: AbortSignal) => Promise<string>,
): Promise<string> {
  const { signal } = processes;
  const limitMs = startLimitMs(system, cell);
  let refusal: string | null = null;
  const explainWait = async (limit: AbortSignal): Promise<void> => {
    await pause(Math.min(noteAfterMs - confirmMs, limitMs / 2), limit);
    for (let isNoted = false, sinceMs = sharedNowMs(); ; await pause(1_000, limit)) {
      refusal = await describeRefusal(observer, cell.cluster.voters, limit);
      // A member that is still starting refuses connections or does not reply, which needs no note.
      const isStarting = /^none$|ECONNREFUSED|timed out|members claim/u.test(observer.lastProblem);
      if (refusal === null && isStarting) sinceMs = sharedNowMs();
      if (isNoted || sharedNowMs() - sinceMs < Math.min(confirmMs, limitMs / 4)) continue;
      hooks.notify(plainText(`${system.name} ${refusal ?? `is not ready yet: ${observer.lastProblem}`}.`));
      isNoted = true;
    }
  };
  const wait = (limit: AbortSignal): Promise<string> => {
    explainWait(limit).catch(() => {});
    return find(limit);
  };
  const leader = await inTime(AbortSignal.any([signal, group.claims.found]), wait, limitMs).catch(() => null);
  signal.throwIfAborted();
  const several = severalLeadersError(system.name, group);
  if (several !== null) throw several;
  if (leader !== null) {
    processes.markServing();
    return leader;
  }
  if (refusal !== null) throw new ElectorateError('trialTimedOut', plainText(`${system.name} ${refusal}`));
  throw timedOut(system.name, 'settle on one leader', limitMs, observer, " (the adapter's `startTimeoutMs`)");
}

/** Returns a predicate if the group has its leader, and only a write fails. Otherwise null. */
async function describeRefusal(
  observer: GroupObserver,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<string | null> {
  const refused = await observer.refusedWrite(ids, signal);
  if (refused === null) return null;
  if (refused.isLeader) return `has a leader, but ${refused.problem}`;
  return `has a leader, but the measurement waits until every follower takes a write too, and ${refused.problem}. ${remedies}`;
}

/** Returns the error for a group that has exceeded a time limit. */
export function timedOut(
  name: string,
  what: string,
  limitMs: number,
  { lastProblem, lastError }: GroupObserver,
  setBy = '',
): ElectorateError {
  const why = `${name} did not ${what} within ${limitMs / 1000} s${setBy}. Last error: ${lastProblem}${traceOf(lastError)}`;
  return new ElectorateError('trialTimedOut', plainText(why));
}

/** Returns null unless two claims have overlapped for too long. */
export function severalLeadersError(
  name: string,
  { claims, hasObjectReplies }: Group,
): ElectorateError | null {
  const { severalLeaders } = claims;
  if (severalLeaders === undefined) return null;
  const hint = hasObjectReplies
    ? ". The adapter's `leads` returned an object, which counts as yes. Return a boolean"
    : '';
  const why = `${name} had several leaders: ${describeSeveralLeaders(severalLeaders)}${hint}`;
  return new ElectorateError('trialTimedOut', plainText(why));
}

/**
 * Polls all members after a measurement, until at most one claims to lead or the claims have overlapped for too long.
 * Call it when no member is paused any more, so that a deposed leader has its chance to notice.
 * @throws The abort reason of the processes' signal.
 */
export async function decideClaims({ cell, group, processes }: Started): Promise<void> {
  const { claims } = group;
  const observer = new GroupObserver(group);
  const ids = (cell.cluster.voters as readonly string[]).filter((id) => processes.isRunning(id));
  const silentPolls = new Map<string, number>();
  // Claims that keep passing from one member to another never reach the limit.
  const endMs = sharedNowMs() + 3 * claims.limitMs;
  while (claims.severalLeaders === undefined && sharedNowMs() < endMs) {
    const replies = await observer.pollAll(ids, processes.signal);
    for (const [at, id] of ids.entries())
      silentPolls.set(id, replies[at] === null ? (silentPolls.get(id) ?? 0) + 1 : 0);
    if (claims.claimants.filter((id) => (silentPolls.get(id) ?? Infinity) < maxSilentPolls).length < 2)
      return;
    await pause(claimPollMs, processes.signal);
  }
}
