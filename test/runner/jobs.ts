/** Chooses the files of `npm test`, and divides them among runs of AVA. */
import { readdirSync, writeFileSync } from 'node:fs';
import { compiledPath, findFlag } from './arguments.js';
import { tierOf, tiers, type Tier } from './tiers.js';

/** One run of AVA. */
export interface Job {
  readonly name: string;
  readonly args: readonly string[];
}

const triesAllSeeds = process.env['ALL_SEEDS'] === 'true';

/** A quick test waits for nothing, so a hang shows sooner than in the other tiers. All seeds can take minutes. */
const quickTimeout = triesAllSeeds ? '--timeout=10m' : '--timeout=2m';

/** With few seeds, most code runs too briefly to repay inlining, which takes half of the optimizer's CPU time. */
const quickV8Flags = triesAllSeeds ? [] : ['--node-arguments=--no-turbo-inlining'];

/** AVA selects tests by a suffix such as `:4,7-9`. */
const lineNumbers = /:[\d,-]+$/u;

/** Returns the compiled files of these tiers and paths, with any line numbers. Throws if a path has no tests. */
export function filesOf(words: readonly string[]): string[] {
  const named = tiers.filter((tier) => words.includes(tier));
  const paths = words.filter((word) => !named.includes(word as Tier));
  const byDefault = paths.length === 0 ? ['quick', 'smoke'] : tiers.filter((tier) => tier !== 'long');
  const chosen: readonly string[] = named.length > 0 ? named : byDefault;
  const all = readdirSync('dist/test', { recursive: true, encoding: 'utf8' })
    .map((file) => `dist/test/${file.replaceAll('\\', '/')}`)
    .filter((file) => file.endsWith('.test.js') && !file.startsWith('dist/test/joined/'))
    .toSorted();
  const found = (paths.length > 0 ? paths : ['test']).flatMap((word) => {
    const path = compiledPath(word, '.');
    if (all.includes(path.replace(lineNumbers, ''))) return [path];
    const own = all.filter((file) => file.startsWith(`${path}/`) && chosen.includes(tierOf(file)));
    if (own.length > 0) return own;
    throw new Error(
      `Expected a tier (${tiers.join(', ')}), or a file or folder with tests to run, got "${word}"`,
    );
  });
  return [...new Set(found)];
}

/**
 * Starting a process takes longer than most quick files need to run, so those share two processes. Their tests run one
 * at a time, so that none can disturb another. Every other file has its own process.
 * The files that join the quick ones are written to the folder `joined`.
 */
export function jobsOf(all: readonly string[], flags: readonly string[], joined: string): Job[] {
  // Line numbers and these flags refer to single files.
  const mayJoin = findFlag(flags, 'concurrency', 'update-snapshots') === undefined;
  const quick = all.filter((file) => mayJoin && !lineNumbers.test(file) && tierOf(file) === 'quick');
  const others = all.filter((file) => !quick.includes(file));
  const halves = [0, 1]
    .map((half) => quick.filter((_, index) => index % 2 === half))
    .filter((half) => half.length > 0)
    .map((half, index) => {
      const imports = `imports-${index + 1}.js`;
      writeFileSync(`${joined}/${imports}`, half.map((file) => importsOf(file, flags)).join(''));
      const path = `${joined}/quick-${index + 1}.test.js`;
      writeFileSync(path, loaderOf(imports));
      return path;
    });
  // Flags such as `--match`, `--fail-fast` and `--tap` have their meaning only within one run.
  if (flags.length > 0) {
    const serial = halves.length > 0 ? ['--serial'] : [];
    const timeout = others.length === 0 && findFlag(flags, 'timeout') === undefined ? [quickTimeout] : [];
    return [{ name: nameOf(all), args: [...serial, ...timeout, ...halves, ...others] }];
  }
  const jobs = halves.map((path, index) => ({
    name: halves.length > 1 ? `quick (half ${index + 1})` : 'quick',
    args: ['--serial', quickTimeout, ...quickV8Flags, path],
  }));
  return others.length === 0 ? jobs : [...jobs, { name: nameOf(others), args: others }];
}

/**
 * Returns code that prints why a file does not load, such as a duplicate title. AVA queues that error behind a message
 * for each declared test, and exits without waiting for the queue.
 */
function loaderOf(file: string): string {
  return `await import('./${file}').catch((error) => { console.error(error); throw error; });\n`;
}

/** With flags, the user sees AVA's own output, where a marker would count as a test. */
function importsOf(file: string, flags: readonly string[]): string {
  const marker = flags.length === 0 ? `import '../../runner/mark-file.js?${file}';\n` : '';
  return `${marker}import '../../../../${file}';\n`;
}

function nameOf(files: readonly string[]): string {
  return [...new Set(files.map((file) => tierOf(file.replace(lineNumbers, ''))))].join(', ');
}
