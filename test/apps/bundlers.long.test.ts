/** An application that a bundler has packed either works, or is refused with the remedy. */
import { execFile } from 'node:child_process';
import { chmod, copyFile, cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import ava, { type ExecutionContext } from 'ava';
import { build } from 'esbuild';
import { testRequiring } from '../support/requirements.js';
import { Installation, type Project } from './project.js';
import type { Tool } from './tools.js';

const test = testRequiring('posix').serial;

let installing: Promise<Installation> | undefined;
const installation = (): Promise<Installation> => (installing ??= Installation.create());
ava.after.always(async () => await (await installing)?.[Symbol.asyncDispose]());

const app = `import { Cluster, ElectorateError, Replica } from 'electorate';
import { runExperiment } from 'electorate/lab';
const replica = { id: 'a', group: 'g', members: { a: '127.0.0.1:7400' }, dataDir: 'data' };
const calls = {
  cluster: () => Cluster.start({ nodes: 1 }).then((cluster) => cluster.propose(1).finally(() => cluster.stop())),
  simulation: () => Cluster.start({ engine: 'simulation' }).then((cluster) => cluster.propose(1).finally(() => cluster.stop())),
  lab: () => runExperiment('bench', [{ engine: 'simulation', elections: 1 }]),
  replica: () => Replica.start(replica).then((started) => started.stop()),
};
async function main() {
  for (const name of process.argv.slice(2))
    console.log(await calls[name]().then(() => 'works', (error) => error instanceof ElectorateError ? error.code + ' ' + error.message : error));
}
main();`;

interface Bundler {
  readonly tool: Tool | null;
  /** Packs `app.js` into the folder `out`, and returns the name of the bundle. */
  pack(project: Project, external: readonly string[]): Promise<string>;
}

const esbuild = (format: 'esm' | 'cjs', name: string): Bundler => ({
  tool: null,
  async pack({ path }, external) {
    const files = { absWorkingDir: path, entryPoints: ['app.js'], outfile: `out/${name}` };
    await build({
      ...files,
      bundle: true,
      platform: 'node',
      format,
      external: [...external],
      logLevel: 'error',
    });
    return name;
  },
});

const bundlers: Readonly<Record<string, Bundler>> = {
  'esbuild as an ES module': esbuild('esm', 'app.mjs'),
  'esbuild as CommonJS': esbuild('cjs', 'app.cjs'),
  webpack: {
    tool: 'webpack',
    async pack(project, external) {
      const config = {
        mode: 'production',
        target: 'node',
        entry: './app.js',
        output: { path: join(project.path, 'out'), filename: 'app.cjs', chunkFilename: '[id].cjs' },
        optimization: { minimize: false },
      };
      const externals = external.length === 0 ? '[]' : '[/^electorate/]';
      await writeFile(
        join(project.path, 'pack.cjs'),
        `require('webpack')({ ...${JSON.stringify(config)}, externals: ${externals}, externalsType: 'commonjs' }, (error, stats) => {
          if (error || stats.hasErrors()) throw error ?? new Error(stats.toString('errors-only'));
        });`,
      );
      await project.run('node pack.cjs');
      return 'app.cjs';
    },
  },
  ncc: {
    tool: 'ncc',
    async pack(project, external) {
      const flags = external.map((name) => `--external ${name}`).join(' ');
      await project.run(`ncc build app.js --out out --no-cache --quiet ${flags}`);
      return 'index.js';
    },
  },
  Vite: {
    tool: 'vitest',
    async pack(project, external) {
      const config = {
        ssr: { noExternal: true, external },
        build: { ssr: 'app.js', outDir: 'out', rollupOptions: { output: { entryFileNames: 'app.mjs' } } },
      };
      await writeFile(join(project.path, 'vite.config.js'), `export default ${JSON.stringify(config)};`);
      await project.run('vite build');
      return 'app.mjs';
    },
  },
};

async function projectWith(t: ExecutionContext, tool: Tool | null, source = app): Promise<Project> {
  t.timeout(300_000);
  const files = { 'package.json': '{ "type": "module" }', 'app.js': source };
  return await (await installation()).project(tool, files);
}

for (const [name, { tool, pack }] of Object.entries(bundlers)) {
  test(`a bundle of ${name} is refused with the remedy, in place and moved away`, async (t) => {
    const project = await projectWith(t, tool);
    const bundle = await pack(project, []);
    const refusals = /^(?:startFailed .*mark it as external.*\n){4}$/u;
    t.regex(await project.run(`node out/${bundle} cluster simulation replica lab`), refusals);
    t.false((await readdir(project.path)).includes('data'));

    const elsewhere = await mkdtemp(join(tmpdir(), 'electorate-moved-'));
    t.teardown(() => rm(elsewhere, { recursive: true }));
    await cp(join(project.path, 'out'), elsewhere, { recursive: true });
    await rm(project.path, { recursive: true });
    const command = [bundle, 'cluster', 'simulation', 'replica', 'lab'];
    t.regex((await promisify(execFile)(process.execPath, command, { cwd: elsewhere })).stdout, refusals);
  });

  test(`a bundle of ${name} works with the package marked as external`, async (t) => {
    const project = await projectWith(t, tool);
    const bundle = await pack(project, ['electorate', 'electorate/lab']);
    t.is(await project.run(`node out/${bundle} cluster simulation lab`), 'works\nworks\nworks\n');
  });
}

/** macOS would need a signature. */
const executableTest = testRequiring('linux').serial;

async function buildExecutable(project: Project): Promise<void> {
  const main = `out/${await esbuild('cjs', 'app.cjs').pack(project, [])}`;
  const config = { main, output: 'app.blob', disableExperimentalSEAWarning: true };
  await writeFile(join(project.path, 'sea.json'), JSON.stringify(config));
  await project.run('node --experimental-sea-config sea.json');
  await copyFile(process.execPath, join(project.path, 'app'));
  await chmod(join(project.path, 'app'), 0o755);
  await project.run(
    'postject app NODE_SEA_BLOB app.blob --sentinel-fuse NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2',
  );
}

executableTest(
  'a single executable runs the installed package on threads, and refuses the rest',
  async (t) => {
    const source = `import { createRequire } from 'node:module';
    import * as packed from 'electorate';
    const installed = createRequire(process.execPath)('electorate');
    async function main() {
      for (const [{ Cluster }, placement] of [[packed, 'threads'], [installed, 'threads'], [installed, 'processes']])
        console.log(await Cluster.start({ nodes: 1, placement })
          .then((cluster) => cluster.propose(1).finally(() => cluster.stop()))
          .then(() => 'works', (error) => error.code + ' ' + error.message));
    }
    // A copy that was started as a node's process must not start further ones.
    if (process.argv[2] === 'first') main();`;
    const project = await projectWith(t, 'postject', source);
    await buildExecutable(project);
    t.regex(
      await project.run('./app first'),
      /^startFailed .*createRequire\(process\.execPath\).*\nworks\nstartFailed .*single executable.*'threads'.*\n$/u,
    );
  },
);
