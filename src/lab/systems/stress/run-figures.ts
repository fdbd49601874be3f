/** Turns what was observed of a system into the record of a run. No side effects. */
import type { NodeContainers } from '../../contention/containers/node-containers.js';
import { waitEvidence } from '../../contention/evidence.js';
import type { NodePause, Pressure } from '../../contention/pressure.js';
import type { LoadGenerator } from '../../contention/load-generator.js';
import { outsideSeriesOf } from '../../analysis/run-series.js';
import type { Span } from '../../watch/spans.js';
import type { Cell } from '../../model/cell.js';
import { toMicrosecond } from '../../result/format/election.js';
import { loadFigures, whyNotTested, type LoadEvidence } from '../../result/figures/loads.js';
import type { Run, SystemRun } from '../../result/format/run.js';
import type { NodeId } from '../../../raft/brands.js';
import { inMs } from '../../../base/text/format.js';
import type { Observation } from './observe.js';

interface RunContext {
  readonly cell: Cell;
  readonly run: number;
  readonly startMs: number | null;
  readonly generators: readonly LoadGenerator[];
  /** The evidence of the loads that acted on the members' processes. */
  readonly evidence: readonly LoadEvidence[];
  readonly containers: Pick<NodeContainers, 'pauses' | 'limited'>;
  readonly severalLeaders: SystemRun['severalLeaders'];
  /** Why the loads or faults did not reach the members, or null. */
  readonly missed: string | null;
  readonly hasOtherCpus?: Pressure['hasOtherCpus'];
}

/** Placeholders for the figures of a run that cannot be observed from outside. */
const unobservable = {
  withoutLeaderMs: Number.NaN,
  nearMisses: Number.NaN,
  violations: Number.NaN,
  heartbeatGaps: null,
  stallsMs: [],
  longestStall: null,
};

export function runOf(
  { measured, leaderships, used, served, commandQuota, interruptions, stoppedServing }: Observation,
  {
    cell,
    run,
    startMs,
    generators,
    evidence,
    containers: { pauses, limited },
    severalLeaders,
    missed,
    hasOtherCpus,
  }: RunContext,
): Run {
  const { voters: ids, electionTimeoutMs } = cell.cluster;
  const durationMs = toMicrosecond(lengthOf(measured));
  const throttled = throttledSpans(pauses, measured);
  const members = ids.map((id) => ({
    id,
    cpuMs: used.get(id)?.ranMs ?? null,
    throttledMs: limited.includes(id)
      ? toMicrosecond(
          throttled.filter(({ node }) => node === id).reduce((sum, span) => sum + lengthOf(span), 0),
        )
      : null,
  }));
  const misapplied = missed ?? whyOverrun(evidence, electionTimeoutMs);
  // A load that runs beside the members reaches them wherever they are.
  const judged = misapplied ? evidence.map((each) => ({ ...each, exerted: false })) : evidence;
  const beside = neighbourEvidence(generators, used, { durationMs, hasOtherCpus });
  const figures = loadFigures(generators, [...beside, ...judged], {
    ids,
    first: leaderships[0]?.leader ?? (ids[0] as NodeId),
    periods: leaderships.map((span) => ({ leader: span.leader, ms: lengthOf(span) })),
  });
  const notTested = misapplied ?? whyNotTested(figures);
  return {
    run,
    missing: null,
    durationMs,
    ...figures,
    ...(misapplied && { exerted: false, evidence: `${misapplied} (${figures.evidence})` }),
    commandQuota,
    relievedMs: durationMs,
    ...unobservable,
    clients: served?.figures ?? null,
    timeouts: [{ atMs: 0, electionTimeoutMs }],
    series: outsideSeriesOf(
      measured,
      leaderships,
      limited.length === 0 ? null : throttled,
      served ?? { acknowledged: [], waits: [] },
    ),
    system: {
      startMs,
      stoppedServing,
      interruptions,
      members,
      ...(severalLeaders && { severalLeaders }),
      ...(notTested && { notTested }),
    },
  };
}

/**
 * Says that the pauses of a load were far too long, or returns undefined. Every machine stalls now and then, so one such
 * pause, or one in a thousand, is tolerated unless it outlasted the election timeout.
 */
function whyOverrun(evidence: RunContext['evidence'], electionTimeoutMs: number): string | undefined {
  const found = evidence
    .flatMap(({ overrun }) => overrun ?? [])
    .find(
      ({ count, outOf, longestMs }) => count > Math.max(1, outOf / 1000) || longestMs > electionTimeoutMs,
    );
  return (
    found &&
    `pauses of ${inMs(found.forMs)} lasted up to ${inMs(found.longestMs)}, because the adapter blocked the command's thread, or the machine stalled it`
  );
}

/** Cuts the throttled spans to the run. Those of one member can overlap, because the kernel throttles each CPU. */
function throttledSpans(pauses: readonly NodePause[], measured: Span): NodePause[] {
  const coveredMs = new Map<string, number>();
  return pauses.flatMap((pause) => {
    const fromMs = Math.max(pause.fromMs, coveredMs.get(pause.node) ?? measured.fromMs);
    const untilMs = Math.min(pause.untilMs, measured.untilMs);
    if (pause.cause !== 'throttled' || untilMs <= fromMs) return [];
    coveredMs.set(pause.node, untilMs);
    return { ...pause, fromMs, untilMs };
  });
}

/** Returns the evidence of the loads that ran beside the members, or the same figures for a control. */
function neighbourEvidence(
  generators: readonly LoadGenerator[],
  used: Observation['used'],
  known: Pick<Pressure, 'durationMs' | 'hasOtherCpus'>,
): RunContext['evidence'] {
  const threads = [...used].flatMap(([thread, { ranMs, waitedMs }]) =>
    waitedMs === null ? [] : { thread, ranMs, waitedMs },
  );
  const pressure: Pressure = {
    ...known,
    threads: threads.length === 0 ? null : threads,
    burdened: [],
    mailbox: { fullest: 0, dropped: 0 },
    writesMs: { count: 0, p50: 0, max: 0 },
  };
  if (generators.length === 0) return [{ ...waitEvidence(pressure), text: 'none', exerted: true }];
  return generators.flatMap((each) =>
    'evaluate' in each ? { text: each.text, ...each.evaluate(pressure) } : [],
  );
}

function lengthOf({ fromMs, untilMs }: Span): number {
  return untilMs - fromMs;
}
