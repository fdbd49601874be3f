/** Finds and damages the files of a store's write-ahead log. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { logFolderName, segmentNumber } from '../../../src/runtime/storage/wal/segment.js';

/** Returns the paths of a store's segments, oldest first. */
export function segmentsOf(store: string): string[] {
  const folder = join(store, logFolderName);
  const names = readdirSync(folder).filter((name) => segmentNumber(name) !== null);
  return names.toSorted().map((name) => join(folder, name));
}

/** Flips one bit in the first record that contains `text`. Returns the function that repairs it. */
export function damageRecord(store: string, text: string): () => void {
  const path = segmentsOf(store).find((segment) => readFileSync(segment).includes(text));
  if (path === undefined) throw new Error(`No record in ${store} contains ${text}`);
  const intact = readFileSync(path);
  const at = intact.indexOf(text);
  writeFileSync(path, intact.with(at, intact.readUInt8(at) ^ 1));
  return () => writeFileSync(path, intact);
}
