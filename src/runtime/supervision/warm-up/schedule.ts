/** Decides when the thread of a node warms up. */
import { setTimeout as delay } from 'node:timers/promises';
import { warmUpElections } from '../../../base/limits.js';
import { sharedNowMs } from '../../../base/time/clock.js';
import { starvedForMs } from '../../../base/time/starvation.js';
import type { RaftState } from '../../../raft/state.js';
import { step } from '../../../raft/step.js';
import type { NodeSettings } from '../../actor/node-ports.js';
import { openStore } from '../../actor/open-store.js';
import type { Runtime } from '../../actor/runtime.js';
import type { CompiledCode } from './code-cache.js';
import type { Pause } from './fast-forward-loop.js';
import { warmUp } from './warm-up.js';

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

/** Runs the node with these parts of its runtime replaced, and resolves when it has stopped. */
type RunActor = (parts: Partial<Runtime>) => Promise<void>;

interface WarmUpOptions {
  /** The compiled code that the threads of a cluster share. */
  readonly code?: CompiledCode | undefined;
  /** The clock that limits the duration of the warm-up, by default the shared clock. */
  readonly nowMs?: (() => number) | undefined;
  /** While this is true, a warm-up that could wait does. It saves a few ms of a failover, and costs far more. */
  readonly isStarved?: () => boolean;
}

/** Runs a node, and warms up its thread before or beside it. Settles as `run` does. */
export async function runWithWarmUp(
  init: NodeSettings,
  run: RunActor,
  { code, nowMs, isStarved = () => false }: WarmUpOptions,
): Promise<void> {
  const warm = async (pause?: Pause): Promise<void> => {
    const elections =
      warmUpElections[init.reusesThreads === true ? 'reused' : code?.isWarm === true ? 'cached' : 'cold'];
    if (await warmUp(init, elections, pause, nowMs)) code?.save('warm');
  };
  if (init.isMeasured === true || init.options.electionTimeoutMs < shortTimeoutMs)
    return await warmUpFirst(init, run, warm);
  await warmUpWhenIdle(init, run, warm, isStarved);
  code?.save('stopped');
}

/** Warms up while the store opens, which mostly waits for the disk and the writer's thread. */
async function warmUpFirst(init: NodeSettings, run: RunActor, warm: () => Promise<void>): Promise<void> {
  await run({
    async openStore() {
      const opening = openStore(init);
      await Promise.all([opening.catch(() => {}), warm()]);
      return await opening;
    },
  });
}

/** Starts the node at once, and warms up in slices that run only while the node has a live leader and no busy client. */
async function warmUpWhenIdle(
  init: NodeSettings,
  run: RunActor,
  warm: (pause: Pause) => Promise<void>,
  isStarved: () => boolean,
): Promise<void> {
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
    for (let waitMs = ms; !stopped.signal.aborted; waitMs = isStarved() ? starvedForMs : heartbeatMs) {
      requests = 0;
      await sleep(waitMs);
      if (hasLiveLeader() && !isStarved() && !yieldsToClient(waitMs)) break;
    }
    return !stopped.signal.aborted;
  };
  const running = run({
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
