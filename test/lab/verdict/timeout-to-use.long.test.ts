/** The timeout that a simulation names for pauses over a network holds on threads. */
import test from 'ava';
import { checkResult, stress } from '../../../src/lab.js';
import { seeded } from '../../support/seeded.js';
import { mixOf, namedTimeoutMs, retimed } from './mixes.js';

const { seed: firstSeed, numRuns } = seeded(5, 5);

for (let seed = firstSeed; seed < firstSeed + numRuns; seed += 1)
  test.serial(`the timeout named for the mix of seed ${seed} holds on threads`, async (t) => {
    const mix = mixOf(seed);
    const result = await stress({ ...retimed(mix, await namedTimeoutMs(mix)), durationMs: 15_000 });
    const { passed, message } = checkResult(result);
    t.true(passed, message);
  });
