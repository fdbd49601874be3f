/** Decides whether a mutant is killed: whether a test fails with it and passes without it. */
import { tierOf } from '../runner/tiers.js';
import type { Broken } from './broken-copies.js';
import type { Request } from './host/main.js';
import type { Time } from './host/watchdog.js';
import type { Lane, Result } from './lane.js';

/** A test file, relative to `dist/test`, and the title of one of its tests. A null title stands for all of them. */
export interface Attempt {
  readonly file: string;
  readonly title: string | null;
}

/** A mutant is `invalid` if it does not load, or if no test kills it and some test could not judge it. `hangs` says that the test never ended. */
export type Verdict =
  | { readonly type: 'killed'; readonly file: string; readonly title: string; readonly hangs: boolean }
  | { readonly type: 'invalid'; readonly error: string; readonly isUnloadable?: boolean }
  | { readonly type: 'survived' };

/** A test hangs only if it has taken so many times longer than it does without the mutant. */
const hangFactor = 5;

/** The limit of a test without a mutant. */
const unbrokenLimit: Time = { cpuMs: 300_000, wallMs: 600_000 };

/** A quick test that takes more CPU time than this runs after the others. */
const slowMs = 60;

/** The slow tests that have been seen so far, by file and title. */
const slowTests = new Map<string, Map<string, Time>>();

/** Makes the attempts until one kills the mutant: single tests and the quick tier first, and otherwise in order. */
export async function judge(lane: Lane, broken: Broken, attempts: readonly Attempt[]): Promise<Verdict> {
  const mutant = { module: broken.file.replace(/ts$/u, 'js'), compiled: broken.compiled };
  let verdict: Verdict = { type: 'survived' };
  for (const request of requestsFor(mutant, attempts)) {
    const next = await judgeBy(lane, request);
    // Any later test could fail merely because the mutant does not load.
    if (next.type === 'killed' || (next.type === 'invalid' && next.isUnloadable === true)) return next;
    if (verdict.type === 'survived') verdict = next;
  }
  return verdict;
}

function requestsFor(mutant: Request['mutant'], attempts: readonly Attempt[]): Request[] {
  const first: Request[] = [];
  const slow: (readonly [cpuMs: number, request: Request])[] = [];
  const last: Request[] = [];
  for (const { file, title } of attempts) {
    const limit = firstLimitOf(file);
    const request: Request = { file, isVirtual: isVirtual(file), mutant, only: title, except: [], limit };
    if (title !== null) first.push(request);
    else if (tierOf(file) !== 'quick') last.push(request);
    else {
      const known = [...(slowTests.get(file) ?? [])];
      first.push({ ...request, except: known.map(([name]) => name) });
      for (const [only, time] of known)
        slow.push([time.cpuMs, { ...request, only, limit: fairLimitOf(limit, time) }]);
    }
  }
  return [...first, ...slow.toSorted(([a], [b]) => a - b).map(([, request]) => request), ...last];
}

async function judgeBy(lane: Lane, request: Request): Promise<Verdict> {
  const result = await run(lane, request);
  if (result.type === 'passed') return { type: 'survived' };
  if (result.type === 'invalid') return result;
  const verdict = await confirm(lane, { ...request, only: result.title }, result.title);
  if (verdict.type !== 'survived') return verdict;
  return await judgeBy(lane, { ...request, except: [...request.except, result.title] });
}

/** Tells a kill from a test that is broken, slow or flaky. */
async function confirm(lane: Lane, request: Request, title: string): Promise<Verdict> {
  const { file } = request;
  const control = await run(lane, { ...request, mutant: null, limit: unbrokenLimit });
  const time = control.type === 'passed' ? control.times.get(title) : undefined;
  if (time === undefined) {
    lane.stop();
    return { type: 'invalid', error: `"${title}" in ${file} does not pass without the mutant` };
  }
  const limit = fairLimitOf(request.limit, time);
  // The first failure may be due to chance, to a limit that was too short, or to what an earlier test left behind.
  const last = await run(lane, { ...request, limit });
  if (last.type === 'passed') return { type: 'survived' };
  if (last.type === 'invalid') return last;
  return { type: 'killed', file, title, hangs: last.type === 'stopped' };
}

/** Runs a request, and notes its slow tests. */
async function run(lane: Lane, request: Request): Promise<Result> {
  const result = await lane.run(request);
  const slow = slowTests.get(request.file) ?? new Map<string, Time>();
  slowTests.set(request.file, slow);
  for (const [title, time] of result.type === 'passed' ? result.times : []) {
    if (time.cpuMs > slowMs) slow.set(title, time);
    else slow.delete(title);
  }
  return result;
}

/** Tests in virtual time are limited by their CPU time, so that a busy machine kills no mutant. */
function firstLimitOf(file: string): Time {
  if (!isVirtual(file)) return { cpuMs: Infinity, wallMs: 15_000 };
  return { cpuMs: tierOf(file) === 'quick' ? 3_000 : 60_000, wallMs: unbrokenLimit.wallMs };
}

/** Raises a limit for a test that takes this long if it passes. */
function fairLimitOf(limit: Time, time: Time): Time {
  return {
    cpuMs: Math.max(limit.cpuMs, hangFactor * time.cpuMs),
    wallMs: Math.max(limit.wallMs, hangFactor * time.wallMs),
  };
}

function isVirtual(file: string): boolean {
  return tierOf(file) === 'quick' || tierOf(file) === 'deep';
}
