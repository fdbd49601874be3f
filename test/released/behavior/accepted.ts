/** The only list of intended differences from the behavior of a release. */
import { fifthRelease, seventhRelease, sixthRelease } from '../builds.js';

export interface AcceptedDifference {
  /** The releases whose programs notice the difference. */
  readonly releases: readonly string[];
  /** Matches the lines that the check prints for the difference, and no others. */
  readonly difference: RegExp;
  /** A part of the line of `CHANGELOG.md` that announces it. */
  readonly changelog: string;
}

export const accepted: readonly AcceptedDifference[] = [
  {
    releases: [fifthRelease],
    difference: /^heal\(result of .+\): \[.*\] is now \["n2"\]$/u,
    changelog: "Check scripts that pass a fault's result to `heal`.",
  },
  {
    releases: [fifthRelease],
    difference: /^(?:partition|setLink)\((?:add|update)\): \[.*\] is now \[(?:"n4",)?"n5"\]$/u,
    changelog: '`setLink` and `partition` keep earlier faults with',
  },
  {
    releases: [sixthRelease],
    difference: /^campaign when the voter has just resumed: "leaseLive" is now "no lease"$/u,
    changelog: 'A staged `campaign()` no longer loses with `leaseLive`',
  },
  {
    releases: [sixthRelease],
    difference: /^crash during a write in onCluster: "stored" is now "lost"$/u,
    changelog: "In a benchmark's `onCluster`, `crash` loses a pending write again",
  },
  {
    releases: [fifthRelease, sixthRelease, seventhRelease],
    difference: /^node\.propose when hung: "timedOut" is now "outcomeUnknown"$/u,
    changelog: 'Check scripts that expect `timedOut` from `cluster.node(id).propose()`.',
  },
];
