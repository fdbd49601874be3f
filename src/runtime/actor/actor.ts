/**
 * The actor is one node on its thread. This file connects the node's ports, timers, store and state machine to its
 * mailbox, and closes them at the end. `mailbox-loop.ts` processes the mailbox; read that file first.
 */
import {
  NodeClock,
  nodeEventLoop,
  countedStallMsFor,
  idleTickMsFor,
  tickMsFor,
} from '../../base/time/clock.js';
import { isLongStall } from '../../raft/extensions/failure-detection.js';
import { ElectorateError } from '../../base/errors.js';
import { failureOf } from '../../base/failure.js';
import { maxApplyLag } from '../../base/limits.js';
import { learnTimerResolution } from '../../base/time/timer-resolution.js';
import type { NodeId } from '../../raft/brands.js';
import { otherMembers } from '../../raft/configuration.js';
import type { CoreEvent } from '../../raft/events.js';
import { forgetFailures, isUnfit } from '../../raft/extensions/fitness.js';
import { mayTakeOver } from '../../raft/extensions/succession.js';
import { unreachable } from '../../raft/invariant.js';
import { configurationInForce, type ConfigurationInForce } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import { storedConfiguration } from '../../raft/replication/snapshots.js';
import { createState, type RaftState } from '../../raft/state.js';
import { waits } from '../../base/text/waits.js';
import { Applier } from './apply/applier.js';
import { Control } from './control.js';
import { DivergenceHalt } from './apply/divergence-halt.js';
import { OutcomeComparison } from './apply/outcome-comparison.js';
import type { ActorEvent } from './node-events.js';
import type { Reply } from './node-requests.js';
import type { NodeStatus, Strain } from './node-status.js';
import { HeartbeatGaps } from './stalls/heartbeat-gaps.js';
import { Interpreter } from './interpreter.js';
import { LoadInjector } from './load-injector.js';
import { needsDrain, laneOf, type LaneName, type Mail } from './mail.js';
import { MailboxLoop } from './mailbox-loop.js';
import { Mailbox } from './mailbox.js';
import { openNode, type Opened } from './open-node.js';
import type { Sent } from './transport/packed.js';
import { parseMessage } from './transport/parse-message.js';
import type { Delivery, NodeInit, ToNode } from './node-ports.js';
import { Reporter } from './reporter.js';
import { nodeRuntime, type Runtime } from './runtime.js';
import { droppedBefore } from './transport/send-window.js';
import { StallReporter } from './stalls/stall-reporter.js';
import { lastTurnOf, statusAt, type LastTurn } from './status.js';
import { Throttle } from './throttle.js';
import { Timers } from './timers.js';
import { Transport } from './transport/transport.js';
import { TurnTrace } from './turn-trace.js';

/**
 * Runs a node on this thread. Resolves after the supervisor has closed the Raft port and all resources are
 * released. If the store cannot be opened, it reports that to the supervisor and resolves. A rejection means
 * a bug and must end the thread.
 */
export async function runActor(init: NodeInit, parts: Partial<Runtime> = {}): Promise<void> {
  const runtime = { ...nodeRuntime, ...parts };
  // Measure now, because the thread is idle only until the other nodes learn that it has started.
  if (runtime.loop === nodeEventLoop) await learnTimerResolution(nodeEventLoop);
  const transport = new Transport(init, runtime.platform);
  const reporter = new Reporter(runtime.loop, init.eventPort, init.id, init.incarnation, init.isReplica);
  try {
    const opened = await openNode(init, runtime);
    if (opened instanceof ElectorateError) {
      transport.openFailed(failureOf('store', opened));
    } else {
      const actor = new Actor(init, runtime, { ...opened, transport, reporter });
      // A replica must know the membership in its log before it contacts any other process.
      actor.reportStoredMembers();
      transport.opened(runtime.platform.osThreadId(), opened.store.initial.hardState.currentTerm);
      await actor.run();
    }
  } finally {
    closePorts(init, { reporter, transport });
  }
}

function closePorts(
  init: NodeInit,
  { reporter, transport }: Pick<Resources, 'reporter' | 'transport'>,
): void {
  init.controlPort.close();
  init.requestPort.close();
  reporter.close();
  transport.close();
  init.machinePort?.close();
}

/** How far the default snapshot interval may stretch. A memory store must keep room for two snapshots. */
const maxDeferredBytes = { disk: Infinity, memory: 32 * 2 ** 20 };

interface Resources extends Opened {
  readonly transport: Transport;
  readonly reporter: Reporter;
}

class Actor {
  readonly #init: NodeInit;
  readonly #resources: Resources;
  readonly #peers = new Set<NodeId>();

  readonly #clock: NodeClock;
  readonly #timers: Timers;
  readonly #stallReporter: StallReporter;
  readonly #mailbox: Mailbox;
  readonly #mailboxLoop: MailboxLoop;
  readonly #control: Control;
  readonly #interpreter: Interpreter;
  readonly #state: RaftState;
  readonly #applier: Applier;
  /** Null if the node has no state machine. */
  readonly #comparison: OutcomeComparison | null;
  readonly #divergence: DivergenceHalt;
  readonly #injector: LoadInjector;
  /** Null without the option `trace`. */
  readonly #trace: TurnTrace | null;
  #lastTurn: LastTurn;
  readonly #gaps = new HeartbeatGaps();
  /** The configuration that was last checked for reporting to the supervisor, or null before the first turn. */
  #reportedMembers: ConfigurationInForce | null = null;

  readonly #rejected = new Throttle();
  readonly #dropped = { control: new Throttle(), data: new Throttle() };

  #fail: (bug: unknown) => void = () => {};
  /** The first unexpected error. It is stored because `#fail` can no longer reject once the node is stopping. */
  #bug: { readonly error: unknown } | null = null;

  constructor(init: NodeInit, runtime: Runtime, resources: Resources) {
    const { loop } = runtime;
    const { rules, heartbeatMs } = init.options;
    this.#init = init;
    this.#resources = resources;
    this.#setRoster(init.roster);
    this.#state = createState({ ...init, ...resources.store.initial });
    this.#trace = init.trace === true ? new TurnTrace(this.#state, resources.reporter) : null;
    this.#mailbox = new Mailbox(init.mailbox, this.#peers, rules);
    this.#injector = this.#createInjector(init, runtime, resources);
    this.#stallReporter = new StallReporter(loop, runtime.monitorGc(), this.#injector, (event, atMs) =>
      this.#report(event, atMs),
    );
    this.#clock = new NodeClock(
      loop,
      tickMsFor(heartbeatMs),
      countedStallMsFor(init.options),
      (fromMs, until) => {
        this.#stallReporter.record(fromMs, until.nowMs);
        if (isLongStall(this.#state, until.nowMs - fromMs)) this.#mailbox.noteLongStall(until.runningMs);
      },
      (hasStalled) => {
        // Under a scarce quota, more ticks would cause the very stalls that they measure. An election needs them.
        if (init.isCpuScarce === true && this.#state.leaderId !== null) return idleTickMsFor(init.options);
        // Keep ticking at the full rate while there are listeners, so that short stalls are reported too.
        // A virtual clock always does, because a listener must not change the run.
        if (hasStalled || loop.at !== undefined || resources.reporter.hasListeners) return 0;
        return idleTickMsFor(init.options);
      },
    );
    this.#timers = new Timers(loop, this.#clock, rules.fineTimers, (expiry) => {
      // Queue the expiry behind all messages that have arrived, including those still in the ports. After a
      // stall, a heartbeat that waits there shows that the leader is alive.
      if (needsDrain(expiry.timer)) this.#drain();
      this.#offer({ type: 'timer', expiry, arrived: this.#clock.read() });
      this.#mailboxLoop.run();
    });
    this.#lastTurn = lastTurnOf(this.#state);
    this.#comparison = init.stateMachine === null ? null : this.#createComparison(runtime);
    this.#applier = this.#createApplier(init, runtime, resources);
    this.#divergence = new DivergenceHalt({
      loop,
      store: resources.store,
      applier: this.#applier,
      report: (event) => this.#reportMachine(event),
    });
    this.#watchMachine(init.stateMachineTimeoutMs);
    this.#interpreter = this.#createInterpreter(runtime, resources);
    this.#mailboxLoop = this.#createMailboxLoop(init, runtime, resources);
    this.#control = this.#createControl(init, runtime);
    runtime.exposeStatus?.(() => this.#status());
  }

  #createInjector(init: NodeInit, { loop, createBurdens }: Runtime, { transport }: Resources): LoadInjector {
    return new LoadInjector({
      loop,
      init,
      createBurdens,
      peers: this.#peers,
      // Flood messages bypass the core and the vote log. That is safe because receivers ignore them.
      send: (messages) => transport.send(messages, loop.nowMs()),
      isStopping: () => this.#mailboxLoop.isStopping,
      onBug: (error) => this.#fail(error),
    });
  }

  #createComparison({ loop }: Runtime): OutcomeComparison {
    return new OutcomeComparison({
      loop,
      appliedIndex: () => this.#applier.appliedIndex,
      followers: () => this.#successors(),
      isStopping: () => this.#mailboxLoop.isStopping,
      isFromLeader: ({ from, fromStore, term }) => {
        const { leaderId, leaderStore, currentTerm } = this.#state;
        return from === leaderId && fromStore === leaderStore && term === currentTerm;
      },
      diverged: (divergence) => this.#divergence.halt(divergence),
      report: (event) => this.#report(event),
    });
  }

  #createApplier(init: NodeInit, { loop }: Runtime, resources: Resources): Applier {
    return new Applier({
      ...resources,
      loop,
      beforeWrite: this.#injector.beforeWrite,
      snapshotAfter: init.snapshotAfter,
      maxDeferredBytes: init.scalesSnapshots === true ? maxDeferredBytes[init.store.kind] : 0,
      outcomes: this.#comparison?.outcomes ?? null,
      halted: (index, waitsFor) => this.#reportMachine({ type: 'machineHalted', index, waitsFor }),
      report: (event) => this.#report(event),
      hasSuccessor: () => this.#successors().length > 0,
      reply: (requestId, reply) => this.#control.reply(requestId, reply),
      send: (part) => resources.transport.send([part], loop.nowMs()),
      saved: (type, snapshot) => {
        this.#offer({ type, snapshot, arrived: this.#clock.read() });
        this.#mailboxLoop.run();
      },
      failed: (error) => this.#fail(error),
    });
  }

  #watchMachine(timeoutMs: number): void {
    this.#resources.machine.watch?.(timeoutMs, {
      stuck: (method) => {
        const waitsFor = waits.stuckCall(method, timeoutMs);
        this.#applier.stuck = waitsFor;
        this.#reportMachine({ type: 'machineStuck', method, waitsFor });
      },
      resumed: () => {
        this.#applier.stuck = null;
        this.#reportMachine({ type: 'machineResumed' });
      },
      died: (error) => this.#fail(error),
    });
  }

  #createInterpreter({ loop }: Runtime, resources: Resources): Interpreter {
    const comparison = this.#comparison;
    return new Interpreter({
      ...resources,
      loop,
      transport: {
        send: (all, sentMs) => {
          const messages = this.#routable(all);
          resources.transport.send(
            comparison === null ? messages : messages.map((each) => comparison.addTo(each)),
            sentMs,
          );
        },
      },
      beforeWrite: this.#injector.beforeWrite,
      timers: this.#timers,
      snapshots: this.#applier,
      reply: (requestId, outcome) => {
        if (outcome.type === 'committed') this.#applier.reply(requestId, outcome);
        else this.#control.reply(requestId, outcome);
      },
    });
  }

  #createMailboxLoop(init: NodeInit, { loop, step }: Runtime, resources: Resources): MailboxLoop {
    return new MailboxLoop({
      mailbox: this.#mailbox,
      state: this.#state,
      step,
      interpreter: this.#interpreter,
      applier: this.#applier,
      gaps: this.#gaps,
      clock: this.#clock,
      timers: this.#timers,
      eventLoop: loop,
      trace: this.#trace,
      drain: () => this.#drain(),
      hangGate: new Int32Array(init.hangGate),
      yieldToScript: loop.at === undefined ? null : () => resources.reporter.yieldToScript(),
      onTurnEnd: () => this.#recordTurn(),
      onStoreFailed: (failure) => resources.transport.storeFailed(failure),
      onBug: (error) => this.#fail(error),
    });
  }

  #createControl(init: NodeInit, { loop }: Runtime): Control {
    return new Control(loop, init, {
      comparison: this.#comparison ?? undefined,
      status: () => this.#status(),
      log: (from, limit) => ({
        entries: this.#interpreter.flushedFrom(from, limit),
        commitIndex: this.#lastTurn.commitIndex,
      }),
      forgetFailures: () => this.#forgetFailures(),
      takeSnapshot: () => this.#applier.takeSnapshot(),
      acknowledgeTurns: () => this.#trace?.acknowledge(),
      query: (...query) => this.#applier.query(...query),
      enqueue: (request) => {
        const refusal = this.#refusalOf(request);
        if (refusal !== null) return refusal;
        const isQueued = this.#offer({ arrived: this.#clock.read(), ...request });
        // Run once for all requests that arrive together, so that a flood of them only fills the data lane
        // and delays nothing else.
        this.#mailboxLoop.runSoon();
        return isQueued ? null : { type: 'mailboxFull' };
      },
    });
  }

  reportStoredMembers(): void {
    const members = storedConfiguration(this.#state);
    if (members.configuration.places !== undefined) this.#resources.transport.reportMembers(members);
  }

  /** Resolves when the node has stopped and closed its resources. Rejects only on a bug. */
  async run(): Promise<void> {
    try {
      await new Promise<void>((resolve, reject) => {
        this.#fail = (error) => {
          this.#bug ??= { error };
          reject(error);
        };
        this.#resources.transport.listen({
          onInput: (input) => this.#take(input),
          onDirect: (messages) => this.#receive(messages),
          onArrived: () => this.#mailboxLoop.run(),
          onClose: resolve,
        });
      });
      const lastWrite = this.#mailboxLoop.stop();
      // An injected disk stall would hold up that write.
      this.#injector.close();
      await lastWrite;
      this.#trace?.flush();
      this.#applier.close();
      this.#control.close();
      // A real thread finishes its call first. Nobody must hear from the node meanwhile, or wait for it. The store
      // stays locked, so that no other process starts a state machine beside this one.
      if (this.#init.machinePort !== undefined) closePorts(this.#init, this.#resources);
      await this.#resources.machine.close();
      await this.#resources.store.close();
      // An error in the last turn could not reject the promise above, which had already resolved.
      if (this.#bug !== null) throw this.#bug.error;
    } finally {
      this.#mailboxLoop.close();
      this.#applier.close();
      this.#divergence.close();
      this.#timers.close();
      this.#injector.close();
      this.#stallReporter.close();
      this.#resources.voteLog.close();
    }
  }

  /**
   * Returns the refusal for a request that the state machine cannot serve now, or null if the request may
   * proceed.
   */
  #refusalOf({ type }: Pick<Mail, 'type'>): Reply | null {
    if (type !== 'propose' && type !== 'read') return null;
    const { refusal } = this.#applier;
    // A non-leader passes the request to the core, which replies with the leader's id.
    if (refusal !== null) return this.#state.role === 'leader' ? refusal : null;
    return type === 'propose' && this.#applier.behind > maxApplyLag ? { type: 'mailboxFull' } : null;
  }

  #take(input: ToNode): void {
    switch (input.type) {
      case 'begin':
        this.#mailboxLoop.begin();
        this.#offer({ type: 'start', arrived: this.#clock.read() });
        if (this.#resources.store.initial.droppedTail !== undefined)
          this.#report({ type: 'tailDropped', ...this.#resources.store.initial.droppedTail });
        this.#resources.store.watch?.((error) => this.#storeLost(error));
        this.#divergence.begin();
        if (this.#resources.halt !== null)
          this.#applier.halt(this.#resources.halt, 'snapshot', this.#applier.appliedIndex);
        break;
      case 'deliver':
        this.#receive(this.#validate(input.messages));
        break;
      case 'peerExited':
        if (this.#mailboxLoop.hasBegun) this.#offer({ ...input, arrived: this.#clock.read() });
        break;
      case 'service':
        this.#offer({ ...input, arrived: this.#clock.read() });
        break;
      case 'roster':
        this.#setRoster(input.roster);
        break;
      case 'join':
        this.#resources.transport.join(input);
        break;
      case 'hang':
        this.#mailboxLoop.blockWhileHung();
        break;
      case 'stallDisk':
      case 'slowDisk':
      case 'block':
      case 'burden':
        this.#injector.inject(input);
        break;
      default:
        unreachable(input);
    }
  }

  /** Treats files that were deleted under the node as a failed write, because an idle node may not write for long. */
  #storeLost(error: string): void {
    if (this.#mailboxLoop.isStopping || !this.#state.participating) return;
    this.#resources.transport.storeFailed(failureOf('store', error));
    this.#offer({ type: 'storeFailed', error, arrived: this.#clock.read() });
    this.#mailboxLoop.run();
  }

  #forgetFailures(): void {
    const state = this.#state;
    if (isUnfit(state, this.#clock.read()))
      this.#report({ type: 'becameFit', term: this.#lastTurn.currentTerm });
    forgetFailures(state);
  }

  /** Returns the followers that could take over from this leader. */
  #successors(): NodeId[] {
    const peers = this.#state.leadership?.peers ?? [];
    return peers.filter((peer) => mayTakeOver(this.#state, this.#clock.read(), peer)).map(({ id }) => id);
  }

  #setRoster(roster: readonly NodeId[]): void {
    this.#peers.clear();
    for (const id of roster) if (id !== this.#init.id) this.#peers.add(id);
  }

  /** Returns the valid ones among the messages from the router, which may have come from another process. */
  #validate(deliveries: readonly Delivery[]): Sent[] {
    const valid: Sent[] = [];
    for (const { message, sentMs } of deliveries) {
      const parsed = parseMessage(message, this.#peers);
      if ('message' in parsed) valid.push({ message: parsed.message, sentMs });
      else if (this.#rejected.count(this.#clock.read().nowMs) > 0)
        this.#report({ type: 'messageRejected', ...parsed });
    }
    return valid;
  }

  /** Puts messages in the mailbox. Before `begin`, the node does not participate and drops them. */
  #receive(messages: readonly Sent[]): void {
    if (!this.#mailboxLoop.hasBegun) return;
    const arrived = this.#clock.read();
    const { stalledSinceMs } = this.#clock;
    for (const { message, sentMs } of messages) {
      const isStale = message.term < this.#state.currentTerm;
      this.#comparison?.observe(message);
      this.#offer({ type: 'message', message, sentMs, arrived, isStale, stalledSinceMs });
      if (message.dropped !== undefined) this.#countDropsBefore(message, arrived.nowMs);
    }
  }

  /** Emits an event of the state machine, and tells the core whether this node can still serve clients. */
  #reportMachine(event: ActorEvent): void {
    this.#report(event);
    const isRunning = this.#applier.waitsFor === null && this.#applier.stuck === null;
    this.#offer({ type: isRunning ? 'resumed' : 'halted', arrived: this.#clock.read() });
    this.#mailboxLoop.run();
  }

  /**
   * Puts an item in the mailbox. Returns false if it was dropped because its lane or the sender's quota is
   * full.
   */
  #offer(mail: Mail): boolean {
    const isQueued = this.#mailboxLoop.offer(mail);
    if (!isQueued) this.#reportDrops(laneOf(mail), 1, mail.arrived.nowMs);
    return isQueued;
  }

  /** Counts the messages that the sender's windows dropped on behalf of this mailbox. */
  #countDropsBefore(message: Message, nowMs: number): void {
    const drops = droppedBefore(message);
    if (drops === null) return;
    for (const lane of ['control', 'data'] as const) {
      this.#mailbox.countDropped(lane, drops[lane]);
      if (drops[lane] > 0) this.#reportDrops(lane, drops[lane], nowMs);
    }
  }

  #reportDrops(lane: LaneName, count: number, nowMs: number): void {
    const dropped = this.#dropped[lane].count(nowMs, count);
    if (dropped > 0) this.#report({ type: 'mailboxFull', lane, dropped });
  }

  /** Emits an event that was not caused by an input. */
  #report(event: ActorEvent | CoreEvent, atMs: number = this.#clock.read().nowMs): void {
    this.#resources.reporter.add(event, this.#mailboxLoop.nextCause(null, atMs), atMs);
  }

  #drain(): void {
    if (this.#init.options.rules.drainBeforeSuspect) this.#resources.transport.drain();
  }

  #status(): NodeStatus {
    const { lostMs, ...time } = this.#clock.peek();
    const { progress } = this.#resources.machine;
    const differences = this.#comparison?.differences ?? [];
    return statusAt(this.#state, time, this.#lastTurn, {
      appliedIndex: this.#applier.appliedIndex,
      applyLagMs: this.#applier.lagMs(time),
      isBehind: this.#state.unapplied > 0,
      ...(progress === undefined ? {} : { machineProgress: progress }),
      ...(this.#applier.stuck === null ? {} : { waitsFor: this.#applier.stuck }),
      ...(this.#applier.waitsFor === null ? {} : { waitsFor: this.#applier.waitsFor }),
      ...(differences.length === 0 ? {} : { differences }),
      mailbox: { ...this.#mailbox.counts, rejected: this.#rejected.total },
      lostMs,
      strain: this.#takeLoadStats(time.nowMs),
    });
  }

  #takeLoadStats(nowMs: number): Strain {
    const maxAgeMs = this.#mailboxLoop.takeMaxAgeMs(nowMs);
    const maxWaiting = this.#mailbox.takeMaxWaiting();
    return { maxWaiting, maxAgeMs, ...this.#injector.takeStrain(), ...this.#gaps.take() };
  }

  /**
   * Leaves out the messages to new members that the supervisor cannot know yet. A leader replicates a configuration
   * while it writes it, but reports the addresses only afterwards. The next heartbeat reaches those members.
   */
  #routable(messages: readonly Message[]): readonly Message[] {
    const members = configurationInForce(this.#state.log);
    if (members === this.#reportedMembers || members.configuration.places === undefined) return messages;
    const others = new Set(otherMembers(members.configuration, this.#init.id));
    return messages.filter(({ to }) => this.#peers.has(to) || !others.has(to));
  }

  #recordTurn(): void {
    this.#lastTurn = lastTurnOf(this.#state);
    if (this.#lastTurn.members === this.#reportedMembers) return;
    this.#reportedMembers = this.#lastTurn.members;
    // The supervisor needs the addresses to maintain connections to members in other processes.
    if (this.#reportedMembers.configuration.places !== undefined)
      this.#resources.transport.reportMembers(this.#reportedMembers);
  }
}
