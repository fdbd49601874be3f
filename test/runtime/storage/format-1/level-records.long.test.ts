/** The migration of stores whose records have a valid checksum but arbitrary content. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { ClassicLevel } from 'classic-level';
import * as fc from 'fast-check';
import { ElectorateError } from '../../../../src/base/errors.js';
import { asLogIndex, asNodeId } from '../../../../src/raft/brands.js';
import { startOfLog, type Entry } from '../../../../src/raft/log.js';
import { openDiskStore } from '../../../../src/runtime/storage/disk-store.js';
import { isEntry } from '../../../../src/runtime/storage/parse-stored.js';
import { alteredBytes, alteredJson } from '../../../support/altered.js';
import { seeded } from '../../../support/seeded.js';
import { freshFolder, reopened } from '../folders.js';
import { after, baseAt, batch, command, owner, vote } from '../stores.js';
import { oldStore, saveSnapshot, storedValue } from './old-stores.js';

test('for any record content, a store in format 1 either opens and keeps working or is refused with a clear error', async (t) => {
  const configuration = { voters: [asNodeId('n1')], oldVoters: null, learners: [] };
  const payloads: Entry['payload'][] = [
    { type: 'configuration', configuration },
    { type: 'session', limit: 5 },
    { type: 'command', json: '1', ticket: { session: asLogIndex(3), number: 1, unanswered: 1 } },
  ];
  const entries = payloads.map((payload, at): Entry => ({ ...command(at + 2, 1), payload }));
  const { path } = await oldStore(t, [
    batch({ hardState: vote(1, 'n2'), entries: [command(1, 1), ...entries] }),
    batch({ base: baseAt(1, 1), entries: [command(5, 1)] }),
  ]);
  saveSnapshot(path, baseAt(1, 1));
  const level = new ClassicLevel(path);
  const records = await level.iterator().all();
  await level.close();

  const change = fc.constantFrom(...records).chain(([key, value]) => {
    const json = value.slice(8);
    return fc.record({
      key: fc.constant(key),
      newKey: fc.oneof(
        { weight: 9, arbitrary: fc.constant(key) },
        alteredBytes(Buffer.from(key)).map(String),
      ),
      json: fc.oneof(
        fc.constant(json),
        {
          weight: 4,
          arbitrary: alteredJson(JSON.parse(json)).map((said) => JSON.stringify(said) ?? ''),
        },
        alteredBytes(Buffer.from(json)).map(String),
      ),
    });
  });
  const seen = { used: 0, refused: 0 };
  await fc.assert(
    fc.property(change, async ({ key, newKey, json }) => {
      const copy = join(freshFolder(t), 'n1');
      cpSync(path, copy, { recursive: true });
      const changed = new ClassicLevel(copy);
      await changed.del(key);
      await changed.put(newKey, storedValue(newKey, json));
      await changed.close();
      try {
        const opened = await openDiskStore(copy, owner);
        const { initial } = opened;
        t.true(initial.entries.every(isEntry));
        const last = initial.entries.at(-1) ?? initial.base?.position ?? startOfLog;
        const next = batch({
          hardState: vote(last.term + 1, 'n1'),
          entries: [command(last.index + 1, last.term + 1)],
        });
        await opened.write(next);
        await opened.close();
        t.deepEqual(await reopened(copy), after(initial, next));
        seen.used += 1;
      } catch (error) {
        if (!(error instanceof ElectorateError) || !error.message.includes(copy)) throw error;
        seen.refused += 1;
      }
    }),
    seeded(60),
  );
  t.true(seen.used > 5 && seen.refused > 5, JSON.stringify(seen));
});
