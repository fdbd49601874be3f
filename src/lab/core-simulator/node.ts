/** One simulated node: the state of its thread, and its disk, which survives crashes. */
import type { Mail } from '../../runtime/actor/mail.js';
import type { Mailbox } from '../../runtime/actor/mailbox.js';
import { asTerm, type NodeId, type Term } from '../../raft/brands.js';
import type { Effect, HardState, PersistEffect, SetTimerEffect } from '../../raft/effects.js';
import { timerNames, type TimerName } from '../../raft/inputs.js';
import {
  applyLogWrite,
  startOfLog,
  type ConfigurationInForce,
  type Entry,
  type Snapshot,
  type WrittenLog,
} from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import type { RaftState } from '../../raft/state.js';
import type { Time } from '../../raft/time.js';
import type { Scheduled } from '../../base/time/event-queue.js';
import { decodeMachine, newMachine, type Machine } from './machine.js';

/** A node's disk: term and vote, the log, and a snapshot. */
export interface Disk extends WrittenLog {
  hardState: HardState;
  /** The configuration at the log's base, or null for the bootstrap configuration. */
  inForce: ConfigurationInForce | null;
  saved: Saved | null;
}

/** A snapshot with its bytes. */
interface Saved {
  readonly snapshot: Snapshot;
  readonly data: Uint8Array;
}

/**
 * A snapshot that is being written: either the node's own, or one from the leader that the state machine will
 * be restored from.
 */
interface Saving extends Saved {
  readonly from: 'machine' | 'leader';
  readonly doneNs: number;
}

export interface TimerSlot {
  /** The pending deadline, or null if the timer was cleared or has fired. */
  wanted: SetTimerEffect | null;
  /**
   * The time of this timer's next event in the queue, or -1 if there is none. Postponing the timer adds no
   * event.
   */
  queuedNs: number;
  /** The node's `lostNs` when the timer was set. */
  lostBeforeNs: number;
}

/** A turn that is waiting for a write. The effects from index `next` run when the write completes. */
export interface SuspendedTurn {
  readonly effects: readonly Effect[];
  readonly next: number;
  readonly write: PersistEffect;
  readonly sinceNs: number;
  readonly failed: boolean;
}

/** A scheduled event for one node, such as a message delivery, a timer or a completed write. */
export interface WorldEvent extends Scheduled {
  /** The time at which the event was queued. For a message, this is the send time. */
  readonly sinceNs: number;
  readonly type: 'deliver' | 'timer' | 'written' | 'saved' | 'resume' | 'exitNotice';
  readonly node: SimulatedNode;
  /** The node's `epoch` when the event was queued. After a crash, only messages are still delivered. */
  readonly epoch: number;
  message: Message | null;
  /** The sender of the message or exit notice. `cuts` is the link's cut count at the send time. */
  readonly sender: SimulatedNode | null;
  readonly cuts: number;
  readonly timer: TimerName | null;
  readonly exit: ExitNotice | null;
}

/** An exit notice, by which the supervisor reports that a node's thread has ended. */
export interface ExitNotice {
  readonly node: NodeId;
  readonly fromStore?: string;
  readonly incarnation: number;
  readonly term: Term;
}

export interface SimulatedNode {
  readonly index: number;
  /**
   * The node's unique ID in its world: its store ID if it has one, and otherwise `state.id` (`stores.ts`).
   */
  readonly id: NodeId;
  /** The node's Raft state. While the node is down, this is the state at the crash. */
  state: RaftState;
  up: boolean;
  /** Whether the node was shut down permanently. */
  removed: boolean;
  /** A counter that increases with each crash and restart, which invalidates earlier timers and writes. */
  epoch: number;
  readonly disk: Disk;
  machine: Machine;
  /** The last index of the stored log at the start, and the time at which the state machine will have replayed it. */
  replayIndex: number;
  replayedNs: number;
  /** The later entries that wait for a slow state machine, oldest first. */
  backlog: { readonly committedNs: number; readonly appliedNs: number }[];
  /** Replaces the world's `applyMsPerEntry` for this node. */
  applyMsPerEntry: number | undefined;
  saving: Saving | null;
  /** The chunks of the leader's snapshot that have arrived. */
  received: Uint8Array[];
  readonly timers: Readonly<Record<TimerName, TimerSlot>>;
  /**
   * Holds the inputs that arrive while a turn waits for its write. At other times, inputs are handled
   * immediately.
   */
  mailbox: Mailbox;
  lastInputId: number;
  /** The input of the current or last turn. `handledNs` is when that turn started. */
  handled: Mail | null;
  handledNs: number;
  /** The unread events that arrived while the node's event loop was stalled. */
  readonly port: WorldEvent[];
  suspended: SuspendedTurn | null;
  /** The time until which the event loop is stalled, or 0 if it is running. */
  stalledUntilNs: number;
  stalledSinceNs: number;
  /** The total stall time that the running clock has skipped, in the node's local time. */
  lostNs: number;
  /** The reading at which the running clock stops while a write pauses the node, and otherwise Infinity. */
  runningLimitNs: number;
  /**
   * Whether the whole machine is suspended, and not only the event loop. `sleptNs` is the total of earlier
   * suspends, in local time.
   */
  sleeps: boolean;
  sleptNs: number;
  /** The speed of the node's clock relative to virtual time. */
  readonly clockRate: number;
  diskStalledUntilNs: number;
  /** Whether the next write fails. */
  failingDisk: boolean;
  /** The latest term in which the node was leader, used in its exit notice. */
  termSeen: Term;
  /**
   * Messages from this incarnation and earlier ones are dropped, because an exit notice reported them dead.
   */
  announcedDead: number;
}

const emptyHardState: HardState = Object.freeze({ currentTerm: asTerm(0), votedFor: null });

/** Creates a disk with the given term, vote and log, and no snapshot. */
export function createDisk(hardState: HardState = emptyHardState, entries: readonly Entry[] = []): Disk {
  return { hardState, base: startOfLog, inForce: null, entries: [...entries], saved: null };
}

export function createNode(
  index: number,
  id: NodeId,
  state: RaftState,
  mailbox: Mailbox,
  disk: Disk,
  clockRate: number,
): SimulatedNode {
  return {
    index,
    id,
    state,
    up: true,
    removed: false,
    epoch: 1,
    disk,
    machine: newMachine(),
    replayIndex: 0,
    replayedNs: 0,
    backlog: [],
    applyMsPerEntry: undefined,
    saving: null,
    received: [],
    timers: {
      election: { wanted: null, queuedNs: -1, lostBeforeNs: 0 },
      preVote: { wanted: null, queuedNs: -1, lostBeforeNs: 0 },
      vote: { wanted: null, queuedNs: -1, lostBeforeNs: 0 },
      heartbeat: { wanted: null, queuedNs: -1, lostBeforeNs: 0 },
      resend: { wanted: null, queuedNs: -1, lostBeforeNs: 0 },
      quorumCheck: { wanted: null, queuedNs: -1, lostBeforeNs: 0 },
    },
    mailbox,
    lastInputId: 0,
    handled: null,
    handledNs: 0,
    port: [],
    suspended: null,
    stalledUntilNs: 0,
    stalledSinceNs: 0,
    lostNs: 0,
    runningLimitNs: Infinity,
    sleeps: false,
    sleptNs: 0,
    clockRate,
    diskStalledUntilNs: 0,
    failingDisk: false,
    termSeen: asTerm(0),
    announcedDead: 0,
  };
}

/** Stops a node. Its thread's state is discarded, and its disk is kept. */
export function shutDown(node: SimulatedNode): void {
  node.up = false;
  node.epoch += 1;
  for (const name of timerNames) {
    const slot = node.timers[name];
    slot.wanted = null;
    slot.queuedNs = -1;
  }
  node.port.length = 0;
  node.saving = null;
  node.received = [];
  node.suspended = null;
  node.runningLimitNs = Infinity;
  node.stalledUntilNs = 0;
  node.sleeps = false;
  node.failingDisk = false;
}

/** Initializes a starting node's state machine from the snapshot on its disk. */
export function restoreMachine(node: SimulatedNode): void {
  node.machine = node.disk.saved === null ? newMachine() : decodeMachine(node.disk.saved.data);
}

/** Applies a write that has reached the disk. */
export function applyWrite(disk: Disk, write: PersistEffect): void {
  if (write.hardState !== null) disk.hardState = write.hardState;
  applyLogWrite(disk, write);
  if (write.base !== null) disk.inForce = write.base.inForce;
}

/** Returns the readings of the node's two clocks at a given virtual time. */
export function timeAt(node: SimulatedNode, nowNs: number): Time {
  const localNs = nowNs * node.clockRate - node.sleptNs;
  const nowMs = localNs / 1e6;
  return node.state.options.rules.runningClock
    ? { nowMs, runningMs: Math.min(localNs - node.lostNs, node.runningLimitNs) / 1e6 }
    : { nowMs, runningMs: nowMs };
}

/**
 * Returns the first virtual nanosecond at which a timer is due. Rounding never makes it fire early on its own
 * clock. Returns Infinity if a write that pauses the node must end first.
 */
export function dueNs(node: SimulatedNode, timer: SetTimerEffect): number {
  const isRunning = timer.clock === 'running' && node.state.options.rules.runningClock;
  if (isRunning && timer.deadlineMs > node.runningLimitNs / 1e6) return Infinity;
  const behindNs = node.sleptNs + (isRunning ? node.lostNs : 0);
  let atNs = Math.ceil((timer.deadlineMs * 1e6 + behindNs) / node.clockRate);
  while ((atNs * node.clockRate - behindNs) / 1e6 < timer.deadlineMs) atNs += 1;
  // Without `fineTimers`, timers fire on whole milliseconds. The ticks are aligned across nodes, as they are
  // after a broadcast.
  return node.state.options.rules.fineTimers ? atNs : Math.ceil(atNs / 1e6) * 1e6;
}
