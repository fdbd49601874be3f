/** Finds the options with which the user's TypeScript project compiles a file. */
import { dirname, resolve } from 'node:path';

/** Parsed options, in which the values of TypeScript's enums are numbers. */
export interface CompilerOptions {
  readonly target?: number;
  readonly module?: number;
  readonly useDefineForClassFields?: boolean;
}

interface Project {
  readonly options: CompilerOptions;
  readonly fileNames: readonly string[];
  readonly projectReferences?: readonly unknown[];
}

/** The part of TypeScript's API that reads `tsconfig.json`. */
export interface ConfigReader {
  /** Before version 4.6, TypeScript has no target ES2022. */
  readonly ScriptTarget: { readonly ES2022?: number };
  readonly ModuleKind: Readonly<Record<number, string>>;
  readonly sys: { readonly fileExists: (path: string) => boolean; readonly readFile: unknown };
  getDefaultCompilerOptions(): { readonly target: number };
  findConfigFile(folder: string, exists: unknown): string | undefined;
  readConfigFile(path: string, read: unknown): { config: unknown };
  parseJsonConfigFileContent(config: unknown, host: unknown, folder: string): Project;
  resolveProjectReferencePath(reference: unknown): string;
}

/**
 * Returns the options of the project that includes the file, or else those of the nearest `tsconfig.json`. They state
 * how the project treats class fields, so that the caller can choose another target.
 */
export function compilerOptionsOf(ts: ConfigReader, path: string): CompilerOptions {
  const nearest = ts.findConfigFile(dirname(path), ts.sys.fileExists);
  if (nearest === undefined) return {};
  const { options, fileNames } = projectIncluding(ts, path, nearest) ?? readProject(ts, nearest);
  // A configuration without files only refers to others, so its missing target says nothing.
  if (fileNames.length === 0 && options.target === undefined) return options;
  return { useDefineForClassFields: definesFieldsByDefault(ts, options), ...options };
}

/** Searches a project and those that it refers to, which may form a cycle. */
function projectIncluding(ts: ConfigReader, path: string, rootFile: string): Project | null {
  const files = new Set([rootFile]);
  for (const file of files) {
    if (!ts.sys.fileExists(file)) continue;
    const project = readProject(ts, file);
    if (project.fileNames.some((name) => resolve(name) === path)) return project;
    for (const reference of project.projectReferences ?? [])
      files.add(ts.resolveProjectReferencePath(reference));
  }
  return null;
}

function readProject(ts: ConfigReader, file: string): Project {
  return ts.parseJsonConfigFileContent(
    ts.readConfigFile(file, ts.sys.readFile).config,
    ts.sys,
    dirname(file),
  );
}

/** Returns the default of `useDefineForClassFields` at the project's own target, which another target would change. */
function definesFieldsByDefault(ts: ConfigReader, { target, module = 0 }: CompilerOptions): boolean {
  // The module kinds from `node16` to `nodenext` imply a target of ES2022 or later.
  if (target === undefined && ts.ModuleKind[module]?.startsWith('Node')) return true;
  return (target ?? ts.getDefaultCompilerOptions().target) >= (ts.ScriptTarget.ES2022 ?? Infinity);
}
