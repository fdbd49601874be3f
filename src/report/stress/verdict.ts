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
  const systems = [...new Set(cases.flatMap(({ system }) => system ?? []))];
  const verdict =
    systems.length > 1 && cases.some(({ runs }) => runs.length > 0)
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
  const subtitle = [...remarks, ...(isPromise ? evidence.terminal : [])].join(' ');
  const pageText = [...remarks, ...evidence.page, ...method].join(' ');
  const blocks: Block[] = [
    say([inTwoLines(...wordings), ...describeAdvice(given, cases)].join(' '), 'answer'),
  ];
  if (subtitle !== '') blocks.push({ ...say(subtitle, 'quiet'), pageText });
  else if (pageText !== '') blocks.push(...onPage(say(pageText, 'quiet')));
  if (parts.length > 0) blocks.push(say(parts.join('\n')));
  return blocks;
}

/** No timeout and no ranking matters beside this. Returns null if no system had several leaders. */
export function severalLeadersVerdict(cases: readonly Contended[]): Block | null {
  const broken = cases.filter(({ severalLeaders }) => severalLeaders !== null);
  if (broken.length === 0) return null;
  const names = listed([...new Set(broken.flatMap(({ system }) => system ?? []))]);
  const where = `in ${broken.length} of ${counted(cases.length, 'case')}`;
  return say(
    inTwoLines(`${names} had several leaders at once ${where}.`, `Several leaders at once ${where}.`),
    'answer',
  );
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
  const verdict = (grid && sweepVerdict(cases, grid, complete)) ?? countVerdict(cases);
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
  return (ladders.length > maxLadders ? [] : ladders).flatMap((ladder) => {
    const threshold = thresholdOf(ladder);
    if (threshold === null) return [];
    // The last wording names no load.
    const texts = threshold.wordings
      .slice(0, -1)
      .map((text) => `${ladder.setting && `With ${ladder.setting}: `}${text}`);
    return { claimed: threshold.claimed, text: inTwoLines(...texts) };
  });
}

/** Returns a headline that compares several systems, and then the verdict of each. */
function systemsVerdict(
  systems: readonly string[],
  all: readonly Contended[],
  sweepsTimeout: boolean,
  result: Result,
): Verdict {
  const verdicts = systems.map((name) => {
    // The verdict begins with the system's name, so the names of its cases need not repeat it.
    const own = all
      .filter(({ system }) => system === name)
      .map((each) => ({ ...each, name: `${each.name},`.replace(`, ${name},`, ',').slice(0, -1) }));
    return { name, ...verdictOf(own, gridOf(own), result, []) };
  });
  const timeouts = verdicts.map(
    ({ name, stable }) => `${stable ? `${stable.timeoutMs} ms` : 'none confirmed'} for ${name}`,
  );
  const polled = verdicts.filter(({ stable }) => stable && !isExact(stable.cases)).map(({ name }) => name);
  const caveat = (scope: string): string => (polled.length === 0 ? '' : `, but ${pollingCaveat}${scope}`);
  const headline: Verdict = sweepsTimeout
    ? {
        wordings: [
          `Shortest stable timeout: ${timeouts.join(', ')}${caveat(` of ${listed(polled)}`)}.`,
          `A timeout is stable for ${verdicts.filter(({ stable }) => stable).length} of ${systems.length} systems${caveat('')}.`,
        ],
      }
    : (defectVerdict(all) ?? stoppedVerdict(all) ?? compareSystems(systems, all));
  const common = verdicts.some(({ notes }) => notes?.includes(unknownMargin)) ? [unknownMargin] : [];
  const lines = verdicts.map(({ name, wordings: [text = ''], preference = [], notes = [], parts = [] }) =>
    [text.startsWith(`${name} `) ? text : `${name}: ${text}`, preference, notes, parts]
      .flat()
      .filter((sentence) => sentence !== unknownMargin)
      .join(' '),
  );
  return {
    ...headline,
    notes: common,
    parts: lines,
    claimed: verdicts.flatMap(({ claimed = [] }) => claimed),
  };
}

/** Says which systems held under the loads that all of them completed, and ranks them by what their clients got. */
function compareSystems(systems: readonly string[], all: readonly Contended[]): Verdict {
  const under = (name: string, loads: readonly string[]): Setting =>
    systemSetting(
      name,
      all.filter(({ system, contention }) => system === name && loads.includes(contention)),
    );
  const loads = contentionsOf(withoutControls(all)).filter((load) =>
    systems.every((name) => under(name, [load]).isComplete),
  );
  if (loads.length === 0) return { wordings: ['Inconclusive: no load was fully tested on every system.'] };
  const settings = systems.map((name) => under(name, loads));
  const held = settings.filter(({ cases }) => totalFalseElections(cases) === 0);
  const outcomes: string[] = [];
  if (held.length > 0) {
    const isCertain = held.every(({ cases }) => isExact(cases));
    outcomes.push(
      `${listed(held.map(({ name }) => name))} ${isCertain ? 'held' : 'held as far as polling shows'}`,
    );
  }
  const broken = settings.filter((each) => !held.includes(each));
  if (broken.length > 0) outcomes.push(`${listed(broken.map(({ name }) => name))} did not hold`);
  const places = [loadPhrase(listed(loads)), `under ${counted(loads.length, 'load')}`];
  const delays = settings.flatMap(({ name, service }) =>
    service === null ? [] : `${inMs(service.delayMs)} for ${name}`,
  );
  const tie =
    delays.length === 0 ? undefined : `Write p99 was ${listed(delays)}, but these runs show no clear winner.`;
  return {
    wordings: [
      ...places.map(
        (place) => `${place.charAt(0).toUpperCase()}${place.slice(1)}, ${outcomes.join(', and ')}.`,
      ),
      `${held.length} of ${systems.length} systems held.`,
    ],
    preference: describePreference(settings, settings) ?? tie,
  };
}

/** No count and no threshold matters beside a defect of the nodes themselves. Returns null if no case has one. */
function defectVerdict(cases: readonly Contended[]): Verdict | null {
  for (const [type, { what, isOverload }] of Object.entries(caseRules)) {
    if (isOverload) continue;
    const { length } = cases.filter(({ failures }) => failures.some((each) => each.type === type));
    if (length > 0) return { wordings: [`${length} of ${counted(cases.length, 'case')} ${what}.`] };
  }
  return null;
}

function isShortRealRun({ minutes, of }: Contended): boolean {
  return minutes < 180 && of.cell.engine !== 'simulation';
}
