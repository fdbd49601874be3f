/**
 * A step of the build: puts the modules of a node's thread into a few files. Each life of a node loads them anew, and to find and link
 * them one by one takes a third of a cluster's start.
 */
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { build, transformSync, type Plugin } from 'esbuild';

/** CommonJS asks for modules in this way. */
export const requireBanner =
  "import{createRequire}from'node:module';const require=createRequire(import.meta.url);";

export async function packNode(root: string): Promise<void> {
  const outdir = join(root, 'dist/workers');
  await build({
    absWorkingDir: root,
    entryPoints: [join(outdir, 'raft-node.js')],
    outdir,
    chunkNames: 'raft-node.[name]-[hash]',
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
