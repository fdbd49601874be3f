/** Keeps the periods in which injected faults impaired each node and link. It reads no clock. */
import { ActiveFaults, healableFaults, type NodeFault } from '../../runtime/client/active-faults.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import type { Delay } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import {
  appliesTo,
  dropsAll,
  layersOf,
  type ResolvedLinkPolicy,
} from '../../runtime/supervision/routing/link.js';
import { toleratedShare } from '../result/cases/tolerance.js';

/** The options that decide whether a fault is severe enough to cause a timeout. */
export type Timing = Pick<ResolvedClusterOptions, 'electionTimeoutMs' | 'heartbeatMs'> &
  Partial<Pick<ResolvedClusterOptions, 'rules' | 'quorumPatience'>>;

/** The messages that a leader needs in order to remain leader. */
const vitalKinds = ['heartbeat', 'heartbeatReply', 'entries', 'entriesReply'] as const;

/** What a fault impairs: a node, or one kind of message on a link. */
export type Part = `${NodeFault} ${NodeId}` | `${(typeof vitalKinds)[number]} ${NodeId}>${NodeId}`;

/** Whether a fault stops its part always, or only randomly or under load. Milder faults are not kept. */
type Effect = 'certain' | 'possible';

/** The time in which one fault impaired one part. `untilMs` is infinite while its end is unknown. */
export interface FaultPeriod {
  readonly event: ClusterEvent;
  readonly effect: Effect;
  readonly fromMs: number;
  untilMs: number;
}

/** The number of periods kept for each part. */
const maxPeriods = 1000;
/** Message loss is harmless if it drops all heartbeats of an election timeout less often than this. */
const negligibleProbability = 1e-4;

/** The recent faults that were severe enough to cost a leader its leadership. */
export class FaultHistory {
  readonly #heartbeatMs: number;
  /** The shortest silence that can cost a leader its role. */
  readonly #toleratedMs: number;
  readonly #periods = new Map<Part, FaultPeriod[]>();
  readonly #active = new ActiveFaults();

  constructor(timing: Timing) {
    this.#heartbeatMs = timing.heartbeatMs;
    this.#toleratedMs = toleratedShare(timing) * timing.electionTimeoutMs;
  }

  /**
   * Processes one event. Only the supervisor reports faults, so they arrive in order.
   *
   * @param origin The event that began the fault of a link, if `event` only replays it.
   */
  see(event: ClusterEvent, nodeIds: readonly NodeId[], origin: ClusterEvent = event): void {
    const { links, nodes } = this.#active.see(event, nodeIds);
    for (const { from, to, policy } of links)
      for (const kind of vitalKinds)
        this.#set(`${kind} ${from}>${to}`, this.#effectOnLink(policy, kind), origin);
    for (const { node, fault, setBy } of nodes)
      this.#set(`${fault} ${node}`, setBy === null ? null : this.#effectOnNode(event), event);
  }

  /** Returns the faults of these parts that were in force at some time in the range, oldest first. */
  during(parts: readonly Part[], fromMs: number, untilMs: number = fromMs): FaultPeriod[] {
    return parts
      .flatMap((part) => this.#periods.get(part) ?? [])
      .filter((period) => period.fromMs <= untilMs && period.untilMs >= fromMs)
      .toSorted((a, b) => a.fromMs - b.fromMs);
  }

  /** Returns for how long in the range, in ms, the faults let no voter reach a majority of the voters. */
  withoutQuorumMs(voters: readonly NodeId[], fromMs: number, untilMs: number): number {
    const changesMs = this.during([...this.#periods.keys()], fromMs, untilMs)
      .flatMap((period) => [period.fromMs, period.untilMs])
      .filter((ms) => fromMs < ms && ms < untilMs);
    let totalMs = 0;
    let sinceMs = fromMs;
    for (const ms of [...new Set(changesMs), untilMs].toSorted((a, b) => a - b)) {
      if (!this.#hasQuorum(voters, (sinceMs + ms) / 2)) totalMs += ms - sinceMs;
      sinceMs = ms;
    }
    return totalMs;
  }

  #hasQuorum(voters: readonly NodeId[], atMs: number): boolean {
    const isStopped = (part: Part): boolean =>
      this.during([part], atMs).some(({ effect }) => effect === 'certain');
    const isCut = (from: NodeId, to: NodeId): boolean =>
      vitalKinds.every((kind) => isStopped(`${kind} ${from}>${to}`));
    const running = voters.filter((id) => !isStopped(`down ${id}`) && !isStopped(`hung ${id}`));
    return running.some(
      (a) => 2 * running.filter((b) => !isCut(a, b) && !isCut(b, a)).length > voters.length,
    );
  }

  /** The losses and delays of all layers of a policy add up, and may cause a timeout only together. */
  #effectOnLink(policy: ResolvedLinkPolicy, kind: (typeof vitalKinds)[number]): Effect | null {
    if (dropsAll(policy, kind)) return 'certain';
    let loss = 0;
    let delayMs = 0;
    for (const layer of layersOf(policy).filter((each) => appliesTo(each, kind))) {
      loss += (1 - loss) * layer.loss;
      delayMs += longestMs(layer.delay) + (layer.reordering.share > 0 ? layer.reordering.withinMs : 0);
    }
    const heartbeats = this.#toleratedMs / this.#heartbeatMs;
    return possibleIf(loss ** heartbeats > negligibleProbability || this.#isLong(delayMs));
  }

  #effectOnNode(event: ClusterEvent): Effect | null {
    if (event.type === 'diskSlowed') return possibleIf(this.#isLong(longestMs(event.delay.delay)));
    if (event.type === 'burdened')
      return possibleIf(event.burden?.type !== 'hog' || this.#isLong(event.burden.forMs));
    return event.type === 'diskStalled' ? 'possible' : 'certain';
  }

  /** Whether a pause of this length can cost a leader its role, if it happens twice as in a round trip. */
  #isLong(ms: number): boolean {
    return 2 * ms + this.#heartbeatMs >= this.#toleratedMs;
  }

  #set(part: Part, effect: Effect | null, event: ClusterEvent): void {
    const fromMs = event.type === 'exited' ? (event.restartAtMs ?? event.closedAtMs) : event.atMs;
    const untilMs = (event.type === 'diskStalled' ? event.untilMs : null) ?? Infinity;
    const periods = this.#periods.get(part) ?? [];
    const last = periods.at(-1);
    if (last !== undefined && last.untilMs > fromMs) {
      // A repeated fault continues the first one, but a new delay, loss or load is another fault.
      const isNewSetting =
        effect === 'possible' && ['linkSet', 'diskSlowed', 'burdened'].includes(event.type);
      const continues = last.effect === effect && !isNewSetting;
      last.untilMs = continues ? untilMs : fromMs;
      if (continues) return;
    }
    if (effect !== null)
      this.#periods.set(part, [...periods.slice(1 - maxPeriods), { event, effect, fromMs, untilMs }]);
  }
}

/** Returns every part of a node, apart from its links. */
export function partsOf(id: NodeId): Part[] {
  return (['down', 'hung', ...healableFaults] as const).map((part) => `${part} ${id}` as const);
}

function possibleIf(isSevere: boolean): Effect | null {
  return isSevere ? 'possible' : null;
}

/** Returns the longest delay that is likely to occur. */
function longestMs(delay: Delay | null): number {
  if (delay === null) return 0;
  switch (delay.type) {
    case 'fixed':
      return delay.ms;
    case 'lognormal':
      return delay.medianMs * Math.exp(3 * delay.sigma);
    case 'sampled':
      return delay.ms.reduce((a, b) => Math.max(a, b));
    default:
      return delay.maxMs;
  }
}
