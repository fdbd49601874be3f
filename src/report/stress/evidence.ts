/** Says how long the loads behind a verdict of `stress` ran, and which rate of false elections that rules out. */
import { formatDuration, formatRate } from '../../base/text/format.js';
import { replaysFile } from '../../lab/contention/loads.js';
import { rateUnitOf } from '../../lab/result/observed-time.js';
import { describeLimitation } from '../../lab/verdict/words.js';
import { describeShortRun, isTooShortForBound } from '../false-election-rate.js';
import { contentionsOf, eventOf, isExact, withoutControls, type Contended } from './cases.js';
import { hasMissedLeader } from './loads.js';

/**
 * Returns no sentence if no case held, and none for a file of pauses, which bounds no rate.
 * @param claimed The cases that a threshold or a stable timeout rests on. Without any, all cases that held count.
 */
export function describeEvidence(
  all: readonly Contended[],
  claimed: readonly Contended[],
): { terminal: string[]; page: string[] } {
  const held = withoutControls(all).filter((each) => each.verdict === 'held' && whyNoBound(each) === null);
  const cases = (claimed.length > 0 ? claimed : held).filter(({ of }) => !replaysFile(of.cell));
  const unit = rateUnitOf(all.map(({ of }) => of));
  const sentences = [...new Set(cases.map(whyNoBound))].map((obstacle) => {
    const own = cases.filter((each) => whyNoBound(each) === obstacle);
    const minutes = Math.min(...own.map((each) => each.minutes));
    const [load = '', ...others] = contentionsOf(own);
    const isNamed = claimed.length > 0 && others.length === 0 && load !== 'none';
    const isOnly = contentionsOf(withoutControls(all)).length === 1;
    const name = load.length <= 40 ? load : isOnly ? 'this load' : 'the heaviest load that held';
    const [timeoutMs, ...otherTimeouts] = timeoutsOf(own);
    // Among several timeouts under one load, the timeout tells the cases apart.
    const isOfTimeout = isOnly && otherTimeouts.length === 0 && timeoutsOf(all).length > 1;
    const place = isOfTimeout ? ` at ${timeoutMs} ms` : ` under ${name}`;
    const time = `${formatDuration(minutes)}${isNamed ? place : own.length > 1 ? ' per case' : ''}`;
    // By the rule of three, an event that did not occur in a time T has a rate below 3/T, with 95 % confidence.
    const bound = `${formatRate((3 * unit.minutes) / minutes)} per ${unit.name}`;
    if (obstacle !== null) {
      const text = `A test of ${time} rules out no rate of ${eventOf(own)}s, because ${obstacle}.`;
      return { terminal: text, page: text };
    }
    const page = `With no ${eventOf(own)} in ${time}, the rate is below ${bound} with 95 % confidence.`;
    const isShort = own.some(({ of }) => isTooShortForBound(of));
    return { terminal: isShort ? describeShortRun(minutes, eventOf(own)) : page, page };
  });
  return { terminal: sentences.map(({ terminal }) => terminal), page: sentences.map(({ page }) => page) };
}

function timeoutsOf(cases: readonly Contended[]): number[] {
  return [...new Set(cases.map(({ of }) => of.cell.cluster.electionTimeoutMs))];
}

/** Says why a case without a false election bounds no rate from above, or returns null. */
function whyNoBound(each: Contended): string | null {
  const { limitation } = each;
  if (limitation !== null && (limitation !== 'followersOnly' || hasMissedLeader(each)))
    return describeLimitation(limitation, 'the load');
  return isExact([each]) ? null : 'polling can miss them';
}
