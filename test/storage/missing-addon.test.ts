/** Without LevelDB's native addon, whatever needs a disk store fails at once and names the remedy. */
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../src/index.js';
import { main } from '../cli/electorate.js';
import { temporaryFolder } from '../cluster/support.js';
import { freePorts } from '../network/support.js';

const [port] = await freePorts(1);
const entry = JSON.stringify(import.meta.resolve('../../src/index.js'));
const script = (call: string): string[] => [
  '--input-type=module',
  '--eval',
  `import { Cluster, Replica } from ${entry};
   await ${call}.then((started) => started.stop(), (error) => { console.error(error.message); process.exitCode = 1; });`,
];
const command = (line: string): string[] => [main, ...line.split(' ')];

/** Runs Node.js in a folder that `classic-level` takes for its own, and that has no binary or an invalid one. */
function run(args: readonly string[], folder: string): Promise<{ failed: boolean; output: string }> {
  const env = { ...process.env, CLASSIC_LEVEL_PREBUILD: folder, TMPDIR: folder };
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd: folder, env }, (error, stdout, stderr) =>
      resolve({ failed: error !== null, output: `${stdout}${stderr}`.replaceAll(/\s+/gu, ' ') }),
    );
  });
}

for (const [name, args, binary] of [
  ['a cluster in a temporary folder', script('Cluster.start({ nodes: 1 })'), 'absent'],
  ['a cluster with data', script("Cluster.start({ nodes: 1, dataDir: 'data' })"), 'invalid'],
  ['node processes', script("Cluster.start({ nodes: 1, placement: 'processes' })"), 'absent'],
  [
    'a replica',
    script(`Replica.start({ id: 'a', group: 'g', members: { a: '127.0.0.1:${port}' }, dataDir: 'replica' })
      .then((replica) => replica.waitForLeader().finally(() => replica.stop()))`),
    'absent',
  ],
  ['up', command('up --nodes 1'), 'invalid'],
  ['downgrade', command('downgrade data'), 'absent'],
  ['stress', command('stress --contention none --nodes 1 --duration 1s'), 'absent'],
  ...(process.platform === 'win32'
    ? []
    : [['bench --system', command('bench --system electorate'), 'absent']]),
] as [string, string[], 'absent' | 'invalid'][]) {
  test.serial(`${name} explains an ${binary} addon`, async (t) => {
    await using folder = await temporaryFolder();
    if (args.join(' ').includes("data'") || name === 'downgrade')
      await (await Cluster.start({ nodes: 1, dataDir: join(folder.path, 'data') })).stop();
    if (binary === 'invalid') {
      mkdirSync(join(folder.path, 'build/Release'), { recursive: true });
      writeFileSync(join(folder.path, 'build/Release/classic_level.node'), 'for another platform');
    }
    const { failed, output } = await run(args, folder.path);
    t.true(failed);
    t.regex(output, /Cannot load the native addon .* "npm rebuild classic-level"/u);
    t.notRegex(output, /This is a bug|damaged/u);
  });
}

test.serial('a cluster in memory needs no addon', async (t) => {
  await using folder = await temporaryFolder();
  t.false((await run(script("Cluster.start({ nodes: 1, store: 'memory' })"), folder.path)).failed);
});
