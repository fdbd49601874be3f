/** The types and the entry point of `csv-stringify.cjs`, which `tools/bundle.ts` builds. */
export { stringify } from 'csv-stringify/sync';
