/** The types and the entry point of `simple-statistics.cjs`, which `tools/bundle.ts` builds. */
export { gammaln, mean, sampleStandardDeviation, sampleVariance, sum } from 'simple-statistics';
