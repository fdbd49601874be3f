/** The verdict on a sweep. It judges a setting by its false elections and by what its clients got. */
import { minOutageMs } from '../../lab/watch/outages.js';
import { describeLimitation } from '../../lab/verdict/words.js';
import { listed } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import {
  contentionsOf,
  describeCount,
  totalFalseElections,
  isExact,
  isTested,
  loadPhrase,
  withoutControls,
  type Contended,
} from './cases.js';
import { describeService, servesBetter, serviceOf, serviceRemark } from './clients.js';
import { timeoutOption, type Grid } from './grid.js';
import {
  failureOf,
  instabilityOf,
  isTooShort,
  missingMarginOf,
  settingsOf,
  stableAmong,
  withEquals,
  type Setting,
} from './settings.js';
import { countVerdict, type Verdict } from './count-verdict.js';

/** A smaller share of acknowledged writes is an outage, however short each wait was. */
const minShare = 0.9;

export const pollingCaveat = 'polling can miss interruptions';
export const unknownMargin = 'The margin is unknown, because the heartbeat gaps were not measured.';

/** Returns null if the sweep varies no setting of the nodes, or tested no load. */
export function sweepVerdict(all: readonly Contended[], grid: Grid, isComplete: boolean): Verdict | null {
  if (!grid.isSetting) return null;
  const cases = withoutControls(all);
  const loads = contentionsOf(cases);
  // If a load missed the leader at one timeout, the timeouts did not have the same load.
  const limited = grid.option === timeoutOption ? cases.filter((each) => each.limitation !== null) : [];
  const limitedLoads = contentionsOf(limited);
  const testedLoads = contentionsOf(cases.filter(isTested));
  const judged = testedLoads.filter((load) => !limitedLoads.includes(load));
  if (judged.length === 0) return limitedVerdict(cases, limited);
  const settings = settingsOf(grid, judged, isComplete);
  const fixed = settings.filter(({ timeoutMs }) => timeoutMs !== null);
  const stable = stableAmong(fixed);
  // The setting that stability alone would select is the one that another has to beat.
  const choice = stable[0] ?? fixed.at(-1);
  if (choice === undefined) {
    const preference = describePreference(settings, settings);
    const notes = preference === undefined ? tieNote(settings) : [];
    return { ...countVerdict(all), preference, notes };
  }
  const preference = describePreference(settings, [choice]);
  const notes: string[] = [];
  if (stable.length > 0) {
    const shorter = fixed.slice(0, fixed.indexOf(choice));
    notes.push(...marginNotes(choice, shorter));
  }
  if (preference === undefined) {
    const peers = stable.filter(({ timeoutMs }) => timeoutMs === choice.timeoutMs);
    notes.push(...tieNote(peers));
  }
  const wordings = timeoutWordings(withEquals(choice, fixed, stable), placesOf(judged, loads));
  return { wordings, preference, notes, stable: stable[0] };
}

/** Says why no load could confirm a timeout. Returns null if no case was limited. */
function limitedVerdict(cases: readonly Contended[], limited: readonly Contended[]): Verdict | null {
  const limitation = limited[0]?.limitation ?? null;
  if (limitation === null) return null;
  const loads = contentionsOf(limited.filter((each) => each.limitation === limitation));
  const figures = figuresOf(cases.filter(({ contention }) => loads.includes(contention)));
  const subjects = [`the load${loads.length > 1 ? 's' : ''} ${listed(loads)}`, 'the load'];
  const claims = subjects.map(
    (subject) => `No timeout is confirmed, because ${describeLimitation(limitation, subject)}`,
  );
  const withFigures = claims.map((claim) => `${claim} (${figures}).`);
  const withoutFigures = claims.map((claim) => `${claim}.`);
  return { wordings: [...withFigures, ...withoutFigures] };
}

/** Names the loads that a verdict covers, from the most detailed wording to the shortest. */
function placesOf(judgedLoads: readonly string[], allLoads: readonly string[]): string[] {
  const named = ` ${loadPhrase(listed(judgedLoads))}`;
  if (judgedLoads.length < allLoads.length)
    return [named, ` under ${judgedLoads.length} of ${allLoads.length} loads`];
  if (allLoads.length > 1) return [named, ` under ${allLoads.length} loads`, ''];
  return [named, ''];
}

/** @param choice The shortest stable timeout, or the longest timeout if none is stable. */
function timeoutWordings(choice: Setting, places: readonly string[]): string[] {
  const instability = instabilityOf(choice);
  const caveat = caveatOf(choice);
  const denial = isTooShort(choice) ? 'No tested timeout was stable' : 'No timeout is confirmed';
  const shortName = `${choice.timeoutMs} ms${choice.variant === '' ? '' : ' in some variants'}`;
  const claims: string[] = [];
  for (const name of [choice.name, shortName]) {
    for (const place of places) {
      if (instability === null) claims.push(`The shortest stable timeout${place} is ${name}${caveat}`);
      else claims.push(`${denial}${place}: a timeout of ${name} ${instability}`);
    }
  }
  const isFlawless = instability === null && caveat === '';
  const figures = isFlawless ? ` (${figuresOf(choice.cases)})` : serviceRemark(choice.cases);
  const withFigures = claims.map((claim) => `${claim}${figures}.`);
  const withoutFigures = claims.map((claim) => `${claim}.`);
  return [...withFigures, ...withoutFigures];
}

/** Returns the clause that qualifies a stable timeout, or an empty string. */
function caveatOf(choice: Setting): string {
  const complaints: string[] = [];
  const complaint = complaintOf(choice);
  if (complaint !== null) complaints.push(complaint);
  if (!isExact(choice.cases)) complaints.push(pollingCaveat);
  return complaints.length === 0 ? '' : `, but ${listed(complaints)}`;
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
  const notes: string[] = [];
  const next = shorter.findLast(({ variant }) => variant === choice.variant);
  if (next !== undefined && totalFalseElections(next.cases) === 0)
    notes.push(`A timeout of ${next.name} ${instabilityOf(next)}.`);
  if (choice.cases.some(({ gapShare }) => gapShare === null)) notes.push(unknownMargin);
  return notes;
}

/** Names the settings as a tie if each was tested, and none served clients clearly better than another. */
function tieNote(settings: readonly Setting[]): string[] {
  if (settings.length < 2) return [];
  for (const setting of settings) {
    if (failureOf(setting) !== null || setting.service === null) return [];
    if (isBeaten(setting, settings)) return [];
  }
  const names = listed(settings.map(({ name }) => name));
  return [`For clients, it is a tie between ${names}.`];
}

function isBeaten(setting: Setting, rivals: readonly Setting[]): boolean {
  return rivals.some((rival) => servesBetter(rival.service, setting.service));
}

/** Names the setting that served clients best, if it clearly beat a rival. */
export function describePreference(
  settings: readonly Setting[],
  rivals: readonly Setting[],
): string | undefined {
  const better = settings
    .filter((each) => failureOf(each) === null && lastBeatenBy(each, rivals) !== undefined)
    .filter((each) => each.timeoutMs === null || missingMarginOf(each) === null)
    .toSorted((a, b) => totalFalseElections(a.cases) - totalFalseElections(b.cases));
  const best = better.find((each) => !isBeaten(each, better)) ?? better[0];
  if (best === undefined) return undefined;
  const rival = lastBeatenBy(best, rivals);
  if (rival === undefined || rival.service === null) return undefined;
  const winners = better.filter((each) => areEqual(each, best) && servesBetter(each.service, rival.service));
  const cases = winners.flatMap((each) => each.cases);
  const otherRivals = rivals.filter((each) => each !== rival && each.isComplete);
  const isOnlyLoser = !otherRivals.some(
    (each) => areEqual(each, rival) && servesBetter(best.service, each.service),
  );
  const names = listed(winners.map(({ name }) => name));
  const figures = serviceRemark(cases);
  const hasCost = totalFalseElections(best.cases) > totalFalseElections(rival.cases);
  const cost = hasCost ? `, despite ${describeCount(cases)}` : '';
  const wordings = [
    `Clients did best with ${names}${figures}${cost}.`,
    `Clients did best with ${winners.length} of ${settings.length} settings${figures}${cost}.`,
  ];
  if (isOnlyLoser)
    wordings.unshift(
      `Clients did better with ${names}${figures} than with ${rival.name}${serviceRemark(rival.cases)}${cost}.`,
    );
  return inTwoLines(...wordings);
}

/** Returns the last of the fully tested rivals that served clients clearly worse than a setting. */
function lastBeatenBy({ service }: Setting, rivals: readonly Setting[]): Setting | undefined {
  return rivals.findLast((rival) => rival.isComplete && servesBetter(service, rival.service));
}

/** Whether two settings had equally many false elections, and neither served clients clearly better. */
function areEqual(a: Setting, b: Setting): boolean {
  return (
    totalFalseElections(a.cases) === totalFalseElections(b.cases) &&
    !servesBetter(a.service, b.service) &&
    !servesBetter(b.service, a.service)
  );
}

function figuresOf(cases: readonly Contended[]): string {
  const service = describeService(cases);
  return service === null ? describeCount(cases) : `${describeCount(cases)}, ${service}`;
}
