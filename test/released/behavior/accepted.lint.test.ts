/** Users can read about each accepted difference among the steps for an upgrade from their release. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { commits } from '../releases.js';
import { accepted } from './accepted.js';

const text = readFileSync(new URL('../../../../docs/upgrading.md', import.meta.url), 'utf8');
const items = [...text.matchAll(/^- \*\*([\d.]+):\*\* .*/gmu)];
const oldestFirst = Object.keys(commits);

for (const { releases, notice } of accepted)
  for (const release of releases)
    test(`the steps for an upgrade from ${release} say: ${notice}`, (t) => {
      // An item applies to its own version and to all earlier ones.
      const versions = new Set(oldestFirst.slice(oldestFirst.indexOf(release)));
      t.true(items.some(([item, version = '']) => versions.has(version) && item.includes(notice)));
    });
