/**
 * Observes a group from outside, using only leadership polls and writes, so that every system is measured the
 * same way. Times are on the shared clock.
 */
import { sharedNowMs } from '../../base/time/clock.js';
import { heldInterval } from '../../base/time/held-timers.js';
import { timerSlackMs } from '../../base/time/timer-resolution.js';
import { onAbort } from '../../base/pending-calls.js';
import { messageOf } from '../../base/errors.js';
import { pause } from '../watch/waiting.js';
import { briefText } from '../../base/text/plain-text.js';
import type { Group } from './group.js';
import type { SystemGroup } from './system.js';
import { noLongerNeeded, scoped } from './scoped.js';

/**
 * The interval between two polls, and between two writes. A higher rate would take CPU time from the
 * election.
 */
export const askEveryMs = 5;

/** The timeout for one call, so that hanging calls do not exhaust the sockets. */
const callLimitMs = 2000;

/** Calls that start within this time share a signal, and so time out together. */
const shareSignalMs = 200;

/** The number of connections that are opened before a fault. It covers at least 130 ms of writes that hang. */
const spareConnections = 40;

const retryMs = 25;

/** If a poll of all members takes longer than this, those that said no are asked once more. */
const maxDenialAgeMs = 25;

/** The interval at which a resting leader is polled, because it may lose its leadership and win it back meanwhile. */
const restPollMs = 100;

/** The last poll before a fault is sent one to two times this long ahead, so that its reply can arrive. */
const lastPollMs = 5;

type Observed = Pick<SystemGroup, 'leads' | 'write' | 'transfer'> & Partial<Pick<Group, 'writes'>>;

export interface Successor {
  readonly id: string;
  /** When the member's first reply as leader arrived. */
  readonly seenMs: number;
  /** When the last poll was sent to which the member replied as a non-leader, or null if there was none. */
  readonly deniedMs: number | null;
  /** How late the timer of the last poll fired. */
  readonly lateMs: number;
}

/** The methods retry on errors, and reject only with the abort reason of their signal. */
export class GroupObserver {
  /** The most recent error, for the message when a group times out. */
  lastProblem = 'none';
  /** What the adapter threw then, if anything. */
  lastError: unknown;
  readonly #group: Observed;
  readonly #writes: Group['writes'];
  /** The member whose write `serving` is waiting for, and why the last attempt failed. */
  #refused: { readonly id: string; readonly problem: string } | null = null;
  readonly #everyMs: number;

  /** @param everyMs The interval between two polls, and between two writes. */
  constructor(group: Observed, everyMs: number = askEveryMs) {
    this.#everyMs = everyMs;
    this.#group = group;
    this.#writes = group.writes ?? 'all';
  }

  /**
   * Resolves with the leader once the group is `serving`, and the same member leads
   * before and after a pause. Nothing is written during the pause, because a write resets election timers
   * like a heartbeat.
   * @param served The leader, if the caller has already seen the group serve.
   */
  async settle(
    ids: readonly string[],
    restMs: number,
    signal: AbortSignal,
    served?: string,
  ): Promise<string> {
    let leader = served ?? (await this.serving(ids, signal));
    for (;;) {
      await this.#openConnections(ids, signal);
      await this.rest(leader, restMs, signal);
      if (leader === (await this.#onlyLeader(ids, signal))) return leader;
      leader = await this.serving(ids, signal);
    }
  }

  /** Polls the leader for `restMs`. It waits for no reply, because a paused leader would prolong the rest. */
  async rest(leader: string, restMs: number, signal: AbortSignal): Promise<void> {
    const endMs = sharedNowMs() + restMs;
    let isPending = false;
    const poll = async (): Promise<void> => {
      isPending = true;
      await this.#leads(leader, signal);
      isPending = false;
    };
    while (endMs - sharedNowMs() > restPollMs) {
      await pause(restPollMs, signal);
      if (!isPending) void poll();
    }
    await pause(endMs - sharedNowMs(), signal);
  }

  /**
   * Resolves at `momentMs` with the member that leads then, or with null if none does. It waits for no reply. The polls
   * get denser towards the end, because a change that they miss would pass for a quick election.
   * @param followsLeader Without it, the result is null as soon as a reply shows that `first` no longer leads.
   */
  leaderAt(
    momentMs: number,
    { first, ids, followsLeader }: { first: string; ids: readonly string[]; followsLeader: boolean },
    outer: AbortSignal,
  ): Promise<string | null> {
    return scoped(outer, async (signal) => {
      const pending = new Set<string>();
      // The latest claim counts. A former leader that wakes from a pause repeats its own, which keeps its position.
      const claimants = new Set([first]);
      const dissenters = new Set<string>();
      const poll = async (id: string): Promise<void> => {
        pending.add(id);
        const leads = await this.#leads(id, signal);
        if (leads === true) claimants.add(id);
        else if (leads === false && [...claimants].at(-1) === id) claimants.clear();
        else if (leads === false) claimants.delete(id);
        if (!followsLeader && leads === (id !== first)) dissenters.add(id);
        pending.delete(id);
      };
      while (dissenters.size === 0 && sharedNowMs() < momentMs) {
        for (const id of ids) if (!pending.has(id)) void poll(id);
        const leftMs = momentMs - sharedNowMs();
        await pause(leftMs < 2 * lastPollMs ? leftMs : Math.min(restPollMs, leftMs / 2), signal);
      }
      return dissenters.size === 0 ? ([...claimants].at(-1) ?? null) : null;
    });
  }

  /** Resolves with the only leader once a write has succeeded through every member that takes writes. */
  async serving(ids: readonly string[], signal: AbortSignal): Promise<string> {
    const pauseMs = Math.max(retryMs, this.#everyMs);
    const takesWrite = async (id: string): Promise<boolean> => {
      const isTaken = (await this.write(id, signal)) !== null;
      this.#refused = isTaken ? null : { id, problem: this.lastProblem };
      return isTaken;
    };
    for (; ; await pause(pauseMs, signal)) {
      for (const id of this.#writes === 'all' ? ids : [])
        while (!(await takesWrite(id))) await pause(pauseMs, signal);
      const leader = await this.#onlyLeader(ids, signal);
      if (leader !== null && (this.#writes !== 'leader' || (await takesWrite(leader)))) return leader;
    }
  }

  /** If `serving` waits for a write although the group has its leader, returns why that write failed. Otherwise null. */
  async refusedWrite(
    ids: readonly string[],
    signal: AbortSignal,
  ): Promise<{ readonly problem: string; readonly isLeader: boolean } | null> {
    if (this.#refused === null) return null;
    const leader = await new GroupObserver(this.#group).#onlyLeader(ids, signal);
    const refused = this.#refused;
    return leader === null || refused === null
      ? null
      : { problem: refused.problem, isLeader: leader === refused.id };
  }

  /** Returns whether each member says that it leads, or null for one that did not reply. */
  pollAll(ids: readonly string[], signal: AbortSignal): Promise<(boolean | null)[]> {
    return Promise.all(ids.map((id) => this.#leads(id, signal)));
  }

  /**
   * Resolves with the first of these members that reports being the leader.
   *
   * @param perTick How many members are polled at a time, round-robin.
   */
  successor(ids: readonly string[], outer: AbortSignal, perTick: number = ids.length): Promise<Successor> {
    let turn = 0;
    const deniedMs = new Map<string, number>();
    /** The signal of each member's outstanding poll. An adapter may ignore it and never reply. */
    const outstanding = new Map<string, AbortSignal>();
    const poll = async (id: string, { signal, lateMs, finish }: Tick<Successor>): Promise<void> => {
      const askedMs = sharedNowMs();
      outstanding.set(id, signal);
      try {
        if (await this.#group.leads(id, signal))
          finish({ id, seenMs: sharedNowMs(), deniedMs: deniedMs.get(id) ?? null, lateMs });
        else deniedMs.set(id, askedMs);
      } catch (error) {
        this.#note(`the leadership check on ${id}`, error);
      }
      if (outstanding.get(id) === signal) outstanding.delete(id);
    };
    return everyTick(this.#everyMs, outer, (tick) => {
      for (let count = 0; count < perTick; count += 1) {
        const id = ids[turn++ % ids.length] as string;
        if (outstanding.get(id)?.aborted !== false) void poll(id, tick);
      }
    });
  }

  /**
   * Writes through these members round-robin, and resolves with the time of the first acknowledgement. Writes
   * overlap, because one that was forwarded to a dead leader may hang for seconds after the new leader is
   * ready. Unless all members take writes, each write waits for a member that says it leads.
   */
  async firstWrite(ids: readonly string[], outer: AbortSignal): Promise<number> {
    for (; this.#writes !== 'all'; await pause(this.#everyMs, outer)) {
      const ackedMs = await this.write((await this.successor(ids, outer)).id, outer);
      if (ackedMs !== null) return ackedMs;
    }
    let turn = 0;
    const write = async (id: string, { signal, finish }: Tick<number>): Promise<void> => {
      try {
        await this.#group.write(id, signal);
        finish(sharedNowMs());
      } catch (error) {
        this.#note(`the write through ${id}`, error);
      }
    };
    return await everyTick(
      this.#everyMs,
      outer,
      (tick) => void write(ids[turn++ % ids.length] as string, tick),
    );
  }

  /** Tries one write. Returns the time of its acknowledgement, or null. */
  write(id: string, signal: AbortSignal): Promise<number | null> {
    return this.#call(`the write through ${id}`, signal, async (limit) => {
      await this.#group.write(id, limit);
      return sharedNowMs();
    });
  }

  /** Requests a leadership transfer, and retries until the call succeeds. */
  async transfer(leader: string, to: string, signal: AbortSignal): Promise<void> {
    const ask = async (limit: AbortSignal) => void (await this.#group.transfer?.(leader, to, limit));
    while ((await this.#call(`the transfer from ${leader}`, signal, ask)) === null)
      await pause(retryMs, signal);
  }

  /** Overlapping polls fill the client's pool, so that overlapping writes need not connect during the election. */
  async #openConnections(ids: readonly string[], signal: AbortSignal): Promise<void> {
    const polls = Math.ceil(spareConnections / ids.length);
    await Promise.all(ids.flatMap((id) => Array.from({ length: polls }, () => this.#leads(id, signal))));
  }

  async #onlyLeader(ids: readonly string[], signal: AbortSignal): Promise<string | null> {
    const askedMs = sharedNowMs();
    let replies = await this.pollAll(ids, signal);
    // A leader that wakes from a pause still says yes, although a member that said no may have replaced it since.
    if (sharedNowMs() - askedMs > maxDenialAgeMs && !replies.includes(null))
      replies = await Promise.all(ids.map(async (id, at) => replies[at] || (await this.#leads(id, signal))));
    if (replies.includes(null)) return null;
    const leaders = ids.filter((_, at) => replies[at]);
    if (leaders.length === 1) return leaders[0] as string;
    this.lastProblem = `${leaders.length} members claim to be the leader`;
    this.lastError = undefined;
    return null;
  }

  #leads(id: string, signal: AbortSignal): Promise<boolean | null> {
    return this.#call(`the leadership check on ${id}`, signal, (limit) => this.#group.leads(id, limit));
  }

  /** Returns null if the call failed or timed out. */
  async #call<T>(
    what: string,
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T | null> {
    try {
      return await scoped(signal, work, callLimitMs);
    } catch (error) {
      if (!signal.aborted) this.#note(what, error);
      return null;
    }
  }

  #note(what: string, error: unknown): void {
    if (error === noLongerNeeded) return;
    this.lastProblem = `${what} failed: ${briefText(messageOf(error))}`;
    this.lastError = error;
  }
}

interface Tick<T> {
  /** For the calls that start in this tick. It aborts when they time out or are no longer needed. */
  readonly signal: AbortSignal;
  /** How late the timer fired. */
  readonly lateMs: number;
  finish(result: T): void;
}

/**
 * Calls `step` now and then every `everyMs`, until one of its calls finishes. Many calls share one timer and
 * one signal, because one of each per call would cost more CPU time than the request.
 */
function everyTick<T>(everyMs: number, outer: AbortSignal, step: (tick: Tick<T>) => void): Promise<T> {
  return scoped(outer, (running) => {
    return new Promise<T>((finish) => {
      let signal = running;
      let signalMs = -Infinity;
      let dueMs = Infinity;
      const tick = (): void => {
        const nowMs = sharedNowMs();
        if (nowMs - signalMs > shareSignalMs) {
          signalMs = nowMs;
          const hold = (limit: AbortSignal) => new Promise(() => (signal = limit));
          scoped(running, hold, callLimitMs + shareSignalMs).catch(() => {});
        }
        step({ signal, lateMs: Math.max(0, nowMs - dueMs - timerSlackMs()), finish });
        dueMs = nowMs + everyMs;
      };
      onAbort(running, heldInterval(everyMs, tick));
      tick();
    });
  });
}
