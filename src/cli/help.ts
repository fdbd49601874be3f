/**
 * The two forms of a command's help. If the command names its common flags, `--help` shows only those and
 * `--help-all` shows everything.
 */
import { Help, Option, type Command } from 'commander';
import type { Block } from '../report/blocks.js';
import { renderText } from '../report/render/text.js';

/** The parts of a command's definition that its help shows after the options. */
export interface HelpSpec {
  /** Example command lines, without the leading `electorate`, and comments that begin with `#`. */
  readonly examples: readonly string[];
  /** How many of those lines the short help shows, by default three. */
  readonly shortExamples?: number;
  /** Extra help sections that explain option values, keyed by heading. The short help shows only the words. */
  readonly glossary?: Readonly<Record<string, readonly (readonly [word: string, about: string])[]>>;
  /** Sentences that explain the columns of the command's report. */
  readonly legend?: readonly string[];
  /** The common flags, in the order in which the help lists them. Only `--help-all` shows the others. */
  readonly first?: readonly string[];
}

/** Adds `--help-all`, the glossary and the examples to a command that already has its options. */
export function addHelp(command: Command, spec: HelpSpec): void {
  const { first = [] } = spec;
  const others = command.options.filter(({ long = '' }) => !first.includes(long)).length;
  const isShort = (): boolean => first.length > 0 && command.getOptionValue('helpAll') !== true;
  command.addOption(new Option('--help-all', 'display help with all options').hideHelp(first.length === 0));
  command.on('option:help-all', () => command.help());
  command.configureHelp({
    // Commander suggests only visible options for a typo, so the others are hidden only while formatting.
    formatHelp: (_, helper) => {
      if (isShort())
        helper.visibleOptions = ({ options }) => options.filter(({ long = '' }) => first.includes(long));
      return Help.prototype.formatHelp.call(helper, command, helper);
    },
  });
  command.addHelpText('after', () =>
    isShort() ? shortEnding(spec, command.name(), others) : fullEnding(spec),
  );
}

function shortEnding(
  { glossary = {}, legend, examples, shortExamples = 3 }: HelpSpec,
  name: string,
  others: number,
): string {
  const lists = Object.entries(glossary).map(([heading, facts]) => {
    const words = new Help().boxWrap(facts.map(([word]) => word).join(', '), 78);
    return `${heading}:\n${words.replaceAll(/^/gmu, '  ')}`;
  });
  const more = `Run \`electorate ${name} --help-all\` for ${others} more options and all details.`;
  return `\n${[...lists, ...legendText(legend), examplesText(examples.slice(0, shortExamples)), more].join('\n\n')}`;
}

function fullEnding({ glossary = {}, legend, examples }: HelpSpec): string {
  const blocks = Object.entries(glossary).flatMap(([heading, facts]): Block[] => [
    { type: 'heading', text: `${heading}:` },
    { type: 'facts', facts: facts.map(([word, about]) => [`  ${word}`, about]) },
  ]);
  const example: Block = {
    type: 'paste',
    text: [...legendText(legend), examplesText(examples)].join('\n\n'),
  };
  return `\n${renderText({ blocks: [...blocks, example] }, { columns: process.stdout.columns })}`;
}

function legendText(legend: HelpSpec['legend']): string[] {
  const text = legend && new Help().boxWrap(legend.join(' '), 78).replaceAll(/^/gmu, '  ');
  return text === undefined ? [] : [`Columns of the report:\n${text}`];
}

function examplesText(examples: readonly string[]): string {
  return [
    'Examples:',
    ...examples.map((line) => (line.startsWith('#') ? `  ${line}` : `  electorate ${line}`)),
  ].join('\n');
}
