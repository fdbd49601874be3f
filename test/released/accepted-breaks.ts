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
export const acceptedBreaks: readonly AcceptedBreak[] = [];
