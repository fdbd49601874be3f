/**
 * Checks after a run that its loads and faults reached the members. They reach only the processes that `run` started,
 * and such a process may be a mere client of the real member, as `docker run` is.
 */
import { exactCpuMsOfTree } from '../../base/process/process-tree.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { pause } from '../watch/waiting.js';
import { listed } from '../../base/text/format.js';
import { inTime } from './scoped.js';
import type { Started } from './settling.js';

/** How long a paused member is given to answer. */
const answerMs = 500;
/** The interval of the requests to a member whose CPU time is watched. It also lets a resumed process fall asleep. */
const askEveryMs = 50;
/** CPU time is counted in these steps. */
const cpuStepMs = 10;
/** A pause can cost even a sleeping process up to this much CPU time. */
const cpuPerPauseMs = 1;

/**
 * A member was missed if it uses no CPU time, and answers while it is paused. Neither sign suffices: an idle follower
 * may use no measurable time, and an adapter may answer from a cache.
 *
 * @param targets The members that each load or fault acted on as one. It missed them only if it missed them all.
 * @param cpuMsOf Returns the CPU time of a member in the run, which is unknown outside Linux.
 * @param pauses How often a member was paused at most.
 * @returns A clause that names the missed members and the likely cause, or null.
 * @throws The abort reason of the processes' signal.
 */
export async function whyMissed(
  started: Started,
  targets: readonly (readonly string[])[],
  cpuMsOf: (id: string) => number | undefined,
  pauses: number,
): Promise<string | null> {
  const ids = [...new Set(targets.flat())];
  const idle = await membersThat(ids, (id) => usesNoCpu(started, id, cpuMsOf(id), pauses));
  const suspects = targets.filter((members) => members.every((id) => idle.includes(id)));
  const answering = await membersThat([...new Set(suspects.flat())], (id) => answersWhilePaused(started, id));
  const missed = answering.filter((id) =>
    suspects.some((members) => members.includes(id) && members.every((each) => answering.includes(each))),
  );
  if (missed.length === 0) return null;
  return (
    `the load or fault missed ${listed(missed.toSorted())}, whose processes used no CPU time, and which answered while paused. ` +
    'The adapter probably starts only a client of the service, as with `docker run`. Let `run` start the service itself'
  );
}

async function membersThat(
  ids: readonly string[],
  holds: (id: string) => Promise<boolean>,
): Promise<string[]> {
  const results = await Promise.all(ids.map(holds));
  return ids.filter((_, at) => results[at]);
}

/**
 * Each pause of a run wakes all threads of a process, so even a mere client may have used some CPU time. A member that
 * used no more than that is idle if it does not run at all for an election timeout, with requests but without signals.
 */
async function usesNoCpu(
  started: Started,
  id: string,
  inRunMs: number | undefined,
  pauses: number,
): Promise<boolean> {
  const { cell, processes } = started;
  const pid = processes.pidOf(id);
  if (inRunMs === undefined || pid === null) return false;
  if (inRunMs === 0) return true;
  if (inRunMs > cpuStepMs + pauses * cpuPerPauseMs) return false;
  await pause(askEveryMs, processes.signal);
  const beforeMs = exactCpuMsOfTree(pid);
  if (beforeMs === null) return false;
  const endMs = sharedNowMs() + Math.max(answerMs, cell.cluster.electionTimeoutMs);
  while (exactCpuMsOfTree(pid) === beforeMs) {
    if (sharedNowMs() >= endMs) return true;
    await Promise.all([answers(started, id), pause(askEveryMs, processes.signal)]);
  }
  return false;
}

async function answersWhilePaused(started: Started, id: string): Promise<boolean> {
  const { processes } = started;
  await processes.send(id, 'SIGSTOP');
  const answered = processes.pidOf(id) !== null && (await answers(started, id));
  await processes.send(id, 'SIGCONT');
  return answered;
}

/** Whether a member answers a poll in time, and a write if it takes those. A refused write is an answer too. */
async function answers({ group, processes }: Started, id: string): Promise<boolean> {
  const ask = async (limit: AbortSignal): Promise<void> => {
    if ((await group.leads(id, limit)) || group.writes === 'all')
      await group.write(id, limit).catch(() => {});
  };
  return (await inTime(processes.signal, ask, answerMs)) !== null;
}
