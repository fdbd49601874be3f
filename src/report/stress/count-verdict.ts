/** The verdict on cases that offer no setting to choose: it counts their false elections. */
import { listed } from '../../base/text/format.js';
import {
  areSystems,
  contentionsOf,
  describeCount,
  eventOf,
  hasRun,
  isExact,
  isTested,
  loadPhrase,
  withoutControls,
  type Contended,
} from './cases.js';
import { describeService, serviceOf } from './clients.js';
import { describeEvidence } from './evidence.js';
import { loadCaveat } from './loads.js';
import type { Setting } from './settings.js';
import { counted } from '../words.js';
import { inObservedTime } from '../../lab/result/observed-time.js';

export interface Verdict {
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

/** Sums up cases between which there is nothing to choose. */
export function countVerdict(cases: readonly Contended[]): Verdict {
  if (!cases.some(hasRun)) return { wordings: ['Nothing was measured.'] };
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

export function clientsOf(cases: readonly Contended[], scope = ''): string {
  const service = serviceOf(cases);
  return service === null ? '' : ` (${scope}${describeService(service)})`;
}

/** Lists the names of a few cases, and returns `summary` for more. */
function namesOf(cases: readonly Contended[], summary: string): string {
  const hasCommas = cases.some(({ name }) => name.includes(','));
  return cases.length > (hasCommas ? 1 : 3) ? summary : listed(cases.map(({ name }) => name));
}

/** Returns null if every system or cluster kept serving. */
export function stoppedVerdict(cases: readonly Contended[]): Verdict | null {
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
