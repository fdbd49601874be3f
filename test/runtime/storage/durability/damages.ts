/** The kinds of file in a node's data folder, and the ways in which a disk or an operator can damage one. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Dice } from '../../../operator/dice.js';

/** The files of a data folder, by their path within it, with `/` as the separator. */
export type Image = ReadonlyMap<string, Buffer>;

const blockBytes = 4096;

/** Copies a folder into memory in one synchronous step. It does not read `LOCK`, because that would unlock it. */
export function imageOf(folder: string): Map<string, Buffer> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).toSorted();
  return new Map(
    names.flatMap((name) => {
      const path = join(folder, name);
      // A write of the identity file may be in progress.
      if (name.endsWith('.part') || !statSync(path).isFile()) return [];
      return [[name.replaceAll('\\', '/'), name.endsWith('LOCK') ? Buffer.alloc(0) : readFileSync(path)]];
    }),
  );
}

/** Makes these files the only ones in the folder. */
export function restore(folder: string, image: Image): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  for (const [name, bytes] of image) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), bytes);
  }
}

/** Returns what a damage leaves of a file, or null if the file is gone. `earlier` holds its earlier contents. */
type Damage = (bytes: Buffer, dice: Dice, earlier: readonly Buffer[]) => Buffer | null;

export const damages: Readonly<Record<string, Damage>> = {
  'a flipped bit'(bytes, dice) {
    const copy = Buffer.from(bytes.length === 0 ? [0] : bytes);
    const at = offsetIn(bytes, dice);
    copy.writeUInt8(copy.readUInt8(at) ^ dice.pick([1, 2, 4, 8, 16, 32, 64, 128]), at);
    return copy;
  },
  'a bad block'(bytes, dice) {
    const from = Math.floor(offsetIn(bytes, dice) / blockBytes) * blockBytes;
    return Buffer.from(bytes).fill(
      dice.pick([0, 0, 0xff, 0x0a]),
      from,
      Math.min(bytes.length, from + blockBytes),
    );
  },
  'a truncation': (bytes, dice) => bytes.subarray(0, offsetIn(bytes, dice)),
  'a deletion': () => null,
  'a stale version'(bytes, dice, earlier) {
    const others = earlier.filter((each) => !each.equals(bytes));
    // Every file was empty once.
    return others.length === 0 ? Buffer.alloc(0) : dice.pick(others);
  },
};

/** Returns an offset within the used part of a file. Its ends are likelier, because markers and trailers are there. */
function offsetIn(bytes: Buffer, dice: Dice): number {
  const used = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const anywhere = dice.between(0, Math.max(0, used - 1));
  return dice.pick([anywhere, anywhere % 200, Math.max(0, used - 1 - (anywhere % 400))]);
}
