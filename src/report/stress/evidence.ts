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
  const terminal: string[] = [];
  const page: string[] = [];
  for (const obstacle of new Set(cases.map(whyNoBound))) {
    const group = cases.filter((each) => whyNoBound(each) === obstacle);
    const minutes = Math.min(...group.map((each) => each.minutes));
    const time = `${formatDuration(minutes)}${scopeOf(group, all, claimed.length > 0)}`;
    const event = eventOf(group);
    if (obstacle !== null) {
      const sentence = `A test of ${time} rules out no rate of ${event}s, because ${obstacle}.`;
      terminal.push(sentence);
      page.push(sentence);
      continue;
    }
    // By the rule of three, an event that did not occur in a time T has a rate below 3/T, with 95 % confidence.
    const bound = `${formatRate((3 * unit.minutes) / minutes)} per ${unit.name}`;
    const sentence = `With no ${event} in ${time}, the rate is below ${bound} with 95 % confidence.`;
    const isShort = group.some(({ of }) => isTooShortForBound(of));
    terminal.push(isShort ? describeShortRun(minutes, event) : sentence);
    page.push(sentence);
  }
  return { terminal, page };
}

/** Returns the words that follow a duration, and say to which of all cases it applies. */
function scopeOf(group: readonly Contended[], all: readonly Contended[], isClaimed: boolean): string {
  const [load = '', ...otherLoads] = contentionsOf(group);
  const isNamed = isClaimed && otherLoads.length === 0 && load !== 'none';
  if (!isNamed) return group.length > 1 ? ' per case' : '';
  const isOnlyLoad = contentionsOf(withoutControls(all)).length === 1;
  const [timeoutMs, ...otherTimeouts] = timeoutsOf(group);
  // Among several timeouts under one load, the timeout tells the cases apart.
  if (isOnlyLoad && otherTimeouts.length === 0 && timeoutsOf(all).length > 1) return ` at ${timeoutMs} ms`;
  if (load.length <= 40) return ` under ${load}`;
  return isOnlyLoad ? ' under this load' : ' under the heaviest load that held';
}

function timeoutsOf(cases: readonly Contended[]): number[] {
  return [...new Set(cases.map(({ of }) => of.cell.cluster.electionTimeoutMs))];
}

/** Says why a case without a false election bounds no rate from above, or returns null. */
function whyNoBound(judged: Contended): string | null {
  const { limitation } = judged;
  if (limitation !== null && (limitation !== 'followersOnly' || hasMissedLeader(judged)))
    return describeLimitation(limitation, 'the load');
  return isExact([judged]) ? null : 'polling can miss them';
}
