/** Runs the `bench` commands that the CLI prints for other Raft libraries. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { librarySettings } from '../../src/lab/result/prediction/library-settings.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { measuring } from '../../src/cli/experiments.js';
import { temporaryFolder } from '../cluster/support.js';
import { inProcess } from './in-process.js';

async function run(t: ExecutionContext, line: string): Promise<Result & { readonly stdout: string }> {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'result.json');
  const { code, stdout, stderr } = await inProcess([...line.split(' '), '--seed', '1', '--json', file]);
  t.is(code, 0, stderr);
  t.notRegex(stderr, /warning/u);
  return { ...(JSON.parse(await readFile(file, 'utf8')) as Result), stdout };
}

test.serial('advise prints a command that measures the settings of each library', async (t) => {
  const { advice, stdout } = await run(
    t,
    'advise --design vanilla --nodes 3 --round-trip 2 --flush 3 --loop-lag 400 --elections 500',
  );
  t.regex(stdout, /design: 'vanilla'/u);
  const commands =
    stdout.match(/(?<=^electorate )bench .* --nodes 3 --link-delay 1 --store-delay 3$/gmu) ?? [];
  t.is(commands.length, 3);
  const libraries = advice === null ? [] : librarySettings(advice);
  for (const [at, command] of commands.entries()) {
    const { cells } = await run(t, `${command} --elections 5`);
    t.like(cells[0]?.cell.cluster, { ...libraries[at]?.model });
  }
});

for (const [product, design, electionTimeoutMs, heartbeatMs] of [
  ['etcd', 'etcd', 1000, 100],
  ['Consul', 'hashicorp', 5000, 70],
  ['SOFAJRaft', 'sofajraft', 1000, 100],
] as const)
  test.serial(`the short help of bench has an example with the default times of ${product}`, async (t) => {
    const { examples = [], shortExamples = 0 } = measuring.find(({ usage }) => usage === 'bench') ?? {};
    const example = examples.slice(0, shortExamples).find((line) => line.includes(`--design ${design} `));
    const { cells } = await run(t, `${example} --engine simulation --elections 5`);
    t.like(cells[0]?.cell.cluster, { electionTimeoutMs, electionJitterMs: electionTimeoutMs, heartbeatMs });
  });
