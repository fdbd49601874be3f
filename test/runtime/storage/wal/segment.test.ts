/** Within one segment, the remains of an unfinished write are told from damage to an acknowledged one. */
import test from 'ava';
import * as fc from 'fast-check';
import {
  decodeSegment,
  encodeRecord,
  segmentName,
  segmentNumber,
} from '../../../../src/runtime/storage/wal/segment.js';
import { seeded } from '../../../support/seeded.js';
import { flipped } from '../folders.js';

const salt = 0x01020304;

function segmentOf(payloads: readonly string[]): Buffer {
  let bytes = Buffer.from([4, 3, 2, 1]);
  for (const payload of payloads) bytes = Buffer.concat([bytes, encodeRecord(payload, salt, bytes.length)]);
  return bytes;
}

test('the bytes of a segment in format 2 never change', (t) => {
  t.is(segmentOf(['{"é":1}']).toString('hex'), '0403020184a970570800000027e65fed7b22c3a9223a317d');
});

test('segment names sort by number, and no other file passes for a segment', (t) => {
  t.deepEqual([10, 9, 100].map(segmentName).toSorted().map(segmentNumber), [9, 10, 100]);
  for (const name of ['1.wal', `${segmentName(1)}.new`, `._${segmentName(1)}`])
    t.is(segmentNumber(name), null);
});

test('records of any script are decoded, whatever number of zeros follows them', (t) => {
  const payloads = ['a', 'é€😀', 'x'.repeat(70_000)];
  const bytes = segmentOf(payloads);
  const lastAt = segmentOf(payloads.slice(0, -1)).length;
  for (const zeros of [0, 1, 11, 12, 13, 4096]) {
    const found = decodeSegment(Buffer.concat([bytes, Buffer.alloc(zeros)]));
    t.deepEqual(found, { salt, payloads, lastAt, end: bytes.length, rest: 'clean' });
  }
});

test('every flipped bit is damage before the last record, and a torn end within it', (t) => {
  const payloads = ['first', 'second', 'x'];
  const bytes = segmentOf(payloads);
  const firstAt = 4;
  const secondAt = 21;
  const lastAt = 39;
  for (let at = firstAt; at < bytes.length; at += 1) {
    const kept = payloads.slice(0, Number(at >= secondAt) + Number(at >= lastAt));
    for (let mask = 1; mask < 256; mask *= 2) {
      const { payloads: found, rest } = decodeSegment(flipped(bytes, at, mask));
      t.deepEqual([found, rest], [kept, at < lastAt ? 'damaged' : 'torn'], `byte ${at}, mask ${mask}`);
    }
  }
});

test('a record that was zeroed completely is damage if another follows it', (t) => {
  t.like(decodeSegment(segmentOf(['first', 'second', 'third']).fill(0, 21, 39)), {
    end: 21,
    rest: 'damaged',
  });
});

test('with the sectors of the last write in any state, all earlier records are kept', async (t) => {
  const sectorBytes = 512;
  const powerLoss = fc.record({
    lengths: fc.array(fc.constantFrom(1, 300, 490, 5000), { minLength: 2, maxLength: 5 }),
    sectors: fc.array(fc.constantFrom('written', 'zeros', 'garbage'), { minLength: 1, maxLength: 11 }),
    garbage: fc.uint8Array({ minLength: sectorBytes, maxLength: sectorBytes }),
    keptShare: fc.oneof(fc.constant(1), fc.double({ min: 0, max: 1, noNaN: true })),
  });
  await fc.assert(
    fc.property(powerLoss, ({ lengths, sectors, garbage, keptShare }) => {
      const payloads = lengths.map((length) => 'v'.repeat(length));
      const lastAt = segmentOf(payloads.slice(0, -1)).length;
      // The write may also have extended the file with zeros, which are just as unreliable.
      const bytes = Buffer.concat([segmentOf(payloads), Buffer.alloc(2 * sectorBytes)]);
      for (let at = lastAt; at < bytes.length; at += sectorBytes - (at % sectorBytes)) {
        const end = Math.min(bytes.length, at + sectorBytes - (at % sectorBytes));
        const state = sectors[Math.floor(at / sectorBytes) % sectors.length];
        if (state !== 'written') bytes.fill(state === 'zeros' ? 0 : garbage, at, end);
      }
      const found = decodeSegment(
        bytes.subarray(0, lastAt + Math.round((bytes.length - lastAt) * keptShare)),
      );
      t.not(found.rest, 'damaged');
      t.deepEqual(found.payloads, payloads.slice(0, Math.max(found.payloads.length, payloads.length - 1)));
    }),
    seeded(300),
  );
});

test('a value that imitates a record does not turn a torn write into damage', (t) => {
  const start = segmentOf(['first']);
  const withinTornWrite = (record: Buffer): string =>
    decodeSegment(Buffer.concat([start, Buffer.alloc(20, 'x'), record])).rest;
  const at = start.length + 20;
  t.is(withinTornWrite(start.subarray(4)), 'torn', 'a copy of an earlier record has the wrong offset');
  t.is(withinTornWrite(encodeRecord('fake', 0, at)), 'torn', 'a user does not know the salt');
  t.is(withinTornWrite(encodeRecord('real', salt, at)), 'damaged');
});

test('a stale block of another segment is not read as the next record', (t) => {
  const start = segmentOf(['first']);
  const found = decodeSegment(Buffer.concat([start, encodeRecord('stale', salt + 1, start.length)]));
  t.like(found, { end: start.length, rest: 'torn' });
});
