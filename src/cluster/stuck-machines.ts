/**
 * Finds the state machines that are stuck when a script's cluster stops. A quorum hides a stuck follower from the
 * script, and most scripts end before that follower would report `machineStuck`.
 */
import { setDeadline } from '../runtime/client/deadlines.js';
import { heldSleep } from '../base/time/held-timers.js';
import type { RemoteNode } from '../runtime/client/remote-node.js';
import type { Engine } from './engine.js';

/** The calls that begin within this time prove nothing, because the one that deadlocks may be among them. */
const drainMs = 100;
/** A shorter wait could not tell a stuck thread from one that the system has not scheduled. */
const minWaitMs = 1_000;
/** The pause between two polls doubles from 1 ms up to this length. */
const maxPauseMs = 32;

/**
 * Waits until a node's state machine is idle or begins another call, and then returns null. If the node reports the
 * call as stuck instead, it returns what the node waits for. A node that does not reply counts as sound.
 */
export async function findStuckCall(node: RemoteNode, engine: Engine): Promise<string | null> {
  let watchedCall: number | undefined;
  for (let waitedMs = 0, pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, maxPauseMs)) {
    const call = await node.runningCall(minWaitMs);
    if (call === null) return null;
    if (waitedMs < drainMs) watchedCall = call.number;
    if (call.number !== watchedCall) return null;
    if (call.stuck !== null && waitedMs >= minWaitMs) return call.stuck;
    const pause = new Promise<void>((resolve) => setDeadline(engine.platform, pauseMs, resolve));
    // A method takes real time even in a simulation, whose clock must therefore not run ahead of it.
    await Promise.all([pause, waitedMs >= drainMs && engine.freeze(() => heldSleep(pauseMs))]);
    waitedMs += pauseMs;
  }
}
