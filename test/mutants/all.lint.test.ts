/** The list of mutants keeps up with the core: what can no longer be applied breaks nothing and proves nothing. */
import { existsSync, readFileSync } from 'node:fs';
import test from 'ava';
import { mutants } from './all.js';
import { suiteOf } from './suites.js';

for (const [file, list] of Object.entries(mutants)) {
  test(`every mutant of ${file} still finds its text, exactly once, and changes it`, (t) => {
    const source = readFileSync(new URL(`../../../src/${file}`, import.meta.url), 'utf8');
    for (const [name, from, to] of list) {
      t.is(source.split(from).length - 1, 1, name);
      t.not(from, to, name);
    }
    t.is(new Set(list.map(([name]) => name)).size, list.length, 'each has a name of its own');
  });
}

test('every file with mutants has a suite, and its tests exist', (t) => {
  for (const file of Object.keys(mutants)) {
    const { quick, others } = suiteOf(file);
    const suite = [...quick, ...others];
    t.not(suite.length, 0, file);
    for (const name of suite) t.true(existsSync(new URL(`../${name}`, import.meta.url)), name);
  }
});
