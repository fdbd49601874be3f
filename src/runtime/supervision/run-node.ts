/** Runs a node on its thread, and decides when the thread warms up. */
import { setTimeout as delay } from 'node:timers/promises';
import { runActor } from '../actor/actor.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { openStore } from '../actor/open-store.js';
import type { NodeInit } from '../actor/node-ports.js';
import { warmUpElections } from '../../base/limits.js';
import { runLaterStarts } from '../../base/process/thread-reuse.js';
import type { RaftState } from '../../raft/state.js';
import { step } from '../../raft/step.js';
import type { CompiledCode } from './warm-up/code-cache.js';
import type { Pause } from './warm-up/fast-forward-loop.js';
import { warmUp } from './warm-up/warm-up.js';

/** Below this election timeout, cold code is a large part of an election, and a warm-up could cause a false one. */
const shortTimeoutMs = 100;
/** A node that has not warmed up first does so after this time. The cluster of a short test has stopped by then. */
const warmUpAfterMs = 1_000;
/** After each slice of such a warm-up, the thread rests this many times as long as the slice took. */
const restPerWork = 4;
/** With more requests than this besides the heartbeats, a client is busy, and the warm-up would slow it down. */
const maxIdleRequestsPerSecond = 100;
/** After this time a node warms up beside a busy client too, or a loaded service would fail over with cold code. */
const maxPostponedMs = 30_000;
/** The largest cluster whose nodes all warm up at the same time. */
const maxWarmingUp = 9;

/**
 * Resolves when the node has stopped. A rejection means a bug and must end the thread.
 *
 * @param warmUpNowMs The clock that limits the duration of the warm-up, by default the shared clock.
 */
export async function runNode(
  init: NodeInit,
  code?: CompiledCode,
  warmUpNowMs?: () => number,
): Promise<void> {
  const warm = async (pause?: Pause): Promise<void> => {
    const elections =
      warmUpElections[init.reusesThreads === true ? 'reused' : code?.isWarm === true ? 'cached' : 'cold'];
    if (await warmUp(init, elections, pause, warmUpNowMs)) code?.save('warm');
  };
  if (init.isMeasured === true || init.options.electionTimeoutMs < shortTimeoutMs)
    await warmUpFirst(init, warm);
  // The warm-up saves a few ms of a failover, and would use up a scarce quota for seconds.
  else if (init.isCpuScarce === true) await runActor(init);
  else {
    await warmUpWhenIdle(init, warm);
    code?.save('stopped');
  }
  // A thread that a benchmark reuses for a later incarnation has already warmed up.
  await runLaterStarts(runActor);
}

/** Warms up while the store opens, which mostly waits for the disk and the writer's thread. */
async function warmUpFirst(init: NodeInit, warm: () => Promise<void>): Promise<void> {
  await runActor(init, {
    async openStore() {
      const opening = openStore(init);
      await Promise.all([opening.catch(() => {}), warm()]);
      return await opening;
    },
  });
}

/** Starts the node at once, and warms up in slices that run only while the node has a live leader and no busy client. */
async function warmUpWhenIdle(init: NodeInit, warm: (pause: Pause) => Promise<void>): Promise<void> {
  const { heartbeatMs } = init.options;
  // The nodes of a large cluster take turns, or their warm-ups together would starve its leader.
  const turn = init.roster.length > maxWarmingUp ? 1 + init.roster.indexOf(init.id) : 1;
  const stopped = new AbortController();
  const sleep = (ms: number): Promise<void> =>
    delay(ms, undefined, { signal: stopped.signal }).catch(() => {});
  let state: RaftState | null = null;
  const hasLiveLeader = (): boolean =>
    state?.role === 'leader' ||
    ((state?.leaderId ?? null) !== null && sharedNowMs() - (state?.contact?.nowMs ?? 0) < 1.5 * heartbeatMs);
  let requests = 0;
  const postponedUntilMs = sharedNowMs() + maxPostponedMs;
  const yieldsToClient = (waitedMs: number): boolean =>
    requests > waitedMs / heartbeatMs + (waitedMs * maxIdleRequestsPerSecond) / 1000 &&
    sharedNowMs() < postponedUntilMs;
  const rest = async (ms: number): Promise<boolean> => {
    for (let waitMs = ms; !stopped.signal.aborted; waitMs = heartbeatMs) {
      requests = 0;
      await sleep(waitMs);
      if (hasLiveLeader() && !yieldsToClient(waitMs)) break;
    }
    return !stopped.signal.aborted;
  };
  const running = runActor(init, {
    step(current, input, time) {
      const { type } = input.type === 'message' ? input.message : input;
      if (type === 'propose' || type === 'read' || type === 'appendEntries') requests += 1;
      return step((state = current), input, time);
    },
  });
  await Promise.all([
    running.finally(() => stopped.abort()),
    rest(warmUpAfterMs * turn).then((isRunning) =>
      isRunning ? warm((workedMs) => rest(restPerWork * workedMs)) : null,
    ),
  ]);
}
