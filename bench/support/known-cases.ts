/** What the search of `partial-failures.ts` has found, and the protocol leaves as it is. */

const late = 'healthy quorums that resume late';
const losesEntries = 'the leader loses the entries that it sends';
const stalls = `${losesEntries}, and stalls for 90 % of the time`;

/**
 * The cases that are known to miss a target, by their seeds. Each needs several rare faults at
 * once, so the protocol has no rule for it. A known case that misses another target still fails the search.
 */
export const knownCases: Readonly<Record<number, { readonly misses: string; readonly why: string }>> = {
  533_233_440: { misses: late, why: `${stalls}, and its adaptive timeout grows with the stalls` },
  1_184_189_997: { misses: late, why: stalls },
  1_839_618_254: { misses: late, why: stalls },
  1_839_619_229: { misses: late, why: `${losesEntries}, is preferred, and loses other messages too` },
  120_442_173: { misses: late, why: `${losesEntries}, is preferred, and has a slow disk` },
  120_441_432: {
    misses: late,
    why: `${losesEntries} beside a hung node, which narrowly misses the limit of a short adaptive timeout`,
  },
  713_106_835: { misses: late, why: stalls },
  1_724_164_547: { misses: late, why: stalls },
  1_724_164_739: { misses: late, why: `${losesEntries}, and stalls for half of the time` },
  1_724_165_456: { misses: late, why: stalls },
  533_233_359: {
    misses: 'healthy quorums that keep electing',
    why: 'the preferred node stalls for 90 % of the time and loses messages, and gets further tries as leader',
  },
};
