/** What the list of accepted breaks lets pass. */
import test from 'ava';
import { breakProblems, changelogProblems } from './break-problems.js';

const accepted = [{ changelog: '`a`', declarations: [/^a is gone$/u] }];

for (const [name, check, found, expected] of [
  ['an accepted break passes', 'declarations', ['a is gone'], []],
  ['any other break fails', 'declarations', ['a is gone', 'b is gone'], ['b is gone']],
  ['a break that is accepted for the other check fails', 'behavior', ['a is gone'], ['a is gone']],
  ['an unused pattern fails', 'declarations', [], ['/^a is gone$/u in accepted-breaks.ts matches no break']],
] as const)
  test(name, (t) => {
    t.deepEqual(breakProblems(check, found, accepted), [...expected]);
  });

const changelog = `## 3.0.0
### Breaking changes
- \`a\` is gone.
- \`b\` is gone.
### Fixed
- \`c\` works.
## 2.0.0
### Breaking changes
- \`d\` is gone.`;

for (const [name, part, expected] of [
  ['one breaking change passes', '`a`', []],
  ['two breaking changes fails', 'is gone', ['2 lines under "Breaking changes" contain is gone']],
  ['a fix fails', '`c`', ['0 lines under "Breaking changes" contain `c`']],
  ['a released break fails', '`d`', ['0 lines under "Breaking changes" contain `d`']],
] as const)
  test(`an entry that names ${name}`, (t) => {
    t.deepEqual(changelogProblems(changelog, '2.0.0', [{ changelog: part, behavior: [/a/u] }]), [
      ...expected,
    ]);
  });

test('an entry without a pattern fails', (t) => {
  t.deepEqual(changelogProblems(changelog, '2.0.0', [{ changelog: '`a`' }]), [
    'The entry `a` has no pattern',
  ]);
});
