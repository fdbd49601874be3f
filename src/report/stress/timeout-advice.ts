/** Names the election timeout to use: for every file of pauses, and if no tested timeout was stable. */
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { listed } from '../../base/text/format.js';
import { replaysFile } from '../../lab/contention/loads.js';
import type { Cell } from '../../lab/model/cell.js';
import { designDefaults } from '../../lab/result/case-design.js';
import { dependsOnLongestPauseOnly, leaderPausesOf, withTimeoutFor } from '../../lab/result/margin.js';
import { independentOptions, sampleOptions, sweptOptions } from '../sweep/swept-options.js';
import { nameOf } from '../sweep/trade.js';
import { hasRun, isTested, totalFalseElections, type Contended } from './cases.js';
import { timeoutOption } from './grid.js';
import { isTooShort, stableAmong, type Setting } from './settings.js';

/** The advice for the cases that differ only in their load and their timeout. */
export interface TimeoutAdvice {
  /** The values of the other swept options, or an empty string. */
  readonly variant: string;
  readonly cases: readonly Contended[];
  /** The fixed timeouts that were tested, from the shortest. Without any, the adaptive one. */
  readonly tested: readonly Setting[];
  /** The shortest of those that is stable. */
  readonly stable: Setting | undefined;
  /** Null for loads other than pauses of a known length, and if a timeout as long as the rule's has failed. */
  readonly recommended: {
    readonly cluster: ResolvedClusterOptions;
    /** The longest pause. */
    readonly pauseMs: number;
    readonly isLowerBound: boolean;
  } | null;
}

/** @param isComplete Whether every planned timeout was tested. Only a file needs no test for its advice. */
export function timeoutAdvice(all: readonly Contended[], isComplete: boolean): TimeoutAdvice[] {
  const measured = all.filter(hasRun);
  const cells = measured.map(({ of }) => of);
  const swept = sweptOptions(cells).filter(({ name }) => !sampleOptions.has(name));
  const options = independentOptions(swept, cells, timeoutOption).filter(
    ({ name }) => name !== 'contention' && name !== timeoutOption,
  );
  const variants = cells.map((each) => nameOf(each, options));
  const advice: TimeoutAdvice[] = [];
  for (const variant of new Set(variants)) {
    const cases = measured.filter((_, at) => variants[at] === variant);
    const variantAdvice = adviceFor(variant, cases, isComplete);
    if (variantAdvice !== null) advice.push(variantAdvice);
  }
  return advice;
}

/** Returns the sentences with the timeouts to use, or with the need for a longer one. */
export function describeAdvice(advice: readonly TimeoutAdvice[], all: readonly Contended[]): string[] {
  const measuredCount = all.filter(hasRun).length;
  const isOfAll = (group: readonly TimeoutAdvice[]): boolean =>
    group.flatMap(({ cases }) => cases).length === measuredCount;
  const named = advice.filter(({ recommended }) => recommended !== null);
  const failed = advice.filter(({ recommended, stable }) => recommended === null && stable === undefined);
  const sentences: string[] = [];
  if (named.length > 0) sentences.push(describeTimeouts(named, isOfAll(named)));
  if (failed.length > 0) sentences.push(describeNeed(failed, isOfAll(failed) ? '' : withVariants(failed)));
  return sentences;
}

/** Says why a stable timeout is not the one to use, and which heartbeat interval a shorter one needs. */
export function describeConditions(advice: readonly TimeoutAdvice[]): string[] {
  const tooTight: string[] = [];
  const heartbeats = new Set<string>();
  for (const { stable, recommended, tested, variant } of advice) {
    if (recommended === null) continue;
    const { electionTimeoutMs, heartbeatMs } = recommended.cluster;
    if (stable !== undefined && (stable.timeoutMs ?? Infinity) < electionTimeoutMs)
      tooTight.push(variant === '' ? stable.name : `${stable.name} with ${variant}`);
    // A result does not say whether the user has set an interval that equals its default.
    if (clustersOf(tested).every((each) => each.heartbeatMs > heartbeatMs))
      heartbeats.add(inWholeMs(heartbeatMs));
  }
  const sentences: string[] = [];
  if (heartbeats.size > 0)
    sentences.push(`That assumes the default heartbeat interval, ${[...heartbeats].join(' or ')}.`);
  if (tooTight.length > 0)
    sentences.push(`A timeout of ${tooTight.join(' or ')} is stable, but leaves no room for a busy machine.`);
  return sentences;
}

function adviceFor(variant: string, cases: readonly Contended[], isComplete: boolean): TimeoutAdvice | null {
  const tested = settingsByTimeout(cases);
  const longest = tested.at(-1);
  if (longest === undefined) return null;
  const pauses = longest.cases.flatMap(({ of }) => leaderPausesOf(of.cell));
  const hasFile = pauses.some(({ file }) => file !== undefined);
  const failed = longest.cases.filter((each) => isTooShort({ ...longest, cases: [each], others: [] }));
  const isNeeded = hasFile || (isComplete && longest.timeoutMs !== null && failed.length > 0);
  if (!isNeeded) return null;
  const causes = hasFile ? longest.cases : failed;
  const hasRule = causes.some(({ of }) => longestPausesMs(of.cell).length > 0);
  // No timeout outlasts every pause of a random length.
  const isUnbounded = failed.some(({ of }) => longestPausesMs(of.cell).includes(Infinity));
  const recommended = hasRule && !isUnbounded ? recommend(tested, longest, failed) : null;
  return { variant, cases, tested, stable: stableAmong(tested)[0], recommended };
}

/** The loaded cases of a cluster decide, and its controls can only rule a timeout out. The rules of a system are unknown. */
function settingsByTimeout(all: readonly Contended[]): Setting[] {
  const loaded = all.filter(({ contention, system }) => contention !== 'none' && system === null);
  const distinctMs = new Set(loaded.map(fixedTimeoutOf));
  const fixedMs = [...distinctMs].filter((ms) => ms !== null).toSorted((a, b) => a - b);
  const timeoutsMs = fixedMs.length === 0 && loaded.length > 0 ? [null] : fixedMs;
  return timeoutsMs.map((timeoutMs) => {
    const withTimeout = all.filter((each) => fixedTimeoutOf(each) === timeoutMs);
    const cases = withTimeout.filter((each) => loaded.includes(each));
    return {
      name: timeoutMs === null ? 'adaptive' : inWholeMs(timeoutMs),
      variant: '',
      timeoutMs,
      cases,
      others: withTimeout.filter((each) => !loaded.includes(each)),
      isComplete: cases.every(isTested),
      service: null,
    };
  });
}

function fixedTimeoutOf({ of }: Contended): number | null {
  const { adaptiveTimeout, electionTimeoutMs } = of.cell.cluster;
  return adaptiveTimeout ? null : electionTimeoutMs;
}

function recommend(
  tested: readonly Setting[],
  longest: Setting,
  failed: readonly Contended[],
): TimeoutAdvice['recommended'] {
  const cells = longest.cases.map(({ of }) => of.cell);
  const pauseMs = Math.max(0, ...cells.flatMap(longestPausesMs).filter(Number.isFinite));
  const cluster = pauseMs === 0 ? null : withTimeoutFor(pauseMs, chosenOptions(tested));
  const failedMs = tested.findLast(isTooShort)?.timeoutMs ?? 0;
  if (cluster === null || cluster.electionTimeoutMs <= failedMs) return null;
  // A load that held at the longest timeout says nothing against a still longer one.
  const isAboveTested = cluster.electionTimeoutMs > (longest.timeoutMs ?? Infinity);
  const open = longest.cases.filter(
    (each) => !isAboveTested || failed.includes(each) || replaysFile(each.of.cell),
  );
  const isLowerBound = !open.every(({ of }) => dependsOnLongestPauseOnly(of.cell));
  return { cluster, pauseMs, isLowerBound };
}

function longestPausesMs(cell: Cell): number[] {
  return leaderPausesOf(cell).map(({ longestPauseMs }) => longestPauseMs);
}

/** A heartbeat interval that the user has set can equal the default of one timeout, so another timeout shows it. */
function chosenOptions(tested: readonly Setting[]): ResolvedClusterOptions {
  const all = clustersOf(tested);
  const withOwnHeartbeat = all.findLast((each) => each.heartbeatMs !== designDefaults(each).heartbeatMs);
  return withOwnHeartbeat ?? (all.at(-1) as ResolvedClusterOptions);
}

function clustersOf(tested: readonly Setting[]): ResolvedClusterOptions[] {
  return tested.flatMap(({ cases }) => cases).map(({ of }) => of.cell.cluster);
}

function describeNeed(advice: readonly TimeoutAdvice[], scope: string): string {
  const settings = advice.flatMap(({ tested }) => tested);
  const names = new Set(settings.map(({ name }) => name));
  const [first] = settings;
  const hasLosses = settings.every(({ cases }) => totalFalseElections(cases) > 0);
  if (names.size === 1 && typeof first?.timeoutMs === 'number')
    return `${hasLosses ? 'Use' : 'For a margin, use'} an election timeout above ${first.name}${scope}.`;
  return `No tested timeout ${hasLosses ? 'held' : 'kept a margin'}${scope}, so use a longer one.`;
}

/** @param isOfAll Whether every variant has a timeout. The commonest one then needs no list of its variants. */
function describeTimeouts(advice: readonly TimeoutAdvice[], isOfAll: boolean): string {
  const recommended = advice.flatMap((each) => each.recommended ?? []);
  const timeoutsMs = recommended.map(({ cluster }) => cluster.electionTimeoutMs);
  const timeouts = listTimeouts(timeoutsMs, advice, isOfAll);
  const isAdaptive = advice.every(({ tested }) => tested[0]?.timeoutMs === null);
  const isLowerBound = recommended.some((each) => each.isLowerBound);
  // With "at least", the longer noun would not fit a line.
  const fixedNoun = isLowerBound ? 'a timeout' : 'an election timeout';
  const claim = isAdaptive ? 'a fixed timeout needs' : `use ${fixedNoun} of`;
  const pause = inWholeMs(Math.max(...recommended.map(({ pauseMs }) => pauseMs)));
  const hasFile = advice.some(({ cases }) => cases.some(({ of }) => replaysFile(of.cell)));
  const cause = hasFile ? `The longest pause lasted ${pause}` : `Pauses last up to ${pause}`;
  const hasLosses = advice.some(({ cases }) => totalFalseElections(cases) > 0);
  const purpose = hasFile || hasLosses || isAdaptive ? '' : 'for a margin ';
  const bound = isLowerBound ? 'at least ' : '';
  return `${cause}, so ${purpose}${claim} ${bound}${timeouts}.`;
}

/**
 * Lists the timeouts with their variants, the commonest first.
 * @param timeoutsMs The timeout of each advice.
 */
function listTimeouts(
  timeoutsMs: readonly number[],
  advice: readonly TimeoutAdvice[],
  isOfAll: boolean,
): string {
  const groups = [...new Set(timeoutsMs)].map((timeoutMs) => {
    const members = advice.filter((_, at) => timeoutsMs[at] === timeoutMs);
    return { timeoutMs, members };
  });
  groups.sort((a, b) => b.members.length - a.members.length);
  const texts = groups.map(({ timeoutMs, members }, at) => {
    const scope = isOfAll && at === 0 ? '' : withVariants(members);
    return `${inWholeMs(timeoutMs)}${scope}`;
  });
  return texts.join(', or ');
}

function withVariants(advice: readonly TimeoutAdvice[]): string {
  const names = advice.map(({ variant }) => variant);
  const hasCommas = names.some((name) => name.includes(','));
  return ` with ${hasCommas ? names.join('; ') : listed(names)}`;
}

function inWholeMs(ms: number): string {
  return `${ms.toLocaleString('en', { maximumFractionDigits: ms < 10 ? 2 : 0 })} ms`;
}
