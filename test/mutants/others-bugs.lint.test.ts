/** test/raft/others-bugs.md names tests and mutants: they have to exist. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { mutants } from './all.js';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const rows = [
  ...read('test/raft/others-bugs.md').matchAll(/^\| \[(.+?)\]\(https:.+\| `(.+?)`: (.+?) +\|$/gmu),
];

test('the page of others’ bugs has a row for each of their tests, and no other', (t) => {
  const tests = [...read('test/raft/others-bugs.test.ts').matchAll(/^test\('(.+?)'/gmu)];
  t.true(rows.length >= 20);
  t.deepEqual(
    rows.map(([, title]) => title),
    tests.map(([, title]) => title),
  );
});

test('every mutant that the page of others’ bugs names is in the list', (t) => {
  for (const [, title, file, name] of rows)
    t.truthy(
      mutants[`raft/${file}`]?.some(([each]) => each === name),
      title,
    );
});
