/** Loads LevelDB, and explains what to do if its native addon is missing or does not fit this machine. */
import type { ClassicLevel } from 'classic-level';
import { ElectorateError, messageOf } from '../../base/errors.js';

/** A failure is remembered too, because a bundle reports it only to the first import. */
let loaded: Promise<typeof ClassicLevel> | undefined;

/** @throws {ElectorateError} `dataDirUnusable` */
export async function loadLevel(): Promise<typeof ClassicLevel> {
  // Node.js also reports a failure as an unhandled rejection if an ES module imports the package statically.
  loaded ??= import('classic-level').then((level) => level.ClassicLevel, refuse);
  return await loaded;
}

function refuse(cause: unknown): never {
  throw new ElectorateError(
    'dataDirUnusable',
    `Cannot load the native addon of classic-level, which locks the stores of a lasting data folder (${messageOf(cause).split('\n', 1)[0]}). ` +
      'Install the dependencies again on this machine, or run "npm rebuild classic-level", which may need a C++ compiler. ' +
      'See "Native addon" in docs/replicas/troubleshooting.md',
    { cause },
  );
}
