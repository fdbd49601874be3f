/** Random mixes of pauses and a network, for the tests of the timeout that `stress` names for them. */
import type { Delay } from '../../../src/base/options/delay.js';
import { stress } from '../../../src/lab/experiments/stress.js';
import { createRandom, drawBetween, type RandomState } from '../../../src/raft/random.js';

export type StressOptions = Exclude<NonNullable<Parameters<typeof stress>[0]>, readonly unknown[]>;

/** Returns pauses of 100 to 800 ms, a delay of 1 to 80 ms with or without jitter, and a loss of up to 2 %. */
export function mixOf(seed: number): StressOptions {
  const random = createRandom(seed);
  const pauseMs = Math.round(drawBetween(random, 100, 700));
  const period = `${pick(random, ['', '~'])}${Math.round(drawBetween(random, 2000, 2000))}`;
  const delayMs = Math.round(drawBetween(random, 1, 79));
  const delays: Delay[] = [
    { type: 'fixed', ms: delayMs },
    { type: 'uniform', minMs: delayMs / 4, maxMs: 1.5 * delayMs },
    { type: 'lognormal', medianMs: delayMs / 2, sigma: 0.5 },
    { type: 'longTailed', minMs: delayMs / 2, maxMs: 3 * delayMs },
  ];
  return {
    contentions: [`${pick(random, ['hog', 'hog', 'stop', 'disk'])}:${pauseMs}/${period}@current-leader`],
    linkDelay: pick(random, delays),
    linkLoss: drawBetween(random, 0, 0.02),
    cluster: { nodes: pick(random, [3, 5]), seed },
  };
}

/** Returns the timeout that a simulated minute at the default timeout names. */
export async function namedTimeoutMs(options: StressOptions): Promise<number> {
  const { verdict } = await stress({ engine: 'simulation', durationMs: 60_000, ...options });
  const timeoutMs = verdict?.timeouts[0]?.toUse?.timeoutMs;
  if (timeoutMs === undefined) throw new Error(`No timeout is named for ${JSON.stringify(options)}`);
  return timeoutMs;
}

/** Returns the options with this timeout, and with a seed that {@link namedTimeoutMs} did not see. */
export function retimed(options: StressOptions, electionTimeoutMs: number): StressOptions {
  const seed = (options.cluster?.seed ?? 0) + 1000;
  return { ...options, cluster: { ...options.cluster, electionTimeoutMs, seed } };
}

function pick<Item>(random: RandomState, items: readonly Item[]): Item {
  return items[Math.floor(drawBetween(random, 0, items.length))] as Item;
}
