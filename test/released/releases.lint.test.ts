import { readFileSync } from 'node:fs';
import test from 'ava';
import { commits } from './releases.js';

test('the compatibility tests cover each commit in the changelog, under its version', (t) => {
  const text = readFileSync(new URL('../../../CHANGELOG.md', import.meta.url), 'utf8');
  const rows = [...text.matchAll(/^\| ([\d.]+)(?:, (\w+) release)? +\| ([\da-f]{7,}) /gmu)];
  t.deepEqual(
    rows.map(([, version, which, commit]) => [which ? `${version}-${which}` : version, commit]).toReversed(),
    Object.entries(commits),
  );
});
