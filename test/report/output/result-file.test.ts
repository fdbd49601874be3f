import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { ResultFile } from '../../../src/report/output/result-file.js';
import type { Result } from '../../../src/lab/result/result.js';
import { temporaryFolder } from '../../cluster/support.js';
import { cellOf, electionOf, resultOf } from '../fixture.js';

const resultNamed = (version: string, complete: boolean): Result =>
  resultOf('bench', [cellOf({}, [electionOf(140)])], { version, complete });

test('a partial result never overwrites the result of another run, and a run removes only its own', async (t) => {
  await using folder = await temporaryFolder();
  const open = (): ResultFile => new ResultFile(join(folder.path, 'a.json'), new AbortController().signal);
  const held = (): Record<string, string> =>
    Object.fromEntries(
      readdirSync(folder.path).map((name) => [
        name,
        (JSON.parse(readFileSync(join(folder.path, name), 'utf8')) as Result).version,
      ]),
    );
  const [first, second, third] = [open(), open(), open()];
  for (const [file, name] of [
    [first, 'first'],
    [second, 'second'],
    [third, 'third'],
    [first, 'first, later'],
  ] as const)
    // prettier-ignore
    await file.savePartial(() => resultNamed(name, false), true);
  t.deepEqual(held(), {
    'a.json': 'first, later',
    'a.unfinished.json': 'second',
    'a.unfinished-2.json': 'third',
  });
  await third.save(resultNamed('third, complete', true));
  t.deepEqual(held(), { 'a.json': 'third, complete', 'a.unfinished.json': 'second' });
  await first.savePartial(() => resultNamed('first, again', false), true);
  t.like(held(), { 'a.json': 'third, complete', 'a.unfinished-2.json': 'first, again' });
});
