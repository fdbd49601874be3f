import { readdirSync, readFileSync } from 'node:fs';
import test from 'ava';

const folder = new URL('../../../src/report/', import.meta.url);

function filesWith(pattern: RegExp): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.ts') && pattern.test(readFileSync(new URL(file, folder), 'utf8')))
    .toSorted();
}

test('the report of a result gets a warning or an error only from a finding', (t) => {
  // The type of `say` admits neither tone.
  t.deepEqual(filesWith(/\btone[:,]|\btone \}/u), [
    'blocks.ts',
    'findings/alerts.ts',
    'findings/judgement.ts',
  ]);
  t.deepEqual(filesWith(/judgement\.js/u), ['compare/compare.ts']);
});
