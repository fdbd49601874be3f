/** Writes files of pauses for tests. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';

/** Returns the path of a new file, which is removed after the test. */
export function pauseFile(t: ExecutionContext, content: string | Buffer, name = 'pauses.csv'): string {
  const folder = mkdtempSync(join(tmpdir(), 'pauses-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** Returns the rows of pauses with these lengths in ms, which begin at a fixed interval. */
export function rowsOf(lengthsMs: readonly number[], everyMs: number): string {
  return lengthsMs.map((ms, at) => `${(at * everyMs) / 1000},${ms}\n`).join('');
}
