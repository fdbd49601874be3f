/** Words the threshold of a ladder: the heaviest load that held, and the lightest that did not. */
import { counted, listed } from '../base/text/format.js';
import { inTwoLines } from '../base/text/two-lines.js';
import { failedWritesOf } from '../lab/analysis/system-figures.js';
import { caseFindings } from '../lab/verdict/findings.js';
import {
  contentionsOf,
  describeCount,
  eventOf,
  isExact,
  isTested,
  withoutControls,
  type Contended,
} from './stress-cases.js';
import { describeService, serviceOf } from './stress-clients.js';
import type { Ladder } from './stress-ladder.js';
import { loadCaveat } from './stress-loads.js';

/** What a ladder shows. */
interface Threshold {
  /** From the most detailed to the shortest. */
  readonly wordings: readonly string[];
  /** The loaded cases that held. */
  readonly held: readonly Contended[];
  /** What the headline leaves out. */
  readonly notes: readonly string[];
}

/** Returns null if no load of the ladder was tested. */
export function thresholdOf({ cases }: Ladder): Threshold | null {
  const tested = withoutControls(cases).filter(isTested);
  if (tested.length === 0) return null;
  const held = tested.filter((each) => whyNotHeld(each) === null);
  // A control that did not hold is the lightest load of all.
  const broken = cases.filter((each) => isTested(each) && whyNotHeld(each) !== null);
  const untested = cases.filter((each) => !isTested(each));
  const [heaviest, lightest] = [held.at(-1), broken[0]];
  const notes = untested.length === 0 ? [] : [`Not fully tested: ${namesOf(untested)}.`];
  const caveat =
    held.length === 0
      ? ''
      : loadCaveat(held) || (isExact(held) ? '' : ', but polling can miss interruptions');
  const list = `Held: ${namesOf(held)}. Did not hold: ${namesOf(broken)}.`;
  const word = (full: readonly string[], brief: string): Threshold => {
    const isTooLong = inTwoLines(...full, brief) === brief;
    return { wordings: [...full, brief], held, notes: isTooLong ? [list, ...notes] : notes };
  };
  const { adaptiveTimeout, electionTimeoutMs } = (tested[0] as Contended).of.cell.cluster;
  const subject = `The ${adaptiveTimeout ? 'adaptive' : `${electionTimeoutMs} ms`} timeout`;
  const brief = `${subject} held under ${held.length} of ${counted(tested.length, 'tested load')}${caveat}.`;
  if (lightest === undefined) {
    const claim = `No ${eventOf(cases)}s up to ${heaviest?.contention}, the heaviest load tested${caveat}`;
    const service = serviceOf(held);
    return word(
      [...(service === null ? [] : [`${claim} (${describeService(service)}).`]), `${claim}.`],
      brief,
    );
  }
  if (heaviest !== undefined && cases.indexOf(heaviest) > cases.indexOf(lightest)) {
    const claim = 'No threshold: the outcomes are not in the order of the loads.';
    return word([`${claim} ${list}`], claim);
  }
  const claim =
    heaviest !== undefined
      ? `held up to ${heaviest.contention}, and failed under ${lightest.contention}`
      : `failed even ${lightest.contention === 'none' ? 'without contention' : `under ${lightest.contention}, the lightest load tested`}`;
  return word(
    [` (${whyNotHeld(lightest)})`, ''].map((why) => `${subject} ${claim}${why}${caveat}.`),
    brief,
  );
}

function whyNotHeld(each: Contended): string | null {
  const failedWrites = failedWritesOf(each.runs) ?? 0;
  const finding = caseFindings(each.of).find(({ stress }) => stress === 'broke');
  if (finding !== undefined)
    return finding.type === 'unstable' ? describeCount([each]) : `that case ${finding.what}`;
  return failedWrites > 0 ? counted(failedWrites, 'failed write') : null;
}

function namesOf(cases: readonly Contended[]): string {
  return listed(contentionsOf(cases).map((load) => (load === 'none' ? 'the control' : load))) || 'no case';
}
