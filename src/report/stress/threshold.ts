/** Words the threshold of a ladder: the heaviest load that held, and the lightest that did not. */
import { counted, listed } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import { failedWritesOf } from '../../lab/result/system-figures.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import {
  contentionsOf,
  describeLosses,
  eventOf,
  isExact,
  isTested,
  loadPhrase,
  withoutControls,
  type Contended,
} from './cases.js';
import { serviceRemark } from './clients.js';
import type { Ladder } from './ladder.js';
import { loadCaveat } from './loads.js';
import { inObservedTime } from '../../lab/result/observed-time.js';

/** What a ladder shows. */
interface Threshold {
  /** From the most detailed to the shortest. */
  readonly wordings: readonly string[];
  /** The loaded cases that held. */
  readonly held: readonly Contended[];
  /** The heaviest of those cases, if any held. */
  readonly claimed: readonly Contended[];
  /** What the headline leaves out. */
  readonly notes: readonly string[];
}

/** The tested cases of a ladder, each list from the lightest load to the heaviest. */
interface Outcomes {
  /** The cases with a load. */
  readonly tested: readonly Contended[];
  readonly held: readonly Contended[];
  /** It can include the control. */
  readonly broken: readonly Contended[];
}

/** Returns null if no load of the ladder was tested. */
export function thresholdOf(ladder: Ladder): Threshold | null {
  const { cases } = ladder;
  const tested = withoutControls(cases).filter(isTested);
  if (tested.length === 0) return null;
  const held = tested.filter((each) => whyNotHeld(each) === null);
  // A control that did not hold is the lightest load of all.
  const broken = cases.filter((each) => isTested(each) && whyNotHeld(each) !== null);
  const untested = cases.filter((each) => !isTested(each));
  const outcomes = { tested, held, broken };
  const { full, brief } = wordingsOf(ladder, outcomes);

  const notes: string[] = [];
  const isTooLong = inTwoLines(...full, brief) === brief;
  if (isTooLong) notes.push(listOutcomes(outcomes));
  if (untested.length > 0) notes.push(`Not fully tested: ${namesOf(untested)}.`);
  return { wordings: [...full, brief], held, claimed: held.slice(-1), notes };
}

/** Returns the wordings that name loads, and a brief one that names none. */
function wordingsOf(ladder: Ladder, outcomes: Outcomes): { full: string[]; brief: string } {
  const { tested, held, broken } = outcomes;
  const sample = tested[0] as Contended;
  const heaviest = held.at(-1);
  const lightest = broken[0];
  const caveat = caveatOf(held);
  const share = `${held.length} of ${counted(tested.length, 'tested load')}`;
  const brief = `${subjectOf(sample, broken)} held under ${share}${caveat}.`;
  if (lightest === undefined) {
    const rank = ladder.hasAllLoads ? ', the heaviest load tested' : '';
    const claim = `No ${eventOf(ladder.cases)}s up to ${heaviest?.contention}${rank}${caveat}`;
    return { full: [`${claim}${serviceRemark(held.slice(-1))}.`, `${claim}.`], brief };
  }
  if (heaviest !== undefined && isOutOfOrder(ladder, heaviest, lightest)) {
    const claim = 'No threshold: the outcomes are not in the order of the loads.';
    return { full: [`${claim} ${listOutcomes(outcomes)}`], brief: claim };
  }
  const claim = `${subjectOf(sample, [lightest])} ${describeBounds(ladder, heaviest, lightest)}`;
  const full = [`${claim} (${whyNotHeld(lightest)})${caveat}.`];
  if (blamesTimeout(lightest)) full.push(`${claim}${caveat}.`);
  return { full, brief };
}

function caveatOf(held: readonly Contended[]): string {
  if (held.length === 0) return '';
  const caveat = loadCaveat(held);
  if (caveat !== '') return caveat;
  return isExact(held) ? '' : ', but polling can miss interruptions';
}

/** Names the timeout, unless something else broke a case. */
function subjectOf(sample: Contended, broken: readonly Contended[]): string {
  if (!broken.every(blamesTimeout)) return sample.system ?? 'The cluster';
  const { adaptiveTimeout, electionTimeoutMs } = sample.of.cell.cluster;
  return adaptiveTimeout ? 'The adaptive timeout' : `The ${electionTimeoutMs} ms timeout`;
}

function isOutOfOrder({ cases, scale }: Ladder, held: Contended, broken: Contended): boolean {
  if (cases.indexOf(held) > cases.indexOf(broken)) return true;
  // Two spellings of one load have the same intensity, so neither is the lighter one.
  return scale.intensities.get(held.contention) === scale.intensities.get(broken.contention);
}

function describeBounds(ladder: Ladder, held: Contended | undefined, broken: Contended): string {
  if (held !== undefined) return `held up to ${held.contention}, and failed under ${broken.contention}`;
  const rank = ladder.hasAllLoads && broken.contention !== 'none' ? ', the lightest load tested' : '';
  return `failed even ${loadPhrase(broken.contention)}${rank}`;
}

function listOutcomes({ held, broken }: Outcomes): string {
  const list = `Held: ${namesOf(held)}. Did not hold: ${namesOf(broken)}`;
  const other = broken.find((each) => !blamesTimeout(each));
  if (other === undefined) return `${list}.`;
  const label = broken.length > 1 ? `${namesOf([other])}: ` : '';
  return `${list} (${label}${whyNotHeld(other)}).`;
}

/** Whether false elections broke a case, and nothing else did. The exit of a member counts as an interruption too. */
function blamesTimeout({ of, failures }: Contended): boolean {
  return failures.length === 0 && hasFinding(of, 'unstable') && !hasFinding(of, 'memberExited');
}

function whyNotHeld(judged: Contended): string | null {
  const [failure] = judged.failures;
  if (failure !== undefined) return `that case ${failure.what}`;
  if (hasFinding(judged.of, 'unstable')) return describeLosses([judged]);
  const failedWrites = failedWritesOf(judged.runs) ?? 0;
  if (failedWrites > 0) return `${counted(failedWrites, 'failed write')}${inObservedTime([judged.of])}`;
  return null;
}

function namesOf(cases: readonly Contended[]): string {
  const names = contentionsOf(cases).map((load) => (load === 'none' ? 'the control' : load));
  return listed(names) || 'no case';
}
