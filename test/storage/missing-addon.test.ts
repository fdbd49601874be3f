/** Without LevelDB's native addon, temporary stores work. Whatever needs a lasting store fails and names the remedy. */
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
  ['a cluster in a kept folder', script('Cluster.start({ nodes: 1, keep: true })'), 'absent'],
  ['a cluster with data', script("Cluster.start({ nodes: 1, dataDir: 'data' })"), 'invalid'],
  ['node processes', script("Cluster.start({ nodes: 1, placement: 'processes', dataDir: 'new' })"), 'absent'],
  [
    'a replica',
    script(`Replica.start({ id: 'a', group: 'g', members: { a: '127.0.0.1:${port}' }, dataDir: 'replica' })
      .then((replica) => replica.waitForLeader().finally(() => replica.stop()))`),
    'absent',
  ],
  ['up', command('up --nodes 1 --data-dir new'), 'invalid'],
  ['downgrade', command('downgrade data'), 'absent'],
  ['stress', command('stress --contention none --nodes 1 --duration 1s --data-dir new'), 'absent'],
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

const hostModule = JSON.stringify(import.meta.resolve('../../src/cluster/hosts/host.js'));
/** Opens a new store, an existing one and that of an added node. */
const useCluster = (
  options: string,
): string => `Cluster.start({ nodes: 1, ${options} }).then(async (cluster) => {
  await cluster.propose('before');
  await cluster.restart('n1');
  await cluster.addNode('n2');
  await cluster.propose('after');
  return cluster;
})`;

for (const [name, args] of [
  ['a cluster in memory', script("Cluster.start({ nodes: 1, store: 'memory' })")],
  ['a temporary cluster of threads', script(useCluster(''))],
  ['a temporary cluster of processes', script(useCluster("placement: 'processes'"))],
  [
    'a cluster on a host',
    script(`import(${hostModule}).then(async ({ openHost }) => {
      const host = await openHost({ host: '127.0.0.1', port: 0 }, null, () => {});
      return await ${useCluster('hosts: [host.address]')}
        .then((cluster) => cluster.stop().then(() => cluster))
        .finally(() => host[Symbol.asyncDispose]());
    })`),
  ],
  ['bench', command('bench --nodes 3 --elections 1 --json result.json')],
  ['stress', command('stress --contention none --nodes 1 --duration 500ms --runs 1 --json result.json')],
] as const) {
  test.serial(`${name} needs no addon`, async (t) => {
    await using folder = await temporaryFolder();
    const { failed, output } = await run(args, folder.path);
    t.false(failed, output);
    t.notRegex(output, /addon/u);
  });
}
