/** Defines and validates burdens: load that is injected on a node's own thread to delay its real work. */
import type { Delay } from '../../base/options/delay.js';
import { maxBurdenMs, maxFill, maxMegabytesPerSecond } from '../../base/limits.js';
import { checkNames, checkValue, refuseOption } from '../../base/options/option-table.js';

/**
 * Load to inject on a node's own thread with {@link Cluster.burden}. A node can have one burden of each
 * `type` at a time.
 *
 * @example
 * ```js
 * await cluster.burden('n1', { type: 'hog', forMs: 30, everyMs: 100, random: true });
 * await cluster.burden('n2', { type: 'memory', megabytesPerSecond: 200 });
 * await cluster.burden('n3', { type: 'flood', fill: 2 });
 * ```
 */
export type Burden =
  /** Blocks the node's event loop with a busy loop for `forMs` out of every `everyMs`. */
  | {
      readonly type: 'hog';
      /** How long each block lasts, in ms. It must be above 0 and less than `everyMs`. */
      readonly forMs: number;
      /** The time from the start of one block to the start of the next, in ms. At most 60,000. */
      readonly everyMs: number;
      /** Whether blocks start at random times, at the same average rate, instead of periodically. */
      readonly random: boolean;
    }
  /** Allocates objects and retains some of them briefly, which causes garbage collection pauses. */
  | {
      readonly type: 'memory';
      /** The allocation rate, in MB per second. It must be above 0 and at most 1000. */
      readonly megabytesPerSecond: number;
    }
  /**
   * Floods every peer with stale replies, ten times a second. The replies change no state, but the peers must
   * still process them.
   */
  | {
      readonly type: 'flood';
      /**
       * The size of each burst per mailbox lane, as a multiple of the control lane's capacity
       * (`mailbox.control`). It must be above 0 and at most 10.
       */
      readonly fill: number;
    };

/** A {@link Burden} as {@link Cluster.burden} accepts it: a hog without `random` blocks periodically. */
export type BurdenInput =
  | Burden
  | (Omit<Extract<Burden, { type: 'hog' }>, 'random'> & { readonly random?: boolean | undefined });

/** The extra latency of each write on a slow disk, as set by {@link Cluster.slowDisk}. */
export interface WriteDelay {
  /** The distribution from which the extra latency is drawn. */
  readonly delay: Delay;
  /** Whether the delay also applies to writes that only record a new term, without a vote or log entries. */
  readonly termsToo: boolean;
}

/**
 * Validates a burden that a script has passed.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveBurden(burden: BurdenInput): Burden {
  switch (burden?.type) {
    case 'hog': {
      checkNames('burden', burden, ['type', 'forMs', 'everyMs', 'random']);
      const everyMs = checkField('everyMs', burden.everyMs, maxBurdenMs);
      const forMs = checkField('forMs', burden.forMs, maxBurdenMs);
      // Otherwise the event loop would be blocked permanently.
      if (forMs >= everyMs) {
        refuseOption('burden.forMs', forMs, `to be less than \`burden.everyMs\` (${everyMs})`);
      }
      const random = checkValue('burden.random', { type: 'switch' }, burden.random ?? false);
      return { type: 'hog', forMs, everyMs, random };
    }
    case 'memory': {
      checkNames('burden', burden, ['type', 'megabytesPerSecond']);
      const megabytesPerSecond = checkField(
        'megabytesPerSecond',
        burden.megabytesPerSecond,
        maxMegabytesPerSecond,
      );
      return { type: 'memory', megabytesPerSecond };
    }
    case 'flood':
      checkNames('burden', burden, ['type', 'fill']);
      return { type: 'flood', fill: checkField('fill', burden.fill, maxFill) };
    default:
      return refuseOption(
        'burden',
        burden satisfies never,
        "to be null or of type 'hog', 'memory' or 'flood'",
      );
  }
}

function checkField(name: string, value: number, max: number): number {
  return checkValue(`burden.${name}`, { type: 'number', above: 0, max }, value);
}
