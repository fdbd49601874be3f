/** Helps users who bring the flags and units of other tools. */
import type { Command } from 'commander';

/** The names that other tools use, and our flags for the same thing. A command suggests the first that it has. */
const synonyms: readonly (readonly [foreign: RegExp, flags: readonly string[]])[] = [
  [/^(?:trial|iteration|sample|repetition|repeat|round|count)s?$/u, ['--elections', '--runs', '--seeds']],
  [/^timeouts?(?:-ms)?$/u, ['--election-timeout', '--ranges']],
  [/^(?:server|replica|member|peer|(?:cluster-)?size)s?$/u, ['--nodes']],
  [/^(?:value|payload)-size$/u, ['--value-bytes']],
  [/^(?:disk|storage|write|fsync|flush)-(?:delay|latency)$/u, ['--store-delay']],
  [/^(?:net|network|message)-(?:delay|latency)$/u, ['--link-delay']],
  [/^designs?$/u, ['--design', '--profile', '--profiles']],
];

/** Makes the error about an unknown flag suggest our flag of the same meaning, rather than one of similar spelling. */
export function suggestSynonyms(command: Command): void {
  const fail = command.error.bind(command);
  command.error = (message, details) => {
    const meant = details?.code === 'commander.unknownOption' ? synonymIn(command) : undefined;
    return fail(
      meant === undefined ? message : `${message.split('\n')[0]}\n(Did you mean ${meant}?)`,
      details,
    );
  };
}

function synonymIn(command: Command): string | undefined {
  const { args, options } = command;
  // Commander has removed the known flags, and reports the first of the others.
  const unknown = args.find((arg) => /^-./u.test(arg)) ?? '';
  const word = unknown.toLowerCase().replaceAll(/^-+(?:num-)?|=.*/gsu, '');
  const [, flags = []] = synonyms.find(([foreign]) => foreign.test(word)) ?? [];
  return flags.find((flag) => options.some(({ long }) => long === flag));
}

/** Returns a sentence for each quota that looks like a number of CPUs: one from 1 to below 10, without a unit. */
export function quotaNotes(contentions: string): string[] {
  const amounts = contentions.match(/(?<=\bquota:)[1-9](?:\.\d+)?(?=\s*(?:[/@+,]|$))/giu) ?? [];
  return [...new Set(amounts.map(Number))].map((amount) => {
    const cpus = amount === 1 ? 'one CPU' : `${amount} CPUs`;
    return `quota:${amount} means ${amount} % of a CPU, and not ${cpus} as in Kubernetes. For ${cpus}, write quota:${Math.round(amount * 1000)}m.`;
  });
}
