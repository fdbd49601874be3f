/**
 * Executes the effects of a turn in order. Effects after a `persist` wait until that write is flushed. The
 * messages between two writes are sent first, in one batch.
 */
import { failureOf, type Failure } from '../../base/failure.js';
import {
  adoptsTermOnly,
  writesTerm,
  type Effect,
  type Outcome,
  type PersistEffect,
} from '../../raft/effects.js';
import { unreachable } from '../../raft/invariant.js';
import {
  entriesFrom,
  firstBatchOf,
  applyLogWrite,
  startOfLog,
  type Entry,
  type WrittenLog,
} from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import type { Store } from '../storage/store.js';
import type { Applier } from './apply/applier.js';
import type { EventLoop } from '../../base/time/event-loop.js';
import type { Cause } from './cause.js';
import type { ActorEvent } from './node-events.js';
import type { Reporter } from './reporter.js';
import type { Timers } from './timers.js';
import type { Transport } from './transport/transport.js';
import type { VoteLog } from './vote-log.js';

interface InterpreterDeps {
  readonly loop: EventLoop;
  readonly store: Store;
  readonly timers: Pick<Timers, 'set' | 'clear'>;
  readonly transport: Pick<Transport, 'send'>;
  readonly reporter: Pick<Reporter, 'add'>;
  readonly voteLog: Pick<VoteLog, 'flushed' | 'sending'>;
  readonly snapshots: Pick<Applier, 'sendPart' | 'keepPart'>;
  reply(requestId: number, outcome: Outcome): void;
  /**
   * Injects disk faults: resolves when the write may start, or returns null if it may start now. `isTermOnly`
   * marks a write that only records a new term.
   */
  beforeWrite(isTermOnly: boolean): Promise<void> | null;
}

export class Interpreter {
  readonly #deps: InterpreterDeps;
  readonly #flushed: WrittenLog;
  /** The write in progress, if any. */
  #write: { readonly effect: PersistEffect; readonly sinceMs: number } | null = null;

  #lastWriteMs = 0;

  constructor(deps: InterpreterDeps) {
    this.#deps = deps;
    const { base, entries } = deps.store.initial;
    this.#flushed = { base: base?.position ?? startOfLog, entries: [...entries] };
  }

  /**
   * Returns flushed log entries from `index` on, or from the oldest remaining entry if that is later. Returns
   * at most `limit` entries and at most one batch.
   */
  flushedFrom(index: number, limit: number): readonly Entry[] {
    const first = Math.max(index, this.#flushed.base.index + 1);
    return firstBatchOf(entriesFrom(this.#flushed, first, limit));
  }

  /** The index of the last entry that is durable. */
  get flushedIndex(): number {
    return this.#flushed.base.index + this.#flushed.entries.length;
  }

  /** The duration of the last write, in ms. */
  get lastWriteMs(): number {
    return this.#lastWriteMs;
  }

  /**
   * How long the current write has been running, if it contains only entries. It is null if there is no
   * write, or if the write includes the term or vote.
   */
  get writingEntriesMs(): number | null {
    if (this.#write === null || writesTerm(this.#write.effect)) return null;
    return this.#deps.loop.nowMs() - this.#write.sinceMs;
  }

  /**
   * Executes a turn's effects. Returns null if they include no write. Otherwise returns a promise for null on
   * success, or for the failure of the write. After a failed write, the remaining messages and
   * events are dropped, and replies become `outcomeUnknown`.
   *
   * @param first An event to emit before those of the core, or null.
   */
  execute(
    effects: readonly Effect[],
    cause: Cause,
    atMs: number,
    first: ActorEvent | null = null,
  ): Promise<Failure | null> | null {
    const messages: Message[] = [];
    let to = 0;
    for (; to < effects.length; to += 1) {
      const effect = effects[to] as Effect;
      if (effect.type === 'persist') break;
      if (effect.type === 'send') messages.push(effect.message);
    }
    // Start the sends and the write first, so that peers and the disk work while this thread does the rest.
    if (messages.length > 0) this.#send(messages);
    const flushed =
      to < effects.length ? this.#flush(effects[to] as PersistEffect, effects.slice(to + 1), cause) : null;
    if (first !== null) this.#deps.reporter.add(first, cause, atMs);
    for (let at = 0; at < to; at += 1) this.#executeLocal(effects[at], cause, atMs, false);
    return flushed;
  }

  #executeLocal(effect: Effect | undefined, cause: Cause, atMs: number, failed: boolean): void {
    const { reporter, snapshots, timers, reply } = this.#deps;
    switch (effect?.type) {
      case 'observe':
        if (!failed) reporter.add(effect.event, cause, atMs);
        break;
      // Timers are set even after a failed write, because the core relies on them.
      case 'setTimer':
        timers.set(effect);
        break;
      case 'clearTimer':
        timers.clear(effect.timer);
        break;
      case 'reply':
        reply(effect.requestId, failed ? { type: 'outcomeUnknown' } : effect.outcome);
        break;
      case 'sendPart':
        if (!failed) snapshots.sendPart(effect);
        break;
      case 'keepPart':
        if (!failed) snapshots.keepPart(effect);
        break;
      case 'send':
      case 'persist':
      case undefined:
        break;
      default:
        unreachable(effect);
    }
  }

  #send(messages: readonly Message[]): void {
    const { loop, transport, voteLog } = this.#deps;
    voteLog.sending(messages);
    transport.send(messages, loop.nowMs());
  }

  /** Performs the write, then executes the effects that follow it. */
  async #flush(write: PersistEffect, remaining: readonly Effect[], cause: Cause): Promise<Failure | null> {
    const { loop, store, voteLog, beforeWrite } = this.#deps;
    const { hardState, entries, truncateFrom, base } = write;
    const startMs = loop.nowMs();
    let heldMs = 0;
    this.#write = { effect: write, sinceMs: startMs };
    try {
      const ready = beforeWrite(adoptsTermOnly(write));
      if (ready !== null) {
        await ready;
        heldMs = loop.nowMs() - startMs;
      }
      await store.write(write);
    } catch (error) {
      for (const effect of remaining) this.#executeLocal(effect, cause, startMs, true);
      return failureOf('store', error);
    } finally {
      this.#write = null;
    }
    if (hardState !== null) voteLog.flushed(hardState);
    const lastIndex = this.flushedIndex;
    applyLogWrite(this.#flushed, write);
    const nowMs = loop.nowMs();
    this.#lastWriteMs = nowMs - startMs;
    let written: Extract<ActorEvent, { type: 'written' }> = {
      type: 'written',
      durationMs: this.#lastWriteMs,
      hardState: hardState !== null,
      entries: entries.length,
    };
    if (heldMs > 0) written = { ...written, heldMs };
    // A snapshot also truncates the log, but replaces committed entries too.
    if (truncateFrom !== null && base === null)
      written = { ...written, discarded: { firstIndex: truncateFrom, lastIndex } };
    return this.execute(remaining, cause, nowMs, written);
  }
}
