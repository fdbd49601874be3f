/**
 * One seeded history. A cluster serves clients under random faults while its safety is checked continuously.
 * The faults then stop, and the cluster must elect a leader and commit within a time limit. The seed
 * determines the plan, and the plan determines the whole history.
 */
import { asNodeId } from '../../raft/brands.js';
import { invariant, InvariantError } from '../../raft/invariant.js';
import { longestTimeout } from '../../raft/options.js';
import { createRandom } from '../../raft/random.js';
import { Scheduler, type Run } from './scheduler.js';
import { RegisterClients } from './register-clients.js';
import { revive, injectFault, type Fault } from './faults.js';
import { MemberHistory } from './members/history.js';
import { isMemberFault, type MemberFault } from './members/plan.js';
import type { SituationObserver } from './members/situations.js';
import { Replicas } from './replicas.js';
import { SafetyChecker } from '../oracles/safety.js';
import { SafetyViolation } from '../oracles/violation.js';
import { isSettled, membersOf, livenessProbe } from '../../lab/core-simulator/settled.js';
import { TraceHash } from './trace-hash.js';
import { joinObservers, type WorldObserver } from '../../lab/core-simulator/observer.js';
import { World } from '../../lab/core-simulator/world.js';
import { faultPhaseEnd, type HistoryPlan } from './history-plan.js';

export interface HistoryResult {
  readonly nodes: number;
  readonly steps: number;
  readonly virtualMs: number;
  /** The number of faults that were injected before the history ended. */
  readonly faults: number;
  readonly committed: number;
  /** The number of client operations in the linearizability check. */
  readonly operations: number;
  /** The trace hash, which is the same for identical histories on every JavaScript engine. */
  readonly hash: string;
  /** The first rule violation, or null if there was none. */
  readonly violation: { readonly rule: string; readonly detail: string; readonly atMs: number } | null;
}

/**
 * Runs a plan to its end or to the first violation. `observer` also sees every step, for example to print a
 * trace.
 */
export function runHistory(
  plan: HistoryPlan,
  observer: WorldObserver & SituationObserver = {},
  clients: RegisterClients = new RegisterClients(createRandom(plan.clientSeed)),
): HistoryResult {
  const checker = new SafetyChecker();
  const hash = new TraceHash();
  let world: World | null = null;
  const counted = { struck: 0 };
  let violation: HistoryResult['violation'] = null;
  try {
    const before = [observer, hash.observer()];
    const stage =
      plan.members === undefined
        ? createStage(plan, joinObservers([...before, checker.observer(), clients]))
        : new MemberHistory(plan.world, plan.members, checker, joinObservers([...before, clients]), observer);
    world = stage.world;
    runFaultPhase(stage, plan.faults, clients, counted);
    checker.checkAll();
    stage.recover();
    checker.checkAll();
    clients.check();
  } catch (error) {
    violation = { ...violationOf(error), atMs: world?.nowMs ?? 0 };
  }
  return {
    nodes: world?.nodes.length ?? 0,
    steps: world?.steps ?? 0,
    virtualMs: world?.nowMs ?? 0,
    faults: counted.struck,
    committed: checker.committed.length,
    operations: clients.completed,
    hash: hash.digest(),
    violation,
  };
}

/** Any error counts as a violation, so that its seed is reported, shrunk and replayed like the others. */
function violationOf(error: unknown): { readonly rule: string; readonly detail: string } {
  if (error instanceof SafetyViolation) return { rule: error.rule, detail: error.message };
  if (error instanceof InvariantError) return { rule: 'assertion', detail: error.message };
  return { rule: 'no exceptions', detail: String(Error.isError(error) ? error.stack : error) };
}

/** A world together with the behavior of the fault phase and the recovery phase. */
interface Stage {
  readonly world: World;
  readonly run: Run;
  /** The minimum number of steps in the fault phase. */
  readonly steps: number;
  /** The factor by which the clients' pauses between requests are multiplied. */
  readonly slowness: number;
  injectFault(fault: Fault | MemberFault): ReturnType<typeof injectFault>;
  /** Runs the recovery phase. */
  recover(): void;
}

function createStage(plan: HistoryPlan, observer: WorldObserver): Stage {
  let replicas = null as Replicas | null;
  const world = new World(
    plan.world,
    observer,
    plan.replicas === null ? null : (created) => (replicas = new Replicas(created)),
  );
  const run: Run = replicas?.run ?? ((forMs, until) => world.run(forMs, until));
  return {
    world,
    run,
    steps: replicas === null ? faultPhaseEnd.steps : faultPhaseEnd.stepsOfReplicas,
    // Slow the clients down for replicas, so that the step budget goes to elapsed time and faults rather than
    // to writes.
    slowness: replicas === null ? 1 : 10,
    injectFault: (fault) => {
      invariant(!isMemberFault(fault), 'only the profile `members` has an operator');
      return injectFault(world, fault, replicas);
    },
    recover: () => recover(world, run),
  };
}

/**
 * Runs the fault phase: injects the scheduled faults and client requests until the history is long enough.
 */
function runFaultPhase(
  stage: Stage,
  faults: HistoryPlan['faults'],
  clients: RegisterClients,
  counted: { struck: number },
): void {
  const { world, run, steps, slowness } = stage;
  const scheduler = new Scheduler(world, run);
  const wanted = Math.min(faultPhaseEnd.faults, faults.length);
  let isOver = false;
  const at = (atMs: number, callback: () => void): void => {
    scheduler.at(atMs, () => {
      callback();
      isOver = world.steps >= steps && counted.struck >= wanted;
    });
  };
  const call = (): void => at(world.nowMs + slowness * clients.act(world), call);
  at(0, call);
  for (const { atMs, fault } of faults) {
    at(atMs, () => {
      counted.struck += 1;
      const ending = stage.injectFault(fault);
      if (ending !== null) at(world.nowMs + ending.afterMs, ending.end);
    });
  }
  scheduler.run(faultPhaseEnd.virtualMs, () => isOver);
}

/**
 * Runs the recovery phase: repairs all faults, then requires a leader to be elected and a value to be
 * committed on every node.
 */
function recover(world: World, run: Run): void {
  world.heal();
  for (const { id } of world.nodes) {
    world.restart(id);
    world.repairDisk(id);
    world.setStuck(id, false);
  }
  const { electionTimeoutMs } = world.options.core;
  const boundsMs = world.nodes.map(
    ({ state: { options } }) => longestTimeout(options) + options.electionJitterMs,
  );
  const boundMs = 40 * Math.max(...boundsMs);
  // Wait for stalls and pending writes, which last up to 400 ms.
  run(500);
  for (const { id } of world.nodes) revive(world, id);
  const settled = (): boolean => isSettled(world);
  const isLive = (): boolean =>
    settled() && membersOf(world).every(({ machine }) => machine.registers.has(livenessProbe.write));
  const endMs = world.nowMs + boundMs;
  while (world.nowMs < endMs) {
    if (!run(endMs - world.nowMs, settled)) break;
    // Event loop lag may depose this leader and lose the proposal, in which case the loop proposes again.
    world.propose(world.leader()?.id ?? asNodeId('n1'), livenessProbe);
    if (run(electionTimeoutMs, isLive)) return;
  }
  throw new SafetyViolation('liveness', `nothing was committed everywhere within ${boundMs} ms`);
}
