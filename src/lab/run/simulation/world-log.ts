/** Records the events of a simulated election, and analyses them. */
import { causeOf, type Cause } from '../../../runtime/actor/cause.js';
import type { NodeId } from '../../../raft/brands.js';
import type { PersistEffect } from '../../../raft/effects.js';
import type { CoreEvent } from '../../../raft/events.js';
import type { ActorEvent, EventStamp } from '../../../runtime/actor/node-events.js';
import type { SimulatedNode } from '../../core-simulator/node.js';
import type { WorldObserver } from '../../core-simulator/observer.js';
import { World } from '../../core-simulator/world.js';
import { ElectionAnalysis, type LeaderLoss } from '../../analysis/analyse.js';
import type { KeptEvent } from '../../watch/recorder.js';
import { withTrouble, type Trouble } from '../../result/format/trouble.js';
import { TroubleWatch } from '../log/trouble-watch.js';

/** A simulated election that has ended. */
export interface ObservedElection {
  readonly analysis: ElectionAnalysis;
  readonly log: WorldLog;
  /** The number of messages sent from the loss of the leader until all nodes knew the new one. */
  readonly messages: number;
  readonly outageMs: number | null;
  readonly keptLeader: boolean;
}

/**
 * Advances virtual time until the condition holds or the time limit passes.
 * @param running The world, or the clients that drive it.
 */
export function runUntil(running: Pick<World, 'run'>, limitMs: number, until: () => boolean): void {
  if (!until()) running.run(limitMs, until);
}

type Observation = CoreEvent | ActorEvent;

/**
 * Returns an observer that passes simulated events to `see`, in the same form as events from threads.
 * @param isFull Whether to include writes and the input that caused each event.
 */
export function observerOf(
  isFull: boolean,
  see: (event: Observation, stamp: EventStamp) => void,
): WorldObserver {
  const emit = (node: SimulatedNode, id: number, event: Observation, atMs: number): void => {
    const cause = isFull ? causeOf(node.handled, node.lastInputId, node.handledNs / 1e6) : unknownCause;
    see(event, { id, cause, node: node.id, incarnation: node.state.incarnation, atMs });
  };
  const writesBeganMs: number[] = [];
  /** One input can cause several sequential writes. Each starts when the previous one ends. */
  const emitWrite = (node: SimulatedNode, { hardState, entries }: PersistEffect, nowMs: number): void => {
    const beganMs = Math.max(node.handledNs / 1e6, writesBeganMs[node.index] ?? 0);
    writesBeganMs[node.index] = nowMs;
    const write = { hardState: hardState !== null, entries: entries.length };
    const durationMs = nowMs - beganMs;
    emit(node, 0, { type: 'written', durationMs, heldMs: durationMs, ...write }, nowMs);
  };
  return {
    observed: (node, { id, event }, nowMs) => emit(node, id, event, nowMs),
    ...(isFull ? { written: emitWrite } : {}),
  };
}

/** Records the events of one simulated world, in the same form as events from threads. */
export class WorldLog {
  readonly isFull: boolean;
  readonly observer: WorldObserver;
  trouble: readonly Trouble[];
  readonly #seen: (readonly [Observation, EventStamp])[] = [];
  #analysis: ElectionAnalysis | null = null;
  readonly #sentMs: number[] = [];

  /**
   * Creates an empty log.
   * @param isFull Whether to include writes and the input that caused each event.
   * @param trouble The trouble of the earlier attempts at this election.
   */
  constructor(isFull: boolean, trouble: readonly Trouble[] = []) {
    const watch = new TroubleWatch((added) => void (this.trouble = withTrouble(this.trouble, added)));
    this.trouble = trouble;
    this.isFull = isFull;
    this.observer = {
      sent: (_node, _message, nowMs) => void this.#sentMs.push(nowMs),
      ...observerOf(isFull, (event, stamp) => {
        watch.seeSimulated(event, stamp);
        if (isFull || this.#analysis === null) this.#seen.push([event, stamp]);
        this.#analysis?.see(event, stamp);
      }),
    };
  }

  get events(): KeptEvent[] {
    return this.#seen.map(([event, stamp]) => ({ ...event, ...stamp }) as KeptEvent);
  }

  /** Discards the events so far, which precede the election. */
  forget(): void {
    this.#seen.length = 0;
  }

  /** Discards each node's events up to the moment when it last found a leader. Only a campaign in progress remains. */
  forgetEarlierElections(): void {
    const campaigning = new Set<NodeId>();
    const found = new Set<NodeId>();
    const kept = this.#seen.toReversed().filter(([{ type }, { node }]) => {
      if (type === 'leaderKnown' || type === 'ready') found.add(node);
      if (found.has(node)) return false;
      if (type === 'suspected' || type === 'roundOpened') campaigning.add(node);
      return true;
    });
    this.forget();
    for (const each of kept.toReversed()) if (campaigning.has(each[1].node)) this.#seen.push(each);
  }

  /** Records the end of an injected pause, as a node's thread would report it. */
  resumed({ id: node, state: { incarnation } }: SimulatedNode, durationMs: number, atMs: number): void {
    this.#seen.push([
      { type: 'stalled', durationMs, burdenMs: durationMs, gcMs: 0, omitted: 0 },
      { id: 0, cause: unknownCause, node, incarnation, atMs },
    ]);
  }

  /**
   * Runs the election to its end and analyses it.
   * @param running The world, or the clients that drive it.
   * @param isKept Whether the leader has outlasted its fault, which ends the wait for an election.
   */
  finish(
    running: Pick<World, 'run'>,
    limitMs: number,
    loss: LeaderLoss,
    isKept?: () => boolean,
  ): ObservedElection {
    const analysis = new ElectionAnalysis(loss);
    for (const [event, stamp] of this.#seen) analysis.see(event, stamp);
    this.#analysis = analysis;
    runUntil(running, limitMs, () => analysis.isOver || isKept?.() === true);
    const messages = this.#sentMs.reduce((count, atMs) => count + Number(atMs >= loss.atMs), 0);
    return { analysis, log: this, messages, outageMs: null, keptLeader: isKept?.() === true };
  }
}

const unknownCause: Cause = causeOf(null, -1, 0);
