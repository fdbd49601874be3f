/** Builds the results of sweeps as the command line does: each combination of the lists, with the last varying fastest. */
import type { Election, Phases } from '../../src/lab/result/format/election.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, resultOf, runOf } from './fixture.js';

export interface Values {
  readonly contention?: string;
  readonly system?: string;
  readonly profile?: 'standard' | 'vanilla';
  readonly seed?: number;
  readonly nodes?: number;
  readonly electionTimeoutMs?: number;
}

/** Builds elections whose detection varies by up to `spreadMs` to either side. */
export function electionsWith(given: Partial<Phases>, count = 21, spreadMs = 2): Election[] {
  return Array.from({ length: count }, (_, at) => {
    const detect = (given.detect ?? 136) + spreadMs * ((2 * at) / (count - 1) - 1);
    const phases = { lostRounds: 0, preVote: 1, vote: 3, establish: 2, ready: 1, ...given, detect };
    return electionOf(detect + phases.lostRounds + phases.preVote + phases.vote, { phases });
  });
}

export function sweepOver(
  lists: { readonly [Name in keyof Values]: readonly Values[Name][] },
  electionsOf: (values: Values) => Election[],
): Result {
  const combinations = Object.entries(lists).reduce<Values[]>(
    (all, [name, values]) => all.flatMap((others) => values.map((value) => ({ ...others, [name]: value }))),
    [{}],
  );
  return resultOf(
    'bench',
    combinations.map((values) => caseOf(values, electionsOf(values))),
  );
}

function caseOf(values: Values, elections: readonly Election[]): CellResult {
  const { system, ...varied } = values;
  const { contention, ...cluster } = varied;
  const name = Object.entries(values)
    .map((entry) => entry.join(' '))
    .join(', ')
    .replace('electionTimeoutMs', 'election timeout')
    .replace('system ', '');
  const measured = cellOf(
    { name, contention, cluster, elections: Math.max(1, elections.length) },
    system === undefined
      ? elections
      : elections.map((each) => ({ ...each, phases: null, outageMs: each.readyMs })),
    contention === undefined || elections.length === 0 ? [] : [runOf()],
  );
  const external = system !== undefined && { system: { name: system, about: 'version 1', askEveryMs: 2 } };
  return { ...measured, cell: { ...measured.cell, varied, ...external } };
}

/** The load lengthens the vote by 60 ms at a timeout of 150 ms, and by 30 ms at 300. Plain Raft and etcd take a fifth longer. */
export function typicalElections({
  contention = 'none',
  electionTimeoutMs = 150,
  profile,
  system,
}: Values): Election[] {
  const idleMs = (profile === 'vanilla' || system === 'etcd' ? 1.2 : 1) * electionTimeoutMs;
  const loops = Number(/\d+/u.exec(contention)?.[0] ?? 0);
  return electionsWith({ detect: idleMs - 4, vote: 3 + (2250 * loops) / electionTimeoutMs });
}

export function textOf(result: Result, columns = 1000): string {
  return renderText(reportOf(result), { columns });
}

/** Returns the sentences and tables of the page as text. */
export function pageTextOf(result: Result, columns = 1000): string {
  const blocks = reportOf(result).blocks.map((block) => ({
    ...block,
    ...(block.type === 'sentence' && { text: block.pageText ?? block.text }),
    pageOnly: false,
    pageOnlyParts: [],
  }));
  return renderText({ blocks }, { columns });
}
