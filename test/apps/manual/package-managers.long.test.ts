/** Installs the package in the ways that the README and docs/integration.md show. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ExecutionContext } from 'ava';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { packageRoot as root } from '../program.js';
import { Project } from '../project.js';
import { codeBlock } from '../readme.js';
import { toolsFolder } from '../tools.js';
import { linesMatching } from './shell-lines.js';

const test = testRequiring('posix').serial;
const gitUrl = `git+${pathToFileURL(root).href.replace(/\/$/u, '')}`;
const usesPackage = 'npx electorate bench --engine simulation --elections 2';

/** Returns a function that runs a command in a new project beside the clone, with this package manager. */
async function projectWith(
  t: ExecutionContext,
  manager: 'npm-11' | 'npm-12' | 'pnpm',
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
  const env = {
    BIN: join(await toolsFolder(manager), 'node_modules/.bin'),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  };
  return (command) => project.run(command.replace(/^p?npm /u, '"$BIN"/$&').replace('git+URL', gitUrl), env);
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
