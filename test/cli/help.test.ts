import test from 'ava';
import { checks } from '../../src/cli/checks.js';
import { measuring } from '../../src/cli/experiments.js';
import { loadProgram } from '../../src/cli/program.js';
import { up } from '../../src/cli/up.js';
import { programWith } from './program-with.js';

const specs = [up, ...measuring, ...checks];

/** Returns what commander prints for a command line that starts nothing, at 80 columns. */
function printed(...words: string[]): string {
  const program = programWith(specs);
  let text = '';
  const write = (part: string): void => void (text += part);
  for (const command of program.commands)
    command.configureOutput({ writeOut: write, writeErr: write, getOutHelpWidth: () => 80 });
  try {
    program.parse(words, { from: 'user' });
  } catch {
    // Commander throws instead of exiting.
  }
  return text;
}

for (const { usage, first, legend = [] } of specs) {
  const [name = ''] = usage.split(' ');
  test(`${name} --help has about 60 lines, and --help-all has every flag`, (t) => {
    const short = printed(name, '--help');
    const all = printed(name, '--help-all');
    t.true(short.replace(/^Columns of the report:.*?\n\n/msu, '').split('\n').length <= 70, short);
    for (const sentence of legend)
      for (const text of [short, all]) t.true(text.replaceAll(/\s+/gu, ' ').includes(sentence), sentence);
    const { options = [] } = programWith(specs).commands.find((each) => each.name() === name) ?? {};
    for (const { flags } of options.filter(({ hidden }) => !hidden))
      t.true(all.includes(`  ${flags}`), flags);
    if (first === undefined) return void t.is(short, all);
    t.deepEqual(short.match(/(?<=^ {2})--[\w-]+/gmu), [...first]);
    t.regex(short, new RegExp(`electorate ${name} --help-all.*\\n$`, 'u'));
  });
}

test('a typo of a flag that the short help omits still gets a suggestion', (t) => {
  t.false(printed('bench', '--help').includes('--niceness'));
  t.regex(printed('bench', '--nicenes', '3'), /Did you mean --niceness\?/u);
});

for (const name of ['bench', 'stress'])
  test(`the short help of ${name} explains ~ once, and has the flags of a simulation`, (t) => {
    const help = printed(name, '--help');
    t.is(help.match(/~80 is a random time/gu)?.length, 1);
    for (const flag of ['--engine', '--duration', '--seed']) t.true(help.includes(`\n  ${flag} `), flag);
  });

test('regression: the help of bench offers --runs only with writes', (t) => {
  t.regex(printed('bench', '--help-all'), /--runs <count> +with writes:/u);
});

test('--help leads with the three jobs, and ends with the checks of the protocol', async (t) => {
  const help = (await loadProgram(() => false)).helpInformation();
  const commands = help.match(/(?<=^ {2})[a-z][\w-]*/gmu) ?? [];
  t.deepEqual(commands.slice(0, 3), ['bench', 'up', 'stress']);
  t.deepEqual(commands.slice(-4), ['simulate', 'merge', 'explore', 'scenarios']);
});
