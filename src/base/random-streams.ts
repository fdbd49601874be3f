/**
 * The random streams of one seed. Each has a name, so that two features never share their draws, and a new feature
 * leaves the draws of the others unchanged.
 */
import { createRandom, drawUint32, type RandomState } from '../raft/random.js';

/** Returns the seed of the stream with this name. */
export function seedOf(seed: number, name: string): number {
  let hash = drawUint32(createRandom(seed));
  for (let at = 0; at < name.length; at += 1) hash = Math.imul(hash ^ name.charCodeAt(at), 0x0100_0193);
  return hash >>> 0;
}

/** Returns a generator for the stream with this name. */
export function streamOf(seed: number, name: string): RandomState {
  return createRandom(seedOf(seed, name));
}
