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

/** Returns null if no load of the ladder was tested. */
export function thresholdOf({ cases, scale, hasAllLoads }: Ladder): Threshold | null {
  const tested = withoutControls(cases).filter(isTested);
  if (tested.length === 0) return null;
  const held = tested.filter((each) => whyNotHeld(each) === null);
  // A control that did not hold is the lightest load of all.
  const broken = cases.filter((each) => isTested(each) && whyNotHeld(each) !== null);
  const untested = cases.filter((each) => !isTested(each));
  const heaviest = held.at(-1);
  const lightest = broken[0];
  const notes = untested.length === 0 ? [] : [`Not fully tested: ${namesOf(untested)}.`];
  const caveat =
    held.length === 0
      ? ''
      : loadCaveat(held) || (isExact(held) ? '' : ', but polling can miss interruptions');
  const other = broken.find((each) => !blamesTimeout(each));
  const cause =
    other === undefined ? '' : ` (${broken.length > 1 ? `${namesOf([other])}: ` : ''}${whyNotHeld(other)})`;
  const list = `Held: ${namesOf(held)}. Did not hold: ${namesOf(broken)}${cause}.`;
  const word = (full: readonly string[], brief: string): Threshold => {
    const isTooLong = inTwoLines(...full, brief) === brief;
    return {
      wordings: [...full, brief],
      held,
      claimed: held.slice(-1),
      notes: isTooLong ? [list, ...notes] : notes,
    };
  };
  const { of, system } = tested[0] as Contended;
  const { adaptiveTimeout, electionTimeoutMs } = of.cell.cluster;
  const subjectOf = (failed: readonly Contended[]): string =>
    failed.every(blamesTimeout)
      ? `The ${adaptiveTimeout ? 'adaptive' : `${electionTimeoutMs} ms`} timeout`
      : (system ?? 'The cluster');
  const brief = `${subjectOf(broken)} held under ${held.length} of ${counted(tested.length, 'tested load')}${caveat}.`;
  const rank = (end: string): string => (hasAllLoads ? `, the ${end} load tested` : '');
  if (lightest === undefined) {
    const claim = `No ${eventOf(cases)}s up to ${heaviest?.contention}${rank('heaviest')}${caveat}`;
    return word([`${claim}${serviceRemark(held.slice(-1))}.`, `${claim}.`], brief);
  }
  // Two spellings of one load have the same intensity, so neither is the lighter one.
  const intensityOf = ({ contention }: Contended): number | undefined => scale.intensities.get(contention);
  if (
    heaviest !== undefined &&
    (cases.indexOf(heaviest) > cases.indexOf(lightest) || intensityOf(heaviest) === intensityOf(lightest))
  ) {
    const claim = 'No threshold: the outcomes are not in the order of the loads.';
    return word([`${claim} ${list}`], claim);
  }
  const claim =
    heaviest !== undefined
      ? `held up to ${heaviest.contention}, and failed under ${lightest.contention}`
      : `failed even ${loadPhrase(lightest.contention)}${lightest.contention === 'none' ? '' : rank('lightest')}`;
  const why = ` (${whyNotHeld(lightest)})`;
  const reasons = blamesTimeout(lightest) ? [why, ''] : [why];
  return word(
    reasons.map((reason) => `${subjectOf([lightest])} ${claim}${reason}${caveat}.`),
    brief,
  );
}

/** Whether false elections broke a case, and nothing else did. The exit of a member counts as an interruption too. */
function blamesTimeout({ of, failures }: Contended): boolean {
  return failures.length === 0 && hasFinding(of, 'unstable') && !hasFinding(of, 'memberExited');
}

function whyNotHeld(each: Contended): string | null {
  const [failure] = each.failures;
  if (failure !== undefined) return `that case ${failure.what}`;
  if (hasFinding(each.of, 'unstable')) return describeLosses([each]);
  const failedWrites = failedWritesOf(each.runs) ?? 0;
  return failedWrites > 0 ? `${counted(failedWrites, 'failed write')}${inObservedTime([each.of])}` : null;
}

function namesOf(cases: readonly Contended[]): string {
  return listed(contentionsOf(cases).map((load) => (load === 'none' ? 'the control' : load))) || 'no case';
}
