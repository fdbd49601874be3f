/** Writes files of pauses for tests. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { findLayout } from '../../../src/lab/pause-file/layout.js';
import type { ListedPauses } from '../../../src/lab/pause-file/listed-pauses.js';
import { readTable } from '../../../src/lab/pause-file/table.js';

/** Returns the path of a new file, which is removed after the test. */
export function pauseFile(t: ExecutionContext, content: string | Buffer, name = 'pauses.csv'): string {
  const folder = mkdtempSync(join(tmpdir(), 'pauses-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** Returns a table of pauses with these lengths in ms, which begin at a fixed interval. */
export function rowsOf(lengthsMs: readonly number[], everyMs: number): string {
  return `start_s,duration_ms\n${lengthsMs.map((ms, at) => `${(at * everyMs) / 1000},${ms}\n`).join('')}`;
}

/** Returns what the text of a table lists, with its pauses in order. */
export function readRows(text: string): ListedPauses & { startsMs: number[]; lengthsMs: number[] } {
  const listed = readTable(findLayout(text.split('\n')));
  const { startsUs, endsUs } = listed.pauses.merge(1);
  const startsMs = Array.from(startsUs, (us) => listed.pauses.firstStartMs + us / 1000);
  return {
    ...listed,
    startsMs,
    lengthsMs: Array.from(endsUs, (us, at) => (us - Number(startsUs[at])) / 1000),
  };
}
