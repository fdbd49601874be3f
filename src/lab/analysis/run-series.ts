/** Condenses the recording of a run into a few short time series, whatever its length. No side effects. */
import type { RunSeries } from '../result/run.js';
import type { LongGap } from '../blame/heartbeat-gaps.js';
import { leadershipsOf } from './leaderless.js';
import type { Span } from './spans.js';
import type { Slice, WatchedRun } from './watched-run.js';

/** A period in which one node was stalled or writing. */
export interface NodeSpan extends Span {
  readonly node: string;
  /** For how much of the period, if not for all of it. */
  readonly share?: number;
}

interface Observed {
  readonly stalls: readonly NodeSpan[];
  readonly writes: readonly NodeSpan[];
  readonly gaps: readonly LongGap[];
  /** Client writes, from when they were due until they were acknowledged. */
  readonly acknowledged: readonly Span[];
  /** The periods in which writes were due and none was acknowledged. */
  readonly waits: readonly Span[];
}

const maxSteps = 200;
/** The CPU statistics are sampled at about this interval, so shorter steps would show nothing more. */
const minStepMs = 20;

export function seriesOf(
  run: WatchedRun,
  { stalls, writes, gaps, acknowledged, waits }: Observed,
): RunSeries {
  const { measured, slices, cluster } = run;
  const steps = new Steps(measured);
  const leader = steps.longest(leadershipsOf(run).map((span) => ({ ...span, key: span.leader })));
  const busiest = (spans: readonly NodeSpan[]): number[] =>
    steps.percent(spans.map((span) => ({ ...span, key: span.node })));
  const sampled = (
    threads: readonly string[],
    ms: (slice: Slice, thread: string) => number | undefined,
  ): number[] =>
    steps.percent(
      slices.flatMap((slice) => {
        const { fromMs, untilMs } = slice;
        return threads.map((key) => ({
          fromMs,
          untilMs,
          key,
          share: (ms(slice, key) ?? 0) / (untilMs - fromMs),
        }));
      }),
    );
  const gapsBy = (length: 'gapMs' | 'sharedGapMs'): (number | null)[] =>
    steps
      .max(gaps.map((gap) => [gap.atMs, Math.max(gap[length], gap.gapMs)]))
      .map(
        (ms, at) =>
          ms ??
          (leader[at] === null || cluster.voters.length + cluster.learners.length < 2
            ? null
            : cluster.heartbeatMs),
      );
  return {
    stepMs: steps.stepMs,
    load: {
      stalled: busiest(stalls),
      cpuWait: sampled([...cluster.voters, ...cluster.learners], ({ waitedMs }, node) => waitedMs[node]),
      throttled: sampled(['process'], ({ throttledMs }) => throttledMs),
      writing: busiest(writes),
      mainBusy: sampled(['main'], ({ ranMs }, thread) => ranMs[thread]),
    },
    gapMs: gapsBy('gapMs'),
    sharedGapMs: gapsBy('sharedGapMs'),
    timedOutMs: steps.max(gaps.filter(({ timedOut }) => timedOut).map(({ atMs, gapMs }) => [atMs, gapMs])),
    clientMs: steps.max([
      ...acknowledged.map(({ fromMs, untilMs }) => [untilMs, untilMs - fromMs] as const),
      ...waits.flatMap((wait) =>
        steps
          .split(wait)
          .map(({ fromMs, untilMs }) => [(fromMs + untilMs) / 2, untilMs - wait.fromMs] as const),
      ),
    ]),
    leader,
  };
}

/** A span that belongs to `key`, such as a node, and of which `share` counts. The default share is 1. */
interface Keyed<K> extends Span {
  readonly key: K;
  readonly share?: number;
}

/** Divides a period into steps of equal length, and aggregates values by step. */
class Steps {
  readonly stepMs: number;
  readonly #whole: Span;
  readonly #count: number;

  constructor(whole: Span) {
    const durationMs = whole.untilMs - whole.fromMs;
    this.#whole = whole;
    this.#count = Math.max(1, Math.min(maxSteps, Math.floor(durationMs / minStepMs)));
    this.stepMs = durationMs / this.#count;
  }

  /** Returns the largest value in each step, rounded to a tenth. */
  max(values: readonly (readonly [atMs: number, value: number])[]): (number | null)[] {
    const largest = Array.from<unknown, number | null>({ length: this.#count }, () => null);
    for (const [atMs, value] of values) {
      if (atMs < this.#whole.fromMs || atMs > this.#whole.untilMs) continue;
      const at = this.#stepOf(atMs);
      largest[at] = Math.max(largest[at] ?? 0, Math.round(10 * value) / 10);
    }
    return largest;
  }

  /** Returns how much of each step the key with the most time covers, in per cent. */
  percent<K>(spans: readonly Keyed<K>[]): number[] {
    return this.#totals(spans).map((totals) =>
      Math.min(100, Math.round((100 * Math.max(0, ...totals.values())) / this.stepMs)),
    );
  }

  /** Returns the key with the most time in each step. */
  longest<K>(spans: readonly Keyed<K>[]): (K | null)[] {
    return this.#totals(spans).map((totals) => [...totals].toSorted((a, b) => b[1] - a[1])[0]?.[0] ?? null);
  }

  /** Cuts a span at the borders of the steps, and drops what lies outside the period. */
  split({ fromMs, untilMs }: Span): (Span & { readonly at: number })[] {
    const parts = [];
    for (let at = this.#stepOf(fromMs); at <= this.#stepOf(untilMs); at += 1) {
      const beginMs = this.#whole.fromMs + at * this.stepMs;
      const part = {
        at,
        fromMs: Math.max(fromMs, beginMs),
        untilMs: Math.min(untilMs, beginMs + this.stepMs),
      };
      if (part.untilMs > part.fromMs) parts.push(part);
    }
    return parts;
  }

  #totals<K>(spans: readonly Keyed<K>[]): Map<K, number>[] {
    const all = Array.from({ length: this.#count }, () => new Map<K, number>());
    for (const span of spans) {
      const { key, share = 1 } = span;
      for (const { at, fromMs, untilMs } of this.split(span))
        all[at]?.set(key, (all[at].get(key) ?? 0) + Math.min(1, share) * (untilMs - fromMs));
    }
    return all;
  }

  #stepOf(atMs: number): number {
    return Math.max(0, Math.min(this.#count - 1, Math.floor((atMs - this.#whole.fromMs) / this.stepMs)));
  }
}
