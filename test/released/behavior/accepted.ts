/** The only list of intended differences from the behavior of a release. */
import type { Release } from '../releases.js';

export interface AcceptedDifference {
  /** The releases whose programs notice the difference. */
  readonly releases: readonly Release[];
  /** Matches the lines that the check prints for the difference, and no others. */
  readonly difference: RegExp;
  /** A part of the item of `docs/upgrading.md` that announces it. */
  readonly notice: string;
}

export const accepted: readonly AcceptedDifference[] = [
  {
    releases: ['0.3.0'],
    difference: /^heal\(result of .+\): \[.*\] is now \["n2"\]$/u,
    notice: "Passing a fault's result to `heal` ends only that fault.",
  },
  {
    releases: ['0.3.0'],
    difference: /^(?:partition|setLink)\((?:add|update)\): \[.*\] is now \[(?:"n4",)?"n5"\]$/u,
    notice: '`setLink` and `partition` keep earlier faults with',
  },
  {
    releases: ['0.4.0'],
    difference: /^campaign when the voter has just resumed: "leaseLive" is now "no lease"$/u,
    notice: 'A staged `campaign()` no longer loses with `leaseLive`',
  },
  {
    releases: ['0.4.0'],
    difference: /^crash during a write in onCluster: "stored" is now "lost"$/u,
    notice: "In a benchmark's `onCluster`, `crash` loses a pending write",
  },
  {
    releases: ['0.3.0', '0.4.0', '0.5.0', '0.6.0'],
    difference: /^node\.propose when hung: "timedOut" is now "outcomeUnknown"$/u,
    notice: 'Expect `outcomeUnknown` instead of `timedOut` from `cluster.node(id).propose()`',
  },
];
