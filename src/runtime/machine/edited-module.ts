/** Lets a thread that outlives an edit of the state machine, as in a simulated upgrade or in watch mode, load the new code. */
import { realpathSync, statSync } from 'node:fs';
import { createRequire, type ResolveHookSync } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { registerHooks } from '../../base/process/load-module.js';
import { sourcesOf } from './module-sources.js';
import { findSource } from './typescript-hooks.js';

/** The text of each file when this thread first read it. */
const firstTexts = new Map<string, string>();
/** The files of each module when it was last read, and the URL that loads them. */
const versions = new Map<string, { readonly texts: Map<string, string>; readonly url: string }>();
/** The number of the edit for which each file was last loaded again. */
const reloads = new Map<string, number>();
let edits = 0;

/** The query parameter that gives an edited module a URL which Node.js has not cached. */
const editParameter = 'electorate-edit';

/**
 * Returns the URL to import. That is `module` itself, which the script may have imported too, until the module or one
 * of its imports changes.
 *
 * @throws if a file has changed that this thread cannot load again
 */
export function currentUrlOf(module: string): string {
  if (!module.startsWith('file:')) return module;
  const source = new URL(findSource(module, module));
  // The import reports a missing file, unless it finds the module in its cache.
  if (!versions.has(module) && !statSync(source, { throwIfNoEntry: false })?.isFile()) return module;
  const root = realpathSync(source);
  const { texts, pinned } = sourcesOf(root);
  const last = versions.get(module);
  if (last !== undefined && isDeepStrictEqual(texts, last.texts)) return last.url;

  const paths = [...texts.keys()];
  const changed = paths.filter(
    (path) => firstTexts.getOrInsert(path, texts.get(path) ?? '') !== texts.get(path),
  );
  const stale = changed.find((path) => pinned.has(path));
  if (stale !== undefined)
    throw new Error(
      `${stale} has changed, and a simulation cannot load it again, because Node.js loads installed packages, symbolic ` +
        "links and the ES modules of a `require` only once. Use `engine: 'threads'`, or a new process",
    );
  const isEdited = last !== undefined || changed.length > 0 || paths.some((path) => reloads.has(path));
  const url = isEdited
    ? reload(
        root,
        source.search,
        paths.filter((path) => !pinned.has(path)),
      )
    : module;
  versions.set(module, { texts, url });
  return url;
}

/** Makes Node.js forget the files. Returns the new URL of `root`. */
function reload(root: string, query: string, paths: readonly string[]): string {
  edits += 1;
  if (edits === 1) registerHooks({ resolve: resolveEdited });
  const { cache } = createRequire(root);
  for (const path of paths) {
    reloads.set(path, edits);
    // CommonJS modules are cached by path.
    delete cache[path];
  }
  return withEdit(pathToFileURL(root).href + query, edits);
}

/** Passes the parameter on from one reloaded file to another. */
const resolveEdited: ResolveHookSync = (specifier, context, next) => {
  const resolved = next(specifier, context);
  const edit = reloadOf(context.parentURL) && reloadOf(resolved.url);
  return edit ? { ...resolved, url: withEdit(resolved.url, edit) } : resolved;
};

function reloadOf(url = ''): number | undefined {
  return url.startsWith('file:') ? reloads.get(fileURLToPath(url)) : undefined;
}

function withEdit(module: string, edit: number): string {
  const url = new URL(module);
  url.searchParams.set(editParameter, String(edit));
  return url.href;
}
