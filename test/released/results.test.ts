/** Every stored result and recording opens completely. */
import test from 'ava';
import { parseResult } from '../../src/lab/result/files/read.js';
import { withRecomputedVerdict } from '../../src/lab/verdict/read-verdict.js';
import { readRecording } from '../../src/report/live/recording.js';
import { readReleased, releasedFile, releasedFiles, releasedResults } from './files.js';

const recordings = releasedFiles.filter((name) => name.endsWith('recording.html'));

for (const name of releasedResults)
  test(`${name} is read as it was written`, (t) => {
    const text = readReleased(name);
    const { verdict, ...measurements } = JSON.parse(text);
    const read = parseResult(text, name);
    t.deepEqual(read, measurements);
    // A reader derives the verdict from the cases, and must arrive at the stored one.
    if (verdict !== undefined) t.deepEqual(withRecomputedVerdict(read, name).verdict, verdict);
  });

for (const name of recordings)
  test(`${name} is read with every event`, async (t) => {
    const [, story = ''] = readReleased(name).split('id="story">');
    const lines = story.split('\n').filter((line) => line.startsWith('['));
    const written = lines.flatMap((line): { atMs: number }[] => JSON.parse(line));
    t.not(written.length, 0);
    t.deepEqual<unknown, unknown>(
      await readRecording(releasedFile(name)),
      written.toSorted((a, b) => a.atMs - b.atMs),
    );
  });

test('every other stored file is a result of `simulate`, which `results.long.test.ts` opens', (t) => {
  const others = releasedFiles.filter(
    (name) => !releasedResults.includes(name) && !recordings.includes(name),
  );
  t.deepEqual(
    others.filter((name) => !name.endsWith('simulate.json')),
    [],
  );
});
