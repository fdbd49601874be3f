/** The compatibility tests agree with the changelog. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { manifest } from '../../src/base/version.js';
import { acceptedBreaks } from './accepted-breaks.js';
import { changelogProblems } from './break-problems.js';
import { releasedFiles } from './files.js';
import { releasedFolders } from './folders.js';
import { release } from './release.js';

const changelog = readFileSync(new URL('../../../CHANGELOG.md', import.meta.url), 'utf8');
const rows = [...changelog.matchAll(/^\| ([\d.]+)[^|]*\| ([\da-f]{7,}) /gmu)];

test('the tests compare with the latest release before this version', (t) => {
  const [, version] = rows.find(([, each]) => each !== manifest.version) ?? [];
  t.is(version, release.version);
});

test('the latest release in the changelog has stored results', (t) => {
  const [, , commit] = rows[0] ?? [];
  t.true(releasedFiles.includes(`${commit}/recording.html`));
});

test('each release in the changelog has stored data folders', (t) => {
  // The folders of the first release lie at the top.
  const commits = rows.slice(0, -1).map(([, , commit]) => commit);
  t.deepEqual(
    commits.filter((commit) => !releasedFolders.includes(`${commit}/cluster`)),
    [],
  );
});

test('each accepted break has its line under "Breaking changes"', (t) => {
  t.deepEqual(changelogProblems(changelog, release.version, acceptedBreaks), []);
});
