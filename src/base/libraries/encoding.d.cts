/** The types and the entry point of `encoding.cjs`, which `tools/bundle.ts` builds. */
export { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
