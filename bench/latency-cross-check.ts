/**
 * Checks that the `bench` command, a plain user script, the simulation and the formula give the same latency
 * at several link delays.
 *
 * The delays are 0.1 to 50 ms, and the timeout is 500 ms. On an idle machine, the four agree within 3 %, apart from one
 * link delay on threads, where a crash also drops the leader's delayed heartbeats.
 */
import { measureByEachMethod, sharesOf } from './support/latency-methods.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

printHeader(
  'Median time from a crash to the first commit, by method: five nodes, T = 500, h = 30, memory store',
);
for (const delayMs of [0.1, 2, 20, 50].slice(0, size(4, 1))) {
  const ways = await measureByEachMethod(5, delayMs, size(11, 1));
  const figures = Object.entries(ways).map(([way, ms]) => `${way} ${figure(ms)}`);
  console.log(`${delayMs} ms one way: ${figures.join(', ')} ms`);
  const off = Math.max(...Object.values(sharesOf(ways, delayMs)).map((share) => Math.abs(share - 1)));
  checkTarget('largest deviation from the formula (minus one link delay on threads)', 100 * off, '≤', 3, '%');
}
