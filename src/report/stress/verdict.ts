/** The headline of the `stress` report. It judges a setting by its false elections and by what its clients got. */
import { minOutageMs } from '../../lab/watch/outages.js';
import type { Result } from '../../lab/result/result.js';
import { caseRules } from '../../lab/verdict/finding-table.js';
import { describeLimitation } from '../../lab/verdict/words.js';
import { inMs, listed } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import { say, type Block } from '../blocks.js';
import {
  areSystems,
  closestCall,
  contentionsOf,
  describeCount,
  eventOf,
  falseElectionsOf,
  formatCount,
  isExact,
  isTested,
  loadPhrase,
  withoutControls,
  type Contended,
} from './cases.js';
import { describeService, formatShare, servesBetter, serviceOf } from './clients.js';
import { describeEvidence } from './evidence.js';
import { gridOf, timeoutOption, type Grid } from './grid.js';
import { laddersOf } from './ladder.js';
import { loadCaveat } from './loads.js';
import {
  failureOf,
  instabilityOf,
  missingMarginOf,
  settingsOf,
  systemSetting,
  withEquals,
  type Setting,
} from './settings.js';
import { thresholdOf } from './threshold.js';
import { counted } from '../words.js';
import { inObservedTime } from '../../lab/result/observed-time.js';

interface Verdict {
  /** Wordings of the headline, from the most detailed to the shortest. */
  readonly wordings: readonly string[];
  /** The cases that the headline presents as free of false elections. */
  readonly held?: readonly Contended[];
  /** The cases that a threshold or a stable timeout rests on. */
  readonly claimed?: readonly Contended[];
  /** Sentences that explain the choice. */
  readonly notes?: readonly string[];
  /** One line for each ladder or system that has an answer of its own. */
  readonly parts?: readonly string[];
  /** The shortest stable timeout of a sweep, if there is one. */
  readonly stable?: Setting | undefined;
}

/** A smaller share of acknowledged writes is an outage, however short each wait was. */
const minShare = 0.9;

const pollingCaveat = 'polling can miss interruptions';
const unknownMargin = 'The margin is unknown, because the heartbeat gaps were not measured.';

/** Returns the headline, notes on the margin and on ties, and the evidence for what held. */
export function verdictBlocks(cases: readonly Contended[], grid: Grid | null, result: Result): Block[] {
  const sweepsTimeout = grid?.option === timeoutOption;
  const systems = [...new Set(cases.flatMap(({ system }) => system ?? []))];
  const verdict =
    systems.length > 1 && cases.some(({ runs }) => runs.length > 0)
      ? systemsVerdict(systems, cases, sweepsTimeout, result)
      : verdictOf(cases, grid, result);
  const { wordings, held = [], claimed = [], notes = [], parts = [] } = verdict;
  const call = closestCall(held);
  const margin = call === null ? [] : [`The margin was small: ${call.text}.`];
  const evidence = describeEvidence(cases, claimed);
  // A headline that only counts false elections promises nothing that needs evidence.
  const isPromise = claimed.length > 0 || falseElectionsOf(cases) === 0;
  const method = isPromise ? [] : [...evidence];
  if (evidence.length > 0 && isExact(cases) && cases.some(({ minutes }) => minutes < 180))
    method.push('`--duration 1h --runs 3` can show a rate below 1 per hour.');
  if (sweepsTimeout && claimed.length > 0 && !areSystems(cases))
    method.push('`advise` allows for rarer stalls, so it may recommend a longer timeout.');
  return [
    say(inTwoLines(...wordings), 'answer'),
    say([...notes, ...margin, ...(isPromise ? evidence : [])].join(' '), 'quiet'),
    say(parts.join('\n')),
    { ...say(method.join(' '), 'quiet'), pageOnly: true },
  ].filter(({ text }) => text !== '');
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
function verdictOf(cases: readonly Contended[], grid: Grid | null, { complete, machine }: Result): Verdict {
  const defect = defectVerdict(cases);
  if (defect !== null) return defect;
  const ladders = laddersOf(cases, machine.cores);
  if (ladders[0]?.cases.length === cases.length) return thresholdOf(ladders[0]) ?? countVerdict(cases);
  const verdict = (grid && sweepVerdict(cases, grid, complete)) ?? countVerdict(cases);
  const thresholds = (ladders.length > maxLadders ? [] : ladders).flatMap((ladder) => {
    const threshold = thresholdOf(ladder);
    if (threshold === null) return [];
    // The last wording names no load.
    const texts = threshold.wordings
      .slice(0, -1)
      .map((text) => `${ladder.setting && `With ${ladder.setting}: `}${text}`);
    return { ...threshold, text: inTwoLines(...texts) };
  });
  return {
    ...verdict,
    parts: thresholds.map(({ text }) => text),
    claimed: [...(verdict.stable?.cases ?? []), ...thresholds.flatMap(({ claimed }) => claimed)],
  };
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
    return { name, ...verdictOf(own, gridOf(own), result) };
  });
  const timeouts = verdicts.map(
    ({ name, stable }) => `${stable ? `${stable.timeoutMs} ms` : 'none confirmed'} for ${name}`,
  );
  const polled = verdicts.filter(({ stable }) => stable && !isExact(stable.cases)).map(({ name }) => name);
  const caveat = (scope: string): string => (polled.length === 0 ? '' : `, but ${pollingCaveat}${scope}`);
  const wordings = sweepsTimeout
    ? [
        `Shortest stable timeout: ${timeouts.join(', ')}${caveat(` of ${listed(polled)}`)}.`,
        `A timeout is stable for ${verdicts.filter(({ stable }) => stable).length} of ${systems.length} systems${caveat('')}.`,
      ]
    : (defectVerdict(all) ?? stoppedVerdict(all) ?? rankSystems(systems, all)).wordings;
  const common = verdicts.some(({ notes }) => notes?.includes(unknownMargin)) ? [unknownMargin] : [];
  const lines = verdicts.map(({ name, wordings: [text = ''], notes = [], parts = [] }) =>
    [text.startsWith(`${name} `) ? text : `${name}: ${text}`, ...notes, ...parts]
      .filter((sentence) => sentence !== unknownMargin)
      .join(' '),
  );
  return { wordings, notes: common, parts: lines, claimed: verdicts.flatMap(({ claimed = [] }) => claimed) };
}

/** Ranks the systems by what their clients got under the loads that all of them completed. */
function rankSystems(systems: readonly string[], all: readonly Contended[]): Verdict {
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
  const places =
    loads[0] === 'none'
      ? [` ${loadPhrase('none')}`]
      : [` under ${listed(loads)}`, ` under ${counted(loads.length, 'load')}`];
  const delays = settings.flatMap(({ name, service }) =>
    service === null ? [] : `${inMs(service.delayMs)} for ${name}`,
  );
  const figures = places.map(
    (place) => `Write p99${place} was ${listed(delays)}, but these runs show no clear winner.`,
  );
  const wordings = [
    ...(delays.length === 0 ? [] : figures),
    'These runs show no clear winner among the systems.',
  ];
  return clientVerdict(settings, settings, places) ?? { wordings };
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

/** Returns null if every system or cluster kept serving. */
function stoppedVerdict(cases: readonly Contended[]): Verdict | null {
  const stopped = cases.filter(({ stoppedServing }) => stoppedServing !== null);
  if (stopped.length === 0) return null;
  const names = listed([...new Set(stopped.map(({ system }) => system ?? 'The cluster'))]);
  const [load = '', ...others] = contentionsOf(stopped);
  const number = `in ${stopped.length} of ${counted(cases.length, 'case')}`;
  const place = loadPhrase(load);
  return {
    wordings: [
      `${names} stopped serving ${others.length === 0 ? place : number}.`,
      `${areSystems(cases) ? 'A system' : 'The cluster'} stopped serving ${number}.`,
    ],
  };
}

/** Returns null if the sweep varies no setting of the nodes, or tested no load. */
function sweepVerdict(all: readonly Contended[], grid: Grid, isComplete: boolean): Verdict | null {
  if (!grid.isSetting) return null;
  const cases = withoutControls(all);
  const loads = contentionsOf(cases);
  // If a load missed the leader at one timeout, the timeouts did not have the same load.
  const limited = grid.option === timeoutOption ? cases.filter((each) => each.limitation !== null) : [];
  const judged = contentionsOf(cases.filter(isTested)).filter(
    (load) => !contentionsOf(limited).includes(load),
  );
  if (judged.length === 0) return limitedVerdict(cases, limited);
  const settings = settingsOf(grid, judged, isComplete);
  const places = [
    ` ${loadPhrase(listed(judged))}`,
    ...(judged.length < loads.length
      ? [` under ${judged.length} of ${loads.length} loads`]
      : [...(loads.length > 1 ? [` under ${loads.length} loads`] : []), '']),
  ];
  const fixed = settings.filter(({ timeoutMs }) => timeoutMs !== null);
  const stable = fixed.filter(({ variant }, at) =>
    fixed.slice(at).every((each) => each.variant !== variant || instabilityOf(each) === null),
  );
  // The setting that stability alone would select is the one that another has to beat.
  const choice = stable[0] ?? fixed.at(-1);
  if (choice === undefined)
    return clientVerdict(settings, settings, places) ?? { ...countVerdict(all), notes: tieNote(settings) };
  const verdict = clientVerdict(settings, [choice], places) ?? {
    wordings: timeoutWordings(withEquals(choice, fixed, stable), places),
    notes:
      stable.length === 0
        ? []
        : [
            ...marginNotes(choice, fixed.slice(0, fixed.indexOf(choice))),
            ...tieNote(stable.filter(({ timeoutMs }) => timeoutMs === choice.timeoutMs)),
          ],
  };
  return { ...verdict, stable: stable[0] };
}

/** Says why no load could confirm a timeout. Returns null if no case was limited. */
function limitedVerdict(cases: readonly Contended[], limited: readonly Contended[]): Verdict | null {
  const limitation = limited[0]?.limitation ?? null;
  if (limitation === null) return null;
  const loads = contentionsOf(limited.filter((each) => each.limitation === limitation));
  const figures = figuresOf(cases.filter(({ contention }) => loads.includes(contention)));
  const claims = [`the load${loads.length > 1 ? 's' : ''} ${listed(loads)}`, 'the load'].map(
    (subject) => `No timeout is confirmed, because ${describeLimitation(limitation, subject)}`,
  );
  return { wordings: [` (${figures}).`, '.'].flatMap((end) => claims.map((claim) => `${claim}${end}`)) };
}

/** @param choice The shortest stable timeout, or the longest timeout if none is stable. */
function timeoutWordings(choice: Setting, places: readonly string[]): string[] {
  const instability = instabilityOf(choice);
  const complaints = [complaintOf(choice) ?? [], isExact(choice.cases) ? [] : pollingCaveat].flat();
  const complaint = complaints.length === 0 ? null : listed(complaints);
  const claim = (name: string, place: string): string =>
    instability === null
      ? `The shortest stable timeout${place} is ${name}${complaint === null ? '' : `, but ${complaint}`}`
      : `No timeout is confirmed${place}: a timeout of ${name} ${instability}`;
  const figures =
    (instability ?? complaint) === null ? ` (${figuresOf(choice.cases)})` : clientsOf(choice.cases);
  const names = [choice.name, `${choice.timeoutMs} ms${choice.variant === '' ? '' : ' in some variants'}`];
  return [figures, ''].flatMap((end) =>
    names.flatMap((name) => places.map((place) => `${claim(name, place)}${end}.`)),
  );
}

/** Says how clients suffered, or returns null. */
function complaintOf({ cases }: Setting): string | null {
  const service = serviceOf(cases);
  if (service === null) return null;
  if (service.share < minShare) return 'writes failed';
  return service.delayMs > minOutageMs ? 'writes were slow' : null;
}

/** Explains why the next shorter timeout lost although the table shows no false election, and an unknown margin. */
function marginNotes(choice: Setting, shorter: readonly Setting[]): string[] {
  const next = shorter.findLast(({ variant }) => variant === choice.variant);
  return [
    ...(next === undefined || falseElectionsOf(next.cases) > 0
      ? []
      : [`A timeout of ${next.name} ${instabilityOf(next)}.`]),
    ...(choice.cases.some(({ gapShare }) => gapShare === null) ? [unknownMargin] : []),
  ];
}

/** Names the settings as a tie if each was tested, and none served clients clearly better than another. */
function tieNote(settings: readonly Setting[]): string[] {
  const isTie =
    settings.length > 1 &&
    settings.every(
      (each) =>
        failureOf(each) === null &&
        each.service !== null &&
        !settings.some(({ service }) => servesBetter(service, each.service)),
    );
  const names = listed(settings.map(({ name }) => name));
  return isTie ? [`For clients, it is a tie between ${names}.`] : [];
}

/** Sets the setting that served clients best against a rival, if it clearly beat one. */
function clientVerdict(
  settings: readonly Setting[],
  rivals: readonly Setting[],
  places: readonly string[],
): Verdict | null {
  const beatenBy = ({ service }: Setting): Setting | undefined =>
    rivals.findLast((rival) => rival.isComplete && servesBetter(service, rival.service));
  const better = settings
    .filter((each) => failureOf(each) === null && beatenBy(each) !== undefined)
    .filter((each) => each.timeoutMs === null || missingMarginOf(each) === null)
    .toSorted((a, b) => falseElectionsOf(a.cases) - falseElectionsOf(b.cases));
  const best =
    better.find((each) => !better.some(({ service }) => servesBetter(service, each.service))) ?? better[0];
  const rival = best && beatenBy(best);
  if (best === undefined || rival === undefined || rival.service === null) return null;
  const winners = better.filter((each) => areEqual(each, best) && servesBetter(each.service, rival.service));
  const [name, cases] = [listed(winners.map((each) => each.name)), winners.flatMap((each) => each.cases)];
  const isOnlyLoser = !rivals.some(
    (each) =>
      each !== rival && each.isComplete && areEqual(each, rival) && servesBetter(best.service, each.service),
  );
  const figures = figuresOf(cases);
  const others = `${formatCount(rival.cases)}, ${inMs(rival.service.delayMs)}, ${formatShare(rival.service)} %`;
  return {
    wordings: [
      ...(isOnlyLoser ? places : []).map(
        (place) =>
          `Clients did better${place} with ${name} (${figures}) than with ${rival.name} (${others}).`,
      ),
      ...places.map((place) => `Clients did best${place} with ${name} (${figures}).`),
      `Clients did best with ${winners.length === 1 ? 'one' : winners.length} of ${settings.length} settings (${figures}).`,
    ],
    held: falseElectionsOf(cases) === 0 ? cases : [],
  };
}

/** Whether two settings had equally many false elections, and neither served clients clearly better. */
function areEqual(a: Setting, b: Setting): boolean {
  return (
    falseElectionsOf(a.cases) === falseElectionsOf(b.cases) &&
    !servesBetter(a.service, b.service) &&
    !servesBetter(b.service, a.service)
  );
}

/** Says which of these cases had the most false elections, in wordings from the most detailed to the shortest. */
function worstPlaces(hit: readonly Contended[]): string[] {
  const most = Math.max(...hit.map(({ falseElections }) => falseElections));
  const worst = hit.filter(({ falseElections }) => falseElections === most);
  const places = listed(
    worst.map(({ contention, name }) =>
      contention === 'none' ? `${loadPhrase('none')}${name === 'none' ? '' : ` (${name})`}` : `under ${name}`,
    ),
  );
  if (worst.length === 1) return [hit.length === 1 ? places : `${most} of them ${places}`];
  const number = `${most} in each of ${worst.length} cases`;
  const [load = '', ...others] = contentionsOf(worst);
  if (others.length === 0) return [`${number} ${loadPhrase(load)}`, number];
  return worst.some(({ name }) => name.includes(',')) ? [number] : [`${most} each ${places}`, number];
}

/** Sums up cases between which there is nothing to choose. */
function countVerdict(cases: readonly Contended[]): Verdict {
  if (cases.every(({ runs }) => runs.length === 0)) return { wordings: ['Nothing was measured.'] };
  const broken = stoppedVerdict(cases);
  if (broken !== null) return broken;
  const untested = cases.filter((each) => !isTested(each));
  const number = counted(untested.length, 'case');
  const caveats = [namesOf(untested, number), number].map((names) =>
    untested.length === 0 ? '' : `; not fully tested: ${names}`,
  );
  const word = (...claims: string[]): string[] =>
    claims.flatMap((claim) => caveats.map((caveat) => `${claim}${caveat}.`));
  const hit = cases.filter(({ falseElections }) => falseElections > 0);
  if (hit.length > 0) {
    const total = describeCount(cases, hit).replace(/^at/u, 'At');
    const clients = clientsOf(cases, withoutControls(cases).length > 1 ? 'worst of all cases: ' : '');
    return {
      wordings: word(
        ...worstPlaces(hit).map((place) => `${total}, ${place}${clients}`),
        `${total}${clients}`,
      ),
    };
  }
  // The evidence below the headline gives the time, unless the cases bound no rate.
  const timed = describeEvidence(cases, []).length > 0 ? [] : withoutControls(cases).filter(isTested);
  const none = `No ${eventOf(cases)}s${isExact(cases) ? '' : ' seen'}${inObservedTime(timed.map(({ of }) => of))}`;
  const quiet = cases.filter((each) => each.contention !== 'none' && isTested(each));
  if (quiet.length === 0)
    return untested.length > 0
      ? { wordings: word('Inconclusive') }
      : {
          wordings: word(`${none} ${loadPhrase('none')}${loadCaveat(cases)}${clientsOf(cases)}`),
          held: cases,
        };
  const loads = contentionsOf(quiet);
  const summary =
    loads.length === quiet.length
      ? `under ${counted(loads.length, 'load')}`
      : `in ${quiet.length} cases with contention`;
  const names = namesOf(quiet, '');
  const rest = `${loadCaveat(quiet)}${clientsOf(quiet)}`;
  const places = [...(names === '' ? [] : [` under ${names}`]), ` ${summary}`, ''];
  return { wordings: word(...places.map((place) => `${none}${place}${rest}`)), held: quiet };
}

function figuresOf(cases: readonly Contended[]): string {
  const service = serviceOf(cases);
  return `${describeCount(cases)}${service === null ? '' : `, ${describeService(service)}`}`;
}

function clientsOf(cases: readonly Contended[], scope = ''): string {
  const service = serviceOf(cases);
  return service === null ? '' : ` (${scope}${describeService(service)})`;
}

/** Lists the names of a few cases, and returns `summary` for more. */
function namesOf(cases: readonly Contended[], summary: string): string {
  const hasCommas = cases.some(({ name }) => name.includes(','));
  return cases.length > (hasCommas ? 1 : 3) ? summary : listed(cases.map(({ name }) => name));
}
