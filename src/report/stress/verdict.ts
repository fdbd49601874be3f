/** The headline of the `stress` report. It selects the verdict that fits the cases, for one system or several. */
import type { Result } from '../../lab/result/result.js';
import { caseRules } from '../../lab/verdict/finding-table.js';
import { inMs, listed } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import { onPage, say, type Block } from '../blocks.js';
import {
  areSystems,
  contentionsOf,
  totalFalseElections,
  isExact,
  loadPhrase,
  withoutControls,
  type Contended,
} from './cases.js';
import { describeEvidence } from './evidence.js';
import { fileVerdict } from './file-verdict.js';
import { describeAdvice, describeConditions, type TimeoutAdvice } from './timeout-advice.js';
import { describeRecordedTime } from '../false-election-rate.js';
import { gridOf, timeoutOption, type Grid } from './grid.js';
import { laddersOf, type Ladder } from './ladder.js';
import { describeMargin } from './margin.js';
import { systemSetting, type Setting } from './settings.js';
import { thresholdOf } from './threshold.js';
import { counted } from '../words.js';
import { countVerdict, stoppedVerdict, type Verdict } from './count-verdict.js';
import { describePreference, pollingCaveat, sweepVerdict, unknownMargin } from './sweep-verdict.js';

/** Returns the headline with the timeout to use, notes on the margin and on ties, and the evidence for what held. */
export function verdictBlocks(
  cases: readonly Contended[],
  grid: Grid | null,
  result: Result,
  advice: readonly TimeoutAdvice[],
): Block[] {
  const sweepsTimeout = grid?.option === timeoutOption;
  const systems = systemsOf(cases);
  const comparesSystems = systems.length > 1 && cases.some(({ runs }) => runs.length > 0);
  const verdict = comparesSystems
    ? systemsVerdict(systems, cases, sweepsTimeout, result)
    : verdictOf(cases, grid, result, advice);
  const { wordings, held = [], claimed = [], preference, notes = [], parts = [] } = verdict;
  // No timeout cures a defect.
  const given = defectVerdict(cases) === null ? advice : [];
  const remarks = [...describeConditions(given), ...notes, ...describeMargin(held)];
  if (preference !== undefined) remarks.unshift(preference);
  remarks.push(...describeRecordedTime(cases.map(({ of }) => of)));
  const evidence = describeEvidence(cases, claimed);
  // A headline that only counts false elections, or asks for another timeout, promises nothing that needs evidence.
  const isPromise = given.length === 0 && (claimed.length > 0 || totalFalseElections(cases) === 0);
  const method: string[] = [];
  if (evidence.page.length > 0 && isExact(cases) && cases.some(isShortRealRun))
    method.push('`--duration 1h --runs 3` can show a rate below 1 per hour.');
  if (sweepsTimeout && claimed.length > 0 && !areSystems(cases))
    method.push('`advise` allows for rarer stalls, so it may recommend a longer timeout.');
  const terminalSentences = isPromise ? [...remarks, ...evidence.terminal] : remarks;
  const subtitle = terminalSentences.join(' ');
  const pageText = [...remarks, ...evidence.page, ...method].join(' ');
  const answer = [inTwoLines(...wordings), ...describeAdvice(given, cases)].join(' ');
  const blocks: Block[] = [say(answer, 'answer')];
  if (subtitle !== '') blocks.push({ ...say(subtitle, 'quiet'), pageText });
  else if (pageText !== '') blocks.push(...onPage(say(pageText, 'quiet')));
  if (parts.length > 0) blocks.push(say(parts.join('\n')));
  return blocks;
}

/** No timeout and no ranking matters beside this. Returns null if no system had several leaders. */
export function severalLeadersVerdict(cases: readonly Contended[]): Block | null {
  const broken = cases.filter(({ severalLeaders }) => severalLeaders !== null);
  if (broken.length === 0) return null;
  const names = listed(systemsOf(broken));
  const where = `in ${broken.length} of ${counted(cases.length, 'case')}`;
  const text = inTwoLines(
    `${names} had several leaders at once ${where}.`,
    `Several leaders at once ${where}.`,
  );
  return say(text, 'answer');
}

/** Returns the distinct names of the external systems of these cases. */
function systemsOf(cases: readonly Contended[]): string[] {
  const names = cases.map(({ system }) => system).filter((name) => name !== null);
  return [...new Set(names)];
}

/** With more ladders, only their charts and the table show the thresholds. */
const maxLadders = 6;

/** A ladder of all cases gives the headline. Otherwise each ladder gets a line, as for each of several timeouts. */
function verdictOf(
  cases: readonly Contended[],
  grid: Grid | null,
  { complete, machine }: Result,
  advice: readonly TimeoutAdvice[],
): Verdict {
  const overriding = defectVerdict(cases) ?? fileVerdict(cases, advice);
  if (overriding !== null) return overriding;
  const ladders = laddersOf(cases, machine.cores);
  if (ladders[0]?.cases.length === cases.length) return thresholdOf(ladders[0]) ?? countVerdict(cases);
  const ofSweep = grid === null ? null : sweepVerdict(cases, grid, complete);
  const verdict = ofSweep ?? countVerdict(cases);
  const thresholds = thresholdLines(ladders);
  return {
    ...verdict,
    parts: thresholds.map(({ text }) => text),
    claimed: [...(verdict.stable?.cases ?? []), ...thresholds.flatMap(({ claimed }) => claimed)],
  };
}

/** Words the threshold of each ladder, with the setting to which it applies. */
export function thresholdLines(
  ladders: readonly Ladder[],
): { readonly text: string; readonly claimed: readonly Contended[] }[] {
  if (ladders.length > maxLadders) return [];
  const lines = [];
  for (const ladder of ladders) {
    const threshold = thresholdOf(ladder);
    if (threshold === null) continue;
    const prefix = ladder.setting === '' ? '' : `With ${ladder.setting}: `;
    // The last wording names no load.
    const texts = threshold.wordings.slice(0, -1).map((text) => `${prefix}${text}`);
    lines.push({ claimed: threshold.claimed, text: inTwoLines(...texts) });
  }
  return lines;
}

/** The verdict on one of several systems. */
interface SystemVerdict extends Verdict {
  readonly name: string;
}

/** Returns a headline that compares several systems, and then the verdict of each. */
function systemsVerdict(
  systems: readonly string[],
  all: readonly Contended[],
  sweepsTimeout: boolean,
  result: Result,
): Verdict {
  const verdicts = systems.map((name): SystemVerdict => {
    const cases = casesOfSystem(name, all);
    return { name, ...verdictOf(cases, gridOf(cases), result, []) };
  });
  const headline = sweepsTimeout
    ? compareTimeouts(verdicts)
    : (defectVerdict(all) ?? stoppedVerdict(all) ?? compareSystems(systems, all));
  const isMarginUnknown = verdicts.some(({ notes }) => notes?.includes(unknownMargin));
  return {
    ...headline,
    notes: isMarginUnknown ? [unknownMargin] : [],
    parts: verdicts.map(systemLine),
    claimed: verdicts.flatMap(({ claimed = [] }) => claimed),
  };
}

/** The verdict begins with the system's name, so the names of its cases need not repeat it. */
function casesOfSystem(system: string, all: readonly Contended[]): Contended[] {
  const cases = all.filter((each) => each.system === system);
  return cases.map((judged) => {
    // With a final comma, the system's name is also found at the end.
    const shortened = `${judged.name},`.replace(`, ${system},`, ',');
    return { ...judged, name: shortened.slice(0, -1) };
  });
}

/** Names the shortest stable timeout of each system. */
function compareTimeouts(verdicts: readonly SystemVerdict[]): Verdict {
  const timeouts: string[] = [];
  const polled: string[] = [];
  for (const { name, stable } of verdicts) {
    const timeout = stable === undefined ? 'none confirmed' : `${stable.timeoutMs} ms`;
    timeouts.push(`${timeout} for ${name}`);
    if (stable !== undefined && !isExact(stable.cases)) polled.push(name);
  }
  const stableCount = verdicts.filter(({ stable }) => stable !== undefined).length;
  const full = `Shortest stable timeout: ${timeouts.join(', ')}`;
  const brief = `A timeout is stable for ${stableCount} of ${verdicts.length} systems`;
  if (polled.length === 0) return { wordings: [`${full}.`, `${brief}.`] };
  return {
    wordings: [`${full}, but ${pollingCaveat} of ${listed(polled)}.`, `${brief}, but ${pollingCaveat}.`],
  };
}

/** Says which systems held under the loads that all of them completed, and ranks them by what their clients got. */
function compareSystems(systems: readonly string[], all: readonly Contended[]): Verdict {
  const settingUnder = (name: string, loads: readonly string[]): Setting => {
    const cases = all.filter(({ system, contention }) => system === name && loads.includes(contention));
    return systemSetting(name, cases);
  };
  const allLoads = contentionsOf(withoutControls(all));
  const loads = allLoads.filter((load) => systems.every((name) => settingUnder(name, [load]).isComplete));
  if (loads.length === 0) return { wordings: ['Inconclusive: no load was fully tested on every system.'] };
  const settings = systems.map((name) => settingUnder(name, loads));
  const held = settings.filter(({ cases }) => totalFalseElections(cases) === 0);
  const broken = settings.filter((each) => !held.includes(each));
  const outcomes = describeOutcomes(held, broken);
  const places = [loadPhrase(listed(loads)), `under ${counted(loads.length, 'load')}`];
  const wordings = places.map((place) => `${place.charAt(0).toUpperCase()}${place.slice(1)}, ${outcomes}.`);
  wordings.push(`${held.length} of ${systems.length} systems held.`);
  const preference = describePreference(settings, settings) ?? describeTie(settings);
  return { wordings, preference };
}

function describeOutcomes(held: readonly Setting[], broken: readonly Setting[]): string {
  const outcomes: string[] = [];
  if (held.length > 0) {
    const names = listed(held.map(({ name }) => name));
    const isCertain = held.every(({ cases }) => isExact(cases));
    outcomes.push(isCertain ? `${names} held` : `${names} held as far as polling shows`);
  }
  if (broken.length > 0) {
    const names = listed(broken.map(({ name }) => name));
    outcomes.push(`${names} did not hold`);
  }
  return outcomes.join(', and ');
}

function describeTie(settings: readonly Setting[]): string | undefined {
  const delays: string[] = [];
  for (const { name, service } of settings) {
    if (service !== null) delays.push(`${inMs(service.delayMs)} for ${name}`);
  }
  if (delays.length === 0) return undefined;
  return `Write p99 was ${listed(delays)}, but these runs show no clear winner.`;
}

/** Leaves out the note on an unknown margin, which the report gives once for all systems. */
function systemLine({ name, wordings, preference, notes = [], parts = [] }: SystemVerdict): string {
  const [headline = ''] = wordings;
  const sentences = [headline.startsWith(`${name} `) ? headline : `${name}: ${headline}`];
  if (preference !== undefined) sentences.push(preference);
  sentences.push(...notes, ...parts);
  return sentences.filter((sentence) => sentence !== unknownMargin).join(' ');
}

/** No count and no threshold matters beside a defect of the nodes themselves. Returns null if no case has one. */
function defectVerdict(cases: readonly Contended[]): Verdict | null {
  for (const [type, { what, isOverload }] of Object.entries(caseRules)) {
    if (isOverload) continue;
    const broken = cases.filter(({ failures }) => failures.some((each) => each.type === type));
    if (broken.length > 0)
      return { wordings: [`${broken.length} of ${counted(cases.length, 'case')} ${what}.`] };
  }
  return null;
}

function isShortRealRun({ minutes, of }: Contended): boolean {
  return minutes < 180 && of.cell.engine !== 'simulation';
}
