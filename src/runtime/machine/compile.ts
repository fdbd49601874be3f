/** Compiles one TypeScript file with a compiler that the user's project has installed. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { compilerOptionsOf, type ConfigReader } from './tsconfig.js';

interface Rolldown {
  transformSync(path: string, source: string): { code: string; errors: readonly { message: string }[] };
  parseSync(path: string, source: string): { program: object };
  Visitor: new (visitors: Record<string, (node: { kind?: string }) => void>) => {
    visit(program: object): void;
  };
}

interface Esbuild {
  buildSync(options: object): { outputFiles: readonly [{ text: string }] };
}

interface TypeScript extends ConfigReader {
  /** TypeScript 7 has no such function. */
  transpileModule?(
    source: string,
    options: object,
  ): { outputText: string; diagnostics: readonly { file?: unknown }[] };
  formatDiagnostic(diagnostic: unknown, host: object): string;
}

type Format = 'module' | 'commonjs';

/**
 * Returns the file as JavaScript that the running Node.js understands, or null if there is no compiler. Each one reads
 * `tsconfig.json`.
 * @param isStrict Set after a syntax error that may be a mistake. TypeScript then throws for a mistake instead of
 * guessing what was meant, and Rolldown comes last, because it may keep the syntax that V8 has refused.
 */
export function compile(url: string, format: Format, isStrict: boolean): string | null {
  const path = fileURLToPath(url);
  // Rolldown is the compiler of Vite 8.
  const rolldown = installed<Rolldown>(path, ['vitest', 'vite'], 'rolldown/utils');
  const withOthers = (): string | null => withEsbuild(path, format) ?? withTypeScript(path, format, isStrict);
  if (rolldown === null) return withOthers();
  if (isStrict) return withOthers() ?? withRolldown(rolldown, path);
  const code = withRolldown(rolldown, path);
  return isUnfinished(rolldown, code) ? (withOthers() ?? code) : code;
}

/** Rolldown keeps the format in which the file is written. */
function withRolldown(rolldown: Rolldown, path: string): string {
  const { code, errors } = rolldown.transformSync(path, readFileSync(path, 'utf8'));
  if (errors[0] !== undefined) throw new SyntaxError(errors[0].message);
  return code;
}

/** Rolldown keeps standard decorators, `accessor` and `using`, and needs a further package for a legacy decorator. */
function isUnfinished(rolldown: Rolldown, code: string): boolean {
  let isFound = code.includes('"@oxc-project/runtime/');
  new rolldown.Visitor({
    Decorator: () => void (isFound = true),
    AccessorProperty: () => void (isFound = true),
    VariableDeclaration: ({ kind }) => void (isFound ||= kind === 'using' || kind === 'await using'),
  }).visit(rolldown.parseSync('compiled.js', code).program);
  return isFound;
}

/** esbuild is the compiler of tsx, and of Vite up to version 7. */
function withEsbuild(path: string, format: Format): string | null {
  // Otherwise esbuild keeps a thread and a process for each state machine. It reads the variable as it loads.
  const before = process.env['ESBUILD_WORKER_THREADS'];
  process.env['ESBUILD_WORKER_THREADS'] = '0';
  const esbuild = installed<Esbuild>(path, ['tsx', 'vitest', 'vite'], 'esbuild');
  // In a simulation, this is the application's own environment.
  if (before === undefined) delete process.env['ESBUILD_WORKER_THREADS'];
  else process.env['ESBUILD_WORKER_THREADS'] = before;
  const target = `node${process.versions.node}`;
  const output = format === 'module' ? { format: 'esm' } : { format: 'cjs', platform: 'node' };
  const options = { entryPoints: [path], write: false, ...output, target, logLevel: 'silent' };
  return esbuild?.buildSync(options).outputFiles[0].text ?? null;
}

function withTypeScript(path: string, format: Format, isStrict: boolean): string | null {
  const ts = installed<TypeScript>(path, [], 'typescript');
  if (ts?.transpileModule === undefined) return null;
  const project = compilerOptionsOf(ts, path);
  // ES2022 lowers the syntax that V8 lacks, such as decorators. A lower target stays, because the classes of ES5 behave differently.
  let target = ts.ScriptTarget.ES2022;
  if (project.target !== undefined) target = Math.min(project.target, target ?? Infinity);
  const compilerOptions = {
    ...project,
    target,
    // What a lower target emulates must work as in a higher one, and without a further package.
    downlevelIteration: true,
    importHelpers: false,
    noEmitHelpers: false,
    module: format === 'module' ? 'es2022' : 'commonjs',
    sourceMap: false,
  };
  const { outputText, diagnostics } = ts.transpileModule(readFileSync(path, 'utf8'), {
    compilerOptions,
    reportDiagnostics: isStrict,
  });
  // A diagnostic without a file is about the options.
  const mistake = diagnostics.find((each) => each.file !== undefined);
  if (mistake === undefined) return outputText;
  const host = { getCurrentDirectory: () => '', getCanonicalFileName: String, getNewLine: () => '' };
  throw new SyntaxError(ts.formatDiagnostic(mistake, host).replace(/^[^(]*/u, () => path));
}

/**
 * Loads a package as the file at `path` sees it.
 *
 * @param dependents Packages that lead to it, outermost first. pnpm and Yarn show a package only to those
 * that depend on it.
 */
function installed<T>(path: string, dependents: readonly string[], name: string): T | null {
  const from = dependents.reduce(
    (file, dependent) => locate(file, `${dependent}/package.json`) ?? file,
    path,
  );
  const entry = locate(from, name);
  return entry === null ? null : (createRequire(from)(entry) as T);
}

function locate(from: string, name: string): string | null {
  try {
    return createRequire(from).resolve(name);
  } catch {
    return null;
  }
}
