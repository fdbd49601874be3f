/**
 * Assigns the compiled test files to suites, for the AVA configurations and `.ci/run`. Every file is in exactly one of
 * `quick`, `core`, `realTime` and `virtualTime`. `node test/suites.mjs SUITE...` prints the files of these suites.
 *
 * The pattern `cluster/host` matches `host.test.js` at any depth below `dist/test/cluster`. A pattern without a folder
 * matches in every folder, and `*` stands for any part of a file name. A pattern that matches no file is an error.
 */
import { readdirSync, realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Files that are too slow for `npm test` although their name has no `.long`. Most of them start many processes. */
const slow = [
  'cli/certificates',
  'cli/commands',
  'cli/exit',
  'cli/ordinary-input',
  'cli/output',
  'cli/status',
  'cluster/full-disk',
  'cluster/sessions',
  'cluster/host',
  'cluster/members',
  'cluster/old-copy',
  'cluster/random-calls',
  'cluster/state-machine',
  'checkers/porcupine',
  'lab/every-option',
  'lab/compare-instrument',
  'lab/long-result',
  'live/record',
  'live/recording',
  'live/server',
  'network/credentials',
  'network/slow-links',
  'released/declarations',
  'released/results',
  'replica/certificates',
  'replica/leader-work',
  'replica/reachability',
  'replica/recovery',
  'replica/replacement',
  'replica/signals',
  'replica/slow-links',
  'storage/missing-addon',
  'replica/upgrades',
];

/** The long tests that `.ci/run` runs even without `--full`. */
const essential = [
  'storage/flush-order.long',
  'examples.long',
  'lab/observer.long',
  'lab/threads.long',
  'package.long',
  'readme.long',
  'released/replicas.long',
  'replica/exit-sockets.long',
  'replica/members.long',
  'replica/processes.long',
  'replica/recovery.long',
  'replica/sole-voter.long',
];

/** The long tests in virtual time. Their results do not depend on the load, so they can run at the lowest priority. */
const virtual = [
  'lab/advice.long',
  'lab/ideal-against-simulation.long',
  'lab/simulated.long',
  'simulation/*.long',
];

/** The files that take longest. They start first, so that a run does not end with one of them running alone. */
const longest = ['package.long', 'cli/commands', 'replica/processes.long', 'replica/members.long'];

/** Returns the files of each suite, and the `longest` ones, as paths from the project's root. Needs a build. */
export function listSuites() {
  const all = readdirSync(new URL('../dist/test/', import.meta.url), { recursive: true })
    .map((file) => `dist/test/${file.replaceAll('\\', '/')}`)
    .filter((file) => file.endsWith('.test.js') && !file.startsWith('dist/test/shared/'))
    .toSorted();
  const matching = (patterns) => patterns.flatMap((pattern) => filesOf(pattern, all));
  const core = matching([...slow, ...essential]);
  const virtualTime = matching(virtual);
  const others = all.filter((file) => !core.includes(file) && !virtualTime.includes(file));
  return {
    quick: others.filter((file) => !file.endsWith('.long.test.js')),
    core,
    realTime: others.filter((file) => file.endsWith('.long.test.js')),
    virtualTime,
    longest: matching(longest),
  };
}

function filesOf(pattern, all) {
  const folder = pattern.slice(0, pattern.lastIndexOf('/') + 1);
  const name = pattern.slice(folder.length).replaceAll('.', '\\.').replaceAll('*', '[^/]*');
  const expression = new RegExp(`^dist/test/${folder}(.+/)?${name}\\.test\\.js$`, 'u');
  const files = all.filter((file) => expression.test(file));
  if (files.length === 0)
    throw new Error(
      `The pattern "${pattern}" in test/suites.mjs matches no test file. Was the file renamed?`,
    );
  return files;
}

if (realpathSync(process.argv[1] ?? '.') === fileURLToPath(import.meta.url)) {
  const suites = listSuites();
  for (const name of process.argv.slice(2)) {
    if (!Object.hasOwn(suites, name))
      throw new Error(`Expected one of the suites ${Object.keys(suites).join(', ')}, got "${name}"`);
    console.log(suites[name].join('\n'));
  }
}
