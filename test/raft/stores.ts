/**
 * The cores of several replicas, driven by hand. A store is written as its member's name and a number: `c1` and `c2` are
 * two disks that were both given the name `c`.
 */
import assert from 'node:assert/strict';
import { asNodeId, asTerm } from '../../src/raft/brands.js';
import type { Configuration } from '../../src/raft/configuration.js';
import type { Effect, HardState, Outcome } from '../../src/raft/effects.js';
import type { CoreEvent } from '../../src/raft/events.js';
import type { Input, TimerName } from '../../src/raft/inputs.js';
import { brokenInvariants } from '../../src/checks/oracles/node-invariants.js';
import { configurationInForce, type Entry, type Snapshot } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import { createState, type RaftState } from '../../src/raft/state.js';
import { step } from '../../src/raft/step.js';
import type { Time } from '../../src/raft/time.js';
import { members, optionsOf, T } from './setup.js';

type WithoutId<I> = I extends unknown ? Omit<I, 'id'> : never;

const nameOf = (store: string): string => store.slice(0, 1);

export function configurationOf(voters: readonly string[], learners: readonly string[] = []): Configuration {
  const places = [...voters, ...learners].map((store) => [nameOf(store), { address: 'host:1', store }]);
  return { ...members(voters.map(nameOf), null, learners.map(nameOf)), places: Object.fromEntries(places) };
}

export class Stores {
  /** The messages in flight, each stamped with the store that sent it. */
  inFlight: Message[] = [];
  readonly outcomes: Outcome['type'][] = [];
  readonly events: (CoreEvent & { readonly store: string })[] = [];
  readonly #states = new Map<string, RaftState>();
  #nowMs = 0;

  /** Starts these stores as the founders of a group, and elects the first. */
  static found(...founders: string[]): Stores {
    const stores = new Stores();
    for (const store of founders) stores.start(store, configurationOf(founders));
    if (founders.length > 1) stores.fire(founders[0] ?? '', 'election');
    stores.exchange(founders);
    return stores;
  }

  get time(): Time {
    return { nowMs: this.#nowMs, runningMs: this.#nowMs };
  }

  /** Without further arguments the store is empty, and belongs to no group. */
  start(
    store: string,
    configuration: Configuration = members([]),
    entries: readonly Entry[] = [],
    hardState: HardState = { currentTerm: asTerm(entries.at(-1)?.term ?? 0), votedFor: null },
  ): RaftState {
    const identity = { id: asNodeId(nameOf(store)), storeName: store, group: 'g', incarnation: 1 };
    const stored = { configuration, entries, hardState };
    const state = createState({ ...identity, ...stored, options: optionsOf({}), seed: 1, isReplica: true });
    this.#states.set(store, state);
    this.step(store, { type: 'start' });
    return state;
  }

  /** Starts the next incarnation of a store whose whole log a snapshot has replaced. */
  restartFrom(store: string, snapshot: Snapshot): void {
    const { id, storeName, group, incarnation, options, currentTerm, votedFor } = this.state(store);
    const stored = { hardState: { currentTerm, votedFor }, base: snapshot, entries: [], snapshot };
    const init = { id, storeName, group, options, seed: 1, isReplica: true, configuration: members([]) };
    this.#states.set(store, createState({ ...init, ...stored, incarnation: incarnation + 1 }));
    this.step(store, { type: 'start' });
  }

  state(store: string): RaftState {
    return this.#states.get(store) ?? assert.fail(`${store} was not started`);
  }

  configuration(store: string): Configuration {
    return configurationInForce(this.state(store).log).configuration;
  }

  step(store: string, input: WithoutId<Input>): Effect[] {
    this.#nowMs += 0.01;
    const effects = step(this.state(store), { ...input, id: 1 }, this.time);
    assert.deepEqual(brokenInvariants(this.state(store)), []);
    for (const effect of effects) {
      if (effect.type === 'send') this.inFlight.push({ ...effect.message, fromStore: store });
      if (effect.type === 'observe') this.events.push({ ...effect.event, store });
      if (effect.type === 'reply') this.outcomes.push(effect.outcome.type);
    }
    return effects;
  }

  receive(store: string, message: Message): Effect[] {
    return this.step(store, { type: 'message', message, arrived: this.time });
  }

  fire(store: string, timer: TimerName): void {
    const { generation } = this.state(store).timers[timer];
    this.step(store, { type: 'timer', timer, generation, waitingContact: null });
  }

  advance(ms: number): void {
    this.#nowMs += ms;
  }

  /** Lets all leases expire, and loses the messages in flight. */
  pause(): void {
    this.#nowMs += 10 * T;
    this.inFlight = [];
  }

  /** Asks the leader for these members. Like `Replica.changeMembers`, it keeps the places of those that leave. */
  change(leader: string, voters: readonly string[], learners: readonly string[] = []): void {
    const known = this.configuration(leader);
    const { oldVoters: _, ...wanted } = configurationOf(voters, learners);
    const target = { ...wanted, places: { ...known.places, ...wanted.places } };
    this.step(leader, { type: 'changeMembers', requestId: 1, target, known });
    this.fire(leader, 'heartbeat');
  }

  /** Delivers the messages among these stores, each to every store of its addressee's name, until none is left. */
  exchange(stores: readonly string[], passes: (message: Message) => boolean = () => true): void {
    const isDue = (message: Message): boolean =>
      stores.includes(message.fromStore ?? '') && stores.map(nameOf).includes(message.to) && passes(message);
    for (let next = this.inFlight.find(isDue); next !== undefined; next = this.inFlight.find(isDue)) {
      this.inFlight.splice(this.inFlight.indexOf(next), 1);
      for (const store of stores) if (nameOf(store) === next.to) this.receive(store, next);
    }
  }

  /** Removes the newest message of this type from one store to one name. */
  take<K extends Message['type']>(type: K, from: string, to: string): Extract<Message, { type: K }> {
    const at = this.inFlight.findLastIndex((m) => m.type === type && m.fromStore === from && m.to === to);
    assert.ok(at >= 0, `${from} has sent no ${type} to ${to}`);
    return this.inFlight.splice(at, 1)[0] as Extract<Message, { type: K }>;
  }
}

/** Removes `toStore`, so that the rule of addressing does not hide the rule under test. */
export function unaddressed<M extends Message>(message: M): M {
  return { ...message, toStore: undefined };
}
