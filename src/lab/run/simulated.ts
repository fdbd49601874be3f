/**
 * Measures elections in virtual time, at thousands per second. A seed always gives the same election, so the
 * few that need a timeline are simulated again with full recording.
 */
import { fixedDelay } from '../../base/options/delay.js';
import { asTerm } from '../../raft/brands.js';
import { invariant } from '../../raft/invariant.js';
import { createRandom, drawBetween, drawUint32, type RandomState } from '../../raft/random.js';
import { internId } from '../core-simulator/intern.js';
import { LostLeader } from '../core-simulator/lost-leader.js';
import type { SimulatedNode } from '../core-simulator/node.js';
import { isSettled } from '../core-simulator/settled.js';
import type { WorldObserver } from '../core-simulator/observer.js';
import { World } from '../core-simulator/world.js';
import type { WorldOptions } from '../core-simulator/world-options.js';
import { timedOut } from '../analysis/no-leader.js';
import { noCosts, type LeaderLoss } from '../analysis/analyse.js';
import { isWon, type Election } from '../result/election.js';
import type { Trouble } from '../result/trouble.js';
import type { Task } from './cell-log.js';
import type { Job, SimulationPool } from './simulation-pool.js';
import { simulateDivergence } from '../faults/diverge-logs.js';
import {
  delayBetween,
  hasPlainLinks,
  heartbeatsToLearnLinks,
  pairsOf,
  preferredLeader,
} from '../model/network.js';
import type { Cell } from '../model/cell.js';
import { SimulatedClients } from '../client/simulated-clients.js';
import { timelineOf } from '../analysis/timeline.js';
import { electionLimitMs } from '../watch/waiting.js';
import { simulateStability } from './simulated-stability.js';
import { TroubleWatch } from './trouble-watch.js';
import { runUntil, WorldLog, type ObservedElection } from './world-log.js';
import { faults } from '../model/faults.js';
import { injectors } from '../faults/injectors.js';
import { drawPhaseWaitMs } from '../model/timer-phases.js';
import { hasOutlasted, mayKeepLeader } from '../faults/kept-leader.js';

/** The time from a thread's exit until its peers are notified: a port's `close` event plus one message. */
const exitNoticeDelayMs = 0.3;
/** A duration longer than any election. */
const foreverMs = 1e9;
/** A case is abandoned if this many elections in a row, from its start, elect no leader. */
const hopelessAfter = 20;

interface SimulatedElection {
  readonly election: Election;
  readonly trouble: readonly Trouble[];
}

/** Simulates the election of each seed. `run` is the number of the first. */
export const electionJob: Job<{ readonly cell: Cell; readonly run: number }, number, SimulatedElection> = {
  name: 'elections',
  prepare: ({ cell, run }) => {
    const simulate = simulationOf(cell);
    return (seed, at) => {
      const { analysis, log, messages, outageMs, keptLeader } = simulate(seed, new WorldLog(false));
      const measured = {
        run: run + at,
        atMs: analysis.loss.atMs,
        messages,
        outageMs,
        keptLeader,
        lateMs: {},
      };
      return { election: analysis.election(measured), trouble: log.trouble };
    };
  },
};

/**
 * Simulates the task's elections and passes each to `task.found`, in the same order for any pool.
 * @throws {ElectorateError} `trialTimedOut` if no leader becomes stable. Also throws the signal's reason.
 */
export async function simulateElections(cell: Cell, task: Task, pool: SimulationPool): Promise<void> {
  const random = createRandom(task.seed);
  const seeds = Array.from({ length: task.elections }, () => drawUint32(random));
  const simulate = simulationOf(cell);
  // Each election without a winner is simulated up to its time limit. Figure 16, which has different logs,
  // measures how often that happens.
  const first = seeds.slice(0, hopelessAfter);
  const hasLeader = (seed: number): boolean => {
    const { analysis, keptLeader } = simulate(seed, new WorldLog(false));
    return analysis.hasWinner || keptLeader;
  };
  const isHopeless = cell.logs === 'equal' && seeds.length > first.length && !first.some(hasLeader);
  let stability: ReturnType<typeof simulateStability>;
  task.deferStability?.(
    () =>
      (stability ??= simulateStability(
        cell,
        (observer) => createWorld(cell, task.seed, observer),
        new TroubleWatch(task.recordTrouble),
      )),
  );
  let hasKeptLeader = false;
  const report = ({ election, trouble }: SimulatedElection, seed: number): void => {
    if (hasKeptLeader) return;
    hasKeptLeader = election.keptLeader === true;
    for (const each of trouble) task.recordTrouble(each);
    task.found({
      election,
      costs: () => (isWon(election) ? simulate(seed, new WorldLog(true)).analysis.costs : noCosts),
      timeline: () => {
        // An election without a winner has thousands of identical rounds up to the time limit, so it gets no
        // timeline.
        if (!isWon(election)) return null;
        const again = simulate(seed, new WorldLog(true));
        return timelineOf(again.analysis.loss, again.log.events);
      },
    });
  };
  const inputs = isHopeless ? first : seeds;
  // A leader that outlasts its fault ends the case, so batches that double in size waste little work after it.
  let size = mayKeepLeader(cell.fault, cell.cluster) ? 1 : inputs.length;
  for (let at = 0; at < inputs.length; at += size, size *= 2) {
    const work = { setting: { cell, run: task.run + at }, inputs: inputs.slice(at, at + size) };
    await pool.run(electionJob, work, task.signal, report);
    if (hasKeptLeader) return;
  }
  if (!isHopeless) return;
  const what = `None of the first ${hopelessAfter} simulated elections had a winner within ${electionLimitMs(cell.cluster)} ms`;
  task.giveUp(timedOut(cell, what));
}

function simulationOf(cell: Cell): (seed: number, log: WorldLog) => ObservedElection {
  const { fault, clients, cluster, logs } = cell;
  const definition = fault === null ? null : faults[fault];
  if (fault !== null && injectors[fault].simulate === null)
    return (seed, log) => simulateStart(cell, seed, log);
  // A prepared state has no history. An adaptive timeout is learnt and messages are lost before the fault, and
  // only a running leader ranks its successors by priority.
  const needsHistory =
    clients !== null ||
    cluster.adaptiveTimeout !== null ||
    !hasPlainLinks(cell) ||
    preferredLeader(cell) !== null;
  if (!definition?.takesPreparedLogs || needsHistory) return (seed, log) => simulateLoss(cell, seed, log);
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
    return log.finish(world, cell, { fault, leader, term, atMs: world.nowMs, survivors });
  };
}

function simulateStart(cell: Cell, seed: number, log: WorldLog): ObservedElection {
  const { voters } = cell.cluster;
  const world = createWorld(cell, seed, log.observer);
  return log.finish(world, cell, {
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
function simulateLoss(cell: Cell, seed: number, log: WorldLog): ObservedElection {
  const random = createRandom(seed);
  const { cluster, fault, clients: load } = cell;
  const inject = fault === null ? null : injectors[fault].simulate;
  invariant(fault !== null && inject !== null, 'a simulated leader loss needs a fault that can be simulated');
  let clients: SimulatedClients | null = null;
  const world = createWorld(cell, drawUint32(random), {
    ...log.observer,
    replied: (_node, requestId, outcome) => clients?.replied(requestId, outcome),
  });
  const leader = settledLeader(world, cell, random);
  const startOver = (): ObservedElection =>
    simulateLoss(cell, drawUint32(random), new WorldLog(log.isFull, log.trouble));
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
    runUntil(clients, cell, () => clients?.first(0, 0) !== null);
  }
  (clients ?? world).run(drawBetween(random, 0, cluster.heartbeatMs));
  // As on threads, start over if the leader changed before the fault could be injected.
  if (leader !== world.leader()) return startOver();
  const term = leader.state.currentTerm;
  const survivors = cluster.voters.filter((id) => id !== leader.id);
  const atMs = inject(world, leader.id, clients ?? world) ?? world.nowMs;
  const loss: LeaderLoss = { fault, leader: leader.id, term, atMs, survivors };
  if (!leader.up) clients?.ended(leader.id);
  const isKept = (): boolean =>
    mayKeepLeader(fault, cluster) && hasOutlasted(world, { id: leader.id, term }, atMs);
  const election = log.finish(clients ?? world, cell, loss, isKept);
  if (clients === null || election.keptLeader) return election;
  runUntil(clients, cell, () => clients?.first(loss.atMs, term) !== null);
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
function settledLeader(world: World, cell: Cell, random: RandomState): SimulatedNode {
  const limitMs = electionLimitMs(cell.cluster);
  const preferred = preferredLeader(cell);
  const heartbeats = cell.regions === undefined ? 3 : heartbeatsToLearnLinks(cell);
  while (world.nowMs < limitMs) {
    runUntil(world, cell, () => isSettled(world));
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

/** Creates a simulated cluster with the options of a cell. All nodes start at time 0. */
export function createWorld(cell: Cell, seed: number, observer: WorldObserver): World {
  const { voters, rules, mailbox } = cell.cluster;
  const world = new World(
    {
      seed,
      configuration: { voters: voters.map(internId), oldVoters: null, learners: [] },
      core: cell.cluster,
      ...delaysOf(cell),
      exitNoticeDelayMs: rules.exitNotice ? exitNoticeDelayMs : foreverMs,
      mailbox,
    },
    observer,
  );
  if (hasPlainLinks(cell)) return world;
  for (const [from, to] of pairsOf(voters)) {
    const delay = delayBetween(cell, from, to) ?? world.options.linkDelay;
    world.setLink(from, to, { delay, loss: cell.linkLoss ?? 0 });
  }
  return world;
}

function delaysOf({
  linkDelay,
  storeDelay,
  logs,
}: Cell): Pick<WorldOptions, 'linkDelay' | 'storeDelay' | 'termStoreDelay'> {
  invariant(linkDelay !== null && storeDelay !== null, 'a simulated case has a link delay and a store delay');
  // Only figure 16 uses different logs. In its model, a write that only adopts a term takes no time, so that
  // without jitter the same candidates collide forever.
  return { linkDelay, storeDelay, ...(logs === 'different' ? { termStoreDelay: fixedDelay(0) } : {}) };
}
