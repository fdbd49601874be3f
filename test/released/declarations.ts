/** Compares the declarations of every entry point with those of the latest release. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Project, ts, type CompilerOptions } from 'ts-morph';
import { packagePath } from '../support/packages.js';
import { declarationBreaks } from './declaration-breaks.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
export const compilerOptions: CompilerOptions = {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2022,
  lib: ['lib.es2023.d.ts', 'lib.esnext.disposable.d.ts'],
  strict: true,
  exactOptionalPropertyTypes: true,
  types: ['node'],
  typeRoots: [packagePath('@types/node', '..')],
};

/** Returns the path of each entry point's declarations, by the name under which a program imports it. */
function entryPointsOf(folder: string): Map<string, string> {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const entries = Object.entries<{ types?: string }>(manifest.exports);
  return new Map(
    entries.flatMap(([path, { types }]) => (types ? [[`electorate${path.slice(1)}`, types] as const] : [])),
  );
}

export const project: Project = new Project({ compilerOptions });

/** Lists the breaks since the release whose manifest and sources are in this folder. */
export function breaksSince(folder: string): string[] {
  const today = entryPointsOf(root);
  const pairs = [...entryPointsOf(folder)].map(([name, types]) => ({
    name,
    // The sources of a release declare the same types as its build, and take less time to get.
    old: project.addSourceFileAtPath(join(folder, types.replace(/dist\/(.*)\.d\.ts/u, '$1.ts'))),
    now: project.addSourceFileAtPath(join(root, today.get(name) ?? `the entry point ${name}`)),
  }));
  const program = project.getProgram().compilerObject;
  return pairs.flatMap(({ name, old, now }) =>
    declarationBreaks(program, old.getFilePath(), now.getFilePath()).map((text) => `${name}: ${text}`),
  );
}
