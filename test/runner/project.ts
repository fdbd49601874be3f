/** A small project with the real set-up, compiler, test runner and AVA, which builds in about a second. */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { cpSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { linkPackages, packagePath } from '../support/packages.js';

/** Paths are relative to the project, and `args` are those of `node`. */
export interface Project {
  at(path: string): string;
  /** Gives each file the same old modification time, so that only its content shows a change. */
  write(path: string, text: string): void;
  run(...args: string[]): { status: number | null; output: string };
  start(...args: string[]): ChildProcessWithoutNullStreams;
}

/** The script behind `npx ava`. */
export const ava: string = packagePath('ava', 'entrypoints/cli.js');

const root = new URL('../../../', import.meta.url);
const compilerOptions = {
  module: 'nodenext',
  lib: ['es2023'],
  types: [],
  skipLibCheck: true,
  sourceMap: true,
};
const files = {
  'package.json': '{ "type": "module" }',
  'tsconfig.json': JSON.stringify({
    compilerOptions: { ...compilerOptions, rootDir: '.', allowJs: true },
    include: ['src', 'test', 'tools/bundle.ts'],
  }),
  'src/report/live/browser/tsconfig.json': JSON.stringify({ compilerOptions }),
  'src/report/live/browser/page.ts': '',
  'tools/bundle.ts': '',
  'src/value.ts': 'export const value: number = 1;',
  'test/a.test.ts': `import test from 'ava';
    import { value } from '../src/value.js';

    test('first', (t) => t.is(value, 1));
    test('second', (t) => t.truthy(value));`,
};

/** Creates the project, not yet built, and removes it after the test. */
export async function createProject(t: ExecutionContext): Promise<Project> {
  const folder = await temporaryFolder();
  t.teardown(async () => await folder[Symbol.asyncDispose]());
  const at = (path: string): string => join(folder.path, path);
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
    utimesSync(at(path), 1, 1);
  };
  for (const [path, text] of Object.entries(files)) write(path, text);
  for (const path of ['ava.config.mjs', 'tools/build.mjs', 'tools/setup'])
    cpSync(new URL(path, root), at(path), { recursive: true });
  cpSync(new URL('dist/test/runner', root), at('test/runner'), {
    recursive: true,
    filter: (file) => !/(?:\.test\.js|project\.js|\.ts|\.map)$/u.test(file),
  });
  linkPackages(folder.path);
  const options = { cwd: folder.path, timeout: 120_000 };
  return {
    at,
    write,
    run(...args) {
      const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
      return { status, output: `${stdout}${stderr}` };
    },
    start: (...args) => spawn(process.execPath, args, options),
  };
}
