/**
 * The cases of `partial-failures.ts` that are known to miss a target, by their seeds. Each needs several rare faults at
 * once, so the protocol has no rule for it. A known case that misses another target still fails the search.
 */
export const knownCases: Readonly<Record<number, { readonly misses: string; readonly why: string }>> = {};
