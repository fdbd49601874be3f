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
  const stable = stableAmong(fixed);
  // The setting that stability alone would select is the one that another has to beat.
  const choice = stable[0] ?? fixed.at(-1);
  if (choice === undefined) {
    const preference = describePreference(settings, settings);
    return { ...countVerdict(all), preference, notes: preference === undefined ? tieNote(settings) : [] };
  }
  const preference = describePreference(settings, [choice]);
  const notes = stable.length === 0 ? [] : marginNotes(choice, fixed.slice(0, fixed.indexOf(choice)));
  if (preference === undefined)
    notes.push(...tieNote(stable.filter(({ timeoutMs }) => timeoutMs === choice.timeoutMs)));
  const wordings = timeoutWordings(withEquals(choice, fixed, stable), places);
  return { wordings, preference, notes, stable: stable[0] };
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
      : `No ${isTooShort(choice) ? 'tested timeout was stable' : 'timeout is confirmed'}${place}: a timeout of ${name} ${instability}`;
  const figures =
    (instability ?? complaint) === null ? ` (${figuresOf(choice.cases)})` : serviceRemark(choice.cases);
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
    ...(next === undefined || totalFalseElections(next.cases) > 0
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

/** Names the setting that served clients best, if it clearly beat a rival. */
export function describePreference(
  settings: readonly Setting[],
  rivals: readonly Setting[],
): string | undefined {
  const beatenBy = ({ service }: Setting): Setting | undefined =>
    rivals.findLast((rival) => rival.isComplete && servesBetter(service, rival.service));
  const better = settings
    .filter((each) => failureOf(each) === null && beatenBy(each) !== undefined)
    .filter((each) => each.timeoutMs === null || missingMarginOf(each) === null)
    .toSorted((a, b) => totalFalseElections(a.cases) - totalFalseElections(b.cases));
  const best =
    better.find((each) => !better.some(({ service }) => servesBetter(service, each.service))) ?? better[0];
  const rival = best && beatenBy(best);
  if (best === undefined || rival === undefined || rival.service === null) return undefined;
  const winners = better.filter((each) => areEqual(each, best) && servesBetter(each.service, rival.service));
  const cases = winners.flatMap((each) => each.cases);
  const isOnlyLoser = !rivals.some(
    (each) =>
      each !== rival && each.isComplete && areEqual(each, rival) && servesBetter(best.service, each.service),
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
