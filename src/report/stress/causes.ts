/** The part of the `stress` report that gives the causes of the false elections. */
import { listed } from '../../base/text/format.js';
import { explain } from '../../lab/analysis/explain.js';
import type { BlameCause, Election } from '../../lab/result/election.js';
import { say, type Block } from '../blocks.js';
import { causeWords, outcomeWords, percent } from '../words.js';
import { areSystems, worstFirst, worstOf, type Contended } from './cases.js';

/** The number of false elections that the report explains in words. */
const maxExplained = 3;

/** Names the main cause of the false elections of the worst case, and says how many the machine caused. */
export function causeNote(cases: readonly Contended[]): Block[] {
  const hit = cases.filter(({ falseElections }) => falseElections > 0);
  const worst = worstOf(hit);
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
  const sentences = [
    `Main ${noun} ${scope}: ${listed(equals.map((cause) => causeWords[cause][1]))} (${share}).`,
  ];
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
  const outcomes = Object.entries(outcomeWords).filter(([outcome]) =>
    elections.some((each) => each.outcome === outcome),
  );
  if (elections.length <= maxExplained || causesOf(elections).length === 0) return [];
  return [
    {
      type: 'table',
      note: `The leader was suspected ${elections.length} times.`,
      head: ['Why the leader was suspected', ...outcomes.map(([, words]) => words), 'share'],
      rows: causesOf(elections).map((cause) => {
        const own = withCause(elections, cause);
        const counts = outcomes.map(([outcome]) =>
          String(own.filter((each) => each.outcome === outcome).length),
        );
        return [causeWords[cause][1], ...counts, percent(own.length / elections.length)];
      }),
    },
  ];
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
  const worst = cells
    .flatMap(({ name, of, suspicions }) => suspicions.map((election) => ({ name, of, election })))
    .toSorted((a, b) => worstFirst(a.election, b.election))
    .slice(0, maxExplained);
  if (worst.length === 0) return [];
  const countsOthers = worst.some(({ of }) => of.elections.length > of.summary.falseElections);
  return [
    {
      type: 'table',
      head: ['Worst', 'what happened'],
      rows: worst.map(({ name, of, election }) => [
        `Election ${of.elections.indexOf(election) + 1}`,
        `${name}: ${explain(election, of).sentence}`,
      ]),
      ...(countsOthers && {
        note: 'The numbers count all elections of a case, including any that pre-vote averted, that followed a fault or that came after the load.',
      }),
      opens: worst.map(({ election }) => election),
    },
  ];
}
