/** A TypeScript program that compiles against the declarations of a release compiles against today's. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { Project, ts, type CompilerOptions, type SourceFile } from 'ts-morph';
import { temporaryFolder } from '../cluster/support.js';
import { linkPackages, packagePath } from '../support/packages.js';
import { testRequiring } from '../support/requirements.js';
import { declarationBreaks } from './declaration-breaks.js';
import { releasesBefore, type Release } from './releases.js';
import { extract, history } from './sources.js';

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

/**
 * Releases up to 0.5.0 added required fields to the types of these, such as `ReplicaStatus.work`. Programs now rely on
 * those fields, so they stay. The comparison with 0.5.0 finds any further one.
 */
const releasesWithBrokenFakes = new Set(releasesBefore('0.5.0'));

/** Returns the path of each entry point's declarations, by the name under which a program imports it. */
function entryPointsOf(folder: string): Map<string, string> {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const entries = Object.entries<{ types?: string }>(manifest.exports);
  return new Map(
    entries.flatMap(([path, { types }]) => (types ? [[`electorate${path.slice(1)}`, types] as const] : [])),
  );
}

export const project: Project = new Project({ compilerOptions });

function pairsOf(folder: string): { name: string; old: SourceFile; now: SourceFile }[] {
  const today = entryPointsOf(root);
  return [...entryPointsOf(folder)].map(([name, types]) => ({
    name,
    // The sources of a release declare the same types as its build, and take less time to get.
    old: project.addSourceFileAtPath(join(folder, types.replace(/dist\/(.*)\.d\.ts/u, '$1.ts'))),
    now: project.addSourceFileAtPath(join(root, today.get(name) ?? `the entry point ${name}`)),
  }));
}

/** Declares a test for each of these releases, and returns the function that lists the breaks since one of them. */
export function testDeclarations(releases: readonly Release[]): (release: Release) => string[] {
  let folder: Awaited<ReturnType<typeof temporaryFolder>> | undefined;
  const folderOf = (release: Release): string => join(folder?.path ?? '', release);
  test.serial.before('extract the releases', async () => {
    if (!history.isPresent) return;
    folder = await temporaryFolder();
    linkPackages(folder.path);
    for (const release of releases) await extract(release, ['src'], folderOf(release));
  });
  test.after.always(async () => await folder?.[Symbol.asyncDispose]());
  let pairsByRelease: Map<string, ReturnType<typeof pairsOf>> | undefined;
  const breaksSince = (release: Release): string[] => {
    // Adding a file discards the compiler's work, so all releases are added at once.
    pairsByRelease ??= new Map(releases.map((each) => [each, pairsOf(folderOf(each))]));
    const program = project.getProgram().compilerObject;
    const protectsFakes = !releasesWithBrokenFakes.has(release);
    return (pairsByRelease.get(release) ?? pairsOf(folderOf(release))).flatMap(({ name, old, now }) =>
      declarationBreaks(program, old.getFilePath(), now.getFilePath(), { protectsFakes }).map(
        (text) => `${name}: ${text}`,
      ),
    );
  };
  for (const release of releases)
    testRequiring(history).serial(
      `every entry point still declares what release ${release} declared`,
      (t) => {
        t.deepEqual(breaksSince(release), []);
      },
    );
  return breaksSince;
}
