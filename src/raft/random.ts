/**
 * The seeded generator in a node's state: sfc32 (Chris Doty-Humphrey, PractRand), four 32-bit words, seeded through
 * splitmix32. Integer arithmetic only, so the same seed gives the same draws on every engine.
 */

/** The state of the random number generator, as plain data that each draw mutates. */
export interface RandomState {
  a: number;
  b: number;
  c: number;
  counter: number;
}

/**
 * Creates a generator.
 * @param seed any number, of whose integer part the low 64 bits are used
 */
export function createRandom(seed: number): RandomState {
  let word = (seed >>> 0) ^ Math.imul(Math.floor(seed / 0x1_0000_0000) >>> 0, 0x85eb_ca6b);
  const next = (): number => {
    word = (word + 0x9e37_79b9) | 0;
    let mixed = word ^ (word >>> 16);
    mixed = Math.imul(mixed, 0x21f0_aaad);
    mixed ^= mixed >>> 15;
    mixed = Math.imul(mixed, 0x735a_2d97);
    return (mixed ^ (mixed >>> 15)) | 0;
  };
  const state = { a: next(), b: next(), c: next(), counter: 1 };
  for (let warmUp = 0; warmUp < 12; warmUp += 1) drawUint32(state);
  return state;
}

/** Returns a uniformly distributed integer in [0, 2^32). */
export function drawUint32(state: RandomState): number {
  const result = (((state.a + state.b) | 0) + state.counter) | 0;
  state.counter = (state.counter + 1) | 0;
  state.a = state.b ^ (state.b >>> 9);
  state.b = (state.c + (state.c << 3)) | 0;
  state.c = (((state.c << 21) | (state.c >>> 11)) + result) | 0;
  return result >>> 0;
}

/**
 * Returns a uniformly distributed number in [from, from + width) with 53 random bits, or exactly `from` if
 * `width` is 0.
 */
export function drawBetween(state: RandomState, from: number, width: number): number {
  const high = drawUint32(state) >>> 5;
  const low = drawUint32(state) >>> 6;
  return from + ((high * 0x400_0000 + low) / 0x20_0000_0000_0000) * width;
}

/** Returns true with this probability. It draws nothing at 0, so an unused fault does not change a seeded run. */
export function happens(probability: number, random: RandomState): boolean {
  return probability > 0 && drawBetween(random, 0, 1) < probability;
}
