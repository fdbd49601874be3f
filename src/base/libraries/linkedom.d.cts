/** The types and the entry point of `linkedom.cjs`, which `tools/bundle.ts` builds. */
export { parseHTML } from 'linkedom';
