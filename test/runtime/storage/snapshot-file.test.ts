/**
 * The snapshot on disk is always the complete old one or the complete new one. A damaged one is never read.
 */
import { mkdtempSync, readFileSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import test, { type ExecutionContext } from 'ava';
import { assert, property, constant, oneof, uint8Array } from 'fast-check';
import { ElectorateError } from '../../../src/base/errors.js';
import type { Snapshot } from '../../../src/raft/log.js';
import { SnapshotFile, verifySnapshot } from '../../../src/runtime/storage/snapshot-file.js';
import { alteredBytes, alteredJson } from '../../support/altered.js';
import { testRequiring } from '../../support/requirements.js';
import { seedCount, seeded } from '../../support/seeded.js';
import { putFiles, byteStep } from './folders.js';
import { SimulatedDisk } from './simulated-disk.js';
import { baseAt } from './stores.js';

function pathFor(t: ExecutionContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-snapshot-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return join(folder, 'snapshot');
}

function snapshotOf(index: number, bytes: number): Snapshot {
  return { ...baseAt(index, 1), bytes };
}

/** Larger than one read buffer. */
const large = Buffer.alloc(600_000, 'state');

function open(path: string): SnapshotFile {
  return new SnapshotFile(path, verifySnapshot(path));
}

function saved(t: ExecutionContext): string {
  const path = pathFor(t);
  const file = open(path);
  t.is(verifySnapshot(path), null);
  for (const piece of [large.subarray(0, 10), large.subarray(10)]) file.append(piece);
  file.commit(snapshotOf(7, large.length));
  return path;
}

test('a saved snapshot survives reopening, and can be read in chunks', (t) => {
  const path = saved(t);
  const file = open(path);
  const snapshot = snapshotOf(7, large.length);
  t.deepEqual(verifySnapshot(path), snapshot);
  t.deepEqual(file.read(snapshot, 5, 10), new Uint8Array(large.subarray(5, 15)));
  t.is(file.read(snapshot, large.length - 3, 10)?.length, 3);
});

test('chunks of a replaced snapshot can no longer be read', (t) => {
  const file = open(saved(t));
  file.append(Buffer.from('new'));
  file.commit(snapshotOf(9, 3));
  t.is(file.read(snapshotOf(7, large.length), 0, 10), null);
  t.deepEqual(file.read(snapshotOf(9, 3), 0, 10), new Uint8Array(Buffer.from('new')));
});

test('a crash while a new snapshot is written leaves the previous one', (t) => {
  const path = saved(t);
  writeFileSync(`${path}.new`, large.subarray(0, 1000));
  open(path);
  t.is(verifySnapshot(path)?.position.index, snapshotOf(7, 1).position.index);
  t.deepEqual(readdirSync(join(path, '..')), ['snapshot']);
});

testRequiring('posix')(
  'a fault at any step of saving, then a power loss, leaves the old or the new snapshot',
  (t) => {
    const path = pathFor(t);
    const copy = pathFor(t);
    const save = (index: number): void => {
      const file = open(path);
      file.append(large.subarray(0, 200));
      file.commit(snapshotOf(index, 200));
    };
    for (const kind of ['kill', 'error'] as const) {
      for (let step = 0, hasFailed = true; hasFailed; step += 1) {
        putFiles(dirname(path), new Map());
        const disk = new SimulatedDisk();
        const survivors = (): unknown[] =>
          disk.afterPowerLoss().map((files) => {
            putFiles(dirname(copy), files);
            return verifySnapshot(copy)?.position.index;
          });
        disk.run(() => save(1));
        hasFailed = disk.run(() => save(2), { kind, step });
        t.true(
          survivors().every((index) => index === 2 || (hasFailed && index === 1)),
          `${kind} at ${step}`,
        );
        t.is(disk.openDescriptors, 0);
        if (kind === 'error')
          t.deepEqual(readdirSync(dirname(path)), ['snapshot'], 'a draft must not fill the disk');
        // The node may compact its log up to the snapshot that it finds, so opening makes that one durable.
        disk.run(() => open(path));
        t.deepEqual(new Set(survivors()), new Set([verifySnapshot(path)?.position.index]));
      }
    }
  },
);

test('a snapshot of which any byte has changed, or that was cut short, is refused', (t) => {
  const path = saved(t);
  const whole = readFileSync(path);
  for (const at of [0, 300_000, large.length + 5, whole.length - 2]) {
    const damaged = Buffer.from(whole);
    damaged[at] = (damaged[at] ?? 0) ^ 1;
    writeFileSync(path, damaged);
    t.throws(() => verifySnapshot(path), { code: 'storeLost' }, `byte ${at}`);
  }
  for (const length of [0, 3, 1000, whole.length - 1]) {
    writeFileSync(path, whole);
    truncateSync(path, length);
    t.throws(() => verifySnapshot(path), { code: 'storeLost' }, `${length} bytes`);
  }
});

test('any file content is either a fully readable snapshot or refused with a clear error', async (t) => {
  const path = saved(t);
  const whole = readFileSync(path);
  const state = large.subarray(0, 20);
  const trailer = whole.subarray(large.length, -4);
  const { format, snapshot } = JSON.parse(trailer.toString());
  const real = { format, sum: crc32(state), snapshot: { ...snapshot, bytes: state.length } };
  const fileOf = (end: string): Buffer => {
    const length = Buffer.alloc(4);
    length.writeUInt32LE(Buffer.byteLength(end));
    return Buffer.concat([state, Buffer.from(end), length]);
  };
  const content = oneof(
    uint8Array(),
    constant(fileOf(JSON.stringify(real))),
    alteredBytes(fileOf(JSON.stringify(real))),
    alteredJson(real).map((end) => fileOf(JSON.stringify(end) ?? '')),
  );
  const seen = { used: 0, refused: 0 };
  await assert(
    property(content, (written) => {
      writeFileSync(path, written);
      try {
        const found = verifySnapshot(path);
        if (found === null) throw new Error('it was passed over');
        t.deepEqual(open(path).read(found, 0, 100), new Uint8Array(state));
        seen.used += 1;
      } catch (error) {
        if (!(error instanceof ElectorateError) || !error.message.includes(path)) throw error;
        t.notRegex(error.message, /is out of range|allocation/u);
        seen.refused += 1;
      }
    }),
    seeded(300, 30),
  );
  t.true(Math.min(seen.used, seen.refused) > seedCount(5, 0), JSON.stringify(seen));
});

test('regression: damage after the file was opened is found when its block is read', (t) => {
  const path = saved(t);
  const snapshot = snapshotOf(7, large.length);
  const reopened = open(path);
  const bytes = readFileSync(path);
  bytes[300_000] = Number(bytes[300_000]) ^ 8;
  writeFileSync(path, bytes);
  t.is(reopened.read(snapshot, 0, 2 ** 18)?.length, 2 ** 18);
  t.throws(() => reopened.read(snapshot, 2 ** 18, 10), { message: /checksum .* at offset 262144/u });
});

test('regression: no changed bit in the trailer passes for another position or configuration', (t) => {
  const path = pathFor(t);
  const file = open(path);
  const snapshot = { ...snapshotOf(7, 5), sum: crc32('state') };
  file.append(Buffer.from('state'));
  file.commit(snapshot);
  const whole = readFileSync(path);
  for (let at = 0; at < whole.length; at += byteStep) {
    writeFileSync(path, whole.with(at, Number(whole[at]) ^ 1));
    try {
      t.deepEqual(verifySnapshot(path), snapshot);
    } catch (error) {
      t.like(error, { code: 'storeLost' });
    }
  }
});

test('data that differs from the checksum of its origin is not committed', (t) => {
  const path = saved(t);
  const file = open(path);
  file.append(Buffer.from('9000'));
  t.throws(() => file.commit({ ...snapshotOf(9, 4), sum: crc32('1000') }));
  t.deepEqual(verifySnapshot(path), snapshotOf(7, large.length));
});
