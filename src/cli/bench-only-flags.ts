/** Refuses a flag of `bench` that `stress` lacks, and names the `bench` command that does what it asks for. */
import { Option, type Command } from 'commander';
import { ElectorateError } from '../base/errors.js';
import { clusterOptionTable } from '../base/options/cluster-options.js';
import { optionLines, type OptionTable } from '../base/options/option-table.js';
import { shellWord } from '../base/text/shell-word.js';
import { caseDefaults } from '../lab/model/case-defaults.js';

/** A flag of the command line, and its words as they were typed. */
interface Typed {
  readonly long: string;
  readonly words: readonly string[];
}

const throughputFlags = ['--writes', '--rate', '--value-bytes'];

/** Gives `stress` a hidden flag for each one that only `bench` has. */
export function refuseBenchFlags(stress: Command, benchTable: OptionTable): void {
  const benchOnly = flagsOf(benchTable).filter(
    ({ long }) => !stress.options.some((own) => own.long === long),
  );
  for (const flag of benchOnly) {
    stress.addOption(flag.hideHelp()).on(`option:${flag.name()}`, () => {
      const typed = splitFlags(stress.parent?.args ?? [], stress.options);
      const command = ['electorate', 'bench', ...benchWords(typed, longsOf(benchOnly))].map(shellWord);
      throw new ElectorateError(
        'invalidOption',
        `Expected \`${flag.long}\` to be omitted, because only \`bench\` has it. Use:\n  ${command.join(' ')}`,
      );
    });
  }
}

/** Returns the flags that only `bench` has, with those of the others that it accepts beside them. */
function benchWords(typed: readonly Typed[], benchOnly: readonly string[]): string[] {
  const has = (...longs: string[]): boolean => typed.some(({ long }) => longs.includes(long));
  const kept = [...benchOnly, '--fault', '--clients'];
  const added: string[] = [];
  if (has('--system') && !has(...benchOnly.filter((long) => long !== '--elections'))) {
    const ofSystems =
      '--system --elections --contention --fault --nodes --election-timeout --heartbeat --seed';
    return wordsOf(typed, ofSystems.split(' '));
  }
  kept.push(...longsOf(flagsOf(clusterOptionTable)), '--rule');
  if (has(...throughputFlags)) {
    if (!has('--writes')) added.push('--writes');
    kept.push('--runs', '--duration');
  } else if (!has('--page')) {
    kept.push('--engine', '--client-interval');
    const hasDiskLoad = wordsOf(typed, ['--contention']).some((word) => /(?:^|[=,+])disk:/iu.test(word));
    // A disk load sets the delay of the store itself.
    if (!hasDiskLoad || !has('--store-delay')) kept.push('--contention');
    // Unlike `stress`, `bench` has no clients by default.
    if (!has('--clients') && (hasDiskLoad || has('--client-interval')))
      added.push('--clients', String(caseDefaults.stressClients.count));
  }
  return [...added, ...wordsOf(typed, kept)];
}

function splitFlags(args: readonly string[], flags: readonly Option[]): Typed[] {
  return args.flatMap((arg, at) => {
    const [long = ''] = arg.split('=');
    const flag = flags.find((each) => each.long === long);
    if (flag === undefined) return [];
    return { long, words: args.slice(at, flag.required && arg === long ? at + 2 : at + 1) };
  });
}

function wordsOf(typed: readonly Typed[], longs: readonly string[]): string[] {
  return typed.filter(({ long }) => longs.includes(long)).flatMap(({ words }) => words);
}

function flagsOf(table: OptionTable): Option[] {
  return optionLines(table).flatMap(({ spec }) => (spec.flag === undefined ? [] : new Option(spec.flag)));
}

function longsOf(flags: readonly Option[]): string[] {
  return flags.flatMap(({ long }) => long ?? []);
}
