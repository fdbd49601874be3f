/** Reads the commands and their flags from the definitions that `--help` uses, and renders them. */
import { optionLines } from '../../src/base/options/option-table.js';
import type { CommandSpec } from '../../src/cli/command.js';
import { commandGroups } from '../../src/cli/program.js';
import { code, lines, paragraphs } from './markdown.js';

/** One flag of one command. */
export interface Flag {
  readonly command: string;
  /** The flag with its placeholder, such as `--heartbeat <ms>`. */
  readonly usage: string;
  /** The dotted path of its value among the command's options. */
  readonly path: string;
  readonly about: string;
  /** Null for a flag that takes no value. */
  readonly defaultText: string | null;
}

export interface Command {
  readonly name: string;
  readonly spec: CommandSpec;
  readonly flags: readonly Flag[];
}

/** Returns all commands, in the order of `--help`. */
export async function loadCommands(): Promise<Command[]> {
  const commands = Object.values(commandGroups)
    .flat()
    .map(async ([name, load]) => {
      const spec = (await load()).find(({ usage }) => usage.split(' ')[0] === name) as CommandSpec;
      return { name, spec, flags: flagsOf(name, spec) };
    });
  return await Promise.all(commands);
}

/**
 * Renders a section for each command, and one for the flags that several have.
 * @param setsOption Whether a flag is described with an option, so that its command only names it.
 * @param optionLinks The links to those options, by command.
 */
export function renderCommands(
  commands: readonly Command[],
  setsOption: (flag: Flag) => boolean,
  optionLinks: ReadonlyMap<string, string>,
): string {
  const groups = new Map<string, Flag[]>();
  for (const flag of commands.flatMap(({ flags }) => flags).filter((each) => !setsOption(each))) {
    const key = `${flag.usage} ${flag.about}`;
    groups.set(key, [...(groups.get(key) ?? []), flag]);
  }
  const shared = [...groups.values()].filter((group) => group.length > 1);
  const single = [...groups.values()].filter((group) => group.length === 1).flat();
  return paragraphs([
    '### Flags of several commands',
    lines(shared.map(renderFlag)),
    ...commands.map((command) => renderCommand(command, single, optionLinks.get(command.name))),
  ]);
}

function flagsOf(command: string, { options, defaultTexts = {} }: CommandSpec): Flag[] {
  return optionLines(options).flatMap(({ option, spec: { flag, about }, defaultText }) => {
    if (flag === undefined) return [];
    const shown = flag.includes('<') ? (defaultTexts[nameOf(flag)] ?? defaultText) : null;
    return [{ command, usage: flag, path: option, about, defaultText: shown }];
  });
}

function renderCommand(
  { name, spec, flags }: Command,
  single: readonly Flag[],
  optionLinks?: string,
): string {
  const { usage, description, examples, shortExamples = 3 } = spec;
  const own = flags.filter((flag) => single.includes(flag));
  const named = flags.filter((flag) => !own.includes(flag)).map((flag) => code(nameOf(flag.usage)));
  const shown = examples
    .slice(0, shortExamples)
    .map((line) => (line.startsWith('#') ? line : `electorate ${line}`));
  return paragraphs([
    `### electorate ${name}`,
    usage === name ? '' : code(`electorate ${usage}`),
    description,
    lines(['```sh', ...shown, '```']),
    lines(own.map((flag) => renderFlag([flag]))),
    named.length === 0 ? '' : `${own.length === 0 ? 'Flags' : 'Further flags'}: ${named.join(', ')}.`,
    optionLinks === undefined ? '' : `Its options are those of ${optionLinks}.`,
  ]);
}

/** Renders one flag for the commands that have it. If their defaults differ, each names its commands. */
function renderFlag(group: readonly Flag[]): string {
  const { usage, about } = group[0] as Flag;
  const texts = [...new Set(group.flatMap(({ defaultText }) => defaultText ?? []))];
  const defaults = texts.map((text) => {
    const commands = group
      .filter(({ defaultText }) => defaultText === text)
      .map(({ command }) => code(command));
    return texts.length === 1 ? text : `${text} (${commands.join(', ')})`;
  });
  const users = group.length === 1 ? '' : ` (${group.map(({ command }) => command).join(', ')})`;
  const line = `- ${code(usage)}${users}: ${about}.`;
  return defaults.length === 0 ? line : `${line} **Default:** ${defaults.join('; ')}`;
}

function nameOf(usage: string): string {
  return usage.replace(/ .*/u, '');
}
