/** Do `bench`, a script that has nothing of the laboratory, the simulation and the formula agree, over links of any length? */
import { measureFourWays, sharesOf } from './four-ways.js';
import { aim, ask, figure, size } from './harness.js';

ask('Crash → a leader that can commit, medians: five nodes, T = 500, h = 30, memory store');
for (const delayMs of [0.1, 2, 20, 50].slice(0, size(4, 1))) {
  const ways = await measureFourWays(5, delayMs, size(11, 1));
  const told = Object.entries(ways).map(([way, ms]) => `${way} ${figure(ms)}`);
  console.log(`${delayMs} ms one way: ${told.join(', ')} ms`);
  const off = Math.max(...Object.values(sharesOf(ways, delayMs)).map((share) => Math.abs(share - 1)));
  aim('the farthest from the formula, which is one delay less on threads', 100 * off, '≤', 3, '%');
}
