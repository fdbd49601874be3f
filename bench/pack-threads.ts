/**
 * A step of the build: puts the modules of a node's thread, and those of the supervisor's, into a few files. Each thread loads its modules
 * anew, and to find and link them one by one takes a third of a cluster's start.
 */
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { build, transformSync, type Plugin } from 'esbuild';

/** Files of `workers`. They run no code of users, who would meet each class twice. */
export const packedThreads: readonly string[] = ['raft-node', 'supervisor'];

/** CommonJS asks for modules in this way. */
export const requireBanner =
  "import{createRequire}from'node:module';const require=createRequire(import.meta.url);";

export async function packThreads(root: string): Promise<void> {
  const outdir = join(root, 'dist/workers');
  for (const thread of packedThreads) {
    await build({
      absWorkingDir: root,
      entryPoints: [join(outdir, `${thread}.js`)],
      outdir,
      chunkNames: `${thread}.[name]-[hash]`,
      allowOverwrite: true,
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'node20.19',
      banner: { js: requireBanner },
      plugins: [requireLibraries, keepUrls(outdir)],
    });
  }
}

/** Libraries stay outside. `import` would search their text for the names of exports first; `require` does not. */
const requireLibraries: Plugin = {
  name: 'require libraries',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[@a-z][^:]*$/ }, ({ path, kind }) =>
      kind === 'require-call' ? { path, external: true } : { path, namespace: 'library' },
    );
    onLoad({ filter: /./, namespace: 'library' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};

/** Each module keeps its own URL, from which it finds the entry points of other threads. */
function keepUrls(outdir: string): Plugin {
  return {
    name: 'keep URLs',
    setup: ({ onLoad }) => {
      onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
        const text = readFileSync(path, 'utf8');
        if (!text.includes('import.meta.url')) return null;
        const way = JSON.stringify(relative(outdir, path).replaceAll(sep, '/'));
        const { code } = transformSync(text, { define: { 'import.meta.url': 'moduleUrl' } });
        return { contents: `const moduleUrl = new URL(${way}, import.meta.url);\n${code}` };
      });
    },
  };
}
