/** Finds the files of a module by following the imports whose specifier is a literal. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import nodeModule, { createRequire, isBuiltin } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { types } from 'node:util';
import { findSource } from './typescript-hooks.js';

export interface Sources {
  /** The text of each file, and the target of each symbolic link. */
  readonly texts: Map<string, string>;
  /** The paths that Node.js loads only once: installed packages, links, and ES modules that `require` has loaded. */
  readonly pinned: Set<string>;
}

const literalImport = /\b(from|import|require)[\s(]*['"]([^'"\n]+)['"]/gu;
const packageFolder = /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?(?:[^/\\]+[/\\])?/u;
const { cache: required } = createRequire(import.meta.url);

/** Reads the module at a real path, and what it imports. Of an installed package, it reads the entry point and manifest. */
export function sourcesOf(path: string): Sources {
  const sources: Sources = { texts: new Map(), pinned: new Set() };
  add(path, false, sources);
  return sources;
}

function add(path: string, isPinned: boolean, sources: Sources): void {
  const { texts, pinned } = sources;
  // Loading the main script again would run it again.
  if (path === process.argv[1] || (isPinned ? pinned : texts).has(path)) return;
  const text = readFileSync(path, 'utf8');
  const manifest = packageFolder.exec(path)?.[0].concat('package.json');
  texts.set(path, text);
  if (isPinned || manifest !== undefined) pinned.add(path);
  if (manifest !== undefined) return add(existsSync(manifest) ? manifest : path, true, sources);
  for (const [, keyword, specifier = ''] of text.matchAll(literalImport)) {
    if (isBuiltin(specifier) || /^electorate(?:\/|$)/u.test(specifier)) continue;
    try {
      const isRequire = keyword === 'require';
      const named = isRequire ? createRequire(path).resolve(specifier) : resolve(specifier, path);
      const imported = realpathSync(named);
      if (named !== imported) {
        texts.set(named, imported);
        pinned.add(named);
      }
      const isRequiredModule = isRequire && types.isModuleNamespaceObject(required[imported]?.exports);
      add(imported, isPinned || isRequiredModule, sources);
    } catch {
      // The match was in a comment, or names no file. The import reports a file that is really missing.
    }
  }
}

/** Returns the path that an `import` in the file at `parent` leads to. */
function resolve(specifier: string, parent: string): string {
  const parentURL = pathToFileURL(parent).href;
  if (specifier.startsWith('.')) return fileURLToPath(new URL(findSource(specifier, parentURL), parentURL));
  // Only a hook lets `import.meta.resolve` start from another module.
  const hooks = nodeModule.registerHooks({
    resolve: (_, context, next) => next(specifier, { ...context, parentURL }),
  });
  try {
    return fileURLToPath(import.meta.resolve(specifier));
  } finally {
    hooks.deregister();
  }
}
