/** What the bundles of our own modules have in common. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';

/** A use of the module's URL. After a double quote it is an example in an error message. */
const moduleUrl = /(?:new URL\('(\.[^']*)', import\.meta\.url\)|import\.meta\.url)(?<!".*)/gu;

/** Returns the source text of an expression for the URL of this file. */
type UrlOf = (file: string) => string;

/**
 * Bundles compiled modules, and keeps their names and lines readable in stack traces.
 *
 * @param urlOf Must return a form that the file tracers of deployment tools understand.
 */
export async function bundleModules(options: BuildOptions, urlOf: UrlOf): Promise<void> {
  const { outputFiles } = await build({
    bundle: true,
    // These receive fixes without a release of ours. comlink's version is pinned, so it is bundled.
    external: ['classic-level', 'ws'],
    mainFields: ['module', 'main'],
    platform: 'node',
    target: 'node20.19',
    sourcemap: true,
    sourcesContent: false,
    logOverride: { 'empty-import-meta': 'error' },
    ...options,
    plugins: [...(options.plugins ?? []), keepUrls(urlOf)],
    write: false,
  });
  for (const { path, text } of outputFiles)
    writeFileSync(path, /\.c?js$/u.test(path) ? restoreClassNames(text) : text);
}

/** Like {@link bundleModules}, for CommonJS files in `folder`. */
export async function bundleAsCommonJs(folder: string, options: BuildOptions): Promise<void> {
  const banner = { js: "'use strict';const { pathToFileURL: __toUrl } = require('node:url');" };
  await bundleModules(
    { ...options, format: 'cjs', banner, plugins: [...(options.plugins ?? []), requireLevel] },
    (file) => `__toUrl(__dirname + ${JSON.stringify(`/${relative(folder, file).replaceAll('\\', '/')}`)})`,
  );
}

/** Turns the lazy import of LevelDB into a `require`, because `import` would wait for the thread pool. */
const requireLevel: Plugin = {
  name: 'require LevelDB',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^classic-level$/ }, ({ kind, path }) =>
      kind === 'dynamic-import' ? { path, namespace: 'required' } : null,
    );
    onLoad({ filter: /^/, namespace: 'required' }, () => ({
      contents: 'export { ClassicLevel } from "classic-level";',
    }));
  },
};

/** Returns the specifier by which a module in `folder` imports `file`. */
export function specifierOf(folder: string, file: string): string {
  return relative(folder, file)
    .replaceAll('\\', '/')
    .replace(/^(?!\.\.\/)/u, './');
}

/** Makes the URLs in each module lead to the same files as before. */
function keepUrls(urlOf: UrlOf): Plugin {
  return {
    name: 'keep URLs',
    setup: ({ onLoad }) => {
      onLoad({ filter: /\.js$/ }, ({ path }) => ({
        contents: readFileSync(path, 'utf8').replaceAll(moduleUrl, (_, target?: string) =>
          target === undefined ? `${urlOf(path)}.href` : urlOf(resolve(dirname(path), target)),
        ),
      }));
    },
  };
}

/**
 * esbuild renames a class that refers to itself, as in `Replica = class _Replica`. Its option `keepNames` would undo
 * that, but slows down every closure. A space replaces the underscore, so that the source map stays valid.
 */
function restoreClassNames(text: string): string {
  const names = new Set([...text.matchAll(/\b(\w+)\s*=\s*class _\1\b/gu)].map(([, name]) => name));
  return text.replaceAll(/\b_(\w+)/gu, (word, name: string) => (names.has(name) ? ` ${name}` : word));
}
