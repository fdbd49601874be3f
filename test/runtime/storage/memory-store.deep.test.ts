/** A memory store with many megabytes. */
import test from 'ava';
import { createJournal, openMemoryStore } from '../../../src/runtime/storage/memory-store.js';
import { baseAt, batch, command, owner, vote } from './stores.js';

test('a memory store holds 100 MB', async (t) => {
  const journal = createJournal();
  const store = openMemoryStore(journal, owner);
  const value = 'x'.repeat(25_000_000);
  await store.write(batch({ hardState: vote(1, 'n1') }));
  for (let index = 1; index <= 4; index += 1) {
    await store.write(batch({ entries: [command(index, 1, value)] }));
  }
  t.is(openMemoryStore(journal, owner).initial.entries.length, 4);
});

for (const [name, valueBytes] of [
  ['few', 10],
  ['more than the gap after the journal holds', 5_000_000],
] as const) {
  test(`regression: a large snapshot is copied in pieces, with writes between them: ${name}`, async (t) => {
    const journal = createJournal();
    const node = owner;
    const store = openMemoryStore(journal, node);
    let index = 0;
    const append = (): Promise<void> => {
      const payload = { type: 'command', json: 'x'.repeat(valueBytes) } as const;
      const entries = [{ ...baseAt((index += 1), 1).position, payload }];
      return store.write({ hardState: null, truncateFrom: null, entries, base: null });
    };
    // Later rounds reuse the room before the journal.
    for (let round = 1; round <= 4; round += 1) {
      await append();
      const base = baseAt(index, 1);
      const data = Buffer.alloc(3_000_000, `round ${round}`);
      const snapshot = { ...base, bytes: data.length };
      let isSaved = false;
      const saving = store
        .saveSnapshot(snapshot, [data.subarray(0, 5), data.subarray(5)])
        .then(() => (isSaved = true));
      await Promise.all([append(), append()]);
      t.false(isSaved);
      await saving;
      t.is(openMemoryStore(journal, node).initial.entries.at(-1)?.index, baseAt(index, 1).position.index);
      await store.write({ hardState: null, truncateFrom: null, entries: [], base });
      const reopened = openMemoryStore(journal, node);
      t.deepEqual([reopened.initial.snapshot, reopened.initial.entries.length], [snapshot, 2]);
      t.true(data.equals((await reopened.readSnapshot(snapshot, 0, data.length)) ?? Buffer.alloc(0)));
    }
  });
}
