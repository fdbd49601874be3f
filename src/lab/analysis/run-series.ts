/** Condenses the recording of a run into a few short time series, whatever its length. No side effects. */
import type { NodeId } from '../../raft/brands.js';
import type { RunSeries } from '../result/format/run.js';
import type { LongGap } from './heartbeat-gaps.js';
import { leadershipsOf } from './leaderless.js';
import type { Span } from '../watch/spans.js';
import type { WatchedRun } from '../watch/watched-run.js';

/** A period in which one node was stalled or writing. */
export interface NodeSpan extends Span {
  readonly node: string;
  /** For how much of the period, if not for all of it. */
  readonly share?: number;
}

interface Observed {
  readonly stalls: Iterable<NodeSpan>;
  readonly writes: readonly NodeSpan[];
  readonly gaps: Iterable<LongGap>;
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
  const { measured, cluster } = run;
  const steps = new Steps(measured);
  const leading = new Totals<NodeId | null>(steps);
  for (const span of leadershipsOf(run)) leading.add(span, span.leader);
  const leader = leading.longest();
  const busiest = (spans: Iterable<NodeSpan>): number[] => {
    const busy = new Totals(steps);
    for (const span of spans) busy.add(span, span.node, span.share);
    return busy.percent();
  };
  const cpuWait = new Totals(steps);
  const throttled = new Totals(steps);
  const mainBusy = new Totals(steps);
  const nodes = [...cluster.voters, ...cluster.learners];
  for (const slice of run.slices(measured)) {
    const lengthMs = slice.untilMs - slice.fromMs;
    for (const node of nodes) cpuWait.add(slice, node, (slice.waitedMs[node] ?? 0) / lengthMs);
    throttled.add(slice, 'process', slice.throttledMs / lengthMs);
    mainBusy.add(slice, 'main', (slice.ranMs['main'] ?? 0) / lengthMs);
  }
  const gapsBy = (length: 'gapMs' | 'sharedGapMs'): (number | null)[] =>
    steps
      .max(pointsOf(gaps, measured, (gap) => Math.max(gap[length], gap.gapMs)))
      .map((ms, at) => ms ?? (leader[at] === null || nodes.length < 2 ? null : cluster.heartbeatMs));
  return {
    stepMs: steps.stepMs,
    load: {
      stalled: busiest(stalls),
      cpuWait: cpuWait.percent(),
      throttled: throttled.percent(),
      writing: busiest(writes),
      mainBusy: mainBusy.percent(),
    },
    gapMs: gapsBy('gapMs'),
    sharedGapMs: gapsBy('sharedGapMs'),
    timedOutMs: steps.max(pointsOf(gaps, measured, ({ timedOut, gapMs }) => (timedOut ? gapMs : null))),
    clientMs: clientMsOf(steps, { acknowledged, waits }),
    leader,
  };
}

/**
 * Like {@link seriesOf}, for a system that is seen only from outside.
 * @param throttled Null if no member had a quota of its own.
 */
export function outsideSeriesOf(
  measured: Span,
  leaderships: readonly (Span & { readonly leader: string | null })[],
  throttled: readonly NodeSpan[] | null,
  client: Pick<Observed, 'acknowledged' | 'waits'>,
): RunSeries {
  const steps = new Steps(measured);
  const leading = new Totals<string | null>(steps);
  const throttling = new Totals(steps);
  for (const span of leaderships) leading.add(span, span.leader);
  for (const span of throttled ?? []) throttling.add(span, span.node);
  const unknown = steps.max([]);
  return {
    stepMs: steps.stepMs,
    load: {
      stalled: [],
      cpuWait: [],
      throttled: throttled === null ? [] : throttling.percent(),
      writing: [],
      mainBusy: [],
    },
    gapMs: unknown,
    sharedGapMs: unknown,
    timedOutMs: unknown,
    clientMs: clientMsOf(steps, client),
    leader: leading.longest(),
  };
}

function clientMsOf(
  steps: Steps,
  { acknowledged, waits }: Pick<Observed, 'acknowledged' | 'waits'>,
): (number | null)[] {
  return steps.max([
    ...acknowledged.map(({ fromMs, untilMs }) => [untilMs, untilMs - fromMs] as const),
    ...waits.flatMap((wait) =>
      steps
        .split(wait)
        .map(({ fromMs, untilMs }) => [(fromMs + untilMs) / 2, untilMs - wait.fromMs] as const),
    ),
  ]);
}

type Point = readonly [atMs: number, value: number];

/** A gap that ended after the run appears in its last step. */
function* pointsOf(
  gaps: Iterable<LongGap>,
  { untilMs }: Span,
  valueOf: (gap: LongGap) => number | null,
): Iterable<Point> {
  for (const gap of gaps) {
    const value = valueOf(gap);
    if (value !== null) yield [Math.min(gap.atMs, untilMs), value];
  }
}

/** Divides a period into steps of equal length, and aggregates values by step. */
class Steps {
  readonly stepMs: number;
  readonly #whole: Span;
  readonly count: number;

  constructor(whole: Span) {
    const durationMs = whole.untilMs - whole.fromMs;
    this.#whole = whole;
    this.count = Math.max(1, Math.min(maxSteps, Math.floor(durationMs / minStepMs)));
    this.stepMs = durationMs / this.count;
  }

  /** Returns the largest value in each step, rounded to a tenth. */
  max(values: Iterable<Point>): (number | null)[] {
    const largest = Array.from<unknown, number | null>({ length: this.count }, () => null);
    for (const [atMs, value] of values) {
      if (atMs < this.#whole.fromMs || atMs > this.#whole.untilMs) continue;
      const at = this.#stepOf(atMs);
      largest[at] = Math.max(largest[at] ?? 0, Math.round(10 * value) / 10);
    }
    return largest;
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

  #stepOf(atMs: number): number {
    return Math.max(0, Math.min(this.count - 1, Math.floor((atMs - this.#whole.fromMs) / this.stepMs)));
  }
}

/** Sums up the time of each key, such as a node, in each step. */
class Totals<K = string> {
  readonly #steps: Steps;
  readonly #byStep: readonly Map<K, number>[];

  constructor(steps: Steps) {
    this.#steps = steps;
    this.#byStep = Array.from({ length: steps.count }, () => new Map<K, number>());
  }

  /** Counts `share` of the span for the key. */
  add(span: Span, key: K, share: number = 1): void {
    for (const { at, fromMs, untilMs } of this.#steps.split(span)) {
      const totals = this.#byStep[at];
      totals?.set(key, (totals.get(key) ?? 0) + Math.min(1, share) * (untilMs - fromMs));
    }
  }

  /** Returns how much of each step the key with the most time covers, in per cent. */
  percent(): number[] {
    return this.#byStep.map((totals) =>
      Math.min(100, Math.round((100 * Math.max(0, ...totals.values())) / this.#steps.stepMs)),
    );
  }

  /** Returns the key with the most time in each step. */
  longest(): (K | null)[] {
    return this.#byStep.map((totals) => [...totals].toSorted((a, b) => b[1] - a[1])[0]?.[0] ?? null);
  }
}
