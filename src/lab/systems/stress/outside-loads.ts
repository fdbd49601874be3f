/** Decides which loads can be applied to a system, whose threads and disk writes are out of reach. */
import { onEveryLeader, whyUnavailable } from '../../contention/availability.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { actsFromOutside, type Load } from '../../load/load.js';
import { parseLoads } from '../../load/parse.js';

/** A small container, a leader that pauses, and a busy machine. */
const commonContentions = ['quota:100m@all', 'stop:400/2000@current-leader', 'processes:4x'];

/** Returns the common contentions, or the nearest that this machine can apply. */
export async function defaultContentions(): Promise<string[]> {
  const contentions: string[] = [];
  for (const text of commonContentions) contentions.push(await nearestAvailable(text));
  return contentions;
}

/** @throws {ElectorateError} `invalidOption` if a load needs to run inside a node, with the nearest that does not. */
export async function checkOutside(contention: string): Promise<void> {
  const given = parseLoads(contention);
  if (given.every(actsFromOutside)) return;
  const loads = given.map((each) => (actsFromOutside(each) ? each.text : substituteOf(each)));
  const nearest = await nearestAvailable(onEveryLeader(loads.join('+')));
  refuseOption(
    'contention',
    contention,
    `to act from outside with \`system\` (the nearest load that does is ${nearest})`,
  );
}

async function nearestAvailable(contention: string): Promise<string> {
  return (await whyUnavailable(contention))?.nearest ?? contention;
}

function substituteOf({ kind, traits, amount, selector, nice }: Load): string {
  if (kind === 'hog' || kind === 'main') return `stop:${amount}@${selector ?? 'current-leader'}`;
  if (kind === 'burners' || kind === 'starve')
    return `processes:${amount}${nice === 0 ? '' : `@nice${nice}`}`;
  return traits.takes === 'disk' ? 'flushes:4' : 'processes:4x';
}
