/** The reference leaves the supporting types to the declarations, so the package must ship all of them. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import test from 'ava';
import { Project, ts } from 'ts-morph';

const root = new URL('../../../', import.meta.url);
const manifest = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')) as {
  readonly files: readonly string[];
  readonly exports: Readonly<Record<string, { types?: string; require?: { types: string } }>>;
};

/** Applies `files` as npm does: the last pattern that matches decides. `npm pack` would build again. */
function isShipped(path: string): boolean {
  const last = manifest.files.findLast((pattern) => {
    const glob = pattern.replace(/^!/u, '');
    return posix.matchesGlob(path, glob) || path.startsWith(`${glob}/`);
  });
  return last !== undefined && !last.startsWith('!');
}

test('the package ships every declaration that an entry point uses, with its comments', (t) => {
  const project = new Project({ compilerOptions: { module: ts.ModuleKind.NodeNext, types: [] } });
  for (const { types, require } of Object.values(manifest.exports))
    for (const file of [types, require?.types].filter((each) => each !== undefined))
      project.addSourceFileAtPath(fileURLToPath(new URL(file, root)));
  project.resolveSourceFileDependencies();
  const used = project
    .getSourceFiles()
    .map((file) => pathToFileURL(file.getFilePath()).href.slice(root.href.length));

  t.true(used.includes('dist/src/raft/events.d.ts'));
  t.deepEqual(
    used.filter((path) => !isShipped(path)),
    [],
  );
  t.false(isShipped('dist/src/cli/program.d.ts'));
  t.regex(readFileSync(new URL('dist/src/raft/events.d.ts', root), 'utf8'), /\/\*\* .*excluding/u);
});
