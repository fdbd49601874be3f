/** The criterion by which `bench/designs.ts` compares a design with its library. */
import test from 'ava';
import { agrees, isDecided } from '../../bench/support/design-agreement.js';

/** Returns latencies within 30 % of `p50`. Beyond the share `elected`, the slowest trials have no election. */
const trials = (p50: number, elected = 1, count = 100) =>
  Array.from({ length: count }, (_, at) =>
    at < elected * count ? p50 * (0.7 + (0.6 * at) / count) : Infinity,
  );

for (const [title, libraryMs, designMs, expected] of [
  ['is 9 % slower', trials(1000), trials(1090), true],
  ['is 12 % slower', trials(1000), trials(1120), false],
  ['is 9 % faster', trials(1000), trials(915), true],
  ['is 12 % faster', trials(1000), trials(880), false],
  ['also keeps its leader', trials(1000, 0), trials(1000, 0), true],
  ['alone keeps its leader', trials(1000), trials(1000, 0), false],
  ['alone loses four leaders in ten', trials(1000, 0), trials(1000, 0.4), false],
  ['alone keeps three leaders in ten', trials(1000), trials(1000, 0.7), false],
] as const)
  test(`a design that ${title} ${expected ? 'agrees with' : 'differs from'} its library`, (t) => {
    t.is(agrees({ libraryMs, designMs, case: {} }), expected);
  });

test('a difference near the bound needs more trials', (t) => {
  const decisions = [100, 3000].map((count) =>
    isDecided({ libraryMs: trials(1000, 1, count), designMs: trials(1070), case: {} }),
  );
  t.deepEqual(decisions, [false, true]);
});
