import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { parseMessage } from '../../../src/runtime/actor/transport/parse-message.js';
import { flattenMessage } from '../../../src/base/flat-entries.js';
import { planHistory, type HistorySettings } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import { seedCount } from '../../support/seeded.js';
import { foundPlan } from './found.js';

const settings: HistorySettings = { profile: 'mixed', nodes: [3, 4, 5, 6, 7] };
const quiet: HistorySettings = { profile: 'standard', nodes: [3] };

test('seeded histories under all faults break no rule, are non-trivial, replay identically on every engine, and send only valid messages', (t) => {
  const isUpdate = process.env['UPDATE_SCENARIOS'] === '1';
  const seeds = isUpdate ? 12 : seedCount(12, 1);
  const hashes: string[] = [];
  const refused: unknown[] = [];
  const kinds = new Set<string>();
  for (let seed = 0; seed < seeds; seed += 1) {
    const result = runHistory(planHistory(seed, settings), {
      sent: (_, message) => {
        kinds.add(message.type);
        const parsed = parseMessage(flattenMessage(message), new Set([message.from]));
        if (!('message' in parsed)) refused.push(parsed);
      },
    });
    t.is(result.violation, null, `seed ${seed}`);
    t.true(result.steps >= 5000 || result.virtualMs >= 60_000, `seed ${seed}`);
    t.true(result.faults >= 5, `seed ${seed}`);
    t.true(result.committed > 0 && result.operations > 0, `seed ${seed}`);
    hashes.push(result.hash);
  }
  t.deepEqual(refused, []);
  t.true(kinds.has('snapshotPart'));
  // The hashes were written by a different engine than most that check them. After an intended change to the
  // core, regenerate them with UPDATE_SCENARIOS=1.
  const file = fileURLToPath(new URL('../../../../test/checks/histories/trace-hashes.txt', import.meta.url));
  if (isUpdate) writeFileSync(file, `${hashes.join('\n')}\n`);
  t.deepEqual(hashes, readFileSync(file, 'utf8').trimEnd().split('\n').slice(0, seeds));
  t.is(new Set(hashes).size, seeds);
});

test('a leader that steps down because it is no longer a voter sends no transfer request, which could arrive late', (t) => {
  t.is(runHistory(foundPlan('late-transfer')).violation, null);
});

test('a lease of a term that never reached the disk does not bind a restarted voter against a token', (t) => {
  // The write of term 15 fails on n1. After its restart, it grants a vote with a token for term 14.
  t.is(runHistory(foundPlan('unwritten-term')).violation, null);
});

test('a sole voter whose election never reached the disk may vote for another leader of that term', (t) => {
  // a1 crashes before it has written term 9. After its restart it elects c1, which does not know of its own removal.
  t.is(runHistory(foundPlan('unwritten-election')).violation, null);
});

test('an unexpected exception fails its history with the stack, and does not end the run', (t) => {
  const { violation } = runHistory(planHistory(3, quiet), {
    sent: () => {
      throw new RangeError('Set maximum size exceeded');
    },
  });
  t.is(violation?.rule, 'no exceptions');
  t.regex(violation?.detail ?? '', /^RangeError: Set maximum size exceeded\n +at /u);
});
