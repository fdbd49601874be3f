/** Installs the package in the ways that the README and docs/integration.md show. */
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import type { ExecutionContext } from 'ava';
import { temporaryFolder } from '../../cluster/support.js';
import { copyReleased } from '../../released/folders.js';
import { imageOf } from '../../runtime/storage/durability/damages.js';
import { freshFolder } from '../../runtime/storage/folders.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { packed } from '../installed-package.js';
import { packageRoot as root } from '../program.js';
import { Project } from '../project.js';
import { codeBlock } from '../readme.js';
import { toolsFolder } from '../tools.js';
import { linesMatching } from './shell-lines.js';

const test = testRequiring('posix').serial;
const gitUrl = `git+${pathToFileURL(root).href.replace(/\/$/u, '')}`;
const usesPackage = 'npx electorate bench --engine simulation --elections 2';

/** Prints the number of values that a cluster of one node finds in the folder `argv[2]`, after a write. */
const usesFolder = `import { Cluster } from 'electorate';
  await using cluster = await Cluster.start({ nodes: 1, dataDir: process.argv[2] });
  await cluster.propose('new');
  console.log(String((await cluster.node('n1').log()).filter(({ type }) => type === 'command').length));`;

/** Returns a function that runs a command in a new project beside the clone, with this package manager. */
async function projectWith(
  t: ExecutionContext,
  manager: 'npm-11' | 'npm-12' | 'pnpm' | 'yarn',
  files: Record<string, string> = {},
): Promise<(command: string) => Promise<string>> {
  t.timeout(1_200_000);
  const folder = await temporaryFolder();
  t.teardown(() => folder[Symbol.asyncDispose]());
  symlinkSync(root, join(folder.path, 'electorate'));
  const path = join(folder.path, 'project');
  mkdirSync(path);
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files }))
    writeFileSync(join(path, name), text.replaceAll('git+URL', gitUrl));
  const project = new Project(path);
  const registry = new URL(execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim());
  const env = {
    BIN: join(await toolsFolder(manager), 'node_modules/.bin'),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    YARN_NPM_REGISTRY_SERVER: registry.href.replace(/\/$/u, ''),
    YARN_UNSAFE_HTTP_WHITELIST: registry.hostname,
    YARN_GLOBAL_FOLDER: join(folder.path, 'yarn'),
    YARN_ENABLE_TELEMETRY: '0',
  };
  return (command) =>
    project.run(command.replace(/^(?:p?npm|yarn) /u, '"$BIN"/$&').replace('git+URL', gitUrl), env);
}

test('npm installs a built clone', async (t) => {
  const run = await projectWith(t, 'npm-11');
  for (const line of linesMatching(/^npm install \.\.\//u)) await run(line);
  t.regex(await run(usesPackage), /^Election latency/u);
});

test('`npm install-scripts deny` ends the warning of npm 11', async (t) => {
  const run = await projectWith(t, 'npm-11');
  for (const line of linesMatching(/^npm pack/u)) await run(line);
  const [install = ''] = linesMatching(/^npm install \.\//u);
  t.regex(await run(install), /allowScripts/u);
  for (const line of linesMatching(/^npm install-scripts/u)) await run(line);
  t.notRegex(await run('npm ci'), /allowScripts/u);
  t.regex(await run(usesPackage), /^Election latency/u);
});

for (const [manager, add, node] of [
  ['npm-12', 'npm install ', 'node'],
  ['pnpm', 'pnpm add --store-dir store ', 'node'],
  ['yarn', 'yarn add electorate@', 'yarn node'],
] as const)
  test(`${manager} installs the tarball without any setting, and a lasting store works`, async (t) => {
    const run = await projectWith(t, manager, {
      'main.mjs': usesFolder,
      ...(manager === 'yarn' && { 'yarn.lock': '' }),
    });
    const folder = freshFolder(t);
    t.notRegex(await run(`${add}${join(folder, await packed(folder))}`), /classic-level/u);
    t.is(await run(`${node} main.mjs data`), '1\n');
    t.is(await run(`${node} main.mjs data`), '2\n');
  });

test('a store of 0.1.0 stays untouched until the command that its error names has run', async (t) => {
  const run = await projectWith(t, 'npm-11', { 'main.mjs': usesFolder });
  const folder = freshFolder(t);
  await run(`npm install ${join(folder, await packed(folder))}`);
  const dataDir = copyReleased('values', join(folder, 'data'));
  const store = join(dataDir, 'n1');
  writeFileSync(join(store, 'LOCK'), '');
  const before = imageOf(store);
  const start = `node main.mjs ${dataDir}`;
  const { message } = await t.throwsAsync(run(start), { message: /release 0\.1\.0 wrote it/u });
  t.deepEqual(imageOf(store), before);
  await run(/Run `(.*?)`/u.exec(message)?.[1] ?? 'false');
  t.is(await run(start), '15\n');
  await run('npm uninstall classic-level');
  t.is(await run(start), '16\n');
});

test('npm 12 installs from a git URL without a warning about scripts', async (t) => {
  const run = await projectWith(t, 'npm-12', { 'package.json': codeBlock('npm from git') });
  t.notRegex(await run('npm install --allow-git=root git+URL'), /allowScripts/u);
  t.regex(await run(usesPackage), /^Election latency/u);
});

test('pnpm installs from a git URL', async (t) => {
  const run = await projectWith(t, 'pnpm', { 'pnpm-workspace.yaml': codeBlock('pnpm from git') });
  await run('pnpm add --store-dir store git+URL');
  t.regex(await run(usesPackage), /^Election latency/u);
});

test('Yarn installs from an approved git URL', async (t) => {
  // Yarn takes no `file:` URL for a repository.
  const served = freshFolder(t);
  execFileSync('git', ['clone', '--quiet', '--bare', root, join(served, 'electorate.git')]);
  const [port] = await freePorts(1);
  const flags = [
    '--verbose',
    '--export-all',
    '--listen=127.0.0.1',
    `--port=${port}`,
    `--base-path=${served}`,
  ];
  const daemon = spawn('git', ['daemon', ...flags], { stdio: ['ignore', 'ignore', 'pipe'] });
  t.teardown(() => void daemon.kill());
  await once(daemon.stderr, 'data');
  const url = `git://127.0.0.1:${port}/electorate.git`;
  const run = await projectWith(t, 'yarn', {
    'main.mjs': usesFolder,
    'yarn.lock': '',
    '.yarnrc.yml': `approvedGitRepositories: ['${url}']`,
  });
  await run(`yarn add electorate@${url}`);
  t.is(await run('yarn node main.mjs data'), '1\n');
});
