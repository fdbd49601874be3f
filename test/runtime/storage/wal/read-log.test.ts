/** A log is read with every acknowledged write, or it is refused. Reading never changes it. */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import * as fc from 'fast-check';
import { ElectorateError } from '../../../../src/base/errors.js';
import { startOfLog } from '../../../../src/raft/log.js';
import { continues, isEntry, isHardState } from '../../../../src/runtime/storage/parse-stored.js';
import { LogWriter } from '../../../../src/runtime/storage/wal/log-writer.js';
import { readLog } from '../../../../src/runtime/storage/wal/read-log.js';
import { batchRecord, closedJson, markRecord } from '../../../../src/runtime/storage/wal/records.js';
import { decodeSegment, encodeRecord, segmentName } from '../../../../src/runtime/storage/wal/segment.js';
import { alteredBytes, alteredJson } from '../../../support/altered.js';
import { seedCount, seeded } from '../../../support/seeded.js';
import { filesOf, flipped, byteStep } from '../folders.js';
import { baseAt, batch, command, vote } from '../stores.js';
import { emptyLog, emptySummary, filesAfter, history, resultOf, resume, stateOf } from './logs.js';

type Files = ReadonlyMap<string, Buffer>;

/** A segment of this size is full after two writes of `history`. */
const segmentBytes = 350;

function segment(files: Files, number: number): Buffer {
  const bytes = files.get(segmentName(number));
  if (bytes === undefined) throw new Error(`Expected segment ${number}`);
  return bytes;
}

function replacing(files: Files, number: number, bytes: Buffer): Files {
  return new Map([...files, [segmentName(number), bytes]]);
}

function without(files: Files, ...numbers: number[]): Files {
  return new Map([...files].filter(([name]) => !numbers.map(segmentName).includes(name)));
}

/** Returns the offset after each record of a segment. */
function endsOf(bytes: Buffer): number[] {
  let end = 4;
  return decodeSegment(bytes).payloads.map((payload) => (end += encodeRecord(payload, 0, 0).length));
}

/** Returns a log of one segment whose records have valid checksums. */
function logOf(payloads: readonly string[]): Files {
  let bytes = Buffer.alloc(4);
  for (const payload of payloads) bytes = Buffer.concat([bytes, encodeRecord(payload, 0, bytes.length)]);
  return new Map([[segmentName(1), bytes]]);
}

test('a log that is truncated or zeroed from any byte of its last records keeps the complete ones', (t) => {
  const log = emptyLog(t);
  const batches = history(3);
  const files = filesAfter(t, batches, { isClosed: true });
  const bytes = segment(files, 1);
  const [summaryEnd = 0, ...ends] = endsOf(bytes);
  for (let at = summaryEnd; at <= bytes.length; at += byteStep) {
    const expected = resultOf(batches.slice(0, ends.filter((end) => end <= at).length));
    for (const cut of [bytes.subarray(0, at), Buffer.from(bytes).fill(0, at)])
      t.deepEqual(stateOf(log, replacing(files, 1, cut)), expected, `byte ${at}`);
  }
});

test('a segment that is cut within its summary is refused, because a crash cannot cause that', (t) => {
  const log = emptyLog(t);
  const files = filesAfter(t, history(1));
  const bytes = segment(files, 1);
  for (let at = 0; at < (endsOf(bytes)[0] ?? 0); at += byteStep) {
    const cut = replacing(files, 1, bytes.subarray(0, at));
    t.throws(() => stateOf(log, cut), { code: 'storeLost', message: /1\.wal` is damaged at byte 4\./u });
  }
});

test('a full segment that is cut at any byte is refused', (t) => {
  const log = emptyLog(t);
  const files = filesAfter(t, history(3), { segmentBytes });
  const bytes = segment(files, 1);
  for (let at = 0; at < decodeSegment(bytes).end; at += byteStep) {
    const cut = replacing(files, 1, bytes.subarray(0, at));
    t.throws(() => stateOf(log, cut), { code: 'storeLost', message: /1\.wal` is damaged/u }, `byte ${at}`);
  }
});

for (const isClosed of [false, true]) {
  const where = isClosed ? 'anywhere in a closed log' : 'before the last write of a crashed log';
  test(`with a flipped bit ${where}, the log is refused and unchanged, or complete`, (t) => {
    const log = emptyLog(t);
    const batches = history(4);
    const files = filesAfter(t, batches, { segmentBytes, isClosed });
    t.is(files.size, 2);
    for (const number of [1, 2]) {
      const bytes = segment(files, number);
      const { lastAt, end } = decodeSegment(bytes);
      for (let at = 0; at < bytes.length; at += byteStep) {
        const damaged = replacing(files, number, flipped(bytes, at, 1 << (at % 8)));
        if (at < (number === 1 ? end : lastAt)) {
          t.throws(() => stateOf(log, damaged), { code: 'storeLost', message: /is damaged at byte/u });
          t.true(isDeepStrictEqual(filesOf(log.folder), damaged));
        } else {
          const isTorn = !isClosed && at < end;
          t.deepEqual(stateOf(log, damaged), resultOf(isTorn ? batches.slice(0, -1) : batches), `byte ${at}`);
        }
      }
    }
  });
}

test('a log without its first, middle, last or only segment is refused, and the error names it', (t) => {
  const log = emptyLog(t);
  const files = filesAfter(t, history(6), { segmentBytes });
  t.is(files.size, 3);
  for (const number of [1, 2, 3]) {
    const message = new RegExp(`0${number}\\.wal\` is missing`, 'u');
    t.throws(() => stateOf(log, without(files, number)), { code: 'storeLost', message });
  }
  t.throws(() => stateOf(log, new Map()), { code: 'storeLost', message: /has no segment/u });
});

test('any obsolete segments may be missing, because a power loss can undo any of their deletions', (t) => {
  const log = emptyLog(t);
  const batches = [...history(8), batch({ base: baseAt(6, 6) })];
  const files = filesAfter(t, batches, { segmentBytes });
  for (const deleted of [[], [1], [2], [3], [1, 2], [1, 3], [2, 3], [1, 2, 3]])
    t.deepEqual(stateOf(log, without(files, ...deleted)), resultOf(batches), `without ${deleted.join()}`);
  stateOf(log, without(files, 2));
  const writer = resume(log, Infinity);
  writer.deleteObsoleteSegments();
  writer.close();
  t.false(filesOf(log.folder).has(segmentName(1)));
  t.throws(() => stateOf(log, without(files, 4)), { code: 'storeLost', message: /4\.wal` is missing/u });
});

test('an obsolete segment may be damaged in any way, even the one before a segment without writes', (t) => {
  const log = emptyLog(t);
  const batches = [...history(3), batch({ base: baseAt(3, 3) })];
  const written = filesAfter(t, [...batches, batch({ hardState: vote(3, 'n2') })], { segmentBytes: 1 });
  const last = written.size;
  const newest = segment(written, written.size);
  for (const files of [written, replacing(written, last, newest.subarray(0, endsOf(newest)[0]))]) {
    for (let number = 1; number < last; number += 1) {
      const bytes = segment(files, number);
      for (const damaged of [flipped(bytes, 30), bytes.subarray(0, -60), Buffer.alloc(0), segment(files, 1)])
        t.deepEqual(stateOf(log, replacing(files, number, damaged)), resultOf(batches), `segment ${number}`);
    }
  }
});

for (const isClosed of [true, false]) {
  const what = isClosed ? 'any write of a closed log' : 'any write of a killed process';
  test(`with the end file, a cut or zeroed segment that lacks ${what} is refused`, (t) => {
    const log = emptyLog(t);
    const batches = history(3);
    const files = filesAfter(t, batches, { isClosed, hasEndFile: true });
    const bytes = segment(files, 1);
    const [, , , thirdEnd = 0] = endsOf(bytes);
    for (let at = 0; at <= bytes.length; at += byteStep) {
      for (const cut of [bytes.subarray(0, at), Buffer.from(bytes).fill(0, at)]) {
        const read = (): unknown => stateOf(log, replacing(files, 1, cut));
        if (at < thirdEnd)
          t.throws(read, { code: 'storeLost', message: /1\.wal` is damaged at byte/u }, `byte ${at}`);
        else t.deepEqual(read(), resultOf(batches), `byte ${at}`);
      }
    }
  });
}

test('the end file exposes segments that were all put back to an earlier state, or are of another log', (t) => {
  const log = emptyLog(t);
  const earlier = filesAfter(t, history(1), { segmentBytes, isClosed: true });
  for (const [length, message] of [
    [1, /1\.wal` belongs to another log/u],
    [3, /2\.wal` is missing/u],
  ] as const) {
    const files = filesAfter(t, history(length), { segmentBytes, isClosed: true, hasEndFile: true });
    const mixed = replacing(without(files, 2), 1, segment(earlier, 1));
    t.throws(() => stateOf(log, mixed), { code: 'storeLost', message });
  }
});

test('a damaged or outdated end file is no reason to refuse a log', (t) => {
  const log = emptyLog(t);
  stateOf(log, filesAfter(t, history(1), { isClosed: true, hasEndFile: true }));
  const outdated = filesOf(log.folder).get('end') ?? Buffer.alloc(0);
  for (const length of [2, 3, 4]) {
    const writer = resume(log, segmentBytes);
    for (const written of history(length).slice(-1)) writer.append(batchRecord(written));
    writer.close();
    const files = filesOf(log.folder);
    const end = files.get('end') ?? Buffer.alloc(0);
    const damaged = [...end.keys()].flatMap((at) =>
      at % byteStep === 0 ? [flipped(end, at), end.subarray(0, at)] : [],
    );
    for (const bytes of [...(length === 2 ? damaged : []), Buffer.alloc(end.length), outdated])
      t.deepEqual(stateOf(log, new Map([...files, ['end', bytes]])), resultOf(history(length)));
  }
});

test('only a recovery accepts a copy of a running log that its end file has overtaken, and repairs it', (t) => {
  const log = emptyLog(t);
  const cutShort = (isClosed: boolean): Files => {
    const files = filesAfter(t, history(3), { isClosed, hasEndFile: true });
    return replacing(files, 1, segment(files, 1).subarray(0, endsOf(segment(files, 1))[1]));
  };
  t.throws(() => stateOf(log, cutShort(true)), { code: 'storeLost' });
  t.throws(() => readLog(log.path, { isRecovery: true }), { code: 'storeLost' });
  t.throws(() => stateOf(log, cutShort(false)), { code: 'storeLost' });
  const writer = LogWriter.resume(log.folder, readLog(log.path, { isRecovery: true }).tail, Infinity);
  t.deepEqual(stateOf(log), resultOf(history(1)));
  writer.close();
});

test('a torn tail is reported with its file, offset and length, and a clean end is not', (t) => {
  const log = emptyLog(t);
  const files = filesAfter(t, history(2));
  stateOf(log, files);
  t.false('droppedTail' in readLog(log.path));
  const { lastAt, end } = decodeSegment(segment(files, 1));
  stateOf(log, replacing(files, 1, Buffer.from(segment(files, 1)).fill(0, end - 5)));
  const file = join(log.folder, segmentName(1));
  t.deepEqual(readLog(log.path).droppedTail, { file, offset: lastAt, bytes: end - 5 - lastAt });
});

test('regression: the length of a dropped tail leaves out the padding before it', (t) => {
  const log = emptyLog(t);
  const files = filesAfter(t, history(2));
  const junk = Buffer.concat([segment(files, 1), Buffer.alloc(100_000), Buffer.alloc(120, 'junk')]);
  stateOf(log, replacing(files, 1, junk));
  t.is(readLog(log.path).droppedTail?.bytes, 120);
});

test('a segment from a different history is refused', (t) => {
  const log = emptyLog(t);
  const files = filesAfter(t, history(4), { segmentBytes });
  const otherVotes = history(4).map((written, at) => ({ ...written, hardState: vote(at + 1, 'n3') }));
  const mixed = replacing(files, 1, segment(filesAfter(t, otherVotes, { segmentBytes }), 1));
  t.throws(() => stateOf(log, mixed), { code: 'storeLost', message: /does not continue/u });
});

test('after a crash within a rotation, the unused segment exposes damage to the last write', (t) => {
  const log = emptyLog(t);
  const batches = history(3);
  const files = filesAfter(t, batches, { segmentBytes });
  const full = segment(files, 1);
  const next = segment(files, 2);
  const { lastAt: continuedAt } = decodeSegment(full);
  const crashed = replacing(files, 2, next.subarray(0, endsOf(next)[0]));
  for (let at = continuedAt; at <= full.length; at += byteStep)
    t.deepEqual(stateOf(log, replacing(crashed, 1, full.subarray(0, at))), resultOf(batches.slice(0, 2)));
  const damaged = replacing(crashed, 1, flipped(full.subarray(0, continuedAt), continuedAt - 1));
  t.throws(() => stateOf(log, damaged), { code: 'storeLost', message: /1\.wal` is damaged/u });
});

test('files that are not segments are neither read nor marked for deletion', (t) => {
  const log = emptyLog(t);
  const draft = `${segmentName(2)}.new`;
  const others = ['.DS_Store', draft].map((name) => [name, Buffer.from('x')] as const);
  t.deepEqual(stateOf(log, new Map([...filesAfter(t, history(2)), ...others])), resultOf(history(2)));
  t.deepEqual(readLog(log.path).tail.leftovers, [draft]);
});

test('a value that equals a record of the log is only a value', (t) => {
  const values = [
    closedJson,
    { end: 'continued' },
    { mark: 9 },
    { ...emptySummary, hardState: null },
    '\0\ud800',
  ];
  const entries = values.map((value, at) => command(at + 1, 1, JSON.parse(JSON.stringify(value))));
  const log = emptyLog(t);
  const batches = entries.map((entry) => batch({ entries: [entry] }));
  t.deepEqual(stateOf(log, filesAfter(t, batches, { segmentBytes })), resultOf(batches));
  t.is(readLog(log.path).tail.summary.mark, 0);
});

test('a log in a later format is refused with storeForeign', (t) => {
  const later = logOf([JSON.stringify({ format: 3 })]);
  t.throws(() => stateOf(emptyLog(t), later), { code: 'storeForeign', message: /format 3.*later version/u });
});

test('a log whose entries have a gap is refused', (t) => {
  const files = filesAfter(t, [batch({ entries: [command(1, 1)] }), batch({ entries: [command(3, 1)] })]);
  t.throws(() => stateOf(emptyLog(t), files), { code: 'storeLost', message: /not consecutive/u });
});

test('for any record content, a log is either read as valid state or refused with a clear error', async (t) => {
  const log = emptyLog(t);
  const batches = [...history(2), batch({ base: baseAt(1, 1), truncateFrom: command(2, 3).index })];
  const payloads = [
    JSON.stringify(emptySummary),
    markRecord(5).json,
    ...batches.map((each) => batchRecord(each).json),
  ];
  const altered = fc.constantFrom(...payloads.entries()).chain(([at, json]) =>
    fc
      .oneof(
        alteredJson(JSON.parse(json)).map((value) => JSON.stringify(value) ?? ''),
        alteredBytes(Buffer.from(json)).map(String),
      )
      .map((changed) => payloads.with(at, changed)),
  );
  const seen = { used: 0, refused: 0 };
  await fc.assert(
    fc.property(altered, (records) => {
      try {
        const { hardState, base, entries } = stateOf(log, logOf(records));
        t.true(isHardState(hardState) && entries.every(isEntry));
        t.true(continues(entries, base?.position ?? startOfLog));
        seen.used += 1;
      } catch (error) {
        if (!(error instanceof ElectorateError) || !error.message.includes(log.path)) throw error;
        seen.refused += 1;
      }
    }),
    seeded(300, 30),
  );
  t.true(Math.min(seen.used, seen.refused) > seedCount(5, 0), JSON.stringify(seen));
});
