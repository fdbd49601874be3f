/** Reads the command lines of `npm test` and `npx ava`. */
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';

/** A command line, split by who acts on each part. */
export interface Arguments {
  /** Tiers, paths and AVA's commands. */
  readonly words: readonly string[];
  /** AVA's flags except `--watch`, each as `--name` or `--name=value`. */
  readonly flags: readonly string[];
  /** A `--` and the arguments after it, which AVA passes to the test files. */
  readonly forTests: readonly string[];
  readonly watches: boolean;
}

/** The flags of `ava --help` and `ava debug --help`. */
const options = {
  break: { type: 'boolean' },
  color: { type: 'boolean' },
  concurrency: { type: 'string', short: 'c' },
  config: { type: 'string' },
  'fail-fast': { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  host: { type: 'string' },
  match: { type: 'string', short: 'm' },
  'no-color': { type: 'boolean' },
  'no-worker-threads': { type: 'boolean' },
  'node-arguments': { type: 'string' },
  port: { type: 'string' },
  serial: { type: 'boolean', short: 's' },
  tap: { type: 'boolean', short: 't' },
  timeout: { type: 'string', short: 'T' },
  'update-snapshots': { type: 'boolean', short: 'u' },
  verbose: { type: 'boolean', short: 'v' },
  version: { type: 'boolean' },
  watch: { type: 'boolean', short: 'w' },
} as const;

/** Throws for an unknown flag or a missing value, both of which AVA would ignore. */
export function parseArguments(given: readonly string[]): Arguments {
  const end = given.includes('--') ? given.indexOf('--') : given.length;
  // AVA accepts `-m=title`, where `parseArgs` would keep the equals sign.
  const args = given.slice(0, end).map((arg) => arg.replace(/^(-\w)=/u, '$1'));
  const { positionals, tokens, values } = parseArgs({ args, options, allowPositionals: true, tokens: true });
  if (values.watch === true && values.tap === true)
    throw new Error('Expected --tap without --watch, because TAP describes a single run');
  const flags = tokens
    .filter((token) => token.kind === 'option')
    .filter(({ name }) => name !== 'watch')
    .map(({ name, value }) => (value === undefined ? `--${name}` : `--${name}=${value}`));
  return { words: positionals, flags, forTests: given.slice(end), watches: values.watch === true };
}

/** Returns the first of the `flags` that has one of these names. */
export function findFlag(flags: readonly string[], ...names: string[]): string | undefined {
  return flags.find((flag) => names.some((name) => flag.split('=')[0] === `--${name}`));
}

/** Maps a path or pattern in the `test` folder of `root` to `dist`. The result is relative to the working directory. */
export function compiledPath(path: string, root: string): string {
  if (path.startsWith('!')) return `!${compiledPath(path.slice(1), root)}`;
  const fromRoot = relative(root, path);
  const isSource = /^test(?:$|[/\\])/u.test(fromRoot);
  return relative('.', isSource ? join(root, 'dist', fromRoot) : path)
    .replaceAll('\\', '/')
    .replace(/\.ts(?=$|:)/u, '.js');
}
