/** What a user gets who installs the package into an empty project. */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { freePorts } from '../runtime/network/support.js';
import { packagePath } from '../support/packages.js';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Uses every part of the public API that has its own type. */
const program = `
import { runExperiment, type CellOptions } from 'electorate/lab';
import type ReplicatedMap from 'electorate/map';
import { Cluster, ElectorateError, type ClusterEvent, type ClusterOptions, type NodeStatus } from 'electorate';

const options: ClusterOptions = { nodes: 3, store: 'memory', electionTimeoutMs: 1000 };
const cluster: Cluster = await Cluster.start(options);
const unsubscribe: () => void = cluster.subscribe((event: ClusterEvent) => {
  if (event.type === 'voteRefused') console.log(event.node, event.reason.toUpperCase(), event.atMs.toFixed(1));
});
interface Order {
  readonly id: number;
  readonly note?: string;
}
const order: Order = { id: 7 };
await cluster.propose(order);
const { id, term } = await cluster.waitForLeader({ signal: AbortSignal.timeout(60_000) });
const status: NodeStatus = await cluster.node(id).status();
console.log(term === status.term, status.role);
try {
  cluster.node('n9');
} catch (error) {
  if (error instanceof ElectorateError) console.log(error.code);
}
unsubscribe();
await cluster.stop();
const stateMachine = import.meta.resolve('electorate/map');
const map = await Cluster.start<ReplicatedMap<Order>>({ ...options, stateMachine });
const { result } = await map.propose({ set: 'first', to: order, if: null });
const { first } = await map.read({ get: 'first' });
const found: Order | undefined = first;
console.log(result satisfies boolean, found?.id);
await map.stop();
const cell: CellOptions = { engine: 'simulation', elections: 3 };
const { cells } = await runExperiment('bench', [cell]);
console.log(cells[0]?.elections.length);
`;

const compilerOptions = {
  target: 'es2022',
  module: 'nodenext',
  strict: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: false,
  types: ['node'],
};

const replica = `
import { Replica } from 'electorate';

const started = await Replica.start({ id: 'a', group: 'alone', members: { a: '127.0.0.1:PORT' }, dataDir: 'a', monitorAt: '127.0.0.1:0' });
for await (const { term } of started.leadership()) {
  console.log('a leads term', term);
  await started.stop();
}
`;

/** Runs npm, and returns its output. */
export async function npm(cwd: string, ...arguments_: readonly string[]): Promise<string> {
  const { stdout } = await run('npm', ['--loglevel=error', '--no-audit', '--no-fund', ...arguments_], {
    cwd,
  });
  return stdout;
}

/** Packs the package into the folder, and returns the tarball's path from there. */
export async function packed(folder: string): Promise<string> {
  // Skip the build: the package is already built, and rebuilding would break other running tests.
  return `./${await npm(root, 'pack', '--silent', '--ignore-scripts', '--pack-destination', folder)}`.trim();
}

/** Measures everything that was installed. */
async function sizeOf(folder: string): Promise<{ packages: number; megabytes: number; addons: string[] }> {
  const files = await readdir(folder, { recursive: true, withFileTypes: true });
  const sizes = await Promise.all(
    files
      .filter((file) => file.isFile())
      .map(async ({ parentPath, name }) => (await stat(join(parentPath, name))).size),
  );
  const { packages } = JSON.parse(await readFile(join(folder, '.package-lock.json'), 'utf8')) as {
    packages: object;
  };
  return {
    packages: Object.keys(packages).length,
    megabytes: sizes.reduce((sum, size) => sum + size, 0) / 1e6,
    addons: files.map(({ name }) => name).filter((name) => /\.(?:node|gyp)$/u.test(name)),
  };
}

/** Declares the test that installs the package from the source that `find` returns. */
export function testInstallation(source: string, find: (folder: string) => Promise<string>): void {
  test.serial(
    `${source} installs into an empty project, where types, scripts and commands work`,
    async (t) => {
      t.timeout(900_000);
      const folder = await mkdtemp(join(tmpdir(), 'electorate-package-'));
      t.teardown(() => rm(folder, { recursive: true }));
      const runScript = async (name: string, script: string): Promise<string> => {
        await writeFile(join(folder, name), script);
        return (await run(process.execPath, [name], { cwd: folder })).stdout;
      };

      await npm(folder, 'init', '-y');
      await npm(folder, 'install', '--prefer-offline', await find(folder));
      const installed = join(folder, 'node_modules/electorate');
      t.deepEqual((await readdir(installed)).toSorted(), [
        'CHANGELOG.md',
        'LICENSE',
        'README.md',
        'SECURITY.md',
        'THIRD-PARTY-NOTICES.md',
        'data',
        'dist',
        'docs',
        'examples',
        'package.json',
        'src',
        'tools',
        'workers',
      ]);
      t.deepEqual((await readdir(join(installed, 'dist'))).toSorted(), ['src', 'workers']);
      const { packages, megabytes, addons } = await sizeOf(join(folder, 'node_modules'));
      t.log(`${packages} packages, ${megabytes.toFixed(1)} MB`);
      t.true(packages <= 10 && megabytes <= 23);
      t.deepEqual(addons, []);

      const pages = ['README.md', 'docs/scripts.md'].map((page) => readFile(join(root, page), 'utf8'));
      const readme = (await Promise.all(pages)).join('');
      const shown = (name: string): string =>
        new RegExp(`<!-- ${name} -->\\s*\`\`\`\\w*\\n(.*?)\`\`\``, 'su').exec(readme)?.[1] ?? '';
      t.regex(await runScript('ten.mjs', shown('ten lines')), /is isolated, n\d leads term \d+\n$/u);
      t.is(await runScript('state.mjs', shown('state')), "{ color: 'red' }\nfalse\n");
      const [port] = await freePorts(1);
      t.regex(
        await runScript('replica.mjs', replica.replace('PORT', String(port))),
        /^a leads term \d{9,}\n$/u,
      );
      const bench = [
        'electorate',
        'bench',
        '--engine',
        'simulation',
        '--elections',
        '20',
        '--report',
        'report.html',
      ];
      t.regex((await run('npx', bench, { cwd: folder })).stdout, /Election latency: /u);
      t.regex(await readFile(join(folder, 'report.html'), 'utf8'), /<svg/u);
      await run('npx', ['electorate', 'certificates', '--out', 'tls', 'a'], { cwd: folder });

      await writeFile(join(folder, 'program.mts'), program);
      await writeFile(
        join(folder, 'tsconfig.json'),
        JSON.stringify({ compilerOptions, files: ['program.mts'] }),
      );
      // Only these two: everything else the types need must come with the package.
      await mkdir(join(folder, 'node_modules/@types'), { recursive: true });
      await symlink(packagePath('@types/node'), join(folder, 'node_modules/@types/node'), 'dir');
      await run(process.execPath, [packagePath('typescript', 'bin/tsc'), '-p', folder]);
      const { stdout } = await run(process.execPath, [join(folder, 'program.mjs')]);
      t.regex(stdout, /true leader\nunknownNode\ntrue 7\n3\n/u);
    },
  );
}
