/** The types and the entry point of `prom-client.cjs`, which `tools/bundle.ts` builds. */
export { Counter, Gauge, Histogram, Registry } from 'prom-client';
