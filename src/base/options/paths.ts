/** Resolves the path options of a call as it begins, so that a later `process.chdir` moves no file. */
import { isAbsolute, resolve, sep } from 'node:path';
import { clusterTable } from './cluster-table.js';

type Table = typeof clusterTable;
type PathOption = { [Name in keyof Table]: Table[Name]['type'] extends 'path' ? Name : never }[keyof Table];

/** The absolute paths to use in place of the relative ones that the options show. */
export type AbsolutePaths = { readonly [Name in PathOption]?: string };

/** Resolves the relative paths among the options of a cluster or a replica, which need not be valid yet. */
export function absolutePaths(options: unknown): AbsolutePaths {
  return Object.fromEntries(
    Object.entries(clusterTable).flatMap(([name, { type }]) => {
      const path: unknown = type === 'path' ? Object(options)[name] : null;
      return isRelative(path) ? [[name, absolutePath(path)]] : [];
    }),
  );
}

/** Resolves a relative path, and keeps its final separator. Returns any other value as it is. */
export function absolutePath<T>(path: T): T | string {
  if (!isRelative(path)) return path;
  try {
    // `resolve` removes `..` as text, like Windows. Other systems first follow a symbolic link before it.
    if (sep === '/' && path.split(sep).includes('..')) return `${process.cwd()}/${path}`;
    return resolve(path) + (path.endsWith('/') || path.endsWith(sep) ? sep : '');
  } catch {
    // The working directory is gone. The caller reports that with its own error when it uses the path.
    return path;
  }
}

function isRelative(path: unknown): path is string {
  return typeof path === 'string' && path !== '' && !isAbsolute(path);
}
