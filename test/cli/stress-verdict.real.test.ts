/** Random simulated stress tests: every output has the same verdict. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import * as fc from 'fast-check';
import { checkResult, type Result } from '../../src/lab.js';
import { seeded } from '../support/seeded.js';
import { inProcess } from './in-process.js';
import { folderOf } from './support.js';

const terms = { held: 'Held', noMargin: 'No margin', failed: 'Failed', notTested: 'Not tested' } as const;

const loads = fc
  .tuple(
    fc.constantFrom('hog', 'stop'),
    fc.constantFrom('20', '110', '130', '400', '~60'),
    fc.constantFrom('1000', '~1000', '9000'),
    fc.constantFrom('@current-leader', '@all', '@leader', '@follower'),
  )
  .map(([kind, length, period, target]) => `${kind}:${length}/${period}${target}`);

test.serial('the first sentence, the JSON, checkResult, report and the exit code agree', async (t) => {
  const json = join(await folderOf(t), 'result.json');
  const flags = fc.record({
    contention: fc.uniqueArray(loads, { minLength: 1, maxLength: 2 }),
    'election-timeout': fc.subarray(['150', '300', 'adaptive'], { minLength: 1, maxLength: 2 }),
    clients: fc.constantFrom([0], [2]),
    seed: fc.tuple(fc.nat(1000)),
  });
  const property = fc.property(flags, async (values) => {
    const words = Object.entries(values).flatMap(([flag, list]) => [`--${flag}`, list.join(',')]);
    const common = ['--engine', 'simulation', '--nodes', '3', '--duration', '3s', '--json', json];
    const run = await inProcess(['stress', ...common, ...words]);
    t.regex(run.stdout, /JSON result/u, run.stderr);
    const stored = JSON.parse(readFileSync(json, 'utf8')) as Result;
    const { passed, outcome } = stored.verdict ?? t.fail(run.stderr);
    const reported = await inProcess(['report', json]);
    t.is(passed, outcome === 'held' || outcome === 'noMargin');
    for (const { code, stdout } of [run, reported]) {
      t.is(code, passed ? 0 : 1, words.join(' '));
      t.true(stdout.startsWith(`${terms[outcome]}: `), stdout);
    }
    const checked = checkResult(stored);
    t.is(checked.passed, passed);
    t.deepEqual(checked.stress, stored.verdict);
  });
  await fc.assert(property, seeded(30, 4));
});

const short = 'stress --engine simulation --nodes 3 --seed 1 --duration 3s'.split(' ');

for (const [load, limit, passed, opening] of [
  ['stop:400/1000@current-leader', 'false-elections=99', true, /^Passed: .*limits/u],
  ['stop:20/1000@current-leader', 'write-max=1ms', false, /^Failed: .*limits/u],
  ['stop:20/1000@current-leader', 'false-elections=0', true, /^Held: /u],
] as const)
  test.serial(`all outputs follow the limit ${limit}`, async (t) => {
    const json = join(await folderOf(t), 'result.json');
    const run = await inProcess([...short, '--contention', load, '--fail-above', limit, '--json', json]);
    const stored = JSON.parse(readFileSync(json, 'utf8')) as Result;
    t.is(stored.verdict?.passed, passed);
    t.deepEqual(checkResult(stored, limit).stress, stored.verdict);
    for (const { code, stdout } of [run, await inProcess(['report', json, '--fail-above', limit])]) {
      t.is(code, passed ? 0 : 1);
      t.regex(stdout, opening);
    }
  });

test.serial('only clients that nobody asked for fail a timeout that they saved', async (t) => {
  const json = join(await folderOf(t), 'result.json');
  const saved = [...short, '--contention', 'stop:450/1000@current-leader', '--election-timeout', '500'];
  for (const [flags, expected] of [
    [[], 1],
    [['--clients', '2'], 0],
    [['--client-interval', '20'], 0],
  ] as const) {
    const { code, stdout } = await inProcess([...saved, ...flags, '--json', json, '--force']);
    t.deepEqual([code, (await inProcess(['report', json])).code], [expected, expected], stdout);
    t.is(/npx electorate stress .*--clients 2/u.test(stdout), expected === 0, stdout);
  }
});
