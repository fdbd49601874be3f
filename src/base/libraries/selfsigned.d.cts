/** The types and the entry point of `selfsigned.cjs`, which `tools/bundle.ts` builds. */
export { generate } from 'selfsigned';
