/** Users can read about each accepted difference in the notes of a later version than theirs. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { accepted } from './accepted.js';

const text = readFileSync(new URL('../../../../CHANGELOG.md', import.meta.url), 'utf8');

for (const { releases, changelog } of accepted)
  for (const release of releases)
    test(`the changelog says after release ${release}: ${changelog}`, (t) => {
      const end = text.indexOf(`\n## ${release}\n`);
      t.not(end, -1, 'The release needs a section.');
      t.true(text.slice(0, end).includes(changelog));
    });
