/** The tests that a mutant must get past. */
import { readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { tierOf } from '../runner/tiers.js';

/**
 * For each folder of `src`, how the paths of its tests begin, cheapest first. A folder stands for its tests in the
 * tiers `quick`, `deep` and `real`.
 */
const suites: Readonly<Record<string, readonly string[]>> = {
  raft: [
    'raft/',
    'scenarios/',
    'cluster/calls/slow-nodes.',
    'cluster/simulator/automatic-transfers.',
    'cluster/simulator/slow-elections.',
    'cluster/simulator/faults-in-turn.',
    'cluster/simulator/repeated-faults.',
    'core-simulator/',
  ],
  actor: ['actor/', 'replica/joining/replacement.'],
  base: ['base/time/', 'actor/', 'network/'],
  lease: ['lease/', 'core-simulator/replicas.'],
  machine: ['machine/', 'machine/stuck.'],
  network: ['network/'],
  replica: ['replica/joining/replacement.'],
  client: ['cluster/random-calls/'],
  storage: ['storage/'],
};

const tests = readdirSync(new URL('..', import.meta.url), { recursive: true, encoding: 'utf8' })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => file.endsWith('.test.js'))
  .toSorted();

/**
 * Returns the compiled tests for a source file, relative to `dist/test`, in batches that run one after the other. The
 * file's own quick tests come first: they are the most likely to fail, and their titles say the most. Only quick files
 * can share a process.
 */
export function suiteOf(file: string): string[][] {
  const groups = (suites[file.slice(0, file.indexOf('/'))] ?? []).map(testsAt);
  const isOwn = (test: string): boolean => posix.basename(test, '.test.js') === posix.basename(file, '.ts');
  const quick = groups.map((group) => group.filter((test) => tierOf(test) === 'quick'));
  const others = groups.flat().filter((test) => tierOf(test) !== 'quick');
  return [
    quick.flat().filter(isOwn),
    ...quick.map((group) => group.filter((test) => !isOwn(test))),
    ...others.map((test) => [test]),
  ].filter((batch) => batch.length > 0);
}

function testsAt(start: string): string[] {
  const found = tests.filter(
    (test) =>
      test.startsWith(start) && (!start.endsWith('/') || ['quick', 'deep', 'real'].includes(tierOf(test))),
  );
  if (found.length === 0) throw new Error(`No test file begins with ${start}`);
  return found;
}
