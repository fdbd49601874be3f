/**
 * `npm run judge:porcupine`: records histories in rounds and runs both checkers on each. "Porcupine" in
 * docs/internals/checks.md says what they cover.
 *
 * A history fails if it is not linearizable, a node or call fails unexpectedly, an invariant breaks, or a step takes
 * 120 s. It is undecided if the machine is overloaded or a checker needs more than 20 s; many failed compare-and-sets
 * can make the search exponential. Each source must produce a passing history with at least five completed reads,
 * writes and compare-and-sets each.
 *
 * Failed and undecided histories are saved in `porcupine-findings/`, in the format that `main.go` describes. To check
 * one again, run `go run . < history.json` in this folder.
 */
import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command, InvalidArgumentError, Option } from 'commander';
import { createRandom } from '../../../src/raft/random.js';
import { temporaryFolder } from '../../cluster/support.js';
import { Checkers, exitWithoutGo, outcomeOf, type Verdicts } from './checkers.js';
import { startCluster } from './cluster.js';
import { faults, usualKinds } from './faults.js';
import { withChangedReply, type History } from './history.js';
import { recordReal, type Plan } from './real.js';
import { Replicas } from './replicas.js';
import { recordFigure8, recordSimulated } from './simulated.js';
import { Tally, type Agreement } from './tally.js';

interface Source {
  readonly name: string;
  /** The number of histories per round. */
  readonly count: number;
  readonly record: (plan: Plan) => History | Promise<History>;
}

const sources: readonly Source[] = [
  { name: 'simulation', count: 20, record: ({ seed }) => recordSimulated(seed) },
  { name: 'figure-8', count: 5, record: ({ seed }) => recordFigure8(seed) },
  { name: 'cluster', count: 1, record: (plan) => recordReal(startCluster, plan) },
  { name: 'replicas', count: 1, record: (plan) => recordReal(Replicas.start, plan) },
];

/** A source without a verdict continues past the time limit, for up to this many rounds in total. */
const roundsForVerdict = 3;
/** A pause follows each history, so that the check uses about half a core. */
const longestRestMs = 8_000;

const options = new Command('npm run judge:porcupine --')
  .option('--for <seconds>', 'for how long; 0: one whole round', wholeNumber, 60)
  .option('--seed <number>', 'the first seed', wholeNumber, randomInt(1e8))
  .addOption(
    new Option('--only <sources...>', 'these sources alone').choices(sources.map(({ name }) => name)),
  )
  .addOption(
    new Option('--faults <kinds...>', 'the faults of a history of real processes').choices(
      Object.keys(faults),
    ),
  )
  .option('--findings <folder>', 'where failed and undecided histories are kept', 'porcupine-findings')
  .parse()
  .opts<{ for: number; seed: number; only?: string[]; faults?: string[]; findings: string }>();

function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/u.test(text))
    throw new InvalidArgumentError('Expected a whole number from 0 to 999999999.');
  return Number(text);
}

async function main(signal: AbortSignal): Promise<boolean> {
  await using folder = await temporaryFolder();
  const checkers = new Checkers(folder.path);
  const chosen = sources.filter(({ name }) => options.only?.includes(name) ?? true);
  const tallies = new Map(chosen.map((source) => [source, new Tally()]));
  const kinds = options.faults ?? usualKinds;
  const isLate = (): boolean => process.uptime() >= options.for;
  const isTimeOver = (): boolean => options.for > 0 && isLate();
  console.log(`Porcupine judges for ${options.for} s, from seed ${options.seed}`);
  for (let round = 0; !signal.aborted && (round < roundsForVerdict || !isLate()); round += 1) {
    for (const [source, tally] of tallies) {
      const hasVerdict = tally.histories.passed + tally.histories.failed > 0;
      const isDone = (): boolean => signal.aborted || (hasVerdict && isLate());
      for (let at = 0; at < source.count && !isDone(); at += 1) {
        const seed = options.seed + round * source.count + at;
        const beganMs = performance.now();
        const history = await source.record({ seed, kinds, isTimeOver, signal });
        if (!signal.aborted) judge(checkers, { source: source.name, seed, ...history }, tally);
        const restMs = Math.min(performance.now() - beganMs, longestRestMs);
        await sleep(isLate() ? 0 : restMs, null, { signal }).catch(() => {});
      }
    }
  }
  for (const [{ name }, tally] of tallies)
    console.log(`${name}: ${tally.isGreen ? 'green' : 'RED'}\n${tally}`);
  return [...tallies.values()].every(({ isGreen }) => isGreen);
}

type Recorded = History & { readonly source: string; readonly seed: number };

function judge(checkers: Checkers, history: Recorded, tally: Tally): void {
  const verdicts = checkers.judge(history.operations);
  const outcome = outcomeOf(history, verdicts);
  tally.add(history, outcome);
  if (outcome === 'failed' || outcome === 'undecided') keep(checkers, history, verdicts, outcome);
  if (outcome !== 'passed') return;
  // Two checkers that accept everything would also agree, so they are compared on a corrupted history too.
  const operations = withChangedReply(history.operations, createRandom(history.seed));
  const ofCopy = checkers.judge(operations, 3_000);
  const agreement = agreementOf(ofCopy);
  tally.changed[agreement] += 1;
  if (agreement === 'judged differently')
    keep(checkers, { ...history, operations }, ofCopy, 'a changed copy is judged differently');
}

function agreementOf({ porcupine, own }: Verdicts): Agreement {
  if (porcupine === 'Unknown' || own === 'Unknown') return 'undecided';
  if (porcupine !== own) return 'judged differently';
  return own === 'Ok' ? 'legal for both' : 'illegal for both';
}

function keep(checkers: Checkers, history: Recorded, verdicts: Verdicts, why: string): void {
  const { source, seed, operations, problems, givenUp } = history;
  mkdirSync(options.findings, { recursive: true });
  const folder = mkdtempSync(join(options.findings, `${source}-${seed}-`));
  writeFileSync(join(folder, 'history.json'), JSON.stringify({ verdicts, ...history }, null, 1));
  if (verdicts.porcupine === 'Illegal') checkers.draw(operations, join(folder, 'porcupine.html'));
  const aimed = options.faults === undefined ? '' : ` --faults ${options.faults.join(' ')}`;
  const lines = [
    `${source}, seed ${seed}: ${why}. Porcupine: ${verdicts.porcupine}, own checker: ${verdicts.own}`,
    ...new Set(problems.map((problem) => problem.split('\n')[0])),
    ...(givenUp === undefined ? [] : [`on an overloaded machine: ${givenUp}`]),
    `kept in ${folder}`,
    `again: npm run judge:porcupine -- --for 0 --seed ${seed} --only ${source}${aimed}`,
  ];
  console.log(lines.join('\n  '));
}

exitWithoutGo();
const interrupted = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, () => interrupted.abort());
const isGreen = await main(interrupted.signal);
process.exitCode = interrupted.signal.aborted ? 130 : Number(!isGreen);
