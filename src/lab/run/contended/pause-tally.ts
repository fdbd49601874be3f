/** Counts the pauses of a stress run on threads, and those that hit a leader. */
import { sharedNowMs } from '../../../base/time/clock.js';
import { keptPauses } from '../../../cluster/pause-schedule.js';
import type { Contention } from '../../contention/contentions.js';
import type { LoadPause } from '../../contention/last-pauses.js';
import { countPause, noPauses } from '../../result/figures/loads.js';
import type { PauseCounts } from '../../result/format/run.js';
import type { Recorder } from '../../watch/recorder.js';
import { pauseUnless } from '../../watch/waiting.js';

export class PauseTally {
  /** The pauses of each load that pauses nodes or disks, by its canonical text. */
  readonly counts: Map<string, PauseCounts>;
  /** A load keeps only its recent pauses, so they are read at this interval. */
  readonly #intervalMs: number;
  readonly #firstLeader: string;
  readonly #recorder: Pick<Recorder, 'events'>;
  /** When the last counted pause of each load and target was due. */
  readonly #lastDueMs = new Map<string, number>();

  constructor({ generators }: Contention, firstLeader: string, recorder: Pick<Recorder, 'events'>) {
    const periodsMs = generators.flatMap(({ simulated }) => simulated?.cycle?.everyMs ?? []);
    this.counts = new Map(generators.flatMap(({ text, simulated }) => (simulated ? [[text, noPauses]] : [])));
    this.#intervalMs = (keptPauses / 2) * Math.min(...periodsMs);
    this.#firstLeader = firstLeader;
    this.#recorder = recorder;
  }

  /**
   * Waits for the duration of the run or until it is interrupted, and counts pauses meanwhile. The caller adds the last.
   * @throws The reason of `signal`.
   */
  async follow(
    forMs: number,
    read: () => Promise<readonly LoadPause[]>,
    interrupted: AbortSignal,
    signal: AbortSignal,
  ): Promise<void> {
    const endMs = sharedNowMs() + forMs;
    // No reading comes near the end, where it could prolong the run.
    while (endMs - sharedNowMs() > 1.25 * this.#intervalMs && !interrupted.aborted) {
      await pauseUnless(interrupted, this.#intervalMs, signal);
      this.add(await read());
    }
    await pauseUnless(interrupted, Math.max(0, endMs - sharedNowMs()), signal);
  }

  /** Counts those of these pauses that are new. The pauses of one target must be in order. */
  add(pauses: readonly LoadPause[]): void {
    const elected = this.#recorder.events.filter(({ type }) => type === 'elected');
    const leaderAt = (ms: number): string =>
      elected.findLast(({ atMs }) => atMs <= ms)?.node ?? this.#firstLeader;
    for (const { text, turn, target, dueMs, fromMs, untilMs } of pauses) {
      const counts = this.counts.get(text);
      const key = `${text} ${turn}`;
      if (counts === undefined || dueMs <= (this.#lastDueMs.get(key) ?? -Infinity)) continue;
      this.#lastDueMs.set(key, dueMs);
      const hitsLeader =
        target === null || text.endsWith('@current-leader') || target.includes(leaderAt(fromMs));
      this.counts.set(text, countPause(counts, untilMs - fromMs, hitsLeader));
    }
  }
}
