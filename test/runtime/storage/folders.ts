/** Folders for the tests of the disk store. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { openDiskStore } from '../../../src/runtime/storage/disk-store.js';
import type { StoredState } from '../../../src/runtime/storage/store.js';
import { seedCount } from '../../support/seeded.js';
import { owner } from './stores.js';

/** The step of a loop over the bytes of a file: every byte with `ALL_SEEDS=true`, and otherwise a sample. */
export const byteStep: number = seedCount(1, 19);

/** Creates an empty folder that is removed after the test. */
export function freshFolder(t: ExecutionContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-store-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

/** Opens and closes the store at `path`, and returns what it held. */
export async function reopened(path: string): Promise<StoredState> {
  const store = await openDiskStore(path, owner);
  await store.close();
  return store.initial;
}

/** Returns the content of each file that is directly in the folder, by name. */
export function filesOf(folder: string): Map<string, Buffer> {
  const names = readdirSync(folder).filter((name) => statSync(join(folder, name)).isFile());
  return new Map(names.toSorted().map((name) => [name, readFileSync(join(folder, name))]));
}

/** Makes these files the only ones in the folder. */
export function putFiles(folder: string, files: ReadonlyMap<string, Buffer>): void {
  // Some file systems flush a file that is truncated and written again, so each file is created anew.
  for (const name of readdirSync(folder)) unlinkSync(join(folder, name));
  for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes);
}

/** Returns a copy of `bytes` in which the bits of `mask` are inverted in one byte. */
export function flipped(bytes: Buffer, at: number, mask = 0x10): Buffer {
  const copy = Buffer.from(bytes);
  copy.writeUInt8(copy.readUInt8(at) ^ mask, at);
  return copy;
}
