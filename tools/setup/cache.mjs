/** Keeps the compiler's output and incremental state between builds. Only the holder of the lock may use them. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { installedVersions } from './dependencies.mjs';
import { contentOf, digestOf, filesOf, folders } from './files.mjs';
import { removePath, replaceFile } from './held-files.mjs';

/** This folder is a sibling of `dist`, so that the relative paths in source maps fit both. */
const cache = '.build-cache';
/** The compiler writes this file after all others. */
const state = 'tsconfig.tsbuildinfo';
const stamp = 'digest';

/**
 * Calls `compile` with the compiler's flags for an incremental build, and copies the whole output to `staging`.
 * A file that is already there stays: some modules are also compiled for the browser, and pages need that version.
 *
 * @param {string} staging
 * @param {(flags: string[]) => Promise<void>} compile
 */
export async function withCache(staging, compile) {
  // The compiler of a killed build may go on writing, so each build works under a name of its own.
  const own = `${staging}.cache`;
  if (isReusable()) replaceFile(cache, own);
  else removePath(cache);
  const readState = () => contentOf(`${own}/${state}`)?.toString();
  const before = readState();
  try {
    await compile(['--incremental', '--tsBuildInfoFile', `${own}/${state}`, '--outDir', own]);
    copyMissing(own, staging);
  } finally {
    // A type error leaves a valid state. A crash leaves the old one, whose stamp then rejects any new output.
    if (readState() !== before) writeFileSync(`${own}/${stamp}`, digestOfCache(own));
    if (existsSync(own)) replaceFile(own, cache);
  }
}

/** The compiler neither notices a damaged output nor removes that of a deleted source. */
function isReusable() {
  if (contentOf(`${cache}/${stamp}`)?.toString() !== digestOfCache(cache)) return false;
  const sources = new Set(filesOf('.', folders));
  return filesOf(cache, folders)
    .filter((file) => /\.[cm]?js$/u.test(file))
    .every((file) => sources.has(file.replace(/js$/u, 'ts')) || sources.has(file));
}

/**
 * Most copies are deleted at once, which can take seconds longer for those of `cpSync`.
 *
 * @param {string} from
 * @param {string} to
 */
function copyMissing(from, to) {
  const present = new Set(filesOf(to, folders));
  const files = filesOf(from, folders).filter((file) => !present.has(file));
  for (const folder of new Set(files.map(dirname))) mkdirSync(`${to}/${folder}`, { recursive: true });
  for (const file of files) writeFileSync(`${to}/${file}`, readFileSync(`${from}/${file}`));
}

/** @param {string} folder */
function digestOfCache(folder) {
  return digestOf(folder, [state, ...folders, '../tsconfig.json', '../package.json'])
    .update(installedVersions())
    .digest('hex');
}
