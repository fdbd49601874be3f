/**
 * Compares the closed form with real threads, measured both by the lab and by a user's script, over links of any delay.
 */
import test from 'ava';
import { measureByEachMethod, sharesOf } from '../../../../bench/support/latency-methods.js';

for (const delayMs of [0.1, 2, 20, 50]) {
  test.serial(
    `${delayMs} ms one way: bench, an outside script and the simulation agree with the closed form`,
    async (t) => {
      const ways = await measureByEachMethod(3, delayMs, 7);
      const { simulation, bench, script } = sharesOf(ways, delayMs);
      t.log(JSON.stringify(ways));
      t.true(Math.abs(simulation - 1) < 0.01);
      // A busy machine delays messages or the timer. A lost round costs two more round trips and a backoff.
      for (const share of [bench, script]) t.true(share > 0.95 && share < 1.35);
    },
  );
}
