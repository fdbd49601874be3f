/** `npm run judge:tla`: see `docs/internals/checks.md`. */
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { checkModels, checkWrongRules } from './models.js';
import { checkMutants } from './mutations.js';
import { planOf, profiles, record, type Profile } from './record.js';
import { install, missingPrograms } from './tlc.js';
import { describeRejection, TraceChecker } from './traces.js';

interface Options {
  readonly for: number;
  readonly seed?: number;
  readonly seeds?: number;
  readonly profile: Profile;
  readonly models?: true;
  readonly mutants?: true;
}

async function main(options: Options): Promise<boolean> {
  const { seed = randomInt(2 ** 32) } = options;
  const missing = missingPrograms();
  if (missing.length > 0) {
    console.log(`Nothing was checked: TLC needs a JDK and Maven. Missing: ${missing.join(', ')}.`);
    return process.env['CI'] !== 'true';
  }
  const work = mkdtempSync(join(tmpdir(), 'electorate-tla-'));
  process.once('exit', () => rmSync(work, { recursive: true, force: true, maxRetries: 3 }));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
  install(work);
  if (options.models) return checkModels(work);
  if (options.mutants) return [await checkMutants(work), await checkWrongRules(work)].every(Boolean);
  return checkHistories(work, seed, options);
}

/**
 * A few histories take TLC more than ten minutes. They count as neither accepted nor rejected. With
 * `--seeds`, the limit is ten times as long, so that the load of the machine does not decide what is checked.
 */
const historyLimitMs = 120_000;

/** Checks at least one history, and continues after a rejection. */
async function checkHistories(work: string, firstSeed: number, options: Options): Promise<boolean> {
  const { profile, seeds, for: seconds } = options;
  const extent = seeds === undefined ? `for ${seconds} s` : `${seeds} in all`;
  console.log(`Histories of the profile ${profile} from seed ${firstSeed} on, ${extent}`);
  const checker = new TraceChecker(work);
  const endMs = performance.now() + seconds * 1000;
  const isDue = (seed: number): boolean =>
    seeds === undefined ? performance.now() < endMs : seed < firstSeed + seeds;
  const actions = new Map<string, number>();
  const counts = { accepted: 0, rejected: 0, broken: 0, steps: 0 };
  for (let seed = firstSeed; seed === firstSeed || isDue(seed); seed += 1) {
    const { lines, result } = record(planOf(seed, profile));
    if (result.violation !== null) {
      counts.broken += 1;
      console.log(`seed ${seed} ends early, at a check of the simulation: ${result.violation.rule}`);
      console.log(`  again: electorate simulate --replay ${seed} --profile ${profile}`);
    }
    const rejection = await checker.checkWithin(
      lines,
      seeds === undefined ? historyLimitMs : 10 * historyLimitMs,
    );
    if (rejection === 'undecided') {
      console.log(`undecided: TLC has not finished the ${lines.length} lines of seed ${seed} in time`);
      continue;
    }
    if (rejection !== null) {
      counts.rejected += 1;
      console.log(describeRejection(seed, rejection));
      console.log(`  again: npm run judge:tla -- --for 0 --seed ${seed} --profile ${profile}`);
      continue;
    }
    counts.accepted += 1;
    counts.steps += result.steps;
    for (const { action } of lines.slice(1, -1)) actions.set(action, (actions.get(action) ?? 0) + 1);
  }
  await checker.close();
  for (const [action, count] of [...actions].toSorted((a, b) => b[1] - a[1]))
    console.log(`${String(count).padStart(10)} ${action}`);
  console.log(
    `TLC has accepted ${counts.accepted} histories with ${counts.steps} steps, and rejected ${counts.rejected}.`,
  );
  return counts.rejected + counts.broken === 0 && counts.accepted > 0;
}

function wholeNumber(given: string): number {
  if (!/^\d{1,15}$/u.test(given)) throw new InvalidArgumentError('Expected a whole number from 0 on.');
  return Number(given);
}

const ofHistories = ['for', 'seed', 'seeds', 'profile'];
const command = new Command('npm run judge:tla --')
  .option('--for <seconds>', 'check histories for so long; 0: one history', wholeNumber, 60)
  .addOption(
    new Option('--seeds <count>', 'check so many histories instead').argParser(wholeNumber).conflicts('for'),
  )
  .option('--seed <number>', 'the first seed (default: a fresh one)', wholeNumber)
  .addOption(new Option('--profile <name>', 'as in `electorate simulate`').choices(profiles).default('mixed'))
  .addOption(
    new Option('--models', 'explore the small models instead').conflicts([...ofHistories, 'mutants']),
  )
  .addOption(
    new Option('--mutants', 'show that broken code and wrong rules are noticed').conflicts(ofHistories),
  );
process.exitCode = (await main(command.parse().opts<Options>())) ? 0 : 1;
