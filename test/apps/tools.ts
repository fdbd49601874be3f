/**
 * Installs the real tools that applications use with electorate: test runners, bundlers, process managers, package managers and
 * other runtimes. They are too large to be devDependencies, so npm installs them on first use into the user's cache
 * folder. That needs the registry, so only `*.long.test.ts` files may call these functions.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The pinned package of each tool. A tool is installed as `node_modules/<key>`. */
const packages = {
  attw: '@arethetypeswrong/cli@0.18.6',
  axios: 'axios@1.23.0',
  bun: 'bun@1.5.0',
  deno: 'deno@2.9.10',
  'fake-timers': '@sinonjs/fake-timers@16.0.1',
  jest: 'jest@30.5.2',
  jsdom: 'jsdom@31.3.0',
  libsql: 'libsql@0.5.29',
  ncc: '@vercel/ncc@0.45.0',
  nodemon: 'nodemon@3.1.15',
  'npm-11': 'npm@11.21.3',
  'npm-12': 'npm@12.2.3',
  pm2: 'pm2@7.1.5',
  pnpm: 'pnpm@12.31.0',
  postject: 'postject@1.0.0-alpha.6',
  publint: 'publint@0.3.25',
  tsx: 'tsx@4.23.18',
  // Version 5 is the last that fully supports the `node10` module resolution.
  typescript: 'typescript@5.9.3',
  // This version has no target ES2022.
  'typescript-4': 'typescript@4.5.5',
  // Version 6 is the last with a JavaScript API.
  'typescript-6': 'typescript@6.0.3',
  vitest: 'vitest@5.1.2',
  webpack: 'webpack@5.114.6',
  yarn: '@yarnpkg/cli-dist@4.19.0',
} as const;

export type Tool = keyof typeof packages;

/**
 * Returns a folder in which these tools are installed, with their commands in `node_modules/.bin`. Other tests share
 * the folder, so do not write to it.
 */
export async function toolsFolder(...tools: readonly Tool[]): Promise<string> {
  return await install(Object.fromEntries(tools.toSorted().map((tool) => [tool, `npm:${packages[tool]}`])));
}

/** Returns the path of the `node` binary of a release. */
export async function nodeBinary(release: `${number}.${number}.${number}`): Promise<string> {
  const target = `${process.platform.replace('win32', 'win')}-${process.arch}`;
  const name = target === 'darwin-arm64' ? `node-bin-${target}` : `node-${target}`;
  const folder = await install({ node: `npm:${name}@${release}` });
  return join(folder, 'node_modules/node/bin', process.platform === 'win32' ? 'node.exe' : 'node');
}

/**
 * Installs into a private folder and then renames it. Test processes that run at the same time therefore need no lock
 * and never see half an installation.
 */
async function install(dependencies: Readonly<Record<string, string>>): Promise<string> {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'electorate-test-tools');
  const key = createHash('sha256').update(JSON.stringify([dependencies, process.platform, process.arch]));
  const folder = join(cache, `${Object.keys(dependencies).join('+')}-${key.digest('hex').slice(0, 8)}`);
  if (existsSync(folder)) return folder;
  await mkdir(cache, { recursive: true });
  const draft = await mkdtemp(`${folder}.draft-`);
  try {
    await writeFile(join(draft, 'package.json'), JSON.stringify({ private: true, dependencies }));
    await promisify(execFile)(
      'npm',
      ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'],
      {
        cwd: draft,
        timeout: 280_000,
        // On Windows, npm is a batch file.
        shell: process.platform === 'win32',
      },
    );
    await rename(draft, folder).catch((error: unknown) => {
      // Another process may have finished the same installation first.
      if (!existsSync(folder)) throw error;
    });
    return folder;
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}
