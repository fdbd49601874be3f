/**
 * Explains one election: one sentence, all findings, then each step. `explain` prints this, and the HTML report shows it in a
 * dialog.
 */
import { electionFigures, valueInElection } from '../lab/result/figures/election-figures.js';
import type { Election, Phases } from '../lab/result/format/election.js';
import { explain } from '../lab/analysis/explain.js';
import type { CellResult } from '../lab/result/format/result.js';
import type { Step } from '../lab/analysis/steps.js';
import { inMs } from '../base/text/format.js';
import { say, type Block, type Report } from './blocks.js';
import { modelCaveat } from './setup/model-caveat.js';
import { causeWords, markWords, phaseName } from './words.js';

export function explanationReport(measured: CellResult, election: Election): Report {
  return {
    title: electionTitle(measured, election),
    cells: [],
    blocks: explanationBlocks(election, measured).toSpliced(
      1,
      0,
      ...modelCaveat([measured]).map((text) => say(text)),
    ),
  };
}

/** Returns a title such as `Election 7 of 60`, followed by the name of the benchmark case. */
export function electionTitle({ cell, elections }: CellResult, election: Election): string {
  const place = `Election ${elections.indexOf(election) + 1} of ${elections.length}`;
  return cell.name === '' ? place : `${place}, ${cell.name}`;
}

export function explanationBlocks(
  election: Election,
  measured: Parameters<typeof explain>[1],
): readonly Block[] {
  const { sentence, findings, steps } = explain(election, measured);
  return [
    say(sentence, 'answer'),
    ...(findings.length === 0
      ? []
      : [{ type: 'table', head: ['Findings'], rows: findings.map(({ text }) => [text]) } as const]),
    { type: 'course', election },
    ...(steps.length === 0 ? [] : [stepsTable(steps)]),
    { type: 'facts', facts: factsOf(election) },
  ];
}

function stepsTable(steps: readonly Step[]): Block {
  return {
    type: 'table',
    head: ['ms', 'node', 'event'],
    rows: steps.map(({ atMs, node, text }) => [atMs.toFixed(2), node, text]),
    note: 'Times are relative to the loss of the leader.',
  };
}

/** Lists the measurements of an election. The findings or the steps have its refused votes. */
function factsOf(election: Election): [name: string, value: string][] {
  const { phases, lateMs, marks, blame } = election;
  const facts: readonly (readonly [string, string | number | null])[] = [
    ...(Object.entries(phases ?? {}) as [keyof Phases, number][]).map(
      ([phase, ms]) => [phaseName(phase, election.fault), inMs(ms)] as const,
    ),
    ...electionFigures
      .filter(({ inExplanation }) => inExplanation)
      .map(({ field, label, unit }) => {
        const value = valueInElection(field, election);
        return [label, value !== null && unit === 'ms' ? inMs(value) : value] as const;
      }),
    ['cause', blame === null || blame.cause === 'fault' ? null : causeWords[blame.cause][1]],
    ['clock uncertainty between machines', lateMs.clocks === undefined ? null : inMs(lateMs.clocks)],
    ...marks.map((mark) => ['note', markWords[mark]] as const),
    ['time into the run', `${(election.atMs / 1000).toFixed(2)} s`],
  ];
  return facts.flatMap(([name, value]) => (value === null ? [] : [[name, String(value)]]));
}
