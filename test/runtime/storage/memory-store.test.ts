import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import * as fc from 'fast-check';
import { createJournal, openMemoryStore } from '../../../src/runtime/storage/memory-store.js';
import { ownerOf } from '../../../src/runtime/storage/store.js';
import { seeded } from '../../support/seeded.js';
import { after, baseAt, batch, batchesFrom, command, nothing, owner, vote } from './stores.js';

const choices = fc.array(
  fc.record({
    votes: fc.boolean(),
    cut: fc.nat({ max: 4 }),
    append: fc.nat({ max: 4 }),
    forget: fc.nat({ max: 3 }),
  }),
  { maxLength: 12 },
);

test('a memory store reopened after any sequence of writes holds their combined result', async (t) => {
  await fc.assert(
    fc.property(choices, async (drawn) => {
      const journal = createJournal();
      const store = openMemoryStore(journal, owner);
      let expected = nothing;
      for (const written of batchesFrom(drawn)) {
        await store.write(written);
        expected = after(expected, written);
        t.deepEqual(openMemoryStore(journal, owner).initial, expected);
      }
    }),
    seeded(50),
  );
});

test('an unpublished record is ignored, and the next record overwrites it', async (t) => {
  const journal = createJournal();
  const store = openMemoryStore(journal, owner);
  await store.write(batch({ hardState: vote(1, 'n1') }));
  const valid = new BigInt64Array(journal, 0, 1);
  const published = Atomics.load(valid, 0);
  await store.write(batch({ hardState: vote(2, 'n2') }));
  // Simulates a thread that is terminated after writing the bytes but before publishing the new length.
  Atomics.store(valid, 0, published);

  const next = openMemoryStore(journal, owner);
  t.deepEqual(next.initial.hardState, vote(1, 'n1'));
  await next.write(batch({ hardState: vote(3, 'n3') }));
  t.deepEqual(openMemoryStore(journal, owner).initial.hardState, vote(3, 'n3'));
});

test('a journal that has lost what its node acknowledged is never opened again', async (t) => {
  const journal = createJournal();
  await openMemoryStore(journal, owner).write(batch({ hardState: { ...vote(1, 'n1'), lost: true } }));
  t.throws(() => openMemoryStore(journal, owner), { code: 'storeLost' });
});

test('a full journal rejects the write, names its size limit, and is refused from then on', async (t) => {
  const journal = createJournal(1024);
  const store = openMemoryStore(journal, owner);
  await store.write(batch({ hardState: vote(1, 'n1'), entries: [command(1, 1)] }));
  const full = { code: 'storeFailed', details: { maxBytes: 1024 } };
  t.like(await t.throwsAsync(store.write(batch({ entries: [command(2, 1, 'x'.repeat(1024))] }))), full);
  t.like(
    t.throws(() => openMemoryStore(journal, owner)),
    full,
  );
});

test('a journal grows past its first size', async (t) => {
  const journal = createJournal();
  const before = journal.byteLength;
  await openMemoryStore(journal, owner).write(
    batch({ hardState: vote(1, null), entries: [command(1, 1, 'ü'.repeat(100_000))] }),
  );
  t.true(journal.byteLength > before);
  t.deepEqual(openMemoryStore(journal, owner).initial.entries, [command(1, 1, 'ü'.repeat(100_000))]);
});

test('a reopened journal has the snapshot and all later writes, and does not grow with compacted data', async (t) => {
  const journal = createJournal();
  const store = openMemoryStore(journal, owner);
  await store.write(batch({ hardState: vote(1, 'n1') }));
  const data = Buffer.alloc(5000, 'state');
  for (let index = 1; index <= 200; index += 1) {
    const snapshot = { ...baseAt(index, 1), bytes: data.length };
    await store.write(batch({ entries: [command(index, 1)] }));
    await store.saveSnapshot(snapshot, [data]);
    await store.write(batch({ base: baseAt(index, 1) }));
    const next = openMemoryStore(journal, owner);
    t.deepEqual(next.initial, { hardState: vote(1, 'n1'), base: baseAt(index, 1), entries: [], snapshot });
    t.true(isDeepStrictEqual(await next.readSnapshot(snapshot, 0, 9999), new Uint8Array(data)));
  }
  t.true(journal.byteLength < 10 * data.length);
});

test("another node's journal is refused, and not written to", (t) => {
  const journal = createJournal();
  openMemoryStore(journal, owner);
  const bytes = Buffer.from(Buffer.from(journal));
  for (const other of [ownerOf('group', 'n2'), ownerOf('other', 'n1')]) {
    t.throws(() => openMemoryStore(journal, other), { code: 'storeForeign' });
  }
  t.deepEqual(Buffer.from(journal), bytes);
});

test('a damaged journal is refused as corrupt', async (t) => {
  const journal = createJournal();
  await openMemoryStore(journal, owner).write(batch({ hardState: vote(7, 'n1') }));
  const bytes = Buffer.from(journal);
  bytes[bytes.indexOf('hardState')] = 0;
  t.throws(() => openMemoryStore(journal, owner), { code: 'storeLost' });
});

test('strings of any length and script round-trip when mixed with non-string entries', async (t) => {
  const journal = createJournal();
  const session = { ...command(3, 1), payload: { type: 'session', limit: 5 } } as const;
  const empty = { ...command(2, 1), payload: { type: 'command', json: '' } } as const;
  const entries = [command(1, 1, '选举 🗳\n'), empty, session, command(4, 1, '\ud800')];
  await openMemoryStore(journal, owner).write(batch({ entries }));
  t.deepEqual(openMemoryStore(journal, owner).initial.entries, entries);
});
