/**
 * Applies committed entries to the state machine, runs queries, and replies to their clients. This work runs
 * concurrently with the turns of the core.
 */
import type { Outcomes } from '../../machine/outcomes.js';
import {
  deferred,
  isHalt,
  type AwaitedRange,
  type Halt,
  type QueryResult,
} from '../../machine/state-machine.js';
import { recordApplyLag } from '../../../raft/extensions/apply-lag.js';
import { asLogIndex, type LogIndex } from '../../../raft/brands.js';
import type { KeepPartEffect, Outcome, SendPartEffect } from '../../../raft/effects.js';
import { invariant } from '../../../raft/invariant.js';
import { bytesOf, lastIndexOf, type Entry, type RaftLog } from '../../../raft/log.js';
import type { RaftState } from '../../../raft/state.js';
import type { Time } from '../../../raft/time.js';
import { waits } from '../../../base/text/waits.js';
import type { Reply } from '../node-requests.js';
import { ApplyLag } from './apply-lag.js';
import type { Cancel } from '../../../base/time/event-loop.js';
import { batchAfter, noneAwaited, replay } from './replay.js';
import { Snapshotter, type SnapshotDeps } from './snapshotter.js';

type Committed = Extract<Outcome, { type: 'committed' }>;

interface ApplierDeps extends SnapshotDeps {
  /** Records command results for comparison with peers. It is null if there is no state machine. */
  readonly outcomes: Outcomes | null;
  /** Called when the state machine halts at the entry or snapshot at `index`. */
  halted(index: LogIndex, waitsFor: string): void;
  /** Whether this node is the leader and has a peer to transfer leadership to. */
  hasSuccessor(): boolean;
  reply(requestId: number, reply: Reply): void;
  /** Called after the last reply to the proposals of one applied batch. */
  replied?(): void;
}

/**
 * Bounds the entries that the state machine has been sent but has not applied. Copying a whole log to its thread at
 * once would block the node for many election timeouts.
 */
const maxSubmitted = { entries: 8_192, bytes: 4 * 2 ** 20 };

export class Applier {
  readonly #deps: ApplierDeps;
  /** Committed proposals that are not applied yet, by log index. */
  #proposals = new Map<number, { readonly requestId: number; readonly outcome: Committed }>();
  /** Queries that wait until this node has committed a given index. */
  readonly #readers: {
    readonly requestId: number;
    readonly json: string;
    readonly index: number;
    readonly isForThisNode: boolean;
  }[] = [];
  /** False once the node has stopped participating. It then commits nothing more. */
  #participating = true;
  /** The index of the last entry submitted to the state machine. `#appliedIndex` trails it. */
  #submittedIndex: LogIndex;
  #appliedIndex: LogIndex;
  #submittedBytes = 0;
  #cancelSubmit: Cancel | null = null;
  /** The log and its commit index after the last turn whose writes are durable. */
  #log: RaftLog | null = null;
  #commitIndex: LogIndex;
  /** The last index of the stored log, until the state machine has replayed it. */
  #replayIndex: number;
  readonly #lag = new ApplyLag();
  readonly #snapshots: Snapshotter;
  /** How long the entries that were applied since the last turn had been with the state machine, or null. */
  #applyMs: number | null = null;
  #isTimed = false;
  /** While the delay is timed: the queries that are with the state machine, and the index after which each runs. */
  readonly #queries = new Map<number, LogIndex>();
  #waitsFor: string | null = null;
  #isDiverged = false;
  /** Whether the state machine has met a command or snapshot that it does not know. Only a restart changes that. */
  #isOutdated = false;
  #stuck: string | null = null;

  constructor(deps: ApplierDeps) {
    this.#deps = deps;
    const { entries, snapshot } = deps.store.initial;
    this.#submittedIndex = snapshot?.position.index ?? asLogIndex(0);
    this.#appliedIndex = this.#submittedIndex;
    this.#commitIndex = this.#submittedIndex;
    this.#replayIndex = entries.at(-1)?.index ?? 0;
    this.#snapshots = new Snapshotter(deps, {
      submittedIndex: () => this.#submittedIndex,
      isHalted: () => this.#waitsFor !== null,
      restore: (index, parts) => this.#restore(index, parts),
    });
  }

  /** A description of the call in which the state machine is stuck, or null. The actor sets it. */
  get stuck(): string | null {
    return this.#stuck;
  }

  set stuck(call: string | null) {
    this.#stuck = call;
    this.#wakeReaders();
  }

  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  get commitIndex(): LogIndex {
    return this.#commitIndex;
  }

  /** The index after which a {@link replay} would begin, or null if none is possible now. */
  get replayBase(): number | null {
    if (this.#log === null || this.#isOutdated || this.#snapshots.isSaving) return null;
    return this.#snapshots.stored?.position.index ?? 0;
  }

  /** The last index in the latest snapshot that the node has started with or has taken itself, or 0. */
  get snapshotIndex(): number {
    return this.#snapshots.lastIndex;
  }

  /** A description of what the halted state machine needs, or null if it has not halted. */
  get waitsFor(): string | null {
    return this.#waitsFor;
  }

  /**
   * The reply to clients while the state machine is halted or stuck, and otherwise null. While a successor
   * exists, the reply makes clients retry.
   */
  get refusal(): Reply | null {
    const refusal = this.#ownRefusal;
    return refusal !== null && this.#deps.hasSuccessor() ? { type: 'leaderUnconfirmed' } : refusal;
  }

  get #ownRefusal(): Reply | null {
    const waitsFor = this.#waitsFor;
    const stuck = this.#stuck;
    if (waitsFor !== null) return { type: 'mailboxFull', waitsFor };
    return stuck === null ? null : { type: 'mailboxFull', stuck };
  }

  /** The number of committed entries that are not applied yet. */
  get behind(): number {
    return Math.max(0, this.#commitIndex - this.#appliedIndex);
  }

  /** Returns how long the oldest committed entry has been waiting for the state machine. */
  lagMs({ runningMs }: Time): number {
    return this.#lag.waitedMs(runningMs);
  }

  /** Tells the core how far the state machine is behind. The actor calls this before each turn. */
  reportLag(state: RaftState, time: Time): void {
    this.#isTimed = state.options.rules.slowLeaderHandover === true;
    state.delay.applyMs = this.#applyMs ?? state.delay.applyMs;
    this.#applyMs = null;
    if (this.#isTimed) {
      const [firstQueryIndex = Infinity] = this.#queries.values();
      state.delay.isQuerying = firstQueryIndex <= this.#appliedIndex;
    }
    if (this.#deps.outcomes === null) return;
    // The end of the stored log may not have been committed, and a leader may have truncated it.
    if (this.#replayIndex > 0) this.#replayIndex = Math.min(this.#replayIndex, lastIndexOf(state.log));
    const toReplay = this.#replayIndex - this.#appliedIndex;
    if (toReplay > 0) return recordApplyLag(state, Math.max(toReplay, this.behind), Infinity);
    this.#replayIndex = 0;
    const { behind } = this;
    recordApplyLag(state, behind, behind === 0 ? 0 : this.lagMs(time));
  }

  /**
   * Submits newly committed entries and takes a snapshot if one is due. The actor calls this after each turn.
   */
  advance(state: RaftState, time: Time): void {
    // A sole voter advances its commit index before its own write. If that write failed, the entries must not
    // be applied.
    if (!state.participating) return this.#failPending();
    this.#log = state.log;
    const { commitIndex } = state;
    if (commitIndex > this.#commitIndex) {
      this.#commitIndex = commitIndex;
      if (commitIndex > this.#appliedIndex) this.#lag.committed(commitIndex, time.runningMs);
    }
    if (this.#waitsFor !== null) {
      // A halted machine gets no entries, but the index must advance because snapshots from the leader are
      // compared with it.
      if (this.#submittedIndex < commitIndex) this.#submittedIndex = commitIndex;
      return;
    }
    if (this.#submittedIndex < this.#commitIndex) this.#submit();
    this.#snapshots.takeIfDue(state, time, this.#submittedIndex);
  }

  /** Takes a snapshot after the next turn. Resolves with whether it was saved. */
  takeSnapshot(): Promise<boolean> {
    return this.#snapshots.request();
  }

  /** Replies to a committed proposal as soon as the state machine has applied it. */
  reply(requestId: number, outcome: Committed): void {
    const { index, term } = outcome;
    if (this.#waitsFor === null) this.#proposals.set(index, { requestId, outcome });
    // The client will retry, and the next leader returns the result from the client's session.
    else
      this.#deps.reply(requestId, {
        type: 'outcomeUnknown',
        waitsFor: this.#waitsFor,
        entry: { index, term },
      });
  }

  /**
   * Marks the state machine as halted for the rest of this incarnation, and replies to all clients that wait
   * for it.
   */
  halt({ unknown }: Halt, before: 'command' | 'snapshot', index: LogIndex): void {
    this.#isOutdated = true;
    if (this.#waitsFor !== null) return;
    this.#waitsFor = waits.newerClass(before, index, unknown);
    this.#deps.halted(index, this.#waitsFor);
    this.#releaseClients();
  }

  /** Like {@link halt}, for a state that may be wrong. The node then also keeps its snapshot from its peers. */
  haltDiverged(waitsFor: string): void {
    this.#waitsFor = waitsFor;
    this.#isDiverged = true;
    this.#releaseClients();
  }

  /**
   * Rebuilds the state of a diverged node up to `lastIndex`, which must be committed. The node stays halted.
   *
   * @param done Runs at the end, before anything else can change. If the replay is complete, it may call {@link resume}.
   */
  async replay(lastIndex: LogIndex, done: (isComplete: boolean) => void): Promise<void> {
    const snapshot = this.#snapshots.stored;
    // A snapshot from the leader replaces the entries that the replay needs.
    const log = (): RaftLog | null => (this.#snapshots.stored === snapshot ? this.#log : null);
    const applied = (entry: Entry): void => {
      if (entry.index > this.#appliedIndex) this.#snapshots.count(1, bytesOf(entry));
    };
    const isComplete = await replay({ ...this.#deps, snapshot, lastIndex, log, applied }).catch(
      (error: unknown) => {
        // A node that stops ends its state machine in the middle of the replay.
        if (this.#log === null) return false;
        throw error;
      },
    );
    done(isComplete && log() !== null);
  }

  /** Ends the halt of a diverged node, whose state a {@link replay} has rebuilt up to `index`. */
  resume(index: LogIndex): void {
    this.#waitsFor = null;
    this.#isDiverged = false;
    this.#submittedIndex = index;
    this.#appliedIndex = index;
    this.#lag.applied(index);
  }

  #releaseClients(): void {
    for (const { requestId, outcome } of this.#proposals.values()) this.reply(requestId, outcome);
    this.#proposals.clear();
    this.#wakeReaders();
  }

  /**
   * Runs a query after the entry at `index` has been applied. That entry may not be committed on this node
   * yet.
   *
   * @param isForThisNode Whether the caller has chosen this node, so that a successor cannot serve the query.
   */
  query(requestId: number, json: string, index: number, isForThisNode = false): void {
    const refusal = isForThisNode ? this.#ownRefusal : this.refusal;
    if (refusal !== null) return this.#deps.reply(requestId, refusal);
    if (index > this.#submittedIndex) {
      if (this.#participating) this.#readers.push({ requestId, json, index, isForThisNode });
      else this.#deps.reply(requestId, { type: 'storeFailed' });
      return;
    }
    const readIndex = this.#submittedIndex;
    if (this.#isTimed) this.#queries.set(requestId, readIndex);
    const reply = (result: QueryResult): void => {
      this.#queries.delete(requestId);
      if (result === deferred) this.#deps.reply(requestId, { type: 'leaderUnconfirmed', isDeferred: true });
      // The halt or the stuck call is already recorded, so the repeated call refuses the query.
      else if (isHalt(result) || this.#isDiverged) this.query(requestId, json, index, isForThisNode);
      else this.#deps.reply(requestId, { type: 'answered', index: readIndex, result });
    };
    this.#deps.machine.query(json).then(reply).catch(this.#deps.failed);
  }

  sendPart(effect: SendPartEffect): void {
    if (!this.#isDiverged) this.#snapshots.sendPart(effect);
  }

  keepPart(effect: KeepPartEffect): void {
    this.#snapshots.keepPart(effect);
  }

  /** Submits nothing more. Entries that were submitted are still applied. */
  close(): void {
    this.#log = null;
    this.#cancelSubmit?.();
    this.#snapshots.close();
  }

  /** Submits committed entries as far as there is room. */
  #submit(): void {
    const from = this.#submittedIndex;
    while (
      this.#log !== null &&
      this.#waitsFor === null &&
      this.#submittedIndex < this.#commitIndex &&
      this.#submittedIndex - this.#appliedIndex < maxSubmitted.entries &&
      this.#submittedBytes < maxSubmitted.bytes
    ) {
      const entries = batchAfter(this.#log, this.#submittedIndex, this.#commitIndex);
      invariant(entries.length > 0, 'the log has every committed entry that was not submitted');
      this.#submittedIndex = asLogIndex(this.#submittedIndex + entries.length);
      this.#apply(entries).catch(this.#deps.failed);
    }
    if (this.#readers.length > 0 && this.#submittedIndex > from) this.#wakeReaders();
  }

  async #apply(entries: readonly Entry[]): Promise<void> {
    let bytes = 0;
    // The range stays empty on a follower and during a replay, so their results never leave the machine's thread.
    let awaited: AwaitedRange = noneAwaited;
    for (const entry of entries) {
      bytes += bytesOf(entry);
      if (this.#proposals.has(entry.index))
        awaited = [awaited === noneAwaited ? entry.index : awaited[0], entry.index];
    }
    this.#snapshots.count(entries.length, bytes);
    this.#submittedBytes += bytes;
    const startMs = this.#isTimed ? this.#deps.loop.nowMs() : null;
    const results = await this.#deps.machine.apply(entries, awaited);
    if (startMs !== null) this.#applyMs = this.#deps.loop.nowMs() - startMs;
    this.#submittedBytes -= bytes;
    let at = 0;
    for (const { index } of entries) {
      const result = results[at++] ?? null;
      if (isHalt(result)) return this.halt(result, 'command', index);
      this.#appliedIndex = index;
      this.#deps.outcomes?.note(index, result);
      const proposal = this.#proposals.get(index);
      if (proposal === undefined) continue;
      this.#proposals.delete(index);
      invariant(typeof result !== 'number', 'a proposal is known before its entry is submitted');
      const { type, term } = proposal.outcome;
      this.#deps.reply(proposal.requestId, { type, index, term, result });
    }
    // Replace the map when it is empty. A long-lived map leaves its garbage in V8's old generation, which is
    // expensive to collect.
    if (awaited !== noneAwaited && this.#proposals.size === 0) this.#proposals = new Map();
    if (awaited !== noneAwaited) this.#deps.replied?.();
    this.#lag.applied(this.#appliedIndex);
    if (this.#submittedIndex < this.#commitIndex) this.#submitLater();
  }

  /** Continues in the next event loop iteration, because without a thread the whole log would run as microtasks. */
  #submitLater(): void {
    this.#cancelSubmit ??= this.#deps.loop.soon(() => {
      this.#cancelSubmit = null;
      this.#submit();
    });
  }

  async #restore(index: LogIndex, parts: readonly Uint8Array[]): Promise<void> {
    // The snapshot skips these entries, so their results are known only to the sessions.
    for (const [at, { requestId }] of this.#proposals)
      if (at > this.#submittedIndex && at <= index && this.#proposals.delete(at))
        this.#deps.reply(requestId, { type: 'outcomeUnknown' });
    this.#submittedIndex = index;
    if (this.#isDiverged) return;
    const halt = await this.#deps.machine.restore(parts);
    if (isHalt(halt)) this.halt(halt, 'snapshot', index);
    else this.#appliedIndex = index;
    this.#lag.applied(this.#appliedIndex);
    this.#wakeReaders();
  }

  #wakeReaders(): void {
    // `query` requeues the readers that still have to wait.
    for (const { requestId, json, index, isForThisNode } of this.#readers.splice(0))
      this.query(requestId, json, index, isForThisNode);
  }

  /**
   * Fails the requests that wait for entries which will never be committed here. Entries already submitted
   * are still applied.
   */
  #failPending(): void {
    this.#participating = false;
    this.#log = null;
    this.#wakeReaders();
    for (const [index, { requestId }] of this.#proposals) {
      if (index <= this.#submittedIndex) continue;
      this.#proposals.delete(index);
      this.#deps.reply(requestId, { type: 'outcomeUnknown' });
    }
  }
}
