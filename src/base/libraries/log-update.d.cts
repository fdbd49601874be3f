/** The types and the entry point of `log-update.cjs`, which `tools/bundle.ts` builds. */
export { createLogUpdate } from 'log-update';
