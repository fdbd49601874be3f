/** The migration tells a torn last write in LevelDB's journal from damage. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import * as fc from 'fast-check';
import type { Entry } from '../../../src/raft/log.js';
import { openDiskStore } from '../../../src/storage/disk-store.js';
import { seeded } from '../../support/seeded.js';
import { reopened } from '../folders.js';
import { batch, command, owner, vote } from '../stores.js';
import { journalOf, oldStore, readOldStore, storeWithHistory } from './old-stores.js';

test('one flipped bit anywhere in front of the last record is refused with storeLost, and nothing is overwritten', async (t) => {
  const path = await storeWithHistory(t);
  const bytes = readFileSync(journalOf(path));
  t.true(bytes.length > 5000);
  for (const share of [0.001, 0.25, 0.5, 0.75, 0.97]) {
    const copy = `${path}-${share}`;
    cpSync(path, copy, { recursive: true });
    const damaged = Buffer.from(bytes);
    const at = Math.floor(bytes.length * share);
    damaged[at] = (damaged[at] ?? 0) ^ 0x10;
    writeFileSync(journalOf(copy), damaged);
    await t.throwsAsync(openDiskStore(copy, owner), { code: 'storeLost', message: /damaged/u });
    t.deepEqual(readFileSync(journalOf(copy)), damaged);
  }
});

/** A store with a value of each length, closed; `lastAt` is where the record of the last one begins in its journal. */
async function storeOfValues(
  t: ExecutionContext,
  lengths: readonly number[],
): Promise<{ path: string; entries: Entry[]; journal: Buffer; lastAt: number }> {
  const entries = lengths.map((length, offset) => command(offset + 1, 1, 'v'.repeat(length)));
  const { path, lastAt } = await oldStore(
    t,
    entries.map((entry) => batch({ hardState: vote(1, 'n2'), entries: [entry] })),
  );
  return { path, entries, journal: readFileSync(journalOf(path)), lastAt };
}

/** Some lengths fill one or several of the journal's 32 kB blocks. */
const lengths = fc.array(fc.constantFrom(1, 300, 5_000, 33_000), { minLength: 2, maxLength: 6 });

test('after a power loss during a write, the store opens with everything that was acknowledged', async (t) => {
  const sectorBytes = 512;
  const torn = fc.record({
    lengths,
    // The sectors of the last write reach the disk in any order, so each sector gets its own outcome.
    sectors: fc.array(fc.constantFrom('written', 'zeros', 'garbage'), { minLength: 1, maxLength: 9 }),
    garbage: fc.uint8Array({ minLength: sectorBytes, maxLength: sectorBytes }),
    keptShare: fc.oneof(fc.constant(1), fc.double({ min: 0, max: 1, noNaN: true })),
    zerosBehind: fc.constantFrom(0, 3, 4096, 70_000),
  });
  await fc.assert(
    fc.asyncProperty(torn, async ({ lengths: drawn, sectors, garbage, keptShare, zerosBehind }) => {
      const { path, entries, journal, lastAt } = await storeOfValues(t, drawn);
      for (let at = lastAt; at < journal.length; at += sectorBytes - (at % sectorBytes)) {
        const end = Math.min(journal.length, at + sectorBytes - (at % sectorBytes));
        const fate = sectors[Math.floor(at / sectorBytes) % sectors.length];
        if (fate === 'zeros') journal.fill(0, at, end);
        if (fate === 'garbage') journal.set(garbage.subarray(0, end - at), at);
      }
      const kept = journal.subarray(0, lastAt + Math.round((journal.length - lastAt) * keptShare));
      writeFileSync(journalOf(path), Buffer.concat([kept, Buffer.alloc(zerosBehind)]));
      const found = (await readOldStore(path))?.entries ?? [];
      t.true(found.length >= entries.length - 1);
      t.deepEqual(found, entries.slice(0, found.length));
      t.deepEqual((await readOldStore(path))?.entries, found);
    }),
    seeded(30),
  );
});

test('a torn multi-block write that lacks only its beginning is discarded', async (t) => {
  const { path, entries, journal, lastAt } = await storeOfValues(t, [1, 100_000]);
  writeFileSync(journalOf(path), journal.fill(0, lastAt, lastAt + 512));
  t.deepEqual((await reopened(path)).entries, entries.slice(0, 1));
});

test('a journal is valid when a record ends too close to the end of a block for another to fit', async (t) => {
  const blockBytes = 32 * 1024;
  const { journal } = await storeOfValues(t, [30_000]);
  const { path, entries, lastAt } = await storeOfValues(t, [30_000 + blockBytes - 3 - journal.length, 1]);
  t.is(lastAt, blockBytes - 3);
  t.deepEqual((await reopened(path)).entries, entries);
});

test('with a damaged byte before the last record, the store is either refused or complete', async (t) => {
  const damage = fc.record({ lengths, share: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), flip: fc.integer({ min: 1, max: 255 }) }); // prettier-ignore
  let refused = 0;
  await fc.assert(
    fc.asyncProperty(damage, async ({ lengths: drawn, share, flip }) => {
      const { path, entries, journal, lastAt } = await storeOfValues(t, drawn);
      const at = Math.floor(lastAt * share);
      journal[at] = (journal[at] ?? 0) ^ flip;
      writeFileSync(journalOf(path), journal);
      try {
        // LevelDB pads the end of a block with up to six unused bytes.
        t.deepEqual((await readOldStore(path))?.entries, entries);
      } catch (error) {
        t.like(error, { code: 'storeLost' });
        t.deepEqual(readFileSync(journalOf(path)), journal);
        refused += 1;
      }
    }),
    seeded(30),
  );
  t.true(refused > 25);
});

test('a damaged record is refused even if only a single multi-block record follows it', async (t) => {
  const { path, journal, lastAt } = await storeOfValues(t, [1, 100_000]);
  journal[lastAt - 1] = (journal[lastAt - 1] ?? 0) ^ 1;
  writeFileSync(journalOf(path), journal);
  await t.throwsAsync(reopened(path), { code: 'storeLost' });
});

test('a damaged record length is refused, even if it points past the end of the journal', async (t) => {
  const { path, journal } = await storeOfValues(t, [1, 1, 1]);
  journal[5] = 0x7f;
  writeFileSync(journalOf(path), journal);
  await t.throwsAsync(reopened(path), { code: 'storeLost', message: /damaged at byte 0\./u });
});
