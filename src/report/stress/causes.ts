/** The part of the `stress` report that gives the causes of the false elections. */
import { listed } from '../../base/text/format.js';
import { explain } from '../../lab/analysis/explain.js';
import type { BlameCause, Election } from '../../lab/result/format/election.js';
import { say, type Block } from '../blocks.js';
import { causeWords, outcomeWords, percent } from '../words.js';
import { areSystems, worstFirst, type Contended } from './cases.js';

/** The number of false elections that the report explains in words. */
const maxExplained = 3;

/** Names the main cause of the false elections of the worst case, and says how many the machine caused. */
export function causeNote(cases: readonly Contended[]): Block[] {
  const hit = cases.filter(({ falseElections }) => falseElections > 0);
  const [worst] = hit.toSorted((a, b) => b.falseElections - a.falseElections || a.minutes - b.minutes);
  if (worst === undefined || areSystems(cases)) return [];
  const elections = worst.suspicions.filter(({ outcome }) => outcome !== 'saved');
  const causes = causesOf(elections);
  const [mainCause] = causes;
  if (mainCause === undefined) return [];
  const count = withCause(elections, mainCause).length;
  const equals = causes.filter(
    (cause) => cause === mainCause || (cause !== 'unknown' && withCause(elections, cause).length === count),
  );
  const noun = equals.length === 1 ? 'cause' : 'causes';
  const scope = hit.length === 1 ? 'of the false elections' : 'in the case with most false elections';
  const share = `${count} of ${elections.length}${equals.length === 1 ? '' : ' each'}`;
  const names = listed(equals.map((cause) => causeWords[cause][1]));
  const sentences = [`Main ${noun} ${scope}: ${names} (${share}).`];
  const { byHost } = worst.of.summary;
  if (byHost > 0) sentences.push(`Machine stalls caused ${byHost} of ${elections.length}.`);
  return [say(sentences.join(' '))];
}

function withCause(elections: readonly Election[], cause: BlameCause): Election[] {
  return elections.filter(({ blame }) => blame?.cause === cause);
}

/** Counts the causes of the false elections, unless they are so few that `worstTable` explains them all. */
export function causesTable(cells: readonly Contended[]): Block[] {
  const elections = cells.flatMap(({ suspicions }) => suspicions);
  const causes = causesOf(elections);
  if (elections.length <= maxExplained || causes.length === 0) return [];
  const outcomes = Object.entries(outcomeWords).filter(([outcome]) => countOutcome(elections, outcome) > 0);
  const rows = causes.map((cause) => {
    const caused = withCause(elections, cause);
    const counts = outcomes.map(([outcome]) => String(countOutcome(caused, outcome)));
    const share = percent(caused.length / elections.length);
    return [causeWords[cause][1], ...counts, share];
  });
  return [
    {
      type: 'table',
      note: `The leader was suspected ${elections.length} times.`,
      head: ['Why the leader was suspected', ...outcomes.map(([, words]) => words), 'share'],
      rows,
    },
  ];
}

function countOutcome(elections: readonly Election[], outcome: string): number {
  return elections.filter((election) => election.outcome === outcome).length;
}

/** Returns the causes that occurred, most frequent first, with `unknown` last. */
function causesOf(elections: readonly Election[]): BlameCause[] {
  const count = (cause: BlameCause): number => withCause(elections, cause).length;
  return (Object.keys(causeWords) as BlameCause[])
    .filter((cause) => count(cause) > 0)
    .toSorted((a, b) => Number(a === 'unknown') - Number(b === 'unknown') || count(b) - count(a));
}

/** Explains the worst false elections. Each row opens its timeline. */
export function worstTable(cells: readonly Contended[]): Block[] {
  const suspected = cells.flatMap(({ name, of: result, suspicions }) =>
    suspicions.map((election) => ({ name, result, election })),
  );
  const worst = suspected.toSorted((a, b) => worstFirst(a.election, b.election)).slice(0, maxExplained);
  if (worst.length === 0) return [];
  const rows = worst.map(({ name, result, election }) => {
    const number = result.elections.indexOf(election) + 1;
    const { sentence } = explain(election, result);
    return [`Election ${number}`, `${name}: ${sentence}`];
  });
  const table: Block = { type: 'table', head: ['Worst', 'what happened'], rows };
  const opens = worst.map(({ election }) => election);
  const countsOthers = worst.some(({ result }) => result.elections.length > result.summary.falseElections);
  if (!countsOthers) return [{ ...table, opens }];
  const note =
    'The numbers count all elections of a case, including any that pre-vote averted, that followed a fault or that came after the load.';
  return [{ ...table, note, opens }];
}
