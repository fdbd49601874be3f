/** How many random cases a test tries. `npm test` tries a few, and `.ci/run` sets `ALL_SEEDS=true`. */

const { ALL_SEEDS, PROPERTY_SEED = '1', PROPERTY_TIMES = '1' } = process.env;

/** The memory limit of a process that runs such a test. The runner's timeout limits its time. */
const maxMegabytes = 1_500;

/** Returns `all` with `ALL_SEEDS=true`, and otherwise `few`. */
export function seedCount(all: number, few: number = Math.ceil(all / 20)): number {
  return ALL_SEEDS === 'true' ? all : few;
}

/**
 * Parameters for fast-check. The seed is fixed, so that runs are reproducible. `PROPERTY_SEED=7 PROPERTY_TIMES=20 npx ava
 * FILE` tries other cases, and twenty times as many.
 */
export function seeded(all: number, few?: number): { readonly seed: number; readonly numRuns: number } {
  return { seed: Number(PROPERTY_SEED), numRuns: seedCount(all, few) * Number(PROPERTY_TIMES) };
}

process.once('exit', () => {
  const megabytes = process.resourceUsage().maxRSS / 1_000;
  if (megabytes <= maxMegabytes) return;
  console.error(`Random input has taken ${megabytes} MB of memory`);
  process.exitCode = 1;
});
