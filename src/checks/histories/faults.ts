/**
 * The faults of a simulated history. They are plain data, so that they can be generated from a seed, printed,
 * and removed one by one to shrink a failure.
 */
import { asNodeId, type NodeId } from '../../raft/brands.js';
import { isVoter, type Configuration } from '../../raft/configuration.js';
import { invariant } from '../../raft/invariant.js';
import { configurationInForce } from '../../raft/log.js';
import { drawBetween, drawUint32, type RandomState } from '../../raft/random.js';
import type { Delay } from '../../base/options/delay.js';
import { streamOf } from '../../base/random-streams.js';
import type { World } from '../../lab/core-simulator/world.js';

/**
 * The target of a fault: a node's index, or the leader at the time of injection. Without a leader, the first
 * node is used.
 */
export type Target = number | 'leader';

export type Fault =
  | { readonly type: 'crash'; readonly node: Target; readonly keepWrite: boolean; readonly forMs: number }
  | { readonly type: 'isolate'; readonly node: Target; readonly direction: 'both' | 'in' | 'out' }
  /** Separates the nodes whose bit is set in `side` from all other nodes. */
  | { readonly type: 'partition'; readonly side: number }
  | { readonly type: 'cut'; readonly from: Target; readonly to: Target }
  /** Leaves only the links between one node and the others, except the leader. */
  | { readonly type: 'star'; readonly node: number }
  /** Makes every link lose, duplicate and reorder messages, and changes its delay distribution. */
  | {
      readonly type: 'degrade';
      readonly loss: number;
      readonly duplication: number;
      readonly reordering: number;
      readonly delay: Delay;
    }
  /** Limits the bandwidth for entries on every link. */
  | { readonly type: 'throttle'; readonly bytesPerMs: number }
  | { readonly type: 'heal' }
  | { readonly type: 'stall'; readonly node: Target; readonly forMs: number }
  | { readonly type: 'stallDisk'; readonly node: Target; readonly forMs: number }
  /** The node's state machine reports that it is stuck in a call for `forMs`. */
  | { readonly type: 'stickMachine'; readonly node: Target; readonly forMs: number }
  /**
   * Asks the leader to transfer leadership. Its TimeoutNow message arrives, is lost, arrives `forMs` late, or
   * arrives again after `forMs`.
   */
  | {
      readonly type: 'transfer';
      readonly to: number;
      readonly order: 'arrives' | 'isLost' | 'isLate' | 'isDoubled';
      readonly forMs: number;
    }
  /** Fails the node's next write, and restarts the node after `forMs`. */
  | { readonly type: 'failDisk'; readonly node: Target; readonly forMs: number }
  /**
   * Requests a membership change that adds `more` voters (learners first, then new nodes) and removes
   * `leaves`, which stays as a learner if `learns` is set. Removed nodes are shut down after `forMs`.
   */
  | {
      readonly type: 'changeMembers';
      readonly more: number;
      readonly leaves: Target | null;
      readonly learns: boolean;
      readonly forMs: number;
    }
  | ProcessFault;

/** A fault that disturbs a replica's process without ending it. */
export type ServiceFault =
  /**
   * `freeze` stalls all threads of the process, `sleep` suspends the machine and its monotonic clock, and
   * `block` stalls only the service thread.
   */
  | { readonly type: 'freeze' | 'sleep' | 'block'; readonly node: Target; readonly forMs: number }
  /** Shifts the machine's wall clock by `byMs`. */
  | { readonly type: 'setClock'; readonly node: Target; readonly byMs: number }
  /**
   * `windUp` is a graceful shutdown that takes `forMs` before a leadership transfer. `fail` makes the service
   * unwilling to lead for `forMs`.
   */
  | { readonly type: 'windUp' | 'fail'; readonly node: Target; readonly forMs: number };

/** The faults that apply only to replicas, where each node runs in its own process. */
export type ProcessFault =
  | ServiceFault
  /** Restarts the process with a different election timeout. */
  | { readonly type: 'redeploy'; readonly node: Target; readonly timeoutMs: number };

/** The simulated replica processes that host the nodes of a world. */
interface Processes {
  injectFault(fault: ProcessFault, id: NodeId): void;
}

export interface ScheduledFault<F = Fault> {
  /** The injection time, from the start of the history. */
  readonly atMs: number;
  readonly fault: F;
}

/** Generates faults up to `untilMs`, at random intervals between 0 and 2 · `meanGapMs`. */
export function drawFaults<F>(
  random: RandomState,
  untilMs: number,
  meanGapMs: number,
  draw: () => F,
): ScheduledFault<F>[] {
  const faults: ScheduledFault<F>[] = [];
  for (let atMs = drawBetween(random, 0, meanGapMs); atMs < untilMs;) {
    faults.push({ atMs: roundMs(atMs), fault: draw() });
    atMs += drawBetween(random, 0, 2 * meanGapMs);
  }
  return faults;
}

/** Generates a membership change, which may start while the previous one is still in progress. */
export function drawChange(random: RandomState, nodes: number): Extract<Fault, { type: 'changeMembers' }> {
  return {
    type: 'changeMembers',
    more: drawInt(random, 3),
    leaves: drawInt(random, 4) === 0 ? null : drawTarget(random, nodes),
    learns: drawInt(random, 4) === 0,
    forMs: roundMs(drawBetween(random, 1, 1000)),
  };
}

export function drawStuckMachine(random: RandomState, nodes: number): Fault {
  return {
    type: 'stickMachine',
    node: drawTarget(random, nodes),
    forMs: roundMs(drawBetween(random, 1, 1000)),
  };
}

/** Injects a fault. If the fault needs a follow-up, such as a restart, returns that action and its delay. */
export function injectFault(
  world: World,
  fault: Fault,
  replicas: Processes | null = null,
): { readonly afterMs: number; readonly end: () => void } | null {
  switch (fault.type) {
    case 'crash': {
      const id = idOf(world, fault.node);
      world.crash(id, fault.keepWrite);
      return { afterMs: fault.forMs, end: () => world.restart(id) };
    }
    case 'failDisk': {
      const id = idOf(world, fault.node);
      world.failDisk(id);
      return { afterMs: fault.forMs, end: () => revive(world, id) };
    }
    case 'stickMachine': {
      const id = idOf(world, fault.node);
      world.setStuck(id, true);
      return { afterMs: fault.forMs, end: () => world.setStuck(id, false) };
    }
    case 'isolate': {
      const id = idOf(world, fault.node);
      for (const peer of world.nodes) {
        if (fault.direction !== 'out') world.setLink(peer.id, id, { up: false });
        if (fault.direction !== 'in') world.setLink(id, peer.id, { up: false });
      }
      return null;
    }
    case 'partition':
      for (const from of world.nodes) {
        for (const to of world.nodes) {
          const apart = ((fault.side >> from.index) & 1) !== ((fault.side >> to.index) & 1);
          if (apart) world.setLink(from.id, to.id, { up: false });
        }
      }
      return null;
    case 'star': {
      const hub = world.nodes[fault.node];
      const leader = world.leader();
      for (const from of world.nodes) {
        for (const to of world.nodes)
          world.setLink(from.id, to.id, {
            up: (from === hub || to === hub) && from !== leader && to !== leader,
          });
      }
      return null;
    }
    case 'cut':
      world.setLink(idOf(world, fault.from), idOf(world, fault.to), { up: false });
      return null;
    case 'throttle':
    case 'degrade': {
      const { type: _, ...quality } = fault;
      for (const from of world.nodes) for (const to of world.nodes) world.setLink(from.id, to.id, quality);
      return null;
    }
    case 'transfer':
      return injectTransfer(world, fault);
    case 'heal':
      world.heal();
      return null;
    case 'stall':
      world.stall(idOf(world, fault.node), fault.forMs);
      return null;
    case 'stallDisk':
      world.stallDisk(idOf(world, fault.node), fault.forMs);
      return null;
    case 'changeMembers':
      changeMembers(world, fault, replicas);
      // The process of a removed replica keeps running and may be added again.
      return replicas === null ? { afterMs: fault.forMs, end: () => endRemoved(world) } : null;
    default:
      replicas?.injectFault(fault, idOf(world, fault.node));
      return null;
  }
}

function injectTransfer(
  world: World,
  { to, order, forMs }: Extract<Fault, { type: 'transfer' }>,
): ReturnType<typeof injectFault> {
  const { id: from, state } = world.node(idOf(world, 'leader'));
  const setLinks = (up: boolean): void => {
    for (const peer of world.nodes) world.setLink(from, peer.id, { up });
  };
  const { role, group, incarnation, currentTerm: term, roundCounter } = state;
  // A leader that is already transferring leadership rejects the request, and may send TimeoutNow to its own
  // target in the same turn.
  const addressee = state.transfer?.to ?? idOf(world, to);
  const getsLost = order === 'isLost' || order === 'isLate';
  if (getsLost) setLinks(false);
  world.transfer(from, idOf(world, to));
  if (getsLost) setLinks(true);
  // If the leader must first wait for the target to catch up, its TimeoutNow is delivered like any other
  // message. A leader that steps down because it is no longer a voter has sent none.
  const hasHandedOver = role === 'leader' && state.role === 'follower' && state.roundCounter > roundCounter;
  if (!hasHandedOver || order === 'arrives' || order === 'isLost') return null;
  const message = { group, from, to: addressee, incarnation, term, counter: state.roundCounter } as const;
  return { afterMs: forMs, end: () => world.inject({ type: 'timeoutNow', ...message }) };
}

/** The maximum size to which a group of replicas grows. */
const maxReplicas = 5;

function changeMembers(
  world: World,
  { more, leaves, learns }: Extract<Fault, { type: 'changeMembers' }>,
  replicas: Processes | null,
): void {
  const leader = world.leader();
  if (leader === undefined) return;
  const known = configurationInForce(leader.state.log).configuration;
  const targetId = leaves === null ? null : idOf(world, leaves);
  const leaver = known.voters.find((id) => id === targetId);
  const outsiders = replicas !== null ? world.nodes.map(({ id }) => id).filter((id) => !isIn(known, id)) : [];
  const joining = [...known.learners, ...outsiders].slice(0, more);
  const maxNodes = replicas === null ? Number.POSITIVE_INFINITY : maxReplicas;
  while (joining.length < more && world.nodes.length < maxNodes) {
    const id = asNodeId(`n${world.nodes.length + 1}`);
    world.add(id);
    joining.push(id);
  }
  const voters = [...known.voters.filter((id) => id !== leaver), ...joining];
  const learners = known.learners.filter((id) => !joining.includes(id));
  if (learns && leaver !== undefined) learners.push(leaver);
  // Avoid a sole voter: after a failed write it starts the same term again, which the checks would mistake
  // for a second leader.
  if (voters.length >= (replicas === null ? 2 : 1))
    world.changeMembers(leader.id, { voters, learners }, known);
}

/** Permanently shuts down the nodes that the leader's log shows as former members. */
function endRemoved(world: World): void {
  const leader = world.leader();
  if (leader === undefined || leader.state.leadership?.change !== null) return;
  const { log, commitIndex } = leader.state;
  const { configuration, position } = configurationInForce(log);
  if (configuration.oldVoters !== null || position.index > commitIndex) return;
  for (const { id } of world.nodes) {
    const wasMember = log.configurations.some((earlier) => isIn(earlier.configuration, id));
    if (wasMember && !isIn(configuration, id)) world.remove(id);
  }
}

function isIn(configuration: Configuration, id: NodeId): boolean {
  return isVoter(configuration, id) || configuration.learners.includes(id);
}

/** Restarts a node that is down or whose store has failed. */
export function revive(world: World, id: NodeId): void {
  const node = world.node(id);
  if (node.up && node.state.participating) return;
  world.crash(id);
  world.restart(id);
}

/** Generates a random node, network or disk fault. It never generates a membership change. */
export function drawFault(random: RandomState, nodes: number): Fault {
  const node = drawTarget(random, nodes);
  const forMs = roundMs(drawBetween(random, 1, 400));
  const kind = drawInt(random, 24);
  if (kind < 5) return { type: 'crash', node, keepWrite: drawInt(random, 2) === 0, forMs };
  if (kind < 7) return { type: 'isolate', node, direction: pick(random, ['both', 'in', 'out']) };
  if (kind < 9) return { type: 'partition', side: 1 + drawInt(random, 2 ** nodes - 2) };
  if (kind < 11) return { type: 'cut', from: node, to: drawTarget(random, nodes) };
  if (kind < 15) return { type: 'heal' };
  if (kind < 17) return { type: 'stall', node, forMs };
  if (kind < 18) return { type: 'stallDisk', node, forMs };
  if (kind < 19) return { type: 'failDisk', node, forMs };
  if (kind < 23) {
    const order = pick(random, ['arrives', 'isLost', 'isLate', 'isDoubled'] as const);
    return { type: 'transfer', to: drawInt(random, nodes), order, forMs };
  }
  return {
    type: 'degrade',
    loss: drawBetween(random, 0, 0.3),
    duplication: drawBetween(random, 0, 0.3),
    reordering: drawBetween(random, 0, 0.5),
    delay: drawDelay(random),
  };
}

/** Picks a random delay distribution with a typical value between 0.1 and 20 ms. */
export function drawDelay(random: RandomState): Delay {
  const ms = roundMs(drawBetween(random, 0.1, 20));
  return pick<Delay>(random, [
    { type: 'fixed', ms },
    { type: 'uniform', minMs: 0, maxMs: 2 * ms },
    { type: 'lognormal', medianMs: ms, sigma: 1 },
    { type: 'longTailed', minMs: ms / 4, maxMs: 400 },
  ]);
}

/** Generates a random fault of a replica's process. */
export function drawProcessFault(
  random: RandomState,
  nodes: number,
  electionTimeoutMs: number,
): ProcessFault {
  const node = drawTarget(random, nodes);
  const kind = drawInt(random, 9);
  if (kind < 5) {
    const forMs = roundMs(drawBetween(random, 1, 30 * electionTimeoutMs));
    return { type: pick(random, ['freeze', 'sleep', 'block', 'windUp', 'fail'] as const), node, forMs };
  }
  if (kind === 5) return { type: 'setClock', node, byMs: roundMs(drawBetween(random, -1000, 2000)) };
  return { type: 'redeploy', node, timeoutMs: roundMs(electionTimeoutMs * 2 ** drawBetween(random, -2, 4)) };
}

/** Draws the share of peers that have an exit socket: none, some, or all as on one machine. */
export function drawExitSocketShare(seed: number): number {
  return pick(streamOf(seed, 'exit sockets'), [0, 0.5, 0.5, 1]);
}

export function drawInt(random: RandomState, below: number): number {
  return drawUint32(random) % below;
}

export function pick<T>(random: RandomState, choices: readonly [T, ...T[]]): T {
  return choices[drawInt(random, choices.length)] ?? choices[0];
}

/** Picks the target of a fault. Half of all faults hit the leader, where they do the most damage. */
function drawTarget(random: RandomState, nodes: number): Target {
  return drawInt(random, 2) === 0 ? 'leader' : drawInt(random, nodes);
}

function idOf(world: World, target: Target): NodeId {
  const node = (target === 'leader' ? world.leader() : world.nodes[target]) ?? world.nodes[0];
  invariant(node !== undefined, 'a world has nodes');
  return node.id;
}

/** Rounds to whole microseconds, so that a fault schedule can be printed and parsed again exactly. */
export function roundMs(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
