/**
 * Drives the Raft core of simulated nodes: passes inputs to `step` and runs its effects (timers, writes,
 * snapshots and sends) in virtual time. It is the simulation's counterpart of the actor.
 */
import { isLongStall } from '../../raft/extensions/failure-detection.js';
import { expiryOf, type Mail } from '../../runtime/actor/mail.js';
import { drawDelayNs } from '../../base/options/delay.js';
import { countedStallMsFor, tickMsFor } from '../../base/time/clock.js';
import { recordApplyLag } from '../../raft/extensions/apply-lag.js';
import { recordWriteLatency } from '../../raft/extensions/disks.js';
import {
  adoptsTermOnly,
  writesTerm,
  type Effect,
  type KeepPartEffect,
  type PersistEffect,
  type SetTimerEffect,
} from '../../raft/effects.js';
import { invariant, unreachable } from '../../raft/invariant.js';
import { baseAt, entryAt, type Snapshot } from '../../raft/log.js';
import { hasFullQuorumCheck } from '../../raft/options.js';
import type { SnapshotPart } from '../../raft/messages.js';
import { mayTakeSnapshot } from '../../raft/replication/snapshots.js';
import { step, stepWhileWriting } from '../../raft/step.js';
import type { Time } from '../../raft/time.js';
import { applyEntry, decodeMachine, encodeMachine } from './machine.js';
import type { SimulatedNetwork } from './network.js';
import {
  applyWrite,
  dueNs,
  timeAt,
  type WorldEvent,
  type SimulatedNode,
  type SuspendedTurn,
  type TimerSlot,
} from './node.js';
import type { WorldContext } from './observer.js';
import type { Timeline } from './timeline.js';
import { happens } from '../../raft/random.js';
import { armTimer, type Turn } from '../../raft/turn.js';

/**
 * The snapshot chunk size. It is tiny, so that even the small snapshots of simulated nodes take several
 * chunks.
 */
const partBytes = 40;

/** For a peer that is catching up, a leader retains at most this many snapshot intervals of entries. */
const maxKept = 4;

/**
 * The quorum check counts from the sending of a heartbeat, so by default it is due together with the fifth one after
 * that. A real timer fires late, which makes each heartbeat leave after its beat and so puts the check second.
 */
const quorumCheckLateNs = 2;

export class Driver {
  readonly #world: WorldContext;
  readonly #timeline: Timeline;
  readonly #network: SimulatedNetwork;

  constructor(world: WorldContext, timeline: Timeline, network: SimulatedNetwork) {
    this.#world = world;
    this.#timeline = timeline;
    this.#network = network;
  }

  /** Converts a message or exit notice into the mailbox item that the node reads. */
  arrivalOf({ node, message, sender, exit, sinceNs }: WorldEvent, stalledSinceMs?: number): Mail {
    const arrived = timeAt(node, this.#timeline.nowNs);
    if (message !== null) return { type: 'message', message, sentMs: sinceNs / 1e6, arrived, stalledSinceMs };
    invariant(exit !== null && sender !== null, 'a delivery is either a message or an exit notice');
    // A cluster's router drops the messages of an exited node. Between replicas, an exit notice has a
    // connection of its own and can overtake them.
    if (!node.state.isReplica) sender.announcedDead = Math.max(sender.announcedDead, exit.incarnation);
    return { type: 'peerExited', ...exit, arrived };
  }

  /**
   * Resumes a stalled event loop. Queued messages are read before timers are checked, so that the node does not
   * mistake its own stall for a failed leader.
   */
  resume(node: SimulatedNode): void {
    // Overlapping stalls end together, and their time is counted only once.
    if (node.stalledUntilNs === 0) return;
    const { heartbeatMs, rules } = node.state.options;
    const tickNs = tickMsFor(heartbeatMs) * 1e6;
    const gapNs = (this.#timeline.nowNs - node.stalledSinceNs) * node.clockRate;
    // A thread notices neither a very short stall, nor one in which its clock stopped.
    const isNoticed = !node.sleeps && gapNs > tickNs + 2e6;
    const stalledSinceMs = isNoticed ? timeAt(node, node.stalledSinceNs).nowMs : undefined;
    if (node.sleeps) node.sleptNs += gapNs;
    if (isNoticed) node.lostNs += Math.max(0, gapNs - countedStallMsFor(node.state.options) * 1e6);
    if (isNoticed && isLongStall(node.state, gapNs / 1e6))
      node.mailbox.noteLongStall(timeAt(node, this.#timeline.nowNs).runningMs);
    node.sleeps = false;
    node.stalledUntilNs = 0;
    if (!rules.drainBeforeSuspect) this.#expireFirst(node);
    const seen = node.port.splice(0);
    const isWritten = seen.some(({ type }) => type === 'written');
    for (const event of seen) {
      if (event.type === 'deliver' || event.type === 'exitNotice') {
        // Heartbeats overtake a write that is still pending, as in the actor.
        const mail = this.arrivalOf(event, stalledSinceMs);
        if (node.suspended === null || isWritten) node.mailbox.offer(mail);
        else this.accept(node, mail);
      }
      if (event.type === 'timer' && event.timer !== null) node.timers[event.timer].queuedNs = -1;
    }
    this.#armAll(node);
    for (const event of seen) if (event.type === 'saved') this.finishSaving(event);
    if (isWritten) this.finishWrite(node);
    else if (node.suspended === null) this.#takeTurns(node, node.mailbox.take());
  }

  /**
   * Queues expired timers ahead of waiting messages, as an event loop does without the rule
   * `drainBeforeSuspect`.
   */
  #expireFirst(node: SimulatedNode): void {
    for (const slot of Object.values(node.timers)) {
      const { wanted } = slot;
      if (wanted !== null && dueNs(node, wanted) <= this.#timeline.nowNs)
        node.mailbox.offer(this.#expiry(node, slot, wanted));
    }
  }

  setElectionTimer(node: SimulatedNode, inMs: number): void {
    const turn: Turn = { state: node.state, time: timeAt(node, this.#timeline.nowNs), cause: 0, effects: [] };
    armTimer(turn, 'election', inMs);
    this.#runEffects(node, turn.effects, 0);
  }

  expire({ node, timer, atNs }: WorldEvent): void {
    invariant(timer !== null, 'a timer expiry has a timer name');
    const slot = node.timers[timer];
    if (slot.queuedNs !== atNs) return;
    slot.queuedNs = -1;
    const { wanted } = slot;
    if (wanted === null) return;
    if (dueNs(node, wanted) > this.#timeline.nowNs) {
      this.#arm(node, wanted);
      return;
    }
    this.accept(node, this.#expiry(node, slot, wanted));
  }

  /** Clears the slot of a timer that has fired, and returns its mailbox item. */
  #expiry(node: SimulatedNode, slot: TimerSlot, wanted: SetTimerEffect): Mail {
    slot.wanted = null;
    const arrived = timeAt(node, this.#timeline.nowNs);
    const stalledMs = (node.lostNs - slot.lostBeforeNs) / 1e6;
    return { type: 'timer', expiry: expiryOf(wanted, arrived, stalledMs), arrived };
  }

  /** Hands an input to a node. Returns false if the node is waiting for a write and its mailbox is full. */
  accept(node: SimulatedNode, mail: Mail): boolean {
    if (node.suspended !== null) {
      return this.#takeWhileWriting(node, node.suspended, mail) || node.mailbox.offer(mail);
    }
    this.#takeTurns(node, mail, mail.arrived);
    return true;
  }

  /** Tries to handle an input during a pending write. Returns false if the input must wait for the write. */
  #takeWhileWriting(node: SimulatedNode, { write, sinceNs }: SuspendedTurn, mail: Mail): boolean {
    if (writesTerm(write)) return false;
    const time = timeAt(node, this.#timeline.nowNs);
    const input = node.mailbox.inputOf(mail, node.lastInputId + 1, node.state);
    const effects = stepWhileWriting(node.state, input, time, (this.#timeline.nowNs - sinceNs) / 1e6);
    if (effects === null) return false;
    this.#world.steps += 1;
    node.lastInputId += 1;
    this.#world.observer.stepped?.(node, input, time, effects);
    return this.#runEffects(node, effects, 0);
  }

  /** Runs turns until the mailbox is empty or a turn has to wait for its write. */
  #takeTurns(
    node: SimulatedNode,
    first: Mail | undefined,
    time: Time = timeAt(node, this.#timeline.nowNs),
  ): void {
    for (let mail = first; mail !== undefined; mail = node.mailbox.take()) {
      this.#world.steps += 1;
      node.lastInputId += 1;
      node.handled = mail;
      node.handledNs = this.#timeline.nowNs;
      const input = node.mailbox.inputOf(mail, node.lastInputId, node.state);
      this.#reportLag(node);
      const effects = step(node.state, input, time);
      this.#world.observer.stepped?.(node, input, time, effects);
      if (!this.#runEffects(node, effects, 0)) return;
    }
  }

  /** Tells the core how far a slow state machine is behind. */
  #reportLag(node: SimulatedNode): void {
    const { applyMsPerEntry = this.#world.options.applyMsPerEntry, backlog, replayedNs, state } = node;
    const { replayMsPerEntry } = this.#world.options;
    if (applyMsPerEntry === undefined && replayMsPerEntry === undefined) return;
    const { nowNs } = this.#timeline;
    if (replayMsPerEntry !== undefined && replayedNs > nowNs) {
      const toReplay = Math.ceil((replayedNs - nowNs) / 1e6 / replayMsPerEntry);
      return recordApplyLag(state, toReplay + backlog.length, Infinity);
    }
    for (; backlog[0] !== undefined && backlog[0].appliedNs <= nowNs; backlog.shift())
      state.delay.applyMs = (backlog[0].appliedNs - backlog[0].committedNs) / 1e6;
    recordApplyLag(state, backlog.length, (nowNs - (backlog[0]?.committedNs ?? nowNs)) / 1e6);
  }

  /** Applies committed entries to the node's state machine, in order, up to index `upTo`. */
  #apply(node: SimulatedNode, upTo: number): void {
    const { applyMsPerEntry = this.#world.options.applyMsPerEntry } = node;
    const { nowNs } = this.#timeline;
    while (node.machine.index < upTo) {
      const entry = entryAt(node.state.log, node.machine.index + 1);
      invariant(entry !== undefined, () => `${node.id} compacted an entry that it has not applied`);
      node.machine = applyEntry(node.machine, entry);
      if (applyMsPerEntry === undefined) node.state.delay.applyMs = 0;
      if (applyMsPerEntry === undefined || entry.index <= node.replayIndex) continue;
      const startNs = Math.max(nowNs, node.backlog.at(-1)?.appliedNs ?? node.replayedNs);
      node.backlog.push({ committedNs: nowNs, appliedNs: startNs + applyMsPerEntry * 1e6 });
    }
  }

  /** Starts saving a snapshot if one is due. */
  #takeSnapshot(node: SimulatedNode): void {
    const { snapshotAfter } = this.#world.options;
    if (snapshotAfter === undefined || node.saving !== null || !node.state.participating) return;
    const { index } = node.machine;
    const entries = index - (node.disk.saved?.snapshot.position.index ?? 0);
    if (entries < snapshotAfter) return;
    if (entries < maxKept * snapshotAfter && !mayTakeSnapshot(node.state, timeAt(node, this.#timeline.nowNs)))
      return;
    const data = encodeMachine(node.machine);
    this.#save(node, 'machine', { ...baseAt(node.state.log, index), bytes: data.length }, data);
  }

  #save(node: SimulatedNode, from: 'machine' | 'leader', snapshot: Snapshot, data: Uint8Array): void {
    const { storeDelay } = this.#world.options;
    const doneNs =
      Math.max(this.#timeline.nowNs + drawDelayNs(storeDelay, this.#world.random), node.diskStalledUntilNs) +
      1;
    node.saving = { from, snapshot, data, doneNs };
    this.#timeline.schedule(doneNs, 'saved', node);
  }

  /** Handles the completion of a snapshot write. */
  finishSaving({ node, atNs }: WorldEvent): void {
    const { saving } = node;
    // Another snapshot write has replaced this one.
    if (saving?.doneNs !== atNs) return;
    const { from, snapshot, data } = saving;
    node.saving = null;
    if (snapshot.position.index <= (node.disk.saved?.snapshot.position.index ?? 0)) return;
    if (from === 'leader') {
      // The node may have received and applied these entries from another leader in the meantime.
      if (snapshot.position.index <= node.machine.index) return;
      if (happens(this.#world.options.snapshotLoss ?? 0, this.#world.random)) {
        this.accept(node, {
          type: 'snapshotDiscarded',
          snapshot,
          arrived: timeAt(node, this.#timeline.nowNs),
        });
        return;
      }
      node.machine = decodeMachine(data);
    }
    node.disk.saved = { snapshot, data };
    const type = from === 'leader' ? 'snapshotInstalled' : 'snapshotTaken';
    this.accept(node, { type, snapshot, arrived: timeAt(node, this.#timeline.nowNs) });
  }

  /** Adds the data to a snapshot chunk and sends it, unless the snapshot has been replaced. */
  #sendPart(node: SimulatedNode, part: Omit<SnapshotPart, 'data'>): void {
    const { saved } = node.disk;
    if (saved?.snapshot.position.index !== part.snapshot.position.index) return;
    this.#network.send(node, { ...part, data: saved.data.slice(part.offset, part.offset + partBytes) });
  }

  #keepPart(node: SimulatedNode, { snapshot, offset, data }: KeepPartEffect): void {
    if (offset === 0) node.received = [];
    node.received.push(data);
    if (offset + data.length < snapshot.bytes) return;
    this.#save(node, 'leader', snapshot, Uint8Array.from(node.received.flatMap((part) => [...part])));
    node.received = [];
  }

  /**
   * Runs a turn's effects from index `from`. Returns false if the remaining effects must wait for a write.
   */
  #runEffects(node: SimulatedNode, effects: readonly Effect[], from: number): boolean {
    for (let next = from; next < effects.length; next += 1) {
      const effect = effects[next];
      if (effect === undefined) break;
      switch (effect.type) {
        case 'send':
          this.#network.send(node, effect.message);
          break;
        case 'sendPart':
          this.#sendPart(node, effect.message);
          break;
        case 'keepPart':
          this.#keepPart(node, effect);
          break;
        case 'setTimer':
          // Skip a timer effect that a write delayed, if a newer one has been set since.
          if ((node.timers[effect.timer].wanted?.generation ?? 0) > effect.generation) break;
          node.timers[effect.timer].wanted = effect;
          node.timers[effect.timer].lostBeforeNs = node.lostNs;
          this.#arm(node, effect);
          break;
        case 'clearTimer':
          node.timers[effect.timer].wanted = null;
          break;
        case 'observe':
          this.#world.observer.observed?.(node, effect, this.#timeline.nowMs);
          break;
        case 'reply':
          // Apply exactly up to this entry, so that the observer sees the state machine as the reply
          // describes it.
          if (effect.outcome.type === 'committed' || effect.outcome.type === 'readable')
            this.#apply(node, effect.outcome.index);
          this.#world.observer.replied?.(node, effect.requestId, effect.outcome, this.#timeline.nowMs);
          break;
        case 'persist':
          if (!this.#write(node, effect)) {
            node.suspended = {
              effects,
              next: next + 1,
              write: effect,
              sinceNs: this.#timeline.nowNs,
              failed: node.failingDisk,
            };
            return false;
          }
          break;
        default:
          unreachable(effect);
      }
    }
    // Apply commits only if no write is pending or has failed, because a commit may count the node's own
    // copy.
    if (node.suspended === null && node.state.participating) {
      this.#apply(node, node.state.commitIndex);
      this.#takeSnapshot(node);
    }
    return true;
  }

  /** Starts a write. Returns true if it completed synchronously. */
  #write(node: SimulatedNode, write: PersistEffect): boolean {
    const { storeDelay, termStoreDelay = storeDelay } = this.#world.options;
    const durationNs = drawDelayNs(adoptsTermOnly(write) ? termStoreDelay : storeDelay, this.#world.random);
    const endNs = Math.max(this.#timeline.nowNs + durationNs, node.diskStalledUntilNs);
    if (endNs > this.#timeline.nowNs || node.failingDisk) {
      this.#timeline.schedule(endNs, 'written', node);
      if (node.state.options.rules.pauseWhileWriting) this.#pauseClock(node);
      return false;
    }
    this.#writeIsDurable(node, write);
    return true;
  }

  finishWrite(node: SimulatedNode): void {
    const turn = node.suspended;
    invariant(turn !== null, 'a write ends in the turn that began it');
    node.suspended = null;
    if (node.runningLimitNs !== Infinity) this.#resumeClock(node);
    if (turn.failed) {
      const arrived = timeAt(node, this.#timeline.nowNs);
      this.accept(node, { type: 'storeFailed', error: 'simulated failure', arrived });
      return;
    }
    recordWriteLatency(node.state, node.state.id, (this.#timeline.nowNs - turn.sinceNs) / 1e6);
    this.#writeIsDurable(node, turn.write);
    if (this.#runEffects(node, turn.effects, turn.next)) this.#takeTurns(node, node.mailbox.take());
  }

  /** Stops the running clock for a write, which counts like a stall. */
  #pauseClock(node: SimulatedNode): void {
    const { runningMs } = timeAt(node, this.#timeline.nowNs);
    node.runningLimitNs = (runningMs + countedStallMsFor(node.state.options)) * 1e6;
  }

  #resumeClock(node: SimulatedNode): void {
    const localNs = timeAt(node, this.#timeline.nowNs).nowMs * 1e6;
    // Rounding down keeps the running clock from going back.
    node.lostNs = Math.max(node.lostNs, Math.floor(localNs - node.runningLimitNs) - 1);
    node.runningLimitNs = Infinity;
    this.#armAll(node);
  }

  #armAll(node: SimulatedNode): void {
    for (const { wanted } of Object.values(node.timers)) if (wanted !== null) this.#arm(node, wanted);
  }

  #writeIsDurable(node: SimulatedNode, write: PersistEffect): void {
    applyWrite(node.disk, write);
    this.#world.observer.written?.(node, write, this.#timeline.nowMs);
  }

  /**
   * Arms a timer for at least one nanosecond from now, so that virtual time advances however often the timer
   * is re-armed.
   */
  #arm(node: SimulatedNode, timer: SetTimerEffect): void {
    const slot = node.timers[timer.timer];
    const isLate = timer.timer === 'quorumCheck' && hasFullQuorumCheck(node.state.options);
    const atNs = Math.max(dueNs(node, timer) + (isLate ? quorumCheckLateNs : 0), this.#timeline.nowNs + 1);
    if (atNs === Infinity || (slot.queuedNs >= 0 && slot.queuedNs <= atNs)) return;
    slot.queuedNs = atNs;
    this.#timeline.schedule(atNs, 'timer', node, null, null, 0, timer.timer);
  }
}
