/** Users can read about each accepted difference in the notes of a later version than theirs. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { accepted } from './accepted.js';

const text = readFileSync(new URL('../../../../CHANGELOG.md', import.meta.url), 'utf8');

for (const { releases, changelog } of accepted)
  for (const commit of releases)
    test(`the changelog says after release ${commit}: ${changelog}`, (t) => {
      const version = new RegExp(`^\\| ([\\d.]+).*\\| ${commit} `, 'mu').exec(text)?.[1];
      const end = text.indexOf(`\n## ${version}\n`);
      t.not(end, -1, 'The release needs a row in the table of versions, and a section.');
      t.true(text.slice(0, end).includes(changelog));
    });
