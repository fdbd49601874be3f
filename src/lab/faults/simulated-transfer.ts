/** The faults `transfer` and `shutdown` in virtual time. Each returns the time from which its election counts. */
import type { NodeId } from '../../raft/brands.js';
import { World } from '../core-simulator/world.js';

/** A leader that has failed this many transfers stays, and the election ends without a winner. */
const maxAttempts = 20;
/** The wait for the outcome of one transfer, in election timeouts. Long links and split votes can take many. */
const maxTimeouts = 20;

/** As on threads, a failed transfer is repeated, and only the last attempt is timed. */
export function simulateTransfer(world: World, leader: NodeId, running: Pick<World, 'run'>): number {
  for (let attempt = 1; ; attempt += 1) {
    const atMs = world.nowMs;
    // Unlike a shutdown, a transfer has no time limit, so it waits for a paused leader or its successor.
    const pausedMs = world.node(leader).stalledUntilNs / 1e6 - atMs;
    if (pausedMs > 0 && running.run(pausedMs, () => isReplaced(world, leader))) return atMs;
    if (tryTransfer(world, leader, running) || attempt === maxAttempts) return atMs;
  }
}

/** As on threads, a leader whose transfer fails stops all the same. */
export function simulateShutdown(world: World, leader: NodeId, running: Pick<World, 'run'>): number {
  const atMs = world.nowMs;
  if (!tryTransfer(world, leader, running)) world.crash(leader, true);
  return atMs;
}

/** Requests a transfer, and runs until it has an outcome. Returns false if the node still leads, or leads again. */
function tryTransfer(world: World, leader: NodeId, running: Pick<World, 'run'>): boolean {
  const { state } = world.node(leader);
  const leadsAsUsual = (): boolean => state.role === 'leader' && state.transfer === null;
  world.transfer(leader);
  // The request waits in the mailbox while the leader writes.
  if (leadsAsUsual() && !running.run(2 * state.timeoutMs, () => !leadsAsUsual())) return false;
  running.run(maxTimeouts * state.timeoutMs, () => isReplaced(world, leader) || leadsAsUsual());
  return isReplaced(world, leader) || !leadsAsUsual();
}

function isReplaced(world: World, leader: NodeId): boolean {
  return (world.leader()?.id ?? leader) !== leader;
}
