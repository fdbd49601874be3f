/**
 * Parameters of property tests of outside input. Their cases are the same every time, so that no change fails by chance.
 * `PROPERTY_SEED=7 PROPERTY_TIMES=20 npx ava FILE` tries other cases, and twenty times as many.
 */
export function seeded(runs: number): { readonly seed: number; readonly numRuns: number } {
  const { PROPERTY_SEED: seed = '1', PROPERTY_TIMES: times = '1' } = process.env;
  return { seed: Number(seed), numRuns: runs * Number(times) };
}
