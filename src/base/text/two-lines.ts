/** Keeps a headline within two lines of 80 columns. */

/** Returns the first wording that fits, or else the last. A line never ends between a number and its unit. */
export function inTwoLines(...wordings: readonly string[]): string {
  return (
    wordings.find((text) => /^.{0,80}(?: (?!(?:ms|s|%)(?!\w)).{1,80})?$/u.test(text)) ?? wordings.at(-1) ?? ''
  );
}
