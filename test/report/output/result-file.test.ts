import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { ResultFile } from '../../../src/report/output/result-file.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { temporaryFolder } from '../../cluster/support.js';
import { cellOf, electionOf, resultOf } from '../fixture.js';

const resultNamed = (version: string, complete: boolean): Result =>
  resultOf('bench', [cellOf({}, [electionOf(140)])], { version, complete });

test('a partial result never overwrites the result of another run, and a run removes only its own', async (t) => {
  await using folder = await temporaryFolder();
  const open = (): ResultFile => new ResultFile(join(folder.path, 'a.json'), {});
  const held = (): Record<string, string> =>
    Object.fromEntries(
      readdirSync(folder.path).map((name) => [
        name,
        (JSON.parse(readFileSync(join(folder.path, name), 'utf8')) as Result).version,
      ]),
    );
  const first = open();
  const second = open();
  const third = open();
  for (const [file, name] of [
    [first, 'first'],
    [second, 'second'],
    [third, 'third'],
    [first, 'first, later'],
  ] as const)
    // prettier-ignore
    await file.savePartial(() => resultNamed(name, false));
  t.deepEqual(held(), {
    'a.json': 'first, later',
    'a.unfinished.json': 'second',
    'a.unfinished-2.json': 'third',
  });
  await third.save(resultNamed('third, complete', true));
  t.deepEqual(held(), { 'a.json': 'third, complete', 'a.unfinished.json': 'second' });
  await first.savePartial(() => resultNamed('first, again', false));
  t.like(held(), { 'a.json': 'third, complete', 'a.unfinished-2.json': 'first, again' });
});

for (const { runMs, savedAtMs } of [
  { runMs: 14_000, savedAtMs: [1000] },
  { runMs: 40_000, savedAtMs: [1000, 11_500, 22_000] },
])
  test.serial(`saves of 500 ms take at most 5 % of a run of ${runMs} ms`, async (t) => {
    await using folder = await temporaryFolder();
    let nowMs = 0;
    performance.now = () => nowMs;
    t.teardown(() => void Reflect.deleteProperty(performance, 'now'));
    const file = new ResultFile(join(folder.path, 'a.json'), {});
    const saves: number[] = [];
    const soFar = (): Result => {
      saves.push(nowMs);
      nowMs += 500;
      return resultNamed('partial', false);
    };
    for (; nowMs < runMs; nowMs += 100) await file.savePartialIfDue(soFar, nowMs / runMs);
    t.deepEqual(saves, savedAtMs);
  });
