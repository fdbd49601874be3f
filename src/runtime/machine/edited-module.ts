/** Lets a thread that outlives an edit of the state machine, as under a test runner in watch mode, load the new code. */
import { readFileSync, realpathSync } from 'node:fs';
import { createRequire, type ResolveHookSync } from 'node:module';
import { pathToFileURL } from 'node:url';
import { registerHooks } from '../../base/process/load-module.js';
import { findSource } from './typescript-hooks.js';

/** The text of each file when it was last read, and the number of the edit that last changed it. */
const files = new Map<string, { readonly text: string; readonly edit: number }>();
let edits = 0;

/** The query parameter that gives an edited module a URL which Node.js has not cached. */
const editParameter = 'electorate-edit';

const relativeImport = /\b(?:from|import|require)[\s(]*['"](\.\.?\/[^'"\n]*)['"]/gu;

/**
 * Returns the URL to import. That is `module` itself, which the script may have imported too, until the module or one
 * of its relative imports changes.
 */
export function currentUrlOf(module: string): string {
  const sources = new Map<string, string>();
  addSources(module, module, sources);
  const isEdited = [...sources].some(([path, text]) => (files.get(path)?.text ?? text) !== text);
  if (isEdited && (edits += 1) === 1) registerHooks({ resolve: resolveEdited });
  let newest = 0;
  for (const [path, text] of sources) {
    const edit = isEdited ? edits : (files.get(path)?.edit ?? 0);
    files.set(path, { text, edit });
    newest = Math.max(newest, edit);
  }
  if (newest === 0) return module;
  // CommonJS modules are cached by path.
  for (const path of sources.keys()) delete createRequire(module).cache[path];
  const url = new URL(module);
  url.searchParams.set(editParameter, String(newest));
  return url.href;
}

function addSources(specifier: string, parent: string, sources: Map<string, string>): void {
  try {
    const path = realpathSync(new URL(findSource(specifier, parent), parent));
    // Loading the main script again would run it again.
    if (sources.has(path) || path === process.argv[1] || /[/\\]node_modules[/\\]/u.test(path)) return;
    const text = readFileSync(path, 'utf8');
    sources.set(path, text);
    for (const [, imported = ''] of text.matchAll(relativeImport))
      addSources(imported, pathToFileURL(path).href, sources);
  } catch {
    // The URL names no file, or the match was in a comment. The import reports a file that is really missing.
  }
}

/** Passes the parameter on to relative imports. */
const resolveEdited: ResolveHookSync = (specifier, context, next) => {
  const edit = URL.parse(context.parentURL ?? '')?.searchParams.get(editParameter);
  const isEdited = edit && /^\.\.?\/[^?#]*$/u.test(specifier);
  return next(isEdited ? `${specifier}?${editParameter}=${edit}` : specifier, context);
};
