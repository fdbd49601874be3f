/**
 * Reports for the correctness checks: randomized fault simulation, state space exploration and partial
 * partitions.
 */
import { median } from '../lab/result/statistics/statistics.js';
import { counted, listed } from '../base/text/format.js';
import type { ExplorationResult } from './exploration/explore.js';
import { situations } from '../lab/core-simulator/situations.js';
import type { BrokenHistory, HistoriesResult } from './histories/histories.js';
import { comparedProfiles, type JudgedPartition } from '../lab/core-simulator/verdicts.js';
import { say, type Block, type Report } from '../report/blocks.js';
import { judgement } from '../report/findings/judgement.js';
import { digits } from '../report/words.js';

/**
 * Builds the report of the `simulate` and `merge` commands.
 *
 * @param gap A sentence on the seeds that should have run and did not, or null if all ran.
 */
export function historiesReport(result: HistoriesResult, gap: string | null = null): Report {
  const rest = gap === null ? '' : ', but not all seeds ran';
  const { options, seeds, elapsedMs, steps, failedSeeds, failures } = result;
  const first = options.firstSeed;
  const last = options.firstSeed + seeds - 1;
  const seconds = elapsedMs / 1000;
  const range = seeds === 0 ? 'No seeds' : seeds === 1 ? `Seed ${first}` : `Seeds ${first} to ${last}`;
  const sizes = `${options.nodes.join(', ')} ${options.nodes.join() === '1' ? 'node' : 'nodes'}`;
  const minutes = Math.ceil(result.virtualMs / 60_000);
  return {
    title: 'Randomized fault simulation',
    cells: [],
    blocks: [
      ...(gap === null ? [] : [judgement(gap, 'warning')]),
      failedSeeds.length === 0
        ? judgement(
            `No invariant violations in ${counted(seeds, 'seed')}${rest}.`,
            gap === null ? 'good' : 'warning',
          )
        : judgement(
            `INVARIANT VIOLATED in ${failedSeeds.length} of ${counted(seeds, 'seed')}: ${failedSeeds.slice(0, 5).join(', ')}${failedSeeds.length > 5 ? ' and others' : ''}.`,
            'bad',
          ),
      ...(failedSeeds.length > 5
        ? [say(`Further failed seeds: ${failedSeeds.slice(5, 20).join(', ')}.`)]
        : []),
      ...failures.flatMap((failure) => failureBlocks(failure, options)),
      say(
        `${range}, ${options.profile} profile, ${sizes}: ${counted(result.faults, 'fault')}, ` +
          `${counted(result.operations, 'client operation')} and ${counted(result.committed, 'committed entry')} in ` +
          `${minutes < 100 ? counted(minutes, 'virtual minute') : `${count(minutes / 60)} virtual hours`}. Took ${seconds.toFixed(1)} s, ${count(steps / seconds)} steps/s.`,
      ),
    ],
  };
}

function count(value: number): string {
  return Math.round(value).toLocaleString('en');
}

/**
 * Describes an invariant violation: the command to replay it, the faults that reproduce it, and the end of
 * the trace.
 */
export function failureBlocks(
  { seed, violation, faults, trace }: BrokenHistory,
  { profile, nodes }: { readonly profile: string; readonly nodes: readonly number[] },
): Block[] {
  // Further lines are a timeline or a stack, which wrapping would garble.
  const [summary = '', ...lines] = violation.detail.split('\n');
  return [
    { type: 'heading', text: `Seed ${seed} violates "${violation.rule}" after ${digits(violation.atMs)} ms` },
    say(summary),
    ...(lines.length === 0 ? [] : [{ type: 'paste', text: lines.join('\n') } as const]),
    {
      type: 'paste',
      text: `electorate simulate --replay ${seed} --profile ${profile} --nodes ${nodes.join(',')}`,
    },
    linesTable('Faults that reproduce the violation', faults),
    linesTable('End of the trace', trace),
  ];
}

function linesTable(head: string, lines: readonly string[]): Block {
  return { type: 'table', head: [head], rows: lines.map((line) => [line]) };
}

/** Builds the report of the `explore` command. */
export function explorationReport(result: ExplorationResult, seconds: number): Report {
  const { bounds, local, reached, violation, states, transitions, exhausted } = result;
  return {
    title: 'State space exploration',
    cells: [],
    blocks: [
      ...(violation === null
        ? [
            judgement(
              `No invariant violations in ${counted(states, 'state')}` +
                (exhausted
                  ? ' (all reachable states).'
                  : ', but the search ended before it had visited all reachable states.'),
              exhausted ? 'good' : 'warning',
            ),
          ]
        : [
            judgement(`INVARIANT VIOLATED: ${violation.rule}.`, 'bad'),
            linesTable('Shortest counterexample', violation.trace),
          ]),
      say(
        `${counted(bounds.nodes, 'node')}, starting ${bounds.from === 'fresh' ? 'with empty state' : 'with a stable leader in term 1'}. Bounds: ` +
          `${counted(bounds.maxTerm, 'term')}, ${counted(bounds.maxLogLength, 'entry')}, ${counted(bounds.maxInFlight, 'message')} in flight, ` +
          `${listed([
            counted(bounds.crashes, 'crash'),
            counted(bounds.proposals, 'proposal'),
            counted(bounds.duplicates, 'duplicate'),
            ...(bounds.transfers === 0 ? [] : [counted(bounds.transfers, 'transfer')]),
            ...(bounds.changes === 0 ? [] : [counted(bounds.changes, 'membership change')]),
          ])}.`,
      ),
      say(
        `Reached term ${reached.term} and ${counted(reached.committed, 'committed entry')} in ${seconds.toFixed(1)} s, over ` +
          `${counted(transitions, 'transition')}. Individual nodes had ${counted(local.states, 'distinct state')}.`,
      ),
    ],
  };
}

/** Builds the report of the `scenarios` command: the outcome of each partial partition under each profile. */
export function partitionsReport(cells: readonly JudgedPartition[]): Report {
  const partitions = situations.filter(({ expected }) => expected !== null);
  const profiles = Object.keys(comparedProfiles);
  const all = partitions.flatMap(({ expected }) => Object.keys(expected ?? {})).length;
  const place = cells.length === all ? `In ${all} cases` : `Ended early: in ${cells.length} of ${all} cases`;
  const total = (outcome: 'deadlock' | 'livelock'): string =>
    counted(cells.filter((cell) => cell.outcome === outcome).length, outcome);
  const findings = `${place}, the simulation found ${total('deadlock')} and ${total('livelock')}.`;
  const recoveries = describeRecoveries(cells);
  const unexpected = cells
    .filter(({ outcome, expected }) => outcome !== expected)
    .map(({ scenario, profile }) => `${scenario} (${profile})`);
  const wordsOf = (scenario: string, profile: string): string => {
    const cell = cells.find((each) => each.scenario === scenario && each.profile === profile);
    const times = cell?.verdicts.flatMap(({ stableAfterMs }) => stableAfterMs ?? []) ?? [];
    return cell?.outcome === 'recover' ? `recovers, ${digits(median(times))}` : (cell?.outcome ?? '');
  };
  return {
    title: 'Partial partitions',
    cells: [],
    blocks: [
      ...(unexpected.length === 0
        ? [
            say(findings, 'answer'),
            say(
              `${recoveries} Each outcome is the known consequence of the profile's rules, so none indicates a bug.`,
            ),
          ]
        : [
            judgement(`Unexpected outcome in ${counted(unexpected.length, 'case')}.`, 'bad'),
            say(`Affected: ${unexpected.join(', ')}. ${findings} ${recoveries}`),
          ]),
      {
        type: 'table',
        head: ['Partition', ...profiles],
        rows: partitions.map(({ name }) => [name, ...profiles.map((profile) => wordsOf(name, profile))]),
        note: 'Numbers are the median time until a stable leader was elected, in ms. Livelock: leaders keep changing. Deadlock: no node can commit.',
      },
      {
        type: 'facts',
        facts: partitions.map(({ name, shape, source }) => [name, `${shape} (${source})`]),
      },
    ],
  };
}

/** Counts the recoveries of each profile, starting with the best. */
function describeRecoveries(cells: readonly JudgedPartition[]): string {
  const recoveries = [...new Set(cells.map(({ profile }) => profile))]
    .map((profile) => {
      const own = cells.filter((cell) => cell.profile === profile);
      return {
        profile,
        of: own.length,
        recovered: own.filter(({ outcome }) => outcome === 'recover').length,
      };
    })
    .toSorted((a, b) => b.recovered - a.recovered)
    .map(({ profile, recovered, of }, at) =>
      at === 0
        ? `${profile} profile recovers from ${recovered} of ${counted(of, 'partial partition')}`
        : `${profile} from ${recovered} of ${of}`,
    );
  return `The ${listed(recoveries)}.`;
}
