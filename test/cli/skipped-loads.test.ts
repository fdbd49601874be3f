/** Tests what `stress` says before it runs, on an imitation of macOS. */
import test, { type ExecutionContext } from 'ava';
import { announceSkippedLoads } from '../../src/cli/skipped-loads.js';
import { stressCells } from '../../src/lab/experiments/stress.js';
import { resolveCells } from '../../src/lab/run/options/cells.js';
import { replace } from '../support/replace.js';

async function announcement(t: ExecutionContext, contentions: string[]): Promise<string> {
  const cells = resolveCells(stressCells([3, 5].map((nodes) => ({ contentions, cluster: { nodes } }))));
  const real = process.platform;
  let text = '';
  t.teardown(() => Object.defineProperty(process, 'platform', { value: real }));
  Object.defineProperty(process, 'platform', { value: 'darwin' });
  t.teardown(
    replace(process, {
      argv: ['node', '/a b/main.js', 'stress', '--json', "it's", '--contention', contentions.join()],
    }),
  );
  t.teardown(replace(process.stderr, { write: (more: string) => (text += more) }));
  await announceSkippedLoads(cells, undefined);
  return text;
}

test.serial('stress names each reason for a skip once, with a command to paste', async (t) => {
  const text = await announcement(t, [
    'quota:10@leader+burners:1@leader',
    'quota:100m@current-leader',
    'hog:1/2@leader',
  ]);
  t.is(text.match(/skipped/gu)?.length, 1);
  t.is(
    text.split('\n').at(-3),
    String.raw`  node '/a b/main.js' stress --contention stop:90/100@current-leader,hog:1/2@current-leader --json 'it'\''s'`,
  );
});

test.serial('stress announces nothing if every load works', async (t) => {
  t.is(await announcement(t, ['burners:1']), '');
});

for (const [contentions, count] of [
  [['quota:200m'], 1],
  [['quota:200m@all', 'quota:50@pod'], 1],
  [['starve:2@all+quota:200m'], 1],
  [['freeze:80/100'], 0],
] as const)
  test.serial(
    `regression: the substitute of ${contentions.join()} is ${count === 0 ? 'not ' : ''}called the worst case`,
    async (t) => {
      const text = await announcement(t, [...contentions]);
      t.regex(text, /--contention \S*stop:80\/100/u);
      t.is(text.split('worst case: a process that always uses up its quota').length - 1, count);
    },
  );
