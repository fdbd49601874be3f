/** Checks the figures of one run under load against the log of its group. */
import type { ExecutionContext } from 'ava';
import type { Run } from '../../../../src/lab/result/format/run.js';
import type { Truth } from './truth.js';

type Clients = NonNullable<Run['clients']>;

/** Percentiles come from a histogram, whose buckets are narrower than this share of their value. */
const histogramError = 0.02;

/** @param faults The number of faults that were injected in the run. */
export function checkRun(t: ExecutionContext, run: Run, truth: Truth, faults: number): void {
  t.like(run, { missing: null, system: { stoppedServing: null } });
  checkStart(t, run, truth);
  checkInterruptions(t, run, truth, faults);
  if (run.clients === null) return;
  checkCounts(t, run.clients, truth);
  checkLatency(t, run.clients, truth);
}

/** A group has not started until it has a leader, and all three members listen. */
function checkStart(t: ExecutionContext, { system }: Run, truth: Truth): void {
  const readyMs = Math.max(Number(truth.all('led')[0]?.atMs), Number(truth.all('listening')[2]?.atMs));
  const minMs = readyMs - Number(truth.all('starting')[0]?.atMs);
  // The member logs `listening` before it handles a request, so no reply precedes that entry.
  t.true(Number(system?.startMs) >= minMs, `startMs is ${system?.startMs}, but the start took ${minMs} ms`);
}

function checkInterruptions(t: ExecutionContext, { system }: Run, truth: Truth, faults: number): void {
  const count = Number(system?.interruptions?.count);
  const unforced = truth.all('led').length - 1 - faults;
  t.true(count <= unforced, `${count} interruptions were reported, but ${unforced} happened`);
  const [before, after] = truth.all('counted');
  t.is(system?.interruptions?.exact, after !== undefined);
  if (before !== undefined && after !== undefined) t.true(count >= after.term - before.term);
}

function checkCounts(t: ExecutionContext, clients: Clients, truth: Truth): void {
  const writes = truth.clientWrites();
  const acknowledged = new Set(truth.all('acknowledged').map(({ write }) => write));
  t.is(clients.acknowledged, [...writes.keys()].filter((write) => acknowledged.has(write)).length);

  const failedAttempts = Number(clients.failedAttempts);
  const refused = truth.all('refused').filter(({ write }) => writes.has(write)).length;
  const rejected = [...writes.values()].flat().filter(({ isOk }) => !isOk).length;
  t.true(failedAttempts >= refused, `${failedAttempts} failed attempts, but the members refused ${refused}`);
  // The log cannot tell a write that the client gave up from a probe.
  if (clients.acknowledged === clients.sent) t.is(failedAttempts, rejected);
  t.is(clients.commonestError === undefined, failedAttempts === 0);
}

/** A write was due before its first attempt, and its reply arrived after the leader had logged it. */
function checkLatency(t: ExecutionContext, { latency }: Clients, truth: Truth): void {
  const acknowledgedMs = new Map(truth.all('acknowledged').map(({ write, atMs }) => [write, atMs]));
  const tookMs = [...truth.clientWrites()]
    .map(([write, [first, ...retries]]) => {
      const endMs = Math.min(Number(acknowledgedMs.get(write)), Number((retries.at(-1) ?? first)?.atMs));
      return endMs - Number(first?.fromMs);
    })
    .toSorted((a, b) => a - b);
  for (const [figure, share] of [
    ['p50Ms', 0.5],
    ['p99Ms', 0.99],
    ['maxMs', 1],
  ] as const) {
    const minMs = Number(tookMs[Math.floor(share * (tookMs.length - 1))]) * (1 - histogramError);
    t.true(Number(latency?.[figure]) >= minMs, `${figure} is ${latency?.[figure]}, below ${minMs}`);
  }
}
