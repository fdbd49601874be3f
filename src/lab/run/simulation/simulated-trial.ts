/** Simulates one trial of a case: a new cluster, its loads, its fault and the election that follows. */
import { asTerm, type NodeId } from '../../../raft/brands.js';
import { invariant } from '../../../raft/invariant.js';
import { createRandom, drawBetween, drawUint32, type RandomState } from '../../../raft/random.js';
import { LostLeader } from '../../core-simulator/lost-leader.js';
import type { SimulatedNode } from '../../core-simulator/node.js';
import { isSettled } from '../../core-simulator/settled.js';
import type { World } from '../../core-simulator/world.js';
import { timedOut } from '../../analysis/no-leader.js';
import type { LeaderLoss } from '../../analysis/analyse.js';
import { simulateDivergence } from '../../faults/diverge-logs.js';
import { hasPlainLinks, heartbeatsToLearnLinks, preferredLeader } from '../../model/network.js';
import type { Cell } from '../../model/cell.js';
import { SimulatedClients } from '../../client/simulated-clients.js';
import { electionLimitMs } from '../../watch/waiting.js';
import { runUntil, WorldLog, type ObservedElection } from './world-log.js';
import { faults } from '../../model/faults.js';
import { injectors } from '../../faults/injectors.js';
import { drawPhaseWaitMs } from '../../model/timer-phases.js';
import { hasOutlasted, mayKeepLeader } from '../../faults/kept-leader.js';
import { streamOf } from '../../../base/random-streams.js';
import { learningMs } from '../../model/learning-time.js';
import { SimulatedPauses } from './simulated-pauses.js';
import { createWorld, delaysOf, exitNoticeDelayMs } from './simulated-world.js';
import { longestTimeout } from '../../../raft/options.js';
import { longestPauseMs, meanPeriodMs, type Load } from '../../load/load.js';
import { pausesOf } from '../../load/loads.js';

/** Returns the function that simulates the trial of one seed. */
export function simulationOf(cell: Cell): (seed: number, log: WorldLog) => ObservedElection {
  const { fault, clients, cluster, logs } = cell;
  const definition = fault === null ? null : faults[fault];
  if (fault !== null && injectors[fault].simulate === null)
    return (seed, log) => simulateStart(cell, seed, log);
  const loads = pausesOf(cell);
  // A prepared state has no history. An adaptive timeout is learnt and messages are lost before the fault, and
  // only a running leader ranks its successors by priority.
  const needsHistory =
    loads.length > 0 ||
    clients !== null ||
    cluster.adaptiveTimeout !== null ||
    !hasPlainLinks(cell) ||
    preferredLeader(cell) !== null;
  if (!definition?.takesPreparedLogs || needsHistory)
    return (seed, log) => simulateLoss(cell, loads, seed, log);
  const lost = new LostLeader({
    voters: cluster.voters,
    mailbox: cluster.mailbox,
    logs,
    core: cluster,
    ...delaysOf(cell),
    exitNoticeDelayMs,
  });
  const { id: leader, term, survivors } = lost;
  return (seed, log) => {
    const world = lost.crash(seed, log.observer);
    return log.finish(world, electionLimitMs(cluster), { fault, leader, term, atMs: world.nowMs, survivors });
  };
}

function simulateStart(cell: Cell, seed: number, log: WorldLog): ObservedElection {
  const { voters } = cell.cluster;
  const world = createWorld(cell, seed, log.observer);
  return log.finish(world, electionLimitMs(cell.cluster), {
    fault: cell.fault,
    leader: null,
    term: asTerm(0),
    atMs: 0,
    survivors: voters,
  });
}

/**
 * Simulates the full sequence: elects a leader, waits until it is stable, and injects the fault. Unlike a
 * prepared state, such a leader can react to the fault.
 */
function simulateLoss(cell: Cell, loads: readonly Load[], seed: number, log: WorldLog): ObservedElection {
  const random = createRandom(seed);
  const { cluster, fault, clients: load } = cell;
  const inject = fault === null ? null : injectors[fault].simulate;
  invariant(fault !== null && inject !== null, 'a simulated leader loss needs a fault that can be simulated');
  const limitMs = trialLimitMs(loads, cell);
  let clients: SimulatedClients | null = null;
  const world = createWorld(cell, drawUint32(random), {
    ...log.observer,
    replied: (_node, requestId, outcome) => clients?.replied(requestId, outcome),
  });
  let leader = settledLeader(world, cell, random);
  const startOver = (): ObservedElection =>
    simulateLoss(cell, loads, drawUint32(random), new WorldLog(log.isFull, log.trouble));
  log.forget();
  if (cell.logs === 'different' && load === null) {
    if (!simulateDivergence(world, leader, random)) return startOver();
    // As on threads, one more heartbeat reaches all followers.
    world.run(cluster.heartbeatMs);
  }
  if (load !== null) {
    // Start the clients only after the cluster is stable, because logs are never equal while clients write.
    const times = { delay: delaysOf(cell).linkDelay, exitMs: exitNoticeDelayMs };
    clients = new SimulatedClients(world, load, leader.id, times, random);
    runUntil(clients, limitMs, () => clients?.first(0, 0) !== null);
  }
  (clients ?? world).run(drawBetween(random, 0, cluster.heartbeatMs));
  if (loads.length > 0) {
    joinSchedule(world, loads, { seed, leader: leader.id, log });
    (clients ?? world).run(timeUnderLoadMs(loads, cell));
    // The fault hits the current leader. Starting over would favor the leaders that no pause has hit.
    leader = currentLeader(world, clients ?? world, cell, limitMs, random);
    log.forgetEarlierElections();
  }
  // As on threads, start over if the leader changed before the fault could be injected.
  if (leader !== world.leader()) return startOver();
  const term = leader.state.currentTerm;
  const survivors = cluster.voters.filter((id) => id !== leader.id);
  const atMs = inject(world, leader.id, clients ?? world) ?? world.nowMs;
  const loss: LeaderLoss = { fault, leader: leader.id, term, atMs, survivors };
  if (!leader.up) clients?.ended(leader.id);
  const isKept = (): boolean =>
    mayKeepLeader(fault, cluster) && hasOutlasted(world, { id: leader.id, term }, atMs);
  const election = log.finish(clients ?? world, limitMs, loss, isKept);
  if (clients === null || election.keptLeader) return election;
  runUntil(clients, limitMs, () => clients?.first(loss.atMs, term) !== null);
  const served = clients.first(loss.atMs, term);
  return { ...election, outageMs: served === null ? null : served.ackedMs - loss.atMs };
}

/**
 * Runs the world until a leader has stayed stable for three heartbeats, or has learnt the links between
 * regions. Retries if another leader takes over in that time. As on threads, a preferred leader gets the
 * leadership by a transfer.
 * @throws {ElectorateError} `trialTimedOut`. With some delays and timeouts, no leader is elected or none
 * lasts.
 */
export function settledLeader(world: World, cell: Cell, random: RandomState): SimulatedNode {
  const limitMs = electionLimitMs(cell.cluster);
  const preferred = preferredLeader(cell);
  const heartbeats = cell.regions === undefined ? 3 : heartbeatsToLearnLinks(cell);
  while (world.nowMs < limitMs) {
    runUntil(world, limitMs, () => isSettled(world));
    const leader = world.leader();
    if (leader !== undefined && preferred !== null && leader.id !== preferred) {
      world.transfer(leader.id, preferred);
      world.run(leader.state.timeoutMs, () => world.leader() !== leader);
      continue;
    }
    const { heartbeatMs } = cell.cluster;
    world.run(
      heartbeats * heartbeatMs + drawBetween(random, 0, heartbeatMs) + drawPhaseWaitMs(cell.cluster, random),
    );
    if (leader !== undefined && leader === world.leader() && isSettled(world)) return leader;
  }
  const advice = 'Check that the election timeout is well above the link and store delays.';
  throw timedOut(cell, `The simulated cluster did not settle within ${limitMs} ms`, advice);
}

/** A trial joins the schedule in one of this many periods after the first, so that loads meet at different phases. */
const joinedPeriods = 4;

/** Starts the loads at a random phase of their schedule, so that a long period makes a trial no longer. */
function joinSchedule(
  world: World,
  loads: readonly Load[],
  { seed, leader, log }: { readonly seed: number; readonly leader: NodeId; readonly log: WorldLog },
): SimulatedPauses {
  const periodMs = Math.max(...loads.map((load) => load.file?.durationMs ?? meanPeriodMs(load)));
  return new SimulatedPauses(world, loads, {
    seed,
    leader,
    fromMs: drawBetween(streamOf(seed, 'phase of the loads'), periodMs, joinedPeriods * periodMs),
    untilMs: Infinity,
    onResume: log.isFull ? (node, pausedMs) => log.resumed(node, pausedMs, world.nowMs) : undefined,
  });
}

/** The election that a pause causes usually ends within this many timeouts. */
const timeoutsAfterPause = 3;
/** Fewer than 1 % of the pauses with a random length last more than this many times their mean. */
const meansPerLongPause = 5;
/**
 * A trial can join a file in the middle of a pause, so it need not outlast the longest one. After this many timeouts,
 * the cluster is as it would be after any longer part of a pause.
 */
const maxReplayedTimeouts = 10;

/** Returns the length that hardly any pause of a load exceeds. */
function longPauseMs(load: Load): number {
  return load.cycle?.hasRandomLength ? meansPerLongPause * load.cycle.forMs : longestPauseMs(load);
}

/** Returns how long a trial waits for a leader. Under each load, its candidate and a voter may pause in turn. */
export function trialLimitMs(loads: readonly Load[], { cluster }: Cell): number {
  return loads.reduce((ms, load) => ms + Math.ceil(2 * longPauseMs(load)), electionLimitMs(cluster));
}

/**
 * Returns how long the loads run before the fault, so that it can meet any part of a pause or of its election, and an
 * adaptive timeout that has settled.
 */
export function timeUnderLoadMs(loads: readonly Load[], cell: Cell): number {
  const { electionTimeoutMs, heartbeatMs } = cell.cluster;
  const electionMs = timeoutsAfterPause * electionTimeoutMs;
  const timesMs = loads.map((load) =>
    load.cycle !== null
      ? Math.max(longPauseMs(load), load.cycle.forMs + electionMs)
      : Math.min(longPauseMs(load), maxReplayedTimeouts * longestTimeout(cell.cluster)) + electionMs,
  );
  const longestMs = Math.max(...loads.map(longPauseMs));
  return Math.max(...timesMs) + learningMs(cell, longestMs + heartbeatMs);
}

/**
 * Returns the leader. If there is none, it waits for the next one's first commit and a random part of a heartbeat.
 * @throws {ElectorateError} `trialTimedOut`
 */
function currentLeader(
  world: World,
  running: Pick<World, 'run'>,
  cell: Cell,
  limitMs: number,
  random: RandomState,
): SimulatedNode {
  const isLed = (): boolean => world.leader()?.state.leadership?.ready === true;
  for (const endMs = world.nowMs + limitMs; !isLed() && world.nowMs < endMs;)
    if (running.run(limitMs, isLed)) running.run(drawBetween(random, 0, cell.cluster.heartbeatMs));
  const leader = world.leader();
  if (leader !== undefined && isLed()) return leader;
  const advice = 'Try a longer election timeout or shorter pauses.';
  throw timedOut(cell, `The simulated cluster had no leader under its load for ${limitMs} ms`, advice);
}
