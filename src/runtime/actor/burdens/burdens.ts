/**
 * Generates and measures injected load on a node's own event loop. `load-injector.ts` imports this folder only
 * when load or a disk fault is first injected, so production replicas never load it.
 */
import { drawGapMs } from '../../../base/options/delay.js';
import { maxDurationMs, maxKeptMb, minRestShare } from '../../../base/limits.js';
import { seedOf, streamOf } from '../../../base/random-streams.js';
import { drawBetween, type RandomState } from '../../../raft/random.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Message } from '../../../raft/messages.js';
import type { Burden } from '../burden.js';
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';
import type { Strain } from '../node-status.js';
import { DiskStall } from './disk-stall.js';
import { createFlood, type Flood } from './flood.js';
import { allocate, megabytesOf } from './garbage.js';
import type { NodeSettings } from '../node-ports.js';
import { Spans } from '../stalls/spans.js';

const allocationMs = 10;
/** One in every `retainEvery` allocations is retained for `retainMs`. */
const retainEvery = 4;
const retainMs = 500;
const floodMs = 100;

/** Blocks the thread until a time on its clock. */
type Spin = (loop: EventLoop, untilMs: number) => void;

/** What the load generator needs of its node. */
export interface BurdenDeps {
  readonly loop: EventLoop;
  readonly init: NodeSettings;
  readonly peers: ReadonlySet<NodeId>;
  send(messages: readonly Message[]): void;
}

/** Creates the load generator of a node. */
export function createBurdens({ loop, init, peers, send }: BurdenDeps, spin?: Spin): Burdens {
  const { id: from, group, incarnation, mailbox, seed } = init;
  return new Burdens(
    loop,
    createFlood({ group, from, incarnation }, peers, mailbox.control, send),
    seed,
    spin,
  );
}

interface Retained {
  readonly cells: object | null;
  readonly megabytes: number;
  readonly untilMs: number;
}

export class Burdens {
  readonly disk: DiskStall;
  readonly #loop: EventLoop;
  readonly #flood: Flood;
  readonly #spin: Spin;
  readonly #random: RandomState;
  readonly #active = new Map<Burden['type'], Cancel>();
  readonly #spans = new Spans();
  #retained: Retained[] = [];
  #cancelBlock: Cancel | null = null;
  /** When the last single block was meant to end, and when it did. */
  #lastBlock = { plannedMs: 0, endedMs: 0 };
  #allocations = 0;
  #blockedMs = 0;
  #allocatedMb = 0;

  /**
   * @param seed The node's seed. The core uses it directly, so disk faults and load derive their own.
   * @param spin Blocks the event loop until `untilMs`. Tests replace it, because their virtual time would
   * never advance.
   */
  constructor(loop: EventLoop, flood: Flood, seed: number, spin: Spin = computeUntil) {
    this.#loop = loop;
    this.#flood = flood;
    this.disk = new DiskStall(loop, seedOf(seed, 'disk faults'));
    this.#random = streamOf(seed, 'load');
    this.#spin = spin;
  }

  /** Replaces the load of the same type. Null removes all load. */
  set(burden: Burden | null): void {
    if (burden === null) {
      for (const cancel of this.#active.values()) cancel();
      this.#active.clear();
      this.#retained = [];
      return;
    }
    this.#active.get(burden.type)?.();
    this.#active.set(burden.type, this.#start(burden));
  }

  /**
   * Blocks the event loop once, for the whole length even if the request arrives late. It replaces a block that has
   * not begun, so that the requests to a suspended node do not pile up.
   */
  block(fromMs: number, untilMs: number): void {
    const { plannedMs, endedMs } = this.#lastBlock;
    // This is the remainder of a block that the node has completed.
    if (untilMs === plannedMs) return;
    this.#cancelBlock?.();
    const restedMs = endedMs + minRestShare * (fromMs - plannedMs);
    this.#cancelBlock = this.#loop.after(Math.max(0, restedMs - this.#loop.nowMs()), () => {
      this.#timed(() => this.#spin(this.#loop, this.#loop.nowMs() + untilMs - fromMs));
      this.#lastBlock = { plannedMs: untilMs, endedMs: this.#loop.nowMs() };
    });
  }

  /** Returns how much of a recent interval on the shared clock was spent on injected load. */
  overlapMs(fromMs: number, untilMs: number): number {
    return this.#spans.overlapMs(fromMs, untilMs);
  }

  /** Returns the blocked time and the allocated memory since the last call. */
  takeStrain(): Pick<Strain, 'blockedMs' | 'allocatedMb'> {
    const strain = { blockedMs: this.#blockedMs, allocatedMb: this.#allocatedMb };
    this.#blockedMs = 0;
    this.#allocatedMb = 0;
    return strain;
  }

  close(): void {
    this.set(null);
    this.#cancelBlock?.();
    this.disk.end();
  }

  #start(burden: Burden): Cancel {
    // Start at a random phase, so that nodes that get the same load are not all busy at once.
    const withinMs = (periodMs: number): number => drawBetween(this.#random, 0, periodMs);
    switch (burden.type) {
      case 'hog':
        return this.#repeat(withinMs(burden.everyMs), (dueMs) => this.#hog(burden, dueMs));
      case 'memory': {
        let lastMs = this.#loop.nowMs();
        return this.#repeat(allocationMs, (dueMs) => {
          const nowMs = this.#loop.nowMs();
          // Do not catch up on allocations missed during a stall, because that would cause the next stall.
          this.#allocate(
            (burden.megabytesPerSecond / 1000) * Math.min(nowMs - lastMs, 2 * allocationMs),
            nowMs,
          );
          lastMs = nowMs;
          return Math.max(nowMs, dueMs + allocationMs);
        });
      }
      case 'flood': {
        // Flood one peer at a time, so that each burst blocks the event loop only briefly.
        return this.#repeat(withinMs(floodMs), (dueMs) => {
          // A lone node may get peers later.
          if (this.#flood.peers > 0) this.#flood.sendNext(burden.fill);
          return Math.max(this.#loop.nowMs(), dueMs + floodMs / Math.max(1, this.#flood.peers));
        });
      }
    }
  }

  /** Blocks the event loop once, and returns when the next block is due. */
  #hog({ forMs, everyMs, random }: Extract<Burden, { type: 'hog' }>, dueMs: number): number {
    this.#spin(this.#loop, this.#loop.nowMs() + forMs);
    const nowMs = this.#loop.nowMs();
    const restMs = everyMs - forMs;
    if (random) return nowMs + drawGapMs(restMs, this.#random);
    // Keep the period after a late start, but always leave a pause between two blocks.
    return dueMs + everyMs > nowMs ? dueMs + everyMs : nowMs + restMs;
  }

  #allocate(megabytes: number, nowMs: number): void {
    const cells = allocate(megabytes);
    this.#allocatedMb += megabytesOf(cells);
    this.#allocations += 1;
    this.#retained = this.#retained.filter(({ untilMs }) => untilMs > nowMs);
    const keptMb = this.#retained.reduce((sum, kept) => sum + kept.megabytes, 0);
    if (this.#allocations % retainEvery !== 0 || keptMb + megabytes > maxKeptMb) return;
    this.#retained.push({ cells: cells.first, megabytes, untilMs: nowMs + retainMs });
  }

  /**
   * Runs `work` repeatedly, first after `inMs`, and always yields to the event loop in between. `work`
   * returns when it is due next.
   */
  #repeat(inMs: number, work: (dueMs: number) => number): Cancel {
    let cancel: Cancel | null = null;
    const plan = (dueMs: number): void => {
      const delayMs = Math.min(maxDurationMs, Math.max(1, dueMs - this.#loop.nowMs()));
      cancel = this.#loop.after(delayMs, () => plan(this.#timed(() => work(dueMs))));
    };
    plan(this.#loop.nowMs() + inMs);
    return () => cancel?.();
  }

  #timed<T>(work: () => T): T {
    const fromMs = this.#loop.nowMs();
    const result = work();
    const untilMs = this.#loop.nowMs();
    this.#spans.add(fromMs, untilMs);
    this.#blockedMs += untilMs - fromMs;
    return result;
  }
}

function computeUntil(loop: EventLoop, untilMs: number): void {
  while (loop.nowMs() < untilMs);
}
