/** A write that has returned survives a kill, a failed system call and a power loss, at any step. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import * as fc from 'fast-check';
import { asLogIndex } from '../../../../src/raft/brands.js';
import { startOfLog } from '../../../../src/raft/log.js';
import type { StoreBatch, StoredState } from '../../../../src/runtime/storage/store.js';
import { LogWriter } from '../../../../src/runtime/storage/wal/log-writer.js';
import { readLog } from '../../../../src/runtime/storage/wal/read-log.js';
import { batchRecord, closedJson, markRecord } from '../../../../src/runtime/storage/wal/records.js';
import { decodeSegment, segmentName } from '../../../../src/runtime/storage/wal/segment.js';
import { testRequiring } from '../../../support/requirements.js';
import { seedCount, seeded } from '../../../support/seeded.js';
import { putFiles } from '../folders.js';
import { SimulatedDisk, type Fault } from '../simulated-disk.js';
import { after, baseAt, batch, command, nothing, vote } from '../stores.js';
import { emptyLog, emptySummary, filesAfter, history, resultOf, resume, stateOf, type Log } from './logs.js';

/** A segment of this size is full after two writes of `history`. */
const segmentBytes = 350;

/** A log on a simulated disk, and the states that it may be found in. */
class CheckedLog {
  readonly #t: ExecutionContext;
  readonly #log: Log;
  readonly #copy: Log;
  readonly #segmentBytes: number;
  readonly #disk = new SimulatedDisk();
  /** The acknowledged state, followed by that of a write whose outcome is unknown. */
  #allowed: StoredState[] = [nothing];

  constructor(t: ExecutionContext, [log, copy]: readonly [Log, Log], bytes: number) {
    [this.#t, this.#log, this.#copy, this.#segmentBytes] = [t, log, copy, bytes];
    putFiles(log.folder, new Map());
    this.#disk.run(() => LogWriter.create(log.folder, emptySummary, bytes).close());
  }

  /** Opens the log, writes, closes it and checks what a power loss would leave. Returns whether the fault occurred. */
  use(writes: readonly ((state: StoredState) => StoreBatch)[], fault: Fault | null): boolean {
    let state = this.#check(stateOf(this.#log), 'after a restart', fault);
    const hasFailed = this.#disk.run(() => {
      const writer = resume(this.#log, this.#segmentBytes);
      try {
        // The node acts on whatever it has read, so all of that must be durable now.
        this.#allowed = [state];
        writer.deleteObsoleteSegments();
        for (const next of writes) {
          const written = next(state);
          state = after(state, written);
          this.#allowed.push(state);
          writer.append(batchRecord(written));
          this.#allowed = [state];
          writer.deleteObsoleteSegments();
        }
      } finally {
        writer.close();
      }
    }, fault);
    this.#t.is(this.#disk.openDescriptors, 0);
    for (const files of this.#disk.afterPowerLoss())
      this.#check(stateOf(this.#copy, files), 'after a power loss', fault);
    return hasFailed;
  }

  #check(found: StoredState, when: string, fault: Fault | null): StoredState {
    const expected = this.#allowed.find((state) => isDeepStrictEqual(state, found)) ?? this.#allowed[0];
    this.#t.deepEqual(found, expected, `${when}, with the fault ${JSON.stringify(fault)}`);
    return found;
  }
}

/** Returns a write that a node could request in this state. `install` replaces the log by a later snapshot. */
function nextWrite(
  { hardState, base, entries }: StoredState,
  { cut = 0, append = 1, compact = 0, install = 0 } = {},
): StoreBatch {
  const term = hardState.currentTerm + 1;
  const first = (base?.position ?? startOfLog).index + 1;
  const end = first + entries.length;
  const from = install > 0 ? first : Math.max(first, end - cut);
  const compacted = entries.slice(0, Math.min(compact, from - first)).at(-1);
  const start = install > 0 ? first + install : from;
  const compactedBase = compacted === undefined ? null : baseAt(compacted.index, compacted.term);
  return batch({
    hardState: vote(term, 'n2'),
    truncateFrom: from < end ? asLogIndex(from) : null,
    entries: Array.from({ length: append }, (_, at) => command(start + at, term)),
    base: install > 0 ? baseAt(start - 1, term) : compactedBase,
  });
}

for (const kind of ['kill', 'error'] as const) {
  const title = `${kind} at any step of a write, rotation, deletion or close, then a power loss: no write is lost`;
  testRequiring('posix')(title, (t) => {
    const folders = [emptyLog(t), emptyLog(t)] as const;
    let step = 0;
    for (; ; step += seedCount(1, 7)) {
      const log = new CheckedLog(t, folders, segmentBytes);
      if (!log.use([nextWrite, nextWrite, (state) => nextWrite(state, { compact: 9 })], { kind, step }))
        break;
      log.use([nextWrite], null);
    }
    t.true(step > 25, `only ${step} steps`);
  });
}

testRequiring('posix')(
  'a log matches the model through any writes, restarts, faults and power losses',
  async (t) => {
    const folders = [emptyLog(t), emptyLog(t)] as const;
    const write = fc.record({
      cut: fc.constantFrom(0, 0, 1, 5),
      append: fc.nat(3),
      compact: fc.constantFrom(0, 0, 1, 3, 99),
      install: fc.constantFrom(0, 0, 0, 0, 0, 1, 20),
    });
    const fault = fc.record({ kind: fc.constantFrom('kill', 'error'), step: fc.nat(40) });
    const incarnation = fc.tuple(fc.array(write, { maxLength: 6 }), fc.option(fault, { freq: 4 }));
    const incarnations = fc.array(incarnation, { minLength: 2, maxLength: 6 });
    await fc.assert(
      fc.property(fc.constantFrom(1, 600, 1500), incarnations, (bytes, drawn) => {
        const log = new CheckedLog(t, folders, bytes);
        for (const [choices, injected] of drawn)
          log.use(
            choices.map((choice) => (state) => nextWrite(state, choice)),
            injected,
          );
        log.use([], null);
      }),
      seeded(30),
    );
  },
);

test('after a failed write, the log accepts no other and is not marked as closed', (t) => {
  const log = emptyLog(t);
  const hasFailed = new SimulatedDisk().run(
    () => {
      const writer = LogWriter.create(log.folder, emptySummary, Infinity);
      t.throws(
        () => {
          for (let mark = 1; mark < 100; mark += 1) writer.append(markRecord(mark));
        },
        { code: 'ENOSPC' },
      );
      t.throws(() => writer.append(markRecord(100)), { message: /an earlier write has failed/u });
      writer.close();
    },
    { kind: 'error', step: 20 },
  );
  t.true(hasFailed);
  t.not(decodeSegment(readFileSync(join(log.folder, segmentName(1)))).payloads.at(-1), closedJson);
});

test('resuming erases a torn write and the files of an interrupted rotation', (t) => {
  const log = emptyLog(t);
  const batches = [...history(1), batch({ entries: [command(2, 1, 'v'.repeat(2000))] })];
  const torn = filesAfter(t, batches).get(segmentName(1))?.subarray(0, -100) ?? Buffer.alloc(0);
  putFiles(
    log.folder,
    new Map([
      [segmentName(1), torn],
      [`${segmentName(2)}.new`, Buffer.from('x')],
    ]),
  );
  t.true(readLog(log.path).tail.isTorn);
  resume(log, Infinity).close();
  t.like(readLog(log.path).tail, { isTorn: false, wasClosed: true });
  t.deepEqual(readdirSync(log.folder), [segmentName(1), 'end']);
  t.deepEqual(stateOf(log), resultOf(history(1)));
});

test('opening and closing a log without a write does not make it grow', (t) => {
  const log = emptyLog(t);
  LogWriter.create(log.folder, emptySummary, Infinity).close();
  const { end } = readLog(log.path).tail;
  resume(log, Infinity).close();
  t.is(readLog(log.path).tail.end, end);
});

test('small writes go into preallocated space, so their flushes do not change the size of the file', (t) => {
  const log = emptyLog(t);
  const writer = LogWriter.create(log.folder, emptySummary, Infinity);
  const { size } = statSync(join(log.folder, segmentName(1)));
  for (const written of history(3)) writer.append(batchRecord(written));
  writer.close();
  t.is(statSync(join(log.folder, segmentName(1))).size, size);
});

test('compaction deletes exactly the segments without a live entry, and keeps the vote and the mark', (t) => {
  const log = emptyLog(t);
  putFiles(log.folder, filesAfter(t, history(6), { segmentBytes }));
  const writer = resume(log, Infinity);
  writer.append(markRecord(7));
  const remaining = [1, 2, 3, 4, 6].map((index) => {
    writer.append(batchRecord(batch({ base: baseAt(index, index) })));
    writer.deleteObsoleteSegments();
    return readdirSync(log.folder).filter((name) => name.endsWith('.wal')).length;
  });
  writer.close();
  t.deepEqual(remaining, [3, 2, 2, 1, 1]);

  const rotating = resume(log, 1);
  rotating.append(markRecord(3));
  rotating.deleteObsoleteSegments();
  rotating.close();
  t.deepEqual(readdirSync(log.folder), [segmentName(4), 'end']);
  t.like(readLog(log.path).tail.summary, { mark: 7, hardState: vote(6, 'n2'), base: baseAt(6, 6) });
});

test('a segment with a live entry is kept when its last write is only a vote', (t) => {
  const log = emptyLog(t);
  const batches = [...history(1), batch({ hardState: vote(2, 'n3') })];
  putFiles(log.folder, filesAfter(t, batches));
  const writer = resume(log, 1);
  writer.append(markRecord(1));
  writer.deleteObsoleteSegments();
  writer.close();
  t.deepEqual(stateOf(log), resultOf(batches));
});
