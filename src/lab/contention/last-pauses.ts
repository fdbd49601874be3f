/**
 * Separates the pauses of a run from those that begin after it, while open writes finish under the load. A pause of
 * the run lasts its full length, and all its effects count. A later one only delays those writes.
 */
import { sharedNowMs } from '../../base/time/clock.js';
import type { BegunPause } from '../../cluster/pause-schedule.js';
import type { Evidence } from './pressure.js';
import { passed, type RunningLoad } from './running-load.js';

/** A pause with the canonical text of its load. Its target is a list of nodes, or null for all of them. */
export type LoadPause = BegunPause<readonly string[] | null> & { readonly text: string };

/** A period in which a leader and its followers had no contact, on the shared clock. */
export interface LeaderGap {
  readonly fromMs: number;
  readonly untilMs: number;
  /** The leader that was missed, or null if that is unknown or the leader missed its followers. */
  readonly leader: string | null;
}

/**
 * A load starts just before the timer of the run, so a pause that is due exactly at the end can precede that timer by
 * up to this much.
 */
const headStartMs = 100;
/** The interval at which an overdue pause is checked for its end. */
const recheckMs = 5;

/** Returns the recent pauses of these loads. */
export async function pausesOf(
  loads: readonly { readonly text: string; readonly load: Pick<RunningLoad, 'pauses'> }[],
): Promise<LoadPause[]> {
  const all: LoadPause[] = [];
  for (const { text, load } of loads)
    for (const pause of (await load.pauses?.()) ?? []) all.push({ ...pause, text });
  return all;
}

/** The pauses around the end of one run. Call `awaitEnd` when the run ends, and `update` after the loads have ended. */
export class LastPauses {
  readonly #read: () => Promise<readonly LoadPause[]>;
  readonly #untilMs: number;
  readonly #durationMs: number;
  readonly #known = new Map<string, LoadPause>();

  /**
   * @param read Returns the recent pauses of all loads.
   * @param untilMs When the run ended, on the shared clock.
   * @param durationMs The requested duration of the run.
   */
  constructor(read: () => Promise<readonly LoadPause[]>, untilMs: number, durationMs: number) {
    this.#read = read;
    this.#untilMs = untilMs;
    this.#durationMs = durationMs;
  }

  /** The known pauses that began in the run. */
  get own(): LoadPause[] {
    return [...this.#known.values()].filter((pause) => this.#isOwn(pause));
  }

  /** The known pauses that began after the run. */
  get later(): LoadPause[] {
    return [...this.#known.values()].filter((pause) => !this.#isOwn(pause));
  }

  async update(): Promise<void> {
    for (const pause of await this.#read())
      this.#known.set(`${pause.text} ${pause.turn} ${pause.dueMs}`, pause);
  }

  /** Resolves when the pauses of the run have ended, or the signal aborts. */
  async awaitEnd(signal: AbortSignal): Promise<void> {
    await this.update();
    for (let recent: readonly LoadPause[] = this.own; ; recent = await this.#read()) {
      const running = recent.find((pause) => !pause.isOver && this.#isOwn(pause));
      if (running === undefined) return;
      if (!(await passed(Math.max(recheckMs, running.untilMs - sharedNowMs()), signal))) return;
    }
  }

  /**
   * Whether a gap belongs to the run. One that ends after the run goes with the pause that covers most of it.
   * Without any pause, as under a steady load, it must have begun in the run.
   */
  includes({ fromMs, untilMs, leader }: LeaderGap): boolean {
    if (untilMs <= this.#untilMs) return true;
    const coveredMs = (pause: LoadPause): number =>
      Math.min(untilMs, pause.untilMs) - Math.max(fromMs, pause.fromMs);
    const suspects = [...this.#known.values()]
      .filter((pause) => coveredMs(pause) > 0 && pause.target?.length !== 0)
      .toSorted((a, b) => coveredMs(b) - coveredMs(a) || a.fromMs - b.fromMs);
    // A follower's pause or a disk stall can cover a gap that began because the leader was halted.
    const ofLeader = suspects.filter(
      (pause) =>
        leader !== null &&
        (pause.target?.includes(leader) ?? true) &&
        2 * coveredMs(pause) >= untilMs - fromMs,
    );
    const cause = ofLeader.find((pause) => !stallsDisk(pause)) ?? ofLeader[0] ?? suspects[0];
    return cause === undefined ? fromMs <= this.#untilMs : this.#isOwn(cause);
  }

  /** Corrects the evidence of a load that took effect only through pauses after the run, which are not judged. */
  verify<T extends Evidence & { readonly text: string }>(shown: T): T {
    const turnsOf = (pauses: readonly LoadPause[]): Set<number> =>
      new Set(pauses.filter(({ text }) => text === shown.text).map(({ turn }) => turn));
    const own = turnsOf(this.own);
    const isLate = [...turnsOf(this.later)].some((turn) => !own.has(turn));
    // The evidence of a disk stall, or of pauses in a random order, needs only one of the targets.
    if (!isLate || (own.size > 0 && (stallsDisk(shown) || shown.text.includes('/~')))) return shown;
    const which = own.size === 0 ? 'the first pause' : "a node's first pause";
    return { ...shown, exerted: false, evidence: `${shown.evidence}, but ${which} began after the run` };
  }

  #isOwn({ fromMs, dueMs }: LoadPause): boolean {
    return fromMs < this.#untilMs - (dueMs < this.#durationMs ? 0 : headStartMs);
  }
}

function stallsDisk({ text }: Pick<LoadPause, 'text'>): boolean {
  return text.startsWith('disk:');
}
