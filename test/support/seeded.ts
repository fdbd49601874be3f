/**
 * Parameters for property tests of external input. The seed is fixed, so that runs are reproducible. `PROPERTY_SEED=7
 * PROPERTY_TIMES=20 npx ava FILE` tries other cases, and twenty times as many.
 */
export function seeded(runs: number): { readonly seed: number; readonly numRuns: number } {
  const { PROPERTY_SEED: seed = '1', PROPERTY_TIMES: times = '1' } = process.env;
  watch ??= setInterval(checkMemory, 20).unref();
  return { seed: Number(seed), numRuns: runs * Number(times) };
}

/** The memory limit of a process that runs such a test. The runner's timeout limits its time. */
const mostMegabytes = 1_500;
let watch: NodeJS.Timeout | undefined;

function checkMemory(): void {
  const megabytes = process.resourceUsage().maxRSS / 1_000;
  if (megabytes > mostMegabytes) throw new Error(`Input from outside has taken ${megabytes} MB of memory`);
}
