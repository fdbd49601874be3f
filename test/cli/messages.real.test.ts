/** Runs commands in this process: the wording and the layout of their messages. */
import test, { type ExecutionContext } from 'ava';
import { inProcess } from './in-process.js';
import { replace } from '../support/replace.js';

for (const line of [
  'simulate --seeds 1 --seed 1 --threads 1 --profile replicas --nodes 1',
  // The history of this seed adds no member.
  'simulate --replay 4 --profile replicas --nodes 1',
  'explore --states 1 --nodes 1 --terms 1 --log-length 1 --in-flight 1 --crashes 1',
]) {
  test.serial(`a count of one has a singular noun: ${line}`, async (t) => {
    const { stdout } = await inProcess(line.split(' '));
    t.regex(stdout, /\b1\snode\b/u);
    t.notRegex(stdout, /(?<![\w.,])1\s(?:histor|node|seed|term|entr|message|state|fault|step|crash)\w*s\b/u);
  });
}

/** Runs a command whose stderr looks like a terminal of 40 columns, and returns all that it writes there. */
async function onTerminal(
  t: ExecutionContext,
  args: readonly string[],
  interrupt?: { readonly at: string; readonly by: 'SIGINT' },
): Promise<string> {
  t.teardown(replace(process.stderr, { isTTY: true, columns: 40 }));
  return (await inProcess(args, interrupt && { interrupt })).stderr;
}

test.serial('warnings and errors about flags wrap at the width of a terminal', async (t) => {
  const output = await onTerminal(t, 'stress --json a --json b --duration 3'.split(' '));
  t.regex(output, /warning: --json.*error: Expected/su);
  t.deepEqual(
    output.split('\n').filter((line) => line.length > 40),
    [],
  );
});

test.serial(
  'a warning during an experiment replaces the progress bar instead of continuing its line',
  async (t) => {
    const output = await onTerminal(t, ['bench', '--link-delay', '100'], { at: 'warning: ', by: 'SIGINT' });
    t.regex(output.replaceAll('\u001B[K', ''), /░ 0 %.*\rwarning: /su);
  },
);
