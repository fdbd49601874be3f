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
  const hit = cases.filter(({ falseElections }) => falseElections > 0);
  if (hit.length > 0) return { wordings: withCaveats(lossClaims(hit, cases), untested) };

  const noLoss = describeNoLoss(cases);
  const quiet = cases.filter((each) => each.contention !== 'none' && isTested(each));
  if (quiet.length > 0) return { wordings: withCaveats(quietClaims(noLoss, quiet), untested), held: quiet };
  if (untested.length > 0) return { wordings: withCaveats(['Inconclusive'], untested) };
  const claim = `${noLoss} ${loadPhrase('none')}${loadCaveat(cases)}${serviceRemark(cases)}`;
  return { wordings: withCaveats([claim], untested), held: cases };
}

/** Makes two sentences of each claim. The first names the untested cases, and the second only counts them. */
function withCaveats(claims: readonly string[], untested: readonly Contended[]): string[] {
  const number = counted(untested.length, 'case');
  const longCaveat = untested.length === 0 ? '' : `; not fully tested: ${namesOf(untested, number)}`;
  const shortCaveat = untested.length === 0 ? '' : `; not fully tested: ${number}`;
  return claims.flatMap((claim) => [`${claim}${longCaveat}.`, `${claim}${shortCaveat}.`]);
}

function describeNoLoss(cases: readonly Contended[]): string {
  const claim = `No ${eventOf(cases)}s${isExact(cases) ? '' : ' seen'}`;
  // The evidence below the headline gives the time, unless the cases bound no rate.
  if (describeEvidence(cases, []).page.length > 0) return claim;
  const timed = withoutControls(cases).filter(isTested);
  const shortest = worstOf(timed);
  if (shortest === undefined) return claim;
  const scope = timed.length > 1 ? ' per case' : '';
  return `${claim}${inObservedTime([shortest.of])}${scope}`;
}

/** Adds the loads that held to a claim, in wordings from the most detailed to the shortest. */
function quietClaims(noLoss: string, quiet: readonly Contended[]): string[] {
  const places: string[] = [];
  const names = namesOf(quiet, '');
  if (names !== '') places.push(` under ${names}`);
  const loads = contentionsOf(quiet);
  if (loads.length === quiet.length) places.push(` under ${counted(loads.length, 'load')}`);
  else places.push(` in ${quiet.length} cases with contention`);
  places.push('');
  const remarks = `${loadCaveat(quiet)}${serviceRemark(quiet)}`;
  return places.map((place) => `${noLoss}${place}${remarks}`);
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
  const subjects = new Set(stopped.map(({ system }) => system ?? 'The cluster'));
  const names = listed([...subjects]);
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
  const isOfSeveralSystems = areSystems(hit) && hit.some(({ system }) => system !== worst.system);
  const subject = isOfSeveralSystems ? 'The systems' : (worst.system ?? 'The cluster');
  const share = describeShare(hit, all);
  const summary = `${subject} did not hold ${share}: ${describeCount(hit)}`;
  const isTie = hit.some((each) => each !== worst && each.falseElections === worst.falseElections);
  if (isTie) {
    const loads = contentionsOf(hit);
    const areLoadsToBlame = all.every((each) => hit.includes(each) || !loads.includes(each.contention));
    if (!areLoadsToBlame) return [summary];
    const places = listed(loads.map(loadPhrase));
    return [`${subject} did not hold ${places}: ${describeCount(hit)}`, summary];
  }
  const place = hit.length === 1 ? placeOf(worst) : `${share}, and did worst ${placeOf(worst)}`;
  const named = `${subject} did not hold ${place}: ${describeCount([worst])}`;
  return [`${named}${serviceRemark([worst])}`, named, summary];
}

/** Says how many cases had false elections. The controls count only if one of them had any. */
function describeShare(hit: readonly Contended[], all: readonly Contended[]): string {
  const isControlHit = hit.some(({ contention }) => contention === 'none');
  const total = isControlHit ? all.length : withoutControls(all).length;
  const number = hit.length === total && total > 1 ? 'any' : hit.length;
  return `in ${number} of ${counted(total, 'case')}`;
}

function placeOf({ contention, name }: Contended): string {
  if (contention !== 'none') return `under ${name}`;
  if (name === 'none') return loadPhrase('none');
  return `${loadPhrase('none')} (${name})`;
}
