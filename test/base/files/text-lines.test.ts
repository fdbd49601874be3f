/** A file that is read in pieces gives the same lines as one that is read whole. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { linesOf } from '../../../src/base/files/text-lines.js';
import { temporaryFolder } from '../../cluster/support.js';

test('no line is lost or cut between two pieces of a file', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'lines.txt');
  const lines = Array.from({ length: 10_000 }, (_, at) => `größer als ${at}`);
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const bytes = Buffer.from(`\uFEFF${lines.join('\r\n')}`, encoding);
    writeFileSync(path, bytes);
    const file = { path, size: bytes.length };
    t.true([...linesOf(file)].join('\n') === lines.join('\n'), encoding);
  }
});
