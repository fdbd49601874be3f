/** Tests that each figure of an election reaches every output that its entry names, and no other. */
import test from 'ava';
import { compareCases } from '../../../../src/lab/comparison/compare.js';
import { electionFigures } from '../../../../src/lab/result/figures/election-figures.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import { explanationReport } from '../../../../src/report/explain.js';
import { csvOf } from '../../../../src/report/render/csv.js';
import { reportOf } from '../../../../src/report/report.js';
import { cellOf, electionOf, resultOf } from '../../../report/fixture.js';

for (const {
  field,
  label,
  unit,
  inSummary = false,
  inCsv = false,
  inExplanation = false,
  compared,
} of electionFigures)
  test(`${field} reaches the reader and the outputs that its entry names`, (t) => {
    const election = electionOf(150, { [field]: 777 });
    const measured = cellOf({}, [election, election, election]);
    const text = JSON.stringify(resultOf('bench', [measured]));
    const result = parseResult(text, 'a.json');
    t.is(result.cells[0]?.elections[0]?.[field], 777);
    t.throws(() => parseResult(text.replace(`"${field}":777`, `"${field}":"1"`), 'a.json'), {
      message: new RegExp(field, 'u'),
    });
    t.is(JSON.parse(text).cells[0].summary[field]?.mean === 777, inSummary);
    t.is(JSON.stringify(reportOf(result).blocks).includes(`"= ${label}","777`), inSummary && unit === 'ms');
    t.is([...csvOf(result)].join('').includes(',777'), inCsv);
    t.is(JSON.stringify(explanationReport(measured, election)).includes(`"${label}","777`), inExplanation);
    const figures = compareCases([result], [result], 0).cells.flatMap((each) => each.figures);
    t.is(figures.find(({ a }) => a === 777)?.figure, compared?.figure);
  });

test('a new column of an election goes last in the CSV', (t) => {
  t.regex(
    [...csvOf(resultOf('bench', [cellOf({}, [electionOf(150)])]))].join(''),
    /^case,fault,run,election,falseElection,outcome,leader,winner,electedMs,readyMs,knownMs,outageMs,detectMs,lostRoundsMs,preVoteMs,voteMs,establishMs,commitMs,rounds,splitVotes,termSteps,messages,stalled\b/u,
  );
});

test('the summary and the last column of the CSV have the campaign', (t) => {
  const phases = { detect: 143, lostRounds: 1, preVote: 2, vote: 4, establish: 8, ready: 16 };
  const measured = cellOf({}, [electionOf(150, { phases })]);
  t.is(measured.summary.campaignMs?.p50, 7);
  t.regex([...csvOf(resultOf('bench', [measured]))].join(''), /,stalled,campaignMs\n.*,7\n$/u);
});
