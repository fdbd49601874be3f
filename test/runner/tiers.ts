/** The name of a test file decides its tier: `log.real.test.ts` is in `real`, and `log.test.ts` in `quick`. */

/** "Tiers" in test/README.md says what belongs in each. */
export const tiers = ['quick', 'smoke', 'real', 'deep', 'system', 'long', 'lint'] as const;

export type Tier = (typeof tiers)[number];

/** Returns the tier of a compiled test file. */
export function tierOf(file: string): Tier {
  return tiers.find((tier) => file.endsWith(`.${tier}.test.js`)) ?? 'quick';
}
