/** Says how long the loads behind a verdict of `stress` ran, and which rate of false elections that rules out. */
import { formatDuration, formatRate } from '../../base/text/format.js';
import { describeLimitation } from '../../lab/verdict/words.js';
import { onPage, say, type Block } from '../blocks.js';
import {
  areSystems,
  contentionsOf,
  eventOf,
  falseElectionsOf,
  isExact,
  withoutControls,
  type Contended,
} from './cases.js';

/**
 * Returns nothing if no case held.
 * @param claimed The cases that a threshold or a stable timeout rests on. Without any, all cases that held count.
 */
export function evidenceBlocks(
  all: readonly Contended[],
  claimed: readonly Contended[],
  sweepsTimeout: boolean,
): Block[] {
  const cases =
    claimed.length > 0
      ? claimed
      : withoutControls(all).filter((each) => each.verdict === 'held' && whyNoBound(each) === null);
  if (cases.length === 0) return [];
  const obstacles = [...new Set(cases.map(whyNoBound))];
  const sentences = obstacles.map((obstacle) => {
    const own = cases.filter((each) => whyNoBound(each) === obstacle);
    const minutes = Math.min(...own.map((each) => each.minutes));
    const [load, ...others] = contentionsOf(own);
    const isNamed = claimed.length > 0 && others.length === 0 && load !== 'none';
    const where = `Where ${isNamed ? load : 'a case'}`;
    return obstacle === null
      ? `${where} had no ${eventOf(own)} in ${formatDuration(minutes)}, ${describeBound(minutes)}.`
      : `${where} held for ${formatDuration(minutes)}, that rules out no rate of ${eventOf(own)}s, because ${obstacle}.`;
  });
  const isQuiet = falseElectionsOf(all) === 0;
  const evidence = say(sentences.join(' '));
  // A terminal gets each part where the headline would otherwise promise too much.
  if (claimed.length === 0) return isQuiet ? [evidence] : onPage(evidence);
  if (!sweepsTimeout || areSystems(all)) return [evidence];
  const advise = '`advise` allows for rarer stalls, so it may recommend a longer timeout.';
  return isQuiet ? [say([...sentences, advise].join(' '))] : [evidence, ...onPage(say(advise))];
}

/** Says why a case without a false election bounds no rate from above, or returns null. */
function whyNoBound(each: Contended): string | null {
  const { limitation } = each;
  if (limitation !== null && limitation !== 'followersOnly')
    return describeLimitation(limitation, 'the load');
  return isExact([each]) ? null : 'polling can miss them';
}

/** By the rule of three, an event that did not occur in a time T has a rate below 3/T, with 95 % confidence. */
function describeBound(minutes: number): string {
  const bound =
    minutes > 3 ? `${formatRate(180 / minutes)} per hour` : `${formatRate(3 / minutes)} per minute`;
  const longer = minutes >= 180 ? '' : '; `--duration 1h --runs 3` can show 1 per hour';
  return `its rate is below ${bound} with 95 % confidence${longer}`;
}
