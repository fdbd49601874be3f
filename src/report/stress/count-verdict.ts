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
  worstOf,
  type Contended,
} from './cases.js';
import { serviceRemark } from './clients.js';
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
  /** Which setting clients preferred. It follows the headline. */
  readonly preference?: string | undefined;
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
  if (hit.length > 0) return { wordings: word(...lossClaims(hit, cases)) };
  // The evidence below the headline gives the time, unless the cases bound no rate.
  const timed = describeEvidence(cases, []).page.length > 0 ? [] : withoutControls(cases).filter(isTested);
  const shortest = worstOf(timed);
  const time =
    shortest === undefined ? '' : `${inObservedTime([shortest.of])}${timed.length > 1 ? ' per case' : ''}`;
  const none = `No ${eventOf(cases)}s${isExact(cases) ? '' : ' seen'}${time}`;
  const quiet = cases.filter((each) => each.contention !== 'none' && isTested(each));
  if (quiet.length === 0)
    return untested.length > 0
      ? { wordings: word('Inconclusive') }
      : {
          wordings: word(`${none} ${loadPhrase('none')}${loadCaveat(cases)}${serviceRemark(cases)}`),
          held: cases,
        };
  const loads = contentionsOf(quiet);
  const summary =
    loads.length === quiet.length
      ? `under ${counted(loads.length, 'load')}`
      : `in ${quiet.length} cases with contention`;
  const names = namesOf(quiet, '');
  const rest = `${loadCaveat(quiet)}${serviceRemark(quiet)}`;
  const places = [...(names === '' ? [] : [` under ${names}`]), ` ${summary}`, ''];
  return { wordings: word(...places.map((place) => `${none}${place}${rest}`)), held: quiet };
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

/** Gives the figures of the worst case, in wordings from the most detailed to the shortest. */
function lossClaims(hit: readonly Contended[], all: readonly Contended[]): string[] {
  const worst = worstOf(hit) as Contended;
  const { contention, name, system } = worst;
  const subject =
    areSystems(hit) && hit.some((each) => each.system !== system) ? 'The systems' : (system ?? 'The cluster');
  const control = name === 'none' ? '' : ` (${name})`;
  const place = contention === 'none' ? `${loadPhrase('none')}${control}` : `under ${name}`;
  const { length } = hit.some((each) => each.contention === 'none') ? all : withoutControls(all);
  const share = `in ${hit.length === length && length > 1 ? 'any' : hit.length} of ${counted(length, 'case')}`;
  const summary = `${subject} did not hold ${share}: ${describeCount(hit)}`;
  if (hit.some((each) => each !== worst && each.falseElections === worst.falseElections)) {
    const loads = contentionsOf(hit);
    const areLoadsToBlame = all.every((each) => hit.includes(each) || !loads.includes(each.contention));
    const places = listed(loads.map(loadPhrase));
    return areLoadsToBlame
      ? [`${subject} did not hold ${places}: ${describeCount(hit)}`, summary]
      : [summary];
  }
  const named = `${subject} did not hold ${hit.length === 1 ? place : `${share}, and did worst ${place}`}: ${describeCount([worst])}`;
  return [`${named}${serviceRemark([worst])}`, named, summary];
}
