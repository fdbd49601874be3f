/** The types and the entry point of `piscina.cjs`, which `tools/bundle.ts` builds. */
export { Piscina } from 'piscina';
