/** Drives one node's Raft core by hand, with peers scripted by the test. `CheckedDriver` checks every step. */
import assert from 'node:assert/strict';
import { asNodeId, asTerm, type NodeId, type Term } from '../../src/raft/brands.js';
import { otherVoters, type Members } from '../../src/raft/configuration.js';
import type { Effect, SetTimerEffect } from '../../src/raft/effects.js';
import type { JsonValue } from '../../src/base/json-value.js';
import type { Input, TimerName } from '../../src/raft/inputs.js';
import { baseAt, configurationInForce, type Snapshot } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import type { RaftState } from '../../src/raft/state.js';
import type { Time } from '../../src/raft/time.js';
import { CheckedDriver } from './checked-driver.js';
import { Outcome } from './outcome.js';
import { Peer } from './peer.js';
import { stateOf, T, type Setup } from './setup.js';

/** A node that has just started as a follower. If it has a stored term, its restart wait of T is running. */
export function follower(setup: Setup = {}): TestNode {
  const node = new TestNode(setup);
  node.start();
  return node;
}

/** A started node whose restart wait, if any, has passed, but whose timer has not fired yet. */
export function quietFollower(setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.advance(T);
  return node;
}

/**
 * A follower that has just received a heartbeat from `leaderId`, in term 1 unless it starts in a later term.
 */
export function followerOf(leaderId: string, setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.peer(leaderId).appends({ term: Math.max(1, setup.term ?? 0) });
  return node;
}

/** A node that has won its pre-vote, if it needs one, and asks for votes. */
export function candidate(setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.stand();
  return node;
}

/** A leader elected by all other voters, which has received no AppendEntries reply yet. */
export function leader(setup: Setup = {}): TestNode {
  const node = follower(setup);
  if (node.state.role === 'follower') node.stand();
  for (const peer of node.otherVoters()) if (node.state.role === 'candidate') node.peer(peer).repliesToVote();
  assert.equal(node.state.role, 'leader');
  return node;
}

export class TestNode {
  readonly state: RaftState;
  /** The effects of `start`. */
  started: Outcome = new Outcome([]);
  /** All effects so far. */
  readonly effects: Effect[] = [];
  /** The clocks have different origins, so that confusing them fails a test. */
  nowMs = 1_000_000;
  runningMs = 500;
  #inputs = 0;
  readonly #driver: CheckedDriver;

  constructor(setup: Setup = {}) {
    this.state = stateOf(setup);
    this.#driver = new CheckedDriver(this.state);
  }

  get time(): Time {
    return { nowMs: this.nowMs, runningMs: this.runningMs };
  }

  /** A copy of the node's state, without the event counter. */
  snapshot(): Omit<RaftState, 'nextEventId'> {
    const { nextEventId: _, ...known } = structuredClone(this.state);
    return known;
  }

  otherVoters(): NodeId[] {
    return otherVoters(configurationInForce(this.state.log).configuration, this.state.id);
  }

  /** Advances both clocks without firing timers. A smaller `runningMs` simulates a stall. */
  advance(ms: number, runningMs: number = ms): void {
    this.nowMs += ms;
    this.runningMs += runningMs;
  }

  start(): Outcome {
    this.started = this.step({ type: 'start', id: this.#nextInput() });
    return this.started;
  }

  receive(message: Message, arrived: Time = this.time, stalledSinceMs?: number): Outcome {
    return this.step({ type: 'message', id: this.#nextInput(), message, arrived, stalledSinceMs });
  }

  /** Advances time to the armed timer's deadline, if needed, and fires the timer. */
  fire(timer: TimerName, waitingContact: Time | null = null): Outcome {
    const armed = this.timer(timer);
    const lateMs = (armed.clock === 'now' ? this.nowMs : this.runningMs) - armed.deadlineMs;
    if (lateMs < 0) this.advance(-lateMs);
    return this.expire(timer, armed.generation, waitingContact);
  }

  /** Delivers a timer expiry now, whether or not the timer is due. */
  expire(timer: TimerName, generation: number, arrived: Time | null = null): Outcome {
    const waitingContact = arrived && { arrived, sentMs: 0 };
    return this.step({ type: 'timer', id: this.#nextInput(), timer, generation, waitingContact });
  }

  /** @param term The only term in which the value may be appended. */
  propose(value: JsonValue, requestId = 1, term?: Term): Outcome {
    const proposal = { type: 'command', json: JSON.stringify(value) } as const;
    const request = { requestId, proposal, ...(term !== undefined && { term }) };
    return this.step({ type: 'propose', id: this.#nextInput(), requests: [request] });
  }

  /** Proposes values as one batch. Their request ids count up from 1. */
  proposeAll(values: readonly JsonValue[]): Outcome {
    const requests = values.map((value, place) => {
      return { requestId: place + 1, proposal: { type: 'command', json: JSON.stringify(value) } as const };
    });
    return this.step({ type: 'propose', id: this.#nextInput(), requests });
  }

  asksToRead(...requestIds: readonly number[]): Outcome {
    return this.step({ type: 'read', id: this.#nextInput(), requestIds });
  }

  /** Reports that the state machine has saved a snapshot up to and including `index`. */
  takesSnapshot(index: number): Outcome {
    const snapshot = { ...baseAt(this.state.log, index), bytes: 100 };
    return this.step({ type: 'snapshotTaken', id: this.#nextInput(), snapshot });
  }

  /** Reports that the state machine has installed a leader's snapshot. */
  installs(snapshot: Snapshot): Outcome {
    return this.step({ type: 'snapshotInstalled', id: this.#nextInput(), snapshot });
  }

  /** Requests a leadership transfer, by default to the best successor. */
  transfer(to: string | null = null, requestId = 1): Outcome {
    const id = this.#nextInput();
    return this.step({ type: 'transfer', id, requestId, to: to === null ? null : asNodeId(to) });
  }

  /** @param known the members as the client knows them */
  changeMembers(target: Members, known: Members, requestId = 1): Outcome {
    return this.step({ type: 'changeMembers', id: this.#nextInput(), requestId, target, known });
  }

  storeFails(): Outcome {
    return this.step({ type: 'storeFailed', id: this.#nextInput(), error: 'no space left' });
  }

  exitOf(node: string, about: { readonly term: number; readonly incarnation?: number }): Outcome {
    return this.step({
      type: 'peerExited',
      id: this.#nextInput(),
      node: asNodeId(node),
      incarnation: about.incarnation ?? 1,
      term: asTerm(about.term),
    });
  }

  /** Makes the node a candidate: its election timer fires, and every peer grants the pre-vote. */
  stand(): Outcome {
    let outcome = this.fire('election');
    for (const peer of this.otherVoters()) {
      if (this.state.role === 'follower') outcome = this.peer(peer).repliesToPreVote();
    }
    assert.equal(this.state.role, 'candidate');
    return outcome;
  }

  /** The timer as its driver sees it; it must be armed. */
  timer(timer: TimerName): SetTimerEffect {
    const armed = this.#driver.armed.get(timer);
    assert.ok(armed !== undefined, `${timer} is not armed`);
    return armed;
  }

  /** The armed timers of the node's role. `resend.test.ts` covers the timer `resend`. */
  armed(): TimerName[] {
    return [...this.#driver.armed.keys()].filter((timer) => timer !== 'resend').toSorted();
  }

  /** How long until an armed timer fires. */
  remainingMs(timer: TimerName): number {
    const { deadlineMs, clock } = this.timer(timer);
    return deadlineMs - (clock === 'now' ? this.nowMs : this.runningMs);
  }

  /** A scripted peer that sends messages to this node. */
  peer(id: string, incarnation = 1): Peer {
    return new Peer(this, asNodeId(id), incarnation);
  }

  #nextInput(): number {
    this.#inputs += 1;
    return this.#inputs;
  }

  step(input: Input): Outcome {
    const effects = this.#driver.step(input, this.time);
    this.effects.push(...effects);
    return new Outcome(effects);
  }
}

/** Delivers messages among the nodes, oldest first, until none is left. Time does not advance. */
export function exchange(
  nodes: readonly TestNode[],
  sent: readonly Message[],
  isCut: (from: string, to: string) => boolean = () => false,
): void {
  const onTheWay = [...sent];
  for (let message = onTheWay.shift(); message !== undefined; message = onTheWay.shift()) {
    const { from, to } = message;
    const receiver = nodes.find(({ state }) => state.id === to);
    if (receiver === undefined || isCut(from, to)) continue;
    onTheWay.push(...receiver.receive(message).sent);
  }
}
