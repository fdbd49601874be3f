/** Renders options.md: the commands, and each option once, with the flag that sets it. */
import { clusterOptionTable } from '../../src/base/options/cluster-options.js';
import { renderCommands, type Command, type Flag } from './commands.js';
import {
  code,
  contents,
  entry,
  examplesOf,
  lines,
  paragraphs,
  renderField,
  type Locate,
} from './markdown.js';
import type { Field, Item } from './public-api.js';

/** The types of options under each heading. An option that several have is described under the first. */
export const optionTypes: Readonly<Record<string, readonly string[]>> = {
  'Clusters and replicas': ['ClusterOptions', 'ReplicaOptions', 'TlsOptions', 'TlsSource'],
  Experiments: [
    'CellOptions',
    'StressOptions',
    'StressVariant',
    'AdviseOptions',
    'AblateOptions',
    'Figure16Options',
    'LongLinksOptions',
    'ExperimentRun',
    'ReportOptions',
  ],
  'Calls and faults': [
    'CallOptions',
    'StartOptions',
    'WaitForOptions',
    'ProposeOptions',
    'NodeProposeOptions',
    'ReadOptions',
    'LogOptions',
    'LinkPolicy',
    'LinkPolicyInput',
    'MessageKind',
    'Delay',
    'Burden',
  ],
};

/** The type of the options that the flags of each command set. */
const commandTypes: Readonly<Record<string, string>> = {
  up: 'ClusterOptions',
  bench: 'CellOptions',
  stress: 'StressOptions',
  advise: 'AdviseOptions',
  ablate: 'AblateOptions',
  'figure-16': 'Figure16Options',
  'wide-area': 'LongLinksOptions',
  dynatune: 'LongLinksOptions',
};

const placesHeading = 'Where cluster options apply';

/** The one description of an option. */
interface Description {
  readonly item: Item;
  readonly field: Field;
}

export function optionsPage(
  commands: readonly Command[],
  find: (name: string) => Item,
  locate: Locate,
): string {
  const all = Object.values(optionTypes)
    .flat()
    .map(find)
    .flatMap((item) => item.fields.map((field) => ({ item, field })));
  const texts = new Map(all.map(({ field }) => [field, renderField(field, locate)]));
  const describe = (field: Field): Description =>
    all.find((other) => texts.get(other.field) === texts.get(field)) as Description;

  const optionOfFlag = new Map<Flag, Field>();
  for (const flag of commands.flatMap(({ flags }) => flags)) {
    const field = optionOf(flag, find);
    if (field !== undefined) optionOfFlag.set(flag, describe(field).field);
  }
  const renderOption = (field: Field): string => {
    const [flag] = [...optionOfFlag].find(([, option]) => option === field) ?? [];
    return renderField(field, locate, flag && flagText(flag));
  };
  const renderType = (item: Item): string =>
    paragraphs([
      `### ${item.name}`,
      item.signature.startsWith('type ') ? code(item.signature) : '',
      item.doc.text,
      lines(item.fields.filter((field) => describe(field).item === item).map(renderOption)),
      ...sharedOptions(item, item.fields.map(describe), locate),
      lines(variantsOf(item, locate)),
      ...examplesOf(item.doc),
    ]);

  return paragraphs([
    'A flag that sets an option of the API is described with that option, so search this page for its name. ' +
      'Times are in milliseconds. `?` marks an option that you may omit, and one that is `undefined` counts as absent.',
    contents(['Commands', ...Object.keys(optionTypes), placesHeading]),
    '## Commands',
    'Each command takes `--help`. `--help-all` adds its rarer flags, further examples, and the faults and loads ' +
      'that it accepts. `electorate --version` prints the version.',
    contents(commands.map(({ name }) => `electorate ${name}`)).replaceAll('[electorate ', '['),
    renderCommands(commands, (flag) => optionOfFlag.has(flag), optionLinks(locate, find)),
    ...Object.entries(optionTypes).flatMap(([heading, names]) => [
      `## ${heading}`,
      ...names.map(find).map(renderType),
    ]),
    placesSection(),
  ]);
}

/** Returns the option that a flag sets, or undefined if only the command line has it. */
function optionOf({ command, path }: Flag, find: (name: string) => Item): Field | undefined {
  const type = commandTypes[command];
  if (type === undefined) return undefined;
  const own = find(type).fields.find((field) => field.path === path);
  return own ?? find('ClusterOptions').fields.find((field) => `cluster.${field.path}` === path);
}

/** Returns the links to the types whose options the flags of each command set. */
function optionLinks(locate: Locate, find: (name: string) => Item): Map<string, string> {
  const links = Object.entries(commandTypes).map(([command, type]) => {
    const hasCluster = find(type).fields.some(({ path }) => path === 'cluster');
    const types = hasCluster ? [type, 'ClusterOptions'] : [type];
    return [command, types.map((name) => linkTo(find(name), locate)).join(' and ')] as const;
  });
  return new Map(links);
}

/** Adds the example of the help, because a flag may have a notation of its own. */
function flagText({ usage, about }: Flag): string {
  const [, example] = /e\.g\. ([^;]*)/u.exec(about) ?? [];
  const text = `**Flag:** ${code(usage)}`;
  return example === undefined ? text : `${text}, such as ${example.split(' or ').map(code).join(' or ')}`;
}

/** Names the options of a type that another type describes. The name of a group stands for its members. */
function sharedOptions(item: Item, descriptions: readonly Description[], locate: Locate): string[] {
  const homes = new Set(descriptions.map((each) => each.item).filter((home) => home !== item));
  return [...homes].map((home) => {
    const paths = descriptions.filter((each) => each.item === home).map(({ field }) => field.path);
    const names = paths.filter((path) => !path.includes('.')).map(code);
    return `As in ${linkTo(home, locate)}: ${names.join(', ')}.`;
  });
}

/** Lists the variants of a union, each with its fields. */
function variantsOf({ variants }: Item, locate: Locate): string[] {
  return variants.flatMap(({ name, doc, fields }) => [
    entry(code(`type: '${name}'`), doc),
    ...fields.map((field) => `  ${renderField(field, locate)}`),
  ]);
}

function linkTo({ name, symbol }: Item, locate: Locate): string {
  return `[${name}](${locate(symbol)})`;
}

/** Tabulates the field `applies` of the cluster options. */
function placesSection(): string {
  const words = { true: 'yes', false: 'refused', unused: 'refused, unless a real case uses it' };
  const head = ['Option', 'Replica', 'With `hosts`', 'Simulated cluster', 'Simulated benchmark case'];
  const rows = Object.entries(clusterOptionTable).flatMap(([name, { applies }]) => {
    if (applies === 'everywhere') return [];
    const { replica, hosts, simulation, simulatedCase } = applies;
    const inReplica = name === 'dataDir' ? 'its own option' : words[`${replica}`];
    return [[code(name), inReplica, ...[hosts, simulation, simulatedCase].map((each) => words[`${each}`])]];
  });
  return paragraphs([
    `## ${placesHeading}`,
    'Clusters and cases always accept the default value. Only `Cluster.start` takes the cluster options `engine`, ' +
      '`audit` and `trace`. Options without a row apply everywhere.',
    lines([head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`)),
  ]);
}
