/**
 * Builds a command from its declarative spec. Flags, help texts and flag names in errors all come from
 * the option tables.
 */
import { Option, type Command } from 'commander';
import { ElectorateError } from '../base/errors.js';
import { maxCells } from '../base/limits.js';
import {
  optionLines,
  refuseOption,
  type OptionLine,
  type OptionTable,
} from '../base/options/option-table.js';
import { stderrLine } from './exit.js';
import { parseFlagValue } from './flag-values.js';
import { addHelp, type HelpSpec } from './help.js';
import { withJitterInMs } from './jitter-flag.js';
import { parseRules, ruleHint } from './rule-flag.js';

/** The definition of one subcommand. */
export interface CommandSpec extends HelpSpec {
  /** The command name and its arguments, e.g. `explain <result>`. */
  readonly usage: string;
  /** The text at the top of the command's `--help`. It should say how long the command takes. */
  readonly description: string;
  readonly options: OptionTable;
  /** Overrides for the default that `--help` shows, keyed by flag. */
  readonly defaultTexts?: Readonly<Record<string, string>>;
  /**
   * If set, flags accept lists such as `--nodes 3,5`, and the command runs every combination of the listed
   * values.
   */
  readonly takesLists?: true;
  /**
   * The text flags that may be repeated, whose value is the array of all their texts. A repeated flag that takes a list
   * adds to that list. Of any other, the last value counts.
   */
  readonly cumulative?: readonly string[];
  /** The flags that users may look for here, each with the command that has it. */
  readonly refusedFlags?: Readonly<Record<string, string>>;
  /**
   * Runs the command. The options are not yet validated and have the shape of the script API, with one object
   * per combination of list values.
   */
  readonly run: (options: readonly [Options, ...Options[]], args: readonly string[]) => void | Promise<void>;
}

export type Options = Readonly<Record<string, unknown>>;

/** Adds a command to the program. If the command fails, it throws its error for the caller to print. */
export function addCommand(program: Command, spec: CommandSpec): Command {
  const { usage, description, options: table, first = [], takesLists } = spec;
  const command = program.command(usage).description(description);
  const rankOf = ({ long }: Option): number =>
    first.includes(long ?? '') ? first.indexOf(long ?? '') : first.length;
  const added = optionLines(table).flatMap((line) => flagOf(line, spec) ?? []);
  for (const flag of added.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    if (first.length > 0 && rankOf(flag) === first.length) flag.helpGroup('More options:');
    command.addOption(flag);
  }
  for (const [flag, owner] of Object.entries(spec.refusedFlags ?? {}))
    command.addOption(new Option(`${flag} [value]`).hideHelp()).on(`option:${flag.slice(2)}`, () => {
      const message = `Expected \`${flag}\` to be omitted, because only \`electorate ${owner}\` has it`;
      throw new ElectorateError('invalidOption', message);
    });
  addHelp(command, spec);
  command.exitOverride((error) => {
    const hint =
      error.code === 'commander.unknownOption' ? (ruleHint(command.args) ?? htmlHint(command)) : undefined;
    if (hint !== undefined) process.stderr.write(stderrLine(hint));
    throw error;
  });
  // Commander accepts excess arguments here so that the action can reject them with a clearer message.
  const takesMore = command.allowExcessArguments().registeredArguments.at(-1)?.variadic;
  command.action(async () => {
    printWarnings(table);
    // This error names the command, which `withFlagNames` would take for an option of the same name.
    const excess = takesMore === true ? [] : command.args.slice(command.registeredArguments.length);
    if (excess.length > 0)
      refuseOption(
        command.name(),
        excess.join(' '),
        usage.includes('<')
          ? `to be called as \`electorate ${usage}\``
          : 'to be followed only by flags (separate list values with commas and no spaces, as in --nodes 3,5, and quote a value with spaces)',
      );
    try {
      const typed = takesLists === true ? combinationsOf(withRules(command.opts())) : [command.opts()];
      const [options = {}, ...others] = typed.map((flags) => typedOptions(table, withJitterInMs(flags)));
      await spec.run([options, ...others], command.args);
    } catch (error) {
      if (!(error instanceof ElectorateError)) throw error;
      throw new ElectorateError(error.code, withFlagNames(error.message, table), {
        details: error.details,
        cause: error,
      });
    }
  });
  return command;
}

/** Returns a hint if the arguments name the HTML report as `writeReport` does. */
function htmlHint({ args, options }: Command): string | undefined {
  const isMeant =
    args.some((arg) => /^--html\b/u.test(arg)) && options.some(({ long }) => long === '--report');
  return isMeant ? '(For an HTML report, write --report FILE)' : undefined;
}

/**
 * Prints the warnings of electorate like the command's own, with flag names. Node.js still prints all others, and all
 * of them if a flag says how. The listeners of a preloaded module get every warning.
 */
function printWarnings(table: OptionTable): void {
  // Node.js has no listener if it runs with `--no-warnings`.
  const ofNode = process.listeners('warning').find(({ name }) => name === 'onWarning');
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (
    ofNode === undefined ||
    /--(?:redirect|trace)-warnings|--disable-warning[= ]ElectorateWarning/u.test(flags)
  )
    return;
  process.off('warning', ofNode).prependListener('warning', (warning) => {
    // A progress bar may occupy the terminal's line.
    if (process.stderr.isTTY) process.stderr.write('\r\u001B[K');
    if (warning.name === 'ElectorateWarning')
      process.stderr.write(stderrLine(`warning: ${withFlagNames(warning.message, table)}`));
    else ofNode(warning);
  });
}

/** Returns the command-line flag for an option, or null if the option is only available to scripts. */
function flagOf(
  { spec, defaultText }: OptionLine,
  { takesLists, defaultTexts = {}, cumulative = [] }: CommandSpec,
): Option | null {
  const { flag, about, type } = spec;
  if (flag === undefined) return null;
  const [long = ''] = flag.split(' ');
  if (!flag.includes('<')) return new Option(flag, about);
  const parse = (text: string): unknown => parseFlagValue(flag, spec, text);
  // Assignments such as `n1=2,n2=1` are one value.
  const canList = (text: string): boolean =>
    type === 'list' || (takesLists === true && !text.includes('=') && type !== 'path' && type !== 'text');
  let previous = '';
  return new Option(flag, `${about} (default: ${defaultTexts[long] ?? defaultText})`).argParser(
    (given: string, earlier: unknown) => {
      if (cumulative.includes(long)) return [earlier ?? [], given].flat();
      const addsToList = earlier !== undefined && canList(previous) && canList(given);
      if (earlier !== undefined && !addsToList)
        process.stderr.write(
          stderrLine(`warning: ${long} is given more than once, and only the last value counts`),
        );
      const text = addsToList ? `${previous},${given}` : given;
      previous = text;
      if (type === 'list' || !canList(text) || !text.includes(',')) return parse(text);
      const values = text.split(',').map((word) => parse(word.trim()));
      return new ValueList(long, values);
    },
  );
}

/** The comma-separated values given for a single-valued option. Each value becomes its own benchmark case. */
class ValueList {
  readonly flag: string;
  readonly values: readonly unknown[];

  constructor(flag: string, values: readonly unknown[]) {
    this.flag = flag;
    this.values = values;
  }
}

/** Replaces `--rule` with one entry per rule, as if each rule had a flag of its own. */
function withRules(flags: Options): Options {
  return Object.fromEntries(
    Object.entries(flags).flatMap(([flag, value]) =>
      flag === 'rule'
        ? [...parseRules(value as string[], flags)].map(([name, values]) => [
            name,
            values.length === 1 ? values[0] : new ValueList(`--rule ${name}`, values),
          ])
        : [[flag, value]],
    ),
  ) as Options;
}

/**
 * Returns every combination of the list values, with the last list varying fastest. Each gets a name such as
 * `nodes 3, profile vanilla`.
 *
 * @throws {ElectorateError} `invalidOption` if there are too many.
 */
function combinationsOf(flags: Options): Options[] {
  checkSweep(Object.values(flags).filter((value) => value instanceof ValueList));
  return Object.entries(flags).reduce<Options[]>(
    (combinations, [flag, value]) => {
      if (!(value instanceof ValueList))
        return combinations.map((options) => ({ ...options, [flag]: value }));
      const glossary = flag.replaceAll(/[A-Z]/gu, (letter) => ` ${letter.toLowerCase()}`);
      const words = wordsOf(value);
      return combinations.flatMap(({ name, ...options }) =>
        value.values.map((one, at) => {
          return {
            ...options,
            [flag]: one,
            name: `${name === undefined ? '' : `${name}, `}${glossary} ${words[at]}`,
          };
        }),
      );
    },
    [{}],
  );
}

/** Counts the combinations before they are built, because millions of them would exhaust the memory. */
function checkSweep(lists: readonly ValueList[]): void {
  const cases = lists.reduce((product, { values }) => product * values.length, 1);
  if (cases <= maxCells) return;
  const sizes = lists.map(({ flag, values }) => `${values.length} of ${flag}`).join(' × ');
  throw new ElectorateError(
    'invalidOption',
    `Expected the lists to give at most ${maxCells} cases, got ${cases.toLocaleString('en')} (${sizes}). ` +
      'Shorten the lists, or split the sweep into several commands',
    { details: { option: 'cells' } },
  );
}

/** Names the values of a list. A repeated value, which shows the noise between equal cases, is numbered: `3 #2`. */
function wordsOf({ flag, values }: ValueList): string[] {
  const words = values.map((one) => (typeof one === 'boolean' ? (one ? 'on' : 'off') : String(one)));
  return words.map((word, at) => {
    if (words.indexOf(word) === words.lastIndexOf(word)) return word;
    const count = words.slice(0, at + 1).filter((other) => other === word).length;
    if (count === 2)
      process.stderr.write(
        stderrLine(`warning: ${flag} lists ${word} more than once, and each runs as a case of its own`),
      );
    return count === 1 ? word : `${word} #${count}`;
  });
}

/**
 * Converts flat flag values to the nested options of the script API, e.g. `{ adaptiveTimeout: { minMs: 15 }
 * }`.
 */
function typedOptions(table: OptionTable, flags: Options): Options {
  const options = Object.entries(table).map(([name, spec]) => {
    if (spec.type !== 'group')
      return [name, flags[spec.flag === undefined ? name : new Option(spec.flag).attributeName()]];
    const parts = typedOptions(spec.of, flags);
    return [name, Object.keys(parts).length === 0 ? undefined : parts];
  });
  return Object.fromEntries(options.filter(([, value]) => value !== undefined)) as Options;
}

/**
 * Rewrites option names in a message as the flags shown in `--help`, e.g. `heartbeatMs` as
 * `--heartbeat <ms>`. An option group becomes all of its flags, and a field within an option's value becomes
 * that option's flag.
 */
function withFlagNames(message: string, table: OptionTable): string {
  const lines = optionLines(table).map(({ option, spec }) => {
    return { path: `.${option}.`, flag: spec.flag ?? '' };
  });
  // A message may give the flag in parentheses after the name.
  return message.replaceAll(/`([\w.]+)`(?: \(--[a-z-]+\))?/gu, (quoted, option: string) => {
    const named = lines.filter(
      ({ path, flag }) =>
        path.includes(`.${option}.`) ||
        `.${option}.`.startsWith(path) ||
        flag.split(' ')[0] === `--${option}`,
    );
    const flags = named.flatMap(({ flag }) => (flag === '' ? [] : [flag]));
    return flags.length === 0 ? quoted : `\`${flags.join(', ')}\``;
  });
}
