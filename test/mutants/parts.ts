/** Divides the mutants into the shares of `--part K/N`. */

/** The share with the number `index` among `count` shares, counted from 1. */
export interface Part {
  readonly index: number;
  readonly count: number;
}

/** Parses the value of `--part`, and throws if it names no share. */
export function parsePart(text: string): Part {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/u.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count)
    throw new Error(`Expected \`--part\` to be K/N with whole numbers and 1 <= K <= N, got "${text}"`);
  return { index, count };
}

/** Returns every Nth item. Neighboring mutants cost about the same, so all shares do too. */
export function shareOf<Item>(items: readonly Item[], { index, count }: Part): Item[] {
  return items.filter((_, at) => at % count === index - 1);
}
