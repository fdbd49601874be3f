/**
 * The only list of intended breaks since the latest release. The checks that compare with it fail on a break
 * that no pattern matches, and on a pattern that matches no break. A release empties the list.
 */

export type Check = 'declarations' | 'behavior' | 'typescript';

export interface AcceptedBreak {
  /** A part of exactly one line under "Breaking changes" in `CHANGELOG.md`. */
  readonly changelog: string;
  /** These match the lines that `declarations.lint.test.ts` prints for the break. */
  readonly declarations?: readonly RegExp[];
  /** These match the lines that `behavior/behavior.system.test.ts` prints for the break. */
  readonly behavior?: readonly RegExp[];
  /** These match the state machines that no longer load in `typescript.long.test.ts`. */
  readonly typescript?: readonly RegExp[];
}

// The check of declarations names a type by the first path that reaches it, so a pattern matches only a path's end.
export const acceptedBreaks: readonly AcceptedBreak[] = [
  {
    changelog: '`leaseRemainingMs`',
    declarations: [/\(voteRefused\)\.leaseRemainingMs is gone$/u],
    behavior: [/\.voteRefused\.leaseRemainingMs is gone$/u],
  },
  {
    changelog: '`loadSchedule`',
    declarations: [/(?:CellResult|cells\[\])\.(?:loadSchedule|lastPause|faultMethod|retryMethod) is gone$/u],
  },
  {
    changelog: '`Promise<Fault>`',
    declarations: [/ has changed from Fault & void to Fault$/u],
  },
  {
    changelog: 'instead of overloads',
    declarations: [
      /\.(?:isolate>\[1\]\.direction|stallDisk>\[1\]\.forMs) is gone$/u,
      /\.isolate\(options\) can now be "(?:in|out|both)"$/u,
      /\.stallDisk\(options\) can now be number$/u,
      /\.heal\((?:fault|id)\) can now be (?:undefined|string|Fault)$/u,
    ],
  },
  {
    changelog: '`onElection`',
    declarations: [/\.onElection\(soFar\) is now required$/u],
  },
  {
    changelog: "for its project's `target`",
    typescript: [/ es5(?:-helpers)?\/decorated-native-base$/u],
  },
  {
    changelog: '`hasOlderHosts`',
    declarations: [/\.(?:hasOlderHosts|hostsWithoutBackdating) is gone$/u],
  },
  {
    changelog: 'send no exit notice',
    behavior: [/^api\.event\.exitNoticed is gone$/u],
  },
  {
    changelog: 'changes only the fields that it names',
    behavior: [
      /^(?:isolate|partition|cut|setLink)\b.*, then setLink\(all\): /u,
      /^(?:isolate|cut), then partition\(other\): /u,
    ],
  },
  {
    changelog: '`dropped.line`',
    declarations: [/\.dropped\.line is gone$/u],
    behavior: [/\.dropped\.line is gone$/u],
  },
  {
    changelog: '`ReplicaOptions`',
    declarations: [/(?:ReplicaOptions|Replica\.start\(\w+\))\.engine is gone$/u],
  },
  {
    changelog: 'refuses an argument that it cannot use',
    behavior: [/(?:heal\(unknown\)|isolate\(unknown direction\)|propose\(unknown option\))/u],
  },
  {
    changelog: 'separated from its quorum',
    behavior: [/^waitForLeader when no quorum: "resolves" is now "timedOut"$/u],
  },
];
