/**
 * A build step that bundles the main entry point, because Node.js spends a millisecond of CPU time on finding and
 * reading each ES module. Every bundled module is replaced by a file that re-exports from the bundle. Each class
 * and each variable therefore still exists once, whichever entry point or test imports it.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { bundleModules, specifierOf } from './pack-modules.js';

/** Run it last, because it replaces the modules from which the other bundles are built. */
export async function packMain(root: string): Promise<void> {
  const source = join(root, 'dist/src');
  const outfile = join(source, 'packed/main.js');
  // A state machine's thread loads the built-in map, and must not pay for the whole bundle.
  const shared = await modulesOf(join(source, 'machine/map.js'));
  const files = (await modulesOf(join(source, 'index.js'))).filter((file) => !shared.includes(file));
  const modules = await Promise.all(
    files.map(async (file) => {
      const prefix = relative(source, file).slice(0, -'.js'.length).replaceAll(/\W/gu, '_');
      const names = Object.keys((await import(pathToFileURL(file).href)) as object);
      return { file, names: names.map((name) => ({ name, alias: `${prefix}$${name}` })) };
    }),
  );
  const fromBundle = (file: string): string => specifierOf(dirname(outfile), file);
  const leaveOthers: Plugin = {
    name: 'leave other modules',
    setup: ({ onResolve }) => {
      onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
        const file = resolve(resolveDir, path);
        return files.includes(file) ? null : { path: fromBundle(file), external: true };
      });
    },
  };
  const contents = modules.map(({ file, names }) =>
    reExport(
      names.map(({ name, alias }) => `${name} as ${alias}`),
      fromBundle(file),
    ),
  );
  await bundleModules(
    {
      absWorkingDir: root,
      stdin: { contents: contents.join(''), resolveDir: dirname(outfile) },
      outfile,
      format: 'esm',
      plugins: [leaveOthers],
    },
    (file) => `new URL(${JSON.stringify(fromBundle(file))}, import.meta.url)`,
  );
  for (const { file, names } of modules) {
    const clauses = names.map(({ name, alias }) => `${alias} as ${name}`);
    writeFileSync(file, reExport(clauses, specifierOf(dirname(file), outfile)));
    rmSync(`${file}.map`);
  }
}

/** Lists the module and those of ours that it imports statically. */
async function modulesOf(entry: string): Promise<string[]> {
  const skipLazy: Plugin = {
    name: 'skip lazy modules',
    setup: ({ onResolve }) => {
      onResolve({ filter: /^\./ }, ({ kind }) => (kind === 'dynamic-import' ? { external: true } : null));
    },
  };
  const { metafile } = await build({
    entryPoints: [entry],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    metafile: true,
    write: false,
    plugins: [skipLazy],
  });
  return Object.keys(metafile.inputs).map((file) => resolve(file));
}

function reExport(clauses: readonly string[], from: string): string {
  return `export { ${clauses.join(', ')} } from '${from}';\n`;
}
