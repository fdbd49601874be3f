/**
 * One incarnation of a replica's node. Its actor runs on the supervisor's thread, which owns the sockets, so a message
 * goes from a socket to the mailbox and from a turn to a socket without a copy, and wakes no other thread.
 *
 * The thread outlives the node. This class therefore does what the exit of a node's own thread would do: it turns an
 * exception into the end of this incarnation, silences the node, and releases the store for the next one.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { ElectorateError } from '../base/errors.js';
import { failureOf, type Failure, type FailureError } from '../base/failure.js';
import { flattenMessage } from '../base/flat-entries.js';
import { startTimeoutMs, stopGraceMs } from '../base/limits.js';
import { workerPlatform, type Platform } from '../base/platform.js';
import { slowStart } from '../base/text/exit-reasons.js';
import { nodeEventLoop } from '../base/time/clock.js';
import type { Cancel } from '../base/time/event-loop.js';
import type { Starvation } from '../base/time/starvation.js';
import { learnTimerResolution } from '../base/time/timer-resolution.js';
import type { NodeId, Term } from '../raft/brands.js';
import { invariant } from '../raft/invariant.js';
import type { ConfigurationInForce } from '../raft/log.js';
import { Actor } from '../runtime/actor/actor.js';
import type { EventSink, NodeHost } from '../runtime/actor/host.js';
import type { Delivery, NodeInput, NodeSettings } from '../runtime/actor/node-ports.js';
import type { Replies, Requests } from '../runtime/actor/node-requests.js';
import { serveCalls } from '../runtime/actor/remote-calls.js';
import { nodeRuntime, type Runtime } from '../runtime/actor/runtime.js';
import { SharedCounters } from '../runtime/actor/shared-counters.js';
import { MachineParent } from '../runtime/machine/machine-parent.js';
import { Incarnation } from '../runtime/supervision/incarnation.js';
import { startError, uncaughtFailure, type NodeThreadListener } from '../runtime/supervision/node-thread.js';
import { runWithWarmUp } from '../runtime/supervision/warm-up/schedule.js';

/** The clients of a node: the local service, and those of the peers. */
interface NodeClients {
  readonly events: EventSink;
  reply(replies: Replies): void;
  /** Called once, after the node's last reply and event. */
  close(): void;
}

export class LocalNode extends Incarnation {
  /** The code stays compiled through a restart, so only the first incarnation warms it up. */
  static #hasRunOnThread = false;

  readonly id: NodeId;
  readonly incarnation: number;
  /** Carries the calls to `NodeControl`. They are rare, and peers send them in the format of this port. */
  readonly controlPort: MessagePort;
  readonly opened: Incarnation['opened'];
  readonly exited: Promise<void>;
  readonly counters: SharedCounters = new SharedCounters(SharedCounters.allocate());

  readonly #settings: NodeSettings;
  readonly #listener: NodeThreadListener;
  readonly #starvation: Pick<Starvation, 'isStarved'>;
  readonly #calls = new MessageChannel();
  /** Null without a state machine. */
  readonly #machine: MachineParent | null;
  readonly #opening = Promise.withResolvers<{ threadId: number | null; term: Term }>();
  readonly #cancelStartLimit: Cancel;
  #cancelStopLimit: Cancel | null = null;
  #clients: NodeClients | null = null;
  #actor: Actor | null = null;
  /** The input that has arrived while the store opens. */
  #early: ((actor: Actor) => void)[] = [];
  /** Whether the node has fallen silent for good. */
  #isClosed = false;
  /** The first known cause of the exit. */
  #failure: Failure | null = null;
  /** Set if a restart at once would fail as this start has. */
  #refused: FailureError | null = null;

  /** The caller must call {@link serve} in the same turn. */
  constructor(
    settings: NodeSettings,
    listener: NodeThreadListener,
    starvation: Pick<Starvation, 'isStarved'>,
  ) {
    super();
    this.id = settings.id;
    this.incarnation = settings.incarnation;
    this.controlPort = this.#calls.port1;
    this.#settings = settings;
    this.#listener = listener;
    this.#starvation = starvation;
    this.#machine = settings.stateMachine === null ? null : new MachineParent(workerPlatform, () => {});
    const limitMs = startTimeoutMs(settings.stateMachineTimeoutMs);
    this.#cancelStartLimit = workerPlatform.afterRunning(limitMs, () => {
      // Treat the timeout as permanent, because a restart would take just as long.
      this.#refused = startError(this.id, failureOf('node', slowStart(limitMs)));
      void this.terminate(slowStart(limitMs));
    });
    this.opened = this.#opening.promise;
    // Prevent an unhandled rejection if the start fails before the supervisor awaits it.
    this.opened.catch(() => undefined);
    this.exited = this.#live();
  }

  /** The newest configuration in the node's log, which may not be durable yet. Null until the store is open. */
  get members(): ConfigurationInForce | null {
    return this.#actor?.members ?? null;
  }

  /** Sets the receivers of the node's replies and events. */
  serve(clients: NodeClients): void {
    this.#clients = clients;
  }

  /**
   * Takes the messages of one frame, which the node validates. Heartbeats, entries and their replies are nearly all
   * traffic, and do not wait for the other sockets, because a second callback would cost a tenth of their CPU time.
   */
  deliver(messages: readonly Delivery[]): void {
    const input = { type: 'deliver', messages } as const;
    if (!messages.every(isReplication)) return this.post(input);
    this.#withActor((actor) => {
      actor.take(input);
      actor.handleMail();
    });
  }

  request(requests: Requests): void {
    this.#withActor((actor) => actor.control.take(requests));
  }

  stop(reason: string): Promise<void> {
    if (this.#isClosed) return this.exited;
    this.#failure ??= failureOf('node', reason);
    this.#withActor((actor) => {
      this.#machine?.stopCalls();
      actor.stop();
    });
    this.#cancelStopLimit ??= workerPlatform.afterRunning(stopGraceMs, () => void this.terminate(reason));
    return this.exited;
  }

  /** A write in progress still delays the exit, because it keeps the store locked. */
  terminate(reason: string): Promise<void> {
    this.#failure ??= failureOf('node', reason);
    this.#actor?.stop();
    this.#close();
    void this.#machine?.close();
    return this.exited;
  }

  /** The turns wait until all sockets have been read, so that the mailbox decides their order. */
  protected post(input: NodeInput): void {
    this.#withActor((actor) => {
      actor.take(input);
      actor.handleMailSoon();
    });
  }

  #withActor(use: (actor: Actor) => void): void {
    const actor = this.#actor;
    if (this.#isClosed) return;
    if (actor === null) this.#early.push(use);
    else this.#guarded(() => use(actor));
  }

  /** Runs code of the node. Its exception must neither end the thread nor count as a peer's malformed frame. */
  #guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (this.#actor === null) throw error;
      this.#actor.fail(error);
    }
  }

  /** Resolves when the node has exited. It does not reject. */
  async #live(): Promise<void> {
    let running: Promise<void> | undefined;
    const run = (parts: Partial<Runtime>): Promise<void> => (running = this.#run(parts));
    const isFirstOnThread = !LocalNode.#hasRunOnThread;
    LocalNode.#hasRunOnThread = true;
    try {
      await learnTimerResolution(nodeEventLoop);
      const isStarved = (): boolean => this.#starvation.isStarved;
      await (isFirstOnThread ? runWithWarmUp(this.#settings, run, { isStarved }) : run({}));
    } catch (error) {
      this.#failure ??= uncaughtFailure(error);
      // If the warm-up has thrown, the actor still runs and holds the store.
      this.#actor?.stop();
      await running?.catch(() => {});
    }
    const failure = this.#failure;
    invariant(failure !== null, 'a node ends only for a reason');
    this.#close();
    this.#opening.reject(this.#refused ?? startError(this.id, failure));
    await this.#machine?.close();
    this.#listener.onExited(failure, this.#refused?.failure ?? null);
  }

  async #run(parts: Partial<Runtime>): Promise<void> {
    const platform = this.#guardedPlatform();
    const runtime = { ...nodeRuntime, platform, loop: platform, ...parts };
    const actor = await Actor.open(this.#settings, this.#createHost(platform), runtime);
    this.#cancelStartLimit();
    if (actor instanceof ElectorateError) {
      const failure = failureOf('store', actor);
      if (this.#failure === null) this.#refused = startError(this.id, failure, failure.code);
      this.#failure ??= failure;
      return;
    }
    this.#actor = actor;
    try {
      const running = actor.run();
      if (this.#isClosed) actor.stop();
      else this.#open(actor);
      await running;
    } finally {
      this.#close();
      await actor.close();
    }
  }

  #open(actor: Actor): void {
    serveCalls(this.#calls.port2, actor.control.methods);
    this.#opening.resolve({ threadId: workerPlatform.osThreadId(), term: actor.storedTerm });
    for (const use of this.#early.splice(0)) this.#withActor(use);
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#early = [];
    this.#cancelStartLimit();
    this.#cancelStopLimit?.();
    this.#calls.port2.close();
    this.#clients?.close();
    this.#listener.onClosed();
  }

  #guardedPlatform(): Platform {
    return {
      ...workerPlatform,
      after: (delayMs, run) => nodeEventLoop.after(delayMs, () => this.#guarded(run)),
      soon: (run) => nodeEventLoop.soon(() => this.#guarded(run)),
    };
  }

  #createHost(platform: Platform): NodeHost {
    const clients = this.#clients;
    const listener = this.#listener;
    const starvation = this.#starvation;
    invariant(clients !== null, 'a node is served from its start');
    return {
      events: clients.events,
      hangGate: null,
      machinePort: this.#machine?.nodePort,
      get isStarved() {
        return starvation.isStarved;
      },
      send: (messages, sentMs) => {
        if (this.#isClosed) return;
        for (const message of messages) this.counters.recordTerm(message);
        listener.onOutgoing(messages.map(flattenMessage), sentMs);
      },
      reply: (replies) => this.#isClosed || clients.reply(replies),
      reportMembers: (members) => this.#isClosed || listener.onMembers(members),
      storeFailed: (failure) => this.#isClosed || listener.onStoreFailed(failure),
      // Only the event loop can read a socket, and it does so before it runs the callbacks of `soon`.
      drain: () => {},
      afterArrivals: (run) => void platform.soon(run),
    };
  }
}

function isReplication({ message: { type } }: Delivery): boolean {
  return type === 'appendEntries' || type === 'appendEntriesReply';
}
