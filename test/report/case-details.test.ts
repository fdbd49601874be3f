/** The details of each case of a report, on the page and in Markdown. */
import test from 'ava';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { reportOf } from '../../src/report/report.js';
import { electionOf, resultOf } from './fixture.js';
import { broke, caseOf, pause, sweep, writes } from './stress-cases.js';

const crashes = {
  elections: [electionOf(160), ...(broke.elections ?? [])],
  cell: { fault: 'crash' },
} as const;
const results = {
  'an unstable case': resultOf('stress', [caseOf(pause, broke)]),
  'a case that lost its writes too': resultOf('stress', [caseOf(pause, { ...broke, ...writes(900, 0) })]),
  'a sweep of bench': resultOf('bench', sweep({ [pause]: [crashes, crashes] })),
};

for (const [name, result] of Object.entries(results)) {
  test(`the details of ${name} count and explain its false elections`, (t) => {
    const fold = reportOf(result).blocks.find((block) => block.type === 'fold');
    t.regex(fold?.label ?? '', /1 false election/u);
    const opened = fold?.blocks.flatMap((block) => (block.type === 'table' && block.opens) || []);
    t.true(opened?.some(({ fault }) => fault === null));
  });

  test(`the Markdown of ${name} has no empty section`, (t) => {
    const markdown = renderMarkdown(reportOf(result));
    t.regex(markdown, /^### /mu);
    t.notRegex(markdown, /^### .*\n+(?:###|$(?!\n))/mu);
  });
}
