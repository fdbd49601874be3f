/** Module hooks that let a state machine's thread import TypeScript. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import type { LoadFnOutput, LoadHookSync, ResolveHookSync } from 'node:module';
import { pathToFileURL } from 'node:url';
import { compile } from './compile.js';

/** Whether the URL names a TypeScript file. */
export function isTypeScript(url: string): boolean {
  return /^file:[^?#]*\.[cm]?ts(?:[?#]|$)/u.test(url);
}

/** Returns the TypeScript file that an import stands for, as the compiler reads it, or else the import. */
export function findSource(specifier: string, parent: string): string {
  const [, path = '', query = ''] = /^(.*?)\/?([?#].*)?$/su.exec(specifier) ?? [];
  const candidates = /\.[cm]?js$/u.test(path)
    ? [path, path.replace(/js$/u, 'ts')]
    : ['.ts', '.js', '/index.ts', '/index.js'].map((ending) => path + ending);
  const found = candidates.find((candidate) => existsSync(new URL(candidate, parent)));
  return found === undefined ? specifier : found + query;
}

/** Resolves the relative imports of TypeScript files. */
export const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = '' } = context;
  const isRelative = /^\.\.?(?:\/|$)/u.test(specifier);
  return next(isRelative && isTypeScript(parentURL) ? findSource(specifier, parentURL) : specifier, context);
};

/** An `import` or `export` that type stripping leaves in place, and that CommonJS cannot have. */
const moduleSyntax =
  /(?:^|[;}])\s*(?:import|export)(?!\s+(?:type\s|interface\s|declare\s|\w+\s*=))(?:\s+\w|\s*[{*'"])/mu;
const commonJsExport = /^\s*(?:module\.exports|export)\s*=/mu;

/**
 * {@link resolve} for type stripping. A `.ts` file that is written as an ES module loads as one, whatever the `type` of
 * its package. Node.js would refuse it in a CommonJS package, although compilers accept it there.
 */
export const resolveStripped: ResolveHookSync = (specifier, context, next) => {
  const resolved = resolve(specifier, context, next);
  const { url, format } = resolved;
  if (!/^file:[^?#]*\.ts(?:[?#]|$)/u.test(url) || (format && format !== 'commonjs-typescript'))
    return resolved;
  return isWrittenAsModule(url) ? { ...resolved, format: 'module-typescript' } : resolved;
};

function isWrittenAsModule(url: string): boolean {
  const source = readFileSync(new URL(url), 'utf8');
  return moduleSyntax.test(source) && !commonJsExport.test(source);
}

/**
 * The paths of the retried modules and of what they import. The hooks stay registered, in a simulation on the
 * application's thread, and must leave other files alone. The query of a URL cannot mark them, because `require` drops it.
 * Each path maps to the argument `isStrict` of {@link compile}.
 */
const retriedPaths = new Map<string, boolean>();

/** Returns undefined unless the module is retried. */
function strictnessOf(url = ''): boolean | undefined {
  return retriedPaths.get(URL.parse(url)?.pathname ?? '');
}

/** Marks a module for compiling. Returns a new URL for it, because Node.js caches the failure of its first import. */
export function retryUrlOf(module: string, isStrict: boolean): string {
  const url = new URL(module);
  // Node.js loads a file by its real path, unless it preserves symbolic links.
  for (const { pathname } of [url, pathToFileURL(realpathSync(url))]) retriedPaths.set(pathname, isStrict);
  url.searchParams.set('electorate-compiled', isStrict ? '2' : '1');
  return url.href;
}

/** Gives the TypeScript imports of a retried module new URLs too. */
export const resolveRetried: ResolveHookSync = (specifier, context, next) => {
  const resolved = resolve(specifier, context, next);
  const { url } = resolved;
  const isStrict = strictnessOf(context.parentURL);
  if (isStrict === undefined) return resolved;
  if (isTypeScript(url)) return { ...resolved, url: retryUrlOf(url, isStrict) };
  // A JavaScript file may import TypeScript in turn.
  if (url.startsWith('file:')) retriedPaths.set(new URL(url).pathname, isStrict);
  return resolved;
};

/** Compiles TypeScript after type stripping has refused it. A CommonJS file stays one, as under type stripping. */
export const loadRetried: LoadHookSync = (url, context, next) => {
  const isStrict = strictnessOf(url);
  if (!isTypeScript(url) || isStrict === undefined) return next(url, context);
  const isModule =
    !new URL(url).pathname.endsWith('.cts') &&
    (context.format?.startsWith('module') || isWrittenAsModule(url));
  return compiled(url, isModule ? 'module' : 'commonjs', isStrict) ?? next(url, context);
};

/**
 * Compiles every TypeScript file if it can. Asking Node.js first would fail in a package
 * without a `type`, where it strips the types to detect the format.
 */
export const loadCompiled: LoadHookSync = (url, context, next) =>
  (isTypeScript(url) ? compiled(url) : null) ?? next(url, context);

/** Without type stripping, compiles the TypeScript files that the application's own loaders do not. */
export const loadUnstripped: LoadHookSync = (url, context, next) => {
  if (!isTypeScript(url)) return next(url, context);
  let loaded: LoadFnOutput | null = null;
  try {
    loaded = next(url, context);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_UNKNOWN_FILE_EXTENSION') throw error;
  }
  // The formats of Node.js's own type stripping end in `typescript`.
  if (loaded?.format && !loaded.format.endsWith('typescript')) return loaded;
  const result = compiled(url) ?? loaded;
  if (result?.format) return result;
  throw new Error(
    'Type stripping is off, and the project has no compiler that electorate can use. Install tsx, start Node.js ' +
      'without `--no-strip-types`, or compile the state machine and pass its .js file',
  );
};

function compiled(
  url: string,
  format: 'module' | 'commonjs' = 'module',
  isStrict = false,
): LoadFnOutput | null {
  const source = compile(url, format, isStrict);
  return source === null ? null : { format, source, shortCircuit: true };
}
