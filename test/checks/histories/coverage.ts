/**
 * Prints how many histories reach each rare state: `node dist/test/checks/histories/coverage.js [HISTORIES] [FIRST_SEED]`.
 * Under a coverage tool, it also shows the branches of `src/raft` that they never reach.
 */
import { countRareStates } from './rare-states.js';

const [histories = 10_000, firstSeed = 1] = process.argv.slice(2).map(Number);
const profiles = [
  ['mixed', 0.6, [3, 4, 5, 6, 7]],
  ['replicas', 0.2, [1, 2, 3, 4, 5]],
  ['members', 0.2, [1, 2, 3, 4, 5]],
] as const;
const table: Record<string, Record<string, number>> = {};
for (const [profile, share, nodes] of profiles) {
  for (const [name, count] of countRareStates(firstSeed, Math.ceil(share * histories), { profile, nodes }))
    (table[name] ??= {})[profile] = count;
}
console.table(table);
