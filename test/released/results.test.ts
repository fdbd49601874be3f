/** Results written by a released version open completely. */
import test from 'ava';
import { parseResult } from '../../src/lab/result/read.js';
import { readReleased } from './files.js';

const names = ['bench-simulation.json', 'bench-threads.json', 'bench-writes.json', 'stress.json'];

for (const name of [...names, ...names.map((file) => `159df660/${file}`), '45807b49/stress.json']) {
  test(`${name} is read as it was written`, (t) => {
    const text = readReleased(name);
    t.deepEqual(parseResult(text, name), JSON.parse(text));
  });
}
