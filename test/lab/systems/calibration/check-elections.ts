/**
 * Checks the elections of one group against its log. A result gives times since the start of its run, which the log
 * does not have. Each reported time therefore confines that start to a span between a cause and an effect in the log,
 * and the figures are right if one start fits them all. No bound depends on the speed of the machine.
 */
import type { ExecutionContext } from 'ava';
import type { Election } from '../../../../src/lab/result/format/election.js';
import type { Entry, Truth } from './truth.js';

type Span = readonly [fromMs: number, untilMs: number];

/** The reported time `ms` of the run must lie in this span of the log. */
interface Bound {
  readonly figure: string;
  readonly ms: number;
  readonly span: Span;
}

/** A result rounds each time to microseconds. */
const roundingMs = 0.01;

/** @param isQuiet Whether only the failovers call the adapter, as in a `bench` without contention. */
export function checkElections(
  t: ExecutionContext,
  elections: readonly Election[],
  truth: Truth,
  isQuiet: boolean,
): void {
  let starts = [isQuiet ? startOfBench(truth) : startOfStress(truth)];
  for (const election of elections) {
    if (!t.is(election.outcome, 'elected')) return;
    t.not(election.winner, election.leader);
    // The winner may have led several times, and any of those terms may be the one.
    const readings = truth
      .all('led')
      .filter(({ id, term }) => id === election.winner && term > 1)
      .map((led) => [
        ...boundsOf(election, led, truth),
        ...(isQuiet ? quietBounds(election, led, truth) : []),
      ]);
    const fitting = starts
      .flatMap((start) => readings.map((bounds) => bounds.reduce(confine, start)))
      .filter(([fromMs, untilMs]) => fromMs <= untilMs);
    if (fitting.length === 0)
      t.fail(`No term in the log fits this election: ${JSON.stringify({ election, starts, readings })}`);
    starts = fitting;
  }
}

function confine([earliestMs, latestMs]: Span, { ms, span: [fromMs, untilMs] }: Bound): Span {
  return [Math.max(earliestMs, fromMs - ms - roundingMs), Math.min(latestMs, untilMs - ms + roundingMs)];
}

/** A benchmark begins after the launch, and before the adapter hears from any member. */
function startOfBench(truth: Truth): Span {
  return [truth.all('launched')[0]?.atMs ?? Infinity, firstCallAfter(-Infinity, truth)];
}

/** A run under load begins after a leader was seen, and before the client writes. */
function startOfStress(truth: Truth): Span {
  const [first] = truth.clientWrites().values();
  return [truth.all('polled').find(({ leads }) => leads)?.atMs ?? Infinity, first?.[0]?.fromMs ?? Infinity];
}

function boundsOf(election: Election, led: Entry<'led'>, truth: Truth): Bound[] {
  const { atMs, outageMs } = election;
  const electedMs = Number(election.electedMs);
  const resolutionMs = Number(election.resolutionMs);
  // A winner that never said no may have taken over just before the fault, when the old leader had stalled.
  const deposed = truth.all('deposed').find(({ term }) => term === led.term);
  const deniedUntilMs = resolutionMs < electedMs ? led.atMs : (deposed?.atMs ?? Infinity);
  const bounds: Bound[] = [
    { figure: 'electedMs', ms: atMs + electedMs, span: [led.atMs, Infinity] },
    { figure: 'resolutionMs', ms: atMs + electedMs - resolutionMs, span: [-Infinity, deniedUntilMs] },
  ];
  if (outageMs === null) return bounds;
  // The outage ends after the new leader's first acknowledgement, and before the probe that got one is released.
  const acknowledged = truth.all('acknowledged').find(({ term }) => term >= led.term)?.atMs ?? Infinity;
  const scheduled = truth.clientWrites();
  const probe = truth
    .all('attempted')
    .find(({ write, isOk, atMs: endMs }) => isOk && endMs > acknowledged && !scheduled.has(write));
  const released = truth.all('released').find(({ write }) => write === probe?.write)?.atMs ?? -Infinity;
  const untilMs = resolutionMs < electedMs ? released : Infinity;
  return [...bounds, { figure: 'outageMs', ms: atMs + outageMs, span: [acknowledged, untilMs] }];
}

/** Without other calls, the log also shows when the fault came, and that the resolution is no wider than the polls. */
function quietBounds(election: Election, led: Entry<'led'>, truth: Truth): Bound[] {
  const { atMs, leader, electedMs, resolutionMs } = election;
  if (resolutionMs === electedMs) return [];
  const polls = truth.all('polled').filter((poll) => poll.atMs < led.atMs);
  const confirmedMs = polls.findLast(({ id, leads }) => id === leader && leads)?.atMs ?? Infinity;
  const denials = polls.filter(({ id, leads }) => id === led.id && leads === false);
  return [
    { figure: 'atMs', ms: atMs, span: [confirmedMs, firstCallOfFailover(confirmedMs, truth)] },
    {
      figure: 'resolutionMs',
      ms: atMs + Number(electedMs) - Number(resolutionMs),
      span: [denials.at(-2)?.fromMs ?? -Infinity, Infinity],
    },
  ];
}

/** After a slow round of polls, the observer asks each follower once more before the fault, so that poll proves nothing. */
function firstCallOfFailover(confirmedMs: number, truth: Truth): number {
  const isLater = ({ fromMs }: { readonly fromMs: number }): boolean => fromMs > confirmedMs;
  const polls = truth.all('polled').filter(isLater);
  const repeated = polls.filter((poll) => poll !== polls.find(({ id }) => id === poll.id));
  return Math.min(...[...repeated, ...truth.all('attempted').filter(isLater)].map(({ fromMs }) => fromMs));
}

function firstCallAfter(afterMs: number, truth: Truth): number {
  return [...truth.all('polled'), ...truth.all('attempted')].reduce(
    (firstMs, { fromMs }) => (fromMs > afterMs ? Math.min(firstMs, fromMs) : firstMs),
    Infinity,
  );
}
