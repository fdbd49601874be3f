/** Results written by a released version open completely. */
import test from 'ava';
import { parseResult } from '../../src/lab/result/read.js';
import { readReleased } from './files.js';
import { commits, releasesSince } from './releases.js';

const names = ['bench-simulation.json', 'bench-threads.json', 'bench-writes.json', 'stress.json'];
const folders = ['', ...releasesSince('0.4.0').map((release) => `${commits[release]}/`)];

for (const name of folders.flatMap((folder) => names.map((file) => folder + file))) {
  test(`${name} is read as it was written`, (t) => {
    const text = readReleased(name);
    t.deepEqual(parseResult(text, name), JSON.parse(text));
  });
}
