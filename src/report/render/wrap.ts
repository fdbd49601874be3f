/** Breaks text into lines, for the terminal and for the labels of charts. */

/** The places between the words of a name such as `quota:10@leader+burners:1`. */
const joint = String.raw`(?=[+@])|(?<=\w[:/=-])|(?<=[a-z][.,])(?=\w)`;

/**
 * Wraps text at spaces, keeping each number with its unit, and quoted flags with their values if they fit a line.
 * A name that is longer than a line breaks at its punctuation, preferably before a `+`.
 * Only a single word that is longer than a line is split.
 */
export function wrap(text: string, width: number): string[] {
  const line = new RegExp(
    [' |$', String.raw`(?=\+)`, joint, ''].map((end) => `.{1,${width}}(?:${end})`).join('|'),
    'gu',
  );
  const joined = withUnits(text).replaceAll(/\S*`--[^`]+`\S*/gu, (flags) =>
    flags.length <= width ? flags.replaceAll(' ', '\u00A0') : flags,
  );
  return (joined.match(line) ?? ['']).map((part) => part.trimEnd().replaceAll('\u00A0', ' '));
}

/** Returns the parts that {@link wrap} keeps whole if each fits in a line. */
export function wordsOf(text: string): string[] {
  return withUnits(text).split(new RegExp(` |${joint}`, 'u'));
}

/** Joins each number to its unit with a non-breaking space. */
export function withUnits(text: string): string {
  return text.replaceAll(/(\d) (ms|s|%)(?!\w)/gu, '$1\u00A0$2');
}
