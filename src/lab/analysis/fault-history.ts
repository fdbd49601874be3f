/** Keeps the periods in which injected faults impaired each node and link. It reads no clock. */
import type { ResolvedClusterOptions } from '../../options/cluster-options.js';
import type { Delay } from '../../options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import type { ClusterEvent } from '../../supervision/events.js';
import {
  appliesTo,
  dropsAll,
  layersOf,
  perfectLink,
  type ResolvedLinkPolicy,
} from '../../supervision/routing/link.js';
import { breaksLink, isLinkEvent, type LinkEvent } from '../blame/broken-links.js';

export type Timing = Pick<ResolvedClusterOptions, 'electionTimeoutMs' | 'heartbeatMs'>;

/** The messages that a leader needs in order to remain leader. */
const vitalKinds = ['heartbeat', 'heartbeatReply', 'entries', 'entriesReply'] as const;
const burdenParts = ['hog', 'memory', 'flood'] as const;
/** The faults of a node that `heal()` ends. */
const healableParts = ['stallDisk', 'slowDisk', 'hog', 'memory', 'flood'] as const;

type NodePart = 'down' | 'hung' | (typeof healableParts)[number];

/** What a fault impairs: a node, or one kind of message on a link. */
export type Part = `${NodePart} ${NodeId}` | `${(typeof vitalKinds)[number]} ${NodeId}>${NodeId}`;

/** Whether a fault stops its part always, or only randomly or under load. Milder faults are not kept. */
type Effect = 'certain' | 'possible';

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

export class FaultHistory {
  readonly #timing: Timing;
  readonly #periods = new Map<Part, FaultPeriod[]>();
  readonly #policies = new Map<string, ResolvedLinkPolicy>();

  constructor(timing: Timing) {
    this.#timing = timing;
  }

  /** Processes one event. Only the supervisor reports faults, so they arrive in order. */
  see(event: ClusterEvent, nodeIds: readonly NodeId[]): void {
    if (isLinkEvent(event))
      for (const from of nodeIds) for (const to of nodeIds) if (from !== to) this.#seeLink(event, from, to);
    for (const [part, effect] of this.#effectsOnNode(event))
      for (const id of event.node === null ? nodeIds : [event.node])
        this.#set(`${part} ${id}`, effect, event);
  }

  /** Returns the faults of these parts that were in force at some time in the range, oldest first. */
  during(parts: readonly Part[], fromMs: number, untilMs: number = fromMs): FaultPeriod[] {
    return parts
      .flatMap((part) => this.#periods.get(part) ?? [])
      .filter((period) => period.fromMs <= untilMs && period.untilMs >= fromMs)
      .toSorted((a, b) => a.fromMs - b.fromMs);
  }

  #seeLink(event: LinkEvent, from: NodeId, to: NodeId): void {
    const cut = breaksLink(event, from, to);
    if (cut === null) return;
    const link = `${from}>${to}` as const;
    if (event.type === 'healed' || event.type === 'nodeHealed') this.#policies.delete(link);
    if (event.type === 'linkSet') this.#policies.set(link, event.policy);
    const policy = {
      ...perfectLink,
      ...this.#policies.get(link),
      ...(event.type === 'linkSet' ? {} : { cut }),
    };
    for (const kind of vitalKinds) {
      const layers = layersOf(policy).filter((layer) => appliesTo(layer, kind));
      const effect = dropsAll(policy, kind) ? 'certain' : possibleIf(this.#areSevere(layers));
      this.#set(`${kind} ${link}`, effect, event);
    }
  }

  /** Whether the loss or the delay of these policies together can cause a timeout. */
  #areSevere(layers: readonly ResolvedLinkPolicy[]): boolean {
    let [loss, delayMs] = [0, 0];
    for (const layer of layers) {
      loss += (1 - loss) * layer.loss;
      delayMs += longestMs(layer.delay) + (layer.reordering.share > 0 ? layer.reordering.withinMs : 0);
    }
    return (
      loss ** (this.#timing.electionTimeoutMs / this.#timing.heartbeatMs) > negligibleProbability ||
      this.#isLong(delayMs)
    );
  }

  #effectsOnNode(event: ClusterEvent): (readonly [NodePart, Effect | null])[] {
    switch (event.type) {
      case 'crashed':
      case 'shutDown':
      case 'exited':
        return [['down', 'certain']];
      case 'nodeStarted':
      case 'restarted':
        return [
          ['down', null],
          ['hung', null],
        ];
      case 'hung':
        return [['hung', 'certain']];
      case 'resumed':
        return [['hung', null]];
      case 'diskStalled':
        return [['stallDisk', 'possible']];
      case 'diskSlowed':
        return [['slowDisk', possibleIf(this.#isLong(longestMs(event.delay.delay)))]];
      case 'burdened': {
        const { burden } = event;
        if (burden === null) return burdenParts.map((part) => [part, null]);
        return [[burden.type, possibleIf(burden.type !== 'hog' || this.#isLong(burden.forMs))]];
      }
      case 'faultHealed':
        return healableParts.filter((part) => part === event.fault).map((part) => [part, null]);
      case 'healed':
      case 'nodeHealed':
        return healableParts.map((part) => [part, null]);
      default:
        return [];
    }
  }

  /** Whether a pause of this length can use up an election timeout, if it happens twice as in a round trip. */
  #isLong(ms: number): boolean {
    return 2 * ms + this.#timing.heartbeatMs >= this.#timing.electionTimeoutMs;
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
  return (['down', 'hung', ...healableParts] as const).map((part) => `${part} ${id}` as const);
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
