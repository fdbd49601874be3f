/**
 * Simulated clients that read and write replicated registers and record their history. A client retries a
 * write through crashes and leader changes until it gets a reply.
 */
import { maxSessions } from '../../base/limits.js';
import type { Outcome } from '../../raft/effects.js';
import type { Ticket } from '../../raft/log.js';
import { drawBetween, type RandomState } from '../../raft/random.js';
import { drawInt } from './faults.js';
import { checkLinearizability, drawHistory, type Operation } from '../oracles/linearizability.js';
import type { Write } from '../../lab/core-simulator/machine.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';
import { SafetyViolation } from '../oracles/violation.js';
import type { World } from '../../lab/core-simulator/world.js';

const keys = 3;
const clients = 4;
/** A client without a reply retries after this time. */
const retryMs = 100;
/**
 * After this time, a client abandons its operation and continues under a new name, because the operation may
 * still take effect.
 */
const timeoutMs = 2000;

interface Client {
  name: number;
  session: Ticket['session'] | null;
  lastNumber: number;
  call: Call | null;
}

interface Call {
  readonly key: number;
  /** The value to write, or null for a read. */
  readonly write: number | null;
  /** The expected value of a compare-and-set, or undefined for other operations. */
  readonly expected: Write['if'];
  readonly calledMs: number;
  ticket: Ticket | null;
  /** The number of times the write was proposed with this ticket. */
  attempts: number;
  askedMs: number;
}

interface Request {
  readonly client: Client;
  readonly call: Call;
  /** The write's ticket, or null if the request is a read or opens a session. */
  readonly ticket: Ticket | null;
}

export class RegisterClients {
  readonly #random: RandomState;
  readonly #compares: boolean;
  /** By key, the value that was last read or written. */
  readonly #seen = new Map<number, number | null>();
  readonly #history: Operation[] = [];
  readonly #clients: Client[] = Array.from({ length: clients }, (_, name) => ({
    name,
    session: null,
    lastNumber: 0,
    call: null,
  }));
  /**
   * The session limit. In half of the histories it is below the number of clients, so that sessions expire.
   */
  readonly #maxSessions: number;
  readonly #requests = new Map<number, Request>();
  #lastRequestId = 0;
  readonly #results = new Map<Call, string | null>();
  readonly #owners = new Map<string | null, Call>();
  #lastValue = 0;
  #lastName = clients - 1;

  /** @param compares whether half of the writes are compare-and-set operations */
  constructor(random: RandomState, compares = false) {
    this.#compares = compares;
    this.#random = random;
    this.#maxSessions = drawInt(random, 2) === 0 ? clients - 1 : maxSessions;
  }

  /** The number of operations recorded so far. */
  get completed(): number {
    return this.#history.length;
  }

  /**
   * Makes a random client read or write, usually on the leader. Returns the delay before the next call, in
   * ms.
   */
  act(world: World): number {
    this.#abandonExpired(world.nowMs);
    const client = this.#clients[drawInt(this.#random, clients)];
    const leader = drawInt(this.#random, 4) === 0 ? undefined : world.leader();
    const node = leader ?? world.nodes[drawInt(this.#random, world.nodes.length)];
    if (client !== undefined && node !== undefined) this.#send(world, node, client);
    return drawBetween(this.#random, 0, 60);
  }

  /** Handles a node's reply to a client request. */
  replied({ machine }: SimulatedNode, requestId: number, outcome: Outcome, nowMs: number): void {
    const request = this.#requests.get(requestId);
    if (request === undefined) return;
    this.#requests.delete(requestId);
    const { client, call } = request;
    if (outcome.type === 'readable') {
      this.#finish(client, call, machine.registers.get(call.key) ?? null, nowMs);
    } else if (outcome.type !== 'committed') {
      call.askedMs = Number.NEGATIVE_INFINITY;
    } else if (request.ticket === null) {
      client.session = outcome.index;
      call.askedMs = Number.NEGATIVE_INFINITY;
    } else if (typeof machine.lastResult === 'string') {
      this.#checkResult(call, machine.lastResult);
      this.#finish(client, call, Number(machine.lastResult) > 0 ? call.write : null, nowMs);
    } else {
      this.#expire(client, call);
    }
  }

  /** Abandons the pending operations and returns the complete history. */
  end(): readonly Operation[] {
    this.#abandonExpired(Number.POSITIVE_INFINITY);
    return this.#history;
  }

  /**
   * Checks the clients' history for linearizability.
   * @throws SafetyViolation with a timeline of the history if it is not linearizable
   */
  check(): void {
    const verdict = checkLinearizability(this.end());
    if (!verdict.linearizable) {
      throw new SafetyViolation('linearizability', `no order explains this history\n${drawHistory(verdict)}`);
    }
  }

  #send(world: World, { id }: SimulatedNode, client: Client): void {
    client.call ??= this.#newCall(world.nowMs);
    const { call } = client;
    if (world.nowMs - call.askedMs < retryMs) return;
    call.askedMs = world.nowMs;
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    if (call.write !== null && call.ticket === null && client.session !== null) {
      client.lastNumber += 1;
      const number = client.lastNumber;
      call.ticket = { session: client.session, number, unanswered: number };
    }
    const { key, write, ticket } = call;
    this.#requests.set(requestId, { client, call, ticket });
    if (write === null) {
      world.read(id, requestId);
    } else if (ticket === null) {
      world.request(id, { type: 'session', limit: this.#maxSessions }, requestId);
    } else {
      call.attempts += 1;
      const json = JSON.stringify({ write: key, value: write, if: call.expected } satisfies Write);
      world.request(id, { type: 'command', json, ticket }, requestId);
    }
  }

  #newCall(calledMs: number): Call {
    const key = drawInt(this.#random, keys);
    const isWrite = drawInt(this.#random, 2) === 0;
    if (isWrite) this.#lastValue += 1;
    const write = isWrite ? this.#lastValue : null;
    const compares = isWrite && this.#compares && drawInt(this.#random, 2) === 0;
    const expected = compares ? (this.#seen.get(key) ?? null) : undefined;
    return { key, write, expected, calledMs, ticket: null, attempts: 0, askedMs: Number.NEGATIVE_INFINITY };
  }

  /** Checks that every attempt of a write returns the same result, and that no other write returns it. */
  #checkResult(call: Call, result: string | null): void {
    const known = this.#results.get(call) ?? result;
    const owner = this.#owners.get(result) ?? call;
    if (known !== result || owner !== call) {
      throw new SafetyViolation(
        'exactly once',
        `${call.write} returned two different results: ${known} and ${result}`,
      );
    }
    this.#results.set(call, result);
    this.#owners.set(result, call);
  }

  /** Handles an expired session, after which the outcome of earlier attempts is unknown. */
  #expire(client: Client, call: Call): void {
    if (client.call !== call) return;
    client.session = null;
    if (call.attempts > 1) {
      this.#abandon(client, call);
      return;
    }
    call.ticket = null;
    call.attempts = 0;
    call.askedMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Completes an operation.
   * @param seen the value that was read or written, or null if there was none
   */
  #finish(client: Client, call: Call, seen: number | null, nowMs: number): void {
    if (client.call !== call) return;
    client.call = null;
    if (seen !== null) this.#seen.set(call.key, seen);
    this.#record(client, call, seen, nowMs);
  }

  #abandonExpired(nowMs: number): void {
    for (const client of this.#clients) {
      const { call } = client;
      if (call !== null && nowMs - call.calledMs >= timeoutMs) this.#abandon(client, call);
    }
  }

  #abandon(client: Client, call: Call): void {
    this.#record(client, call, null, null);
    client.call = null;
    this.#lastName += 1;
    client.name = this.#lastName;
  }

  #record(
    { name }: Client,
    { key, write, expected, calledMs }: Call,
    seen: number | null,
    returnedAt: number | null,
  ): void {
    // A read without a reply does not constrain the history.
    if (write === null && returnedAt === null) return;
    this.#history.push({
      client: `c${name}`,
      key: `k${key}`,
      kind: write === null ? 'read' : expected === undefined ? 'write' : 'cas',
      value: (write ?? seen)?.toString() ?? null,
      ...(expected !== undefined && { expected: expected?.toString() ?? null }),
      ...(expected !== undefined && returnedAt !== null && { done: seen !== null }),
      calledAt: calledMs,
      returnedAt,
    });
  }
}
