/** Describes the delay of a link or a store. */
import type { Delay } from '../../base/options/delay.js';

/** Returns a phrase such as `1 to 9 ms`. */
export function describeDelay(delay: Delay): string {
  switch (delay.type) {
    case 'fixed':
      return `${delay.ms} ms`;
    case 'uniform':
      return `${delay.minMs} to ${delay.maxMs} ms`;
    case 'lognormal':
      return `a median of ${delay.medianMs} ms (lognormal, sigma ${delay.sigma})`;
    case 'longTailed':
      return `${delay.minMs} to ${delay.maxMs} ms (long-tailed)`;
    case 'sampled':
      return 'times sampled from earlier measurements';
  }
}
