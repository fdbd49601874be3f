/** Derives a separate random seed for each node and link from the cluster's seed. */
import { createRandom, drawUint32 } from '../../raft/random.js';

/**
 * Returns a seed that is uniformly distributed over [0, 2^32) and depends only on the three arguments.
 *
 * @param major The position of a node, or of a link's sender.
 * @param minor The node's incarnation, or the position of the link's receiver.
 */
export function deriveSeed(seed: number, major: number, minor: number): number {
  const first = drawUint32(createRandom(seed)) ^ Math.imul(major + 1, 0x9e37_79b1);
  return drawUint32(
    createRandom((drawUint32(createRandom(first >>> 0)) ^ Math.imul(minor + 1, 0x85eb_ca6b)) >>> 0),
  );
}
