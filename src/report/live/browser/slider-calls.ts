/** Converts between the values of the sliders and the calls that set them. The page and its server share this. */
import type { Call } from './actions.js';

export type SliderName = 'delay' | 'loss' | 'disk' | 'busy' | 'burn';
export type SliderValues = Readonly<Record<SliderName, number>>;

/** The call for each slider. One `*` means every node, and two mean every link. */
export const sliderCalls: Readonly<Record<SliderName, (value: number) => Call>> = {
  delay: (ms) => ['setLink', '*', '*', { delay: { type: 'fixed', ms } }],
  loss: (percent) => ['setLink', '*', '*', { loss: percent / 100 }],
  disk: (ms) => ['slowDisk', '*', { type: 'fixed', ms }],
  busy: (forMs) => ['burden', '*', forMs === 0 ? null : { type: 'hog', forMs, everyMs: 100, random: true }],
  burn: (threads) => ['burn', threads],
};

/** Returns the sliders that a call moves, with their new values. */
export function slidersMovedBy([method, ...args]: Call): [SliderName, number][] {
  const [first = '*', second, third] = args;
  const found: [SliderName, unknown][] = [];
  if (method === 'burn') found.push(['burn', first]);
  else if (first !== '*') return [];
  if (method === 'heal') found.push(['delay', 0], ['loss', 0], ['disk', 0], ['busy', 0]);
  if (method === 'slowDisk') found.push(['disk', Object(second).ms]);
  if (method === 'burden') found.push(['busy', second === null ? 0 : Object(second).forMs]);
  if (method === 'setLink' && second === '*') {
    const { delay, loss } = Object(third);
    found.push(['delay', delay?.ms]);
    if (typeof loss === 'number') found.push(['loss', Math.round(100 * loss)]);
  }
  return found.filter((moved): moved is [SliderName, number] => typeof moved[1] === 'number');
}
