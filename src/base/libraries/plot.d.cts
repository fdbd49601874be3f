/** The types and the entry point of `plot.cjs`, which `tools/bundle.ts` builds. */
export * from '@observablehq/plot';
