/**
 * A build step that bundles the threads of clusters and replicas, each into one CommonJS file. Node.js
 * reads every ES module through the thread pool, which the application may keep busy, but reads CommonJS
 * synchronously. One file also loads faster than a hundred.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { bundleAsCommonJs } from './pack-modules.js';

/** The entry points in `workers/` that are bundled. They cannot use `await` at the top level. */
export const bundledThreads: readonly string[] = [
  'raft-node',
  'cached-node',
  'store-writer',
  'state-machine',
  'file-writer',
  'supervisor',
  'replica',
];

/** Leaves out large libraries that few threads need, because a thread parses all of its bundle. */
const leaveLibraries: Plugin = {
  name: 'leave libraries',
  setup: ({ onResolve }) => {
    onResolve({ filter: /^prom-client$/ }, () => ({ path: './prom-client.js', external: true }));
    // This module is imported lazily, and shares no class or state with the others.
    const path = '../../src/network/certificates.js';
    onResolve({ filter: /\/certificates\.js$/ }, () => ({ path, external: true }));
  },
};

/** Writes the bundles to `dist/workers/bundled`, and makes the compiled modules start those. */
export async function packThreads(root: string): Promise<void> {
  const outdir = join(root, 'dist/workers/bundled');
  mkdirSync(outdir, { recursive: true });
  // The extension `.cjs` would do too, but the file tracers of deployment tools follow only `.js`.
  writeFileSync(join(outdir, 'package.json'), '{ "type": "commonjs" }\n');
  pointToBundles(join(root, 'dist/src'));
  await build({
    absWorkingDir: root,
    entryPoints: ['prom-client'],
    outfile: join(outdir, 'prom-client.js'),
    bundle: true,
    platform: 'node',
    minify: true,
    lineLimit: 200,
  });
  await bundleAsCommonJs(outdir, {
    absWorkingDir: root,
    entryPoints: bundledThreads.map((name) => join(root, 'dist/workers', `${name}.js`)),
    outdir,
    inject: [join(root, 'dist/src/base/linked-coverage.js')],
    plugins: [leaveLibraries],
  });
}

function pointToBundles(folder: string): void {
  const entry = new RegExp(`(?<=new URL\\('[./]+workers/)(?=(?:${bundledThreads.join('|')})\\.js')`, 'gu');
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.js')) continue;
    const text = readFileSync(join(folder, name), 'utf8');
    const changed = text.replaceAll(entry, 'bundled/');
    if (changed !== text) writeFileSync(join(folder, name), changed);
  }
}
