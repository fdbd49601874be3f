/** The qualities of a cluster that its users feel. Each figure that can fail a comparison stands for one. */

export type Quality =
  | 'electing'
  | 'committing'
  | 'recovering'
  | 'noLeader'
  | 'noClient'
  | 'failing'
  | 'refusing'
  | 'throughput'
  | 'writing'
  | 'reading'
  | 'availability'
  | 'stability';

/** The direction of a figure. Lower is better for all other qualities, and for the figures that stand for none. */
export function isHigherBetter(quality: Quality | null): boolean {
  return quality === 'throughput';
}
